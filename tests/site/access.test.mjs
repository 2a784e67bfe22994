// What axe-core can't see: keys, speech and a zoom of 400 %. free-play.test.mjs has the front page's grid.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, withLab } from "./lab.mjs";
import { says } from "./simple.mjs";

test("at 400 % a lesson keeps its table, whose cells the arrow keys reach", () =>
  withLab({ width: 320, height: 256, mobile: false }, "#/course/redundancy", async ({ page }) => {
    const grid = page.getByRole("grid");
    assert.ok((await page.getByTestId("stage").boundingBox()).height >= 150);
    await grid.locator("[tabindex='0']").focus();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Home");
    await says(grid.locator("[role=rowheader]:focus"), /stored on S1/);
  }));

test("each move of a lesson's task is spoken", () =>
  withLab(DESKTOP, "#/course/one-copy", async ({ page }) => {
    await page.emulateMedia({ reducedMotion: "reduce" });
    const press = (name) => page.getByTestId("step-body").getByRole("button", { name }).click();
    await page.getByRole("radio", { name: "gone for good" }).check();
    for (const name of ["Find out", "Restart S1", "Read the draft", "Continue"]) {
      await press(name);
    }
    await page.getByRole("radio", { name: "Only after" }).check();
    for (const name of ["Check my answer", "Try it yourself", "Crash S1"]) {
      await press(name);
    }
    await says(page.locator("[data-testid=task-status][aria-live=polite]"), /^Not solved yet\. S1 has stopped, but its disk still has the draft\./);
  }));

test("the lab's one-letter shortcuts can be turned off", () =>
  withLab(DESKTOP, "?lab", async (lab) => {
    const { keyboard } = lab.page;
    await keyboard.press("a");
    await lab.find("server-S4");
    await keyboard.press("?");
    await lab.click("character-shortcuts");
    await keyboard.press("Escape");
    await lab.until(() => !document.querySelector("dialog[open]"), "the help is closed");
    await keyboard.press("a");
    assert.equal(await lab.count("[data-testid=server-S5]"), 0);
  }));
