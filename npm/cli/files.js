import { accessSync, chmodSync, constants, existsSync, lstatSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * The regular files below a folder, as relative paths with forward slashes. Symbolic links are not followed.
 * @param {string} folder
 * @returns {string[]}
 */
export function listFiles(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) {
      return listFiles(join(folder, entry.name)).map((path) => `${entry.name}/${path}`);
    }
    return entry.isFile() ? [entry.name] : [];
  });
}

/** The temporary file through which a path is written. @type {(path: string) => string} */
export const partOf = (path) => `${path}.replicarium-part`;

/**
 * Whether the permissions of an existing file forbid writing to it.
 * @param {string} path
 */
export function isWriteProtected(path) {
  try {
    accessSync(path, constants.W_OK);
  } catch {
    return true;
  }
  // The superuser has access even to a read-only file.
  return (statSync(path).mode & 0o222) === 0;
}

/**
 * Renames a file over another, whose permissions it takes.
 * @param {string} replacement
 * @param {string} path
 */
export function replaceFile(replacement, path) {
  const old = lstatSync(path, { throwIfNoEntry: false });
  if (old?.isFile() && old.mode !== statSync(replacement).mode) {
    chmodSync(replacement, old.mode);
  }
  renameSync(replacement, path);
}

/**
 * Writes a file completely or not at all.
 * @param {string} path
 * @param {Uint8Array | string} content
 */
export function writeAtomically(path, content) {
  const stats = existsSync(path) && statSync(path);
  // Renaming would replace a device such as /dev/null.
  if (stats && !stats.isFile() && !stats.isDirectory()) {
    writeFileSync(path, content);
    return;
  }
  const part = partOf(path);
  // A leftover may be a link, which must not be written through.
  rmSync(part, { force: true });
  try {
    writeFileSync(part, content, { flag: "wx" });
    replaceFile(part, path);
  } finally {
    rmSync(part, { force: true });
  }
}
