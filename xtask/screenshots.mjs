// Takes the manual's screenshots: `cargo xtask screenshots` gives it the site's address, the folder to write to,
// and the path of the command line.

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { browser, newPage } from "./browser.mjs";

/** @typedef {Awaited<ReturnType<typeof newPage>>} Page */

const [site, folder, commandLine] = process.argv.slice(2);
const MAX_BYTES = 60_000;
const STILL_BYTES = 24_000;
/** The step at which each live figure of the manual has its still picture. */
const STILLS = {
  "three-copies": 1,
  "ack-none": 3,
  "ack-one": 3,
  "split-brain": 3,
  chain: 2,
  "raft-election": 4,
  "quorum-overlap": 5,
  "sites-lost-update": 3,
  "erasure-any-two": 4,
  "gitlab-2017": 3,
};
/** A picture gets the first of these WebP qualities at which it is small enough. */
const QUALITIES = [90, 80, 70, 60, 50, 40, 30];
const TIMEOUT_MS = 60_000;

/**
 * Prepares a new page, and saves its picture.
 *
 * @param {string} name
 * @param {{ width: number, height: number }} viewport
 * @param {(page: Page) => Promise<void>} prepare
 */
async function take(name, viewport, prepare, maxBytes = MAX_BYTES) {
  const page = await newPage(viewport);
  page.setDefaultTimeout(TIMEOUT_MS);
  await prepare(page);
  await page.mouse.move(0, 0);
  await page.addStyleTag({ content: "* { transition: none !important; animation: none !important }" });
  const picture = await capture(page, maxBytes);
  const file = join(folder, `${name}.webp`);
  writeFileSync(file, picture);
  console.log(`${file}: ${Math.round(picture.length / 1_000)} kB`);
  await page.close();
}

/**
 * Playwright's own screenshots can't be WebP, so this asks Chrome directly.
 *
 * @param {Page} page
 * @param {number} maxBytes
 */
async function capture(page, maxBytes) {
  const devtools = await page.context().newCDPSession(page);
  for (const quality of QUALITIES) {
    const { data } = await devtools.send("Page.captureScreenshot", { format: "webp", quality });
    const picture = Buffer.from(data, "base64");
    if (picture.length <= maxBytes) {
      return picture;
    }
  }
  throw new Error(`the picture of ${page.url()} has more than ${maxBytes} bytes; give it a smaller viewport`);
}

/** The teacher's page for four attempts at the challenge `lose-an-ok`, of which two succeed. */
function gradebook() {
  /** @param {number} ms */
  const write = (ms) => `{ time = "${ms} ms", write = { file = "notes.txt", text = "${ms}" } }`;
  const attempts = {
    A: [write(300), write(305), '{ time = "338 ms", kill = "S1" }'],
    B: [write(300), '{ time = "800 ms", kill = "S1" }'],
    C: [write(300), write(305), '{ time = "339 ms", kill = "S1" }'],
    D: [write(300), '{ time = "305 ms", kill = "S2" }'],
  };
  // The manual's example of a submission names the current engine. Another engine would add a note to every row.
  const engine = /^engine = .*/m.exec(readFileSync(new URL("../docs/teaching/README.md", import.meta.url), "utf8"))?.[0];
  const cwd = mkdtempSync(join(tmpdir(), "replicarium-class-"));
  try {
    for (const [letter, commands] of Object.entries(attempts)) {
      const fields = ["submission = 1", 'exercise = "lose-an-ok"', "revision = 2", engine, "seed = 61", "tries = 1"];
      writeFileSync(join(cwd, `${letter}.toml`), [...fields, `name = "Student ${letter}"`, `at = [${commands}]`].join("\n"));
    }
    // The exit code is 1, because not every student has passed.
    const { status, stdout, stderr, error } = spawnSync(commandLine, ["grade", "lose-an-ok", ".", "--format", "html"], { cwd, encoding: "utf8" });
    if (status !== 1) {
      throw error ?? new Error(`grade exited with ${status}: ${stderr}`);
    }
    return stdout;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

mkdirSync(join(folder, "figures"), { recursive: true });

await take("gradebook", { width: 1000, height: 1092 }, (page) => page.setContent(gradebook()));

await take("lesson", { width: 1100, height: 620 }, async (page) => {
  await page.goto(`${site}?variant=first#/course/waiting-for-some`);
  await page.getByTestId("server-S1").waitFor();
});

await take("lab", { width: 1200, height: 800 }, async (page) => {
  await page.goto(`${site}?lab`);
  await page.getByTestId("tally-draft.txt").waitFor();
  await page.getByTestId("opening-bar").waitFor({ state: "detached" });
  await page.getByTestId("server-S3").waitFor();
});

await take("demo", { width: 1100, height: 620 }, async (page) => {
  await page.goto(site);
  /** @param {string} text */
  const caption = async (text) => {
    await page.getByTestId("share").click();
    await page.getByTestId("demo-caption").click();
    await page.getByTestId("caption-text").fill(text);
    await page.keyboard.press("Enter");
    await page.getByTestId("demo-continue").click();
  };
  await caption("Three servers have the notes, but **only S1 has the draft**.");
  await page.getByTestId("button-S1").click();
  await caption("S1 dies, and the draft is lost.");
  await page.getByTestId("share").click();
  const link = await page.getByTestId("share-link").inputValue();
  await page.goto("about:blank");
  await page.goto(link);
  await page.getByTestId("step-next").waitFor();
  await page.getByTestId("tally-draft.txt").waitFor();
});

for (const [scenario, step] of Object.entries(STILLS)) {
  await take(`figures/${scenario}`, { width: 760, height: 400 }, async (page) => {
    await page.goto(`${site}figure/index.html?scenario=${scenario}&step=${step}&buttons=none`);
    await page.getByTestId("server-S1").waitFor();
  }, STILL_BYTES);
}

await take("workshop", { width: 1200, height: 760 }, async (page) => {
  await page.goto(`${site}workshop/index.html`);
  await page.locator("#states").getByText("notes.txt").first().waitFor();
  await page.getByRole("button", { name: "Try to break it" }).click();
  await page.locator("#status").getByText("0 of 10 points").waitFor();
  await page.getByTestId("step-next").waitFor();
});

await take("free-play", { width: 1100, height: 640 }, async (page) => {
  await page.goto(site);
  await page.getByText("which files survive").first().waitFor();
  await page.getByTestId("button-S1").click();
  await page.getByText("Undo, and save it").first().waitFor();
  await page.getByTestId("server-S2").locator(".table-badge:not(.is-vacant)").waitFor();
});

await take("website", { width: 1100, height: 640 }, async (page) => {
  await page.goto(new URL("#/website", site).href);
  for (const label of ["Kill S2", "Next: Failover", "Add a standby", "Kill S2"]) {
    await page.getByTestId("offer").filter({ hasText: label }).click();
  }
  await page.getByTestId("offer").filter({ hasText: "Next: More visitors" }).waitFor();
});

await browser.close();
