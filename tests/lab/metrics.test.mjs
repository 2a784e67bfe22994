// Live metrics and invariants on the page.

import assert from "node:assert/strict";
import { test } from "node:test";

import { until } from "../site/browser.mjs";
import { DESKTOP, PHONE, onEach, withLab } from "../site/lab.mjs";
import { kill, killByKey, readBack } from "./actions.mjs";
import { IDLE } from "./engine.mjs";

const expectNumber = (lab, id) => until(async () => /^\d+(\.\d+)?$/.test((await lab.text(id)).trim()), `${id} is a number`);

function placesOfRows() {
  const { top } = document.querySelector(".figures").getBoundingClientRect();
  const boxes = [...document.querySelectorAll(".figures tr, .figures h2")].map((row) => row.getBoundingClientRect());
  return boxes.map((box) => ({ top: Math.round(box.top - top), width: Math.round(box.width) }));
}

function cutTexts() {
  const cells = [...document.querySelectorAll(".figures th, .figures td, .tabs button")];
  return cells.filter((cell) => cell.scrollWidth > cell.clientWidth + 1).map((cell) => cell.textContent);
}

test("metrics reflect a failover", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.setSpeed("1×");
  await lab.click("tab-figures");
  await lab.assertAccessible();
  await killByKey(lab, "S1");
  await expectNumber(lab, "figure-until-primary-failover-last");
  await lab.expect("copies-draft.txt", "data-last", "0");
  await lab.click("tab-ledger");
  await readBack(lab, "notes.txt");
  await lab.click("tab-figures");
  await expectNumber(lab, "figure-availability-read");
  await lab.focus("term-availability");
  await lab.press("Enter");
  assert.match(await lab.text("meaning"), /succeeded before the client gave up/);
  await lab.assertAccessible();
  await lab.press("Enter");
  await lab.expect("term-availability", "aria-expanded", "false");
}));

test("the layout of the metrics is stable when values change", () => onEach([DESKTOP, PHONE], IDLE, async (lab) => {
  await lab.click("tab-figures");
  await lab.find("figure-availability-write");
  const before = await lab.measure(placesOfRows);
  await lab.click("tab-ledger");
  await lab.setSpeed("1×");
  await lab.click("overwrite-notes.txt", "file-write");
  await readBack(lab, "notes.txt");
  await lab.click("tab-figures");
  await expectNumber(lab, "figure-availability-write");
  assert.deepEqual(await lab.measure(placesOfRows), before);
  assert.deepEqual(await lab.measure(cutTexts), []);
  await lab.assertFitsWidth();
  // axe reports a partly covered control as too small.
  await lab.evaluate(() => {
    document.querySelector("[data-testid=toast] button")?.click();
    scrollTo(0, document.documentElement.scrollHeight);
  });
  await lab.assertAccessible();
  await lab.page.emulateMedia({ colorScheme: "dark" });
  await lab.assertAccessible();
}));

test("the invariants hold through a failover and are named", () => onEach([DESKTOP, PHONE], IDLE, async (lab) => {
  await lab.setSpeed("1×");
  await kill(lab, "S1");
  await lab.expect("server-S2", "data-role", "primary");
  assert.equal(await lab.count("[data-testid^=ledger-row-]"), 2);
  await lab.expect("invariants", "data-broken", "0");
  await lab.expectText("invariants-summary", "8 invariants hold, but this policy does not guarantee that draft.txt survives");
  await lab.focus("invariants-summary");
  await lab.press("Enter");
  assert.match(await lab.text("invariant-one-primary-per-epoch"), /A group never has two primaries in one epoch\./);
  await lab.assertAccessible();
  await lab.assertFitsWidth();
}));
