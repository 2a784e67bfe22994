// Injecting faults from the page.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, PHONE, onEach, withLab } from "../site/lab.mjs";
import { chooseFile, inspect, kill, pause, readBack } from "./actions.mjs";
import { IDLE } from "./engine.mjs";
import { MANUAL_FAILOVER } from "./samples.mjs";

test("a corrupt copy is marked and repaired on read", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.setSpeed("1×");
  await inspect(lab, "S1");
  assert.match(await lab.text("inspected"), /Updates in its\s+log/);
  assert.match(await lab.text("inspected"), /Its\s+replicas/);
  await lab.clickAt("[data-testid=rot][data-file='notes.txt']");
  await lab.expect("copy-S1-notes.txt", "data-health", "corrupt");
  await lab.assertAccessible();
  await lab.click("tab-ledger");
  await readBack(lab, "notes.txt");
  await lab.expect("copy-S1-notes.txt", "data-health", "fresh");
  // The log is only guaranteed to be complete while paused.
  await pause(lab);
  await lab.expectText("log", "replaced its corrupt copy of notes.txt");
}));

test("a client that is cut off says so and can be healed", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.click("client-C1", "action-cut-client");
  await lab.locate(".link.cut[data-ends=S1-C1]");
  assert.match(await lab.text("client-C1"), /cut off/);
  await lab.expectText("hint", "Restore the links");
  await lab.click("heal-all");
  await lab.expectNone(".link.cut");
  assert.doesNotMatch(await lab.text("client-C1"), /cut/);
}));

test("disks, clocks, links, zones and the coordinator can fail and recover", () => onEach([DESKTOP, PHONE], IDLE, async (lab) => {
  await lab.setSpeed("1×");
  await inspect(lab, "S2");
  const choices = {
    "fault-disk": ["slow", "usual", "full", "usual"],
    "fault-clock": ["fast", "right"],
    "fault-link-S1": ["lossy", "whole", "mute", "whole", "cut", "whole"],
  };
  for (const [list, states] of Object.entries(choices)) {
    for (const state of states) {
      await lab.select(list, state);
      await lab.expect(list, "data-state", state);
    }
  }
  await lab.click("coordinator-1", "coordinator-1", "fault-partition", "fault-heal-all", "fault-outage");
  await lab.expect("server-S2", "data-status", "crashed");
  await lab.click("fault-return");
  await lab.expect("server-S2", "data-status", "up");
  await lab.assertAccessible();
  await lab.assertFitsWidth();
}));

test("a paused primary is replaced, and fenced when it wakes", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.setSpeed("1×");
  await lab.click("server-S1", "action-pause");
  await lab.expect("server-S1", "data-status", "paused");
  await lab.expect("server-S2", "data-role", "primary");
  await lab.click("server-S1", "action-resume");
  await lab.expect("server-S1", "data-role", "replica");
}));

test("the page says that it waits for an operator", () => withLab(DESKTOP, IDLE, async (lab) => {
  await chooseFile(lab, "manual.toml", MANUAL_FAILOVER);
  await lab.expect("server-S4", "data-role", "replica");
  await lab.setSpeed("1×");
  // Otherwise the coordinator would suspect the server while it is down.
  await pause(lab);
  await kill(lab, "S1");
  await lab.click("server-S1", "action-restart");
  await lab.expect("server-S1", "data-status", "up");
  await lab.click("play");
  await lab.find("next");
  await lab.expectText("hint", "Failover is manual, and you are the operator");
  await pause(lab);
  await lab.expectText("log", "S1, the primary, has restarted with an empty disk");
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  await lab.click("next", "play");
  await lab.expect("server-S2", "data-role", "primary");
}));

test("chaos starts and shows a fault count", () => onEach([DESKTOP, PHONE], IDLE, async (lab) => {
  await lab.setSpeed("1×");
  await lab.click("chaos-open");
  await lab.find("chaos-panel");
  await lab.assertAccessible();
  await lab.click("chaos-start");
  // The panel closes, so that the faults can be seen.
  await lab.expectNone("[data-testid=chaos-panel]");
  assert.match(await lab.text("chaos-tally"), /Chaos .*fault/s);
  await lab.click("chaos-stop-bar");
  await lab.find("chaos-again");
}));
