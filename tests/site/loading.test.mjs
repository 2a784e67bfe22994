// The progress bar while the program downloads, and the messages when it can't be loaded.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { constants, gunzipSync, gzipSync } from "node:zlib";

import { dist, folder, serve, until, visit, within } from "./browser.mjs";
import { assertAccessible } from "./simple.mjs";
import { stallingSite } from "./stalling.mjs";

const files = folder(dist);
const WASM = readdirSync(dist).find((name) => name.endsWith("_bg.wasm"));
const BINDINGS = WASM.replace("_bg.wasm", ".js");
const wasm = files(WASM);
const FAILED = "The simulator could not be loaded. Check your connection, then try again.";

/** Serves the site, but sends only the first `sent` bytes of the Wasm's body until the test finishes or aborts it. */
async function gatedSite(body, sent, headers = {}) {
  let pending;
  let isOpen = false;
  const site = await serve({
    [`/${WASM}`]: (_request, response) => {
      response.writeHead(200, { "Content-Type": "application/wasm", "Content-Length": body.length, ...headers });
      if (isOpen) {
        response.end(body);
      } else {
        response.write(body.subarray(0, sent));
        pending = response;
      }
    },
    "/": files,
  });
  const release = (end) => () => {
    isOpen = true;
    end();
  };
  return { ...site, finish: release(() => pending.end(body.subarray(sent))), abort: release(() => pending.destroy()) };
}

const bar = (page) => page.getByRole("progressbar", { name: "Loading the simulator" });
const reaches = (page, percent) =>
  until(async () => (await bar(page).evaluate((element) => element.value)) === percent, `the bar shows ${percent} %`);

const part = Math.ceil(wasm.length * 0.405);

/** The Wasm as gzip, and the length of the prefix that decodes to `part` bytes. */
function gzipped() {
  const body = gzipSync(wasm, { level: 1 });
  const decoded = (length) => gunzipSync(body.subarray(0, length), { finishFlush: constants.Z_SYNC_FLUSH }).length;
  let [low, high] = [0, body.length];
  while (high - low > 100) {
    const middle = Math.floor((low + high) / 2);
    [low, high] = decoded(middle) < part ? [middle, high] : [low, middle];
  }
  return [body, high];
}

for (const [name, open] of [
  ["plain", () => gatedSite(wasm, part)],
  ["gzip", () => gatedSite(...gzipped(), { "Content-Encoding": "gzip" })],
]) {
  test(`the bar shows how much of a ${name} download has arrived, and the page then starts`, async () => {
    const site = await open();
    const page = await visit(`${site.origin}/?lab`);
    await reaches(page, 40);
    assert.match(await within(page)("download-card").innerText(), /40 %/);
    await assertAccessible(page);
    site.finish();
    await within(page)("server-S1").waitFor();
    assert.equal(await bar(page).count(), 0);
    assert.deepEqual(page.complaints, []);
    await page.context().close();
  });
}

test("each page has its heading and a progress bar before its program arrives", async () => {
  const stall = (_request, response) => response.flushHeaders();
  const programs = readdirSync(dist, { recursive: true }).filter((name) => name.endsWith("_bg.wasm"));
  const site = await serve({ ...Object.fromEntries(programs.map((name) => [`/${name}`, stall])), "/": files });
  for (const [address, heading] of [["#/website", /^Keep a website up/], ["#/example/chain", /^Examples$/], ["?lab#/course", /^The course$/], ["?lab", /^The lab$/]]) {
    const page = await visit("about:blank");
    await page.goto(`${site.origin}/${address}`, { waitUntil: "commit" });
    await page.getByRole("heading", { level: 1, name: heading }).waitFor();
    await bar(page).waitFor();
    await page.context().close();
  }
});

test("a download that breaks off is reported, and can be tried again", async () => {
  const site = await gatedSite(wasm, part);
  const page = await visit(`${site.origin}/?lab`);
  await reaches(page, 40);
  site.abort();
  assert.equal(await page.getByRole("alert").innerText(), FAILED);
  assert.equal(await page.getByRole("progressbar").count(), 0);
  await assertAccessible(page);
  await page.getByRole("button", { name: "Try again" }).click();
  await within(page)("server-S1").waitFor();
  await page.context().close();
});

