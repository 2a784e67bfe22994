// A saved picture in Firefox and WebKit. Each engine measures clipped text in its own way.

import assert from "node:assert/strict";
import { test } from "node:test";

import { firefox, until, webkit } from "./drivers.mjs";
import { byId, open } from "./page.mjs";

/** Runs in the page. Keeps the text of the next download, and saves no file. */
function keepDownload() {
  addEventListener("replicarium-download", async ({ detail }) => (globalThis.front.saved = await detail.text()));
  addEventListener("click", (event) => event.target.download && event.preventDefault());
}

/** Runs in the page. */
function fill(selector, value) {
  globalThis.front.root.querySelector(selector).value = value;
}

for (const [name, launch] of [["Firefox", firefox], ["WebKit", webkit]]) {
  test(`${name}: a saved picture cuts a long text where its cell does`, async (context) => {
    const browser = await launch(context);
    const page = await open(browser);
    await page.click(byId("write"));
    await page.says("textarea:focus", /^/);
    await browser.evaluate(fill, byId("file-text"), "Shopping list for the long weekend by the sea");
    await page.click(byId("file-write"));
    await page.says(byId("tally-todo.txt"), /3 copies/);
    await browser.evaluate(keepDownload);
    await page.click(byId("share"));
    // The dialog can grow until its scenario file is ready.
    await page.says(`${byId("share-file")}:enabled`, /^/);
    await page.click(byId("save-svg"));
    const svg = await until(() => browser.evaluate(() => globalThis.front.saved), () => "the picture is saved");
    assert.match(svg, />Shopping list[^<]*…</);
    assert.doesNotMatch(svg, /sea</);
  });
}
