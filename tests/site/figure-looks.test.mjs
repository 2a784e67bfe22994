// The size, theme and variables of a figure, and its saved pictures.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { article, close, events, figure } from "./article.mjs";
import { until } from "./browser.mjs";
import { assertAccessible, misplaced } from "./simple.mjs";

const styleOf = (locator, name) => locator.evaluate((element, name) => getComputedStyle(element).getPropertyValue(name), name);

/** Pauses a figure at a moment with a message of this colour on its canvas. */
async function pauseAtMessage(page, colour) {
  const hasColour = (canvas, colour) => {
    const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext("2d");
    copy.drawImage(canvas, 0, 0);
    const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
    return data.some((_, at) => at % 4 === 0 && [...colour, 255].every((channel, index) => data[at + index] === channel));
  };
  const isShown = () => page.locator("canvas").evaluate(hasColour, colour);
  for (let step = 1; step < 200; step++) {
    await page.getByTestId("timeline").fill(String(step));
    await page.evaluate(() => globalThis.probe.idle());
    if (await isShown()) {
      return (colour) => page.locator("canvas").evaluate(hasColour, colour);
    }
  }
  assert.fail(`no message has the colour ${colour}`);
}

test("height resizes a figure without starting it again, and an unknown attribute only warns", async () => {
  const page = await article(figure('scenario="chain" height="520" autoplya="false"'));
  const element = page.locator("replicarium-figure");
  await page.getByTestId("server-S5").waitFor();
  assert.match(page.complaints.pop(), /unknown attribute .autoplya.\. Did you mean .autoplay/);
  assert.equal(await styleOf(element, "height"), "520px");
  await element.evaluate((self) => self.setAttribute("height", "25rem"));
  assert.equal(await styleOf(element, "height"), "400px");
  assert.deepEqual(await misplaced(element), []);
  assert.equal((await events(page, "ready")).length, 1);
  await close(page);
});

test("the theme follows the page and its theme switch, whatever the system prefers", async () => {
  const css = ".night { background: oklch(20% 0.02 250) } .scheme { color-scheme: dark } .card main { background: white }";
  const page = await article(figure('scenario="chain"'), { css });
  await page.emulateMedia({ colorScheme: "dark" });
  for (const [className, scheme] of [["", "light"], ["night", "dark"], ["night card", "light"], ["scheme", "dark"], ["", "light"]]) {
    await page.locator("html").evaluate((html, className) => Object.assign(html, { className }).className, className);
    await until(async () => (await styleOf(page.locator(".player"), "color-scheme")) === scheme, `"${className}" is ${scheme}`);
  }
  assert.equal((await events(page, "ready")).length, 1);
  await close(page);
});

test("variables restyle the cards and the canvas, and the saved pictures show them with the caption", async () => {
  const css = `main { --replicarium-background: #201030; --replicarium-file-1: light-dark(red, #ff00fe); --replicarium-font: serif; --replicarium-radius: 0 }
    .other { --replicarium-file-1: #00ff01 }`;
  const page = await article(figure('scenario="first-look" autoplay="false" caption="Mine <&>" buttons="kill timeline save"'), { css });
  const [element, card] = [page.locator("replicarium-figure"), page.getByTestId("server-S1")];
  const looks = await Promise.all(["background-color", "font-family", "border-radius", "color-scheme"].map((name) => styleOf(card, name)));
  assert.deepEqual(looks, ["rgb(32, 16, 48)", "serif", "0px", "dark"]);
  const shows = await pauseAtMessage(page, [255, 0, 254]);
  await page.locator("main").evaluate((main) => main.classList.add("other"));
  await until(() => shows([0, 255, 1]), "the paused canvas has the new colour");

  const saved = await element.evaluate(async (self) => {
    const [svg, png] = [await self.toSVG(), await self.toPNG()];
    const [text, bitmap] = [await svg.text(), await createImageBitmap(png)];
    const context = new OffscreenCanvas(1, 1).getContext("2d");
    context.drawImage(bitmap, 0, 0);
    return { types: [svg.type, png.type], text, width: bitmap.width, corner: [...context.getImageData(0, 0, 1, 1).data] };
  });
  assert.deepEqual([saved.types, saved.corner], [["image/svg+xml", "image/png"], [32, 16, 48, 255]]);
  assert.equal(saved.width, 2 * /width="(\d+)"/.exec(saved.text)[1]);
  assert.match(saved.text, />Mine &lt;&amp;&gt;</);
  assert.match(saved.text, /class="messages".*fill="#00ff01"/);
  assert.doesNotMatch(saved.text, /Kill|var\(|color\(|rgba?\(|foreignObject/);

  await page.getByTestId("save").click();
  await assertAccessible(page);
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("save-svg").click()]);
  assert.equal(download.suggestedFilename(), "first-look.svg");
  assert.match(readFileSync(await download.path(), "utf8"), />Mine &lt;/);
  await close(page);
});

test("Raft fits a phone, and the quorum's controls fit every width", async () => {
  const buttons = 'buttons="crash timeout drop split write read settings play timeline replay open"';
  const page = await article(["raft-election", "quorum-overlap"].map((slug) => figure(`scenario="${slug}" ${buttons} autoplay="false"`)).join(""));
  const [raft, quorum] = await page.locator("replicarium-figure").all();
  await quorum.getByTestId("server-S1").waitFor();
  for (const width of [358, 390, 540, 608, 640, 700]) {
    await page.setViewportSize({ width, height: 900 });
    for (const one of [raft, quorum]) {
      assert.deepEqual(await misplaced(one), [], `at ${width}`);
      assert.ok((await one.getByTestId("timeline").boundingBox()).width >= 64, `the timeline at ${width}`);
    }
  }
  await close(page);

  const phone = await article(figure('scenario="raft-election" autoplay="false"'), { width: 390, css: "main { margin: 0 16px }" });
  await phone.getByTestId("log-S5").waitFor();
  assert.deepEqual(await misplaced(phone.locator("replicarium-figure")), []);
  const stage = await phone.getByTestId("stage").boundingBox();
  const boxes = (selector) => phone.locator(selector).evaluateAll((all) => all.map((one) => ({ ...one.getBoundingClientRect().toJSON(), owner: one.closest(".server")?.dataset.server })));
  const [circles, parts] = [await boxes(".server"), await boxes(".server-button, .client, .raft-logs")];
  assert.ok(circles.every(({ width }) => width >= 44), "a circle is big enough to tap");
  for (const [index, part] of parts.entries()) {
    assert.ok(part.left >= stage.x - 1 && part.right <= stage.x + stage.width + 1 && part.top >= stage.y - 1 && part.bottom <= stage.y + stage.height + 1, JSON.stringify(part));
    const others = [...parts.slice(0, index), ...circles.filter(({ owner }) => owner !== part.owner)];
    assert.deepEqual(others.filter((other) => part.left < other.right - 1 && other.left < part.right - 1 && part.top < other.bottom - 1 && other.top < part.bottom - 1), []);
  }
  await close(phone);
});
