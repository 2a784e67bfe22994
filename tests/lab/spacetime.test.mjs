// The space-time diagram, which highlights the causal past of an event.

import assert from "node:assert/strict";
import { test } from "node:test";

import { until } from "../site/browser.mjs";
import { DESKTOP, PHONE, onEach, withLab } from "../site/lab.mjs";
import { pause, write } from "./actions.mjs";
import { IDLE } from "./engine.mjs";
import { dark } from "./samples.mjs";

const LAST_REPLY = /The write of plan\.txt v1 was acknowledged to C1/;

/** The diagram shows only the recent past, so the clock must not run on by itself. */
async function openAfterWrite(lab) {
  await pause(lab);
  await write(lab, "plan.txt", "Keep three copies.");
  await until(async () => {
    await lab.click("step");
    return (await lab.attribute("ledger-row-plan.txt", "data-verdict")) === "safe";
  }, "plan.txt is safe");
  await lab.click("view-spacetime");
  await lab.find("spacetime");
}

async function selectLastReply(lab) {
  await lab.select("spacetime-filter", "clients");
  await lab.focus("spacetime");
  // The diagram opens with an event selected.
  await lab.press("Escape", "ArrowRight");
  assert.match(await lab.text("spacetime-event"), LAST_REPLY);
  await lab.select("spacetime-filter", "past");
}

test("the causal past of an ack is highlighted and summarized", () => withLab(DESKTOP, IDLE, async (lab) => {
  await openAfterWrite(lab);
  await lab.assertAccessible();
  await selectLastReply(lab);
  await lab.assertAccessible();
  assert.match(await lab.text("spacetime-finding"), /could have influenced this event/);
  assert.match(await lab.text("spacetime-finding"), /v1 on disk before the ack was sent/);
  assert.match(await lab.text("spacetime-chain"), /C1 asks to write plan\.txt\./);
  assert.match(await lab.text("spacetime-chain"), /S1 logged plan\.txt v1/);
  // The request, update, ack and reply are highlighted.
  await lab.locate("#spacetime-svg .pinned .arrow.cause ~ .arrow.cause ~ .arrow.cause ~ .arrow.cause");

  await lab.focus("spacetime");
  await lab.press("ArrowLeft");
  assert.doesNotMatch(await lab.text("spacetime-event"), LAST_REPLY);
  const before = await lab.clock();
  await lab.press("Enter");
  assert.notEqual(await lab.clock(), before, "Enter goes to the moment");
  await lab.press("ArrowRight", "Escape");
  assert.equal(await lab.count("[data-testid=spacetime-event]"), 0, "Escape clears the selection");
  await lab.click("view-stage");
  await lab.find("server-S1");
}));

test("axe finds nothing in the diagram in the dark or on a phone", () => onEach([dark(DESKTOP), PHONE], IDLE, async (lab) => {
  await openAfterWrite(lab);
  await lab.assertAccessible();
  await selectLastReply(lab);
  await lab.assertAccessible();
}));

test("the diagram opens at the violation and explains its causes", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.openExample("ack-none");
  await lab.setSpeed("1×");
  await lab.click("try-1");
  await lab.locate("[data-testid=outcome-1]:not([data-outcome=due])");
  await pause(lab);
  await lab.click("view-spacetime");
  assert.match(await lab.text("spacetime-finding"), /only C1 and S1 could have influenced this event/);
  assert.match(await lab.text("spacetime-finding"), /S1 was killed/);
  const arrows = await lab.count("#spacetime-svg .base > .arrow");
  assert.ok(arrows >= 10 && arrows <= 48, `it shows ${arrows} messages`);

  const [, time] = (await lab.text("spacetime-event")).split(" · ");
  await lab.expectText("glimpse", `The stage at ${time}`);
  await lab.click("spacetime-release");
  assert.match(await lab.text("glimpse"), /The stage now/);
}));
