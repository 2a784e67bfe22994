// The command line's `Host` in Node. `crates/api/src/command.rs` is the other half.
import * as fs from "node:fs";
import { join } from "node:path";
import { getSystemErrorMap } from "node:util";
import { parentPort } from "node:worker_threads";
import { isWriteProtected, replaceFile } from "./files.js";
import { canonical } from "./paths.js";
import { receivedSignal, watchSignals } from "./signals.js";
import { clearProgress, close, readBytes, showProgress, writeBytes } from "./streams.js";
import { followJobs, leadJobs } from "./threads.js";

/** @typedef {(...values: any[]) => unknown} Method */
/** @typedef {{ value?: unknown, error?: { code?: string, message: string } }} Result */

/** The commands that start further threads. The others need not keep their input, which may be large. */
const THREADED_COMMANDS = ["grade", "sweep"];
/** The native program's words, where Node has others. @type {Record<string, string | undefined>} */
const REASONS = { EISDIR: "is a directory", EEXIST: "file exists", ENAMETOOLONG: "file name too long" };

/**
 * Calls `action`, and reduces an error of the system to its reason, such as "permission denied".
 * @param {() => unknown} action
 * @returns {Result}
 */
function attempt(action) {
  try {
    return { value: action() };
  } catch (error) {
    const { code = "", errno = 0, message } = /** @type {NodeJS.ErrnoException} */ (error);
    return { error: { code, message: REASONS[code] ?? getSystemErrorMap().get(errno)?.[1] ?? message } };
  }
}

/**
 * @param {string} path
 * @returns {[kind: "file" | "folder" | "other", size: number, isLink: boolean]}
 */
function metadata(path) {
  const stats = fs.statSync(path);
  const kind = stats.isDirectory() ? "folder" : stats.isFile() ? "file" : "other";
  return [kind, stats.size, fs.lstatSync(path).isSymbolicLink()];
}

/**
 * The exercises of the bundled site, so that the Wasm needs no copy of them.
 * @param {string} site
 * @returns {[id: string, text: string][]}
 */
function builtInExercises(site) {
  const folder = join(site, "exercises");
  /** @type {(prefix: string) => string[]} */
  const below = (prefix) =>
    fs.readdirSync(join(folder, prefix), { withFileTypes: true }).flatMap((entry) =>
      entry.isDirectory() ? below(`${prefix}${entry.name}/`) : [prefix + entry.name]);
  const names = below("").filter((name) => name.endsWith(".toml") && name !== "course.toml");
  return names.sort().map((name) => [name.slice(0, -".toml".length), fs.readFileSync(join(folder, name), "utf8")]);
}

/** @type {Record<string, Method>} */
const INPUT = {
  metadata,
  list: fs.readdirSync,
  canonicalPath: canonical,
  open(path) {
    const descriptor = fs.openSync(path, "r");
    parentPort?.postMessage({ input: path });
    return descriptor;
  },
  readBytes,
};

/** @type {Record<string, Method>} */
const OUTPUT = {
  create: (path) => fs.openSync(path, "w"),
  createNew: (path) => fs.openSync(path, "wx"),
  isWriteProtected,
  replace: replaceFile,
  remove: fs.unlinkSync,
  createFolder: (path) => fs.mkdirSync(path, { recursive: true }),
  writeBytes,
  close,
  showProgress,
  clearProgress,
};

/**
 * @param {Record<string, Method>} methods
 * @param {(call: () => unknown) => Result} perform gives the result of each call
 */
function performedBy(methods, perform) {
  /** @type {(method: Method) => Method} */
  const wrap = (method) => (...values) => {
    const { value, error } = perform(() => method(...values));
    if (error) {
      throw error;
    }
    return value;
  };
  return Object.fromEntries(Object.entries(methods).map(([name, method]) => [name, wrap(method)]));
}

/** @param {import("./threads.js").Command} command */
function commonMethods({ site, signals }) {
  return {
    builtInExercises: () => builtInExercises(site),
    bundledSite: () => site,
    watchSignals: () => watchSignals(signals),
    signal: () => receivedSignal(signals),
  };
}

/**
 * The host of the first thread, which records its input for the others.
 * @param {import("./threads.js").Command} command
 */
export function leaderHost(command) {
  const input = performedBy(INPUT, (call) => {
    const result = attempt(call);
    if (THREADED_COMMANDS.includes(command.args[0])) {
      command.inputs.push(result);
    }
    return result;
  });
  return { ...commonMethods(command), ...leadJobs(command), ...input, ...performedBy(OUTPUT, attempt) };
}

/**
 * The host of a further thread, which replays that input and has no output.
 * @param {import("./threads.js").Share} share
 */
export function followerHost(share) {
  let position = 0;
  const input = performedBy(INPUT, () => share.inputs[position++]);
  return { ...commonMethods(share), ...followJobs(share), ...input, ...performedBy(OUTPUT, () => ({})) };
}
