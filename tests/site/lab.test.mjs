// Journeys through the lab.

import assert from "node:assert/strict";
import { test } from "node:test";

import { kill } from "../lab/actions.mjs";
import { DESKTOP, PHONE, withLab } from "./lab.mjs";

/** A link to the start of the scenario `three-copies`, with seed 61. */
const THREE_COPIES = "#r3.ngvRO2PgK8koSk3VTc4vyEwtdjCyZWDgM9Az1DPQtjAxMzCwMLQAAA";

test("a newcomer kills the primary and sees which file survives", async () => {
  await withLab(DESKTOP, THREE_COPIES, async (lab) => {
    await lab.expect("server-S1", "data-role", "primary");
    await lab.expect("ledger-row-notes.txt", "data-verdict", "safe");
    await lab.setSpeed("1×");
    await kill(lab, "S1");
    await lab.expect("server-S2", "data-role", "primary");
    await lab.expect("ledger-row-notes.txt", "data-verdict", "safe");
    await lab.expect("ledger-row-draft.txt", "data-verdict", "lost-acknowledged");
    await lab.click("read-notes.txt");
    await lab.click("tab-client");
    await lab.expect("operation", "data-outcome", "ok");
    // The log is only guaranteed to be complete while paused.
    await lab.click("play");
    await lab.expectText("log", "S1 was killed");
    await lab.expectText("log", "S2 is now the primary in epoch 2");
  });
});

test("a dropped file is downloaded byte for byte after the primary died", async () => {
  const bytes = Uint8Array.from({ length: 300_000 }, (_, index) => Math.imul(index, 2_654_435_761) >>> 24);
  await withLab(DESKTOP, THREE_COPIES, async (lab) => {
    await lab.setSpeed("1×");
    await lab.click("write");
    const input = await lab.find("file-input");
    await input.setInputFiles({ name: "data.bin", mimeType: "application/octet-stream", buffer: Buffer.from(bytes) });
    await lab.expect("ledger-row-data.bin", "data-verdict", "safe");
    await kill(lab, "S1");
    await lab.expect("server-S2", "data-role", "primary");
    await lab.expect("ledger-row-data.bin", "data-verdict", "safe");
    // By keyboard, because the ledger's sentences still change after the failover and move the button.
    const read = await lab.find("read-data.bin");
    await read.press("Enter");
    await lab.click("tab-client");
    await lab.expect("operation", "data-kind", "read");
    await lab.expect("operation", "data-outcome", "ok");
    const { bytes: saved } = await lab.download("download");
    assert.equal(saved.length, bytes.length);
    assert.ok(saved.equals(bytes), "the download differs from the dropped file");
  });
});

test("a lost file is explained and a remedy is found by running again", async () => {
  await withLab(DESKTOP, THREE_COPIES, async (lab) => {
    await lab.setSpeed("1×");
    await lab.click("why-draft.txt");
    assert.match(await lab.text("why-summary"), /^One more failure could lose draft\.txt\./);
    await lab.press("Escape");
    await kill(lab, "S1");
    await lab.expect("ledger-row-draft.txt", "data-verdict", "lost-acknowledged");
    await lab.click("why-draft.txt");
    assert.match(await lab.text("why-steps"), /S1 was killed/);
    assert.match(await lab.text("why-causes"), /^The loss does not happen/);
    await lab.click("seek-remedy");
    assert.match(await lab.text("remedy"), /Keep 2 copies/);
    await lab.assertAccessible();
  });
});

test("branches can be undone and survive a reload", async () => {
  for (const screen of [DESKTOP, PHONE]) {
    await withLab(screen, THREE_COPIES, async (lab) => {
      await lab.setSpeed("1×");
      await kill(lab, "S1");
      await lab.expect("server-S2", "data-role", "primary");
      await lab.click("back");
      await lab.click("add-server");
      await lab.expect("server-S4", "data-status", "up");
      await lab.expect("server-S1", "data-status", "up");
      await lab.find("branch-0");
      await lab.find("branch-1");
      await lab.assertAccessible();

      await lab.evaluate(() => document.querySelector("[data-testid=branch-0] .branch-switch").click());
      await lab.expect("server-S1", "data-status", "up");
      assert.equal(await lab.count("[data-server]"), 3, "the fourth server is on the other branch only");
      await lab.click("undo");
      await lab.expect("server-S4", "data-status", "up");

      for (const id of ["server-S2", "action-move", "action-down", "action-done"]) {
        await lab.click(id);
      }
      await lab.until(() => sessionStorage["replicarium-look"]?.includes("\t"), "the arrangement is saved");
      await lab.page.reload();
      await lab.expect("server-S4", "data-status", "up");
      await lab.find("branch-0");
      const speed = await lab.find("speed");
      assert.equal(await speed.locator("option:checked").textContent(), "1×");
      await lab.find("reset-arrangement");
    });
  }
});
