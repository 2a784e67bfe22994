// A thread that runs a command in the Wasm.
import { createRequire } from "node:module";
import { setFlagsFromString } from "node:v8";
import { workerData } from "node:worker_threads";
import { followerHost, leaderHost } from "./host.js";
import { loadInterpreter } from "./interpreter.js";

// With V8's default of 1.8 million, a short command spends much of its time optimizing functions that it is nearly done with.
setFlagsFromString("--wasm-tiering-budget=50000000");
await loadInterpreter();
const host = workerData.port ? followerHost(workerData) : leaderHost(workerData);
process.exit(createRequire(import.meta.url)("../node.cjs").__runCommand(workerData.args, host));
