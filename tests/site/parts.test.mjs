// The parts of the simple view's program and of the lab, which the optimized site downloads when they are first needed.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { dist, folder, serve, until, visit } from "./browser.mjs";
import { assertAccessible, navigate } from "./simple.mjs";
import { stallingSite } from "./stalling.mjs";

const files = folder(dist);
const isSplit = readdirSync(join(dist, "figure")).some((name) => name.startsWith("split_"));
const options = { skip: !isSplit && "the quick site is not split: run `cargo xtask test smoke`" };

/** Serves the site and a page with a figure. Requests for parts wait, until `answerWith` says how they end. */
async function gatedSite() {
  const [requested, held] = [[], []];
  let status;
  // The type is wrong on purpose, as it is on some learning platforms.
  const answer = ([request, response], code = status) => response.writeHead(code, { "Content-Type": "text/plain" }).end(code === 200 ? files(request.url) : "");
  const part = (request, response) => {
    requested.push(request.url);
    return status ? answer([request, response]) : held.push([request, response]);
  };
  const figure = '<!doctype html><script type="module" src="figure/figure.js"></script><replicarium-figure scenario="chain"></replicarium-figure>';
  const own = figure.replace(' scenario="chain">', '><script type="application/toml">version = 2</script>');
  const raft = own.replace("version = 2", 'version = 2\nprotocol.name = "raft"');
  const splitBrain = figure.replace("chain", "split-brain");
  const { origin } = await serve({ "/split-brain": () => splitBrain, "/figure/split_": part, "/figure/chunk_": part, "/split_": part, "/chunk_": part, "/blog": () => figure, "/own": () => own, "/raft": () => raft, "/": files });
  const answerWith = (code) => {
    status = code;
    held.splice(0).forEach((waiting) => answer(waiting));
  };
  const named = () => requested.flatMap((path) => /split_([a-z]+(?:_\d)?)/.exec(path)?.[1] ?? []);
  /** Sets one waiting request for a shared chunk aside, and returns the function that fails it. */
  const delayChunk = async () => {
    const isChunk = ([request]) => request.url.includes("chunk_");
    await until(() => held.some(isChunk), "a chunk is requested");
    const [late] = held.splice(held.findIndex(isChunk), 1);
    return () => answer(late, 503);
  };
  return { origin, answerWith, delayChunk, named };
}

/** Fails every request for a part until the page says so, and then lets the next ones succeed. */
async function failAndRetry(site, page) {
  const retry = page.getByRole("button", { name: "Try again" });
  site.answerWith(503);
  assert.match(await page.getByRole("alert").innerText(), /could not be loaded/);
  site.answerWith(200);
  await retry.click();
}

