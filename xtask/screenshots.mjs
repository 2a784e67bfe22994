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
async function take(name, viewport, prepare) {
  const page = await newPage(viewport);
  page.setDefaultTimeout(TIMEOUT_MS);
  await prepare(page);
  await page.mouse.move(0, 0);
  await page.addStyleTag({ content: "* { transition: none !important; animation: none !important }" });
  const picture = await capture(page);
  const file = join(folder, `${name}.webp`);
  writeFileSync(file, picture);
  console.log(`${file}: ${Math.round(picture.length / 1_000)} kB`);
  await page.close();
}

/**
 * Playwright's own screenshots can't be WebP, so this asks Chrome directly.
 *
 * @param {Page} page
 */
async function capture(page) {
  const devtools = await page.context().newCDPSession(page);
  for (const quality of QUALITIES) {
    const { data } = await devtools.send("Page.captureScreenshot", { format: "webp", quality });
    const picture = Buffer.from(data, "base64");
    if (picture.length <= MAX_BYTES) {
      return picture;
    }
  }
  throw new Error(`the picture of ${page.url()} has more than ${MAX_BYTES} bytes; give it a smaller viewport`);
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
      const fields = ["submission = 1", 'exercise = "lose-an-ok"', "revision = 1", engine, "seed = 61", "tries = 1"];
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

mkdirSync(folder, { recursive: true });

await take("gradebook", { width: 1000, height: 1092 }, (page) => page.setContent(gradebook()));

await take("lesson", { width: 1100, height: 620 }, async (page) => {
  await page.goto(`${site}?variant=first#/course/waiting-for-some`);
  await page.getByTestId("server-S1").waitFor();
});

await take("lab", { width: 1200, height: 700 }, async (page) => {
  await page.goto(`${site}?lab`);
  await page.getByTestId("ledger-row-draft.txt").waitFor();
  await page.getByTestId("opening-bar").waitFor({ state: "detached" });
  await page.getByTestId("server-S3").waitFor();
});

await take("demo", { width: 1100, height: 620 }, async (page) => {
  await page.goto(`${site}#/example/raft-election`);
  for (const step of [2, 3, 4]) {
    await page.getByTestId("step-next").click();
    await page.locator(`[data-testid=story][data-step='${step}'][data-moving=false]`).waitFor();
  }
});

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
  await page.getByTestId("server-S2").locator(".board-badge:not(.is-vacant)").waitFor();
});

await browser.close();
