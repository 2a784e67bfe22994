// Saved records that put a student one click away from a result.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { deflateRawSync, inflateRawSync } from "node:zlib";

import { until, within } from "./browser.mjs";

export const CHALLENGE = "lose-an-ok";

/** An unfinished try at an earlier revision would start again. */
const REVISION = "revision = 2";
const SOLUTION = readFileSync(new URL(`../fixtures/released/fa610d4f/submissions/${CHALLENGE}.toml`, import.meta.url), "utf8")
  .replace("revision = 1", REVISION);

/** The progress of a student who has solved the challenge but not handed it in. */
export const solvedAttempt = () =>
  `progress = 1\n\n[exercise."${CHALLENGE}"]\nseed = 61\n${REVISION}\nstep = "work"\ndone = false\ntries = 0\n` +
  `attempt = ${JSON.stringify(SOLUTION)}\nanswers = {  }\n`;

/** The text that a platform stored for a student in the first format. */
export const savedRecord = (record) => `r1:${deflateRawSync(JSON.stringify({ best: {}, ...record })).toString("base64")}`;

/** The text that a later release might store. */
export const NEWER_RECORD = "r3:AAECAwQF";

/** Downloads the saved text that the page can't read, and checks the file. */
export async function downloadUnreadable(tab, frame, text) {
  const find = within(frame);
  await find("unreadable-progress").getByText("New progress won’t be saved").waitFor();
  const [download] = await Promise.all([tab.waitForEvent("download"), find("unreadable-download").click()]);
  assert.ok(readFileSync(await download.path(), "utf8").endsWith(text));
}

/** The content of a text of any format. */
export const readRecord = (text) => JSON.parse(inflateRawSync(Buffer.from(text.slice("r1:".length), "base64")));

/** Such a text if it has the finished lesson of `takeLesson`. The platform gets the earlier steps first. */
export function ifFinished(text) {
  return Boolean(text) && readRecord(text).mark?.hasPassed && text;
}

/** Runs in a page of the launcher's origin, once the launcher has started: the texts in the browser's backup. */
export async function backedUpTexts() {
  const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const database = await result(indexedDB.open("replicarium-platform-records"));
  const copies = await result(database.transaction("copies").objectStore("copies").getAll());
  database.close();
  return copies.map(({ text }) => text);
}

/** Waits until the browser's backup has such a record. */
export const isBackedUp = (frame, matches) =>
  until(async () => (await frame.evaluate(backedUpTexts)).map(readRecord).some(matches), "the browser has the work");

/** Hands in the open challenge and waits for its grade. */
export async function handIn(frame) {
  // An attempt that was graded before opens at its deciding moment.
  const [back, submit] = ["aside-end", "hand-in"].map(within(frame));
  await back.or(submit).waitFor();
  if (await back.isVisible()) {
    await back.click();
  }
  await submit.click();
  await within(frame)("grade").waitFor();
}
