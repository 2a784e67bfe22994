// Runs a command of `crates/cli`. The Wasm blocks its thread, so it gets its own, and this one receives the signals.
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { withForwardSlashes } from "./paths.js";
import { receiveSignals } from "./signals.js";

/**
 * @param {string[]} args the command and its arguments
 * @param {string} site the folder of the bundled site
 * @param {(path: string) => void} [onInput] is called with each file that the command reads
 * @returns {Promise<number>} the exit code
 */
export async function runInWasm(args, site, onInput) {
  const signals = receiveSignals();
  /** @type {import("./threads.js").Command} */
  const workerData = { args: args.map((argument) => withForwardSlashes(argument)), site, signals: signals.state, inputs: [] };
  const worker = new Worker(new URL("thread.js", import.meta.url), { workerData, stdout: true, stderr: true });
  worker.on("message", ({ input, descriptor, bytes }) => {
    if (input === undefined) {
      (descriptor === 1 ? process.stdout : process.stderr).write(bytes);
    } else {
      onInput?.(input);
    }
  });
  try {
    const [exitCode] = await once(worker, "exit");
    return exitCode;
  } finally {
    signals.stop();
  }
}
