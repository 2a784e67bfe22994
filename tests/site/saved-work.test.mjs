// The front page with the browser's real storage. What is saved, and when, is tested in crates/player.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";

import { dist, folder, serve, until, visit } from "./browser.mjs";
import { assertAccessible, chooseFile, misplaced, says, speedUp } from "./simple.mjs";

const site = await serve({ "/": folder(dist) });

async function open(options) {
  const page = await visit(site.origin, options);
  await speedUp(page);
  return page;
}

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

async function upload(page, name, bytes) {
  await chooseFile(page, { name, mimeType: "application/zip", buffer: randomBytes(bytes) });
  await page.getByTestId(`file-${name}`).waitFor();
}

/** Runs in the page: the tab's record in the database, unless it is being replaced. */
function settledRecord() {
  const id = sessionStorage.getItem("replicarium-free-play-records");
  const mayLeave = dispatchEvent(new Event("beforeunload", { cancelable: true }));
  return mayLeave && !id?.includes(" ") && id;
}

/** Waits until the run has come to rest and is saved. Returns the ID of its record. */
async function saved(page) {
  await says(page.getByTestId("play"), /Replay/);
  return until(() => page.evaluate(settledRecord), "the run is saved");
}

test("the biggest file survives an undo, a reload and the end of its tab", async () => {
  const page = await open({ width: 390, height: 664 });
  await upload(page, "big.zip", 4 << 20);
  await page.getByTestId("undo").click();
  await page.getByTestId("file-big.zip").waitFor({ state: "detached" });
  await saved(page);
  await page.reload();
  await page.getByRole("button", { name: "Redo" }).click();
  await page.getByTestId("file-big.zip").waitFor();
  await saved(page);
  await page.close();

  const next = await open({ context: page.context() });
  await next.getByTestId("saved-offer").waitFor();
  assert.equal(await next.getByTestId("file-big.zip").count(), 0);
  assert.match(await next.getByTestId("saved-offer").textContent(), /3 servers with big\.zip/);
  assert.deepEqual(await misplaced(next.locator("#front")), []);
  await assertAccessible(next);
  await next.getByTestId("saved-open").click();
  await says(next.getByTestId("copy-S1-big.zip"), /4\.1 MB/);
  await close(next);
});

test("a discarded cluster is deleted, but a tab that still shows it saves it again", async () => {
  const first = await open();
  await upload(first, "mine.zip", 10);
  const id = await saved(first);
  const second = await open({ context: first.context() });
  await second.getByTestId("saved-discard").click();
  await second.getByTestId("saved-confirm").click();
  await until(async () => (await saved(first)) !== id, "the first tab has saved again");
  await first.close();
  await second.reload();
  await second.getByTestId("saved-discard").click();
  await second.getByTestId("saved-keep").and(second.locator(":focus")).click();
  await second.getByTestId("saved-discard").click();
  await second.getByTestId("saved-confirm").click();
  await says(second.getByTestId("saved-offer"), /That cluster is discarded/);
  const left = await second.evaluate(async () => {
    const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await result(indexedDB.open("replicarium-free-play"));
    return result(database.transaction("bytes").objectStore("bytes").count());
  });
  assert.equal(left, 0);
  await close(second);
});

test("the oldest of many clusters is kept, and opens on its own page", async () => {
  const first = await open();
  await upload(first, "mine.zip", 10);
  await chooseFile(first, { name: "mine.zip", mimeType: "application/zip", buffer: randomBytes(10) });
  await first.getByTestId("overwrite-keep").click();
  await first.getByTestId("file-mine (2).zip").waitFor();
  await saved(first);
  await first.evaluate(async () => {
    const database = await new Promise((resolve) => (indexedDB.open("replicarium-free-play").onsuccess = ({ target }) => resolve(target.result)));
    const transaction = database.transaction("runs", "readwrite");
    for (let later = 1; later <= 40; later++) {
      transaction.objectStore("runs").put(["Later", 1, Date.now() + later, `later-${later}`], `later-${later}`);
    }
    await new Promise((resolve) => (transaction.oncomplete = resolve));
  });
  await first.close();

  const next = await visit(`${site.origin}/#/website`, { context: first.context() });
  await next.getByTestId("saved-dates").selectOption({ index: 40 });
  await next.getByTestId("saved-open").click();
  await next.getByTestId("file-mine (2).zip").waitFor();
  assert.equal(new URL(next.url()).hash, "");
  await close(next);
});

test("with a full database, the page says what is not saved, and a reload keeps the rest", async () => {
  const page = await open();
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Storage.overrideQuotaForOrigin", { origin: site.origin, quotaSize: 1 });
  await upload(page, "small.zip", 10);
  await says(page.getByTestId("unsaved"), /Closing this tab loses them/);
  await upload(page, "big.zip", 4 << 20);
  await says(page.getByTestId("unsaved"), /^Not saved/);
  await page.reload();
  await says(page.getByTestId("notice"), /could not save your latest actions/);
  await page.getByTestId("file-small.zip").waitFor();
  await page.getByTestId("undo").click();
  await page.getByTestId("unsaved").waitFor({ state: "detached" });
  await close(page);
});

test("a story asks before it leaves the visitor's file behind, and the lab has that run", async () => {
  const page = await visit(`${site.origin}/#/example/three-copies`);
  await page.getByTestId("try").click();
  await page.getByTestId("write").click();
  await page.getByTestId("file-name").fill("mine.txt");
  await page.getByTestId("file-write").click();
  await says(page.getByTestId("notice"), /saved in the lab/);
  await page.getByTestId("to-story").click();
  await says(page.getByRole("dialog"), /You wrote mine.txt.*saved in the lab/s);
  await page.getByTestId("leave-confirm").click();
  await page.getByTestId("step-count").waitFor();
  await page.goto(`${site.origin}/?lab`);
  await page.getByRole("button", { name: "Open…" }).click();
  await page.locator(".kept-runs").getByRole("button", { name: /^Open/ }).click();
  await page.getByTestId("undo").waitFor();
  await page.getByText("mine.txt").first().waitFor({ state: "attached" });
  await close(page);
});
