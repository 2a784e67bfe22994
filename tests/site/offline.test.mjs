// The page without a network, and after the site was updated.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { dist, folder, serve, until, visit, within } from "./browser.mjs";
import { says } from "./simple.mjs";

const files = folder(dist);
const versionOf = (page) => page.evaluate(() => document.querySelector("meta[name=replicarium-version]").content);
const VERSION = /content="?([0-9a-f]{16})/.exec(String(files("index.html")))[1];

/** The site as it would be with another text of a lesson, and so of another version. */
const NEXT = "0123456789abcdef";
const updated = (path) => {
  const renamed = (text) => String(text).replaceAll(VERSION, NEXT);
  if (path === "exercises/one-copy.toml") {
    return `${files(path)}\n# new\n`;
  }
  if (path === "offline.json") {
    const list = JSON.parse(renamed(files(path)));
    list.files["exercises/one-copy.toml"] = `sha256-${createHash("sha256").update(updated("exercises/one-copy.toml")).digest("base64")}`;
    return JSON.stringify(list);
  }
  return path === "index.html" ? renamed(files(path)) : files(path);
};

const isKept = (page) =>
  until(() => page.evaluate(async () => (await caches.keys()).length === 1 && navigator.serviceWorker.controller !== null), "the page is kept");

/** The worker holds a lock while it stores and forgets. */
const rests = (page) => until(() => page.evaluate(async () => (await navigator.locks.query()).held.length === 0), "the worker rests");

