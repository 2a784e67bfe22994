// The whole storage of a browser in which a visitor used every part of a release.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { dist, folder, serve, until, visit } from "./browser.mjs";
import { fillStorage, fixture } from "./released.mjs";
import { assertAccessible, says, speedUp } from "./simple.mjs";

const { origin } = await serve({ "/site/": folder(dist), "/blank": () => "<!doctype html><title>Blank</title>" }, { hasIndex: false });
const HOME = `${origin}/site/index.html`;

async function click(page, ...ids) {
  for (const id of ids) {
    await page.evaluate(() => globalThis.probe.idle());
    await page.getByTestId(id).click();
  }
}

const shows = (page, id, pattern) => says(page.getByTestId(id), pattern);

async function write(page, button, name) {
  await click(page, button);
  await page.getByTestId("file-name").fill(name);
  await page.getByTestId("file-text").fill("Later words");
  await click(page, "file-write");
  await shows(page, `copy-S2-${name}`, /Later words/);
}

/** Checks the first caption of the open run, and replaces it. */
async function replaceCaption(page, buttons, expected, text) {
  await click(page, ...buttons);
  const step = page.getByTestId("demo-step-1");
  assert.equal(await step.inputValue(), expected);
  await step.fill(text);
  await page.keyboard.press("Escape");
  await page.locator("dialog[open]").waitFor({ state: "detached" });
}

const FRONT_CAPTIONS = ["caption-open"];
const LAB_CAPTIONS = ["more", "caption-open"];

/** Waits until the browser's local storage has a text. */
function stored(page, text) {
  return until(() => page.evaluate((text) => Object.values(localStorage).some((value) => value.includes(text)), text), `"${text}" is stored`);
}

/** Runs in the page: the title and the number of branches of each run in a database. */
async function listRuns(name) {
  const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const database = await result(indexedDB.open(name));
  const entries = await result(database.transaction("runs").objectStore("runs").getAll());
  database.close();
  return entries.map(([title, branches]) => `${title} (${branches})`).join("\n");
}

function listed(page, database, pattern) {
  return until(async () => pattern.test(await page.evaluate(listRuns, database)), `${database} lists ${pattern}`);
}

/** Opens the saved cluster that has this file. Its title may have no room for the file's name. */
async function openCluster(page, file, title = file) {
  await page.goto(HOME);
  const list = page.getByTestId("saved-dates");
  await list.selectOption({ label: await list.locator("option", { hasText: title }).textContent() });
  await click(page, "saved-open");
  await page.getByTestId(`file-${file}`).waitFor();
  await speedUp(page);
}

async function openRun(page, title) {
  await click(page, "runs");
  await page.locator(".kept-runs").getByRole("button", { name: `Open ${title}` }).click();
  await page.locator("dialog[open]").waitFor({ state: "detached" });
}

