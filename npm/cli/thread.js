// A further thread of a command. It has no output of its own.
import { workerData } from "node:worker_threads";
import { runWithHost } from "./host.js";
import { followJobs } from "./threads.js";

const share = /** @type {import("./threads.js").Share} */ (workerData);
await runWithHost(share, { ...followJobs(share), log() {}, print() {}, write() {} });
