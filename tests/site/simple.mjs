// What the tests of the front page and of the figure have in common.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import { require, until } from "./browser.mjs";

/** All items with `cargo xtask test --deep`, and otherwise the last ones. */
export const sample = (items, count) => (process.env.REPLICARIUM_DEEP ? items : items.slice(-count));

/** Waits until an element's text matches. */
export const says = (locator, pattern) =>
  until(async () => pattern.test(await locator.textContent()), `${locator} says ${pattern}`);

/** Waits until a caption has matched, even if another one has replaced it since. */
export async function hasSaid(locator, pattern) {
  let texts;
  const hasMatched = async () => {
    // An element that the page has just replaced is in no shadow tree.
    texts = await locator.evaluate((element) => [...(element.getRootNode().said?.[element.dataset.testid] ?? [])]);
    return texts.some((text) => pattern.test(text));
  };
  await until(hasMatched, `${locator} has said ${pattern}`).catch((error) => assert.fail(`${error.message}\n${texts?.join("\n")}`));
}

/** Runs axe-core on the final colours. The simulation stands still meanwhile, since it would start new transitions. */
export async function assertAccessible(page) {
  if (await page.evaluate(() => !globalThis.axe)) {
    await page.evaluate(`${readFileSync(require.resolve("axe-core/axe.min.js"), "utf8")}; undefined`);
  }
  const options = {
    runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"],
    rules: { "label-content-name-mismatch": { enabled: true } },
    resultTypes: ["violations"],
  };
  const findViolations = (options) => globalThis.probe.settled(async () => (await globalThis.axe.run(options)).violations);
  const violations = await page.evaluate(findViolations, options);
  assert.deepEqual(violations.flatMap(({ id, nodes }) => nodes.map(({ target }) => `${id}: ${target}`)), []);
}

/** The servers, controls and captions of a shadow host that are cut off by it, or that cover each other. */
export function misplaced(host) {
  return host.evaluate(async (element) => {
    await globalThis.probe.settled();
    const frame = element.getBoundingClientRect();
    const selector = ".server, .table-server, .table-extension button, .table-client, .client, .caption [data-testid], :is(.controls, .run-bar) :is(button, select, .button, .timeline), .toolbar :is(h1, button, a)";
    const parts = [...element.shadowRoot.querySelectorAll(selector)].filter((part) => part.getClientRects().length > 0);
    const name = (part) => part.dataset.testid ?? part.className;
    const isInside = (box, outer) =>
      box.left >= outer.left - 1 && box.right <= outer.right + 1 && box.top >= outer.top - 1 && box.bottom <= outer.bottom + 1;
    const isCut = (text) => text.scrollWidth > text.clientWidth || (!text.matches("button") && text.clientHeight > 2 * parseFloat(getComputedStyle(text).fontSize));
    const found = [...element.shadowRoot.querySelectorAll(".table-server > :is(b, .table-role, .table-kill)")].filter(isCut).map((text) => `${text.textContent} is cut short`);
    for (const [index, part] of parts.entries()) {
      const box = part.getBoundingClientRect();
      // The button of a round server hangs below it.
      const isRound = part.classList.contains("round");
      const button = part.querySelector(isRound ? ".stop" : "button");
      if (!isInside(box, frame) || (button && !isInside(button.getBoundingClientRect(), isRound ? frame : box))) {
        found.push(`${name(part)} is cut off`);
      }
      for (const other of parts.slice(0, index).filter((other) => !part.closest(".caption") || !other.closest(".caption"))) {
        const { left, right, top, bottom } = other.getBoundingClientRect();
        if (box.left < right - 1 && left < box.right - 1 && box.top < bottom - 1 && top < box.bottom - 1) {
          found.push(`${name(part)} covers ${name(other)}`);
        }
      }
    }
    return found;
  });
}

/** Follows a link of the site's header, in whichever menu it is at this width. */
export async function navigate(page, id) {
  const link = page.getByTestId(id);
  if (!(await link.isVisible())) {
    await page.locator(".site-header :is(nav, li)").filter({ has: link }).locator("> button:visible").click();
  }
  await link.click();
}

/** Taps an element once the last tap is too old to make this one a double tap. */
export async function tap(page, id) {
  await page.waitForFunction(() => performance.now() > (globalThis.lastTap ?? 0) + 500);
  await page.getByTestId(id).tap();
  await page.evaluate(() => (globalThis.lastTap = performance.now()));
}

/** Presses Tab until the element with this test id has the focus. */
export async function tabTo(page, id) {
  for (let presses = 0; presses < 80; presses++) {
    if (await page.getByTestId(id).evaluate((element) => globalThis.probe.idle().then(() => element.matches(":focus")))) {
      return;
    }
    await page.keyboard.press("Tab");
  }
  assert.fail(`Tab never reaches ${id}`);
}

/** Reaches a button of the table by keyboard: Tab enters the grid, and the arrow keys go through its rows. */
export async function arrowTo(page, id) {
  const has = (locator, selector) => locator.evaluate((element, wanted) => element.matches(wanted), selector);
  const target = page.getByTestId(id);
  for (const [key, locator] of [["Tab", page.getByRole("grid")], ["ArrowDown", page.getByRole("row").filter({ has: target })], ["ArrowRight", target]]) {
    for (let presses = 0; !(await has(locator, ":focus-within")); presses++) {
      assert.ok(presses < 80, `${key} never reaches ${id}`);
      await page.keyboard.press(key);
    }
    if (locator !== target) {
      await page.keyboard.press(key === "Tab" ? "Control+Home" : "Home");
    }
  }
}

/** Plays the front page at its highest speed. The guide and a narrow window hide the list of speeds. */
export async function speedUp(page) {
  await page.getByTestId("speed").selectOption("Fast", { force: true });
  await page.locator("#placeholder").waitFor({ state: "detached" });
}

/** Stores a file from the computer on the front page, through the dialog for a new file. */
export async function chooseFile(page, file) {
  await page.getByTestId("write").click();
  await page.getByTestId("picture").setInputFiles(file);
  await page.getByTestId("picture").waitFor({ state: "detached" });
}
