// The lab by keyboard and with assistive technology.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, PHONE, onEach, withLab } from "../site/lab.mjs";
import { closeDialog, killByKey } from "./actions.mjs";
import { IDLE } from "./engine.mjs";

/** A control's accessible name must contain its visible label (WCAG 2.5.3). axe-core checks that only on request. */
async function assertNamesHaveLabels(lab) {
  await lab.assertAccessible();
  const mismatches = await lab.measure(async () => {
    const { violations } = await window.axe.run(document, { runOnly: ["label-content-name-mismatch"] });
    return violations.flatMap(({ nodes }) => nodes.map(({ html }) => html));
  });
  assert.deepEqual(mismatches, []);
}

test("every name contains its visible label", () => onEach([DESKTOP, PHONE], IDLE, async (lab) => {
  await lab.find("server-S1");
  await assertNamesHaveLabels(lab);
  await lab.click("partition-open", "side-S3", "partition-cut");
  await lab.find("wall");
  await lab.click("tab-inspect");
  await assertNamesHaveLabels(lab);
  for (const slug of ["three-coordinators", "zone-outage-repair", "active-standby"]) {
    await lab.openExample(slug);
    await assertNamesHaveLabels(lab);
  }
  await lab.click("view-spacetime");
  await lab.find("spacetime");
  await assertNamesHaveLabels(lab);
}));

test("axe finds nothing in the lab or in its dialogs for writing and exporting", () => onEach([DESKTOP, PHONE], IDLE, async (lab) => {
  await lab.find("server-S1");
  await lab.press("s");
  await lab.find("export-json-lines");
  await lab.assertAccessible();
  for (const colorScheme of ["light", "dark"]) {
    await closeDialog(lab);
    await lab.page.emulateMedia({ colorScheme });
    await lab.assertAccessible();
    await lab.assertFitsWidth();
    await lab.click("write");
    await lab.find("file-name");
    await lab.assertAccessible();
  }
}));

test("everything can be done by keyboard", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.setSpeed("1×");
  await killByKey(lab, "S1");
  await lab.expect("server-S2", "data-role", "primary");
  await lab.focus("server-S1");
  await lab.press("r");
  await lab.expect("server-S1", "data-role", "replica");
  await lab.press("w");
  await lab.fill("file-name", "keys.txt");
  await lab.fill("file-text", "typed");
  await lab.press("Control+Enter");
  await lab.expect("ledger-row-keys.txt", "data-verdict", "safe");
  await lab.setSpeed("1/10×");
  for (const state of ["cut", "whole"]) {
    await lab.focus("link-S1-S2");
    await lab.press("Enter");
    await lab.click(`action-link-${state}`);
    await lab.expect("link-S1-S2", "data-cut", String(state === "cut"));
  }
}));

test("the policy and chaos panels take and restore the focus", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.focus("play");
  await lab.press("c");
  await lab.locate("[data-testid=chaos-panel]:focus-within");
  await lab.press("Escape");
  await lab.locate("body:not(:has([data-testid=chaos-panel])) [data-testid=play]:focus");
  await lab.focus("server-S2");
  await lab.press("e");
  await lab.locate(".drawer:focus-within");
  await lab.press("Escape");
  await lab.locate("body:not(:has(.drawer)) [data-testid=server-S2]:focus");
}));

test("a shortcut works while a list has the focus", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.focus("speed");
  await lab.press("w");
  await lab.locate("dialog[open]");
}));

test("a term shows a tooltip on focus and under the pointer, and Escape closes it", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.find("server-S1");
  await lab.page.locator(".term-word").first().focus();
  await lab.locate("[role=tooltip]");
  await lab.assertAccessible();
  await lab.press("Escape");
  assert.equal(await lab.count("[role=tooltip]"), 0);

  await lab.focus("play");
  await lab.page.locator(".term-word").first().hover();
  await lab.locate("[role=tooltip]");
  await lab.page.mouse.move(0, 0);
  await lab.expectNone("[role=tooltip]");
}));
