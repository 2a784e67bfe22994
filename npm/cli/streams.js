// Blocking input and output on file descriptors, for the thread that runs a command.
import { closeSync, readSync, writeSync } from "node:fs";
import { isatty } from "node:tty";
import { parentPort } from "node:worker_threads";
import { errorCode } from "./errors.js";

const STANDARD_ERROR = 2;
const PROGRESS_INTERVAL_MS = 100;
const CLEAR_LINE = "\r\x1b[K";
const SLEEP = new Int32Array(new SharedArrayBuffer(4));

let progressShownAt = 0;

/**
 * Waits for a pipe or a terminal that another program has made non-blocking.
 * @param {() => number} transfer
 */
function blocking(transfer) {
  for (;;) {
    try {
      return transfer();
    } catch (error) {
      if (errorCode(error) !== "EAGAIN") {
        throw error;
      }
      Atomics.wait(SLEEP, 0, 0, 1);
    }
  }
}

/**
 * @param {number} descriptor
 * @param {number} limit the most bytes to read
 */
export function readBytes(descriptor, limit) {
  const bytes = new Uint8Array(limit);
  try {
    return bytes.slice(0, blocking(() => readSync(descriptor, bytes)));
  } catch (error) {
    // Windows reports the end of a pipe as an error.
    if (errorCode(error) === "EOF") {
      return new Uint8Array();
    }
    throw error;
  }
}

/**
 * @param {number} descriptor
 * @param {Uint8Array} bytes
 */
export function writeBytes(descriptor, bytes) {
  // Only the main thread's streams convert UTF-8 for the console of Windows.
  if (descriptor <= STANDARD_ERROR && isatty(descriptor)) {
    parentPort?.postMessage({ descriptor, bytes });
    return;
  }
  for (let written = 0; written < bytes.length; ) {
    written += blocking(() => writeSync(descriptor, bytes, written));
  }
}

/** @param {number} descriptor */
export function close(descriptor) {
  if (descriptor > STANDARD_ERROR) {
    closeSync(descriptor);
  }
}

/** @param {string} text */
function replaceLine(text) {
  if (isatty(STANDARD_ERROR)) {
    writeBytes(STANDARD_ERROR, Buffer.from(CLEAR_LINE + text));
  }
}

/** @param {string} text */
export function showProgress(text) {
  if (Date.now() - progressShownAt >= PROGRESS_INTERVAL_MS) {
    progressShownAt = Date.now();
    replaceLine(text);
  }
}

export function clearProgress() {
  replaceLine("");
}
