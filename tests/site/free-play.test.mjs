// The controls of the front page's table. What it says and advises is tested in crates/player.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, visit } from "./browser.mjs";
import { assertAccessible, says, speedUp } from "./simple.mjs";

const site = await serve({ "/": folder(dist) });

async function open(options = { width: 1366, height: 768 }) {
  const page = await visit(site.origin, options);
  await speedUp(page);
  return page;
}

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

const choose = (page, name) => page.getByRole("dialog").getByRole("button", { name }).click();

test("copies are dragged, counted up and down by keyboard, and deleted", async () => {
  const page = await open();
  const tally = page.getByTestId("tally-draft.txt");
  await page.getByTestId("copy-S1-draft.txt").dragTo(page.getByTestId("copy-S3-draft.txt"));
  await says(page.getByTestId("copy-S3-draft.txt"), /Dear Ann/);
  await page.getByTestId("more-draft.txt").press("Enter");
  await says(tally, /3 copies/);
  await page.getByTestId("copy-S1-draft.txt").click();
  await choose(page, "Remove this copy");
  await page.getByRole("button", { name: "Copy draft.txt to S1" }).waitFor();
  await page.getByTestId("fewer-draft.txt").press("Space");
  await says(tally, /only 1 copy/);
  await page.getByTestId("fewer-draft.txt").press("Space");
  await says(page.getByTestId("notice"), /needs at least one copy/);
  await page.getByTestId("file-draft.txt").click();
  await choose(page, "Delete the file");
  await tally.waitFor({ state: "detached" });
  await close(page);
});

test("the grid is one Tab stop with arrow keys, and a definition stays until it is dismissed", async () => {
  const page = await open();
  await page.getByTestId("guide-skip").focus();
  const way = [
    ["Tab", "write"], ["Tab", "button-S1"], ["ArrowDown", "copy-S1-notes.txt"], ["ArrowDown", "copy-S1-draft.txt"], ["End", "copy-S3-draft.txt"],
    ["Tab", "add"], ["Shift+Tab", "copy-S3-draft.txt"], ["Home", "file-draft.txt"], ["ArrowUp", "file-notes.txt"], ["Control+Home", "button-S1"],
  ];
  for (const [key, id] of way) {
    await page.keyboard.press(key);
    assert.equal(await page.locator("#front :focus").getAttribute("data-testid"), id, key);
  }
  await page.keyboard.press("Enter");
  await says(page.locator("#front :is([aria-live], [role=status])"), /Next: Undo, and save it/);
  await page.getByRole("button", { name: "single point of failure" }).click();
  await page.getByRole("rowheader", { name: "notes.txt 2 copies survive stored on S2 and S3" }).waitFor();
  await says(page.getByTestId("play"), /Replay/);
  await says(page.locator(".definition:visible"), /^single point of failure: A part/);
  await page.keyboard.press("Escape");
  await page.locator(".definition:visible").waitFor({ state: "hidden" });
  await page.locator(".term:focus").click();
  await page.locator(".definition:visible").getByRole("button", { name: "Close" }).click();
  await page.locator(".definition:visible").waitFor({ state: "hidden" });
  await close(page);
});

test("a kept run that can't be read is reported and set aside", async () => {
  const page = await open();
  await page.goto(`${site.origin}/favicon.svg`);
  await page.evaluate(() => sessionStorage.setItem("replicarium-free-play", "damaged"));
  await page.goto(site.origin);
  await says(page.getByRole("alert"), /can't be opened/);
  await page.getByRole("link", { name: "Go to the front page" }).click();
  await page.getByTestId("server-S1").waitFor();
  assert.equal(await page.evaluate(() => sessionStorage.getItem("replicarium-free-play-unreadable")), "damaged");
  await close(page);
});

test("on a phone, servers are crashed, cut off and removed by touch, and nothing moves after a failure", async () => {
  const page = await open({ width: 390, height: 664, hasTouch: true });
  await page.getByTestId("guide-skip").tap();
  const places = () =>
    page.locator(".table-server, .table-file, .run-bar button").evaluateAll((parts) => parts.map((part) => JSON.stringify(part.getBoundingClientRect())));
  const before = await places();
  for (const [fault, cure] of [["Crash", "Restart S1"], ["Cut off", "Restore the links"]]) {
    await page.getByTestId("menu-S1").tap();
    await choose(page, fault);
    await says(page.getByTestId("offer"), new RegExp(cure));
    await says(page.getByTestId("warnings"), /Unavailable: draft.txt/);
    assert.deepEqual(await places(), before);
    await assertAccessible(page);
    await page.getByTestId("offer").tap();
    await says(page.getByTestId("suggestion"), /^Give draft.txt a second copy/);
  }
  await page.getByTestId("menu-S1").tap();
  await choose(page, "Remove");
  await page.getByTestId("server-S1").waitFor({ state: "detached" });
  await says(page.getByTestId("tally-draft.txt"), /only 1 copy/);
  await close(page);
});
