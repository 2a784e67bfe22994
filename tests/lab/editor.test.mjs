// The editor for teachers: an exercise is made from a run, opened as a course, solved, and graded on the command line.

import assert from "node:assert/strict";
import { test } from "node:test";

import { serve } from "../site/browser.mjs";
import { DESKTOP, HOME, PHONE, withLab } from "../site/lab.mjs";
import { chooseFile, clickOnStage, killByKey } from "./actions.mjs";
import { IDLE, projectFile, replicarium } from "./engine.mjs";
import { COURSE_MAP } from "./samples.mjs";

async function waitForAnalysis(lab) {
  // Input is debounced.
  await lab.evaluate(() => window.probe.idle(500));
  await lab.expect("editor", "data-working", "false");
}

const openCourse = (lab, name, text) => chooseFile(lab, name, text, "course-files");

/** The files on the teacher's own web server. */
const uploads = new Map();
const school = await serve({ "/week 1/": (name) => uploads.get(name) });

test("a teacher follows the editor's steps to a link, and a learner solves the exercise there", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.click("site-learn", "open-course", "write-exercise");
  assert.match(await lab.text("at-hand"), /press “Back to the editor”/);
  await lab.click("to-playground");
  assert.equal(await lab.textAt("[data-testid=to-editor]:focus"), "Back to the editor");
  await lab.setSpeed("1×");
  await killByKey(lab, "S1");
  await lab.click("to-editor");
  assert.match(await lab.text("at-hand"), /kill S1/);
  await waitForAnalysis(lab);
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  assert.match(await lab.textAt(".offered .fact"), /lost/);
  await lab.click("save-copy");
  await lab.expectText("copy-status", "isn’t complete");
  await lab.expectText("findings", "Expected at least one criterion.");
  await lab.click("fact-0", "check");
  await lab.expect("findings", "data-standing", "open");
  assert.equal(await lab.text("edit-title-fault"), "Not written yet.");
  await lab.paste("edit-title", "Take the draft with it");
  await lab.paste("edit-summary", "One server has the only copy.");
  await lab.paste("edit-goal", "You will be able to find the only copy.");
  await lab.paste("edit-text", "Lose a file with **one fault**.");
  await lab.paste("edit-name", "take-the-draft");
  await waitForAnalysis(lab);
  await lab.click("near-run");
  for (const number of [1, 2]) {
    await lab.click("near-0");
    await lab.paste(`edit-wrong-${number}--belief`, "Every server has every file.");
  }
  await waitForAnalysis(lab);
  await lab.click("check");
  await lab.expect("findings", "data-standing", "well");
  await lab.click("kind-build", "kind-break", "allow-kill", "save-copy");
  await lab.expectText("copy-status", "kill is locked");
  await lab.press("Control+z");
  await lab.click("editor-fresh");
  await lab.page.reload();
  await lab.click("undo");
  assert.equal(await lab.value("edit-title"), "Take the draft with it");
  const full = await lab.download("save-exercise");
  assert.equal(full.name, "take-the-draft-with-solutions.toml");
  await lab.expectText("editor-told", "contains your solutions");
  const { name, text } = await lab.download("save-copy");
  assert.equal(name, "take-the-draft.toml");
  assert.match(full.text, /\[\[solution]][^]*\[\[wrong]]/);
  assert.doesNotMatch(text, /solution|wrong|Every server has every file/);
  uploads.set(name, text);
  await lab.paste("uploaded-to", `${school.origin}/week%201/${full.name}`);
  await lab.expectText("uploaded-to-fault", "contains your solutions");
  await lab.expectNone("[data-testid=learner-link]");
  await lab.paste("uploaded-to", `${school.origin}/week%201/${name}`);
  const link = await lab.value("learner-link");
  assert.equal(await lab.attribute("test-link", "href"), link);
  const [, ...gradeArguments] = (await lab.text("grade-command")).replace("FOLDER", "submitted").split(" ");
  await lab.assertAccessible();
  await lab.click("preview");
  await lab.expect("exercise", "data-step", "work");
  await lab.assertAccessible();
  await lab.click("course-map");
  assert.equal(await lab.value("learner-link"), link);
  await lab.click("allow-kill");
  await lab.expectText("link-refusal", "kill is locked");
  await chooseFile(lab, full.name, full.text, "editor-open");
  await lab.expectText("editor-told", "Opened");
  assert.equal(await lab.value("edit-name"), "take-the-draft");

  await lab.goTo("#/course");
  await openCourse(lab, name, text);
  await lab.expectText("origin", name);
  await lab.assertAccessible();
  await lab.find("challenge-take-the-draft");

  await lab.page.goto(link);
  await lab.expect("exercise", "data-step", "work");
  await lab.expectText("origin", school.origin);
  await lab.click("hand-in");
  await lab.expect("grade", "data-passed", "false");
  await lab.click("aside-end");
  await clickOnStage(lab, "button-S1");
  await lab.click("hand-in");
  await lab.expect("grade", "data-passed", "true");
  const submission = await lab.download("submission");
  assert.match(replicarium(["lint", name], { [name]: full.text }), /no problems/);
  assert.match(replicarium(gradeArguments, { [name]: text, submitted: submission.text }), /passed/);
}));

