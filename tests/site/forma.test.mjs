// The SCORM packages in a model of Forma LMS behind Apache:
// - Each tab gets its own copy of the student's values, written into a page that Back may take from the cache.
// - Each commit, and the end of a session, sends that whole copy.
// - After a logout, a commit fails without an error code.
// - A package's files have the date 1980 of its zip entries, so browsers cache them for years.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { require, serve, takeLesson, until, visit, within } from "./browser.mjs";
import { CHALLENGE, handIn, readRecord, savedRecord, solvedAttempt } from "./records.mjs";

const { unzipSync } = require("fflate");

const LESSON = "waiting-for-some";
const TASK = "survive-a-restart";
const SCORE = "cmi.core.score.raw";
const TYPES = { html: "text/html", js: "text/javascript", css: "text/css", wasm: "application/wasm", svg: "image/svg+xml" };

const unpacked = (kind) => unzipSync(readFileSync(join(process.env.SCORM_PACKAGES, `${kind}-1.2.zip`)));

/** Runs in the platform's window. */
function installApi(values, login) {
  const commit = () => {
    const request = new XMLHttpRequest();
    request.open("POST", `/commit?${login}`, false);
    try {
      request.send(JSON.stringify(values));
    } catch {
      return String(navigator.sendBeacon(`/commit?${login}`, JSON.stringify(values)));
    }
    return String(request.status === 200);
  };
  window.values = values;
  window.API = {
    LMSInitialize: () => "true",
    LMSGetValue: (name) => values[name] ?? "",
    LMSSetValue: (name, value) => String(Boolean(Object.assign(values, { [name]: value }))),
    LMSCommit: commit,
    LMSFinish: commit,
    LMSGetLastError: () => "0",
    LMSGetErrorString: () => "",
  };
}

/** `students` has the values in the gradebook, by student. */
async function forma(kind, students = { a: {} }) {
  const server = { files: unpacked(kind), students, login: 1, missing: [], commits: [] };
  const { origin } = await serve({
    "/package/": (request, response) => {
      const path = new URL(request.url, "http://localhost").pathname.slice("/package/".length);
      if (server.guardsFiles) {
        return response.writeHead(401).end();
      }
      if (!server.files[path]) {
        server.missing.push(path);
        return response.writeHead(404).end();
      }
      const headers = { "Last-Modified": "Tue, 01 Jan 1980 00:00:00 GMT", "Content-Type": TYPES[path.split(".").pop()] ?? "text/plain" };
      return request.headers["if-modified-since"] ? response.writeHead(304).end() : response.writeHead(200, headers).end(server.files[path]);
    },
    "/play/": (student) => {
      const values = { "cmi.core.student_id": student, "cmi.core.student_name": `${student}, Student`, ...students[student] };
      return `<!doctype html><title>Forma</title><script>(${installApi})(${JSON.stringify(values)}, "${student}=${server.login}")</script>
        <iframe title="Activity" src="/package/embed/scorm.html?scorm=1.2" style="width: 100%; height: 760px"></iframe>`;
    },
    "/course": () => "<!doctype html><title>Course</title>",
    "/commit": async (request, response) => {
      const values = JSON.parse(Buffer.concat(await request.toArray()));
      const [[student, login]] = new URL(request.url, "http://localhost").searchParams;
      const isLoggedIn = Number(login) === server.login;
      if (isLoggedIn) {
        students[student] = values;
        server.commits.push(Number(values[SCORE] ?? 0));
      }
      response.writeHead(isLoggedIn ? 200 : 403).end();
    },
  }, { hasIndex: false });
  const open = async (student, options = {}) => {
    const tab = await visit(`${origin}/play/${student}`, { allowed: /40[13]|Synchronous/, ...options });
    const page = tab.frameLocator("iframe").frameLocator("iframe");
    return { tab, context: tab.context(), page, find: within(page), notice: tab.frameLocator("iframe").locator("#notice") };
  };
  const score = (student) => Number(students[student][SCORE] ?? 0);
  return { server, origin, open, score };
}

