// Stories in the gallery and in figures. The truth of each step is tested in crates/player.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { article, close, events, figure, site } from "./article.mjs";
import { until, visit } from "./browser.mjs";
import { assertAccessible, says } from "./simple.mjs";

const STORY = /```toml\n(.*?)```/s.exec(readFileSync(new URL("../../docs/demos/stories.md", import.meta.url), "utf8"))[1];
const toml = (text) => `<script type="application/toml">${text}</script>`;
const atStep = (page, step) => page.locator(`[data-testid=story][data-step="${step}"][data-moving=false]`).waitFor();

test("an example is told in steps, by button and by key, and ends with a variation and the next example", async () => {
  for (const size of [{ width: 1366, height: 768 }, { width: 390, height: 844 }]) {
    const page = await visit(`${site.origin}/#/example/raft-figure-8`, size);
    await atStep(page, 1);
    const next = page.getByTestId("step-next");
    const place = await next.boundingBox();
    const count = Number((await page.getByTestId("step-count").textContent()).split(" ").at(-1));
    await next.click();
    await atStep(page, 2);
    await page.keyboard.press("ArrowLeft");
    await atStep(page, 1);
    await page.emulateMedia({ reducedMotion: "reduce" });
    const captions = [];
    for (let step = 2; step <= count; step++) {
      await page.keyboard.press("ArrowRight");
      await atStep(page, step);
      captions.push(await page.getByTestId("caption").textContent());
    }
    assert.match(captions.join("\n"), /on a majority, but not committed/);
    assert.deepEqual(await next.boundingBox(), place);
    await page.getByTestId("try").waitFor();
    await assertAccessible(page);

    await page.getByTestId("offer-variation").click();
    await page.getByTestId("to-story").click();
    await atStep(page, count);
    await page.getByTestId("offer-example").click();
    await atStep(page, 1);
    assert.match(page.url(), /#\/example\/raft-disruptive$/);
    await close(page);
  }
});

test("an action hands the run to the narrator, and one click returns to the step", async () => {
  const page = await article(figure("", toml(STORY)));
  await atStep(page, 1);
  await page.getByRole("button", { name: "Kill S3" }).click();
  await page.locator("[data-testid=server-S3][data-status=killed]").waitFor();
  await page.getByRole("button", { name: "Back to the story" }).click();
  await says(page.getByTestId("caption"), /^Three servers have a copy/);
  assert.equal(await page.getByTestId("server-S3").getAttribute("data-status"), "up");
  await page.getByTestId("play-all").click();
  await atStep(page, 3);
  assert.deepEqual((await events(page, "step")).map(({ step }) => step), [1, 1, 2, 3]);
  await close(page);
});

test("a page drives a story with the attribute, the property and the methods", async () => {
  const page = await article(figure('step="2" buttons="none"', toml(STORY)));
  const [element, caption] = [page.locator("replicarium-figure"), page.getByTestId("caption")];
  await says(caption, /^S1 dies/);
  assert.equal(await element.evaluate((figure) => [figure.next(), figure.step][1]), 3);
  await says(caption, /^S2 takes over/);
  await element.evaluate((figure) => figure.back());
  await says(caption, /^S1 dies/);
  await element.evaluate((figure) => figure.setAttribute("step", "1"));
  await says(caption, /^Three servers/);
  await element.evaluate((figure) => Object.assign(figure, { step: 9 }));
  await says(caption, /^S2 takes over/);
  assert.equal(await element.evaluate((figure) => figure.step), 3);
  assert.deepEqual((await events(page, "step")).map(({ step, steps }) => `${step}/${steps}`), ["2/3", "3/3", "2/3", "1/3", "3/3"]);
  assert.equal((await events(page, "ready")).length, 1);
  await close(page);
});

test("a story that loops starts over", async () => {
  const page = await article(figure('loop step="3"', toml(STORY)));
  await until(async () => (await events(page, "step")).some(({ step }) => step === 1), "it is back at the first step");
  await close(page);
});

test("a false story, or a step of a run without steps, is reported to the author", async () => {
  const page = await article(figure("", toml(STORY.replace('primary = "S2"', 'primary = "S3"'))) + figure('scenario="chain" seed="7" step="1"'));
  await says(page.getByRole("alert").first(), /Step 3 of the story does not hold.*should be S3/);
  await says(page.getByRole("alert").last(), /This run has no steps/);
  assert.deepEqual(await events(page, "ready"), []);
  await close(page);
});
