// <replicarium-figure> in a page of another origin, under the content security policy that docs/demos/figure.md gives.

import assert from "node:assert/strict";
import { test } from "node:test";

import { article, close, events, figure, linkOf, requested, site } from "./article.mjs";
import { serve, throttle, until, visit } from "./browser.mjs";
import { assertAccessible, hasSaid, misplaced, sample, says, tabTo } from "./simple.mjs";

/** Whether a figure's time moves within some frames. */
async function moves(locator) {
  const before = await linkOf(locator);
  await locator.evaluate(async () => {
    for (let frame = 0; frame < 20; frame++) {
      await new Promise(requestAnimationFrame);
    }
  });
  return before !== (await linkOf(locator));
}

test("one script and one element make a figure that works by mouse and keyboard, and reports events", async () => {
  const page = await article(figure('scenario="three-copies"'), { css: "button, p, div { display: none }" });
  await page.getByRole("button", { name: "Kill S1" }).click();
  await hasSaid(page.getByTestId("caption"), /draft.txt is lost/);
  await assertAccessible(page);
  await tabTo(page, "replay");
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Kill S1" }).waitFor();
  assert.equal((await events(page, "ready")).length, 1);
  assert.deepEqual((await events(page, "action")).map(({ action, server }) => [action, server]), [["kill", "S1"], ["replay", undefined]]);
  assert.ok((await events(page, "caption")).some(({ topic, text }) => topic === "failure" && text.startsWith("S1 is gone")));
  await until(async () => (await events(page, "end")).length > 0, "the run ends");

  await page.getByRole("button", { name: "Kill S2" }).click();
  const [lab] = await Promise.all([page.context().waitForEvent("page"), page.getByTestId("open-lab").click()]);
  await throttle(lab);
  await lab.locator("[data-testid=server-S2][data-status=killed]").waitFor();
  await close(page);
});

test("ten figures share one download, run only on screen, and leave keys and scrolling to the page", async () => {
  requested.length = 0;
  const page = await article(figure('scenario="at-work"').repeat(10));
  await until(async () => (await events(page, "ready")).length === 10, "all are ready");
  assert.deepEqual(requested, [...new Set(requested)]);
  const [first, last] = [page.locator("replicarium-figure").first(), page.locator("replicarium-figure").last()];
  await until(() => moves(first), "the first one runs");
  assert.equal(await moves(last), false);
  assert.equal(await page.evaluate(() => document.activeElement.tagName), "BODY");

  const scrolls = async (act) => {
    const before = await page.evaluate(() => scrollY);
    await act();
    await until(async () => (await page.evaluate(() => scrollY)) > before, "the page scrolls");
  };
  await page.mouse.click(400, 100);
  await scrolls(() => page.mouse.wheel(0, 60));
  await scrolls(() => page.keyboard.press("Space"));
  await scrolls(() => page.keyboard.press("End"));
  // On a slow machine, the scrolling that Space began can cut that of End short.
  await until(() => page.keyboard.press("End").then(() => moves(last)), "the last one runs");
  assert.equal(await moves(first), false);

  await page.locator("replicarium-figure").evaluateAll((figures) => figures.forEach((one) => one.remove()));
  assert.equal(await page.evaluate(() => globalThis.probe.idle().then(globalThis.probe.awaitsFrame)), false, "a removed figure still runs");
  await close(page);
});

test("the whole cluster is in sight at every size from 340×400 up", async () => {
  const scenarios = ["three-copies", "chain", "active-standby", "split-brain", "zone-outage-repair", "three-coordinators"];
  const page = await article(scenarios.map((slug) => figure(`scenario="${slug}" autoplay="false"`)).join(""), { width: 1300 });
  await until(async () => (await events(page, "ready")).length === scenarios.length, "all are ready");
  const figures = await page.locator("replicarium-figure").all();
  for (let added = 0; added < 5; added++) {
    await figures[0].getByTestId("add").click();
  }
  for (const [width, height] of [[340, 400], [340, 700], [500, 400], [700, 450], [1200, 400], [1200, 900]]) {
    const resize = (all, size) => all.forEach(({ style }) => Object.assign(style, size));
    await page.locator("replicarium-figure").evaluateAll(resize, { width: `${width}px`, height: `${height}px` });
    for (const [index, one] of figures.entries()) {
      assert.deepEqual(await misplaced(one), [], `${scenarios[index]} at ${width}×${height}`);
    }
  }
  assert.deepEqual(await Promise.all(figures.map((one) => one.locator(".server").count())), [8, 5, 2, 3, 9, 3]);
  await close(page);
});

