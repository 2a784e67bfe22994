// Talks to `worker.js`, and replaces it when it doesn't answer.

import { task } from "./course.js";
import { showPanic } from "./recovery.js";

/** @typedef {typeof import("./worker.js").requests} Requests */

const PATIENCE_MS = 20_000;
const NOT_LOADED = "The simulator could not be loaded. Check your connection, then try again.";
const TOO_SLOW = "Your code was stopped and not graded, because one run took more than 20 seconds. Look for a state that keeps growing, or very large strings and arrays.";

/** @type {{ worker: Worker, isReady: Promise<boolean>, waiting: Set<(error: Error) => void> } | undefined} */
let current;

function start() {
  const worker = new Worker(new URL("./worker.js", import.meta.url), { type: "module" });
  const isReady = new Promise((resolve) => {
    worker.onmessage = ({ data }) => {
      if (data && task) {
        worker.postMessage(["define", task.id, task.exercise], [new MessageChannel().port2]);
      }
      resolve(data);
    };
    worker.onerror = () => resolve(false);
  });
  return { worker, isReady, waiting: new Set() };
}

/** @param {string} reason */
function stop(reason) {
  current?.worker.terminate();
  current?.waiting.forEach((reject) => reject(new Error(reason)));
  current = undefined;
}

/**
 * @template {keyof Requests} Name
 * @param {Name} name
 * @param {Parameters<Requests[Name]>} values
 * @returns {Promise<Awaited<ReturnType<Requests[Name]>>>}
 */
export async function ask(name, ...values) {
  const { worker, isReady, waiting } = (current ??= start());
  if (!(await isReady)) {
    stop(NOT_LOADED);
    throw new Error(NOT_LOADED);
  }
  const { port1, port2 } = new MessageChannel();
  /** @type {Promise<any>} */
  const answer = new Promise((resolve, reject) => {
    const timer = setTimeout(() => current?.worker === worker && stop(name === "describe" ? NOT_LOADED : TOO_SLOW), PATIENCE_MS);
    waiting.add(reject);
    port1.onmessage = ({ data: { result, error, isFatal, isPanic } }) => {
      clearTimeout(timer);
      port1.close();
      if (isPanic) {
        showPanic();
      }
      if (isFatal) {
        stop(`The simulator has stopped (${error}). Your code is safe; try again.`);
      }
      waiting.delete(reject);
      return error === undefined ? resolve(result) : reject(new Error(error));
    };
    worker.postMessage([name, ...values], [port2]);
  });
  return answer;
}
