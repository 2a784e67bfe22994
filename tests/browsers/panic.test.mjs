// The dialog after a panic in Firefox and WebKit. `tests/site/panic.test.mjs` tests what its buttons do, in Chrome.

import assert from "node:assert/strict";
import { test } from "node:test";

import { firefox, until, webkit } from "./drivers.mjs";
import { open } from "./page.mjs";

/** Runs in the page. Yew panics when it can't insert a node. */
function panic() {
  Node.prototype.insertBefore = () => {
    throw new Error("broken for the test");
  };
  globalThis.front.root.querySelector("[data-testid=button-S1]").click();
}

/** Runs in the page. The labels of the dialog's buttons that a click would reach, once there is a dialog. */
function reachableButtons() {
  const message = document.querySelector("#panic-dialog [data-testid=panic]")?.shadowRoot;
  const isReachable = (button) => {
    const { x, y, width, height } = button.getBoundingClientRect();
    return message.elementFromPoint(x + width / 2, y + height / 2) === button;
  };
  return message && [...message.querySelectorAll("button")].filter(isReachable).map((button) => button.textContent);
}

for (const [name, launch] of [["Firefox", firefox], ["WebKit", webkit]]) {
  test(`${name}: the buttons after a panic are in sight`, async (context) => {
    const browser = await launch(context);
    await open(browser);
    await browser.evaluate(panic);
    const buttons = await until(() => browser.evaluate(reachableButtons), () => "the dialog opens");
    assert.deepEqual(buttons, ["Reload", "Start over"]);
  });
}
