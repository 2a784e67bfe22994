// The pictures of quorums and erasure codes. The truth of their captions is tested in crates/player.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { dist, folder, serve, until, visit } from "./browser.mjs";
import { assertAccessible, hasSaid, misplaced, says, tabTo } from "./simple.mjs";

const site = await serve({ "/": folder(dist) });

/**
 * Opens a figure of 700×450.
 * @param {string} scenario
 */
async function open(scenario) {
  const page = await visit(`${site.origin}/figure/index.html#scenario=${scenario}`, { width: 700, height: 450 });
  await page.getByTestId("server-S1").waitFor();
  return page;
}

/** @param {import("playwright-core").Page} page */
async function skipToTheEnd(page) {
  // A replay opens its run in slices, and the timeline moves the old run until then.
  await page.evaluate(() => globalThis.probe.idle());
  await page.getByTestId("timeline").press("End");
}

/**
 * Checks the figure at its size and on a phone, and closes it.
 * @param {import("playwright-core").Page} page
 */
async function checkAndClose(page) {
  await assertAccessible(page);
  assert.deepEqual(await misplaced(page.locator("replicarium-figure")), []);
  await page.setViewportSize({ width: 390, height: 844 });
  await page.waitForFunction(() => innerWidth === 390);
  assert.deepEqual(await misplaced(page.locator("replicarium-figure")), []);
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

test("a dropped photo comes back byte for byte after two kills, and is lost after three", async () => {
  const page = await open("erasure-any-two");
  const [caption, state] = [page.getByTestId("caption"), page.getByTestId("rebuilt-state")];
  const buffer = Buffer.alloc(4 * 1024 * 1024 + 1);
  await page.getByTestId("picture").setInputFiles({ name: "huge.png", mimeType: "image/png", buffer });
  await says(page.getByTestId("notice"), /^huge.png is too big. Choose a file of up to 4 MB.$/);

  const photo = await page.screenshot();
  await page.getByTestId("stage").evaluate((stage, bytes) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([new Uint8Array(bytes)], "me.png", { type: "image/png" }));
    stage.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true, composed: true }));
  }, [...photo]);
  await hasSaid(state, /^me.png, being written$/);
  await skipToTheEnd(page);
  await page.getByTestId("button-S1").click();
  await page.getByTestId("button-S3").click();
  await hasSaid(caption, /me.png is intact/);
  await says(page.getByTestId("cost"), /^Stored: 1.5×. Three copies: 3×.$/);
  await until(() => page.locator(".rebuilt img").evaluate((image) => image.naturalWidth === 700), "the photo shows");
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("download").press("Enter")]);
  assert.equal(download.suggestedFilename(), "me.png");
  assert.ok(readFileSync(await download.path()).equals(photo));

  await page.getByTestId("button-S6").click();
  await says(caption, /me.png is lost: 3 of its 6 shards are left, and it takes 4./);
  assert.equal(await page.getByTestId("download").count(), 0);
  assert.deepEqual(await page.locator(".slice[data-state=gone] > :first-child").allTextContents(), ["data 1", "data 3", "parity 2"]);
  await page.getByTestId("why").press("Enter");
  await says(page.locator("dialog"), /S6/);
  await says(page.getByTestId("why-causes"), /3 faults/);
  await page.keyboard.press("Escape");
  await checkAndClose(page);
});

test("the brackets show the overlap, and another R replays the story", async () => {
  const page = await open("quorum-overlap");
  const [caption, brackets] = [page.getByTestId("caption"), page.getByTestId("brackets")];
  await skipToTheEnd(page);
  await says(caption, /\(W = 2\).*\(R = 2\). They overlap in S2, so the client gets “milk, eggs”./);
  assert.equal(await brackets.getAttribute("aria-label"), "Written: S1 and S2. Read: S2 and S3. Overlap: S2.");
  await page.evaluate(() => globalThis.probe.settled());
  const [band, card] = [await page.getByTestId("overlap-S2").boundingBox(), await page.getByTestId("server-S2").boundingBox()];
  assert.ok(Math.abs(band.y - card.y) < 2 && band.x > card.x, "the overlap is marked beside S2");

  await tabTo(page, "read_quorum");
  await page.keyboard.press("ArrowUp");
  await hasSaid(caption, /N = 3, W = 2 and R = 1/);
  await skipToTheEnd(page);
  await says(caption, /\(R = 1\). They don't overlap, so the client gets the stale “milk”./);
  assert.equal(await brackets.getAttribute("aria-label"), "Written: S1 and S2. Read: S3. No overlap.");
  await checkAndClose(page);
});
