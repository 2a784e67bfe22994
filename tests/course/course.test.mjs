// A teacher's course from its folder to its gradebook, with the npm package's command and the files that the page saves.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";

import { LADDER } from "../../npm/tests/workshop/ladder.mjs";
import { dist, folder, packages, require, serve, takeLesson, until, visit, within } from "../site/browser.mjs";
import { assertAccessible, says } from "../site/simple.mjs";

const MANUAL = readFileSync(new URL("../../docs/teaching/course.md", import.meta.url), "utf8");
const ORDER = [/1\. The flood/, /2\. Keep the dose/, /3\. Survive a restart/, /4\. Waiting for all/];
const [{ solution }] = LADDER;

const cwd = mkdtempSync(join(tmpdir(), "replicarium course "));
after(() => rmSync(cwd, { recursive: true, force: true }));
cpSync(new URL("clinic", import.meta.url), join(cwd, "clinic"), { recursive: true });

const read = (path) => readFileSync(join(cwd, path), "utf8");

function write(path, text) {
  mkdirSync(dirname(join(cwd, path)), { recursive: true });
  writeFileSync(join(cwd, path), text);
}

function replicarium(command, status = 0) {
  const program = join(process.env.REPLICARIUM_PACKAGE, "cli", "main.js");
  const ended = spawnSync(process.execPath, [program, ...command.split(" ")], { cwd, encoding: "utf8" });
  assert.equal(ended.status, status, ended.stderr);
  return ended;
}

/** The manual's first command that begins with these words. */
const recommended = (words) => new RegExp(`^ {4}replicarium (${words}.*)$`, "m").exec(MANUAL)[1];

async function save(page, button, student) {
  const [download] = await Promise.all([page.waitForEvent("download"), button.click()]);
  await download.saveAs(join(cwd, student, download.suggestedFilename()));
}

async function assertOrder(page) {
  for (const [index, title] of ORDER.entries()) {
    await says(page.locator(".part li").nth(index), title);
  }
  assert.equal(await page.locator("[data-testid=course] li").count(), ORDER.length);
}

async function submitDesign(frame, acks, result) {
  await frame.locator(".challenge-settings [data-choice]").filter({ hasText: new RegExp(`^${acks}$`, "i") }).click();
  await within(frame)("hand-in").click();
  await says(within(frame)("grade"), result);
}

async function solveTask(page, frame) {
  const workshop = frame.frameLocator("[data-testid=workshop]");
  await says(workshop.locator("#states"), /notes\.txt/);
  await workshop.locator(".cm-content").click();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(solution);
  await workshop.locator("#break").click();
  // The search takes long on a busy machine, so only a standstill is a failure.
  const progress = async () => (await workshop.locator("#status, #progress").allTextContents()).join(" ");
  for (let last = await progress(); !last.includes("points"); last = await progress()) {
    await until(async () => (await progress()) !== last, `the checks get past “${last}”`);
  }
  await says(within(frame)("workshop-standing"), /10 of 10 points/);
  return workshop;
}

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

test("a course is published, solved in the browser, handed in and graded as the manual says", async () => {
  assert.ok(MANUAL.includes(read("clinic/course.toml")));
  replicarium(recommended("lint"));
  replicarium(recommended("site"));
  const files = ["course", "keep-the-dose", "survive-a-restart", "the-flood", "waiting-for-some"].map((id) => `${id}.toml`);
  assert.deepEqual(readdirSync(join(cwd, "public/exercises")).sort(), [...files, "workshop"]);
  assert.doesNotMatch(read("public/exercises/keep-the-dose.toml"), /solution|wrong|acks = 1/);

  const site = await serve({ "/clinic/": folder(join(cwd, "public")) });
  const page = await visit(`${site.origin}/clinic/?assignment=spring`, { hasOfflineWorker: true });
  const find = within(page);
  await assertOrder(page);
  await find("course-go-on").click();
  await find("student-id").fill("1001");
  await find("student-submit").click();
  await find("answer-new").click();
  await find("lock-guess").click();
  await page.locator(".lesson-go").waitFor();
  await until(() => find("exercise").evaluate((main) => main.querySelector(".lesson-go")?.click() ?? main.dataset.step === "happened"), "the run ends");
  await find("answer-ok").click();
  await find("lock-told").click();
  await save(page, find("submission"), "singly/1001");

  await find("onward").click();
  await submitDesign(page, "1", /Solved: 4 of 4/);
  await save(page, find("submission"), "singly/1001");
  await submitDesign(page, "none", /Solved earlier/);
  await find("course-map").click();
  await find("course-go-on").click();
  const workshop = await solveTask(page, page);
  await workshop.locator("#share").click();
  await save(page, workshop.locator("#download"), "singly/1001");
  await page.goto(`${site.origin}/clinic/index.html`);
  await says(find("hand-in-contents"), /3 of 4 exercises\. Not answered yet: “Waiting for all/);
  await find("course-go-on").click();
  await takeLesson(page);
  await save(page, find("submission"), "singly/1001");

  await find("course-map").click();
  await find("hand-in-all").waitFor();
  await page.reload();
  await save(page, find("hand-in-all"), "submissions/1001");
  await assertAccessible(page);
  // The offline worker starts only if every file has the checksum that the site lists.
  await until(() => page.evaluate(() => navigator.serviceWorker.controller !== null), "the course is stored for offline use");
  write("clinic/the-flood.toml", read("clinic/the-flood.toml").replace("An OK that did not last", "A new summary"));
  replicarium(recommended("site"));
  await page.reload();
  await says(find("lesson-the-flood"), /A new summary/);
  assert.equal(await find("hand-in-foreign").count(), 0);
  await page.goto(`${site.origin}/clinic/?student=1002`);
  await says(find("assignment"), /1002/);
  assert.equal(await find("hand-in-all").count(), 0, "another student's answers are not theirs");
  await page.goto(`${site.origin}/clinic/?assignment=autumn&student=1001`);
  await says(find("hand-in-foreign"), /“The flood”, “Keep the dose”, “Waiting for all/);
  await close(page);

  write("roster.csv", "id,name\n1001,Student A\n1002,Student B\n1003,Student C\n1004,Student D\n");
  write("submissions/1002/survive-a-restart.js", solution);
  write("submissions/1003/copied.toml", read("submissions/1001/replicarium-answers-1001.toml"));
  const rows = (command) => {
    replicarium(command, 1);
    return read("grades.csv").trimEnd().split("\n").map((line) => line.split(",").slice(0, 9).join(","));
  };
  const all = rows(recommended("grade"));
  assert.equal(all[1], "Student A,1001,,1,8,10,1,20,20");
  assert.ok(MANUAL.includes(all.join("\n")), all.join("\n"));
  assert.match(read("grades.csv"), /it is the variant of the ID ""1001""/);
  assert.equal(rows(recommended("grade").replace("submissions", "singly"))[1], all[1]);
});

