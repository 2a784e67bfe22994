// `trunk build` and `trunk serve`. SITE is the site that `cargo xtask` has built, optimized if TRUNK_BUILD_RELEASE is true.

import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";

import { dist, serve, until, visit } from "../site/browser.mjs";
import { hasSaid } from "../site/simple.mjs";

const cwd = fileURLToPath(new URL("../..", import.meta.url));
const built = mkdtempSync(join(tmpdir(), "replicarium-trunk-"));
const options = ["--skip-version-check", "--dist", built];
after(() => rmSync(built, { recursive: true }));

const filesBelow = (folder) => readdirSync(folder, { recursive: true }).filter((name) => statSync(join(folder, name)).isFile()).sort();

test("trunk build gives the site of cargo xtask, byte for byte, and makes no program again", () => {
  const programs = join(process.env.CARGO_TARGET_DIR, "programs");
  // Each stamp names the time at which cargo last linked a program.
  const stamps = () => filesBelow(programs).filter((name) => name.endsWith(".source")).map((name) => readFileSync(join(programs, name), "utf8"));
  const before = stamps();
  const { status, stdout, stderr } = spawnSync("trunk", ["build", ...options], { cwd, encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
  // Trunk leaves an empty lock file in its output.
  assert.deepEqual(filesBelow(built).filter((name) => name !== ".trunk-lock"), filesBelow(dist));
  assert.deepEqual(filesBelow(dist).filter((name) => !readFileSync(join(built, name)).equals(readFileSync(join(dist, name)))), []);
  assert.ok(before.length >= 3);
  assert.deepEqual(stamps(), before);
});

test("trunk serve plays the front page, and reloads it and the manual after an edit", async (t) => {
  const { port, close } = await serve({});
  await close();
  const trunk = spawn("trunk", ["serve", ...options, "--address", "127.0.0.1", "--port", port], { cwd, stdio: ["ignore", "pipe", "inherit"] });
  t.after(() => trunk.exitCode ?? Promise.all([once(trunk, "exit"), trunk.kill()]));
  await new Promise((resolve, reject) => {
    let printed = "";
    trunk.stdout.on("data", (text) => (printed += text).includes("server listening") && resolve());
    trunk.on("exit", () => reject(new Error(`trunk serve has ended:\n${printed}`)));
  });
  const address = `http://127.0.0.1:${port}/`;
  await until(() => fetch(address).then(({ ok }) => ok, () => false), "Trunk answers");
  assert.equal((await fetch(`${address}exercises/none.toml`)).status, 404);
  const [front, manual] = [await visit(address), await visit(`${address}manual/install.html`)];
  await front.getByTestId("button-S1").click();
  await hasSaid(front.getByTestId("caption"), /draft.txt is lost/);

  // The file keeps its bytes, so the checkout stays as it is.
  const edited = join(cwd, "static/base.css");
  const reloads = [front, manual].map((page) => page.waitForEvent("load", { timeout: 600_000 }));
  writeFileSync(edited, readFileSync(edited), { flag: "r+" });
  await Promise.all(reloads);
  await front.locator("[data-testid=server-S1][data-status=killed]").waitFor();
  assert.deepEqual([front, manual].flatMap((page) => page.complaints), []);
  await Promise.all([front, manual].map((page) => page.context().close()));
});
