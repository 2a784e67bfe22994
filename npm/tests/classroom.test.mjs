// `grade`, `lint` and `package` give the same bytes and exit codes as the Rust program.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { INSTALLED, assertRefused, run, temporaryFolder } from "./cli.mjs";

const GOOD = readFileSync("released/fa610d4f/submissions/lose-an-ok.toml", "utf8");
const EXERCISE_FILE = "released/fa610d4f/exercises/lose-an-ok.toml";
const EXERCISE = readFileSync(EXERCISE_FILE, "utf8");

const native = (args) => spawnSync(process.env.REPLICARIUM_PROGRAM, args, { encoding: "utf8" });

function assertSame(args, status) {
  const [wasm, rust] = [run(args), native(args)];
  assert.deepEqual([wasm.status, wasm.stdout, wasm.stderr], [status, rust.stdout, rust.stderr], args.join(" "));
  assert.equal(rust.status, status);
  return wasm.stdout;
}

test("a class is graded as by the Rust program, from a folder or a zip", (t) => {
  const folder = temporaryFolder(t, {
    "class/Zoë Sample_11_assignsubmission_file/a.txt": Buffer.from(`\ufeff${GOOD}`, "utf16le"),
    "class/Student B_12_assignsubmission_file/a.toml": GOOD.replace(/338 ms|0\.338 s/, "900 ms"),
    "class/Student C_13_assignsubmission_file/a.pdf": "%PDF-1.4",
    "class/.DS_Store": "x",
    "roster.csv": "Identifier;Name;Maximum Grade\nParticipant 11;Zoë Sample;10\nParticipant 12;Student B;10\nParticipant 14;Student D;10\n",
  });
  execFileSync("python3", ["-m", "zipfile", "--create", "class.zip", "class"], { cwd: folder });
  const grade = (input, format) => {
    const options = ["--roster", join(folder, "roster.csv"), "--format", format];
    // The page for teachers infers beliefs from wrong tries, which the package's built-in exercises lack.
    const exercise = format === "html" ? EXERCISE_FILE : "lose-an-ok";
    return assertSame(["grade", exercise, join(folder, input), ...options], 1);
  };
  const rows = JSON.parse(grade("class", "json"));
  assert.deepEqual(rows.map((row) => row.grade?.score ?? row.status), [1, "ungradable", 3, "missing"]);
  for (const format of ["table", "moodle", "html"]) {
    assert.match(grade("class.zip", format), /Zoë Sample/);
  }
});

test("the page for teachers says that it can't tell the beliefs in a built-in challenge", (t) => {
  const folder = temporaryFolder(t, { "a.toml": GOOD.replace(/338 ms|0\.338 s/, "900 ms") });
  const { stdout } = run(["grade", "lose-an-ok", join(folder, "a.toml"), "--format", "html"]);
  assert.match(stdout, /can't tell which beliefs/);
  assert.doesNotMatch(stdout, /No submission matches/);
});

test("errors and help are those of the Rust program", (t) => {
  const folder = temporaryFolder(t, { "a.toml": GOOD });
  const submission = join(folder, "a.toml");
  assertSame(["grade", "lose-an-okay", submission], 2);
  assertSame(["grade", "lose-an-ok", submission, "--roster", join(folder, "none.csv")], 2);
  assertSame(["grade", "lose-an-ok", submission, "--to", join(folder, "none", "grades.txt")], 2);
  assertSame(["grade", "lose-an-ok", submission, "--fromat", "csv"], 2);
  // Only the Rust program wraps long lines of help.
  const [wasm, rust] = [run, native].map((program) => program(["grade", "--help"]));
  assert.deepEqual([wasm.status, wasm.stdout.split(/\s+/)], [0, rust.stdout.split(/\s+/)]);
  assert.match(wasm.stdout, /--roster/);
  assert.deepEqual(readdirSync(folder), ["a.toml"]);
});

test("an exercise is linted and packaged with the bundled site", (t) => {
  const typo = EXERCISE.replace('"cut"]', '"cutt"]');
  const folder = temporaryFolder(t, { "Week 3.toml": EXERCISE, "typo.toml": typo });
  assert.match(assertSame(["lint", folder], 1), /Week 3\.toml: no problems.*"cutt" doesn't exist/s);

  const [wasm, rust] = ["wasm.zip", "rust.zip"].map((name) => join(folder, name));
  assertRefused(run(["package", join(folder, "typo.toml"), "--to", wasm]), /"cutt" doesn't exist/);
  assert.ok(!existsSync(wasm));
  const exercise = join(folder, "Week 3.toml");
  assert.equal(run(["package", exercise, "--to", wasm]).status, 0);
  assert.equal(native(["package", join(INSTALLED, "site"), exercise, "--to", rust]).status, 0);
  assert.ok(readFileSync(wasm).equals(readFileSync(rust)));
});
