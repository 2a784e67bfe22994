// The lab's benchmarks, which `cargo xtask bench --page` runs. One fails if it can't measure, never because the page is slow.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { until, visit } from "../../site/browser.mjs";
import { DESKTOP, inView } from "../../site/lab.mjs";
import { ask } from "../engine.mjs";
import { DEFAULT_LAB } from "../samples.mjs";
import { framesBetween, percentile } from "./frames.mjs";

const WARM_UP_MS = 3000;
const MEASUREMENT_MS = 5000;
const WHILE_OPENING = { timeout: 120_000, polling: 20 };

/** Prints one result, with its upper limit if it has one. */
function report(name, value, unit, atMost) {
  console.log(`figure: ${name} = ${value.toFixed(1)} ${unit}${atMost ? ` (at most ${atMost})` : ""}`);
}

/** The page doesn't expose its Wasm memory. */
function captureMemory() {
  for (const name of ["instantiate", "instantiateStreaming"]) {
    const original = WebAssembly[name];
    WebAssembly[name] = async (...parameters) => {
      const made = await original(...parameters);
      window.wasmMemory = (made.instance ?? made).exports.memory ?? window.wasmMemory;
      return made;
    };
  }
}

/** Opens the lab without the tests' probe, and records a trace until `endTrace` is called. */
async function withTrace(address, benchmark) {
  const page = await visit("about:blank", { ...DESKTOP, hasProbe: false });
  const browser = page.context().browser();
  const devtools = await page.context().newCDPSession(page);
  await page.addInitScript(captureMemory);
  await page.goto(inView("stage", address));
  await page.waitForFunction(() => document.querySelector("[data-testid=stage]"), null, WHILE_OPENING);
  await devtools.send("Performance.enable");
  await browser.startTracing(page, { categories: ["devtools.timeline"] });
  let trace;
  const endTrace = async () => (trace ??= JSON.parse(await browser.stopTracing()).traceEvents);
  /** The browser's performance counters, with times in seconds. */
  const counters = async () => {
    const { metrics } = await devtools.send("Performance.getMetrics");
    return Object.fromEntries(metrics.map(({ name, value }) => [name, value]));
  };
  try {
    await benchmark({ page, devtools, counters, endTrace, now: async () => (await counters()).Timestamp });
    assert.deepEqual(page.complaints, []);
  } finally {
    await endTrace();
    await page.context().close();
  }
}

/** Unless a refresh of the screen is missed, each interval equals the refresh period, however late its frame started. */
async function refreshIntervalsMs(durationMs) {
  const times = [await new Promise(requestAnimationFrame)];
  while (times.at(-1) - times[0] < durationMs) {
    times.push(await new Promise(requestAnimationFrame));
  }
  return times.slice(1).map((time, index) => time - times[index]);
}

for (const { servers, rate, speed, limits } of [
  { servers: 12, rate: 600, speed: "1/25×", limits: { median: 5, slow: 8, interval: 17 } },
  { servers: 12, rate: 600, speed: "1×", limits: { median: 5, slow: 8, interval: 17 } },
  { servers: 12, rate: 600, speed: "60×", limits: { median: 16, slow: 34, interval: 50 } },
  { servers: 50, rate: 1000, speed: "1/25×", limits: { median: 10, slow: 16, interval: 34 } },
]) {
  const name = `${servers} servers, ${rate.toLocaleString("en")} writes/s, ${speed}`;
  const run = ["busy", servers, rate, 0];
  test(`frames with ${name}`, () => withTrace(ask("link", ...run), async ({ page, counters, endTrace }) => {
    const clock = () => page.evaluate(() => Number(document.querySelector("[data-testid=clock]").dataset.micros));
    report(`${name}: under way, mean`, ask("messages", ...run), "messages");
    await page.getByTestId("speed").selectOption({ label: speed });
    await sleep(WARM_UP_MS);
    const from = await clock();
    const before = await counters();
    await sleep(MEASUREMENT_MS);
    const to = await clock();
    const after = await counters();
    // This comes afterwards, because the trace would count its callback as a second frame.
    const refreshes = await page.evaluate(refreshIntervalsMs, MEASUREMENT_MS);
    const frames = framesBetween(await endTrace(), before.Timestamp, after.Timestamp);
    report(`${name}: frame, median`, percentile(frames.workMs, 50), "ms", limits.median);
    report(`${name}: frame, 95th percentile`, percentile(frames.workMs, 95), "ms", limits.slow);
    report(`${name}: processor, median`, percentile(frames.processorMs, 50), "ms");
    report(`${name}: processor, 95th percentile`, percentile(frames.processorMs, 95), "ms");
    report(`${name}: interval, 95th percentile`, percentile(refreshes, 95), "ms", limits.interval);
    report(`${name}: from the start of a frame to the next, 95th percentile`, percentile(frames.intervalsMs, 95), "ms");
    report(`${name}: longest task`, frames.longestTaskMs, "ms");
    for (const [what, counter] of Object.entries({ script: "ScriptDuration", style: "RecalcStyleDuration", layout: "LayoutDuration" })) {
      report(`${name}: ${what}, mean of a frame`, (1000 * (after[counter] - before[counter])) / frames.workMs.length, "ms");
    }
    report(`${name}: virtual time in a second`, (to - from) / 1000 / (after.Timestamp - before.Timestamp), "ms");
  }));
}

