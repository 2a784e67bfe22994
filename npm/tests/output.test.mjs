// What a command does if the system refuses to rename its finished output.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { INSTALLED, temporaryFolder } from "./cli.mjs";

const { leaderHost } = await import(pathToFileURL(join(INSTALLED, "cli/host.js")));
const { __runCommand } = createRequire(import.meta.url)("replicarium");

function busy() {
  throw new Error("resource busy");
}

function writeTrace(path, failingMethods) {
  const args = ["run", "ack-none", "--trace", path];
  const host = leaderHost({ args, inputs: [] });
  let printed = "";
  const writeBytes = (descriptor, bytes) => (descriptor > 2 ? host.writeBytes(descriptor, bytes) : (printed += Buffer.from(bytes)));
  const status = __runCommand(args, { ...host, writeBytes, watchSignals() {}, signal() {}, ...failingMethods });
  return { status, printed };
}

test("a file that is mounted into a container is written in place", (t) => {
  const folder = temporaryFolder(t, { trace: "old" });
  const { status, printed } = writeTrace(join(folder, "trace"), { replace: busy });
  assert.equal(status, 0, printed);
  assert.match(readFileSync(join(folder, "trace"), "utf8"), /^\{"id":1,/);
  assert.deepEqual(readdirSync(folder), ["trace"]);
});

test("the output is kept beside a file that another program has locked", (t) => {
  const path = join(temporaryFolder(t, { trace: "old" }), "trace");
  const { status, printed } = writeTrace(path, { replace: busy, create: busy });
  assert.equal(status, 2);
  assert.match(printed, /resource busy; the output is in .*trace\.replicarium-part/);
  assert.equal(readFileSync(path, "utf8"), "old");
  assert.match(readFileSync(`${path}.replicarium-part`, "utf8"), /^\{"id":1,/);
});
