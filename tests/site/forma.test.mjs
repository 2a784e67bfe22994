// The SCORM packages in a model of Forma LMS behind Apache:
// - Each tab gets its own copy of the student's values, written into a page that Back may take from the cache.
// - Each commit, and the end of a session, sends that whole copy.
// - After a logout, a commit fails without an error code.
// - A package's files have the date 1980 of its zip entries, so browsers cache them for years.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { Presence } from "../../static/embed/presence.js";
import { require, serve, takeLesson, until, visit, within } from "./browser.mjs";
import { CHALLENGE, handIn, isBackedUp, readRecord, savedRecord, solvedAttempt } from "./records.mjs";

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
      const isLoggedIn = Number(login) === server.login && !server.isDown;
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
const launcherOf = (tab) => tab.mainFrame().childFrames()[0];
const hidePage = (tab) => launcherOf(tab).evaluate(() => dispatchEvent(new PageTransitionEvent("pagehide")));
const solvedCount = async ({ find }) => Number(await find("course").locator("progress").first().getAttribute("value"));

/** Waits until the tab has saved what it found at its launch. */
const hasSaved = ({ tab }) => tab.waitForFunction(() => window.values["cmi.suspend_data"]?.startsWith("r2:"));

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
  // Chromium's cache in memory fails when several tabs download the unoptimized lab at once.
  const openMap = async (student, context) => {
    const opened = await open(student, { context });
    await opened.find("course").waitFor();
    return opened;
  };
  const first = await openMap("a");
  const { context } = first;
  const [second, inLab, otherStudent] = [await openMap("a", context), await openMap("a", context), await openMap("b", context)];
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
  assert.equal(await solvedCount(otherStudent), 0);
  assert.deepEqual([first, second, inLab].flatMap(({ tab }) => tab.complaints), []);
  await context.close();
});

test("Forma: a tab that has slept through newer work saves nothing, and asks to be opened again", async () => {
  const { server, open, score } = await forma("course", { a: beforeHandIn() });
  const asleep = await open("a");
  await asleep.find("course").waitFor();
  await asleep.tab.addInitScript(() => { BroadcastChannel.prototype.__defineSetter__("onmessage", () => {}); });
  await asleep.tab.reload();
  await asleep.find("course").waitFor();
  const awake = await open("a", { context: asleep.context });
  await solveChallenge(awake);
  await until(() => score("a") === share(server, 1), "the gradebook has the challenge");
  // It may have closed the exercises already.
  await launcherOf(asleep.tab).evaluate((lesson) => frames[0]?.location.assign(`${frames[0].location.href}/${lesson}`), LESSON);
  await asleep.notice.getByText("open the activity again").waitFor();
  await hidePage(asleep.tab);
  assert.equal(Math.min(...server.commits.slice(server.commits.indexOf(share(server, 1)))), share(server, 1));
  await asleep.context.close();
});

test("Forma: a forgotten tab on another computer lowers no score, whether it is browsed, closed, or used after a sleep", async () => {
  const { server, open, score } = await forma("course", { a: beforeHandIn() });
  const closed = await open("a");
  await hasSaved(closed);
  const asleep = await open("a");
  await hasSaved(asleep);
  const awake = await open("a");
  await solveChallenge(awake);
  await until(() => score("a") === share(server, 1), "the gradebook has the challenge");
  await closed.find(`lesson-${LESSON}`).click();
  await isBackedUp(closed.tab, ({ progress }) => progress.includes(`last = "${LESSON}"`) && progress.includes('step = "predict"'));
  await hidePage(closed.tab);
  assert.equal(score("a"), share(server, 1));

  await launcherOf(asleep.tab).evaluate((lesson) => {
    const { now } = Date;
    Date.now = () => now() + 5 * 60_000;
    frames[0].location.hash = `#/course/${lesson}`;
  }, LESSON);
  await asleep.notice.getByText("open the activity again").waitFor();
  assert.equal(await asleep.tab.frameLocator("iframe").locator("iframe").count(), 0);
  await hidePage(asleep.tab);
  assert.equal(score("a"), share(server, 1));
  await Promise.all([closed, asleep, awake].map(({ context }) => context.close()));
});

test("a student is away after a quarter of an hour without work, also if the tab stays awake", (t) => {
  t.mock.timers.enable({ apis: ["Date"] });
  const presence = new Presence();
  const staysFor = (minutes) => Array.from({ length: minutes }).every(() => {
    t.mock.timers.tick(60_000);
    return presence.check();
  });
  assert.ok(staysFor(14));
  presence.renew();
  assert.ok(staysFor(15));
  assert.ok(!staysFor(1));
  presence.renew();
  assert.ok(!presence.check());
});

