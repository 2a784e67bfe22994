// What the tests of the `replicarium` command share.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

export const INSTALLED = dirname(createRequire(import.meta.url).resolve("replicarium/package.json"));

/** The program of a package. */
export const program = (root) => join(root, "cli", "main.js");

export function run(args, root = INSTALLED) {
  return spawnSync(process.execPath, [program(root), ...args], { encoding: "utf8", timeout: 60_000 });
}

export function assertRefused({ status, stdout, stderr }, message) {
  assert.equal(status, 2, stderr);
  assert.equal(stdout, "");
  assert.match(stderr, /^error: /);
  assert.match(stderr, message);
}

export function writeTree(folder, files) {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
}

/** All files below a folder by their paths, with one character for each byte. */
export function readTree(folder, prefix = "") {
  const trees = readdirSync(join(folder, prefix), { withFileTypes: true }).map((entry) => {
    const path = prefix + entry.name;
    return entry.isDirectory() ? readTree(folder, `${path}/`) : { [path]: readFileSync(join(folder, path), "latin1") };
  });
  return Object.assign({}, ...trees);
}

/** A folder with these files, which is removed after the test. */
export function temporaryFolder(t, files = {}) {
  const folder = mkdtempSync(join(tmpdir(), "replicarium test "));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  writeTree(folder, files);
  return folder;
}

/** A copy of the installed command with another site. */
export function packageWithSite(t, files) {
  const root = temporaryFolder(t);
  for (const name of ["cli", "package.json"]) {
    cpSync(join(INSTALLED, name), join(root, name), { recursive: true });
  }
  writeTree(join(root, "site"), files);
  return root;
}
