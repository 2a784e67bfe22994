// The six steps of a first visit, in the windows of real browsers. The truth of the prompts is tested in crates/player.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { dist, folder, serve, visit } from "./browser.mjs";
import { arrowTo, assertAccessible, misplaced, says, speedUp, tabTo, tap } from "./simple.mjs";

const site = await serve({ "/": folder(dist) });
const LAPTOP = { width: 1280, height: 600 };
const FRAME = { width: 700, height: 450 };
const PHONE = { width: 390, height: 664 };
const LANDSCAPE = { width: 740, height: 340 };

async function type(page, id) {
  const isInGrid = await page.getByTestId(id).evaluate((button) => button.closest("[role=grid]") !== null);
  await (isInGrid ? arrowTo : tabTo)(page, id);
  await page.keyboard.press("Enter");
}

async function open(size) {
  const page = await visit(site.origin, { ...size, hasTouch: size === PHONE });
  await speedUp(page);
  return page;
}

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

for (const [device, size, press] of [["touch", PHONE, tap], ["keyboard", FRAME, type]]) {
  test(`the six steps are taken by ${device}`, async () => {
    const page = await open(size);
    const reach = (step) => says(page.getByTestId("guide-step"), new RegExp(`^${step} of 6`));
    const accept = async (label) => {
      await says(page.getByTestId("offer"), label);
      await press(page, "offer");
    };
    await reach(1);
    await press(page, "button-S1");
    await accept(/^Undo, and save it/);
    await reach(2);
    await accept(/^Copy it to S2/);
    await accept(/^Kill S1 again/);
    await reach(3);
    if (device === "keyboard") {
      assert.ok(await page.getByTestId("offer").evaluate((offer) => offer.matches(":focus")), "the focus stays from one offer to the next");
    }
    await accept(/^Add a server/);
    await reach(4);
    assert.match(await page.getByTestId("tally-draft.txt").textContent(), /2 copies/);
    await page.reload();
    await page.locator("#placeholder").waitFor({ state: "detached" });
    await reach(4);
    await accept(/^Write twice/);
    await reach(5);
    await accept(/^Back up/);
    await accept(/^Delete notes.txt/);
    await says(page.getByTestId("suggestion"), /^Replicas copy mistakes too/);
    assert.deepEqual(await misplaced(page.locator("#front")), []);
    await assertAccessible(page);
    await accept(/^Restore notes.txt/);
    await reach(6);
    await accept(/^Try every pair/);
    await says(page.getByTestId("caption"), /^Without S2 and S\d, draft.txt would need a restore/);
    await says(page.getByTestId("tally-draft.txt"), /^would need a restore$/);
    await press(page, "more-draft.txt");
    await says(page.getByTestId("tally-draft.txt"), /^\W*3 copies/);
    await accept(/^Try every pair/);
    await says(page.getByTestId("caption"), /^Every file survives/);
    await accept(/^Finish the guide/);
    await press(page, "guide-demo");
    await page.getByTestId("caption-text").waitFor();
    await close(page);
  });
}

async function write(page, name, text = "Buy milk") {
  await page.getByTestId("write").click();
  await page.getByTestId("file-name").fill(name);
  await page.getByTestId("file-text").fill(text);
  await page.getByTestId("file-write").click();
  await says(page.getByTestId(`tally-${name}`), /3 copies/);
}

test("five files fit into a laptop's window, and three into a phone's", async () => {
  for (const [size, files] of [[LAPTOP, 5], [PHONE, 3]]) {
    const page = await open(size);
    for (let file = 3; file <= files; file++) {
      await write(page, `file-${file}`);
    }
    const hidden = await page.locator("#front .table").evaluate((table) => table.scrollHeight - table.clientHeight);
    assert.equal(hidden, 0, `${files} files at ${size.width}×${size.height}`);
    await close(page);
  }
});