// Each piece says what the visitor did. `use` checks that work and changes it, and `reopen` finds the change in a new tab.
const PIECES = {
  // Wrote mine.txt, captioned that, killed S1, and took the kill back.
  "the front page's cluster in its tab": {
    async use(page) {
      await page.goto(HOME);
      await shows(page, "copy-S1-mine.txt", /My own words/);
      await speedUp(page);
      await click(page, "redo");
      await shows(page, "copy-S1-mine.txt", /gone/);
      await write(page, "write", "after-mine.txt");
      await replaceCaption(page, FRONT_CAPTIONS, "Three servers have my file.", "Edited on the front page");
      await listed(page, "replicarium-free-play", /after-mine\.txt/);
    },
    async reopen(page) {
      await openCluster(page, "after-mine.txt");
      await replaceCaption(page, FRONT_CAPTIONS, "Edited on the front page", "Again");
      await click(page, "undo");
      await page.getByTestId("file-after-mine.txt").waitFor({ state: "detached" });
      await click(page, "undo");
      await shows(page, "copy-S1-mine.txt", /My own words/);
    },
  },

  // Added an instance, shared the load, sent many visitors, added a third instance, and took that back.
  "the website in its tab": {
    async use(page) {
      await page.goto(`${HOME}#/website`);
      await shows(page, "wanted-website", /2/);
      await shows(page, "traffic", /many/);
      await shows(page, "visitors-page", /Meet at 7/);
      await speedUp(page);
      await click(page, "redo");
      await shows(page, "wanted-website", /3/);
      await write(page, "write", "after-website.txt");
      await listed(page, "replicarium-free-play", /after-website\.txt/);
    },
    async reopen(page) {
      await openCluster(page, "after-website.txt");
      await shows(page, "wanted-website", /3/);
      await shows(page, "traffic", /many/);
    },
  },

  // Wrote first.txt, killed S2, took the kill back, and closed the tab.
  "a cluster of an earlier visit": {
    async use(page) {
      await openCluster(page, "first.txt");
      await shows(page, "copy-S2-first.txt", /An earlier visit/);
      await click(page, "redo");
      await shows(page, "copy-S2-first.txt", /gone/);
      await click(page, "undo");
      await shows(page, "copy-S2-first.txt", /An earlier visit/);
      await write(page, "write", "after-first.txt");
      await listed(page, "replicarium-free-play", /after-first\.txt/);
    },
    async reopen(page) {
      await openCluster(page, "after-first.txt");
      await shows(page, "copy-S2-first.txt", /An earlier visit/);
    },
  },

  // Added an instance, wrote menu.txt, and closed the tab.
  "a website of an earlier visit": {
    async use(page) {
      await openCluster(page, "menu.txt");
      await shows(page, "copy-S1-menu.txt", /Tea and cake/);
      await shows(page, "visitors-page", /Meet at 7/);
      await write(page, "write", "after-menu.txt");
      await listed(page, "replicarium-free-play", /website.*2 writes/);
    },
    async reopen(page) {
      await openCluster(page, "after-menu.txt", /website.*2 writes/);
      await shows(page, "copy-S1-menu.txt", /Tea and cake/);
      await shows(page, "wanted-website", /2/);
    },
  },

  // Made a Raft cluster of five servers, wrote order.txt, captioned that, and killed S5.
  "the lab's own cluster in its tab": {
    async use(page) {
      await page.goto(`${HOME}?lab`);
      await shows(page, "design-summary", /Raft on 5 servers/);
      await shows(page, "copy-S1-order.txt", /Paid/);
      await shows(page, "copy-S5-order.txt", /gone/);
      await click(page, "play");
      await write(page, "write", "after-order.txt");
      await replaceCaption(page, LAB_CAPTIONS, "Five servers have the order.", "Edited in Orders");
      await listed(page, "replicarium", /^Orders.*after-order\.txt/m);
    },
    async reopen(page) {
      await page.goto(`${HOME}?lab`);
      await openRun(page, "Orders");
      await page.getByTestId("file-after-order.txt").waitFor();
      await replaceCaption(page, LAB_CAPTIONS, "Edited in Orders", "Again");
    },
  },

  // Killed S1, went back to the start, added a server, captioned that, and named the new branch.
  "the lab's opening scenario with two branches": {
    async use(page) {
      await page.goto(`${HOME}?lab`);
      await openRun(page, "Three copies, at work");
      await shows(page, "branch-0", /lost/);
      await shows(page, "branch-1", /Four servers/);
      await page.getByTestId("server-S4").waitFor();
      await replaceCaption(page, LAB_CAPTIONS, "A fourth server has joined.", "Edited at work");
      await page.getByTestId("branch-0").locator(".branch-switch").click();
      await page.getByTestId("server-S4").waitFor({ state: "detached" });
      await click(page, "back", "button-S2");
      await listed(page, "replicarium", /^Three copies, at work.*\(3\)$/m);
    },
    async reopen(page) {
      await page.goto(`${HOME}?lab`);
      await openRun(page, "Three copies, at work");
      await page.getByTestId("branch-2").waitFor();
      await page.getByTestId("branch-1").locator(".branch-switch").click();
      await page.getByTestId("server-S4").waitFor();
      await replaceCaption(page, LAB_CAPTIONS, "Edited at work", "Again");
    },
  },

  // Began an exercise from the run with four servers, and gave it a title and a summary.
  "the editor's draft": {
    async use(page) {
      await page.goto(`${HOME}#/editor`);
      assert.equal(await page.getByTestId("edit-title").inputValue(), "Lose the draft");
      await page.getByTestId("edit-goal").fill("Find the only copy.");
      await stored(page, "Find the only copy.");
    },
    async reopen(page) {
      await page.goto(`${HOME}#/editor`);
      assert.equal(await page.getByTestId("edit-summary").inputValue(), "One server has the only copy.");
      assert.equal(await page.getByTestId("edit-goal").inputValue(), "Find the only copy.");
    },
  },

  // Put a comment above the first task's code.
  "the workshop's code": {
    async use(page) {
      await page.goto(`${origin}/site/workshop/index.html`);
      await says(page.locator(".cm-content"), /My first attempt/);
      await page.locator(".cm-content").press("ControlOrMeta+Home");
      await page.keyboard.insertText("// A later line.\n");
      await stored(page, "A later line.");
    },
    async reopen(page) {
      await page.goto(`${origin}/site/workshop/index.html`);
      await says(page.locator(".cm-content"), /A later line.*My first attempt/s);
    },
  },

  // Answered a lesson, solved the website's challenge, and made the first write of another challenge.
  "the course's progress": {
    async use(page) {
      await page.goto(`${HOME}#/course/waiting-for-some`);
      await page.getByTestId("judged-vanished").waitFor();
      await page.goto(`${HOME}#/course/keep-the-website-up`);
      await page.locator("[data-testid=grade][data-passed=true]").waitFor();
      await page.goto(`${HOME}#/course/lose-an-ok`);
      await shows(page, "given", /Write notes\.txt/);
      await click(page, "hand-in");
      await page.locator("[data-testid=grade][data-passed=false]").waitFor();
    },
    async reopen(page) {
      await page.goto(`${HOME}#/course`);
      await shows(page, "lesson-waiting-for-some", /finished, full marks/);
      await shows(page, "challenge-keep-the-website-up", /solved/);
      await shows(page, "challenge-lose-an-ok", /1 attempt/);
    },
  },
};

