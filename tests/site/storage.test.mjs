// What a platform's student gets back: all the progress that fits, and nobody else's code.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { test } from "node:test";

import { canOffer, draftKey } from "../../static/workshop/storage-keys.js";
import { dist, folder, packages, serve, until, visit, within } from "./browser.mjs";
import { savedRecord } from "./records.mjs";
import { says } from "./simple.mjs";

const TASK = "survive-a-restart";
const { origin } = await serve({
  [`/site/exercises/${TASK}.toml`]: () => folder(dist)(`exercises/workshop/${TASK}.toml`),
  "/site/": folder(dist),
  "/courses/": () => folder(dist)(`exercises/workshop/${TASK}.toml`),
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

async function embed(page, query, state = "") {
  await page.goto(`${origin}/school`);
  await page.evaluate(async (options) => {
    const onProgress = ({ state }) => (window.state = state);
    (await import("/site/embed/replicarium.js")).embed(document.body, { ...options, onProgress });
  }, { site: `/site/index.html${query}`, exercise: TASK, state });
  return page.frameLocator("iframe");
}

const editorOf = (course) => course.frameLocator("[data-testid=workshop]").locator(".cm-content");
const offersOf = (course) => course.frameLocator("[data-testid=workshop]").locator("#replace").innerHTML();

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
    const course = await open(page, "A");
    await says(editorOf(course), /written by A/);
    assert.match(await offersOf(course), /written by a visitor/);
    // Open edX gives no ID, so B could be A before the first Submit.
    assert.equal(/written by B/.test(await offersOf(course)), platform === "Open edX");
    await page.context().close();
  });
}

test("a student's code outlives a platform that clears the local storage, as Moodle does", async () => {
  const open = PLATFORMS["SCORM 1.2"];
  const page = await sharedBrowser();
  await addToStarter(page, await open(page, "A"), "written by A");
  const backedUp = () => page.evaluate(async () => {
    const { objectStore } = await import("/site/embed/database.js");
    return JSON.stringify(await objectStore("replicarium-workshop-drafts", "drafts")((store) => store.getAll()));
  });
  await until(async () => (await backedUp()).includes("written by A"), "the draft has its second copy");
  await page.evaluate(() => localStorage.clear());
  await says(editorOf(await open(page, "A")), /written by A/);
  assert.doesNotMatch(await offersOf(await open(page, "B")), /written by A/);
  await page.context().close();
});

test("without an ID, the state brings a student's draft back, and an earlier draft is only offered", async () => {
  const page = await sharedBrowser();
  await addToStarter(page, await embed(page, ""), "written by A");
  await page.waitForFunction(() => window.state.includes("# drafts: "));
  const state = await page.evaluate(() => window.state);

  // The next student has a new tab.
  await page.evaluate(() => sessionStorage.clear());
  const course = await embed(page, "");
  const workshop = course.frameLocator("iframe");
  await says(workshop.locator("#storage-note"), /earlier draft/);
  await addToStarter(page, course, "written by B");
  assert.doesNotMatch(await offersOf(course), /written by A/);
  await workshop.locator("#replace").selectOption({ label: "Earlier draft 1 in this browser (1 line)" });
  await says(editorOf(course), /written by a visitor/);
  await says(workshop.locator("#storage-note"), /Keep a copy/);

  await says(editorOf(await embed(page, "", state)), /written by A/);
  assert.match(await offersOf(course), /written by B/, "the tab offers a draft whose state was not stored");
  await page.waitForFunction((expected) => window.state === expected, state);
  await page.context().close();
});

/** Runs in each frame. */
function countPersistenceRequests() {
  window.persistenceRequests = 0;
  navigator.storage.persist = async () => {
    top.persistenceRequests += 1;
    return false;
  };
}

