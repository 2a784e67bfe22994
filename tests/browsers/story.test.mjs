// The front page in Firefox and WebKit. `tests/site/front.test.mjs` tests it in full, in Chrome.

import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";

import { firefox, until, webkit } from "./drivers.mjs";

const REPAINT_TIMEOUT_MS = 15_000;

const byId = (id) => `[data-testid="${id}"]`;

/** Runs in the page. Records uncaught errors, and every caption, since one may be replaced between two polls. */
function startRecording() {
  const root = document.querySelector("#front")?.shadowRoot;
  if (!root?.querySelector("[data-testid=server-S1]")) {
    return false;
  }
  const [captions, errors] = [new Set(), []];
  const record = () => captions.add(root.querySelector("[data-testid=caption]")?.textContent ?? "");
  new MutationObserver(record).observe(root, { subtree: true, childList: true, characterData: true });
  record();
  addEventListener("error", (event) => errors.push(event.message));
  addEventListener("unhandledrejection", (event) => errors.push(String(event.reason)));
  globalThis.front = { root, captions, errors };
  return true;
}

/** Runs in the page. Returns the centre of an element, if a click there would reach it. */
function clickablePoint(selector) {
  const { root } = globalThis.front;
  const element = root.querySelector(selector);
  if (!element) {
    return null;
  }
  const box = element.getBoundingClientRect();
  const [x, y] = [Math.round(box.left + box.width / 2), Math.round(box.top + box.height / 2)];
  return element.contains(root.elementFromPoint(x, y)) ? [x, y] : null;
}

/** Runs in the page. For each server, the line that ends nearest to its card: its class, computed style and points. */
function linesByServer() {
  const { root } = globalThis.front;
  const lines = [...root.querySelectorAll(".links path:not(.cross)")].map((path) => {
    // WebKit's `getScreenCTM` ignores the CSS transform that scales the stage.
    const box = path.ownerSVGElement.getBoundingClientRect();
    const scale = box.width / path.ownerSVGElement.clientWidth;
    const pointAt = (share) => {
      const { x, y } = path.getPointAtLength(share * path.getTotalLength());
      return [box.left + scale * x, box.top + scale * y];
    };
    return {
      state: path.matches(".links path.idle, .links .idle path") ? "idle" : "live",
      computed: getComputedStyle(path).strokeDasharray === "none" ? "solid" : "dashed",
      ends: [0, 1].map(pointAt),
      middle: Array.from({ length: 60 }, (_, index) => pointAt(0.2 + index / 100)),
    };
  });
  return [...root.querySelectorAll(".server[data-testid^=server-]")].map((card) => {
    const { left, right, top, bottom } = card.getBoundingClientRect();
    const gap = ([x, y]) => Math.hypot(Math.max(left - x, 0, x - right), Math.max(top - y, 0, y - bottom));
    const distance = (line) => Math.min(...line.ends.map(gap));
    const nearest = lines.reduce((best, line) => (distance(line) < distance(best) ? line : best));
    return { server: card.dataset.testid.replace("server-", ""), ...nearest };
  });
}

/** Classifies the line at these points of a screenshot, by comparing them with the background beside them. */
function paintedStyle({ data, width }, points) {
  const red = (x, y) => data[4 * (Math.floor(y) * width + Math.floor(x))];
  const share = points.filter(([x, y]) => Math.abs(red(x, y) - red(x + 12, y)) > 16).length / points.length;
  return share > 0.85 ? "solid" : share > 0.15 ? "dashed" : "missing";
}

/**
 * Asserts that only the lines from these servers are solid. The pixels are checked as well as the computed style,
 * because WebKit can compute the new style and still show the old one.
 */
async function assertSolidLines(browser, servers) {
  const expected = ["S1", "S2", "S3", "S4", "S5", "S6"].map((server) => {
    const [state, style] = servers.includes(server) ? ["live", "solid"] : ["idle", "dashed"];
    return `${server}: ${state}, computed ${style}, painted ${style}`;
  });
  let found;
  const isAsExpected = async () => {
    const [lines, image] = [await browser.evaluate(linesByServer), await browser.screenshot()];
    found = lines.map(({ server, state, computed, middle }) =>
      `${server}: ${state}, computed ${computed}, painted ${paintedStyle(image, middle)}`);
    return isDeepStrictEqual(found, expected);
  };
  await until(isAsExpected, () => `only ${servers} have solid lines:\n${found.join("\n")}`, REPAINT_TIMEOUT_MS);
}