test("it works without a network after a visit, and follows an update at once", async () => {
  let current = files;
  // Like Netlify, this host rewrites the links in pages.
  const rewritten = (path) => (path === "nines/index.html" ? String(current(path)).replace(/href="([^"']*)"/g, "href='$1'") : current(path));
  assert.notEqual(rewritten("nines/index.html"), String(files("nines/index.html")));
  const site = await serve({ "/some/path/": rewritten });
  const address = `${site.origin}/some/path/?lab`;
  const window = await visit(address, { allowed: /ERR_|Failed to load/, hasOfflineWorker: true });
  await isKept(window);

  // The site is updated: the next visit shows the new version, and what comes from the old one is gone soon.
  current = updated;
  await window.reload();
  assert.equal(await versionOf(window), NEXT);
  const text = () => window.evaluate(async () => (await fetch("exercises/one-copy.toml")).text());
  assert.match(await text(), /# new/);
  await until(() => window.evaluate(async (version) => { const kept = await caches.keys(); return kept.length === 1 && kept[0].endsWith(version); }, NEXT), "only the new version is kept");

  await site.close();
  await window.reload();
  await within(window)("play").waitFor();
  assert.equal(await versionOf(window), NEXT);
  assert.match(await text(), /# new/);
  // A lesson that was never opened.
  await window.evaluate(() => { location.hash = "#/course/split-brain"; });
  await within(window)("exercise").waitFor();
  // And the front page.
  await window.goto(`${site.origin}/some/path/`);
  await within(window)("caption").waitFor();
  await window.goto(`${site.origin}/some/path/nines/`);
  await window.getByTestId("sentence").getByText(/\d+ nines/).first().waitFor();
  await window.context().close();
});

test("a page never gets a file of another version", async () => {
  let current = files;
  const site = await serve({ "/": (path) => current(path) });
  const old = await visit(`${site.origin}/?lab`, { allowed: /ERR_|Failed to load/, hasOfflineWorker: true });
  const keeps = (version) => old.evaluate(async (version) => (await caches.keys()).some((name) => name.endsWith(version)), version);
  await isKept(old);
  current = updated;
  const fresh = await visit(`${site.origin}/?lab`, { context: old.context(), allowed: /ERR_|Failed to load/, hasOfflineWorker: true });
  await until(() => keeps(NEXT), "the new version is kept too");
  await rests(fresh);
  const text = (window) => window.evaluate(async () => (await fetch("exercises/redundancy.toml")).ok && (await fetch("exercises/one-copy.toml")).text());
  assert.match(await text(fresh), /# new/);
  // The page that is still open from before has its own texts, with a network and without one.
  assert.doesNotMatch(await text(old), /# new/);
  await site.close();
  assert.doesNotMatch(await text(old), /# new/);
  await fresh.reload();
  assert.equal(await versionOf(fresh), NEXT);
  await old.context().close();
});

test("a site that is half updated does not replace the version that is kept", async () => {
  let current = files;
  const site = await serve({ "/": (path) => current(path) });
  const window = await visit(`${site.origin}/?lab`, { allowed: /ERR_|Failed to load/, hasOfflineWorker: true });
  await isKept(window);
  let isAsked = false;
  current = (path) => {
    isAsked ||= path === "offline.json";
    return path === "exercises/one-copy.toml" ? files(path) : updated(path);
  };
  await window.reload();
  await until(() => isAsked, "the worker asks for the list");
  await rests(window);
  await site.close();
  await window.reload();
  await within(window)("server-S1").waitFor();
  assert.equal(await versionOf(window), VERSION);
  await window.context().close();
});

const QUIET = { allowed: /ERR_|Failed to load/ };
const WITH_WORKER = { ...QUIET, hasOfflineWorker: true };
const ADDED = "exercises/added.toml";
const RELEASED_WORKER = readFileSync(new URL("../fixtures/released/formats/offline-worker.txt", import.meta.url));

/** The updated site, with an exercise that the old one lacks. */
function extended(path) {
  if (path === "offline.json") {
    const list = JSON.parse(updated(path));
    list.files[ADDED] = list.files["exercises/split-brain.toml"];
    return JSON.stringify(list);
  }
  return path === ADDED ? files("exercises/split-brain.toml") : updated(path);
}

/** The site with a page that can't update itself, as in the earlier releases. */
function withoutUpdates(path) {
  return path === "index.html" ? String(files(path)).replace("replicarium-unreadable", "unheard").replace('"updates"', '"unasked"') : files(path);
}

/** A page has no version while it reloads. */
const becomes = (page, version) => until(async () => (await versionOf(page).catch(() => null)) === version, `the page is of ${version}`);
const follow = (page, fragment) => page.evaluate((fragment) => { location.hash = fragment; }, fragment);

/** Runs in the page: counts its loads, and the checks for a newer version that have ended. */
function countUpdates() {
  sessionStorage.loads = Number(sessionStorage.loads ?? 0) + 1;
  globalThis.checks = 0;
  const { json } = Response.prototype;
  Response.prototype.json = function () {
    return json.call(this).finally(() => this.url.endsWith("offline.json") && setTimeout(() => globalThis.checks++));
  };
}

async function visitCounting(address) {
  const page = await visit("about:blank", QUIET);
  await page.addInitScript(countUpdates);
  await page.goto(address);
  return page;
}

/** Waits until this load of the page has decided whether to reload, and asserts that it stays. */
async function assertLastLoad(page, loads) {
  const hasChecked = (loads) => Number(sessionStorage.loads) >= loads && globalThis.checks > 0;
  await until(() => page.evaluate(hasChecked, loads).catch(() => false), "the page has looked for a newer version");
  assert.equal(await page.evaluate(() => Number(sessionStorage.loads)), loads);
}

async function killS2(page) {
  await within(page)("button-S2").click();
  await says(within(page)("server-S2"), /killed/);
}

/** Serves like a host that lets the browser's HTTP cache keep the page. */
function cacheable(site) {
  return (request, response) => {
    const headers = { "Cache-Control": "max-age=600", "Content-Type": "text/html" };
    response.writeHead(200, headers).end(site()("index.html"));
  };
}

test("a page in a frame gets the files of its own version from the worker, and a new exercise from the network", async () => {
  let current = files;
  const host = () => '<!doctype html><iframe src="/index.html#/course/one-copy" width="1200" height="760"></iframe>';
  const site = await serve({ "/host": host, "/": (path) => current(path) });
  const window = await visit(`${site.origin}/?lab`, WITH_WORKER);
  await isKept(window);
  await rests(window);
  await window.goto(`${site.origin}/host`);
  await within(window.frameLocator("iframe"))("exercise").waitFor();
  current = extended;
  const text = (path) => window.frames()[1].evaluate(async (path) => (await fetch(path)).text(), path);
  // Without the page's version, the worker would wait and then ask the network.
  assert.doesNotMatch(await text("exercises/one-copy.toml"), /# new/);
  assert.equal(await text(ADDED), String(extended(ADDED)));
  await window.context().close();
});

test("the browser's HTTP cache doesn't bring back the old page", async () => {
  let current = files;
  const site = await serve({ "/index.html": cacheable(() => current), "/": (path) => current(path) });
  const first = await visit(`${site.origin}/index.html?lab`, WITH_WORKER);
  await isKept(first);
  current = updated;
  const second = await visit(first.url(), { ...WITH_WORKER, context: first.context() });
  assert.equal(await versionOf(second), NEXT);
  await first.context().close();
});

for (const [name, old] of [["an open page", files], ["an open page of an earlier release", withoutUpdates]]) {
  test(`${name} is updated for a new exercise, and keeps its run`, async () => {
    let current = old;
    const site = await serve({ "/": (path) => current(path) });
    const window = await visit(`${site.origin}/?lab`, WITH_WORKER);
    await isKept(window);
    await killS2(window);
    current = extended;
    await follow(window, "#/course/added");
    await becomes(window, NEXT);
    await within(window)("exercise").waitFor();
    assert.equal(window.url(), `${site.origin}/?lab#/course/added`);
    await follow(window, "#/lab");
    await says(within(window)("server-S2"), /killed/);
    assert.deepEqual(window.complaints, []);
    await window.context().close();
  });
}

test("a link to a new exercise opens it, although the page and the worker are of an earlier release", async () => {
  let current = (path) => (path === "offline.js" ? RELEASED_WORKER : withoutUpdates(path));
  const site = await serve({ "/index.html": cacheable(() => current), "/": (path) => current(path) });
  const first = await visit(`${site.origin}/index.html#/course`, WITH_WORKER);
  await isKept(first);
  await rests(first);
  current = extended;
  const second = await visit(`${site.origin}/index.html#/course/added`, { ...WITH_WORKER, context: first.context() });
  assert.equal(await versionOf(second), VERSION, "that worker takes the page from the HTTP cache");
  await becomes(second, NEXT);
  await within(second)("exercise").waitFor();
  assert.equal(await versionOf(first), VERSION, "a page that has met nothing new stays");
  await first.context().close();
});

test("a link that the page can't read is followed again in the new version, which keeps the run", async () => {
  let current = files;
  const site = await serve({ "/": (path) => current(path) });
  const window = await visitCounting(`${site.origin}/?lab`);
  await killS2(window);
  current = updated;
  await follow(window, "#r9.AAAA");
  await assertLastLoad(window, 2);
  assert.equal(await versionOf(window), NEXT);
  await within(window)("toast").getByText("This link can't be opened").waitFor();
  await says(within(window)("server-S2"), /killed/);
  await window.context().close();
});

const unreadable = {
  "a scenario": ["", "#/website", (page) => follow(page, "#/example/added")],
  "a shared run": ["", "#/website", (page) => follow(page, "#/view/r9.AAAA")],
  "stored progress": ["?lab", "", async (page) => {
    await page.evaluate(() => localStorage.setItem("replicarium-course", "progress = 99\n"));
    await follow(page, "#/course");
  }],
  "a scenario file": ["?lab", "", async (page) => {
    await page.locator("#scenario-file").setInputFiles({ name: "new.toml", mimeType: "", buffer: Buffer.from("version = 99\n") });
    await within(page)("toast").getByText("Open your file or saved run again").waitFor();
  }],
};
for (const [name, [query, fragment, meet]] of Object.entries(unreadable)) {
  test(`${name} of a newer release updates the page`, async () => {
    let current = files;
    const site = await serve({ "/": (path) => current(path) });
    const window = await visit(`${site.origin}/${query}${fragment}`, QUIET);
    await within(window)("server-S1").waitFor();
    current = updated;
    await meet(window);
    await becomes(window, NEXT);
    await window.context().close();
  });
}

test("the error stays if there is no newer version, or if the reload brings the old page again", async () => {
  const stuck = (path) => (path === "offline.json" ? updated(path) : files(path));
  for (const [current, loads] of [[files, 1], [stuck, 2]]) {
    const site = await serve({ "/": (path) => (path === ADDED ? "capacity = 1\n" : current(path)) });
    const window = await visitCounting(`${site.origin}/#/course/added`);
    await assertLastLoad(window, loads);
    await says(within(window)("course"), /This exercise can't be opened: added\.toml/);
    assert.equal(await window.evaluate(() => Number(sessionStorage.loads)), loads);
    await window.context().close();
  }
});
