// The command dialog, which takes any command or setting as a line of text.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, PHONE, onEach, withLab } from "../site/lab.mjs";
import { enterCommand } from "./actions.mjs";
import { IDLE } from "./engine.mjs";

test("a line runs a command or restarts with a new setting", () => onEach([DESKTOP, PHONE], IDLE, async (lab) => {
  await lab.setSpeed("1×");
  await enterCommand(lab, 'read = { file = "notes.txt", from = "S2" }');
  await lab.click("tab-client");
  await lab.expect("operation", "data-outcome", "ok");
  await enterCommand(lab, 'kill = "S1"');
  await lab.expect("server-S1", "data-status", "killed");
  await enterCommand(lab, 'policy.failover = "manual"');
  await lab.expect("server-S1", "data-status", "up");
  assert.match(await lab.text("toast"), /policy\.failover = "manual"/);
}));

test("an invalid line shows an error and stays editable", () => withLab(PHONE, IDLE, async (lab) => {
  await enterCommand(lab, 'kill = "server one"');
  assert.match(await lab.text("command-note"), /^kill: .*expected a server such as "S1"/s);
  await lab.click("commands", "settings");
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  await lab.expect("server-S1", "data-status", "up");
}));

test("the dialog opens by key and an example can be run", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.find("server-S1");
  await lab.press(":");
  await lab.click("commands");
  await lab.page.locator(".examples button", { hasText: /^kill/ }).first().click();
  await lab.press("Enter");
  await lab.expect("server-S1", "data-status", "killed");
}));

test("help lists the commands and kill all is one action", () => withLab(DESKTOP, IDLE, async (lab) => {
  const servers = ["server-S1", "server-S2", "server-S3"];
  await enterCommand(lab, "help");
  await lab.locate("[data-testid=commands][open] button");
  assert.match(await lab.text("commands"), /kill all/);
  assert.equal(await lab.value("command-line"), "");
  await lab.fill("command-line", "kill all");
  await lab.press("Enter");
  for (const server of servers) {
    await lab.expect(server, "data-status", "killed");
  }
  await lab.expect("undo", "aria-label", "Undo: kill all");
  await lab.click("undo");
  for (const server of servers) {
    await lab.expect(server, "data-status", "up");
  }
}));
