// Version 1 of the embedding protocol, as programs written against the releases use it.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, until, visit, within } from "./browser.mjs";
import { handIn } from "./records.mjs";
import { fixture, matches } from "./released.mjs";

/** The test ids by which today's page shows that a route has opened. */
const VIEWS = { playground: "stage", map: "course", exercise: "exercise", editor: "editor" };

const site = await serve({ "/site/": folder(dist) });
const SITE = `${site.origin}/site/`;
const host = await serve({ "/": () => "<!doctype html><title>Course</title><body>" });

const showFrame = (page, src, name) => page.evaluate((properties) => {
  document.body.replaceChildren(Object.assign(document.createElement("iframe"), { width: 1200, height: 760, ...properties }));
}, { src, name });

async function checkMessages(released, addedFields = {}) {
  const page = await visit(host.origin, { allowed: /404/ });
  await page.evaluate(() => {
    window.received = [];
    addEventListener("message", ({ data }) => window.received.push(data));
  });
  async function expect(patterns) {
    let received;
    await until(async () => {
      received = await page.evaluate(() => window.received);
      return received.reduce((next, message) => next + Number(next < patterns.length && matches(message, patterns[next])), 0) === patterns.length;
    }, "the messages arrive").catch(() => assert.fail(`expected ${JSON.stringify(patterns)}, received ${JSON.stringify(received)}`));
    await page.evaluate(() => { window.received = []; });
  }

  await showFrame(page, SITE, released.frameName);
  await expect(released.onStart);
  for (const { send, expect: patterns } of released.exchanges) {
    if (send) {
      await page.evaluate(([message, origin]) => window.frames[0].postMessage(message, origin), [send, site.origin]);
    } else {
      await handIn(page.frameLocator("iframe"));
    }
    await expect(patterns.map((one) => (one.event === "result" ? { ...one, result: { ...one.result, ...addedFields } } : one)));
  }
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

async function checkRoutes(routes) {
  const page = await visit(host.origin);
  for (const { fragment, shows, server } of routes) {
    await showFrame(page, SITE + fragment, "progress = 1\n");
    const find = within(page.frameLocator("iframe"));
    await find(VIEWS[shows]).waitFor();
    if (server) {
      // Only the link's scenario has this server.
      await find(`server-${server}`).waitFor();
    }
  }
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

async function checkFiles(released, addedFields = {}) {
  const files = folder(dist);
  assert.deepEqual(released.files.filter((path) => files(path) === null), []);

  const { text, exercises, grade, done } = released.savedRecord;
  const page = await visit(`${SITE}embed/jsinput.html?exercises=${exercises}`);
  await within(page.frameLocator("iframe"))("course").waitFor();
  const before = await page.locator("iframe").elementHandle();
  await page.evaluate((text) => window.setState(text), text);
  await before.waitForElementState("hidden");
  const restored = JSON.parse(await page.evaluate(() => window.getGrade()));
  assert.ok(matches(restored, { ...grade, ...addedFields }), JSON.stringify(restored));

  const found = await page.evaluate(async (state) => {
    const module = await import("./replicarium.js");
    const { promise, resolve } = Promise.withResolvers();
    const embedded = module.embed(document.body, { state, onProgress: resolve });
    return { exports: Object.keys(module), widget: Object.keys(module.default), page: Object.keys(embedded), progress: await promise };
  }, await page.locator("iframe").getAttribute("name"));
  assert.ok(matches(found, released.module), JSON.stringify(found));
  assert.deepEqual(Object.keys(found.progress.exercises).filter((id) => found.progress.exercises[id].done), done);
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

const RELEASES = ["fa610d4f", "44d605f6"];
/** fda7da14 added only a route and some fields, so its fields are checked in the exchanges of 44d605f6. */
const ADDED = { "44d605f6": fixture("fda7da14/embedding.json") };

for (const release of RELEASES) {
  const released = fixture(`${release}/embedding.json`);
  test(`protocol 1 of ${release}: the messages get their replies, in order`, () => checkMessages(released, ADDED[release]?.result));
  test(`protocol 1 of ${release}: the files, functions and saved records still work`, () => checkFiles(released, ADDED[release]?.grade));
}

test("protocol 1: the released routes open in a frame", () => {
  const routes = [...RELEASES, "fda7da14"].flatMap((release) => fixture(`${release}/embedding.json`).routes);
  return checkRoutes([...new Map(routes.map((route) => [route.fragment, route])).values()]);
});
