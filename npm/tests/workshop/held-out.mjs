// Wrong solutions that a model wrote from the tasks alone. The checks were not tuned on them. See npm/tests/workshop/README.md.
import { readFileSync, readdirSync } from "node:fs";
import { firstFailure } from "./checks.mjs";

const FOLDER = new URL("held-out/", import.meta.url);

export const HELD_OUT = readdirSync(FOLDER).sort();

/**
 * @param {string} file named `EXERCISE--MISTAKE.txt`
 * @returns {string | null} the first check that fails it, or null if it gets full marks
 */
export const failedCheck = (file) => firstFailure(file.split("--")[0], readFileSync(new URL(file, FOLDER), "utf8"))?.check ?? null;
