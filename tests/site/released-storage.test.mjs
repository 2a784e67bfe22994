// What the releases stored for a student or a visitor, in a learning platform and in the browser.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, until, visit, within } from "./browser.mjs";
import { fillStorage, fixture } from "./released.mjs";
import { says, speedUp } from "./simple.mjs";

const TASK = "survive-a-restart";
const { origin } = await serve({
  [`/site/exercises/${TASK}.toml`]: () => folder(dist)(`exercises/workshop/${TASK}.toml`),
  "/site/": folder(dist),
  "/courses/": () => folder(dist)(`exercises/workshop/${TASK}.toml`),
  "/school": () => "<!doctype html><title>School</title><body>",
}, { hasIndex: false });

/** Opens a launch page below a SCORM 1.2 platform that has these values. Returns the course's frame. */
async function launch(page, address, values = {}) {
  await page.goto(`${origin}/school`);
  await page.evaluate(({ src, values }) => new Promise((onload) => {
    const succeed = () => "true";
    window.reported = {};
    window.API = {
      LMSInitialize: succeed,
      LMSFinish: succeed,
      LMSCommit: succeed,
      LMSSetValue(name, value) {
        window.reported[name] = value;
        return "true";
      },
      LMSGetValue: (name) => values[name] ?? "",
      LMSGetLastError: () => "0",
    };
    document.body.append(Object.assign(document.createElement("iframe"), { src, onload, width: 1200, height: 760 }));
  }), { src: `/site/embed/${address}`, values });
  return page.frameLocator("iframe").frameLocator("iframe");
}

const editorOf = (course) => course.frameLocator("[data-testid=workshop]").locator(".cm-content");
const released = fixture("410fba06/storage.json");

test("the released drafts open for their students, in SCORM and in Open edX", async () => {
  const page = await visit(`${origin}/school`);
  await page.evaluate((drafts) => Object.assign(localStorage, drafts), released.drafts);
  const scorm = await launch(page, `scorm.html?exercises=${TASK}`, { "cmi.core.student_id": "1001" });
  await says(editorOf(scorm), /written in SCORM/);
  const edx = await launch(page, `jsinput.html?exercises=${TASK}`);
  await page.evaluate((state) => frames[0].setState(state), released.edxState);
  await says(editorOf(edx), /written in Open edX/);
  await page.context().close();
});

test("the released drafts open in their course, and for the random ID in an embedding page's state", async () => {
  const recorded = fixture("869d3d05/storage.json");
  // A course's key holds its address, whose port differs in each run.
  const drafts = JSON.parse(JSON.stringify(recorded.drafts).replace(encodeURIComponent(recorded.origin), encodeURIComponent(origin)));
  const page = await visit(`${origin}/school`);
  await page.evaluate((drafts) => Object.assign(localStorage, drafts), drafts);
  await page.evaluate(async (options) => {
    (await import("/site/embed/replicarium.js")).embed(document.body, options);
  }, { site: "/site/index.html", exercise: TASK, state: recorded.state });
  await says(editorOf(page.frameLocator("iframe")), /written without an ID/);
  await page.goto(`${origin}/site/index.html?course=/courses/first/${TASK}.toml#/course/${TASK}`);
  await says(editorOf(page), /written in a course/);
  await page.context().close();
});

test("a released SCORM record resumes from its longer part", async () => {
  const page = await visit("about:blank");
  const course = await launch(page, "scorm.html", { "cmi.suspend_data": released.suspendData });
  await within(course)("course").waitFor();
  const progress = await course.locator("body").evaluate(() => window.name);
  assert.match(progress, /tries = 7/);
  assert.match(progress, /^attempt = /m);
  await page.context().close();
});

test("a released SCORM record of version 2 keeps its finished lesson and its score", async () => {
  const page = await visit("about:blank");
  const { suspendData } = fixture("3faa378b/storage.json");
  const course = await launch(page, "scorm.html?exercises=waiting-for-some", { "cmi.suspend_data": suspendData });
  await within(course)("judged-vanished").waitFor();
  await until(() => page.evaluate(() => window.reported["cmi.core.score.raw"] === "100"), "the score is reported");
  await page.context().close();
});