test("a course's package reports the weighted score, with a workshop task of the teacher's own", async () => {
  write("own/my-task.toml", readFileSync(join(dist, "exercises/workshop/survive-a-restart.toml"), "utf8"));
  write("own/course.toml", 'version = 1\ntitle = "Own"\nexercises = ["my-task", "one-copy"]\nweights = { one-copy = 30 }\n');
  replicarium("package own --to own.zip");
  const files = require("fflate").unzipSync(readFileSync(join(cwd, "own.zip")));
  const school = await serve({
    "/again/": folder(join(packages, "node_modules/scorm-again/dist")),
    "/package/": (path) => files[path] ?? null,
    "/school": () => `<!doctype html><script src="/again/scorm12.min.js"></script><script>API = new Scorm12API({ logLevel: 4 }); API.cmi.core.student_id = "1001";</script>
      <iframe src="/package/embed/scorm.html?scorm=1.2" style="width: 100%; height: 760px"></iframe>`,
  }, { hasIndex: false });
  const page = await visit(`${school.origin}/school`);
  const frame = page.frameLocator("iframe").frameLocator("iframe");
  await within(frame)("challenge-my-task").click();
  await solveTask(page, frame);
  assert.equal(await until(() => page.evaluate("API.cmi.core.score.raw"), "a score is reported"), "25");
  await close(page);
});

test("a course that only lists its exercises opens by its address and from its files", async () => {
  const site = await serve({ "/clinic/": folder(join(cwd, "clinic")), "/site/": folder(dist) });
  // The page asks for the teacher's own file before it takes the built-in one.
  const page = await visit(`${site.origin}/site/?course=/clinic/#/course`, { allowed: /404/ });
  await assertOrder(page);
  await within(page)("built-in").click();
  await within(page)("lesson-one-copy").waitFor();
  await within(page)("course-files").setInputFiles(readdirSync(join(cwd, "clinic")).map((name) => join(cwd, "clinic", name)));
  await assertOrder(page);
  await close(page);
});

test("no site is written for a faulty course, or around its solutions", () => {
  write("faulty/course.toml", 'version = 1\ntitle = "T"\nexercises = ["one-cpoy"]\n');
  assert.match(replicarium("site refused --course faulty", 2).stderr, /did you mean one-copy\?/);
  assert.match(replicarium("site . --course clinic", 2).stderr, /its solutions would be published/);
  assert.ok(!existsSync(join(cwd, "refused")) && !existsSync(join(cwd, "index.html")));
});

test("code that names no task or runs out of time is not graded, and never lowers a total", () => {
  write("tasks/course.toml", 'version = 1\ntitle = "T"\nexercises = ["survive-a-restart", "fail-over"]\n');
  write("code/a/main.js", solution);
  write("code/b/survive-a-restart.js", "function onRequest() { for (;;) Array.prototype.includes.call({ length: 3e4 }, 1); }");
  write("code/b/survive-a-restart-old.js", "function onRequest() { broken(); }");
  write("ids.csv", "id\na\nb\n");
  const [unnamed, slow] = JSON.parse(replicarium("grade tasks code --roster ids.csv --format json", 1).stdout);
  assert.match(unnamed.unusedFiles[0].reason, /doesn't say which task it answers/);
  assert.deepEqual([unnamed.total, slow.total, slow.exercises[0].points, slow.status], [null, null, null, "out-of-time"]);
  assert.equal(replicarium("grade tasks code/b --autograder --format gradescope", 2).stdout, "");
});
