// Runs `grade`, `lint` and `package` in the Wasm, with Node's files and output. `crates/api/src/command.rs` is the other half.
import * as fs from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { errorCode } from "./errors.js";
import { loadInterpreter } from "./interpreter.js";
import { leadJobs } from "./threads.js";

const CHUNK_BYTES = 1 << 16;

/**
 * Calls `action`, and reduces an error of the system to its reason, such as "permission denied".
 * @template T
 * @param {() => T} action
 * @returns {T}
 */
function withReason(action) {
  try {
    return action();
  } catch (error) {
    const reason = error instanceof Error && /^E[A-Z]+: ([^,]+)/.exec(error.message);
    throw reason ? new Error(reason[1]) : error;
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
 * @param {string} path
 * @param {number} limit the most bytes to read
 */
function read(path, limit) {
  const descriptor = fs.openSync(path, "r");
  try {
    const chunks = [];
    for (let left = limit; left > 0; ) {
      const chunk = Buffer.allocUnsafe(Math.min(left, CHUNK_BYTES));
      const length = fs.readSync(descriptor, chunk);
      if (length === 0) {
        break;
      }
      chunks.push(chunk.subarray(0, length));
      left -= length;
    }
    return Buffer.concat(chunks);
  } finally {
    fs.closeSync(descriptor);
  }
}

/**
 * Writes a file completely or not at all.
 * @param {string} path
 * @param {Uint8Array} bytes
 */
function write(path, bytes) {
  // Renaming would replace a device such as /dev/null.
  if (fs.existsSync(path) && metadata(path)[0] === "other") {
    fs.writeFileSync(path, bytes);
    return;
  }
  const part = `${path}.part`;
  // A leftover may be a link, which must not be written through.
  fs.rmSync(part, { force: true });
  try {
    fs.writeFileSync(part, bytes, { flag: "wx" });
    fs.renameSync(part, path);
  } finally {
    fs.rmSync(part, { force: true });
  }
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

/**
 * @param {string[]} args the command and its arguments
 * @param {string} site the folder of the bundled site
 * @returns {Promise<number>} the exit code
 */
export async function runInWasm(args, site) {
  process.stdout.on("error", (error) => {
    // A reader that closes the pipe has read enough.
    if (errorCode(error) !== "EPIPE") {
      console.error(`error: the report can't be written: ${error.message}`);
      process.exitCode = 2;
    }
  });
  const command = { args, site, inputs: new Map() };
  return runWithHost(command, {
    ...leadJobs(command),
    write: (/** @type {string} */ path, /** @type {Uint8Array} */ bytes) => withReason(() => write(path, bytes)),
    print: (/** @type {string} */ text) => process.stdout.write(text),
    log: (/** @type {string} */ line) => console.error("%s", line),
  });
}

/**
 * @param {Pick<import("./threads.js").Share, "args" | "site" | "inputs">} command
 * @param {object} own the thread's own methods of the host
 * @returns {Promise<number>} the exit code
 */
export async function runWithHost({ args, site, inputs }, own) {
  await loadInterpreter();
  /** Every thread must see the same files. @type {(action: (...values: any[]) => unknown, ...values: unknown[]) => unknown} */
  const once = (action, ...values) => {
    const key = JSON.stringify([action.name, ...values]);
    const result = inputs.get(key) ?? withReason(() => action(...values));
    // Only grading has threads, and it writes nothing before they have ended.
    args[0] === "grade" && inputs.set(key, result);
    return result;
  };
  return createRequire(import.meta.url)("../node.cjs").__runCommand(args, {
    metadata: (/** @type {string} */ path) => once(metadata, path),
    list: (/** @type {string} */ folder) => once(fs.readdirSync, folder),
    read: (/** @type {string} */ path, /** @type {number} */ limit) => once(read, path, limit),
    builtInExercises: () => builtInExercises(site),
    bundledSite: () => site,
    ...own,
  });
}
