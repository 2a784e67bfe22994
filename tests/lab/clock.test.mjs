// Playback: the log and the playhead follow the clock, the clock shows when it falls behind, and a full run stops.

import assert from "node:assert/strict";
import { test } from "node:test";

import { until } from "../site/browser.mjs";
import { DESKTOP, PHONE, onEach, withLab } from "../site/lab.mjs";
import { chooseFile, dropFiles, pause } from "./actions.mjs";
import { IDLE, ask } from "./engine.mjs";
import { LIVELY_SCENARIO, sample } from "./samples.mjs";

/** How far the last line may be from the end of the log. */
const OFFSET_LIMIT_PX = 2;
/** How far the log may lag behind the clock at 1×. It updates within 0.2 s, but frames may be slow here. */
const LAG_LIMIT_SECONDS = 1;
/** The virtual time of the 500 µs steps that would fill a frame of 16 ms, if each took a millisecond. */
const FULL_FRAME_MICROS = 16 * 500;

function logState() {
  const log = document.querySelector("[data-testid=log]");
  const last = [...log.querySelectorAll("li")].at(-1);
  const lastSeconds = parseFloat(last.querySelector("time").textContent);
  return {
    follows: log.dataset.follows === "true",
    offset: last.getBoundingClientRect().bottom - log.getBoundingClientRect().bottom,
    lastSeconds,
    lag: parseFloat(document.querySelector("[data-testid=clock]").textContent) - lastSeconds,
  };
}

/** The virtual microseconds per frame if each step takes a millisecond. This machine's speed doesn't matter. */
async function frameOfSlowMachine() {
  const clock = () => Number(document.querySelector("[data-testid=clock]").dataset.micros);
  const nextFrame = () => new Promise(requestAnimationFrame);
  const framesUntilChange = async () => {
    let count = 0;
    for (const before = clock(); clock() === before && count < 200; count++) {
      await nextFrame();
    }
    return count;
  };
  let now = performance.now();
  performance.now = () => ++now;
  await framesUntilChange();
  const from = clock();
  for (let frame = 0; frame < 40; frame++) {
    await nextFrame();
  }
  const frames = 40 + (await framesUntilChange());
  delete performance.now;
  return (clock() - from) / frames;
}

/** The playhead's distance from the current time on the ruler, and whether it is only on the current branch's row. */
function playhead() {
  const box = (element) => element.getBoundingClientRect();
  const middle = (element) => (box(element).left + box(element).right) / 2;
  const seconds = ({ textContent }) => parseFloat(textContent) / (textContent.includes("ms") ? 1000 : 1);
  const [first, second] = document.querySelectorAll(".ruler i");
  const pixelsPerSecond = (middle(second) - middle(first)) / (seconds(second) - seconds(first));
  const expected = middle(first) + (seconds(document.querySelector("[data-testid=clock]")) - seconds(first)) * pixelsPerSecond;
  const [cursor, ...others] = document.querySelectorAll(".tree .cursor");
  const row = box(document.querySelector(".branch-row.current"));
  return { offset: Math.abs(middle(cursor) - expected), isOnRow: others.length === 0 && box(cursor).top >= row.top && box(cursor).bottom <= row.bottom };
}

async function assertLogFollows(lab, when) {
  // New lines arrive after the last action.
  await lab.runFor(1500);
  for (let look = 0; look < 8; look++) {
    await lab.runFor(250);
    const state = await lab.evaluate(logState);
    assert.ok(state.follows && Math.abs(state.offset) <= OFFSET_LIMIT_PX && state.lag <= LAG_LIMIT_SECONDS, `${when}: ${JSON.stringify(state)}`);
  }
}

async function scrollLogUp(lab) {
  await lab.evaluate(() => void document.querySelector("[data-testid=log]").scrollBy(0, -160));
  await lab.expect("log", "data-follows", "false");
}

