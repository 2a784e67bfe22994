// Passes Ctrl+C and SIGTERM from the main thread to those that run the command.
import { constants } from "node:os";

const NAMES = /** @type {const} */ (["SIGINT", "SIGTERM"]);
/** The places in the memory that the threads share. */
const IS_WATCHING = 0;
const RECEIVED = 1;

/** The main thread's side. A second signal, or one before the command watches for it, ends the program at once. */
export function receiveSignals() {
  const state = new Int32Array(new SharedArrayBuffer(8));
  const stop = () => NAMES.forEach((name) => process.off(name, receive));
  /** @param {(typeof NAMES)[number]} name */
  function receive(name) {
    stop();
    if (Atomics.load(state, IS_WATCHING)) {
      Atomics.store(state, RECEIVED, constants.signals[name]);
    } else {
      process.kill(process.pid, name);
    }
  }
  NAMES.forEach((name) => process.on(name, receive));
  return { state, stop };
}

/** @param {Int32Array} state */
export function watchSignals(state) {
  Atomics.store(state, IS_WATCHING, 1);
}

/**
 * @param {Int32Array} state
 * @returns {number | undefined}
 */
export function receivedSignal(state) {
  return Atomics.load(state, RECEIVED) || undefined;
}