/** Seeks to a share of the run, or else steps back, and gives the milliseconds until the clock changes. */
const timeSeek = (share) => new Promise((resolve) => {
  const clock = document.querySelector("[data-testid=clock]");
  const slider = document.querySelector("[data-testid=seek]");
  const before = clock.dataset.micros;
  // The track is longer than the run, which opens at its end.
  window.runEnd ??= Number(before);
  const asked = performance.now();
  new MutationObserver((_, observer) => {
    if (clock.dataset.micros !== before && !document.querySelector("[data-testid=progress]")) {
      observer.disconnect();
      resolve(performance.now() - asked);
    }
  }).observe(document.body, { attributes: true, childList: true, subtree: true });
  if (share === null) {
    document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowLeft", bubbles: true }));
  } else {
    slider.value = Number(slider.min) + (window.runEnd - slider.min) * share;
    slider.dispatchEvent(new Event("input", { bubbles: true }));
  }
});

async function reportSeeks(page, name, shares, atMost) {
  const times = [];
  for (const share of shares) {
    times.push(await page.evaluate(timeSeek, share));
  }
  report(`${name}, median`, percentile(times, 50), "ms", atMost);
  report(`${name}, slowest of ${times.length}`, percentile(times, 100), "ms", atMost);
}

for (const { name, run, atMost } of [
  { name: "100,000 events", run: ["busy", 5, 100, 100_000], atMost: 50 },
  { name: "2,000,000 events", run: ["full"], atMost: 150 },
]) {
  test(`seeks at ${name}`, () => withTrace(ask("link", ...run), async ({ page }) => {
    // The first seek pauses the run, so that only seeks move the clock.
    await page.evaluate(timeSeek, 0.97);
    await sleep(1000);
    await reportSeeks(page, `${name}: seek`, [0.5, 0.123, 0.9, 0.333, 0.05, 0.71, 0.99, 0.456, 0.25, 0.801], atMost);
    await reportSeeks(page, `${name}: step back`, Array(10).fill(null), 30);
  }));
}

/** Follows a link, and gives the milliseconds until its run is on the screen. */
async function timeOpening(page, link) {
  const began = performance.now();
  await page.evaluate((link) => void setTimeout(() => (location.hash = link)), link);
  const isOpen = () => document.querySelector("h1")?.textContent.includes("A cluster that is") && !document.querySelector("[data-testid=progress]");
  await page.waitForFunction(isOpen, null, WHILE_OPENING);
  return performance.now() - began;
}

for (const rate of [2000, 10_000]) {
  const name = `${rate} writes/s that wait for each other`;
  test(`opening ${name}`, () => withTrace(DEFAULT_LAB, async ({ page, now, endTrace }) => {
    const link = ask("link", "overloaded", rate);
    const from = await now();
    report(`${name}: opened`, await timeOpening(page, link), "ms", 2000);
    await sleep(WARM_UP_MS);
    const to = await now();
    report(`${name}: longest task`, framesBetween(await endTrace(), from, to).longestTaskMs, "ms", 50);
  }));
}

/** The slow tasks on a full run, with the buttons to press and the seconds to measure. */
const SLOW_TASKS = [
  { name: "what is read after it is open", buttons: ["[data-testid=play]"], seconds: 3 },
  { name: "the diagram", buttons: ["[data-testid=view-spacetime]"], seconds: 2 },
  { name: "why a file was lost", buttons: ["[data-testid=view-stage]", "[data-testid=tab-ledger]", "[data-testid='why-draft.txt']"], seconds: 1 },
  { name: "the search for a remedy", buttons: ["[data-testid=seek-remedy]"], seconds: 4 },
  { name: "the audit", buttons: ["dialog [data-testid=close]", "[data-testid=search]"], seconds: 4 },
  { name: "the events as a file", buttons: ["dialog [data-testid=close]", "[data-testid=share]", "[data-testid=export-json-lines]"], seconds: 4 },
  { name: "a comparison", buttons: ["[data-testid=opening-cancel]", "[data-testid=more]", "[data-testid=compare]"], seconds: 2 },
  { name: "the end of a comparison", buttons: ["[data-testid=compare-stop]"], seconds: 3 },
];

/** The click is a task of the page's own, so the trace has it. */
function clickIfThere(selector) {
  const button = document.querySelector(selector);
  setTimeout(() => button?.click());
  return button !== null;
}

test("long work on a full run", () => withTrace(ask("link", "full-with-a-loss"), async ({ page, now, endTrace }) => {
  const periods = [];
  for (const { name, buttons, seconds } of SLOW_TASKS) {
    const from = await now();
    for (const button of buttons) {
      await until(() => page.evaluate(clickIfThere, button), `${button} exists`);
      await sleep(100);
    }
    await sleep(seconds * 1000);
    periods.push({ name, from, to: await now() });
  }
  for (const { name, from, to } of periods) {
    report(`2,000,000 events: longest task, ${name}`, framesBetween(await endTrace(), from, to).longestTaskMs, "ms", 50);
  }
}));

test("opening a full run, and its memory", () => withTrace(DEFAULT_LAB, async ({ page, devtools, counters, now, endTrace }) => {
  const link = ask("link", "full");
  const from = await now();
  report("2,000,000 events: opened by a link", await timeOpening(page, link), "ms");
  const to = await now();
  report("2,000,000 events: longest task while it opens", framesBetween(await endTrace(), from, to).longestTaskMs, "ms", 50);
  await devtools.send("HeapProfiler.collectGarbage");
  report("2,000,000 events: Wasm memory", await page.evaluate(() => window.wasmMemory.buffer.byteLength / 1e6), "MB", 300);
  report("2,000,000 events: JavaScript heap", (await counters()).JSHeapUsedSize / 1e6, "MB");
}));

test("the first paint", () => withTrace(DEFAULT_LAB, async ({ page }) => {
  report("first paint", await page.evaluate(() => performance.getEntriesByName("first-contentful-paint")[0].startTime), "ms");
  report("all Wasm there", await page.evaluate(() => performance.getEntriesByType("resource").find(({ name }) => name.includes(".wasm")).responseEnd), "ms");
}));
