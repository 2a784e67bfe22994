// Writes the static site into a folder that may also hold the user's own files.
import { existsSync, lstatSync, mkdirSync, readFileSync, readdirSync, rmSync, rmdirSync, statSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { UserError, errorCode } from "./errors.js";
import { listFiles, partOf, writeAtomically } from "./files.js";
import { MANIFEST, checksum, manifestText, readManifest } from "./manifest.js";
import { canonical, isInside } from "./paths.js";

/**
 * @param {string} site
 * @returns {Map<string, Buffer>} its files by their paths
 */
export function readSite(site) {
  return new Map(
    listFiles(site)
      .sort()
      .map((file) => [file, readFileSync(join(site, file))]),
  );
}

/**
 * Refuses a course that would be uploaded together with its site.
 * @param {string} course
 * @param {string} directory
 */
export function checkOutside(course, directory) {
  if (existsSync(course) && existsSync(directory) && isInside(canonical(course), canonical(directory))) {
    throw new UserError(`${directory} holds the course's own files, so its solutions would be published. Write the site to another folder.`);
  }
}

/**
 * Replaces or removes only files that an earlier call wrote and that are unchanged since. If any other file is in the
 * way, nothing is written.
 * @param {Map<string, Buffer>} files
 * @param {string} directory
 * @param {string[]} inputs the files that the site was made from, which are never replaced or removed
 * @returns {{ written: number, removed: string[], kept: string[] }}
 */
export function writeSite(files, directory, inputs) {
  try {
    return update(directory, files, inputs);
  } catch (error) {
    if (error instanceof Error && errorCode(error)) {
      throw new UserError(
        `the site can't be written to ${directory} (${error.message}). Choose a folder that you can write to.`,
      );
    }
    throw error;
  }
}

/**
 * @param {string} directory
 * @param {Map<string, Buffer>} files
 * @param {string[]} inputs
 */
function update(directory, files, inputs) {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() === false) {
    throw new UserError(`${directory} is a file. Name a folder; it is created if it doesn't exist.`);
  }
  const previous = readManifest(directory);
  const next = new Map([...files].map(([file, bytes]) => [file, checksum(bytes)]));
  // A file with the new content is no conflict, so an interrupted update can be repeated.
  const conflicts = new Set(
    [...next].flatMap(([file, sum]) => conflict(directory, file, [sum, previous.get(file)]) ?? []),
  );
  if (conflicts.size > 0) {
    throw new UserError(
      `the site would overwrite files in ${directory} that you created or changed: ${[...conflicts].join(", ")}.\n` +
        "Nothing was written. Move them away, or choose another folder.",
    );
  }
  const obsolete = [...previous.keys()].filter((file) => !next.has(file));
  const kept = obsolete.filter((file) => conflict(directory, file, [previous.get(file)]) !== undefined);
  const changed = [...next.keys(), MANIFEST, ...obsolete.filter((file) => !kept.includes(file))];
  checkInputs(inputs, changed.map((file) => join(directory, file)));
  // The page comes last, so it never refers to a file that is not there yet.
  for (const [file, bytes] of [...files].sort(([a], [b]) => Number(a === "index.html") - Number(b === "index.html"))) {
    replace(join(directory, file), bytes);
  }
  const removed = obsolete.filter((file) => !kept.includes(file) && remove(directory, file));
  replace(join(directory, MANIFEST), manifestText(next));
  return { written: files.size, removed, kept };
}

/**
 * @param {string[]} inputs
 * @param {string[]} outputs
 */
function checkInputs(inputs, outputs) {
  const targets = new Set([...outputs, ...outputs.map(partOf)].filter(existsSync).map(canonical));
  const input = inputs.filter(existsSync).find((path) => targets.has(canonical(path)));
  if (input) {
    throw new UserError(`the site would overwrite or remove its input ${input}.\nNothing was written. Choose another folder.`);
  }
}

/**
 * The user's entry that is in the way of `file`: a file with other content, a symbolic link, or a file for a folder.
 * @param {string} directory
 * @param {string} file
 * @param {(string | undefined)[]} replaceable the checksums of content that may be replaced
 * @returns {string | undefined}
 */
function conflict(directory, file, replaceable) {
  let path = "";
  for (const part of file.split("/")) {
    path = posix.join(path, part);
    const entry = lstatSync(join(directory, path), { throwIfNoEntry: false });
    if (!entry) {
      return undefined;
    }
    if (path === file ? !entry.isFile() : !entry.isDirectory()) {
      return path;
    }
  }
  return replaceable.includes(checksum(readFileSync(join(directory, file)))) ? undefined : file;
}

/**
 * @param {string} path
 * @param {Buffer | string} content
 */
function replace(path, content) {
  mkdirSync(dirname(path), { recursive: true });
  writeAtomically(path, content);
}

/**
 * Removes a file, and the folders that become empty.
 * @param {string} directory
 * @param {string} file
 * @returns {boolean} whether the file existed
 */
function remove(directory, file) {
  if (!lstatSync(join(directory, file), { throwIfNoEntry: false })) {
    return false;
  }
  rmSync(join(directory, file));
  let folder = posix.dirname(file);
  while (folder !== "." && readdirSync(join(directory, folder)).length === 0) {
    rmdirSync(join(directory, folder));
    folder = posix.dirname(folder);
  }
  return true;
}