test("Forma: the browser restores what another computer has overwritten, but not what a teacher has reset", async () => {
  const { server, open, score } = await forma("course", { a: beforeHandIn() });
  const other = await open("a");
  await hasSaved(other);
  const first = await open("a");
  const { context } = first;
  await solveChallenge(first);
  await until(() => score("a") === share(server, 1), "the gradebook has the challenge");
  await isBackedUp(first.tab, ({ mark }) => mark.score > 0);
  await leave(first.tab);
  await other.find(`lesson-${LESSON}`).click();
  await takeLesson(other.page);
  const hasLessonAndMark = ({ progress, mark }) => /done = true/.test(progress.split(`exercise = "${LESSON}"`)[1]) && mark.score > 0;
  await until(() => hasLessonAndMark(readRecord(server.students.a["cmi.suspend_data"])), "the lesson is saved with its mark");
  await other.context.close();

  // Moodle does this.
  await first.tab.evaluate(() => localStorage.clear());
  const restored = await open("a", { context });
  await until(() => score("a") === share(server, 2), "the gradebook has the work of both computers");
  await isBackedUp(restored.tab, ({ mark }) => Math.round(10_000 * mark.score) / 100 === share(server, 2));
  await leave(restored.tab);
  server.students.a = { ...server.students.a, "cmi.suspend_data": server.students.a["cmi.suspend_data"].slice(0, 40), [SCORE]: "0" };
  const truncated = await open("a", { context });
  await truncated.find(`challenge-${CHALLENGE}`).getByText("solved").waitFor();
  await until(() => score("a") === share(server, 2), "the gradebook has the score again");
  assert.equal(await truncated.notice.textContent(), "");
  assert.equal(await truncated.find("unreadable-progress").count(), 0);

  // The earlier attempt's tab is still open.
  server.students.a = {};
  const reset = await open("a", { context });
  await truncated.notice.getByText("started again in another tab").waitFor();
  await hasSaved(reset);
  await reset.tab.reload();
  assert.deepEqual([await solvedCount(reset), score("a")], [0, 0]);
  await context.close();
});

test("Forma: work returns although no commit of its first visit has arrived", async () => {
  const { server, open, score } = await forma("lesson");
  server.isDown = true;
  const { tab, context, page, notice } = await open("a");
  await takeLesson(page);
  await notice.getByText("has not saved").waitFor();
  await isBackedUp(tab, ({ mark }) => mark.hasPassed);
  await leave(tab);
  server.login += 1;
  server.isDown = false;
  await open("a", { context });
  await until(() => score("a") === 100, "the gradebook has the lesson");
  await context.close();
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
  await launcherOf(tab).evaluate(() => ["pagehide", "pageshow"].map((type) => dispatchEvent(new PageTransitionEvent(type, { persisted: true }))));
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

test("Forma: work after a logout returns in this browser, or elsewhere from a file that no other student can import", async () => {
  const { server, open, score } = await forma("lesson", { a: {}, b: {} });
  const loggedOut = await open("a");
  await loggedOut.find("exercise").waitFor();
  await until(() => server.students.a["cmi.suspend_data"], "the opened lesson is saved");
  server.login += 1;
  await takeLesson(loggedOut.page);
  await loggedOut.notice.getByText(/it refused the request.*open the activity again in this browser/).waitFor();
  const file = await saveAllAnswers(loggedOut);
  await isBackedUp(loggedOut.tab, ({ mark }) => mark.hasPassed);
  await leave(loggedOut.tab);
  const beforeLogout = server.students.a;

  const elsewhere = (await open("b")).context;
  const importAs = async (student) => {
    const opened = await open(student, { context: elsewhere });
    await opened.find("course-map").click();
    await opened.find("progress-import").setInputFiles(file);
    return opened.page;
  };
  await (await importAs("b")).getByText("saved under another student's login").first().waitFor();
  assert.deepEqual([score("a"), score("b")], [0, 0]);
  await importAs("a");
  await until(() => score("a") === 100, "the gradebook has the imported lesson");
  await elsewhere.close();

  server.students.a = beforeLogout;
  await open("a", { context: loggedOut.context });
  await until(() => score("a") === 100, "the gradebook has the restored lesson");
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
  assert.equal(await launcherOf(tab).title(), "Revised");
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
  await hidePage(old.tab);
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
