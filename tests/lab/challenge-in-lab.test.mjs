// Challenges in the lab: locked controls are marked, and a result leads on.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, exercise, withLab } from "../site/lab.mjs";
import { enterCommand } from "./actions.mjs";
import { LAPTOP } from "./samples.mjs";

function coveredLabels() {
  const isCovered = (label) => {
    const own = label.getBoundingClientRect();
    const other = label.nextElementSibling.getBoundingClientRect();
    return own.right > other.left + 1 && own.left < other.right && own.bottom > other.top + 1 && own.top < other.bottom - 1;
  };
  return [...document.querySelectorAll(".control-label")].filter(isCovered).map((label) => label.textContent);
}

test("locked settings have no control and allowed ones are linked", () => withLab(LAPTOP, exercise("survive-any-server/lab"), async (lab) => {
  await lab.expect("exercise", "data-step", "work");
  await lab.page.getByTestId("allowance").locator("button", { hasText: "copies of draft.txt" }).click();
  await lab.find("policy-locks");
  assert.equal(await lab.evaluate(() => document.activeElement.closest(".control")?.dataset.testid), "set-files-2--copies");
  assert.equal(await lab.count("[data-testid=set-protocol-fencing] [role=switch]"), 0);
  assert.deepEqual(await lab.measure(coveredLabels), []);
}));

test("a solved challenge shows its result and links to the next", () => withLab(LAPTOP, exercise("stop-all-writes/lab"), async (lab) => {
  await lab.expect("exercise", "data-step", "work");
  assert.equal(await lab.count("[data-testid=ripple]"), 0, "nothing has been written, so there is no update to show");
  await enterCommand(lab, 'disk = { server = "S1", slow_factor = 1000 }');
  await lab.click("hand-in");
  await lab.expect("grade", "data-passed", "true");
  await lab.find("teaches");
  await lab.click("onward");
  await lab.expect("exercise", "data-step", "work");
}));

test("a locked control looks locked and says why", () => withLab(LAPTOP, exercise("stop-all-writes/lab"), async (lab) => {
  await lab.expect("exercise", "data-step", "work");
  await lab.expect("add-server", "aria-disabled", "true");
  await lab.click("server-S1");
  await lab.expect("action-remove", "aria-disabled", "true");
  assert.equal(await lab.attribute("action-kill", "aria-disabled"), null);
  assert.match(await lab.text("menu-locks"), /One fault is enough/);
  assert.equal(await lab.attribute("action-remove", "aria-describedby"), "menu-locks");
  await lab.press("Escape");
  // A locked option can be selected, also by keyboard. The page then reverts it and explains why.
  await lab.click("tab-inspect");
  await lab.expect("fault-clock", "aria-disabled", "true");
  assert.match(await lab.text("pane-locks"), /One fault is enough/);
  await lab.focus("fault-clock");
  await lab.press("ArrowDown");
  assert.equal(await lab.value("fault-clock"), "right");
  assert.match(await lab.text("toast"), /One fault is enough/);
  await enterCommand(lab, 'remove_server = "S1"');
  assert.match(await lab.text("command-note"), /locked.*One fault is enough/s);
}));

test("an attempt that is submitted in the lab is shown the run that fails it", () => withLab(DESKTOP, exercise("survive-any-server/lab"), async (lab) => {
  await lab.expect("exercise", "data-step", "work");
  await lab.click("hand-in");
  await lab.expect("grade", "data-passed", "false");
  await lab.click("show-data");
  await lab.find("aside");
  await lab.expectText("caption", "was lost: only S1 had it on disk when it was acknowledged, and then the disk of S1 was lost.");
  assert.doesNotMatch(await lab.text("caption"), /draft\.txt.*draft\.txt/s, "the loss is reported twice");
  await lab.expectText("grade", "This was a rerun with draft.txt on every server");
  await lab.click("open-lab");
  assert.doesNotMatch(await lab.text("ledger-row-draft.txt"), /lost/, "the student's own run has changed");
}));

test("flags are hidden until the questions are answered", () => withLab(DESKTOP, exercise("certain-from-when/lab"), async (lab) => {
  await lab.expect("exercise", "data-step", "work");
  assert.equal(await lab.count(".flag"), 0);
  await lab.click("to-challenge", "moment-certain", "lock-certain", "moment-carried-out", "lock-carried-out");
  await lab.expect("grade", "data-passed", "false");
  await lab.click("open-lab");
  await lab.setSpeed("5×");
  await lab.click("play");
  await lab.locate(".flag");
}));
