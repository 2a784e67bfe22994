// What each page offers after a panic.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, until, visit } from "./browser.mjs";
import { assertAccessible, says } from "./simple.mjs";

/** A worker whose request traps, as a panic does, if its arguments contain the number 4242. */
const trapping = (path, request) => `${folder(dist)(path)}
  const original = requests.${request};
  requests.${request} = (...values) => {
    if (JSON.stringify(values).includes("4242")) {
      throw new WebAssembly.RuntimeError("unreachable");
    }
    return original(...values);
  };`;
const FILES = {
  "nines/worker.js": trapping("nines/worker.js", "calculate"),
  "workshop/worker.js": trapping("workshop/worker.js", "run"),
  "blog.html": `<!doctype html><title>Blog</title><script type="module" src="figure/figure.js"></script>
    <input aria-label="Comment"><replicarium-figure scenario="three-copies"></replicarium-figure>`,
};
const { origin } = await serve({ "/": (path) => FILES[path] ?? folder(dist)(path) });

/** Runs in the page. Yew panics when it can't insert a node. */
function breakRendering() {
  Node.prototype.insertBefore = () => {
    throw new Error("broken for the test");
  };
}

async function open(context, address) {
  const page = await visit("about:blank");
  context.after(() => page.context().close());
  await page.goto(`${origin}/${address}`);
  return page;
}

const button = (page, name) => page.getByTestId("panic").getByRole("button", { name, exact: true });
const loadWith = (page, name) => Promise.all([page.waitForEvent("load"), button(page, name).click()]);
const serverOne = (page, status) => page.locator(`[data-testid=server-S1][data-status=${status}]`);
const panicInLab = (page) => page.evaluate(() => dispatchEvent(new Event("replicarium-test-panic")));

/** The next frame may panic already, so the click comes in the same task. */
async function panicOnClick(page, id) {
  const breakPage = await page.evaluateHandle(`() => (${breakRendering})()`);
  await page.getByTestId(id).evaluate((target, breakPage) => {
    breakPage();
    target.click();
  }, breakPage);
}

test("the front page reloads its run, and starts over if that run always panics", async (context) => {
  const page = await open(context, "");
  await page.getByTestId("button-S1").click();
  await says(page.getByTestId("tally-draft.txt"), /lost/);
  await panicOnClick(page, "button-S2");
  await button(page, "Reload").press("Escape");
  await button(page, "Reload").waitFor();
  await assertAccessible(page);
  await loadWith(page, "Reload");
  await says(page.getByTestId("tally-draft.txt"), /lost/);

  await page.evaluate(() => sessionStorage.setItem("replicarium-run", "the lab's run"));
  await page.addInitScript(`if (sessionStorage.getItem("replicarium-free-play")) (${breakRendering})()`);
  await page.reload();
  await loadWith(page, "Start over");
  await says(page.getByTestId("tally-draft.txt"), /only 1 copy/);
  assert.equal(await page.evaluate(() => sessionStorage.getItem("replicarium-run")), "the lab's run");
});

test("the lab reloads its run, and keeps it under Your runs after starting over", async (context) => {
  const page = await open(context, "?lab");
  await page.getByTestId("button-S1").click();
  await until(() => page.evaluate(() => sessionStorage.getItem("replicarium-runs")), "the run is saved");
  await panicInLab(page);
  await loadWith(page, "Reload");
  await serverOne(page, "killed").waitFor();

  await page.addInitScript(`if (sessionStorage.getItem("replicarium-run")) (${breakRendering})()`);
  await page.reload();
  await loadWith(page, "Start over");
  await serverOne(page, "up").waitFor();
  await page.getByTestId("runs").dispatchEvent("click");
  await page.locator(".kept-runs").getByRole("button", { name: /^Open/ }).click();
  await serverOne(page, "killed").waitFor();
});

test("an exercise starts over on the map, with its progress and its assignment, but without its attempt", async (context) => {
  const query = "?assignment=week-1&student=1001";
  const page = await open(context, `${query}#/course/lose-an-ok`);
  const progress = () => page.evaluate(() => localStorage.getItem("replicarium-course"));
  await page.getByTestId("button-S1").click();
  await until(async () => /kill/.test(await progress()), "the attempt is saved");
  await panicInLab(page);
  const before = await progress();
  await loadWith(page, "Start over");
  await page.getByTestId("course").waitFor();
  assert.equal(page.url(), `${origin}/${query}#/course`);
  assert.equal(await progress(), before);
  await page.getByTestId("challenge-lose-an-ok").click();
  await serverOne(page, "up").waitFor();
  assert.doesNotMatch(await progress(), /kill/);
});

test("a figure's own page reloads the reader's run, and starts over without it", async (context) => {
  const page = await open(context, "figure/index.html?scenario=three-copies");
  await page.getByTestId("button-S1").click();
  await serverOne(page, "killed").waitFor();
  await panicOnClick(page, "button-S2");
  await loadWith(page, "Reload");
  await serverOne(page, "killed").waitFor();
  await panicOnClick(page, "button-S3");
  await loadWith(page, "Start over");
  await serverOne(page, "up").waitFor();

  await page.addInitScript(`if (location.hash) (${breakRendering})()`);
  await page.goto(`${origin}/figure/index.html#scenario=split-brain&step=1`);
  await loadWith(page, "Start over");
  await serverOne(page, "up").waitFor();
});

test("an embedded figure leaves its page alone until the reader asks for a reload", async (context) => {
  const page = await open(context, "blog.html");
  await page.getByLabel("Comment").fill("unsent");
  await panicOnClick(page, "button-S1");
  await button(page, "Reload the page").waitFor();
  assert.equal(await page.locator("input:focus").inputValue(), "unsent");
  await loadWith(page, "Reload the page");
  await serverOne(page, "up").waitFor();
});

test("the workshop keeps code that always panics, and starts over without running it", async (context) => {
  const page = await open(context, "workshop/index.html");
  const editor = page.locator(".cm-content");
  await page.getByTestId("button-S1").waitFor();
  await editor.click();
  await page.keyboard.insertText("/* 4242 */");
  await loadWith(page, "Reload");
  await loadWith(page, "Start over");
  await says(page.locator("#status"), /has not been run/);
  await says(editor, /4242/);

  await page.locator("#replace").selectOption({ label: "The starter code" });
  await page.locator("#run").click();
  await panicOnClick(page, "button-S1");
  await button(page, "Start over").waitFor();
});

test("the calculator reloads its inputs, and starts over with the defaults", async (context) => {
  const page = await open(context, "nines/index.html#disks=4242");
  await button(page, "Reload").click();
  await button(page, "Start over").click();
  await says(page.getByTestId("sentence"), /nines/);
  assert.equal(new URL(page.url()).hash, "");
});