test("all the work in a released browser opens, continues, and is saved again", async () => {
  const page = await visit(`${origin}/blank`, { width: 1440, height: 900 });
  const context = page.context();
  await page.evaluate(fillStorage, fixture("3faa378b/browser-storage.json"));
  const named = (name) => (cause) => Promise.reject(new Error(`${name}: ${cause.message}`, { cause }));
  for (const [name, { use }] of Object.entries(PIECES)) {
    await use(page).catch(named(name));
    await page.goto(`${origin}/blank`);
  }
  assert.deepEqual(page.complaints, []);
  await page.close();

  for (const [name, { reopen }] of Object.entries(PIECES)) {
    const next = await visit(`${origin}/blank`, { context });
    await reopen(next).catch(named(`${name}, reopened`));
    assert.deepEqual(next.complaints, [], name);
    await next.close();
  }
  await context.close();
});

test("the browser of a496fd34 keeps its clusters, its demo, its draft and each student's work", async () => {
  const page = await visit(`${origin}/blank`, { width: 1440, height: 900 });
  await page.evaluate(fillStorage, fixture("a496fd34/browser-storage.json"));
  await page.goto(HOME);
  await shows(page, "copy-S1-diary.txt", /Zoë’s diary/);
  await click(page, "share");
  await says(page.getByRole("dialog"), /As a demo in 2 steps/);
  await page.keyboard.press("Escape");
  await speedUp(page);
  await write(page, "write", "after-diary.txt");
  await listed(page, "replicarium-free-play", /3 writes/);
  await page.goto(`${HOME}#/website`);
  await shows(page, "copy-S1-menu.txt", /Tea and cake/);

  // The visitor killed S2 and wrote thesis.txt in the lab, and then opened an example.
  await page.goto(`${HOME}?lab`);
  await listed(page, "replicarium", /Free play with thesis.txt/);
  await page.getByTestId("branch-0").locator(".branch-switch").click();
  await shows(page, "copy-S1-thesis.txt", /Chapter one/);
  await page.goto(`${HOME}#/editor`);
  assert.equal(await page.getByTestId("edit-summary").inputValue(), "One server has the only copy.");
  for (const student of ["S-1001", "S-1002"]) {
    await page.goto(`${HOME}?assignment=week-3&student=${student}#/course`);
    await shows(page, "challenge-lose-an-ok", /1 attempt/);
  }
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

test("captions from before a rewording come back, and those without a run can be downloaded", async () => {
  // c4c281b3 told the opening scenario's story in other words, and so had another key for its captions.
  const OLD_KEY = "replicarium-demo-1d985e7b";
  const storage = fixture("3faa378b/browser-storage.json");
  const { "replicarium-demo-b399c356": captions, ...rest } = storage.localStorage;
  const orphan = { ...JSON.parse(captions.replace("A fourth server has joined.", "My scenario is gone.")), link: null };
  const unattached = { "replicarium-demo-00000000": JSON.stringify(orphan), "replicarium-demo-00000001": '{"version":' };
  const page = await visit(`${origin}/blank`, { width: 1440, height: 900 });
  await page.evaluate(fillStorage, { ...storage, localStorage: { ...rest, ...unattached, [OLD_KEY]: captions } });
  await page.goto(`${HOME}?lab`);
  await openRun(page, "Three copies, at work");
  await page.getByTestId("server-S4").waitFor();
  await click(page, ...LAB_CAPTIONS);
  const step = page.getByTestId("demo-step-1");
  assert.equal(await step.inputValue(), "A fourth server has joined.");

  const oldTab = await visit(`${origin}/blank`, { context: page.context() });
  await step.fill("Edited in the new tab");
  await until(() => oldTab.evaluate((key) => localStorage.getItem(key).includes("Edited in the new tab"), OLD_KEY), "the old tab has the edit");
  await oldTab.evaluate(([key, text]) => localStorage.setItem(key, text), [OLD_KEY, captions.replace("A fourth", "One more")]);
  await until(async () => (await step.inputValue()) === "One more server has joined.", "the new tab has the old tab's edit");
  await oldTab.close();

  const list = page.getByTestId("demo-elsewhere");
  await list.locator("summary").click();
  await assertAccessible(page);
  const downloaded = async (hasText) => {
    const button = list.getByRole("listitem").filter({ hasText }).getByRole("button", { name: "Download" });
    const [download] = await Promise.all([page.waitForEvent("download"), button.click()]);
    return readFileSync(await download.path(), "utf8");
  };
  assert.match(await downloaded("My scenario is gone."), /\[\[step\]\]\ntime = ".+"\ntext = "My scenario is gone\."/);
  assert.equal(await downloaded("damaged"), '{"version":');
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});