test("attributes choose buttons, caption, autoplay and theme, and a change takes effect", async () => {
  const toml = '<script type="application/toml">version = 2\nfiles = [{ name = "<i>.txt", text = "x" }]</script>';
  const page = await article(figure('buttons="crash read" caption="<b>Mine</b>" autoplay="false" theme="dark"', toml));
  const element = page.locator("replicarium-figure");
  await says(page.getByTestId("caption"), /^<b>Mine<\/b>$/);
  assert.deepEqual(await page.getByRole("button").allTextContents(), ["Crash", "Crash", "Crash", "Read the file"]);
  await says(page.getByTestId("server-S2"), /<i>.txt/);
  assert.equal(await page.locator(".player").evaluate((player) => getComputedStyle(player).colorScheme), "dark");
  assert.equal(await moves(element), false);
  await assertAccessible(page);

  await page.getByRole("button", { name: "Crash S2" }).click();
  await element.evaluate((self) => {
    const link = self.currentLink();
    self.replaceChildren();
    Object.entries({ link, buttons: "none", caption: "none" }).forEach(([name, value]) => self.setAttribute(name, value));
  });
  await until(async () => (await events(page, "ready")).length === 2, "it opens again");
  await says(page.getByTestId("server-S2"), /crashed/);
  assert.equal(await page.getByRole("button").count(), 0);
  assert.equal(await page.locator(".caption").count(), 0);
  await close(page);
});

test("with reduced motion a figure waits to be played", async () => {
  const page = await article(figure('scenario="at-work"'), { reducedMotion: "reduce" });
  const element = page.locator("replicarium-figure");
  await page.getByRole("button", { name: "Play" }).waitFor();
  assert.equal(await moves(element), false);
  await element.evaluate((self) => self.play());
  await until(() => moves(element), "it runs");
  await close(page);
});

test("a wrong attribute gives a message in the figure's place, and spares the other figures", async () => {
  const wrong = [
    [figure('scenario="three-copy"'), /There is no scenario .three-copy.\. Did you mean .three-copies/],
    [figure('scenario="chain" height="tall"'), /The attribute height is .tall., but it must be a number of pixels/],
    [figure('link="r3.AAAA"'), /link is damaged/],
    [figure("", '<script type="application/toml">version = 2\nuntil = 3 s</script>'), /figure.toml.*2/],
    [figure("", '<script type="application/toml">version = 2\ncluster.servers = 13</script>'), /13 servers.*at most 12/],
  ];
  const page = await article(wrong.map(([html]) => html).join("") + figure('scenario="chain" class="wide" data-x="1"'));
  await page.getByTestId("server-S5").waitFor();
  for (const [index, [, message]] of wrong.entries()) {
    await says(page.locator("replicarium-figure").nth(index).getByRole("alert"), message);
  }
  assert.equal((await events(page, "error")).length, wrong.length);
  await close(page);
});

test("the iframe takes the same parameters, posts its events, and ignores any other parameter with a warning", async () => {
  const frame = (parameters) => `<iframe width="340" height="400" src="${site.origin}/figure/index.html?${parameters}"></iframe>`;
  const listen = "<script>events = []; onmessage = ({ data }) => events.push(data)</script>";
  const blog = await serve({ "/": () => listen + frame("scenario=chain&buttons=kill") + frame("scenario=chain&onclick=alert(1)") });
  const page = await visit(blog.origin);
  const [good, bad] = [0, 1].map((index) => page.locator("iframe").nth(index).contentFrame());
  await good.getByRole("button", { name: "Kill S5" }).click();
  await until(async () => (await events(page, "replicarium-action"))[0]?.detail.server === "S5", "the page hears of the kill");
  assert.deepEqual(await misplaced(good.locator("replicarium-figure")), []);
  await bad.getByTestId("server-S5").waitFor();
  assert.equal(await bad.locator("replicarium-figure").getAttribute("onclick"), null);
  assert.match(page.complaints.pop(), /unknown parameter .onclick/);
  await close(page);
});

