// What a platform's student gets back: all the progress that fits, and nobody else's code.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { shortened } from "../../static/embed/progress.js";
import { dist, folder, packages, serve, until, visit, within } from "./browser.mjs";
import { readRecord, savedRecord } from "./records.mjs";
import { says } from "./simple.mjs";

const TASK = "survive-a-restart";
const { origin } = await serve({
  [`/site/exercises/${TASK}.toml`]: () => folder(dist)(`exercises/workshop/${TASK}.toml`),
  "/site/": folder(dist),
  "/again/": folder(join(packages, "node_modules/scorm-again/dist")),
  "/xapi/": (request, response) => response.writeHead(request.method === "GET" ? 404 : 204).end(),
  "/school": () => `<!doctype html><title>School</title><style>iframe { width: 100%; height: 760px }</style>
    <script src="/again/scorm12.min.js"></script><script src="/again/scorm2004.min.js"></script><body>`,
}, { hasIndex: false });

/** Opens a launch page in the school's page, after `install` has run there. Returns the course's frame. */
async function launch(page, address, install = () => {}, options = undefined) {
  await page.goto(`${origin}/school`);
  await page.evaluate(install, options);
  await page.evaluate((src) => new Promise((onload) => {
    document.body.append(Object.assign(document.createElement("iframe"), { src, onload }));
  }), `/site/embed/${address}`);
  return page.frameLocator("iframe").frameLocator("iframe");
}

const edxStates = new Map();
const PLATFORMS = {
  "SCORM 1.2": (page, student) => launch(page, `scorm.html?exercises=${TASK}`, (id) => {
    window.API = new window.Scorm12API({});
    window.API.cmi.core.student_id = id;
  }, student),
  "SCORM 2004": (page, student) => launch(page, `scorm.html?exercises=${TASK}`, (id) => {
    window.API_1484_11 = new window.Scorm2004API({});
    window.API_1484_11.cmi.learner_id = id;
  }, student),
  xAPI(page, name) {
    const actor = JSON.stringify({ account: { homePage: origin, name } });
    return launch(page, `xapi.html?${new URLSearchParams({ exercises: TASK, endpoint: `${origin}/xapi/`, auth: "Basic YTpi", actor, activity_id: origin })}`);
  },
  async "Open edX"(page, student) {
    const course = await launch(page, `jsinput.html?exercises=${TASK}`);
    await page.evaluate((state) => frames[0].setState(state), edxStates.get(student));
    edxStates.set(student, await until(() => page.evaluate(() => frames[0].getState()), "there is a state"));
    return course;
  },
  "an embedding page": (page, student) => embed(page, `?student=${student}`),
};

async function embed(page, query) {
  await page.goto(`${origin}/school`);
  await page.evaluate(async (options) => {
    (await import("/site/embed/replicarium.js")).embed(document.body, options);
  }, { site: `/site/index.html${query}`, exercise: TASK, state: "" });
  return page.frameLocator("iframe");
}

const editorOf = (course) => course.frameLocator("[data-testid=workshop]").locator(".cm-content");

async function addToStarter(page, course, text) {
  await says(editorOf(course), /function/);
  assert.doesNotMatch(await editorOf(course).textContent(), /written by/);
  await editorOf(course).click();
  await page.keyboard.insertText(`/* ${text} */`);
  await says(editorOf(course), new RegExp(text));
}

async function sharedBrowser() {
  const page = await visit(`${origin}/school`);
  await page.evaluate((key) => localStorage.setItem(key, '{"source":"// a function written by a visitor"}'), `replicarium.workshop.1.${TASK}`);
  return page;
}

for (const [platform, open] of Object.entries(PLATFORMS)) {
  test(`${platform}: students who share a browser each get their own code`, async () => {
    const page = await sharedBrowser();
    for (const student of ["A", "B"]) {
      await addToStarter(page, await open(page, student), `written by ${student}`);
    }
    await says(editorOf(await open(page, "A")), /written by A/);
    await page.context().close();
  });
}

test("an unknown student's code lasts only as long as the course's frame", async () => {
  const page = await sharedBrowser();
  const course = await embed(page, "");
  await addToStarter(page, course, "written by A");
  await course.frameLocator("iframe").locator("#unsaved").waitFor();
  await course.locator("body").evaluate(() => (location.hash = "#/course"));
  await within(course)("workshop").waitFor({ state: "detached" });
  await course.locator("body").evaluate(() => history.back());
  await says(editorOf(course), /written by A/);
  assert.doesNotMatch(await page.evaluate(() => JSON.stringify(localStorage)), /written by A/);
  await page.context().close();
});

/** Runs in the school's page. scorm-again checks every value but the saved text, whose limit is enforced `where` it says. */
function installLimit({ saved, limit, where }) {
  const runtime = new window.Scorm12API({});
  const calls = ["LMSInitialize", "LMSFinish", "LMSGetLastError", "LMSGetErrorString"];
  let text;
  window.API = {
    ...Object.fromEntries(calls.map((name) => [name, runtime[name].bind(runtime)])),
    LMSGetValue: (name) => (name === "cmi.suspend_data" ? text ?? saved : runtime.LMSGetValue(name)),
    LMSSetValue(name, value) {
      if (name !== "cmi.suspend_data") {
        return runtime.LMSSetValue(name, value);
      }
      if (where === "set" && value.length > limit) {
        return "false";
      }
      text = value;
      return "true";
    },
    LMSCommit() {
      if (where === "commit" && text?.length > limit) {
        return "false";
      }
      window.stored = text?.slice(0, limit);
      return "true";
    },
  };
}

const progressIn = (course) => course.locator("body").evaluate(() => window.name);

for (const { platform, ...options } of [
  { platform: "takes more, as Moodle does", limit: 64_000, where: "set" },
  { platform: "refuses a long value", limit: 4_096, where: "set" },
  { platform: "refuses a long commit", limit: 4_096, where: "commit" },
  { platform: "silently truncates", limit: 4_096, where: "database" },
]) {
  test(`SCORM 1.2: long progress resumes on a platform that ${platform}`, async () => {
    const attempt = randomBytes(6_000).toString("hex");
    const progress = `progress = 1\n\n[exercise."lose-an-ok"]\nseed = 1\nstep = "work"\ndone = true\ntries = 7\nattempt = "${attempt}"\nanswers = {  }\n`;
    const page = await visit("about:blank");
    let saved = savedRecord({ progress });
    let course;
    for (let round = 0; round < 2; round++) {
      course = await launch(page, "scorm.html", installLimit, { saved, ...options });
      saved = await until(() => page.evaluate(() => window.stored), "the progress is saved");
      assert.equal(await page.frameLocator("iframe").locator("#notice").textContent(), "");
    }
    assert.match(await progressIn(course), /done = true\ntries = 7/);
    assert.equal((await progressIn(course)).includes(attempt), options.limit > 4_096);
    await page.context().close();
  });
}

test("after the shortest progress, an answered variant is only practice", async () => {
  const fixture = readFileSync(new URL("../fixtures/released/formats/progress-with-streak.toml", import.meta.url), "utf8");
  const saved = savedRecord({ progress: [...shortened(fixture.replace(/^revision = .*/m, "revealed = [5]"))].at(-1) });
  assert.doesNotMatch(readRecord(saved).progress, /revealed|election/);
  const page = await visit("about:blank");
  const course = await launch(page, "scorm.html?exercises=who-wins-the-vote", installLimit, { saved, limit: 4_096, where: "set" });
  await says(within(course)("practice"), /doesn't count toward your streak/);
  assert.match(await progressIn(course), /first_seed = 5, start = 3/);
  await page.context().close();
});