test("a download that is cut off because its page is left is reported to nobody", async () => {
  let pending;
  const stall = (_request, response) => {
    pending = response.writeHead(200, { "Content-Type": "application/wasm" });
    pending.write(wasm.subarray(0, 8));
  };
  const programs = readdirSync(dist, { recursive: true }).filter((name) => name.endsWith("_bg.wasm"));
  const site = await serve({ "/outer": () => "<!doctype html><body>", ...Object.fromEntries(programs.map((name) => [`/${name}`, stall])), "/": files });
  const page = await visit(`${site.origin}/outer`);
  await page.evaluate(() => {
    window.errors = [];
    addEventListener("message", ({ data }) => data.type === "replicarium-error" && window.errors.push(data.detail));
  });
  for (const address of ["index.html", "embed/jsinput.html?exercises=one-copy", "figure/index.html#scenario=chain", "nines/index.html"]) {
    pending = undefined;
    await page.evaluate((src) => document.body.replaceChildren(Object.assign(document.createElement("iframe"), { src })), address);
    const download = await until(() => pending, `${address} downloads its program`);
    // The bindings arrive beside the Wasm, and only then is its body read.
    const frame = page.frames().at(-1);
    await until(() => address.startsWith("nines") || frame.evaluate(() => performance.getEntriesByType("resource").some(({ name }) => /(program|playground)-\w+\.js$/.test(name))), "the bindings arrive");
    await page.locator("iframe").evaluate((iframe) => new Promise((onload) => Object.assign(iframe, { onload, src: "/outer" })));
    await until(() => download.destroyed, "the download is cut off");
    assert.deepEqual([page.complaints, await page.evaluate(() => window.errors)], [[], []], address);
  }
  await page.context().close();
});

test("a missing file of the program is reported", async () => {
  for (const missing of [WASM, BINDINGS]) {
    const site = await serve({ "/": (path) => (path === missing ? null : files(path)) });
    const page = await visit(`${site.origin}/?lab`);
    assert.equal(await page.getByRole("alert").innerText(), FAILED, missing);
    await page.context().close();
  }
});

test("a sandboxed frame says which permission it lacks", async () => {
  // Unlike `serve`'s own answers, these have no CORS header.
  const site = await serve({
    "/outer": () => '<iframe sandbox="allow-scripts" src="/index.html" width="1000" height="600"></iframe>',
    "/": (request, response) => {
      const type = request.url.endsWith(".html") ? "text/html" : "text/javascript";
      response.writeHead(200, { "Content-Type": type }).end(files(request.url));
    },
  });
  const page = await visit(`${site.origin}/outer`);
  const frame = page.frameLocator("iframe");
  assert.match(await frame.getByRole("alert").innerText(), /Give it sandbox="allow-scripts allow-same-origin allow-forms allow-downloads/);
  assert.equal(await frame.getByRole("button").count(), 0);
  await page.context().close();
});

test("the calculator and an exercise can be tried again after a failed download", async () => {
  for (const [missing, address, wanted] of [
    [`nines/${readdirSync(`${dist}/nines`).find((name) => name.endsWith(".wasm"))}`, "nines/index.html", "sentence"],
    ["exercises/lose-an-ok.toml", "#/course/lose-an-ok", "hand-in"],
  ]) {
    let isDown = true;
    const type = missing.endsWith(".wasm") ? "application/wasm" : "text/plain";
    const answer = (_request, response) => response.writeHead(isDown ? 503 : 200, { "Content-Type": type }).end(isDown ? "" : files(missing));
    const site = await serve({ [`/${missing}`]: answer, "/": files });
    const page = await visit(`${site.origin}/${address}`);
    const retry = page.getByRole("button", { name: "Try again" });
    await retry.waitFor();
    isDown = false;
    await retry.click();
    await page.getByTestId(wanted).waitFor();
    await page.context().close();
  }
});

test("a download that stalls can be tried again", async () => {
  for (const [path, address, wanted] of [
    [WASM, "?lab", "server-S1"],
    ["exercises/lose-an-ok.toml", "#/course/lose-an-ok", "hand-in"],
  ]) {
    const site = await stallingSite(`/${path}`);
    const page = await visit(`${site.origin}/${address}`);
    await site.retry(page);
    await page.getByTestId(wanted).waitFor();
    await page.context().close();
  }
});

test("the course says that an exercise is loading until it arrives", async () => {
  const path = "exercises/lose-an-ok.toml";
  let pending;
  const site = await serve({ [`/${path}`]: (_request, response) => (pending ??= response), "/": files });
  const page = await visit(`${site.origin}/#/course/lose-an-ok`);
  await page.getByText("Loading the exercise…").waitFor();
  (await until(() => pending, "the exercise is requested")).end(files(path));
  await page.getByTestId("hand-in").waitFor();
  await page.context().close();
});

test("far down the map, the loading of a lesson and its failure are in sight", async () => {
  const held = [];
  const site = await serve({ "/exercises/quorums.toml": (_request, response) => held.push(response), "/": files });
  const page = await visit(`${site.origin}/#/course`, { width: 390, height: 664 });
  const isInSight = (locator) => locator.evaluate((element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });
  await page.getByRole("heading", { name: "Without a leader" }).click();
  await page.locator("a[href='#/course/quorums']").click();
  assert.ok(await isInSight(page.getByText("Loading the exercise…")));
  await until(async () => {
    held.splice(0).forEach((response) => response.writeHead(503).end());
    return page.getByTestId("course-retry").isVisible();
  }, "the failure is reported");
  assert.ok(await isInSight(page.getByTestId("course-retry")));
  await page.context().close();
});
