// Challenges in the simple view: only the allowed controls, a stop at each moment, and the deciding moment.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, PHONE, exercise, onEach, withLab } from "../site/lab.mjs";
import { clickOnStage, openExercise } from "./actions.mjs";
import { ask } from "./engine.mjs";
import { COURSE_MAP, LAPTOP, dark, sample } from "./samples.mjs";

/** A group of choices is one control, and the words of the glossary are part of the text. */
function countControls() {
  const roots = [document, document.querySelector(".lesson-stage")?.shadowRoot];
  const all = roots.flatMap((root) => [...(root?.querySelectorAll("a, button:not(.term-word), input, select, summary") ?? [])]);
  const shown = all.filter((one) => one.checkVisibility() && !one.closest(".site-header"));
  return new Set(shown.map((one) => one.closest(".control, fieldset") ?? one)).size;
}

async function stepUntil(lab, words) {
  for (let step = 0; step < 12; step++) {
    await lab.click("step-next");
    await lab.locate(".lesson-view[data-moving=false]");
    if ((await lab.text("caption")).includes(words)) {
      return;
    }
  }
  assert.fail(`no moment says "${words}"`);
}

test("every challenge has few controls and can be submitted without scrolling", () => withLab(dark(LAPTOP), COURSE_MAP, async (lab) => {
  await lab.find("course");
  const problems = [];
  for (const challenge of sample(ask("course").filter(({ isLesson }) => !isLesson), 8)) {
    await openExercise(lab, challenge);
    const controls = await lab.measure(countControls);
    await lab.evaluate(() => document.querySelector("form.ask :is(input, [data-testid^=moment-])")?.click());
    const bottom = await lab.measure(() => document.querySelector("form.ask [type=submit], [data-testid=hand-in]").getBoundingClientRect().bottom);
    if (controls > 20 || bottom > LAPTOP.height) {
      problems.push(`${challenge.id}: ${controls} controls, and its button ends at ${bottom}`);
    }
  }
  assert.deepEqual(problems, []);
}));

test("a write is lost on a phone by stopping at its ack", () => withLab(PHONE, exercise("lose-an-ok"), async (lab) => {
  await lab.click("move-write", "move-write");
  await stepUntil(lab, "confirms “Meet at 9”");
  await clickOnStage(lab, "button-S1");
  await lab.expectText("allowance", "Faults: 1 of 1");
  await lab.page.keyboard.press("Control+z");
  await lab.expectText("allowance", "Faults: 0 of 1");
  await clickOnStage(lab, "button-S1");
  await lab.expectText("allowance", "Faults: 1 of 1");
  await lab.page.reload();
  await lab.expectText("given", "Kill S1");
  // The panel scrolls behind Submit, and a button that is half hidden would count as too small.
  await lab.measure(() => document.querySelector("[data-testid=move-write]").scrollIntoView({ block: "start" }));
  await lab.assertAccessible();
  await lab.click("hand-in");
  await lab.expect("grade", "data-passed", "true");
  await lab.expectText("conclusion", "lost");
  await lab.expectText("grade", "“Meet at 9” was lost: only S1 had it on disk");
  await lab.assertAccessible();
  await lab.assertFitsWidth();
}));

test("the lab can undo what was done in the simple view", () => withLab(DESKTOP, exercise("lose-an-ok"), async (lab) => {
  await lab.click("move-write");
  await clickOnStage(lab, "button-S1");
  await lab.expectText("allowance", "Faults: 1 of 1");
  await lab.click("open-lab");
  await lab.expect("undo", "aria-label", "Undo: kill S1");
  await lab.click("undo", "close-lab");
  await lab.expectText("allowance", "Faults: 0 of 1");
  await lab.expectText("given", "Write");
}));

test("a failed design is shown its run in steps and is fixed", () => withLab(DESKTOP, exercise("size-the-quorums"), async (lab) => {
  const resolveConflictsBy = (rule) => lab.page.getByTestId("set-protocol-conflicts").locator("button", { hasText: rule }).click();
  await lab.click("hand-in");
  await lab.expect("review", "data-met", "false");
  const first = await lab.text("conclusion");
  await lab.click("show-concurrent");
  await lab.expectText("aside", "Two concurrent writes");
  assert.notEqual(await lab.text("conclusion"), first);
  await lab.click("step-back");
  await lab.locate("main:not(:has([data-testid=conclusion]))");
  await lab.assertAccessible();

  for (const [key, step] of [["write-quorum", "more"], ["write-quorum", "more"], ["read-quorum", "less"]]) {
    await lab.clickAt(`[data-testid=set-protocol-${key}] [data-step=${step}]`);
  }
  await resolveConflictsBy("version vectors");
  await lab.find("outdated");
  await lab.click("test-design");
  await clickOnStage(lab, "button-S1");
  await lab.expectText("given", "Kill S1");
  await lab.click("hand-in");
  await lab.expect("grade", "data-passed", "true");
  await lab.expectText("caption", "meets every criterion");
  await lab.expect("review", "data-met", "true");
  await lab.expect("own-design", "data-complete", "true");
  await lab.expectText("own-design", "misses a goal");

  await resolveConflictsBy("last writer wins");
  await lab.click("hand-in");
  await lab.expectText("grade", "Solved earlier. This try: 4 of 6");
  await lab.page.reload();
  await lab.expectText("grade", "Solved earlier");
}));

