// The installed package in Jest, which has its own module loader and globals.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";

test("the package and its interpreter run in CommonJS Jest, also under jsdom", () => {
  const jest = join(process.env.NPM_PACKAGES, "node_modules/jest/bin/jest.js");
  const projects = ["node", "jsdom"].map((testEnvironment) => ({ testEnvironment, testMatch: ["**/jest/*.spec.cjs"] }));
  const args = [jest, "--runInBand", "--json", "--config", JSON.stringify({ projects })];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8", timeout: 300_000 });
  assert.equal(status, 0, stderr);
  assert.equal(JSON.parse(stdout).numPassedTests, 4);
});
