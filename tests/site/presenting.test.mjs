// A demo that has the whole page: in a lecture hall, as pictures and on paper.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { dist, folder, require, serve, visit } from "./browser.mjs";

const { origin } = await serve({ "/": folder(dist) });
const atStep = (page, step) => page.locator(`[data-testid=story][data-step="${step}"][data-moving=false]`).waitFor();

/** Runs in the page. The height of the smallest type on a stage, in pixels. */
function smallestType(stage) {
  const labels = [...stage.querySelectorAll("*")].filter((one) => one.childElementCount === 0 && one.textContent.trim());
  return Math.min(...labels.map((one) => parseFloat(getComputedStyle(one).fontSize))) * stage.style.getPropertyValue("--scale");
}

test("a demo fills a projector, follows a remote, and saves and prints its steps", async (context) => {
  const page = await visit(`${origin}/#/example/raft-election`, { width: 1920, height: 1080 });
  context.after(() => page.context().close());
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.getByTestId("server-S1").waitFor();
  const { width, height } = await page.getByTestId("stage").boundingBox();
  assert.ok(width * height >= 1920 * 1080 / 2);
  assert.ok(await page.getByTestId("stage").evaluate(smallestType) >= 20);

  await page.getByRole("button", { name: "Full screen" }).click();
  await page.waitForFunction(() => document.fullscreenElement);
  for (const [key, step] of [["PageDown", 2], ["PageDown", 3], ["PageUp", 2]]) {
    await page.keyboard.press(key);
    await atStep(page, step);
  }
  await page.getByRole("button", { name: "Exit full screen" }).click();
  await page.waitForFunction(() => !document.fullscreenElement);
  const caption = await page.getByTestId("caption").textContent();

  await page.evaluate(() => {
    window.print = () => (window.printed = [...document.images].filter((image) => image.naturalWidth > 0).map((image) => image.alt));
  });
  await page.keyboard.press("Control+p");
  const printed = await (await page.waitForFunction(() => window.printed)).jsonValue();
  assert.deepEqual([printed.length, printed[1]], [6, caption]);
  await page.keyboard.press("PageDown");
  await atStep(page, 2);

  const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("steps-svg").click()]);
  const files = require("fflate").unzipSync(readFileSync(await download.path()));
  assert.deepEqual(Object.keys(files), printed.map((_, index) => `raft-election-0${index + 1}.svg`));
  const second = Buffer.from(files["raft-election-02.svg"]).toString();
  assert.match(second, /Step 2 of 6.*S1 crashes.*>crashed</s);
  assert.ok(second.indexOf(">Meet at") > second.indexOf(">S1<"), "a copy is drawn in front of its server");

  await page.emulateMedia({ media: "print" });
  await page.getByTestId("handout").waitFor();
  assert.ok(await page.locator("#front").isHidden());

  // This story begins in a variation.
  await page.emulateMedia({ media: "screen" });
  await page.goto(`${origin}/#/example/ack-one`);
  await atStep(page, 1);
  await page.getByTestId("handout-open").waitFor();
  assert.deepEqual(page.complaints, []);
});

test("Share offers the author a picture of each step", async (context) => {
  const page = await visit(origin, { width: 1366, height: 650 });
  context.after(() => page.context().close());
  await page.getByTestId("share").click();
  await page.getByTestId("demo-caption").click();
  await page.getByTestId("caption-text").fill("Only S1 has the draft.");
  await page.keyboard.press("Enter");
  await page.getByTestId("demo-share").click();
  await page.getByTestId("share-handout").click();
  await page.frameLocator("[data-testid=handout-frame]").locator(".step-pictures").getByAltText("Only S1 has the draft.").waitFor();
  assert.deepEqual(page.complaints, []);
});