test("the main part has only the front page's own story", options, () => {
  const main = files(`figure/${readdirSync(join(dist, "figure")).find((name) => name.endsWith("_bg.wasm"))}`);
  assert.equal(main.toString("latin1").match(/^teaches = "/gm).length, 1);
});

test("the front page plays without any part, and a click waits visibly for its own part and can try again", options, async () => {
  const site = await gatedSite();
  const page = await visit(site.origin);
  await page.locator("#front").getByTestId("server-S1").waitFor();
  assert.deepEqual(site.named(), []);
  // A browser opens six connections, so the server may not see these while it holds the shared chunks.
  const prefetched = [/split_guide/, /split_tasks/].map((part) => page.waitForRequest(part));
  await page.getByTestId("button-S1").click();
  await page.locator("[data-testid=server-S1][data-status=killed]").waitFor();
  await Promise.all(prefetched);

  await navigate(page, "examples");
  await page.getByTestId("loading").getByRole("progressbar").waitFor();
  await assertAccessible(page);
  await failAndRetry(site, page);
  await page.getByTestId("example-three-copies").waitFor();
  await until(() => site.named().includes("stage"), "the stage is prefetched");
  assert.deepEqual([...new Set(site.named())].sort(), ["guide", "stage", "stories", "tasks"]);
  await navigate(page, "open-database");
  await page.getByLabel("synchronous_commit").waitFor();
  await page.getByTestId("server-S1").waitFor();
  assert.deepEqual([...new Set(site.named())].sort(), ["databases", "guide", "stage", "stories", "tasks"]);
  await page.context().close();
});

test("the message about the guide's failed download covers neither the table nor the caption", options, async () => {
  const site = await gatedSite();
  site.answerWith(503);
  const page = await visit(site.origin);
  await page.getByTestId("button-S1").click();
  const front = page.locator("#front");
  const message = front.getByRole("alert");
  for (const label of [/^Undo, and save it/, /^Copy it to S2/, /^Kill S1 again/]) {
    await front.getByTestId("offer").filter({ hasText: label }).click();
  }
  await message.waitFor();
  const box = await front.locator(".awaited").boundingBox();
  for (const other of [front.locator(".table"), front.getByTestId("caption")]) {
    const { y, height } = await other.boundingBox();
    assert.ok(box.y + box.height <= y || y + height <= box.y);
  }
  await page.context().close();
});

test("Share needs only its own part to export the run", options, async () => {
  const site = await gatedSite();
  const page = await visit(site.origin);
  await page.getByTestId("button-S1").click();
  await page.getByTestId("share").click();
  await failAndRetry(site, page);
  await page.getByTestId("share-file").waitFor();
  assert.deepEqual([...new Set(site.named())].sort(), ["guide", "sharing", "tasks"]);
  await page.goto(await page.getByTestId("share-link").inputValue());
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await page.locator("[data-testid=server-S1][data-status=killed]").waitFor();
  await page.context().close();
});

test("a part that stalls can be tried again", options, async () => {
  const site = await stallingSite("/figure/split_sharing");
  const page = await visit(site.origin);
  await page.locator("#front").getByTestId("share").click();
  await site.retry(page);
  await page.getByTestId("share-file").waitFor();
  await page.context().close();
});

test("the website and a built-in figure need neither the reader nor another protocol, and at most 20 requests", options, async () => {
  for (const [address, parts] of [["/#/website", ["guide"]], ["/split-brain", ["parsed", "stage"]], ["/blog", ["parsed", "protocol_3", "stage"]]]) {
    const site = await gatedSite();
    site.answerWith(200);
    const page = await visit(site.origin + address);
    await page.getByTestId("server-S1").waitFor();
    assert.deepEqual(site.named().sort(), parts);
    // Some browsers also ask for the icon of the page around a figure.
    const downloads = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
    const requests = 1 + downloads.filter((name) => !name.endsWith("favicon.ico")).length;
    assert.ok(requests <= 20, `${address} makes ${requests} requests`);
    assert.deepEqual(page.complaints, []);
    await page.context().close();
  }
});

test("a built-in figure plays its variations and links to the lab without the reader", options, async () => {
  const attributes = 'scenario="split-brain" variation="1" buttons="variations open" site="https://example.org/"';
  const requested = [];
  const part = (request, response) => {
    requested.push(request.url);
    response.end(files(request.url));
  };
  const blog = () => `<!doctype html><script type="module" src="figure/figure.js"></script><replicarium-figure ${attributes}></replicarium-figure>`;
  const { origin } = await serve({ "/figure/split_": part, "/blog": blog, "/": files });
  const page = await visit(`${origin}/blog`);
  await page.getByTestId("server-S1").waitFor();
  assert.match(await page.locator("replicarium-figure").evaluate((figure) => figure.currentLink()), /r3/);
  assert.deepEqual(requested.filter((path) => /reader|stories|tasks/.test(path)), []);
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

test("a figure with a scenario of its own gets the reader, but not the built-in stories", options, async () => {
  const site = await gatedSite();
  site.answerWith(200);
  const page = await visit(`${site.origin}/own`);
  await page.getByTestId("server-S1").waitFor();
  assert.deepEqual(site.named().sort(), ["reader", "stage"]);
  await page.context().close();
});

test("a figure with a scenario of its own gets the other protocols before its servers start", options, async () => {
  const site = await gatedSite();
  site.answerWith(200);
  const page = await visit(`${site.origin}/raft`);
  await page.getByTestId("server-S1").waitFor();
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

test("a figure whose story can't be downloaded says so, and can try again before every download has failed", options, async () => {
  const site = await gatedSite();
  const page = await visit(`${site.origin}/blog`);
  await page.getByText("Loading the simulator…").waitFor();
  const failLate = await site.delayChunk();
  await failAndRetry(site, page);
  failLate();
  await page.getByTestId("server-S1").waitFor();
  await page.context().close();
});

test("the map and a lesson play without any part, and the graded question waits for the grader", options, async () => {
  const site = await gatedSite();
  const page = await visit(`${site.origin}/?lab#/course`);
  await page.getByTestId("course-go-on").click();
  await page.getByTestId("answer-restart").click();
  await page.locator(".lesson-stage [data-testid=button-S1].next").click();
  await until(async () => {
    await page.evaluate(() => document.querySelector(".lesson-go")?.click());
    return page.getByTestId("loading").isVisible();
  }, "the lesson waits for the grader");
  assert.equal(await page.getByTestId("answer-always").count(), 0);
  await failAndRetry(site, page);

  await page.getByTestId("answer-always").click();
  await page.getByTestId("lock-crash").click();
  await page.locator("[data-testid=judged-read][data-right=false]").waitFor();
  assert.deepEqual([...new Set(site.named())], ["grading"]);
  await page.context().close();
});

test("the lab, a challenge and the editor wait visibly for their own part, and can try again", options, async () => {
  for (const [address, wanted, parts] of [["?lab", "server-S1", ["lab"]], ["#/course/lose-an-ok", "hand-in", ["grading"]], ["#/editor", "editor", ["editor", "grading"]]]) {
    const site = await gatedSite();
    const page = await visit(`${site.origin}/${address}`);
    await page.getByTestId("loading").getByRole("progressbar").waitFor();
    await assertAccessible(page);
    await failAndRetry(site, page);
    await page.getByTestId(wanted).waitFor();
    await page.getByTestId("loading").waitFor({ state: "detached" });
    assert.deepEqual([...new Set(site.named())].sort(), parts);
    await page.context().close();
  }
});

test("a challenge keeps its result through a visit in which the grader can't be loaded", options, async () => {
  const site = await gatedSite();
  site.answerWith(200);
  const page = await visit(`${site.origin}/?variant=first#/course/how-long-it-waits`);
  await page.getByTestId("answer-sum").click();
  await page.getByTestId("lock-wait").click();
  await page.getByTestId("grade").waitFor();
  site.answerWith(503);
  await page.reload();
  await page.getByRole("button", { name: "Try again" }).waitFor();
  site.answerWith(200);
  await page.reload();
  await page.getByTestId("grade").waitFor();
  await page.context().close();
});

test("a challenge that waits for the lab can return to the simple view", options, async () => {
  const site = await gatedSite();
  site.answerWith(200);
  const page = await visit(`${site.origin}/#/course/lose-an-ok`);
  await page.getByTestId("hand-in").waitFor();
  site.answerWith(503);
  await page.getByTestId("open-lab").click();
  await page.getByRole("button", { name: "Try again" }).waitFor();
  await page.getByRole("button", { name: "Simple view" }).click();
  await page.getByTestId("hand-in").waitFor();
  await page.context().close();
});