const exerciseCount = (files) => Buffer.from(files["exercises/course.toml"]).toString().match(/^id = /gm).length;
/** The score for so many exercises of the whole course. */
const share = (server, solved) => Math.round((10_000 * solved) / exerciseCount(server.files)) / 100;
const beforeHandIn = () => ({ "cmi.suspend_data": savedRecord({ progress: solvedAttempt() }) });
const leave = (tab) => tab.goto(new URL("/course", tab.url()).href);

async function solveChallenge({ page, find }) {
  await find(`challenge-${CHALLENGE}`).click();
  await handIn(page);
}

async function saveAllAnswers({ tab, find }) {
  await find("course-map").click();
  const [download] = await Promise.all([tab.waitForEvent("download"), find("hand-in-all").click()]);
  return { name: "answers.toml", mimeType: "text/plain", buffer: readFileSync(await download.path()) };
}

test("Forma: the tabs of one student share their progress, and closing any of them lowers no score", async () => {
  const { server, open, score } = await forma("course", { a: beforeHandIn(), b: {} });
  const first = await open("a");
  const { context } = first;
  const [second, inLab, otherStudent] = [await open("a", { context }), await open("a", { context }), await open("b", { context })];
  await inLab.find("course").evaluate(() => { location.hash = ""; });
  await inLab.find("course").waitFor({ state: "detached" });
  await solveChallenge(first);
  await second.find(`challenge-${CHALLENGE}`).getByText("solved").waitFor();
  await second.find(`lesson-${LESSON}`).click();
  await takeLesson(second.page);
  await until(() => score("a") === share(server, 2), "the gradebook has the work of both tabs");
  for (const { tab } of [second, first, inLab]) {
    await until(async () => Number(await tab.evaluate((name) => window.values[name], SCORE)) === share(server, 2), "each tab has the score");
    await leave(tab);
  }
  const again = await open("a", { context });
  await again.find(`lesson-${LESSON}`).getByText("finished").waitFor();
  await again.find(`challenge-${CHALLENGE}`).getByText("solved").waitFor();
  assert.equal(score("a"), share(server, 2));
  assert.equal(await otherStudent.page.locator("progress").first().getAttribute("value"), "0");
  assert.deepEqual([first, second, inLab].flatMap(({ tab }) => tab.complaints), []);
  await context.close();
});

test("Forma: a tab that has slept through newer work leaves without a commit", async () => {
  const { server, open, score } = await forma("course", { a: beforeHandIn() });
  const asleep = await open("a");
  await asleep.find("course").waitFor();
  await asleep.tab.addInitScript(() => { BroadcastChannel.prototype.__defineSetter__("onmessage", () => {}); });
  await asleep.tab.reload();
  await asleep.find("course").waitFor();
  const awake = await open("a", { context: asleep.context });
  await solveChallenge(awake);
  await until(() => score("a") === share(server, 1), "the gradebook has the challenge");
  const launcher = asleep.tab.mainFrame().childFrames()[0];
  await launcher.evaluate(() => dispatchEvent(new PageTransitionEvent("pagehide")));
  assert.equal(Math.min(...server.commits.slice(server.commits.indexOf(share(server, 1)))), share(server, 1));
  await asleep.context.close();
});

test("Forma: without a student ID, the later tab says so and shows no exercise", async () => {
  const { open } = await forma("lesson", { a: { "cmi.core.student_id": "" } });
  const first = await open("a");
  await first.find("exercise").waitFor();
  const later = await open("a", { context: first.context });
  await later.notice.getByText("already open in another tab").waitFor();
  assert.equal(await later.tab.frameLocator("iframe").locator("iframe").count(), 0);
  assert.equal(await first.notice.textContent(), "");
  await first.context.close();
});

