// The arguments of the installed `replicarium` command.
import assert from "node:assert/strict";
import { execFileSync, execSync } from "node:child_process";
import { test } from "node:test";
import { assertRefused, packageWithSite, run } from "./cli.mjs";

const rustProgram = (...args) => execFileSync(process.env.REPLICARIUM_PROGRAM, args, { encoding: "utf8" });

test("npx finds the command, which has the version of the Rust program", () => {
  const printed = execSync("npx --offline --no -- replicarium --version", { encoding: "utf8" });
  assert.equal(printed.trim(), rustProgram("--version").trim().split(/\s/).slice(0, 2).join(" "));
});

test("the help lists both commands and their options", () => {
  for (const args of [[], ["--help"], ["-h"], ["help"], ["serve", "--help"], ["site", "-h"]]) {
    const { status, stdout } = run(args);
    assert.equal(status, 0);
    assert.match(stdout, /replicarium serve \[--port PORT\] \[--no-open\]\n {2}replicarium site DIR/);
  }
});

test("each command that only the Rust program has says how to install that program", () => {
  const [, section] = rustProgram("--help").split(/^Commands:$|^Options:$/m);
  const shared = ["help", "grade", "lint", "package", "run", "sweep", "search"];
  const commands = section.match(/(?<=^ {2})[a-z-]+/gm).filter((command) => !shared.includes(command));
  assert.ok(commands.includes("audit"));
  for (const command of commands) {
    assertRefused(run([command, "three-copies", "--json"]), /Rust program.*\n.*rustup\.rs.*cargo install/);
  }
});

test("bad arguments are named, with the cure", () => {
  for (const [args, message] of [
    [["sevre"], /unknown command `sevre`.*`serve` and `site DIR`/],
    [["--port", "1"], /`--port` needs a command/],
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
