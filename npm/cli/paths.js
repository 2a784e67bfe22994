// The paths of Windows and macOS. Rust's `Path` in Wasm knows only forward slashes, and nothing about case.
import { existsSync, realpathSync } from "node:fs";
import path from "node:path";

/**
 * The one spelling of an existing path. Only the native call corrects its case, where the file system ignores that.
 * @param {string} file
 */
export function canonical(file) {
  try {
    return realpathSync.native(file);
  } catch {
    // The native call fails on some virtual drives of Windows.
    return realpathSync(file);
  }
}

/**
 * Whether a canonical path is a folder or lies below it.
 * @param {string} file
 * @param {string} folder
 * @param {typeof path} system
 */
export function isInside(file, folder, system = path) {
  const relative = system.relative(folder, file);
  return relative.split(system.sep)[0] !== ".." && !system.isAbsolute(relative);
}

/**
 * Gives an argument forward slashes if it names an existing path. Any other may be a text with a backslash in it.
 * @param {string} argument
 * @param {typeof path} system
 * @param {(file: string) => boolean} exists
 */
export function withForwardSlashes(argument, system = path, exists = existsSync) {
  const value = argument.replace(/^--[a-z-]+=/, "");
  return system.sep !== "/" && exists(value) ? argument.replaceAll(system.sep, "/") : argument;
}
