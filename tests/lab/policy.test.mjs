// The policy editor.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, PHONE, onEach, withLab } from "../site/lab.mjs";
import { IDLE, scenario } from "./engine.mjs";

async function chooseProtocol(lab, name) {
  await lab.click("policy-open");
  const list = await lab.locate("#set-protocol-name");
  await list.selectOption(name);
}

test("a change is pending until one of two buttons is pressed", () => onEach([DESKTOP, PHONE], IDLE, async (lab) => {
  await lab.click("policy-open");
  await lab.expect("set-protocol-fencing", "data-value", "true");
  await lab.clickAt("[data-testid=set-protocol-fencing] [role=switch]");
  await lab.expect("set-protocol-fencing", "data-value", "false");
  assert.match(await lab.text("policy-pending"), /1 change.*fencing = off/s);
  assert.match(await lab.text("set-protocol-fencing"), /was on/);
  await lab.assertAccessible();
  await lab.click("policy-now");
  assert.match(await lab.text("policy"), /Changes take effect only when you apply them/);
  await lab.clickAt("[data-testid=set-protocol-acks] [data-choice='1']");
  await lab.click("policy-again");
  await lab.find("server-S1");
  assert.match(await lab.text("toast"), /“Acks required” set to 1/);
}));

test("every section passes axe, arrows change a value, and Escape asks before discarding it", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.find("server-S1");
  await lab.press("e");
  const chosen = await lab.locate("[data-testid=set-protocol-acks] [aria-checked=true]");
  await lab.evaluate(() => document.querySelectorAll(".drawer details").forEach((section) => (section.open = true)));
  await lab.assertAccessible();
  await chosen.press("ArrowLeft");
  await lab.expect("set-protocol-acks", "data-value", "2");
  await lab.press("Escape");
  await lab.click("policy-stay");
  await lab.expect("set-protocol-acks", "data-value", "2");
  await lab.click("policy-close", "policy-drop");
  await lab.find("headline");
  await lab.assertFitsWidth();
}));

test("the protocol is chosen with its own settings and applied by a rerun", () => onEach([DESKTOP, PHONE], IDLE, async (lab) => {
  // This scenario sets rules that a chain does not have.
  await lab.openExample("ack-one");
  await lab.until((title) => document.title.includes(title), "the example opens", scenario("ack-one").title);
  for (const [name, own, other] of [["chain", "in-flight", "acks"], ["primary-replica", "acks", "in-flight"]]) {
    await chooseProtocol(lab, name);
    await lab.find(`set-protocol-${own}`);
    await lab.expectNone(`[data-testid=set-protocol-${other}], [data-testid=policy-now]`);
    assert.match(await lab.text("policy-pending"), /A running cluster can't switch protocols/);
    await lab.assertAccessible();
    await lab.click("policy-again");
    await lab.expect("undo", "aria-label", `Undo: protocol = ${name}`);
  }
  await lab.click("policy-open");
  await lab.expect("set-protocol-name", "data-value", "primary-replica");
  await lab.expect("set-protocol-acks", "data-value", "1");
}));

test("a protocol that needs more servers offers to add them", () => withLab(DESKTOP, IDLE, async (lab) => {
  await chooseProtocol(lab, "erasure");
  await lab.locate("[data-testid=policy]:not(:has([data-testid=set-policy-failover]))");
  assert.match(await lab.text("policy-pending"), /This needs 6 servers, and the scenario has 3\./);
  assert.equal(await lab.text("policy-again"), "Add 3 servers and rerun");
  await lab.click("policy-again");
  await lab.find("server-S6");
  const story = await lab.textAt(".story");
  assert.match(story, /Erasure coding on 6 servers/);
  assert.doesNotMatch(story, /primary/);
  await lab.click("toast-way");
  await lab.expectText("tally-notes.txt", "6 shards");
}));
