// A thread that runs a command in the Wasm.
import { createRequire } from "node:module";
import { workerData } from "node:worker_threads";
import { followerHost, leaderHost } from "./host.js";
import { loadInterpreter } from "./interpreter.js";

await loadInterpreter();
const host = workerData.port ? followerHost(workerData) : leaderHost(workerData);
process.exit(createRequire(import.meta.url)("../node.cjs").__runCommand(workerData.args, host));
