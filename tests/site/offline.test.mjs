// The page without a network, and after the site was updated.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import { dist, folder, serve, until, visit, within } from "./browser.mjs";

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
  await within(window)("suggestion").waitFor();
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
