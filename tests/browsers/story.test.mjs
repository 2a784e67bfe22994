// A story in Firefox and WebKit. `tests/site/front.test.mjs` tests it in full, in Chrome.

import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";

import { firefox, until, webkit } from "./drivers.mjs";
import { byId, open } from "./page.mjs";

const REPAINT_TIMEOUT_MS = 15_000;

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
  test(`${name}: only the lines from the decoded shards are solid`, async (context) =>
    rebuildFromShards(await launch(context)));
}
