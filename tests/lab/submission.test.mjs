// What a student submits: the design on the screen, in the student's own variant.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, HOME, exercise, withLab } from "../site/lab.mjs";
import { chooseFile, dropFile, kill } from "./actions.mjs";
import { IDLE, ask, projectFile, replicarium } from "./engine.mjs";
import { SUBMISSION } from "./samples.mjs";

async function savedSubmission(lab, id) {
  const { name, text } = await lab.download("submission");
  assert.ok(name.startsWith(id), name);
  return { name, text, ...ask("submission", text) };
}

async function answerAnyhow(lab) {
  await lab.clickAt("form.ask input");
  await lab.click("lock-wait");
  await lab.find("grade");
}

async function expectSubmissionOpen(lab) {
  await lab.expect("grade", "data-passed", "true");
  assert.match(await lab.text("submitted"), /Ann Lee/);
  await lab.expectText("conclusion", "lost");
}

for (const isPractice of [true, false]) {
  const name = isPractice ? "practice has hints and advice" : "an assessment has no hints and no advice, also without its query";
  test(name, () => withLab(DESKTOP, isPractice ? exercise("lose-an-ok") : "?feedback=assessment#/course/lose-an-ok", async (lab) => {
    const sign = isPractice ? "hint-more" : "assessment";
    await lab.find(sign);
    await lab.click("hand-in");
    await lab.expect("grade", "data-passed", "false");
    assert.equal((await lab.text("grade")).includes("Does S1 always send"), isPractice, "without a cause, the advice is in sight");
    for (const details of await lab.page.getByTestId("grade").getByText("Details").all()) {
      await details.click();
    }
    assert.equal((await lab.text("grade")).includes("Does S1 always send"), isPractice);
    await lab.page.goto(`${HOME}index.html?lab#/course/lose-an-ok`);
    await lab.find(sign);
  }));
}

test("an assessment does not explain an answer", () => withLab(DESKTOP, "?feedback=assessment&variant=first#/course/how-long-it-waits", async (lab) => {
  await answerAnyhow(lab);
  await lab.find("judged-wait");
  const explanations = await lab.page.locator(".judged :is(.because, .correction)").allTextContents();
  assert.equal(explanations.join(""), "");
}));

test("a design is attacked by hand and submitted without being applied", () => withLab(DESKTOP, exercise("through-the-storm/lab"), async (lab) => {
  await kill(lab, "S1");
  await lab.clickAt("[data-testid=allowance] button");
  await lab.clickAt("[data-testid=set-protocol-acks] [data-choice='1']");
  await lab.find("policy-pending");
  await lab.click("hand-in");
  await lab.expect("grade", "data-passed", "true");
  await lab.click("save-answers");
  const { overrides, commands } = await savedSubmission(lab, "through-the-storm");
  assert.deepEqual(overrides, ["protocol.acks=1"]);
  assert.equal(commands, 0);
}));

test("an assignment gives each student ID its variant and counts a second try", () => withLab(DESKTOP, "?assignment=week-3#/course/how-long-it-waits", async (lab) => {
  await lab.fill("student-id", "S1042");
  await lab.assertAccessible();
  await lab.click("student-submit");
  assert.match(await lab.text("assignment"), /S1042/);
  await answerAnyhow(lab);
  for (const student of ["somebody else", "S1042"]) {
    await lab.click("student-change");
    await lab.paste("student-id", student);
    await lab.press("Enter");
    // Each ID has its own answers.
    await lab.find(student === "S1042" ? "grade" : "lock-wait");
  }
  await lab.click("variant");
  await answerAnyhow(lab);
  const { firstSeed, seed, student, tries } = await savedSubmission(lab, "how-long");
  assert.equal(firstSeed, ask("assigned-seed", "week-3", "s1042", "how-long-it-waits"));
  assert.notEqual(seed, firstSeed, "its answer has been shown");
  assert.deepEqual({ student, tries }, { student: "S1042", tries: 2 });
}));

