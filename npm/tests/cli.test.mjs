// The arguments of the installed `replicarium` command.
import assert from "node:assert/strict";
import { execFileSync, execSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import { Session } from "replicarium";
import { INSTALLED, assertRefused, packageWithSite, program, run, temporaryFolder } from "./cli.mjs";

const rustProgram = (...args) => execFileSync(process.env.REPLICARIUM_PROGRAM, args, { encoding: "utf8" });

test("npx finds the command, which has the version of the Rust program", () => {
  const printed = execSync("npx --offline --no -- replicarium --version", { encoding: "utf8" });
  assert.equal(printed.trim(), rustProgram("--version").trim().split(/\s/).slice(0, 2).join(" "));
});

test("a Node that is too old gets the required version and the cure", () => {
  const oldNode = 'data:text/javascript,Object.defineProperty(process.versions, "node", { value: "24.11.1" })';
  const ended = spawnSync(process.execPath, ["--import", oldNode, program(INSTALLED), "--version"], { encoding: "utf8" });
  assertRefused(ended, /needs Node 26 or later, but .* is version 24\.11\.1\.\nInstall a current Node/);
});

test("the help lists both commands and their options", () => {
  for (const args of [["help", "site"], ["serve", "--help"], ["site", "-h"]]) {
    const { status, stdout } = run(args);
    assert.equal(status, 0);
    assert.match(stdout, /replicarium serve \[--port PORT\] \[--no-open\] \[--course FOLDER\]\n {2}replicarium site DIR/);
  }
});

test("every command prints what the Rust program prints", (t) => {
  const parts = temporaryFolder(t, { "1.part": rustProgram("sweep", "three-copies", "--seeds", "2", "--shard", "1/1") });
  const lines = [
    "--help", "scenarios", "schema", "run ack-none", "sweep ack-none --seeds 4", "audit three-copies", "why three-copies draft.txt",
    "search ack-none --schedules 50", "compare three-copies --set acks=none", "database --system redis --no-remedy",
    "durability --trials 200", "run absent.toml", "run --sed 1", "sevre",
  ];
  for (const args of [...lines.map((line) => line.split(" ")), ["merge", parts]]) {
    const native = spawnSync(process.env.REPLICARIUM_PROGRAM, args, { encoding: "utf8" });
    const { status, stdout, stderr } = run(args);
    assert.deepEqual([status, stdout, stderr], [native.status, native.stdout, native.stderr], args.join(" "));
  }
  assert.equal(run([]).stdout, rustProgram("--help"));
});

test("an interrupted sweep reports the seeds that it has run", { skip: process.platform === "win32" }, async () => {
  const link = new Session("three-copies").link();
  for (const [signal, exitCode] of [["SIGINT", 130], ["SIGTERM", 143]]) {
    const child = spawn(process.execPath, [program(INSTALLED), "sweep", link, "--seeds", "10000000", "--json"]);
    // The note on the link's seed comes once the command watches for signals.
    await once(child.stderr, "data");
    child.kill(signal);
    const [report, [status]] = await Promise.all([json(child.stdout), once(child, "exit")]);
    assert.deepEqual([status, report.interrupted, report.passed.of], [exitCode, true, report.seeds]);
  }
});

test("bad arguments are named, with the cure", () => {
  for (const [args, message] of [
    [["sevre"], /'sevre'.*'serve'/s],
    [["--port", "1"], /unexpected argument '--port'/],
    [["serve", "--prot", "1"], /`serve` has no option `--prot`.*--help/],
    [["serve", "--port"], /`--port` needs a number from 0 to 65535\./],
    [["serve", "--port", "65536"], /not `65536`/],
    [["serve", "--port=-1"], /not `-1`/],
    [["serve", "--port", "1e3"], /not `1e3`/],
    [["serve", "--no-open=yes"], /takes no value/],
    [["serve", "8000"], /got `8000`.*--port/],
    [["site"], /needs the folder/],
    [["site", ""], /needs the folder/],
    [["site", "my", "site"], /also got `site`.*quotes/],
    [["site", "out", "--port", "1"], /`site` has no option `--port`/],
  ]) {
    assertRefused(run(args), message);
  }
});

test("an installation without the site is reported", (t) => {
  assertRefused(run(["serve", "--no-open"], packageWithSite(t, {})), /incomplete\. Install the package again/);
});
