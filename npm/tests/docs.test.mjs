// The teaching docs are in the package, and their commands and links work there.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { INSTALLED, program, readTree, temporaryFolder } from "./cli.mjs";

const TEACHING = join(INSTALLED, "docs", "teaching");
const PAGES = Object.entries(readTree(TEACHING));
const SUBMISSION = readFileSync("released/fa610d4f/submissions/lose-an-ok.toml", "utf8");

/** A folder with the files that the commands name. */
function teachersFolder(t) {
  const folder = temporaryFolder(t, {
    "my-exercise.toml": readFileSync("released/fa610d4f/exercises/lose-an-ok.toml"),
    "student-a.toml": SUBMISSION,
    "worksheet.csv": "Identifier,Full name,Maximum Grade\nParticipant 11,Student A,100.00\n",
    "gradebook.csv": 'Student,ID,Section,Week 3 (417)\nPoints Possible,,,10\n"A, Student",21,Lab 1,\n',
    "groups.csv": 'name,canvas_user_id,group_name\n"A, Student",21,Red\n',
    "clinic/course.toml": 'version = 1\ntitle = "Clinic IT"\nexercises = ["lose-an-ok"]\n',
    "submissions/100017/a.toml": SUBMISSION,
    "roster.csv": "id\n100017\n",
    "class.csv": "name,id\nStudent A,100017\n",
  });
  // Each command has another roster, and all of them list the student whose name this file has.
  execFileSync("python3", ["-m", "zipfile", "--create", "submissions.zip", "student-a.toml"], { cwd: folder });
  return folder;
}

test("every command in the teaching docs works with the package", (t) => {
  const cwd = teachersFolder(t);
  const commands = PAGES.flatMap(([, page]) => page.match(/(?<=^ {4,})(npx|replicarium|cargo) [^#\n]*/gm) ?? []);
  assert.ok(commands.length >= 10, commands.join("\n"));
  for (const command of new Set(commands)) {
    assert.match(command, /^replicarium /);
    const args = command.match(/"[^"]*"|\S+/g).slice(1).map((word) => word.replaceAll('"', ""));
    // It runs until it is stopped, and has tests of its own.
    if (args[0] === "serve") {
      continue;
    }
    const { status, stderr } = spawnSync(process.execPath, [program(INSTALLED), ...args], { cwd, encoding: "utf8" });
    // `grade` exits with 1 unless everyone passed, which a crash does too.
    assert.ok(status === 0 || (status === 1 && args[0] === "grade"), `${command}: ${stderr}`);
    assert.doesNotMatch(stderr, /^(?!note: )./m, command);
  }
});

test("every link in the teaching docs leads to a file of the package", () => {
  assert.ok(PAGES.some(([name]) => name === "README.md"));
  for (const [name, page] of PAGES) {
    for (const [, target] of page.matchAll(/\]\(([^):#]+)[)#]/g)) {
      assert.ok(existsSync(join(TEACHING, dirname(name), target)), `${name} leads to ${target}`);
    }
  }
});

test("the JavaScript tutorial prints what it shows", () => {
  const page = readFileSync(join(INSTALLED, "docs", "testing", "library.md"), "utf8").replaceAll("\r\n", "\n");
  const [, code, shown] = /```js\n(.*?)```.*?```text\n(.*?)```/s.exec(page);
  assert.equal(execFileSync(process.execPath, ["--input-type=module", "--eval", code], { encoding: "utf8" }), shown);
});
