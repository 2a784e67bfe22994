import { readdirSync } from "node:fs";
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