test("the log follows the run until the user scrolls up", () => onEach(sample([DESKTOP, PHONE], 1), IDLE, async (lab, { width, height }) => {
  await chooseFile(lab, "lively.toml", LIVELY_SCENARIO);
  await lab.find("client-C2");
  await lab.setSpeed("1×");
  await assertLogFollows(lab, "from the beginning");
  await dropFiles(lab, Array.from({ length: 40 }, (_, index) => ({ name: `file-${index}.txt`, text: `Text ${index}` })));
  await assertLogFollows(lab, "after 40 files were dropped");
  for (const screen of [{ width, height: height - 120 }, { width: width - 20, height }]) {
    await lab.resize(screen);
    await lab.settle();
  }
  await assertLogFollows(lab, "after the window had other sizes");

  await scrollLogUp(lab);
  const lines = () => document.querySelector("[data-testid=log]").textContent;
  const before = await lab.evaluate(lines);
  await lab.runFor(1200);
  assert.equal(await lab.evaluate(lines), before, "lines came while somebody read");
  await lab.assertAccessible();
  await lab.click("log-newest");
  await assertLogFollows(lab, "after a click on Newest");

  await scrollLogUp(lab);
  await pause(lab);
  const { lag } = await lab.evaluate(logState);
  assert.ok(lag <= 0.3, `after a pause, it is ${lag} s behind`);
}));

test("the log follows a split brain in real time", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.openExample("split-brain");
  await lab.setSpeed("1×");
  await until(async () => {
    const state = await lab.evaluate(logState);
    assert.ok(state.follows && state.offset <= OFFSET_LIMIT_PX, JSON.stringify(state));
    return state.lastSeconds >= 2.9;
  }, "the log reaches 2.9 s");
}));

test("the playhead is on the current branch, under its time on the ruler", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.setSpeed("1×");
  // With this many branches, the list scrolls.
  for (let branch = 0; branch < 5; branch++) {
    await lab.runFor(300);
    await lab.click("back", "add-server", "play");
  }
  await lab.runFor(150);
  await pause(lab);
  for (const screen of [DESKTOP, { width: 1024, height: 768 }, { width: 1920, height: 1080 }]) {
    await lab.resize(screen);
    const found = await lab.measure(playhead);
    assert.ok(found.offset < 4 && found.isOnRow, `at a width of ${screen.width}: ${JSON.stringify(found)}`);
  }
}));

test("a lagging clock is marked and frames keep rendering", () => onEach([DESKTOP, PHONE], ask("link", "busy", 12, 600, 0), async (lab) => {
  await lab.setSpeed("1/250×");
  await lab.expect("behind", "data-behind", "false");
  await lab.expect("behind", "aria-hidden", "true");
  await lab.setSpeed("60×");
  await lab.expect("behind", "data-behind", "true");
  const isLegible = () => {
    const mark = document.querySelector("[data-testid=behind]");
    return getComputedStyle(mark).visibility === "visible" && mark.getBoundingClientRect().width > 20;
  };
  assert.ok(await lab.measure(isLegible));
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  const micros = await lab.evaluate(frameOfSlowMachine);
  assert.ok(micros > 0, "time stands still");
  assert.ok(micros <= FULL_FRAME_MICROS, `a frame ran ${micros} µs, which leaves it no time to draw`);
  await lab.setSpeed("1/250×");
  await lab.expect("behind", "data-behind", "false");
}));

test("a full run stops and offers to rewind or restart", () => withLab(DESKTOP, ask("link", "full"), async (lab) => {
  await lab.find("ledger-row-notes.txt");
  await lab.setSpeed("1×");
  assert.match(await lab.text("full"), /The run has reached its size limit\..*2000000 events/s);
  await lab.expect("play", "data-playing", "false");
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  const fullAt = await lab.clock();

  await lab.click("full-back");
  await lab.expectNone("[data-testid=full]");
  const back = await lab.clock();
  assert.equal(fullAt - back, 1_000_000);
  await lab.click("play");
  await lab.find("full");
  assert.ok((await lab.clock()) > back);

  // At this speed no machine gets far before the clock is read.
  await lab.setSpeed("1/1000×");
  await lab.click("full-again");
  await lab.expectNone("[data-testid=full]");
  assert.ok((await lab.clock()) < fullAt / 2, "it has begun again");
  await lab.expect("play", "data-playing", "true");
}));
