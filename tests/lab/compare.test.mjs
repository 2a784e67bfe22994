// Comparing two runs side by side.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, PHONE, withLab } from "../site/lab.mjs";
import { IDLE } from "./engine.mjs";

test("comparing ack levels shows the outcomes and the divergence", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.openExample("ack-none");
  for (const buttons of [["more", "compare"], ["change-a", "pick-try-1"], ["change-b", "pick-try-2"]]) {
    await lab.click(...buttons);
    await lab.find("world-b");
  }
  assert.equal(await lab.text("compare-different"), "acks required");
  await lab.expect("outcome-lost", "data-judgement", "better");
  await lab.expect("outcome-promotions", "data-judgement", "same");
  await lab.expect("situation-a", "data-mood", "bad");
  assert.match(await lab.text("run-name"), /^Acks required: none vs\. /);
  const first = await lab.clock();
  await lab.press("n");
  assert.ok((await lab.clock()) > first);
  await lab.press("Shift+N");
  assert.equal(await lab.clock(), first);
  while ((await lab.count(".around .both + .a")) === 0) {
    const before = await lab.clock();
    await lab.press("n");
    assert.ok((await lab.clock()) > before, "A loses its write at a kill that both runs have");
  }
  assert.ok((await lab.measure(() => document.querySelector(".around .both + .a").offsetWidth)) > 200, "the loss has room");
  // Dragging the cursor seeks in both runs.
  await lab.evaluate(() => {
    const seek = document.querySelector("[data-testid=seek]");
    seek.value = seek.max;
    seek.dispatchEvent(new Event("input", { bubbles: true }));
  });
  await lab.expect("situation-a", "data-mood", "bad");
  assert.match(await lab.text("situation-a"), /v3/);
  assert.match(await lab.text("situation-a"), /the disk of S1 was lost/);
  await lab.click("at-now");
  await lab.expect("outcome-lost", "data-judgement", "better");
  await lab.assertAccessible();
  await lab.click("compare-swap");
  await lab.expect("outcome-lost", "data-judgement", "worse");
  await lab.press("w");
  assert.match(await lab.text("toast"), /Runs can't be changed during a comparison/);
  await lab.press("Escape");
  await lab.find("ledger-row-notes.txt");
  await lab.locate("[data-testid=more]:focus");
}));

test("on a phone the runs are stacked above the table", () => withLab(PHONE, IDLE, async (lab) => {
  await lab.click("more", "compare");
  await lab.find("world-b");
  const tops = () => ["world-a", "world-b", "outcomes"].map((id) => document.querySelector(`[data-testid=${id}]`).getBoundingClientRect().top);
  const [first, second, table] = await lab.measure(tops);
  assert.ok(first < second && second < table, `${[first, second, table]}`);
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  await lab.click("change-b");
  await lab.select("pick-setting", "policy.checksums");
  await lab.assertAccessible();
  await lab.click("pick-setting-go");
  await lab.expectText("compare-different", "checksums");
  await lab.locate("[data-testid=world-b] .table");
  await lab.click("share");
  assert.equal(await lab.value("share-link"), lab.page.url());
}));
