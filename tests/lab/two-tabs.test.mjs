// Two tabs, or an upgrade, lose none of the work that the browser stores.

import assert from "node:assert/strict";
import { test } from "node:test";

import { until } from "../site/browser.mjs";
import { DESKTOP, exercise, withLab } from "../site/lab.mjs";
import { chooseFile, kill } from "./actions.mjs";
import { IDLE, projectFile, replicarium } from "./engine.mjs";
import { COURSE_MAP } from "./samples.mjs";

const ASSESSMENT = "?assignment=exam&student=s1&feedback=assessment#/course/how-long-it-waits";
const BEFORE_REVISION = projectFile("tests/fixtures/released/869d3d05/progress.toml");

const graded = (id, text) => JSON.parse(replicarium(["grade", id, "a.toml", "--format", "json"], { "a.toml": text }))[0];

test("two tabs add to one progress, and Erase reaches both", () => withLab(DESKTOP, COURSE_MAP, async (map) => {
  await map.find("course");
  await map.inSecondTab(exercise("lose-an-ok"), async (other) => {
    await other.find("hand-in");
    await chooseFile(map, "progress.toml", BEFORE_REVISION, "progress-import");
    await other.click("hand-in");
    await map.expectText("challenge-lose-an-ok", "1 attempt");
    await map.page.reload();
    await map.expectText("hand-in-contents", "2 of");
    await map.click("progress-erase", "progress-erase-sure");
    await other.expectNone("[data-testid=grade]");
    await other.find("hand-in");
    await other.click("course-map");
    assert.doesNotMatch(await other.text("lesson-failover"), /finished/);
  });
}));

test("an answer that is locked in one tab is locked in both, and can't be shared", () => withLab(DESKTOP, ASSESSMENT, async (first) => {
  await first.find("lock-wait");
  await first.inSecondTab(ASSESSMENT, async (second) => {
    await second.click("open-lab", "share");
    await second.expectText("toast", "locked in an assessment");
    await second.click("to-challenge");
    await first.click("answer-sum", "lock-wait");
    await second.expect("grade", "data-passed", "false");
    assert.equal(await second.count("[data-testid=lock-wait]"), 0);
    const { text } = await second.download("submission");
    assert.match(text, /^tries = 1$[^]*"wait" = "sum"/m);
  });
}));

test("a revised exercise says so, and its earlier mark is handed in", () => withLab(DESKTOP, COURSE_MAP, async (lab) => {
  await lab.find("course");
  await chooseFile(lab, "progress.toml", BEFORE_REVISION, "progress-import");
  await lab.click("lesson-failover");
  await lab.expectText("revised", "Your full marks stand");
  await lab.click("course-map");
  await lab.expectText("lesson-failover", "finished, full marks");
  assert.equal(graded("failover", (await lab.download("hand-in-all")).text).grade.score, 1);
}));

test("progress that a tab of the previous release has set aside comes back", () => withLab(DESKTOP, IDLE, async (lab) => {
  const stored = { "unreadable-0:replicarium-course": projectFile("tests/fixtures/released/formats/progress-2.toml") };
  stored["replicarium-course"] = projectFile("tests/fixtures/released/formats/progress-with-streak.toml");
  await lab.evaluate((stored) => Object.assign(localStorage, stored) && null, stored);
  await lab.goTo("#/course");
  await lab.expectText("challenge-lose-an-ok", "solved");
  await lab.expectText("challenge-who-wins-the-vote", "3 attempts");
  assert.equal(await lab.count("[data-testid=unreadable-progress]"), 0);
}));

test("Save the submission holds the best try after a worse one", () => withLab(DESKTOP, exercise("through-the-storm/lab"), async (lab) => {
  await lab.clickAt("[data-testid=allowance] button");
  await lab.clickAt("[data-testid=set-protocol-acks] [data-choice='1']");
  await lab.click("hand-in");
  await lab.expect("grade", "data-passed", "true");
  await lab.click("open-lab", "again", "hand-in");
  await lab.expectText("grade", "Solved earlier");
  await lab.click("save-answers");
  assert.match((await lab.download("submission")).text, /protocol\.acks = 1/);
  await lab.expectText("toast", "your earlier try");

  // As after a revision, there is a mark but no result.
  await lab.click("open-lab", "again", "close-lab");
  await lab.find("best");
  await lab.click("save-answers");
  assert.match((await lab.download("submission")).text, /protocol\.acks = 1/);
}));

test("the editor's draft follows the other tab", () => withLab(DESKTOP, "#/editor", async (first) => {
  await first.paste("edit-title", "From the first tab");
  await first.inSecondTab("#/editor", async (second) => {
    await second.paste("edit-summary", "From the second tab");
    await until(async () => (await first.value("edit-summary")) === "From the second tab", "the first tab has it");
    await first.paste("edit-goal", "Later");
    await second.page.reload();
    assert.deepEqual([await second.value("edit-title"), await second.value("edit-summary")], ["From the first tab", "From the second tab"]);
  });
}));

test("two tabs that continue one saved run each keep their own", () => withLab(DESKTOP, IDLE, async (first) => {
  await first.click("add-server", "runs");
  await first.locate(".kept-runs li");
  await first.press("Escape");
  await first.inSecondTab("?lab", async (second) => {
    await second.click("runs");
    await second.clickAt(".kept-runs li button");
    await second.find("server-S4");
    await kill(second, "S2");
    await second.click("runs");
    await second.locate(".kept-runs li");
    await kill(first, "S1");
    await until(async () => {
      await first.click("runs");
      await first.locate(".kept-runs li");
      const count = await first.count(".kept-runs li");
      await first.press("Escape");
      return count === 2;
    }, "both are listed");
  });
}));

test("a caption that another tab adds is not overwritten", () => withLab(DESKTOP, IDLE, async (first) => {
  await first.click("more", "caption-open");
  await first.inSecondTab(IDLE, async (second) => {
    await second.click("more", "caption-open");
    await second.paste("caption-text", "From the second tab");
    await second.click("caption-add");
    await first.find("demo-move-1");
    await first.paste("caption-text", "From the first tab");
    await first.click("caption-add");
    const stored = await first.evaluate(() => JSON.stringify(localStorage));
    assert.ok(stored.includes("From the first tab") && stored.includes("From the second tab"), stored);
  });
}));