test("Forma: a page from the history asks to be opened again, and overwrites nothing", async () => {
  const { server, open, score } = await forma("lesson");
  const { tab, context, page, find, notice } = await open("a");
  await takeLesson(page);
  await until(() => score("a") === 100, "the gradebook has the lesson");
  const launcher = tab.mainFrame().childFrames()[0];
  await launcher.evaluate(() => ["pagehide", "pageshow"].map((type) => dispatchEvent(new PageTransitionEvent(type, { persisted: true }))));
  await notice.getByText("open the activity again").waitFor();
  assert.equal(await tab.frameLocator("iframe").locator("iframe").count(), 0);

  await leave(tab);
  const commits = server.commits.length;
  await tab.goBack();
  await notice.getByText("open the activity again").waitFor();
  assert.equal(await tab.evaluate((name) => window.values[name], SCORE), undefined, "the page has the values of the visit's start");
  await tab.reload();
  await find("judged-vanished").waitFor();
  assert.deepEqual(server.commits.slice(commits).filter((score) => score !== 100), []);
  await context.close();
});

test("Forma: no link in a new tab leads to an exercise", async () => {
  const { server, open } = await forma("course");
  const { context, find } = await open("a");
  const inNewTab = async (link) => (await Promise.all([context.waitForEvent("page"), link.click({ button: "middle" })]))[0];
  const isRefused = (tab) => tab.getByRole("heading", { name: "Continue in your learning platform" }).waitFor();
  await isRefused(await inNewTab(find(`challenge-${CHALLENGE}`)));

  server.files[`exercises/${TASK}.toml`] = server.files[`exercises/workshop/${TASK}.toml`];
  await find("course").evaluate((_, task) => { location.hash = `#/course/${task}`; }, TASK);
  const lab = await inNewTab(find("workshop").contentFrame().locator("[data-testid=open-lab]"));
  await within(lab)("site-learn").click();
  await isRefused(await inNewTab(within(lab)("open-workshop")));
  await lab.goto(new URL("manual/index.html", lab.url()).href);
  await within(lab)("site-learn").click();
  await within(lab)("open-course").click();
  await isRefused(lab);
  assert.deepEqual(server.missing, []);
  await context.close();
});