test("every browser draws its own variant and gets no solution", () => withLab(DESKTOP, "?lab#/course/how-long-it-waits", async (lab) => {
  const seeds = new Set();
  for (let visit = 0; visit < 3 && seeds.size < 2; visit++) {
    await lab.find("lock-wait");
    seeds.add(await lab.evaluate(() => /^seed = (.*)$/m.exec(localStorage.getItem("replicarium-course"))[1]));
    await lab.evaluate(() => localStorage.clear());
    await lab.page.reload();
  }
  assert.equal(seeds.size, 2);
  const forTeachers = /^\[*(solution|wrong|teacher)\b/gm;
  assert.equal(new Set(projectFile("exercises/lose-an-ok.toml").match(forTeachers)).size, 3);
  await lab.find("lock-wait");
  const served = await lab.evaluate(() => fetch("exercises/lose-an-ok.toml").then((file) => file.text()));
  assert.match(served, /^title = /m);
  assert.doesNotMatch(served, forTeachers);
}));

async function answerLatency(lab, isRight) {
  await lab.find("lock-wait");
  const [, acks] = /on disk on\s+(one|two|all three) of/.exec(await lab.text("exercise"));
  const right = { one: "first", two: "second", "all three": "third" }[acks];
  await lab.click(`answer-${isRight ? right : "sum"}`, "lock-wait");
}

test("questions pass only after a streak and every try is counted", () => withLab(DESKTOP, exercise("how-long-it-waits"), async (lab) => {
  for (const streak of [1, 0, 1, 2, 3, 4]) {
    await answerLatency(lab, streak > 0);
    await lab.expectText("streak", `${streak} of 5`);
    await lab.expect("grade", "data-passed", "false");
    if (streak === 2) {
      await lab.page.reload();
      await lab.find("grade");
    }
    await lab.click("variant");
  }
  await answerLatency(lab, true);
  await lab.expect("grade", "data-passed", "true");
  await lab.click("save-answers");
  const { text, tries } = await savedSubmission(lab, "how-long");
  assert.equal(tries, 7);
  assert.match(replicarium(["grade", "how-long-it-waits", "a.toml"], { "a.toml": text }), /passed/);
}));

test("in practice a slip takes back one variant, and the full count solves the challenge without points", () => withLab(DESKTOP, exercise("how-long-it-waits"), async (lab) => {
  const counts = ["1 of 5", "2 of 5", "3 of 5", "2 of 5", "3 of 5", "4 of 5", "solved it as practice"];
  for (const [index, count] of counts.entries()) {
    if (index > 0) {
      await lab.click("variant");
    }
    await answerLatency(lab, index !== 3);
    await lab.expectText("streak", count);
    if (index === 3) {
      await lab.expectText("streak", "Your streak for points starts again");
    }
  }
  await lab.expect("grade", "data-passed", "false");
  await lab.click("save-answers");
  await lab.expectText("submission-warning", "earns 0 points. For the points, get 2 more variants right in a row");
  await lab.download("submission");
  await lab.expectText("toast", "Saved how-long-it-waits");
  await lab.find("onward");
  await lab.click("course-map");
  await lab.expectText("challenge-how-long-it-waits", "solved as practice");
}));

test("any file input opens a submission", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.find("ledger-row-draft.txt");
  for (const input of ["scenario-file", "course-files", "progress-import"]) {
    await chooseFile(lab, "ann.toml", SUBMISSION, input);
    await expectSubmissionOpen(lab);
    await lab.click("course-map");
    assert.doesNotMatch(await lab.text("challenge-lose-an-ok"), /solved/, "the viewer's own progress has changed");
  }
  await dropFile(lab, "ann.toml", SUBMISSION.replace("revision = 1", "revision = 99"));
  assert.match(await lab.textAt("[role=alert]"), /revision 99/);
  await dropFile(lab, "ann.toml", SUBMISSION.replace("0.1.0", "0.1.0+d6fe5159"));
  await lab.page.getByText("never had revision 1 of lose-an-ok").first().waitFor();
}));

test("a name is remembered and part of the submission", () => withLab(DESKTOP, exercise("lose-an-ok/lab"), async (lab) => {
  await lab.expect("exercise", "data-step", "work");
  await lab.click("hand-in", "save-answers");
  await lab.fill("submission-name", "Zoë Lee");
  await lab.press("Tab");
  const { name, text } = await savedSubmission(lab, "lose-an-ok");
  assert.match(name, /-zoë-lee\.toml$/);
  assert.match(text, /name = "Zoë Lee"/);
  await dropFile(lab, name, text.replace("revision = 2", "revision = 1"));
  await lab.page.getByText("was edited after it was saved").first().waitFor();
  await lab.page.reload();
  // The map is shown while the exercise loads, and has such a field too.
  await lab.expect("exercise", "data-step", "work");
  assert.equal(await lab.value("submission-name"), "Zoë Lee");
}));
