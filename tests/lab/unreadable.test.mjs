// Stored progress and saved runs that can't be read are kept, and offered for download.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, PHONE, onEach, withLab } from "../site/lab.mjs";
import { IDLE } from "./engine.mjs";
import { COURSE_MAP } from "./samples.mjs";

/** Progress as a later version might write it. */
const NEWER_PROGRESS = 'progress = 3\nname = "Zoë <b>"\n';
const UNKNOWN_STEP = 'progress = 1\n\n[exercise."one-copy"]\nseed = 1\nstep = "review"\n';
const DAMAGED_RUN = [1, 2, 3, 4, 255, 0];

const storeProgress = (lab, text) => lab.evaluate((text) => localStorage.setItem("replicarium-course", text), text);
const storedProgress = (lab) => lab.evaluate(() => localStorage.getItem("replicarium-course"));

async function makeProgress(lab) {
  await lab.goTo("#/course/waiting-for-some");
  await lab.click("answer-v3", "lock-read");
  await lab.expect("exercise", "data-step", "observe");
}

async function downloadProgress(lab) {
  const { name, text } = await lab.download("unreadable-download");
  assert.match(name, /^replicarium-progress-unreadable-1/);
  return text;
}

function assertDamagedRun(file, name) {
  assert.ok(file.name.startsWith(`replicarium-run-${name}`), file.name);
  assert.deepEqual([...file.bytes], DAMAGED_RUN);
}

/** Calls a function in the page with the stores `runs` and `bytes`, and gives the result of the request that it returns. */
function inDatabase(lab, callback, ...parameters) {
  const transact = (callback, parameters) => new Promise((resolve) => {
    indexedDB.open("replicarium").onsuccess = ({ target: { result: database } }) => {
      const transaction = database.transaction(["runs", "bytes"], "readwrite");
      const request = callback({ runs: transaction.objectStore("runs"), bytes: transaction.objectStore("bytes") }, ...parameters);
      transaction.oncomplete = () => {
        database.close();
        resolve(request?.result);
      };
    };
  });
  return lab.evaluate(`(parameters) => (${transact})(${callback}, parameters)`, parameters);
}

/** Changes the run, waits until the browser has saved it, and gives its name. */
async function saveRun(lab) {
  await lab.click("add-server", "runs");
  await lab.locate(".kept-runs li");
  await lab.press("Escape");
  const [name] = await inDatabase(lab, ({ runs }) => runs.getAllKeys());
  return name;
}

function addThreeDamagedAndThirtyGoodRuns({ runs, bytes }, damaged, good) {
  const entries = { oldest: ["Oldest", 1, 1, "oldest"], foreign: { format: 3 }, recent: ["Recent", 1, 1000, "recent"] };
  for (const [name, entry] of Object.entries(entries)) {
    runs.put(entry, name);
    bytes.put(new Uint8Array(damaged), name);
  }
  bytes.get(good).onsuccess = ({ target }) => {
    for (let at = 10; at < 40; at++) {
      runs.put(["Good", 1, at, `good-${at}`], `good-${at}`);
      bytes.put(target.result, `good-${at}`);
    }
  };
}

test("unreadable progress outlasts new progress until it is deleted", () => onEach([DESKTOP, PHONE], IDLE, async (lab, screen) => {
  const text = screen === DESKTOP ? NEWER_PROGRESS : UNKNOWN_STEP;
  await storeProgress(lab, text);
  await lab.goTo("#/course");
  await lab.find("course");
  assert.match(await lab.text("unreadable-progress"), /can’t be read\. A copy has been kept/);
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  await makeProgress(lab);
  await lab.page.reload();
  await lab.expect("exercise", "data-step", "observe");
  assert.equal(await lab.count("[data-testid=unreadable-delete]"), 0, "it is not downloaded yet");
  assert.equal(await downloadProgress(lab), text);
  await lab.click("unreadable-delete");
  await lab.page.reload();
  await lab.expect("exercise", "data-step", "observe");
  assert.equal(await lab.count("[data-testid=unreadable-progress]"), 0);
}));

test("unreadable progress stays in place when there is no room for a backup", () => withLab(DESKTOP, IDLE, async (lab) => {
  // More than half of what a browser gives an origin.
  const text = "x".repeat(3 << 20);
  await storeProgress(lab, text);
  await makeProgress(lab);
  assert.match(await lab.text("unreadable-progress"), /New progress won’t be saved/);
  assert.ok((await storedProgress(lab)) === text, "it was replaced");
  assert.ok((await downloadProgress(lab)) === text, "the download differs");
  await lab.click("unreadable-delete");
  assert.match(await storedProgress(lab), /waiting-for-some/);
}));

