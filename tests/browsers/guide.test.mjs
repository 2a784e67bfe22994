// The guide's six steps in Firefox and WebKit, with real pointer clicks. `tests/site/guide.test.mjs` takes them in Chrome.

import assert from "node:assert/strict";
import { test } from "node:test";

import { firefox, webkit } from "./drivers.mjs";
import { attach, byId, open } from "./page.mjs";

/** Runs in the page. In every frame, records the table's controls that have moved although it has the same cells. */
function watchLayout() {
  const { root } = globalThis.front;
  const faults = (globalThis.front.layoutFaults = new Set());
  const places = new WeakMap();
  // On a slow machine, Yew draws a new row over several frames. Each of these follows from the number of rows and columns alone.
  const size = () => {
    const { style } = root.querySelector(".table");
    const counts = [".table-place", ".table-warnings.unseen"].map((selector) => root.querySelectorAll(selector).length);
    return [...counts, style.getPropertyValue("--files"), style.getPropertyValue("--servers")].join();
  };
  const check = () => {
    const cells = size();
    for (const control of root.querySelectorAll(".table button[data-testid], .table-add")) {
      const { x, y } = control.getBoundingClientRect();
      const first = places.get(control);
      if (first?.cells !== cells) {
        places.set(control, { x, y, cells });
      } else if (Math.hypot(x - first.x, y - first.y) > 1) {
        faults.add(`${control.dataset.testid} moved by ${Math.round(x - first.x)}, ${Math.round(y - first.y)}`);
      }
    }
    const trials = root.querySelector(".table-trials")?.getBoundingClientRect();
    if (trials && trials.bottom > root.querySelector(".table-head").getBoundingClientRect().top) {
      faults.add("the list of trials covers the servers");
    }
    requestAnimationFrame(check);
  };
  check();
}

/** Runs in the page. The guide hides the list of speeds. */
function speedUp() {
  const speed = globalThis.front.root.querySelector("[data-testid=speed]");
  speed.selectedIndex = [...speed.options].findIndex((option) => option.text === "Fast");
  speed.dispatchEvent(new Event("change", { bubbles: true }));
}

/** Runs in the page. */
function underlineOf(selector) {
  const style = getComputedStyle(globalThis.front.root.querySelector(selector));
  return `${style.textDecorationLine} ${style.textDecorationStyle}`;
}

async function assertStill(browser) {
  assert.deepEqual(await browser.evaluate(() => [...globalThis.front.layoutFaults]), []);
}

async function takeGuide(browser, page) {
  const accept = async (...labels) => {
    for (const label of labels) {
      await page.says(byId("offer"), label);
      await assertStill(browser);
      await page.click(byId("offer"));
    }
  };
  await browser.evaluate(speedUp);
  await page.says(byId("caption"), /^Kill S1/);
  await browser.evaluate(watchLayout);
  await page.click(byId("button-S1"));
  await page.hasSaid(/^draft.txt is lost/);
  await accept(/^Undo, and save it/, /^Copy it to S2/, /^Kill S1 again/);
  await page.says(byId("suggestion"), /Now replace S1/);
  await page.says(byId("server-S2"), /primary/);
  assert.equal(await browser.evaluate(underlineOf, ".term"), "underline dotted");
  assert.equal(await browser.evaluate(underlineOf, ".table-name b"), "underline dotted");
  await page.click(byId("write"));
  await page.click(byId("file-write"));
  await page.says(byId("tally-todo.txt"), /2 copies/);
  await accept(/^Add a server/, /^Write twice/, /^Back up/, /^Delete/, /^Restore/);
  await page.says(byId("guide-step"), /^6 of 6/);
  await page.click(byId("more-draft.txt"));
  await page.says(byId("tally-draft.txt"), /^\W*3 copies/);
  await accept(/^Try every pair/);
  await page.says(byId("caption"), /^Every file survives/);
  await assertStill(browser);
  await page.assertNoErrors();
}

async function takeWebsiteGuide(browser, page) {
  await page.says(byId("mark-S2"), /single point of failure/);
  await browser.evaluate(speedUp);
  await browser.evaluate(watchLayout);
  const offers = "Kill S2|Next: Failover|Add a standby|Kill S2|Next: More visitors|Share the load|Next: Kill S3|Try 3 instances|Kill S3";
  for (const label of [...offers.split("|"), "Next: Consistency", "Change notes.txt", "Read from the primary", "Next: Your turn"]) {
    await page.says(byId("offer"), new RegExp(`^${label}`));
    await page.click(byId("offer"));
  }
  await page.says(byId("caption"), /^Goal/);
  await page.click(byId("more-website"));
  await page.click(byId("more-notes.txt"));
  await page.click(byId("offer"));
  await page.says(byId("caption"), /^Solved/);
  await assertStill(browser);
  await page.assertNoErrors();
}

async function killInLab(browser, lab) {
  await lab.says(byId("tally-draft.txt"), /3 copies/);
  await browser.evaluate(watchLayout);
  await lab.click(byId("button-S4"));
  await lab.says(byId("server-S4"), /killed/);
  await assertStill(browser);
  await lab.assertNoErrors();
}

for (const [name, launch] of [["Firefox", firefox], ["WebKit", webkit]]) {
  test(`${name}: the table stays still through the six steps, and in the lab`, async (context) => {
    const browser = await launch(context);
    const page = await open(browser);
    await takeGuide(browser, page);
    await page.click("[data-testid=site-lab]");
    await killInLab(browser, await attach(browser, "lab"));
  });

  test(`${name}: the table stays still through the website's guide`, async (context) => {
    const browser = await launch(context);
    await takeWebsiteGuide(browser, await open(browser, "#/website"));
  });
}
