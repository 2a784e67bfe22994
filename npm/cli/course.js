// The files of the site of one course. `crates/classroom/src/site_changes.rs` is the other half.
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runInWasm } from "./command.js";
import { checksum } from "./manifest.js";
import { readSite } from "./site.js";

/** @typedef {{ folder: string, lint: boolean }} Course */

const OFFLINE_LIST = "offline.json";

/**
 * @param {string} site the folder of the bundled site
 * @param {Course} course
 * @param {(path: string) => void} [onInput] is called with each file that is read
 * @returns {Promise<Map<string, Buffer> | undefined>} none after an error, which has been reported and has set the exit code
 */
export async function courseSite(site, { folder, lint }, onInput) {
  const scratch = mkdtempSync(join(tmpdir(), "replicarium-"));
  try {
    const report = join(scratch, "changes.json");
    process.exitCode = await runInWasm(["site-changes", "--to", report, ...(lint ? [] : ["--no-lint"]), "--", folder], site, onInput);
    if (process.exitCode !== 0) {
      return undefined;
    }
    /** @type {{ written: Record<string, string>, removed: string[] }} */
    const { written, removed } = JSON.parse(readFileSync(report, "utf8"));
    const files = readSite(site);
    removed.forEach((path) => files.delete(path));
    Object.entries(written).forEach(([path, text]) => files.set(path, Buffer.from(text)));
    updateOfflineList(files);
    return files;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/**
 * Gives the site a version of its own. Otherwise a browser would keep showing the exercises that it has stored for offline use.
 * @param {Map<string, Buffer>} files
 */
function updateOfflineList(files) {
  /** @type {{ version: string, files: Record<string, string> }} */
  const bundled = JSON.parse(String(files.get(OFFLINE_LIST)));
  const stored = [...files].filter(([path]) => path in bundled.files || path.startsWith("exercises/"));
  const list = Object.fromEntries(stored.map(([path, bytes]) => [path, `sha256-${createHash("sha256").update(bytes).digest("base64")}`]));
  const version = checksum(Buffer.from(bundled.version + JSON.stringify(list))).slice(0, bundled.version.length);
  files.set("index.html", Buffer.from(String(files.get("index.html")).replace(bundled.version, version)));
  files.set(OFFLINE_LIST, Buffer.from(`${JSON.stringify({ version, files: list }, null, 2)}\n`));
}
