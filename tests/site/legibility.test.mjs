// No text of a story is covered or cut off.

import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";

import { article, close, figure, site } from "./article.mjs";
import { visit } from "./browser.mjs";
import { illegible } from "./legibility.mjs";

const SCENARIOS = new URL("../../scenarios/", import.meta.url);
const textOf = (slug) => readFileSync(new URL(`${slug}.toml`, SCENARIOS), "utf8");
const titleOf = (slug) => /^title = "(.*)"$/m.exec(textOf(slug))[1];
const stepsOf = (slug) => textOf(slug).split("\n[[step]]").length - 1;
const SLUGS = readdirSync(SCENARIOS).filter((name) => name.endsWith(".toml")).map((name) => name.replace(".toml", ""));

async function faultsAt(page, step) {
  await page.locator(`[data-testid=story][data-step="${step}"][data-moving=false]`).waitFor();
  await page.getByTestId(/^server-/).first().waitFor();
  await page.evaluate(() => globalThis.probe.settled());
  return page.locator(".player").evaluate(illegible);
}

async function assertLegible(slugs, width, height) {
  const page = await article("", { width, height, reducedMotion: "reduce" });
  const faults = [];
  for (const slug of slugs.filter(stepsOf)) {
    await page.locator("main").evaluate((main, html) => (main.innerHTML = html), figure(`scenario="${slug}" step="1" height="${height}"`));
    for (let step = 1; step <= stepsOf(slug); step++) {
      await page.locator("replicarium-figure").evaluate((element, step) => (element.step = step), step);
      faults.push(...(await faultsAt(page, step)).map((fault) => `${slug} step ${step}: ${fault}`));
    }
  }
  assert.deepEqual(faults, []);
  await close(page);
}

test("the most crowded stories are legible in a figure of the usual size", () =>
  assertLegible(["raft-figure-8", "raft-split-vote", "skewed-lease"], 700, 450));

for (const [width, height] of [[700, 450], [1366, 680], [390, 720]]) {
  test(`every step of every story is legible at ${width}×${height}`, () => assertLegible(SLUGS, width, height));
}

test("every step of every story is legible on its own page on a phone", async () => {
  const page = await visit("about:blank", { width: 390, height: 664 });
  await page.emulateMedia({ reducedMotion: "reduce" });
  const faults = [];
  for (const slug of SLUGS.filter(stepsOf)) {
    await page.goto(`${site.origin}/#/example/${slug}`);
    await page.getByRole("heading", { level: 1, name: titleOf(slug), exact: true }).waitFor();
    for (let step = 1; step <= stepsOf(slug); step++) {
      faults.push(...(await faultsAt(page, step)).map((fault) => `${slug} step ${step}: ${fault}`));
      await page.getByTestId("step-next").dispatchEvent("click");
    }
  }
  assert.deepEqual(faults, []);
  await close(page);
});

test("long names of zones are whole, and the check finds one that is cut off or covered", async () => {
  const toml = `version = 2\ncluster.zones = ["Basement", "WAREHOUSE"]\nstep = [{ text = "Two zones.", time = "0 s" }]`;
  const page = await article(figure("", `<script type="application/toml">${toml}</script>`), { width: 700 });
  assert.deepEqual(await faultsAt(page, 1), []);
  const name = page.locator(".zone-name", { hasText: "Basement" });
  await name.evaluate((element) => Object.assign(element.style, { width: "40px", translate: "0 24px" }).length);
  assert.match((await faultsAt(page, 1)).join("\n"), /“Basement” is cut off.*\n“Basement” overlaps server-S1/);
  await close(page);
});