test("each figure of the article shows what its text says", async () => {
  const page = await visit(`${site.origin}/article.html`, { width: 390, height: 844 });
  const figures = await page.locator("replicarium-figure").all();
  const toEnd = async (one) => {
    await page.evaluate(() => globalThis.probe.idle());
    await one.getByTestId("timeline").focus();
    await page.keyboard.press("End");
  };
  const steps = [
    [(one) => one.getByRole("button", { name: "Kill S1" }).click(), /thesis.txt is lost/],
    [(one) => one.getByRole("button", { name: "Kill S1" }).click(), /notes.txt survives on S2 and S3/],
    [(one) => one.getByRole("button", { name: "Crash S1" }).click().then(() => toEnd(one)), /runs on S2/],
    [toEnd, /notes.txt has 3 copies/],
    [toEnd, /“Two orders” is lost, although it was acknowledged/],
    [toEnd, /reads “The old address”. This read is stale/],
    [toEnd, /lost/],
  ];
  assert.equal(figures.length, steps.length);
  for (const [index, [act, outcome]] of steps.entries()) {
    await act(figures[index]);
    await hasSaid(figures[index].getByTestId("caption"), outcome);
    assert.deepEqual(await misplaced(figures[index]), [], `figure ${index + 1}`);
  }
  await figures[3].getByText("Write twice: the second update waits for an ack.").waitFor();
  await figures[4].getByTestId("variations").selectOption("Wait for the acks");
  await toEnd(figures[4]);
  await says(figures[4].getByTestId("caption"), /No acknowledged write is lost/);
  await assertAccessible(page);
  await close(page);
});

for (const [width, height] of sample([[1366, 768], [390, 844]], 1)) {
  const isInWindow = async (locator) => {
    const box = await locator.boundingBox();
    return box.y >= -1 && box.y + box.height <= height + 1 && box.x >= 0 && box.x + box.width <= width;
  };

  test(`both parts of the article start with a figure and link to each other, at ${width}×${height}`, async () => {
    const page = await visit(`${site.origin}/article.html`, { width, height });
    for (const [link, next] of [["next", "article-2.html"], ["prev", "article.html"]]) {
      const first = page.locator("replicarium-figure").first();
      await first.getByTestId("stage").waitFor();
      assert.ok(await isInWindow(first), page.url());
      await page.locator(`article a[rel=${link}]`).click();
      await page.waitForURL(`${site.origin}/${next}`);
    }
    await page.getByTestId("stage").first().waitFor();
    await close(page);
  });

  test(`the figures of the article's second part follow the scroll, at ${width}×${height}`, async () => {
    const page = await visit("about:blank", { width, height });
    await page.addInitScript(`addEventListener("replicarium-step", ({ target, detail }) => Object.assign(target.dataset, detail))`);
    await page.goto(`${site.origin}/article-2.html`);
    const stories = await page.locator("article > .story").all();
    // The step changes at once, and its caption appears when the run has reached it.
    const isAt = (element, step) =>
      element.step === step && element.shadowRoot.querySelector("[data-testid=caption]").textContent.includes(element.dataset.text);
    const reaches = (one, step) => until(() => one.evaluate(isAt, step), `step ${step} is shown`);
    assert.equal(stories.length, 3);
    for (const story of stories) {
      const one = story.locator("replicarium-figure");
      const paragraphs = await story.locator("p[data-step]").all();
      for (const [index, paragraph] of paragraphs.entries()) {
        const top = height * (width < 900 ? 0.7 : 0.4);
        await paragraph.evaluate((element, top) => scrollBy(0, element.getBoundingClientRect().top - top), top);
        await reaches(one, index + 1);
        assert.ok(await isInWindow(one), `the figure is in view at step ${index + 1}`);
      }
      assert.equal(Number(await one.getAttribute("data-steps")), paragraphs.length, "each step has a paragraph");
    }
    await page.evaluate(() => scrollTo(0, 0));
    await reaches(stories[0].locator("replicarium-figure"), 1);
    await assertAccessible(page);
    await close(page);
  });
}

