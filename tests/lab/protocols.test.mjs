// Each protocol's picture in the lab, and a cluster of one's own.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, PHONE, withDefaultView, withLab } from "../site/lab.mjs";
import { openNewCluster, write } from "./actions.mjs";
import { IDLE } from "./engine.mjs";

test("a forced timeout elects another leader", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.openExample("raft-election");
  // This pauses at the start, so that the commands come at the same moment on every machine.
  await lab.click("back");
  await lab.expect("server-S1", "data-role", "leader");
  await lab.assertAccessible();
  await lab.click("server-S2", "action-drop", "server-S3", "action-timeout");
  await lab.setSpeed("1×");
  await lab.click("play");
  await lab.until(() => document.querySelector("[data-testid=log-S3].leading .term")?.textContent === "2", "S3 leads");
}));

test("quorums have brackets, and erasure codes their shards and file", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.openExample("quorum-overlap");
  await lab.setSpeed("1×");
  await lab.find("overlap-S2");
  await lab.assertAccessible();
  await lab.openExample("erasure-any-two");
  await lab.expect("copy-S2-data 2", "data-health", "gone");
  await lab.expect("copy-S6-parity 2", "data-health", "fresh");
  await lab.expectText("rebuilt-state", "photo.svg, in shards");
  await lab.locate("[data-testid=stage]:not(:has(.coordinator, .epoch)) .rebuilt img");
  await lab.assertAccessible();
}));

test("a new cluster starts empty, shows its files and survives a reload", () => withLab(withDefaultView(DESKTOP), "#/lab", async (lab) => {
  await lab.locate(".page:has([data-testid=stage]):not(:has(.toast))");
  await openNewCluster(lab);
  await lab.select("cluster-software", "raft");
  await lab.fill("cluster-servers", "5");
  await lab.fill("cluster-zones", "6");
  await lab.expectText("cluster-preview", "Choose 1 to 5 zones");
  await lab.fill("cluster-zones", "2");
  await lab.expectText("cluster-preview", "Zone B S4, S5");
  await lab.assertAccessible();
  await lab.click("cluster-create");
  await lab.expectText("design-summary", "Raft on 5 servers in 2 zones");
  assert.doesNotMatch(await lab.textAt("main"), /primary|\.txt/);

  await lab.setSpeed("1×");
  await write(lab, "mine.txt", "<b>Hello</b>");
  await lab.expectText("tally-mine.txt", "5 copies");
  await lab.expectText("copy-S5-mine.txt", "<b>Hello</b>");
  await lab.click("button-S1", "menu-S2");
  // An election changes the menu, but must keep this very button.
  const crash = await lab.page.getByTestId("action-crash").elementHandle();
  await lab.locate(".table-server[data-role=leader]");
  await crash.click();
  await lab.expectText("caption", "S2 has crashed, but its disk is intact.");
  await lab.locate(".table-server[data-role=leader]");
  await lab.assertAccessible();

  await lab.page.reload();
  await lab.expectText("copy-S2-mine.txt", "offline");
  await lab.click("play", "file-mine.txt", "file-delete");
  await lab.locate("body:not(:has(dialog)) .table-rows:empty");
}));

test("a real database has its own names on a phone", () => withLab(PHONE, "#/labs", async (lab) => {
  await lab.expectText("toast", "There is no page at #/labs.");
  await openNewCluster(lab);
  await lab.select("cluster-software", "postgresql");
  await lab.click("cluster-create");
  await lab.expect("button-S1", "aria-label", "Kill pg1");
  await write(lab, "order", "Paid");
  await lab.expectText("copy-S3-order", "Paid");
  await lab.click("button-S1");
  await lab.expectText("caption", "pg1 is gone");
  await lab.assertFitsWidth();
}));
