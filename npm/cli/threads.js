// Spreads the jobs of a command over all processors. Each thread runs the whole command, and takes the next free job.
import os from "node:os";
import { MessageChannel, Worker, receiveMessageOnPort } from "node:worker_threads";
import { receivedSignal } from "./signals.js";

/** The places in the memory that the threads share. */
const [NEXT_JOB, FINISHED] = [0, 1];
/** How long a job of another thread may take at least, before that thread counts as dead. */
const PATIENCE_MS = 120_000;

/**
 * @typedef {object} Command what every thread is given
 * @property {string[]} args
 * @property {string} site
 * @property {Int32Array} signals
 * @property {import("./host.js").Result[]} inputs what the first thread has read, since a pipe can be read only once
 */

/** @typedef {Command & { counters: Int32Array, port: import("node:worker_threads").MessagePort }} Share what a further thread is given */

/** @type {(counters: Int32Array, count: number) => number | undefined} */
function take(counters, count) {
  const index = Atomics.add(counters, NEXT_JOB, 1);
  return index < count ? index : undefined;
}

/**
 * The first thread's side of `run_jobs_apart` in `crates/api/src/command.rs`.
 *
 * @param {Command} command
 */
export function leadJobs(command) {
  const counters = new Int32Array(new SharedArrayBuffer(8));
  /** @type {Map<number, string>} */
  const results = new Map();
  /** @type {{ worker: Worker, port: import("node:worker_threads").MessagePort }[]} */
  let others = [];
  let count = 0;

  /** @returns {number | undefined} a job that another thread has taken, and will never finish */
  function waitForOthers() {
    for (let isAlive = true; ; ) {
      const finished = Atomics.load(counters, FINISHED);
      for (const { port } of others) {
        for (let received; (received = receiveMessageOnPort(port)); ) {
          results.set(received.message[0], received.message[1]);
        }
      }
      if (results.size === count || !isAlive) {
        return Array.from({ length: count }, (_, index) => index).find((index) => !results.has(index));
      }
      isAlive = Atomics.wait(counters, FINISHED, finished, PATIENCE_MS) !== "timed-out";
    }
  }

  return {
    /** @type {(jobs: number, threads?: number) => number | undefined} */
    startJobs(jobs, threads = os.availableParallelism?.() ?? os.cpus().length) {
      count = jobs;
      others = Array.from({ length: Math.min(threads, jobs) - 1 }, () => {
        const { port1, port2 } = new MessageChannel();
        const workerData = { ...command, counters, port: port2 };
        // Its jobs are done again here, so its error needs no report.
        const worker = new Worker(new URL("thread.js", import.meta.url), { workerData, transferList: [port2] }).on("error", () => {});
        return { worker, port: port1 };
      });
      return take(counters, count);
    },
    /** @type {(index: number, result: string) => number | undefined} */
    finishJob(index, result) {
      results.set(index, result);
      if (receivedSignal(command.signals)) {
        // Only the jobs that were already taken are finished.
        count = Math.min(count, Atomics.exchange(counters, NEXT_JOB, 2 ** 30));
      }
      return take(counters, count) ?? waitForOthers();
    },
    jobResults() {
      others.forEach(({ worker, port }) => (port.close(), void worker.terminate()));
      return Array.from({ length: count }, (_, index) => results.get(index));
    },
  };
}

/**
 * The same for a further thread, which ends after its last job.
 *
 * @param {Share} share
 */
export function followJobs({ counters, port }) {
  let count = 0;
  return {
    /** @type {(jobs: number) => number} */
    startJobs: (jobs) => take(counters, (count = jobs)) ?? process.exit(),
    /** @type {(index: number, result: string) => number} */
    finishJob(index, result) {
      port.postMessage([index, result]);
      Atomics.add(counters, FINISHED, 1);
      Atomics.notify(counters, FINISHED);
      return take(counters, count) ?? process.exit();
    },
  };
}
