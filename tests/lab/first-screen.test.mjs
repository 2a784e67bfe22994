// What the lab shows before anyone asks for more, and its menus.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, PHONE, withDefaultView, withLab } from "../site/lab.mjs";
import { pause } from "./actions.mjs";

/** A term that opens its definition is a part of the text. */
function controlsAroundTable() {
  const all = [...document.querySelectorAll("button, a[href], select, input, summary")];
  return all.filter((one) => one.checkVisibility() && one.offsetWidth > 2 && !one.closest(".table-box, .term-word")).map((one) => one.dataset.testid);
}

test("the lab opens with few controls, and Show details brings the instruments", () => withLab(withDefaultView(DESKTOP), "?lab", async (lab) => {
  await lab.find("table");
  const controls = await lab.measure(controlsAroundTable);
  assert.ok(controls.length <= 25, controls.join(", "));
  assert.doesNotMatch(await lab.textAt("body"), /\b(seed|epoch|event|stage|space-time|history|partition|command|policy|chaos)\b/i);
  assert.doesNotMatch(await lab.textAt("body"), /\b(scenario|acks?|behind|in memory|bytes)\b/i);
  assert.equal(await lab.count("[data-testid=warnings].unseen"), 1, "the rows say what is at risk");
  assert.equal((await lab.textAt("main")).match(/\bkill (S\d|a server)/gi).length, 1, "it makes one request");
  await lab.expectText("copy-S1-notes.txt", "Meet at 7");
  await lab.click("details-toggle");
  const more = await lab.measure(controlsAroundTable);
  assert.deepEqual(["view-stage", "view-spacetime", "partition-open", "command-open", "chaos-open", "stop"].filter((id) => !more.includes(id)), []);
}));

/** The controls in the window that something else covers. */
function coveredControls() {
  const isCovered = (control) => {
    const { x, y, width, height } = control.getBoundingClientRect();
    return !control.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  };
  return [...document.querySelectorAll("#app :is(button, select)")].filter((one) => one.checkVisibility() && isCovered(one)).map((one) => one.textContent);
}

test("on a phone, every row of the table is in sight, and nothing covers a control", () => withLab(withDefaultView(PHONE), "?lab", async (lab) => {
  await lab.find("table");
  const top = (selector) => document.querySelector(selector).getBoundingClientRect().top;
  const lastRowEnds = await lab.measure(() => document.querySelector(".table-rows").getBoundingClientRect().bottom);
  assert.ok(lastRowEnds <= (await lab.measure(top, ".page > footer")));
  assert.deepEqual(await lab.measure(coveredControls), []);
}));

test("a server's menu closes with a click elsewhere, and Escape closes the settings after a change", () => withLab(DESKTOP, "?lab", async (lab) => {
  await pause(lab);
  await lab.click("server-S1");
  await lab.find("popover");
  await lab.click("tab-client");
  await lab.expectNone("[data-testid=popover]");
  await lab.click("policy-open");
  await lab.clickAt("[data-testid=set-protocol-acks] [role=radio][aria-checked=false]");
  await lab.click("policy-now");
  await lab.press("Escape");
  await lab.expectNone(".drawer");
}));
