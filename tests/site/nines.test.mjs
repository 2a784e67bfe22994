// The durability calculator, as a page and as a figure. Its numbers are tested in crates/durability.

import assert from "node:assert/strict";
import { test } from "node:test";

import { article, close, requested, site } from "./article.mjs";
import { dist, folder, serve, visit } from "./browser.mjs";
import { assertAccessible } from "./simple.mjs";

const shows = (page, id, text) => page.getByTestId(id).filter({ hasText: text }).waitFor();
const press = (page, name) => page.getByRole("button", { name }).click();
const choose = (page, name, value) => page.locator(`select#${name}`).selectOption(value);

/** The texts of the chart that cover another, or that it cuts off. */
const illegible = (page) => page.locator(".chart:has(svg)").evaluate((chart) => {
  const frame = chart.getBoundingClientRect();
  const boxes = [...chart.querySelectorAll("text")].map((text) => Object.assign(text.getBoundingClientRect(), { text: text.textContent }));
  const overlap = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  return boxes.filter((box) => box.left < frame.left || box.right > frame.right || boxes.some((other) => overlap(box, other))).map(({ text }) => text);
});

test("below a sub-path, the page follows its inputs, finds a design for a goal, and keeps both in its address", async () => {
  const host = await serve({ "/some/path/": folder(dist) });
  const page = await visit(`${host.origin}/some/path/nines/index.html`, { width: 390, height: 844 });
  await shows(page, "sentence", /^6 nines:/);
  await page.locator("[data-testid=any-loss][aria-busy=false]").waitFor();
  await page.locator(".chart svg").waitFor();
  assert.deepEqual(await page.locator(".design .label").allTextContents(), ["1 copy", "2 copies", "3 copies"]);
  await choose(page, "burst", "none");
  await shows(page, "sentence", /^10 nines:/);
  await choose(page, "goal", "11 nines");
  await press(page, /^Use \d+ \+ \d+$/);
  await page.reload();
  await shows(page, "sentence", /^11 nines:/);
  await page.getByRole("row", { name: /^6 \+ 3 1\.50×/ }).waitFor();
  assert.deepEqual(await illegible(page), []);
  await assertAccessible(page);

  await choose(page, "repair", "Other…");
  await page.keyboard.type("<b>soon</b>");
  await shows(page, "sentence", '"<b>soon</b>" is not valid');
  assert.equal(await page.locator(".chart").count(), 0);
  await page.evaluate(() => (location.hash = "onclick=1"));
  await shows(page, "sentence", "onclick: there is no such input");
  await press(page, "Share");
  assert.match(await page.getByLabel("A figure for").inputValue(), /some\/path\/nines\/nines\.js.*\n<replicarium-nines>/);
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await press(page, "Copy the link");
  await page.getByText("Copied.").waitFor();
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), page.url());
  await press(page, "Close");
  await press(page, "Reset the inputs");
  await page.emulateMedia({ colorScheme: "dark" });
  await press(page, "Availability");
  await page.getByRole("columnheader", { name: "Downtime a year" }).waitFor();
  await assertAccessible(page);
  await close(page);
});

test("a figure works under the documented policy, and downloads the simulator only to show a loss", async () => {
  const script = `<script type="module" src="${site.origin}/nines/nines.js"></script>`;
  const options = { width: 700, reducedMotion: "reduce", alsoAllowed: `worker-src blob: ${site.origin}` };
  const page = await article(`${script}<replicarium-nines redundancy="4 + 2"></replicarium-nines>`, options);
  await shows(page, "sentence", /^4 nines:/);
  const figure = page.locator("replicarium-nines");
  assert.equal((await figure.boundingBox()).height, 450);
  assert.deepEqual(await illegible(page), []);
  await figure.evaluate((element) => element.setAttribute("burst", "none"));
  await shows(page, "sentence", /^[89] nines:/);
  assert.deepEqual(requested.filter((path) => path.startsWith("figure/program")), []);

  await press(page, "Show me a loss");
  await shows(page, "caption", "stored as 6 shards");
  await page.locator("replicarium-figure").evaluate((element) => (element.step = 99));
  await shows(page, "caption", "The photo is lost.");
  await figure.evaluate((element) => element.setAttribute("redundancy", "17 + 3"));
  await shows(page, "caption", "stored as 20 shards");
  await close(page);
});
