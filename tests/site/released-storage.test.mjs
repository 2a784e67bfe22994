// What the releases stored for a student, in a learning platform and in the browser.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, visit, within } from "./browser.mjs";
import { fixture } from "./released.mjs";
import { says } from "./simple.mjs";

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
    window.API = {
      LMSInitialize: succeed,
      LMSFinish: succeed,
      LMSCommit: succeed,
      LMSSetValue: succeed,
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
