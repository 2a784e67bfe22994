// Each recipe of `autograders/`, in a model of its platform: the platform's folders, and its rules for a result.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { INSTALLED, temporaryFolder, writeTree } from "./cli.mjs";

const TARBALL = readdirSync(".").find((name) => name.endsWith(".tgz"));
const GOOD = readFileSync("released/fa610d4f/submissions/lose-an-ok.toml", "utf8");

/** What a student submits, and the points out of 3. */
const SUBMISSIONS = [
  { files: { "my work/answer.toml.txt": GOOD, "README.md": "# Week 3" }, score: 3 },
  { files: { "submission.toml": GOOD.replace(/338 ms|0\.338 s/, "900 ms") }, score: 1 },
  { files: { "submission.toml": "%PDF-1.4" }, score: 0 },
];

function install(recipe, folder) {
  cpSync(join(INSTALLED, "autograders", recipe), folder, { recursive: true });
  cpSync(TARBALL, join(folder, TARBALL));
}

function submit(folder, files) {
  rmSync(folder, { recursive: true, force: true });
  writeTree(folder, files);
}

/** Every platform treats an exit code other than 0 as a failure of the grader. */
function execute(program, args, options) {
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: "utf8", ...options });
  assert.equal(status, 0, error?.message ?? stderr);
  return stdout;
}

const readJson = (path) => JSON.parse(readFileSync(path, "utf8"));
const sum = (tests, field) => tests.reduce((total, one) => total + one[field], 0);

test("Gradescope", (t) => {
  const root = temporaryFolder(t);
  install("gradescope", join(root, "source"));
  // With an older Node, the script would install another one on this machine.
  if (parseInt(process.versions.node) >= 26) {
    execute("bash", [join(root, "source/setup.sh")], { cwd: root });
  } else {
    execute("tar", ["-xzf", TARBALL], { cwd: join(root, "source") });
  }
  cpSync(join(root, "source/run_autograder"), join(root, "run_autograder"));
  for (const { files, score } of SUBMISSIONS) {
    submit(join(root, "submission"), files);
    submit(join(root, "results"), { stdout: "" });
    execute(join(root, "run_autograder"), [], { cwd: root });
    const result = readJson(join(root, "results/results.json"));
    assert.deepEqual([result.score, sum(result.tests, "score"), result.output_format], [score, score, "text"]);
    assert.equal(/is a PDF/.test(result.output), score === 0);
  }
});

test("PrairieLearn", (t) => {
  const { entrypoint } = readJson(join(INSTALLED, "autograders/prairielearn/info.json")).externalGradingOptions;
  for (const { files, score } of SUBMISSIONS) {
    const root = temporaryFolder(t);
    install("prairielearn/tests", join(root, "grade/tests"));
    submit(join(root, "grade/student"), files);
    assert.ok(!existsSync(join(root, "grade/results")));
    execute(join(root, entrypoint), [], { cwd: root });
    const result = readJson(join(root, "grade/results/results.json"));
    assert.deepEqual([result.gradable, result.score], [score > 0, score / 3]);
    assert.equal(/is a PDF/.test(result.format_errors.join()), score === 0);
  }
});

test("Classroom 50", (t) => {
  const root = temporaryFolder(t);
  const repository = join(root, "repository");
  install("classroom50", join(root, "bundle"));
  const env = {
    ...process.env,
    CLASSROOM: "cs1",
    ASSIGNMENT: "week-3",
    SUBMISSION_TAG: "submit/2026-01-01T00-00-00Z-abc1234",
    COMMIT_URL: "https://example.org/commit",
    RELEASE_URL: "https://example.org/release",
  };
  for (const { files, score } of SUBMISSIONS) {
    submit(repository, { ...files, "result.json": '{ "score": 99 }' });
    mkdirSync(join(repository, ".git"));
    const log = execute("python3", [join(root, "bundle/autograder.py")], { cwd: repository, env });
    assert.match(log, score > 0 ? new RegExp(`${score} of 3 points`) : /is a PDF/);
    const { tests, datetime, ...result } = readJson(join(repository, "result.json"));
    assert.deepEqual(result, {
      schema: "classroom50/result/v1",
      classroom: env.CLASSROOM,
      assignment: env.ASSIGNMENT,
      submission: env.SUBMISSION_TAG,
      commit: env.COMMIT_URL,
      release: env.RELEASE_URL,
      review: env.COMMIT_URL,
      score,
      "max-score": 3,
    });
    assert.match(datetime, /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/);
    assert.deepEqual([sum(tests, "score"), sum(tests, "max-score")], [score, 3]);
    assert.ok(tests.every((one) => one["test-name"] && typeof one.passed === "boolean"));
    // The platform shows a success when no test fails, even if there is no test.
    assert.equal(tests.every((one) => one.passed), score === 3);
  }
});