test("two courses continue a draft of an earlier release, and don't overwrite each other's", async () => {
  const page = await sharedBrowser();
  await page.addInitScript(countPersistenceRequests);
  const open = (course) => page.goto(`${origin}/site/index.html?course=/courses/${course}/${TASK}.toml#/course/${TASK}`);
  for (const course of ["first", "second"]) {
    await open(course);
    await says(editorOf(page), /written by a visitor$/);
    assert.equal(await page.evaluate(() => window.persistenceRequests), 0);
    await editorOf(page).click();
    await page.keyboard.insertText(` in the ${course} course`);
    await page.waitForFunction(() => window.persistenceRequests === 1);
  }
  await open("first");
  await says(editorOf(page), /visitor in the first course$/);
  await page.context().close();
});

test("a student is offered drafts from any course, but none of another student or task", () => {
  const student = "mailto:a@example.org";
  assert.equal(draftKey("task", { student }), `replicarium.workshop.1.task:${student}`);
  for (const course of [undefined, "/term/", "https://example.org:8000/@a/course.toml"]) {
    assert.ok(canOffer(draftKey("task", { course }), "task", student));
    assert.ok(canOffer(draftKey("task", { course, student }), "task", student));
    assert.ok(!canOffer(draftKey("task-2", { course, student }), "task", student));
    for (const other of [undefined, "mailto:a", "mailto:a@example.com"]) {
      assert.ok(!canOffer(draftKey("task", { course, student }), "task", other));
    }
  }
});

test("once there is progress, the course asks for persistent storage and suggests an export", async () => {
  const page = await visit("about:blank");
  await page.addInitScript(countPersistenceRequests);
  await page.goto(`${origin}/site/index.html#/course`);
  await says(page.getByTestId("storage-note"), /^Saved in this browser only\.$/);
  assert.equal(await page.locator("input[accept]").count(), 0, "iOS would disable .toml files");
  const choose = (id, name, content) => page.getByTestId(id).setInputFiles({ name, mimeType: "", buffer: Buffer.from(content) });
  await choose("course-files", "photo.jpg", [0xff, 0xd8, 0]);
  await page.getByTestId("toast").getByText("This course can't be opened").waitFor();
  assert.equal(await page.evaluate(() => window.persistenceRequests), 0);
  await choose("progress-import", "progress.toml.txt", 'progress = 1\n[exercise.one-copy]\nseed = 1\nstep = "why"\ndone = true\n');
  await says(page.getByTestId("storage-note"), /Save a backup/);
  assert.equal(await page.evaluate(() => window.persistenceRequests), 1);
  await page.context().close();
});

test("the map doesn't say that progress is saved while the browser refuses its storage", async () => {
  const page = await visit("about:blank");
  await page.addInitScript(() => Object.defineProperty(window, "localStorage", {
    get() {
      throw new DOMException("refused", "SecurityError");
    },
  }));
  await page.goto(`${origin}/site/index.html#/course`);
  await says(page.getByTestId("storage-note"), /^Not being saved/);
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
    const submission = `submission = 1\nexercise = "lose-an-ok"\nrevision = 1\nengine = "1"\nseed = 1\n# ${attempt}`;
    const progress = `progress = 1\n\n[exercise."lose-an-ok"]\nseed = 1\nstep = "work"\ndone = true\ntries = 7\nattempt = ${JSON.stringify(submission)}\nanswers = {  }\n`;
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
  // As the previous release shortened it.
  const streak = "streak = { first_seed = 5, start = 3, answers = [], tries = 3 }";
  const saved = savedRecord({ progress: `progress = 1\n[exercise."who-wins-the-vote"]\nseed = 5\nstep = "work"\ntries = 3\n${streak}\n` });
  const page = await visit("about:blank");
  const course = await launch(page, "scorm.html?exercises=who-wins-the-vote", installLimit, { saved, limit: 4_096, where: "set" });
  await says(within(course)("practice"), /doesn't count toward your streak/);
  assert.match(await progressIn(course), /first_seed = 5, start = 3/);
  await page.context().close();
});