test("Forma: the package of one lesson offers no way to the pages that it leaves out", async () => {
  const { server, open } = await forma("lesson");
  assert.deepEqual(Object.keys(server.files).filter((path) => /^(manual|figure)\//.test(path)), ["figure/index.html"]);
  const { context, page, find } = await open("a");
  await find("course-map").click();
  await find(`lesson-${LESSON}`).waitFor();
  assert.ok(await find("write-exercise").isHidden());
  await find("course-leave").click();
  await find("share").click();
  await find("share-file").waitFor();
  assert.deepEqual(await page.locator(".sharing :is(textarea, [data-testid^=demo-]):visible").evaluateAll((all) => all.map(({ id }) => id)), ["link"]);

  const lab = await context.newPage();
  await lab.goto(await find("share-link").inputValue());
  await within(lab)("share").waitFor();
  assert.equal(await lab.locator("a:visible").count(), 0);
  await lab.evaluate(() => { location.hash = "#/website"; });
  await lab.getByRole("heading", { name: "Not part of this assignment" }).waitFor();
  assert.deepEqual(server.missing, []);
  await context.close();
});

test("Forma: a student's own file rescues work after a logout, and another student's is refused", async () => {
  const { server, open, score } = await forma("lesson", { a: {}, b: {} });
  const loggedOut = await open("a");
  await loggedOut.find("exercise").waitFor();
  await until(() => server.students.a["cmi.suspend_data"], "the opened lesson is saved");
  server.login += 1;
  await takeLesson(loggedOut.page);
  await loggedOut.notice.getByText(/it refused the request.*Save all answers.*Import/).waitFor();
  const file = await saveAllAnswers(loggedOut);
  await leave(loggedOut.tab);

  const importAs = async (student) => {
    const opened = await open(student, { context: loggedOut.context });
    await opened.find("course-map").click();
    await opened.find("progress-import").setInputFiles(file);
    return opened.page;
  };
  await (await importAs("b")).getByText("saved under another student's login").first().waitFor();
  assert.deepEqual([score("a"), score("b")], [0, 0]);
  await importAs("a");
  await until(() => score("a") === 100, "the gradebook has the rescued lesson");
  await loggedOut.context.close();
});

test("Forma: an import leaves a first answer that the platform holds", async () => {
  const { server, open, score } = await forma("lesson");
  const right = await open("a");
  await takeLesson(right.page);
  await until(() => score("a") === 100, "the gradebook has the lesson");
  const file = await saveAllAnswers(right);
  const { progress } = readRecord(server.students.a["cmi.suspend_data"]);
  await leave(right.tab);
  const wrong = progress.replaceAll('"lost-told"', '"kept"').replace(/points = \d+/, "points = 0").replace("right = true", "right = false");
  server.students.b = { "cmi.suspend_data": savedRecord({ best: undefined, progress: wrong }) };

  const { context, page, find } = await open("b", { context: right.context });
  await find("course-map").click();
  await find("progress-import").setInputFiles({ ...file, buffer: Buffer.from(file.buffer.toString().replace(/^# platform.*\n/m, "")) });
  await page.getByText("The answers that you gave here to “Waiting for all, some or none” still count.").first().waitFor();
  assert.equal(await page.getByText("finished, full marks").count(), 0);
  assert.equal(score("b"), 0);
  await context.close();
});

test("Forma: a package that is unzipped over the old one appears at the next visit", async () => {
  const { server, open, score } = await forma("lesson");
  const before = await open("a");
  await takeLesson(before.page);
  await until(() => score("a") === 100, "the gradebook has the lesson");
  await leave(before.tab);
  const revised = unpacked("course");
  revised["embed/launch.js"] = Buffer.concat([revised["embed/launch.js"], Buffer.from("\ndocument.title = 'Revised';")]);
  server.files = revised;

  const { tab, context, find } = await open("a", { context: before.context });
  await find(`lesson-${LESSON}`).getByText("finished").waitFor();
  await find("lesson-one-copy").waitFor();
  assert.equal(await tab.mainFrame().childFrames()[0].title(), "Revised");
  await until(() => score("a") === share(server, 1), "the score follows the new total");
  await context.close();
});

test("Forma: a tab from before a revision hands its work over, and saves no more", async () => {
  const { server, open, score } = await forma("lesson");
  const old = await open("a");
  await takeLesson(old.page);
  await until(() => score("a") === 100, "the gradebook has the lesson");
  server.files = unpacked("course");
  const revised = await open("a", { context: old.context });
  await old.notice.getByText("has been revised").waitFor();
  await revised.find(`lesson-${LESSON}`).getByText("finished").waitFor();
  await until(() => score("a") === share(server, 1), "the score follows the new total");
  await old.tab.mainFrame().childFrames()[0].evaluate(() => dispatchEvent(new PageTransitionEvent("pagehide")));
  assert.equal(score("a"), share(server, 1));
  await old.context.close();
});

test("Forma: an exercise that a logout withholds says so, and opens after a login", async () => {
  const { server, open } = await forma("course");
  const { context, page, find } = await open("a");
  await find("course").waitFor();
  server.guardsFiles = true;
  // The map has already fetched the lessons for their pictures.
  await find(`challenge-${CHALLENGE}`).click();
  await page.getByText("you seem to be logged out").first().waitFor();
  server.guardsFiles = false;
  await page.getByRole("button", { name: "Try again" }).click();
  await find("exercise").waitFor();
  await context.close();
});

test("Forma: a launch without credit says so", async () => {
  const { open } = await forma("lesson", { a: { "cmi.core.credit": "no-credit" } });
  const { context, notice } = await open("a");
  await notice.getByText("without credit").waitFor();
  await context.close();
});