test("students who share a browser download and delete only their own unreadable progress", () => withLab(DESKTOP, IDLE, async (lab) => {
  const work = (student, text) => `[[record]]\nstudent = "${student}"\ntext = "${text}"\n`;
  // It leaves no room for a backup.
  const ofAda = work("ada", "x".repeat(3 << 20));
  const ofBob = work("bob", "short");
  const enterAs = async (student) => {
    await lab.page.goto(new URL(`?assignment=week-3&student=${student}#/course`, lab.page.url()).href);
    await lab.find("course");
  };
  await storeProgress(lab, `progress = 3\n${ofAda}${ofBob}`);
  await enterAs("eve");
  assert.equal(await lab.count("[data-testid=unreadable-download]"), 0);
  await lab.click("unreadable-set-aside");
  await lab.page.getByTestId("unreadable-progress").waitFor({ state: "detached" });
  for (const [student, own] of [["bob", ofBob], ["ada", ofAda]]) {
    await enterAs(student);
    assert.ok((await downloadProgress(lab)) === `progress = 3\n${own}`, `the download of ${student} differs`);
    await lab.click("unreadable-delete");
    await lab.page.getByTestId("unreadable-progress").waitFor({ state: "detached" });
  }
}));

test("unreadable progress from another tab is kept", () => withLab(DESKTOP, COURSE_MAP, async (lab) => {
  await lab.find("course");
  await storeProgress(lab, NEWER_PROGRESS);
  await makeProgress(lab);
  assert.equal(await downloadProgress(lab), NEWER_PROGRESS);
}));

test("unreadable progress from an embedding page stays in the frame, and only there", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.evaluate((text) => (window.name = text), NEWER_PROGRESS);
  await makeProgress(lab);
  assert.match(await lab.text("unreadable-progress"), /New progress won’t be saved/);
  assert.equal(await lab.evaluate(() => window.name), NEWER_PROGRESS);
  assert.deepEqual(await lab.evaluate(() => Object.keys(localStorage).filter((key) => !key.includes("theme"))), []);
  assert.equal(await downloadProgress(lab), NEWER_PROGRESS);
}));

test("an unreadable run of the tab is reported after a reload and kept", () => withLab(DESKTOP, IDLE, async (lab) => {
  await saveRun(lab);
  // The page saves on unload, so the data is damaged just before the next page loads.
  const damage = (bytes) => (sessionStorage["replicarium-runs"] = `${location.hash.slice(1)}\n${btoa(String.fromCharCode(...bytes))}`);
  await lab.page.addInitScript(damage, DAMAGED_RUN);
  await lab.page.reload();
  assert.match(await lab.text("toast"), /A saved run can't be opened.*lists it under “Your runs”/s);
  assertDamagedRun(await lab.download("toast-way"), "");
  await lab.click("runs");
  await lab.find("run-download");
  await lab.assertAccessible();
  // The copy in the database was intact, and still is.
  await lab.clickAt(".kept-runs li:not(:has([data-testid=run-download])) button");
  await lab.find("server-S4");
}));

test("no run is evicted, a long list can be searched, and unreadable runs can be downloaded", () => withLab(DESKTOP, IDLE, async (lab) => {
  await inDatabase(lab, addThreeDamagedAndThirtyGoodRuns, DAMAGED_RUN, await saveRun(lab));
  await lab.click("add-server", "runs");
  await lab.find("run-search");
  assert.equal(await lab.count(".kept-runs li"), 34);
  assertDamagedRun(await lab.downloadAt("[aria-label='Download Untitled run']"), "foreign");
  await lab.paste("run-search", "oldest");
  await lab.assertAccessible();
  await lab.clickAt(".kept-delete summary");
  await lab.click("run-delete");
  await lab.expectNone(".kept-runs li");
  assert.equal(await inDatabase(lab, ({ bytes }) => bytes.count()), 33);

  await lab.paste("run-search", "");
  await lab.clickAt("[aria-label='Open Recent']");
  assertDamagedRun(await lab.download("toast-way"), "recent");
  await lab.click("runs");
  assertDamagedRun(await lab.downloadAt("[aria-label='Download Recent']"), "recent");
}));
