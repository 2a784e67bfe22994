// Lessons: the student predicts, causes the failure, answers and solves a task.

import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { until } from "../site/browser.mjs";
import { DESKTOP, PHONE, exercise, withLab } from "../site/lab.mjs";
import { answerStep, dropFile, observe, openExercise } from "./actions.mjs";
import { IDLE, ask, projectFile } from "./engine.mjs";
import { COURSE_MAP, LAPTOP, SMALL_PHONE, dark, sample } from "./samples.mjs";

const LESSONS = ask("course").filter(({ isLesson }) => isLesson);
const FRAME = { width: 700, height: 450 };

/** The text of each matching element that isn't fully visible without scrolling. */
function clippedTexts(selector) {
  const panel = document.querySelector(".lesson-panel").getBoundingClientRect();
  const buttons = document.querySelector(".lesson-way")?.getBoundingClientRect().top ?? Infinity;
  const isClipped = ({ top, bottom }) => top < panel.top || bottom > Math.min(panel.bottom, innerHeight, buttons) + 1;
  return [...document.querySelectorAll(selector)].filter((part) => isClipped(part.getBoundingClientRect())).map((part) => part.textContent);
}

function isWholeClusterVisible() {
  const stage = document.querySelector(".lesson-stage");
  const room = stage.getBoundingClientRect();
  const boxes = [...stage.shadowRoot.querySelectorAll(".server, .table-server, .table-cell")].map((card) => card.getBoundingClientRect());
  return boxes.length > 0 && boxes.every((box) => box.width > 40 && box.top >= room.top - 1 && box.bottom <= room.bottom + 1);
}

test("a challenge shows its servers and its heading in a platform's narrow frame", () => withLab({ width: 315, height: 690 }, exercise("lose-an-ok"), async (lab) => {
  await lab.locate("[data-testid=hand-in]");
  await until(() => lab.measure(isWholeClusterVisible), "the whole cluster is in sight");
  const heading = await lab.measure(() => [...document.querySelectorAll(".lesson-head, .lesson-head > span")].map((part) => part.scrollWidth - part.clientWidth));
  assert.deepEqual(heading, [0, 0]);
}));

async function answerByKeyboard(lab, selector) {
  const option = await lab.locate(`${selector} input`);
  await option.press("Space");
  // Enter does nothing until the choice is rendered, which a slow machine defers.
  await lab.locate("form.ask [type=submit]:enabled");
  await lab.press("Enter");
}

test("every lesson shows its verdicts without scrolling and its task can be solved", () => withLab(LAPTOP, COURSE_MAP, async (lab) => {
  await lab.page.emulateMedia({ reducedMotion: "reduce" });
  await lab.find("course");
  for (const lesson of sample(LESSONS, 4)) {
    await openExercise(lab, lesson);
    await answerStep(lab, "predict");
    await observe(lab);
    await answerStep(lab, "happened");
    await lab.until(() => document.querySelectorAll("[data-right]").length === 2, "both verdicts are there");
    assert.deepEqual(await lab.measure(clippedTexts, ".judged, .explain"), [], lesson.id);
    await lab.click("go-on", ...ask("solution", lesson.id).map((move) => `move-${move}`));
    // A move may pause, so that the student causes its failure.
    const resumeUntilSolved = () => {
      document.querySelector("[data-testid=resume-move]")?.click();
      return document.querySelector("[data-testid=moves]").dataset.solved === "true";
    };
    await lab.until(resumeUntilSolved, `${lesson.id} is solved`);
    assert.match(await lab.text("caption"), /^Solved\./);
  }
  await lab.click("finish");
  for (const { id } of sample(LESSONS, 4)) {
    assert.match(await lab.text(`lesson-${id}`), /finished, /);
  }
}));

test("every prediction is visible with the whole cluster", () => withLab(dark(LAPTOP), COURSE_MAP, async (lab) => {
  await lab.find("course");
  const hidden = [];
  for (const screen of [LAPTOP, FRAME, PHONE, SMALL_PHONE]) {
    await lab.resize(screen);
    // Only a browser can tell whether a lesson's text fits, so the smallest screen always gets all of them.
    for (const lesson of screen === SMALL_PHONE ? LESSONS : sample(LESSONS, 3)) {
      const place = `${lesson.id} at ${screen.width}×${screen.height}`;
      await openExercise(lab, lesson);
      await lab.until(isWholeClusterVisible, `the cluster of ${place} fits`);
      const texts = await lab.measure(clippedTexts, ".lesson-panel .prose, .ask legend, .ask .answer, .ask [type=submit]");
      hidden.push(...texts.map((text) => `${place}: ${text}`));
    }
  }
  assert.deepEqual(hidden, []);
}));

function boxesOf(selector) {
  const { scrollTop } = document.querySelector(".lesson-panel");
  const boxes = [...document.querySelectorAll(selector)].map((part) => part.getBoundingClientRect());
  return boxes.map(({ left, top, height }) => ({ left, top: top + scrollTop, height }));
}

