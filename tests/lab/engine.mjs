// What the tests get from the native engine: links to runs, the built-in course and scenarios, and grades.

import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** `engine.rs` lists the questions. */
export const ask = (...words) => JSON.parse(execFileSync(process.env.LAB_ENGINE, words.map(String)));

/** A link to the start of `three-copies`. A stored link would open with a notice once the engine changes. */
export const IDLE = ask("link", "idle");

/** Runs the command line in a folder with these files, and gives its output. It must succeed. */
export function replicarium(words, files = {}) {
  const cwd = mkdtempSync(join(tmpdir(), "replicarium-"));
  try {
    Object.entries(files).forEach(([name, text]) => writeFileSync(join(cwd, name), text));
    return execFileSync(process.env.REPLICARIUM_PROGRAM, words, { cwd, encoding: "utf8" });
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

let builtIn;
export const scenarios = () => (builtIn ??= JSON.parse(replicarium(["scenarios", "--json"])));
export const scenario = (slug) => scenarios().find((one) => one.slug === slug);

export const projectFile = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
