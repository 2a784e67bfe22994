// Opening a link. A long run opens in slices and can be cancelled, and a run from another engine has a notice.

import assert from "node:assert/strict";
import { test } from "node:test";

import { until } from "../site/browser.mjs";
import { DESKTOP, HOME, PHONE, onEach, withLab } from "../site/lab.mjs";
import { chooseFile, kill } from "./actions.mjs";
import { IDLE, ask, projectFile, scenario } from "./engine.mjs";
import { SUBMISSION, sample } from "./samples.mjs";

const HEAVY = ask("link", "heavy", 6);
const RELEASED = `#${projectFile("tests/fixtures/released/f00cbcb/links/split-brain.txt").trim().split("#").pop()}`;

function recordAnnouncements() {
  window.announced = new Set();
  const spoken = document.querySelector("[data-testid=spoken]");
  new MutationObserver(() => window.announced.add(spoken.textContent)).observe(spoken, { subtree: true, childList: true, characterData: true });
}

const expectAnnouncement = (lab, text) => lab.until((text) => [...window.announced].some((one) => one.includes(text)), `"${text}" is announced`, text);
const assertNotOpening = async (lab) => assert.equal(await lab.count("[data-testid=opening]"), 0);
const expectNotice = async (lab) => assert.match(await lab.text("engine-notice"), /may play differently/);
const expectNoNotice = (lab) => lab.locate("body:has([data-testid=stage]):not(:has([data-testid=engine-notice]))");

/** Starts opening a link, and suspends the work once the progress bar appears. */
async function startOpening(lab, link) {
  await lab.evaluate(() => window.probe.holdSlices());
  await lab.goTo(link);
  await progressAbove(lab, -1);
}

/** Advances the suspended work slice by slice until the progress exceeds `before`, and gives the new progress. */
async function progressAbove(lab, before) {
  let shown;
  await until(async () => {
    await lab.evaluate(() => window.probe.step());
    shown = await lab.evaluate(() => document.querySelector("[data-testid=opening-bar]")?.value);
    assert.ok(shown === undefined || shown >= before, `the bar goes back from ${before} to ${shown}`);
    return shown > before;
  }, `the bar gets past ${before}`);
  return shown;
}

async function release(lab) {
  await lab.evaluate(() => window.probe.releaseSlices());
  await lab.waitWhileOpening();
  await lab.idle();
}

test("a heavy link shows progress and cancelling changes nothing", () => onEach(sample([PHONE, DESKTOP], 1), IDLE, async (lab) => {
  await lab.evaluate(recordAnnouncements);
  await lab.setSpeed("1×");
  await kill(lab, "S1");
  await startOpening(lab, HEAVY);
  // The current run continues and stays usable.
  await lab.expect("server-S2", "data-role", "primary");
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  let shown = -1;
  for (let step = 0; step < 4; step++) {
    shown = await progressAbove(lab, shown);
  }
  await lab.click("opening-cancel");
  await assertNotOpening(lab);
  await release(lab);
  await expectAnnouncement(lab, "Opening the linked run");
  await expectAnnouncement(lab, "Cancelled");
  await lab.expect("server-S1", "data-status", "killed");
  assert.equal(await lab.evaluate(() => location.hash), "");
  assert.equal(await lab.count("[data-testid=branch-1]"), 0);
  await lab.expect("undo", "aria-label", "Undo: kill S1");
}));

test("a heavy link can be cancelled at startup", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.page.goto("about:blank");
  await lab.page.addInitScript(() => window.probe.holdSlices());
  await lab.page.goto(HOME + HEAVY);
  await progressAbove(lab, -1);
  await lab.click("opening-cancel");
  await release(lab);
  await lab.expect("server-S1", "data-status", "up");
  assert.match(await lab.text("toast"), /opening scenario instead/);
}));

test("a heavy link opens if it is left alone", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.evaluate(recordAnnouncements);
  await startOpening(lab, ask("link", "heavy", 2));
  await release(lab);
  assert.ok((await lab.clock()) >= 2_000_000);
  await expectAnnouncement(lab, "Opened the linked run");
  await assertNotOpening(lab);
}));

test("opening is cancelled by another scenario or by Escape", () => withLab(DESKTOP, IDLE, async (lab) => {
  await startOpening(lab, HEAVY);
  await lab.openExample("split-brain");
  await release(lab);
  assert.equal(await lab.textAt("main h1"), scenario("split-brain").title);
  await assertNotOpening(lab);
  await startOpening(lab, HEAVY);
  await lab.press("Escape");
  await lab.find("toast");
  await assertNotOpening(lab);
}));

test("a damaged link is reported and the default scenario opens", () => withLab(DESKTOP, "#r2.nonsense", async (lab) => {
  assert.match(await lab.text("toast"), /the link is damaged/);
  await lab.expect("server-S1", "data-role", "primary");
}));

test("a released link opens with a notice that can be dismissed", () => onEach([DESKTOP, PHONE], RELEASED, async (lab) => {
  await lab.find("server-S1");
  await expectNotice(lab);
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  await lab.click("engine-notice-dismiss");
  await expectNoNotice(lab);
}));

test("the notice is saved with its run", () => withLab(DESKTOP, IDLE, async (lab) => {
  await expectNoNotice(lab);
  await lab.goTo(RELEASED);
  await expectNotice(lab);
  await lab.click("add-server");
  await lab.page.reload();
  assert.match(await lab.text("toast"), /restored after the reload/);
  await expectNotice(lab);
  await lab.page.goBack();
  await expectNoNotice(lab);
}));

test("a submission from another engine is graded with a notice", () => withLab(DESKTOP, IDLE, async (lab) => {
  await chooseFile(lab, "ann.toml", SUBMISSION);
  await lab.expect("grade", "data-passed", "true");
  await lab.expectText("grade", "may play differently");
  await lab.click("open-lab");
  await expectNotice(lab);
  await lab.click("submitted-end");
  await expectNoNotice(lab);
}));
