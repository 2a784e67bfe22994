// What the pages have in common: the header, titles, link previews, and the focus.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, until, visit } from "./browser.mjs";
import { assertAccessible, navigate, says } from "./simple.mjs";

const files = folder(dist);
const site = await serve({ "/some/path/": files, "/frame": () => '<!doctype html><iframe src="some/path/#/example/chain"></iframe>' });
const address = `${site.origin}/some/path/`;

const hasTitle = (page, pattern) => until(async () => pattern.test(await page.title()), `the title matches ${pattern}`);
const hasFocus = (locator) => until(() => locator.evaluate((element) => element.matches(":focus")), `${locator} has the focus`);

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

test("every page has the header and a link preview, and the header's links have targets", () => {
  for (const path of ["index.html", "article.html", "article-2.html", "nines/index.html", "manual/index.html", "manual/protocols/raft.html"]) {
    const page = String(files(path));
    assert.match(page, /property="og:description" content="\w/, path);
    for (const [, link] of /<header class="site-header">.*?<\/header>/.exec(page)[0].matchAll(/href="(.*?)"/g)) {
      assert.ok(files(new URL(link, `${site.origin}/${path}`).pathname.slice(1)), `${link} in ${path}`);
    }
  }
});

test("on a phone the menu works by keyboard and leads through the site, Back returns, and a frame has no header", async () => {
  const page = await visit(`${address}article.html`, { width: 390, height: 844 });
  for (const key of ["Tab", "Enter", "Tab", "Tab"]) {
    await page.keyboard.press(key);
  }
  await hasFocus(page.getByTestId("article"));
  await assertAccessible(page);
  await page.keyboard.press("Escape");
  await hasFocus(page.getByRole("button", { name: "Menu", expanded: false }));
  const stops = [["open-nines", /^How many nines/], ["examples", /^Examples/], ["open-course", /^Course/], ["site-lab", /· Lab ·/]];
  for (const [id, title] of stops) {
    await navigate(page, id);
    await hasTitle(page, title);
    await page.locator(`[data-testid=${id}][aria-current]`).waitFor({ state: "attached" });
  }
  for (const [, title] of stops.slice(0, -1).reverse()) {
    await page.goBack();
    await hasTitle(page, title);
  }
  await page.goto(`${site.origin}/frame`);
  await page.frameLocator("iframe").getByTestId("step-next").waitFor();
  assert.equal(await page.frameLocator("iframe").getByRole("banner").count(), 0);
  await close(page);
});

test("a search leads to a story, which keeps the focus, names its lesson and shares a link with its preview", async () => {
  const page = await visit(`${address}#/examples`, { width: 1366, height: 768 });
  await page.getByRole("searchbox").fill("raft random timeouts");
  await page.getByTestId("example-three-copies").waitFor({ state: "hidden" });
  await page.getByTestId("example-raft-split-vote").press("Enter");
  await hasFocus(page.getByRole("heading", { level: 1 }));
  assert.equal(await page.getByTestId("to-lesson").getAttribute("href"), "?lab#/course/raft-elections");
  await page.getByTestId("share").click();
  const link = await page.getByTestId("share-link").inputValue();
  await page.keyboard.press("Escape");
  await page.getByTestId("try").press("Enter");
  await hasFocus(page.getByTestId("to-story"));
  await page.keyboard.press("Enter");
  await hasFocus(page.getByTestId("step-next"));
  const title = await page.title();
  await page.goBack();
  assert.equal(await page.getByRole("searchbox").inputValue(), "raft random timeouts");

  assert.ok(String(files(link.slice(address.length))).includes(`og:title" content="${title}"`), link);
  await page.goto(link);
  await says(page.getByTestId("step-count"), /^Step 1 of/);
  await close(page);
});