/** Runs in the page: the two backups inside a learning platform, in version 1 of their databases. */
async function fillBackups({ copy, drafts }) {
  const create = (name, fill) => new Promise((resolve) => {
    const request = indexedDB.open(name, 1);
    request.onupgradeneeded = () => fill(request.result);
    request.onsuccess = () => resolve(request.result.close());
  });
  await create("replicarium-platform-records", (database) => {
    const store = database.createObjectStore("copies", { keyPath: "id", autoIncrement: true });
    store.createIndex("owner", "owner");
    store.add(copy);
  });
  await create("replicarium-workshop-drafts", (database) => {
    const store = database.createObjectStore("drafts", { keyPath: "key" });
    Object.entries(drafts).forEach(([key, text]) => store.add({ key, text }));
  });
}

test("the browser's backups of version 1 restore a record that the platform lost, and a draft that it cleared", async () => {
  const page = await visit(`${origin}/school`);
  const values = { "cmi.core.student_id": "1001", "cmi.core.lesson_location": "replicarium-7" };
  const copy = { owner: ["1001", "replicarium-7"], text: fixture("3faa378b/storage.json").suspendData };
  await page.evaluate(fillBackups, { copy, drafts: released.drafts });
  await launch(page, "scorm.html?exercises=waiting-for-some", values);
  await until(() => page.evaluate(() => window.reported["cmi.core.score.raw"] === "100"), "the score is reported");
  await says(editorOf(await launch(page, `scorm.html?exercises=${TASK}`, values)), /written in SCORM/);
  await page.context().close();
});

/** Runs in the page: the keys of a database's records. */
async function recordIds(name) {
  const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const database = await result(indexedDB.open(name));
  const ids = await result(database.transaction("bytes").objectStore("bytes").getAllKeys());
  database.close();
  return ids;
}

// Its visitor wrote mine.txt, killed S1, and took the kill back.
const cluster = fixture("c4c281b3/storage.json");

for (const [where, isSameTab] of [["in its tab", true], ["at the next visit", false]]) {
  test(`a released cluster of the front page continues ${where}, and is saved again`, async () => {
    const page = await visit(`${origin}/school`);
    await page.evaluate(fillStorage, { ...cluster, sessionStorage: isSameTab ? cluster.sessionStorage : {}, databases: [cluster.database] });
    await page.goto(`${origin}/site/index.html`);
    if (!isSameTab) {
      await page.getByTestId("saved-open").click();
    }
    await says(page.getByTestId("copy-S1-mine.txt"), /My own words/);
    await speedUp(page);
    await page.getByTestId("redo").click();
    await says(page.getByTestId("copy-S1-mine.txt"), /gone/);
    await page.getByTestId("write").click();
    await page.getByTestId("file-name").fill("later.txt");
    await page.getByTestId("file-text").fill("Later words");
    await page.getByTestId("file-write").click();
    await says(page.getByTestId("copy-S2-later.txt"), /Later words/);
    await says(page.getByTestId("play"), /Replay/);
    const [releasedId] = Object.keys(cluster.database.stores.bytes);
    // An ID ends with the checksum of its record's writes.
    const checksum = (id) => id.split("_")[1];
    await until(async () => {
      const ids = await page.evaluate(recordIds, cluster.database.name);
      return ids.length === 1 && checksum(ids[0]) !== checksum(releasedId);
    }, "a record with the later write replaces the released one");
    await page.close();

    const next = await visit(`${origin}/site/index.html`, { context: page.context() });
    await next.getByTestId("saved-open").click();
    await says(next.getByTestId("copy-S2-later.txt"), /Later words/);
    await next.getByTestId("undo").click();
    await next.getByTestId("file-later.txt").waitFor({ state: "detached" });
    await next.getByTestId("undo").click();
    await says(next.getByTestId("copy-S1-mine.txt"), /My own words/);
    assert.deepEqual([...page.complaints, ...next.complaints], []);
    await page.context().close();
  });
}