test("on a phone the picture keeps its height, and a verdict moves no button", () => withLab({ ...PHONE, height: 664 }, exercise("erasure-coding"), async (lab) => {
  await lab.page.emulateMedia({ reducedMotion: "reduce" });
  await lab.locate(".lesson-stage");
  const [{ height }] = await lab.measure(boxesOf, ".lesson-stage");
  const assertHeight = async () => assert.equal((await lab.measure(boxesOf, ".lesson-stage"))[0].height, height);
  for (const step of [() => answerStep(lab, "predict"), () => observe(lab), () => answerStep(lab, "happened")]) {
    await step();
    await assertHeight();
  }
  // A screen reader reads what gets the focus.
  await lab.locate(":focus > .explain");
  const [explanation, way] = await lab.measure(boxesOf, ".explain, [data-testid=go-on]");
  assert.ok(explanation.top + explanation.height <= way.top, "the button comes after the explanation");

  await lab.click("go-on");
  await lab.find("moves");
  await assertHeight();
  const buttons = () => lab.measure(boxesOf, ".lesson-body button");
  const before = await buttons();
  await lab.click("move-four-two");
  await lab.expect("move-four-two", "aria-pressed", "true");
  assert.match(await lab.text("caption"), /^Not solved\./);
  assert.match(await lab.textAt("[data-state=missed]"), /It survives three losses/);
  assert.deepEqual(await buttons(), before);
  await lab.assertAccessible();

  await lab.click("move-three-three");
  await lab.expect("move-four-two", "aria-pressed", "false");
  assert.match(await lab.text("task-status"), /^Solved\..* Next lesson: How many nines/);
  assert.deepEqual(await buttons(), before);

  await lab.page.reload();
  await lab.expect("moves", "data-solved", "true");
  assert.equal(await lab.count("[data-testid=goals] li:not([data-state=met])"), 0);
  await lab.click("task-reset");
  await lab.expect("moves", "data-solved", "false");
  await lab.page.reload();
  await lab.expect("moves", "data-solved", "false");
}));

test("the map folds the chapters further ahead, and draws a chapter's pictures once it is open", () => withLab(LAPTOP, COURSE_MAP, async (lab) => {
  const pictures = (count) => document.querySelectorAll(".miniature svg").length === count;
  await lab.until(pictures, "the first two chapters have their pictures", 9);
  assert.equal(await lab.attribute("lesson-one-copy", "aria-current"), "step");
  assert.deepEqual([await lab.count("details.part"), await lab.count("details.part[open]"), await lab.count(".part a")], [7, 2, 67]);
  await lab.assertAccessible();
  await lab.clickAt("details:has([data-testid=lesson-raft-commit]) summary");
  await lab.until(pictures, "the opened chapter has its pictures", 11);
  await lab.click("challenge-longest-log-wins");
  await lab.find("exercise");
}));

test("a lesson is taken by keyboard and only the first try counts as right", () => withLab(PHONE, exercise("waiting-for-some"), async (lab) => {
  await answerByKeyboard(lab, "[data-testid=answer-v2]");
  // The run may also reach its end by itself.
  const focused = () => document.querySelector(".lesson-go:focus, [data-step=happened] [data-testid=step-body]:focus")?.tagName;
  while ((await lab.until(focused, "the lesson has the focus")) === "BUTTON") {
    await lab.press("Enter");
  }
  await lab.locate("[data-testid=step-body]:focus");
  await answerByKeyboard(lab, ".answer:not([data-testid=answer-lost-told])");
  await lab.expect("judged-vanished", "data-right", "false");
  await lab.assertAccessible();
  await lab.page.reload();
  await lab.expect("judged-vanished", "data-right", "false");

  await lab.click("again");
  await lab.expect("exercise", "data-step", "predict");
  await answerStep(lab, "predict");
  await observe(lab);
  await lab.click("answer-lost-told", "lock-vanished");
  await lab.expect("judged-vanished", "data-right", "true");
  await lab.click("course-map");
  assert.match(await lab.text("lesson-waiting-for-some"), /finished, 0 of 1 point/);
}));

test("progress and submissions of an earlier revision still open", () => withLab(DESKTOP, COURSE_MAP, async (lab) => {
  await lab.find("course");
  const progress = projectFile("tests/fixtures/released/fa610d4f/progress.toml").replaceAll('"challenge"\ndone = false', '"challenge"\ndone = true');
  await lab.evaluate((text) => localStorage.setItem("replicarium-course", text), progress);
  await lab.page.reload();
  const before = await lab.text("lesson-one-copy");
  assert.match(before, /finished/);
  await lab.click("lesson-one-copy");
  await lab.find("exercise");
  await lab.click("course-map");
  assert.equal(await lab.text("lesson-one-copy"), before);

  const submission = 'submission = 1\nexercise = "one-copy"\nrevision = 2\nengine = "0.1.0"\nseed = 61\n[answers]\nverdict = "lost"\nagain = "kept"\n';
  await dropFile(lab, "ann.toml", submission);
  await lab.expect("judged-verdict", "data-right", "true");
  await lab.expect("judged-again", "data-right", "false");
  // That revision has no pauses of its own, so the run waits before its fault and is narrated.
  await lab.click("again");
  await lab.expect("exercise", "data-step", "predict");
  await answerStep(lab, "predict");
  await lab.expectText("go-on", "Kill S1");
  await lab.click("go-on");
  await lab.until(() => document.querySelector("[data-testid=caption]").textContent.startsWith("S1 is gone"), "the kill is narrated");
}));

test("an unknown exercise shows an error and the map", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.goTo("#/course/no-such-lesson");
  await lab.find("course");
  assert.match(await lab.textAt("[role=alert]"), /there is no no-such-lesson\.toml in this course/);
  // The browser logs the failed request.
  assert.match(await until(() => lab.page.complaints.shift(), "the request is logged"), /404/);
}));

test("a dropped folder opens as a course", () => withLab(DESKTOP, COURSE_MAP, async (lab) => {
  await lab.find("course");
  const data = { items: [], files: [fileURLToPath(new URL("../../exercises", import.meta.url))], dragOperationsMask: 1 };
  for (const type of ["dragEnter", "dragOver", "drop"]) {
    await lab.devtools.send("Input.dispatchDragEvent", { type, x: 500, y: 400, data });
  }
  await lab.until(() => document.querySelector(".path")?.textContent.includes("from exercises, on"), "the folder opens");
  assert.match(await lab.text("lesson-one-copy"), /One file, one server/);
}));