test("a figure with a history draws the operations, and names the anomaly once it happens", async () => {
  const page = await article(figure('scenario="stale-reads" history autoplay buttons="speed"'), { height: 800 });
  await page.getByTestId("speed").selectOption("Fast");
  await page.locator("[data-testid=history-answer][data-answer=no]").waitFor();
  assert.ok((await page.locator(".history-bar.blamed").count()) >= 2);
  await assertAccessible(page);
  await close(page);
});

test("a Raft figure shows its timers and logs, and takes a forced timeout and a dropped message", async () => {
  const page = await article(figure('scenario="raft-election" autoplay="false"'), { width: 340, height: 400, css: "replicarium-figure { height: 400px }" });
  await page.getByTestId("log-S5").waitFor();
  assert.deepEqual(await misplaced(page.locator("replicarium-figure")), []);
  assert.ok(await page.getByTestId("server-S3").locator(".timer").evaluate((timer) => parseFloat(timer.style.getPropertyValue("--timer")) > 0));
  await assertAccessible(page);
  await tabTo(page, "timeout-S3");
  await page.keyboard.press("Enter");
  await hasSaid(page.getByTestId("caption"), /S3 times out and asks for votes in term 2/);
  await page.getByRole("button", { name: "Drop a message" }).click();
  await page.getByTestId("log-S3").and(page.locator(".leading")).waitFor();
  assert.deepEqual((await events(page, "action")).map(({ action }) => action), ["timeout", "drop"]);
  await close(page);
});

test("the figures of every protocol share one download, and play as they were told to", async () => {
  requested.length = 0;
  const slugs = ["three-copies", "chain", "quorum-overlap", "erasure-any-two"];
  const page = await article(`<div></div>${slugs.map((slug) => figure(`scenario="${slug}"`)).join("")}`, { height: 1400 });
  await until(async () => (await events(page, "ready")).length === 4, "the first ones are ready");
  await page.locator("main > div").evaluate((place) => {
    place.innerHTML = '<replicarium-figure scenario="raft-election" autoplay="false"></replicarium-figure>'.repeat(2);
    place.children[0].play();
  });
  await until(async () => (await events(page, "ready")).length === 6, "all are ready");
  const [playing, paused, other] = await page.locator("replicarium-figure").all();
  await until(() => moves(playing), "the Raft figure plays");
  assert.equal(await moves(paused), false);

  await other.evaluate((element, link) => {
    element.removeAttribute("scenario");
    element.setAttribute("link", link);
  }, await linkOf(playing));
  await other.getByTestId("log-S5").waitFor();
  assert.deepEqual(requested, [...new Set(requested)]);
  // The optimized site has the stories, their protocols and the stage in parts. Those with settings need the reader.
  const fetched = requested.filter((path) => !/wasm_split|split_(parsed|protocol|reader|diagrams|stories|stage)|chunk_/.test(path)).map((path) => path.replace(/-[0-9a-f]+/, "")).sort();
  assert.deepEqual(fetched, ["figure/figure.js", "figure/program.js", "figure/program_bg.wasm", "index.html"]);
  assert.deepEqual(await events(page, "error"), []);
  await close(page);
});

test("a variation that counts broken invariants ends with its answer", async () => {
  const page = await article(figure('scenario="raft-figure-8" variation="1"'));
  await page.getByTestId("timeline").press("End");
  await hasSaid(page.getByTestId("caption"), /^S1 commits and applies the entry/);
  await close(page);
});