test("each guide shows its question and its whole table on a phone, also in landscape", async () => {
  for (const fragment of ["", "#/website", "#/data-centre"]) {
    const page = await visit(`${site.origin}/${fragment}`, { ...PHONE, hasTouch: true });
    await page.locator("#placeholder").waitFor({ state: "detached" });
    if (fragment === "#/data-centre") {
      await page.getByTestId("guide-step").click();
      await page.locator(".guide-steps").getByRole("button", { name: /Who decides/ }).click();
      await page.getByTestId("part-coordinator").waitFor();
    }
    for (const size of [PHONE, LANDSCAPE]) {
      await page.setViewportSize(size);
      assert.deepEqual(await misplaced(page.locator("#front")), []);
      const hiddenPixels = await page.locator("html, #front .player, #front .table").evaluateAll((boxes) => boxes.map((box) => box.scrollHeight - box.clientHeight));
      assert.deepEqual(hiddenPixels, [0, 0, 0], `${fragment} at ${size.width}×${size.height}`);
    }
    await close(page);
  }
});

test("a story shows its caption, its stage and its buttons together on a phone in landscape", async () => {
  const page = await visit(`${site.origin}/#/example/raft-election`, { ...LANDSCAPE, hasTouch: true });
  await page.locator("#front .story-controls").waitFor();
  const hiddenPixels = await page.locator("html, #front .player").evaluateAll((boxes) => boxes.map((box) => box.scrollHeight - box.clientHeight));
  assert.deepEqual(hiddenPixels, [0, 0]);
  await close(page);
});

test("the second click of a double click reaches no other control", async () => {
  const page = await open(LAPTOP);
  await page.getByTestId("button-S1").dblclick({ delay: 30 });
  await says(page.getByTestId("offer"), /^Undo, and save it/);
  await page.getByTestId("offer").dblclick({ delay: 30 });
  await says(page.getByTestId("offer"), /^Copy it to S2/);
  await page.getByTestId("more-draft.txt").dblclick({ delay: 30 });
  await says(page.getByTestId("wanted-draft.txt"), /^3$/);
  await page.getByTestId("back-up").click();
  await page.getByTestId("backup-draft.txt").dblclick({ delay: 30 });
  await page.getByTestId("restore-confirm").click();
  await says(page.getByTestId("caption"), /^draft.txt is back/);
  await close(page);
});

test("a crowded phone shows whole lines, every menu, and separate labels", async () => {
  const page = await open(PHONE);
  const sliced = (texts) => texts.filter((text) => {
    const lines = text.getBoundingClientRect().height / parseFloat(getComputedStyle(text).lineHeight);
    return Math.abs(lines - Math.round(lines)) > 0.1 || text.parentElement.scrollHeight > text.parentElement.clientHeight + 1;
  }).map((text) => text.textContent);
  await write(page, "a.txt", "Shopping list for the long weekend");
  await write(page, "b.txt", "Remember to call the plumber");
  const client = await page.locator("#front .table-client").boundingBox();
  const wireTop = await page.locator("#front .table-lanes rect").evaluateAll((wires) => Math.min(...wires.map((wire) => wire.getBoundingClientRect().top)));
  assert.ok(wireTop > client.y && wireTop < client.y + client.height, "the client's wire starts at the client");
  for (let servers = 4; servers <= 8; servers++) {
    await tap(page, "add");
    assert.ok(await page.getByTestId(`menu-S${servers}`).locator(".icon").isVisible());
    assert.deepEqual(await page.locator("#front .table-cell > b").evaluateAll(sliced), [], `${servers} servers`);
  }
  await tap(page, "button-S1");
  const notes = page.locator("#front .table-notes");
  const successor = await notes.getByText("new primary", { exact: true }).boundingBox();
  const old = await notes.getByText("was the primary").boundingBox();
  assert.ok(old.x + old.width + 2 <= successor.x, "the labels are apart");
  await close(page);
});

test("a saved picture keeps right-to-left text within its cells", async () => {
  const page = await open(LAPTOP);
  await write(page, "a.txt", "זהו משפט ארוך מאוד שאינו נכנס לתא אחד של הטבלה ולכן הוא נחתך בסופו");
  await page.getByTestId("back-up").click();
  const cell = await page.getByTestId("backup-a.txt").boundingBox();
  await page.getByTestId("share").click();
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("save-svg").click()]);
  const svg = readFileSync(await download.path(), "utf8");
  assert.doesNotMatch(svg, /rgba?\(|color\(/);
  await page.goto("about:blank");
  await page.setContent(svg);
  const widths = await page.getByText("זהו").evaluateAll((texts) => texts.map((text) => text.getBBox().width));
  assert.ok(widths.length >= 4 && Math.max(...widths) <= cell.width, `${widths} in cells of ${cell.width}`);
  await close(page);
});
