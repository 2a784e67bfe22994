// The record of which files `replicarium site` wrote into a folder, with their checksums.
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "./errors.js";

export const MANIFEST = ".replicarium-site.json";

/** @param {Buffer} bytes */
export function checksum(bytes) {
  return createHash("sha256").update(bytes).digest("hex");
}

/**
 * @param {string} directory
 * @returns {Map<string, string>} checksums by path; empty if no site was written there
 */
export function readManifest(directory) {
  const path = join(directory, MANIFEST);
  if (!existsSync(path)) {
    return new Map();
  }
  const entries = parseEntries(readFileSync(path, "utf8"));
  if (!entries?.every(([file, sum]) => isInside(file) && typeof sum === "string")) {
    throw new UserError(`${path} is damaged. Delete it and run the command again, or choose another folder.`);
  }
  return new Map(entries);
}

/** @param {Map<string, string>} checksums */
export function manifestText(checksums) {
  return `${JSON.stringify({ files: Object.fromEntries(checksums) }, null, 2)}\n`;
}

/** @param {string} text */
function parseEntries(text) {
  try {
    return Object.entries(JSON.parse(text).files);
  } catch {
    return undefined;
  }
}

/** @param {string} file */
function isInside(file) {
  return !/[\\:\0]/.test(file) && file.split("/").every((part) => !["", ".", ".."].includes(part));
}
