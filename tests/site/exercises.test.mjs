// Journeys through a lesson and a challenge.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, exercise, withLab } from "./lab.mjs";

// The next four functions run in the page.

function visibleText() {
  const stage = document.querySelector(".lesson-stage").shadowRoot;
  return document.querySelector(".page").innerText + stage.querySelector("[data-testid=table]").innerText;
}

function countControls() {
  const stage = document.querySelector(".lesson-stage").shadowRoot;
  const controls = [document, stage].flatMap((root) => [...root.querySelectorAll("a, button, input, select")]);
  return controls.filter((control) => control.checkVisibility() && !control.closest(".site-header")).length;
}

/** Causes the next failure or skips to the next pause. Returns whether the run was already over. */
function advanceLesson() {
  const button = document.querySelector(".lesson-go");
  button?.click();
  return button === null;
}

/** A screen reader reads every new description of the focused panel. */
function recordDescriptions() {
  window.descriptions = new Set();
  const record = () => window.descriptions.add(document.querySelector("#lesson-lead.lesson-verdicts")?.textContent);
  new MutationObserver(record).observe(document.body, { subtree: true, childList: true, attributes: true });
}

test("a newcomer takes the first lesson by mouse", async () => {
  await withLab(DESKTOP, exercise("one-copy"), async (lab) => {
    const stage = lab.page.locator(".lesson-stage");
    await stage.getByTestId("server-S1").waitFor();
    const laterTerms = /coordinator|replica |primary|epoch|zone|seed/i;
    assert.doesNotMatch(await lab.evaluate(visibleText), laterTerms);
    await lab.assertAccessible();

    await lab.click("answer-restart");
    const controls = await lab.evaluate(countControls);
    assert.ok(controls <= 12, `the lesson shows ${controls} controls`);
    await stage.locator("[data-testid=button-S1].next").click();
    await lab.expect("exercise", "data-step", "observe");
    await stage.getByTestId("copy-S1-draft.txt").getByText("lost").waitFor();
    // Don't skip ahead here: the run must reach its next pause by itself.
    await lab.find("go-on");
    assert.match(await lab.text("caption"), /\S/);
    await lab.until(advanceLesson, "the run ends");
    await lab.expect("exercise", "data-step", "happened");

    await lab.evaluate(recordDescriptions);
    await lab.click("answer-always");
    await lab.click("lock-crash");
    await lab.expect("judged-read", "data-right", "false");
    assert.match(await lab.text("judged-read"), /✕ Your answer/);
    const descriptions = await lab.until(() => [...window.descriptions].filter(Boolean).length, "the verdicts describe the panel");
    assert.equal(descriptions, 1);
    assert.match(await lab.text("correct-read"), /It is gone for good\./);
    await lab.expect("to-story", "href", "#/example/one-copy");
    await lab.click("see-read");
    await lab.assertAccessible();

    await lab.click("go-on");
    await lab.expect("moves", "data-solved", "false");
    await lab.assertAccessible();
    await lab.click("onward");
    await lab.until(() => document.querySelector(".lesson-head")?.textContent.includes("Lesson 2 of"), "the next lesson opens");
  });
});

test("a challenge is solved by changing the design", async () => {
  await withLab(DESKTOP, exercise("size-the-quorums"), async (lab) => {
    const writeQuorum = await lab.find("set-protocol-write-quorum");
    await writeQuorum.locator("[data-step=more]").click();
    await lab.click("hand-in");
    await lab.expect("grade", "data-passed", "false");

    await writeQuorum.locator("[data-step=more]").click();
    const readQuorum = await lab.find("set-protocol-read-quorum");
    await readQuorum.locator("[data-step=less]").click();
    const conflicts = await lab.find("set-protocol-conflicts");
    await conflicts.getByRole("radio", { name: "version vectors" }).click();
    await lab.click("hand-in");
    await lab.expect("grade", "data-passed", "true");
  });
});

test("a reload loses nothing of a challenge", async () => {
  await withLab(DESKTOP, exercise("lose-an-ok/lab"), async (lab) => {
    await lab.expect("exercise", "data-step", "work");
    await lab.click("hand-in");
    await lab.expect("grade", "data-passed", "false");
    await lab.page.reload();
    await lab.expect("grade", "data-passed", "false");

    await lab.click("hint-more");
    await lab.click("open-lab");
    await lab.setSpeed("1/50×");
    await lab.click("write");
    await lab.fill("file-name", "a.txt");
    await lab.fill("file-text", "Only S1 has this.");
    await lab.click("file-write");
    // Submitting paused the run.
    await lab.click("play");
    await lab.click("tab-client");
    await lab.expect("operation", "data-outcome", "ok");
    await lab.page.reload();
    await lab.expect("exercise", "data-step", "work");
    await lab.expectText("log", "a.txt");

    await lab.click("close-lab");
    await lab.find("caption");
    assert.equal(await lab.count("[data-testid=grade]"), 0, "this attempt was not submitted");
    await lab.click("open-lab");
    await lab.find("tab-client");
    await lab.assertAccessible();
    await lab.click("course-leave");
    await lab.find("ledger-row-draft.txt");
  });
});

test("a challenge that allows set_copies has a counter for each file", async () => {
  await withLab(DESKTOP, "?course=/copies/course.toml#/course/second-copy", async (lab) => {
    await lab.expect("fewer-menu.txt", "aria-disabled", "true");
    assert.doesNotMatch(await lab.text("exercise"), /No more commands/);
    await lab.click("more-menu.txt");
    await lab.expectText("wanted-menu.txt", "2");
    await lab.assertAccessible();
  });
});
