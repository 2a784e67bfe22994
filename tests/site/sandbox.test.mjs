// The site in a sandboxed frame of another origin, with the manual's permissions and with the fewest that it ever listed.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { dist, folder, serve, takeLesson, visit } from "./browser.mjs";
import { says } from "./simple.mjs";

const manual = readFileSync(new URL("../../docs/teaching/embedding.md", import.meta.url), "utf8");
const [, DOCUMENTED] = /sandbox="([^"]+)"/.exec(manual);
const FEWEST = "allow-scripts allow-same-origin";

const site = await serve({ "/": folder(dist) });

async function inFrame(sandbox, address, use) {
  const host = await serve({ "/": () => `<iframe sandbox="${sandbox}" src="${site.origin}/${address}" width="1240" height="720"></iframe><textarea></textarea>` });
  const page = await visit(host.origin, { allowed: /Download is disallowed|Blocked autofocusing/ });
  await use(page.frameLocator("iframe"), page);
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

/** Copies the dialog's text with its button, and returns what is then pasted outside the frame. */
async function copiedText(frame, page) {
  const dialog = frame.getByTestId("copy-dialog");
  await dialog.getByRole("button", { name: "Copy" }).click();
  await says(dialog.getByRole("status"), /^Copied/);
  await dialog.getByRole("button", { name: "Close" }).click();
  await dialog.waitFor({ state: "detached" });
  const field = page.locator("textarea");
  await field.clear();
  await field.press("ControlOrMeta+v");
  return field.inputValue();
}

test("with the manual's sandbox, a lesson is answered and saved", () => inFrame(DOCUMENTED, "index.html#/course/waiting-for-some", async (frame, page) => {
  await takeLesson(frame);
  const [download] = await Promise.all([page.waitForEvent("download"), frame.getByTestId("submission").click()]);
  assert.equal(await copiedText(frame, page), readFileSync(await download.path(), "utf8"));
  assert.ok(String(folder(dist)("index.html")).includes(`sandbox="${DOCUMENTED}"`), "the loader's error names the same permissions");
}));

test("without forms and downloads, a student gives an ID, answers, and copies the submission", () => inFrame(FEWEST, "index.html?assignment=week-3#/course/waiting-for-some", async (frame, page) => {
  await frame.getByTestId("student-id").fill("S1042");
  await frame.getByTestId("student-id").press("Enter");
  await takeLesson(frame);
  for (const button of ["submission", "submission-text"]) {
    await frame.getByTestId(button).click();
    assert.match(await copiedText(frame, page), /S1042.*lost-told/s);
  }
  await frame.locator("html").evaluate(() => (location.hash = "#/course"));
  await frame.getByTestId("hand-in-text").click();
  assert.match(await copiedText(frame, page), /waiting-for-some.*lost-told/s);
}));

test("without forms and downloads, the lab validates and writes a file", () => inFrame(FEWEST, "index.html", async (frame, page) => {
  await frame.getByTestId("write").click();
  await frame.getByTestId("file-name").clear();
  await frame.getByTestId("file-text").fill("My own words");
  await frame.getByTestId("file-write").click();
  await frame.locator("input:invalid:focus").fill("mine.txt");
  await page.keyboard.press("Enter");
  await frame.getByTestId("ledger-row-mine.txt").waitFor({ state: "attached" });
}));

const EDITABLE = `version = 2
show = ["contents"]
cluster = { zones = ["A", "B"] }
protocol = { name = "multi-primary", resolution = "text" }
clients = [{ zone = "A" }, { zone = "B" }]
files = [{ name = "notes.txt", text = "Yours" }]`;

for (const [view, address] of [["story", "index.html#/example/three-copies"], ["figure", `figure/index.html#toml=${encodeURIComponent(EDITABLE)}`]]) {
  test(`without forms and downloads, a copy is rewritten and copied in a ${view}`, () => inFrame(FEWEST, address, async (frame, page) => {
    const copy = frame.getByTestId("copy-S1-notes.txt");
    await copy.click();
    await frame.getByTestId("file-text").fill("Mine");
    await page.keyboard.press("Enter");
    await says(copy, /Mine/);
    await copy.click();
    await frame.getByTestId("file-download").click();
    assert.equal(await copiedText(frame, page), "Mine");
    await frame.getByTestId("file-read").click();
    await frame.getByRole("dialog").waitFor({ state: "detached" });
  }));
}

test("without downloads, a figure shows its picture", () => inFrame(FEWEST, "figure/index.html#scenario=chain&buttons=save&autoplay=false", async (frame) => {
  await frame.getByTestId("server-S1").waitFor();
  await frame.getByTestId("save").click();
  await frame.getByTestId("save-png").click();
  const picture = frame.getByRole("img", { name: "chain.png" });
  assert.ok((await picture.evaluate((image) => image.decode().then(() => image.naturalWidth))) > 1000);
}));

test("without forms and downloads, the workshop's code is handed in", () => inFrame(FEWEST, "workshop/index.html", async (frame, page) => {
  await says(frame.locator("#states"), /S1/);
  for (const name of ["Save the submission", "Copy as text"]) {
    await frame.getByRole("button", { name: "Share or hand in" }).click();
    await frame.getByRole("button", { name }).click();
    assert.match(await copiedText(frame, page), /survive-a-restart.*function onRequest/s);
  }
}));