test("a copy that the teacher adds in the lab is the solution of a build challenge", () => withLab(DESKTOP, "#/editor", async (lab) => {
  await lab.click("kind-build", "to-playground", "more-copies-draft.txt");
  await lab.setSpeed("1×");
  await lab.click("play");
  await lab.runFor(300);
  await killByKey(lab, "S1");
  await lab.click("to-editor", "take-run");
  await waitForAnalysis(lab);
  await lab.click("fact-0");
  assert.match(await lab.text("edit-criterion-1--at"), /kill = "S1"/);
  await lab.assertAccessible();
  await lab.click("preview", "hand-in");
  await lab.expect("grade", "data-passed", "false");
  await lab.click("aside-end", "more-draft.txt", "hand-in");
  await lab.expect("grade", "data-passed", "true");
}));

test("an exercise is written on a phone by keyboard", () => withLab(PHONE, "#/editor", async (lab) => {
  await lab.find("editor");
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  await lab.focus("kind-diagnose");
  await lab.press("Space");
  await lab.find("edit-question-1--ask");
  await lab.click("take-run");
  await waitForAnalysis(lab);
  await lab.assertAccessible();
  assert.equal(await lab.text("edit-question-1--answer-1-standing"), "not checked yet");
  const list = await lab.find("edit-question-1--answer-1--expect");
  await list.selectOption(await list.locator("optgroup[label='Always true'] option").first().elementHandle());
  await waitForAnalysis(lab);
  assert.equal(await lab.text("edit-question-1--answer-1-standing"), "✓ correct in this run");
  await lab.assertFitsWidth();
}));

test("an invalid external course is reported and changes nothing", () => withLab(DESKTOP, COURSE_MAP, async (lab) => {
  const good = projectFile("exercises/lose-an-ok.toml");
  await lab.find("lesson-one-copy");
  for (const [name, text, message] of [
    ["notes.txt", "Hello.", "expected 1 to 200 exercises"],
    ["a.toml", good.replace("minutes = 6", "minutes = 600"), "a.toml, line 7, minutes"],
    ["a.toml", "hello", "a.toml, line 1: invalid TOML"],
  ]) {
    await openCourse(lab, name, text);
    await lab.expectText("toast", message);
    await lab.find("lesson-one-copy");
    await lab.clickAt(".toast button");
  }
  await openCourse(lab, "mine.toml", good);
  await lab.find("challenge-mine");
  await lab.page.reload();
  await lab.find("challenge-mine");
  await lab.click("built-in");
  await lab.find("lesson-one-copy");
}));

test("courses and their exercises open by URL", () => withLab(DESKTOP, "?course=exercises/lose-an-ok.toml", async (lab) => {
  assert.match(await lab.text("origin"), /exercises\/lose-an-ok\.toml/);
  await lab.click("challenge-lose-an-ok");
  await lab.expect("exercise", "data-step", "work");
  assert.match(await lab.text("origin"), /lose-an-ok\.toml/);
  await lab.page.reload();
  await lab.expect("exercise", "data-step", "work");
  for (const [course, message] of [
    ["exercises/course.toml", "Redundancy"],
    ["javascript:alert(1)", "a course address must start with https://"],
    ["index.html", "invalid TOML"],
  ]) {
    await lab.page.goto(`${HOME}?course=${course}#/course`);
    await lab.until((message) => document.querySelector(".course")?.textContent.includes(message), `the map says "${message}"`, message);
    await lab.find("built-in");
  }
}));
