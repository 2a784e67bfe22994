// A run survives a reload and a panic.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, HOME, exercise, withLab } from "../site/lab.mjs";
import { kill, pickScenario } from "./actions.mjs";
import { IDLE, scenario } from "./engine.mjs";

/** Makes the next update look slow, so that Yew defers all later ones to a timer. No timer fires, as in a page that is unloading. */
function slowDownFrames() {
  let now = Date.now();
  Date.now = () => (now += 20);
  window.setTimeout = () => 0;
  dispatchEvent(new Event("resize"));
}

function killWithoutTheTimerThatSaves() {
  const set = setTimeout;
  window.setTimeout = (callback, delay) => (delay ? 0 : set(callback));
  document.querySelector("[data-testid=action-kill]").click();
}

for (const [view, address] of Object.entries({ stage: IDLE, exercise: exercise("lose-an-ok/lab") })) {
  test(`an action just before a reload is kept on a slow machine: ${view}`, () => withLab(DESKTOP, address, async (lab) => {
    await lab.find(view);
    await lab.click("server-S1");
    await lab.find("action-kill");
    await lab.evaluate(killWithoutTheTimerThatSaves);
    await lab.expect("server-S1", "data-status", "killed");
    await lab.evaluate(slowDownFrames);
    await lab.page.reload();
    await lab.find(view);
    await lab.expect("server-S1", "data-status", "killed");
  }));
}

test("a run without actions resumes after a reload", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.setSpeed("1×");
  await lab.runFor(1500);
  const before = await lab.clock();
  await lab.evaluate(slowDownFrames);
  await lab.page.reload();
  await lab.expect("server-S1", "data-role", "primary");
  const after = await lab.clock();
  assert.ok(after >= before, `it began again at ${after} µs, after ${before} µs`);
}));

test("Back and Forward lead through the opened runs, also after a reload", () => withLab(DESKTOP, IDLE, async (lab) => {
  const shows = ({ title }) => lab.until((title) => document.querySelector("main h1")?.textContent === title, `${title} is shown`, title);
  const [first, second] = [scenario("split-brain"), scenario("stale-reads")];
  await kill(lab, "S1");
  await pickScenario(lab, first);
  await pickScenario(lab, second);
  await lab.page.reload();
  await shows(second);
  await lab.page.goBack();
  await shows(first);
  await lab.page.goBack();
  await lab.expect("undo", "aria-label", "Undo: kill S1");
  await lab.page.goForward();
  await shows(first);
  await lab.click("runs");
  assert.match(await lab.textAt(".kept-runs"), /last action: kill S1/);
  assert.equal(await lab.count(".kept-runs li"), 1);
}));

test("a panic shows a dialog with a link to the last state", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.setSpeed("1×");
  await kill(lab, "S1");
  await lab.evaluate(() => dispatchEvent(new Event("replicarium-test-panic")));
  await lab.find("crash-dialog");
  const link = await lab.attribute("crash-link", "href");
  assert.match(link, /#r3\./);
  assert.match(lab.page.complaints.splice(0).join("\n"), /panic/);
  await lab.page.goto("about:blank");
  await lab.page.goto(new URL(link, HOME).href);
  await lab.expect("server-S1", "data-status", "killed");
}));