test("a criterion whose points are withheld has no tick, and the map names the lesson", () => withLab(DESKTOP, exercise("keep-the-website-up"), async (lab) => {
  await lab.click("hand-in");
  await lab.expectText("grade", "– No design with fewer servers");
  assert.doesNotMatch(await lab.text("grade"), /✓/);
  await lab.click("course-map");
  assert.match(await lab.text("after-redundancy-for-speed"), /^Challenges after lesson 17\s+Build Keep the website up/);
}));

test("an attempt moves to the lab and comes back with its result", () => withLab(DESKTOP, exercise("two-disks-too-many"), async (lab) => {
  await clickOnStage(lab, "button-S6");
  await lab.click("move-write", "open-lab");
  await lab.expect("server-S6", "data-status", "crashed");
  await lab.page.reload();
  await lab.expect("server-S6", "data-status", "crashed");
  await lab.click("hand-in");
  await lab.expect("grade", "data-passed", "true");
  await lab.expect("review", "data-met", "true");
  await lab.expectText("conclusion", "lost");
}));

test("an answered challenge survives a reload", () => onEach([DESKTOP, PHONE], exercise("how-long-it-waits"), async (lab) => {
  await lab.click("answer-sum", "lock-wait");
  await lab.expect("grade", "data-passed", "false");
  await lab.page.reload();
  await lab.expect("grade", "data-passed", "false");
  assert.match(await lab.text("correct-wait"), /^✓ Correct answer: /);
  await lab.click("variant", "answer-first");
}));

/** The matching elements that are not wholly inside the window, or that something covers or cuts off. */
function outOfSight(selector) {
  const isSeen = (part) => {
    const { left, top, bottom } = part.getBoundingClientRect();
    return [top + 2, bottom - 2].every((y) => part.contains(document.elementFromPoint(left + 12, y)));
  };
  const parts = [...document.querySelectorAll(selector)];
  return parts.length === 0 ? [`nothing matches ${selector}`] : parts.filter((part) => !isSeen(part)).map((part) => part.textContent);
}

test("a laptop shows the task, the settings and the result together, and the rules on request", () => withLab(LAPTOP, exercise("keep-the-website-up"), async (lab) => {
  assert.doesNotMatch(await lab.text("task"), /at most one instance/);
  await lab.page.locator(".lesson-stage .visitors-window").waitFor();
  await lab.click("hand-in");
  await lab.locate("[data-testid=grade] h2:focus");
  assert.deepEqual(await lab.measure(outOfSight, ".task, .challenge-settings .control, .grade h2, .grade li:first-child, [data-testid=hand-in]"), []);
  await lab.click("task-details");
  await lab.expectText("task", "at most one instance");
}));

test("a phone shows the explanation of a right answer", () => withLab({ ...PHONE, height: 664 }, exercise("how-long-it-waits"), async (lab) => {
  await lab.click("answer-second", "lock-wait");
  await lab.find("grade");
  await lab.locate(".judged.right:focus");
  assert.deepEqual(await lab.measure(outOfSight, ".judged"), []);
}));

test("a violated invariant is reported when it happens, and covers nothing", () => withLab(LAPTOP, exercise("which-rule-is-missing"), async (lab) => {
  await lab.page.emulateMedia({ reducedMotion: "reduce" });
  await lab.find("step-next");
  const notice = () => document.querySelector("[data-testid=violation-notice]").textContent;
  assert.equal(await lab.measure(notice), "");
  const stepToViolation = () => {
    document.querySelector("[data-testid=step-next]").click();
    return document.querySelector("[data-testid=violation-notice]").textContent.startsWith("An invariant was violated: ");
  };
  await lab.until(stepToViolation, "the violation is reported");
  assert.equal(await lab.count("[data-testid=toast]"), 0);
}));