/** Loads the front page, and returns the actions and assertions of the tests. */
async function open(browser, fragment = "") {
  // Without this, an address that differs only in its fragment would not load the page again.
  await browser.goto("about:blank");
  await browser.goto(process.env.PLAYGROUND_URL + fragment);
  await until(() => browser.evaluate(startRecording), () => "the servers are drawn");
  const waitForText = (pattern, read, ...args) => {
    let texts;
    const matches = async () => (texts = await browser.evaluate(read, ...args)).some((text) => pattern.test(text));
    return until(matches, () => `${pattern} matches one of ${JSON.stringify(texts)}`);
  };
  const textsOf = (selector) => [...globalThis.front.root.querySelectorAll(selector)].map((node) => node.textContent);
  return {
    says: (selector, pattern) => waitForText(pattern, textsOf, selector),
    hasSaid: (pattern) => waitForText(pattern, () => [...globalThis.front.captions]),
    async click(selector) {
      const [x, y] = await until(() => browser.evaluate(clickablePoint, selector), () => `${selector} is clickable`);
      await browser.click(x, y);
    },
    async assertNoErrors() {
      assert.deepEqual(await browser.evaluate(() => globalThis.front.errors), []);
    },
  };
}

async function followTheCaptions(browser) {
  const page = await open(browser);
  await browser.evaluate(() => {
    const speed = globalThis.front.root.querySelector("[data-testid=speed]");
    speed.selectedIndex = [...speed.options].findIndex((option) => option.text === "Fast");
    speed.dispatchEvent(new Event("change", { bubbles: true }));
  });
  await page.says(byId("suggestion"), /^Kill S1/);
  await page.click(byId("button-S1"));
  await page.hasSaid(/^draft.txt is lost/);
  for (const label of [/^Undo, and save it/, /^Copy it to S2/, /^Kill S1 again/]) {
    await page.says(byId("offer"), label);
    await page.click(byId("offer"));
  }
  await page.says(byId("suggestion"), /Now replace S1/);
  await page.says(byId("server-S2"), /primary/);
  await page.click(byId("write"));
  await page.says(byId("file-write"), /^Write/);
  await page.click(byId("file-write"));
  await page.says(byId("tally-todo.txt"), /2 copies/);
  for (const label of [/^Add a server/, /^Write twice/, /^Back up/, /^Delete/, /^Restore/]) {
    await page.says(byId("offer"), label);
    await page.click(byId("offer"));
  }
  await page.says(byId("guide-step"), /^6 of 6/);
  await page.click(byId("more-draft.txt"));
  await page.says(byId("tally-draft.txt"), /^\W*3 copies/);
  await page.click(byId("offer"));
  await page.says(byId("caption"), /^Every file survives/);
  await page.assertNoErrors();
}

// The example must play, not jump to its end: the lines have to change their style after they were first drawn.
async function rebuildFromShards(browser) {
  const page = await open(browser, "#/example/erasure-any-two");
  const decoded = ["S1", "S3", "S5", "S6"];
  await page.says(byId("try"), /Try it yourself/);
  await browser.evaluate(() => globalThis.front.root.querySelector("[data-testid=try]").click());
  await page.says(byId("play"), /Play/);
  // A real click repaints the stage, which would hide a stale line.
  const togglePlay = () => browser.evaluate(() => globalThis.front.root.querySelector("[data-testid=play]").click());
  await togglePlay();
  // Check before the read too, since its messages can also cause a repaint.
  await page.hasSaid(/^S4 is gone/);
  await togglePlay();
  await page.says(byId("play"), /Play/);
  await assertSolidLines(browser, decoded);
  await togglePlay();
  await page.hasSaid(/rebuilt from the shards on S1, S3, S5 and S6/);
  const isAtTheEnd = () => {
    const { value, max } = globalThis.front.root.querySelector("[data-testid=timeline]");
    return Number(value) >= Number(max);
  };
  await until(() => browser.evaluate(isAtTheEnd), () => "the example has played to its end");
  await assertSolidLines(browser, decoded);
  await page.assertNoErrors();
}

for (const [name, launch] of [["Firefox", firefox], ["WebKit", webkit]]) {
  test(`${name}: the six steps of the guide are taken`, async (context) =>
    followTheCaptions(await launch(context)));
  test(`${name}: only the lines from the decoded shards are solid`, async (context) =>
    rebuildFromShards(await launch(context)));
}
