// Runs a command of `crates/cli`. The Wasm blocks its thread, so it gets its own, and this one receives the signals.
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { withForwardSlashes } from "./paths.js";
import { receiveSignals } from "./signals.js";

/**
 * @param {string[]} args the command and its arguments
 * @param {string} site the folder of the bundled site
 * @returns {Promise<number>} the exit code
 */
export async function runInWasm(args, site) {
  const signals = receiveSignals();
  /** @type {import("./threads.js").Command} */
  const workerData = { args: args.map((argument) => withForwardSlashes(argument)), site, signals: signals.state, inputs: [] };
  const worker = new Worker(new URL("thread.js", import.meta.url), { workerData, stdout: true, stderr: true });
  worker.on("message", ({ descriptor, bytes }) => (descriptor === 1 ? process.stdout : process.stderr).write(bytes));
  try {
    const [exitCode] = await once(worker, "exit");
    return exitCode;
  } finally {
    signals.stop();
  }
}
