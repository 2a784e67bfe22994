// From free play to a demo in one's own page. The export itself is tested in crates/player.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { dist, folder, serve, until, visit } from "./browser.mjs";
import { assertAccessible, says } from "./simple.mjs";

const site = await serve({ "/": folder(dist) });
const NO_INLINE_STYLE = `<meta http-equiv="Content-Security-Policy" content="style-src 'self'">`;
const MARKUP = '</script><img src="x"> is text';

/** An author begins a demo under Share, and then has a button of its own. */
const FIRST = ["share", "demo-caption"];

async function caption(page, text, buttons = ["caption-open"]) {
  for (const id of buttons) {
    await page.getByTestId(id).click();
  }
  const draft = await page.getByTestId("caption-text").inputValue();
  await page.getByTestId("caption-text").fill(text);
  await page.keyboard.press("Enter");
  await page.getByTestId("demo-continue").click();
  return draft;
}

async function savedFile(page) {
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("share-file").click()]);
  return { name: download.suggestedFilename(), mimeType: "text/plain", buffer: readFileSync(await download.path()) };
}

async function assertPreviewFitsLowWindow(page) {
  const size = page.viewportSize();
  await page.setViewportSize({ width: 700, height: 450 });
  const hiddenPixels = await page.locator("dialog[open]").evaluate((dialog) => dialog.scrollHeight - dialog.clientHeight);
  assert.equal(hiddenPixels, 0);
  await page.setViewportSize(size);
}

async function assertTableFitsSmallScreens(page, preview) {
  const size = page.viewportSize();
  for (const small of [{ width: 700, height: 450 }, { width: 390, height: 844 }]) {
    await page.setViewportSize(small);
    const width = await page.getByTestId("demo-frame").evaluate((frame) => frame.clientWidth);
    await until(() => preview.locator("html").evaluate((html, wanted) => html.clientWidth === wanted, width), "the frame is resized");
    assert.equal(await preview.locator(".table").evaluate((table) => table.scrollHeight - table.clientHeight), 0, `at ${small.width}`);
  }
  await page.setViewportSize(size);
}

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

test("captions survive a reload, and become a story in the preview, the link and the HTML", async () => {
  const page = await visit(site.origin);
  await page.getByTestId("server-S1").waitFor();
  assert.equal(await page.getByTestId("caption-open").count(), 0);
  await caption(page, MARKUP, FIRST);
  await page.getByTestId("button-S1").click();
  assert.match(await caption(page, "A first try"), /draft\.txt/);
  await caption(page, "One too many");
  await page.reload();
  await page.getByTestId("server-S1").waitFor();
  await page.getByTestId("caption-open").click();
  await page.getByTestId("demo-step-2").fill("S1 is **gone**");
  await page.getByTestId("demo-remove-1").click();
  await page.getByTestId("demo-undo").click();
  await page.getByTestId("demo-remove-3").click();
  await assertAccessible(page);

  await page.getByTestId("demo-preview").click();
  const preview = page.frameLocator("[data-testid=demo-frame]");
  await preview.getByTestId("step-next").click();
  await says(preview.getByTestId("caption"), /^S1 is gone$/);
  await says(preview.getByTestId("server-S1"), /killed/);
  await assertPreviewFitsLowWindow(page);
  await assertTableFitsSmallScreens(page, preview);
  await page.getByTestId("demo-table").uncheck();
  await preview.locator(".server").first().waitFor();
  await page.getByTestId("demo-table").check();

  await page.getByTestId("demo-share").click();
  const [link, element, iframe] = await Promise.all(["link", "element", "iframe"].map((id) => page.getByTestId(`share-${id}`).inputValue()));
  const blog = await serve({ "/element": () => `<!doctype html>${NO_INLINE_STYLE}${element}`, "/iframe": () => `<!doctype html>${iframe}` });
  for (const url of [link, `${blog.origin}/element`, `${blog.origin}/iframe`]) {
    const other = await visit(url, { context: page.context() });
    const figure = url.endsWith("iframe") ? other.frameLocator("iframe") : other;
    await says(figure.getByTestId("step-count"), /^Step 1 of 2$/);
    assert.equal(await figure.getByTestId("caption").textContent(), MARKUP);
    await figure.getByTestId("button-S2").click();
    await says(figure.locator(".table").getByTestId("server-S2"), /killed/);
    assert.notEqual(await figure.locator(".table").evaluate((table) => getComputedStyle(table).getPropertyValue("--servers")), "");
    assert.deepEqual(other.complaints, []);
    await other.close();
  }

  await page.getByTestId("close").click();
  await page.getByTestId("replay").click();
  await page.getByTestId("caption-open").click();
  await says(page.getByTestId("demo-others"), /2 steps/);
  assert.equal(await page.getByTestId("demo-step-1").count(), 0, "another run starts without captions");
  await page.getByText("Your demos of other runs").click();
  await page.getByRole("button", { name: "Edit it in this run" }).click();
  assert.equal(await page.getByTestId("demo-step-2").inputValue(), "S1 is **gone**");
  await close(page);
});

/** Steps through a demo that loses draft.txt with S1, and takes that back. */
async function assertShowsUndo(figure) {
  await says(figure.getByTestId("caption"), /^Lost$/);
  await says(figure.locator(".table").getByTestId("server-S1"), /killed/);
  await figure.getByTestId("step-next").click();
  await says(figure.getByTestId("caption"), /^Back again$/);
  await says(figure.getByTestId("undone"), /^Undone: kill S1\.$/);
  assert.doesNotMatch(await figure.getByTestId("server-S1").textContent(), /killed/);
}

async function assertHandoutHas(page, captions) {
  await page.getByTestId("share-handout").click();
  const handout = page.frameLocator("[data-testid=handout-frame]");
  await handout.getByTestId("print").waitFor();
  assert.deepEqual(await handout.locator(".step-pictures img").evaluateAll((all) => all.map((picture) => picture.alt)), captions);
}

test("a demo shows an undo in its link, its file and its handout, and the lab adds another", async () => {
  const page = await visit(site.origin);
  await page.getByTestId("button-S1").click();
  await caption(page, "Lost", FIRST);
  await page.getByTestId("undo").click();
  await caption(page, "Back again");
  await page.reload();
  await page.getByTestId("server-S1").waitFor();
  await page.getByTestId("share").click();
  await page.getByTestId("share-steps").waitFor();
  const link = await page.getByTestId("share-link").inputValue();
  const file = await savedFile(page);
  assert.match(String(file.buffer), /^view = "table"$/m);
  await assertHandoutHas(page, ["Lost", "Back again"]);
  // The scenario has the view too.
  await page.goto(link.replace("?table", ""));
  await assertShowsUndo(page);

  await page.goto(`${site.origin}/?lab`);
  await page.getByTestId("scenario-file").setInputFiles(file);
  await says(page.getByTestId("lab-steps"), /Before an undo: Lost Now: Back again/);
  await page.getByTestId("story-preview").click();
  await assertShowsUndo(page.frameLocator("[data-testid=demo-frame]"));
  await page.getByTestId("demo-edit").click();
  await page.getByTestId("demo-continue").click();
  await page.getByTestId("button-S2").click();
  await page.getByTestId("more").click();
  await caption(page, "S2 too");
  await page.getByTestId("undo").click();
  await says(page.getByTestId("toast"), /Undone/);
  await page.getByTestId("share").click();
  await says(page.getByRole("dialog"), /As a demo in 3 steps/);
  assert.equal(String((await savedFile(page)).buffer).match(/^undone_from/gm).length, 2);
  await page.getByTestId("share-handout").click();
  await page.frameLocator("[data-testid=handout-frame]").locator(".step-pictures").getByAltText("S2 too").waitFor();
  await close(page);
});

test("the lab previews a written story, and its edited file opens again", async () => {
  const story = `version = 2
    cluster = { zones = ["A", "A", "A", "B", "B"] }
    protocol = { name = "raft" }
    at = [{ time = "1 s", kill = "S5" }]
    step = [{ text = "By hand", event = "fault" }]`;
  const page = await visit(`${site.origin}/?lab`);
  await page.getByTestId("scenario-file").setInputFiles({ name: "mine.toml", mimeType: "text/plain", buffer: Buffer.from(story) });
  await page.getByTestId("story-preview").click();
  await says(page.frameLocator("[data-testid=demo-frame]").getByTestId("caption"), /^By hand$/);
  await assertPreviewFitsLowWindow(page);
  await page.getByTestId("demo-edit").click();
  await page.getByTestId("demo-step-1").fill("Edited");
  await page.getByTestId("demo-title").fill("Five voters");
  await page.getByTestId("demo-share").click();
  await says(page.getByTestId("share-omission"), /events and conditions/);
  await assertAccessible(page);
  const file = await savedFile(page);
  assert.equal(file.name, "five-voters.toml");
  await page.keyboard.press("Escape");

  await page.getByTestId("scenario-file").setInputFiles(file);
  await says(page.getByTestId("toast"), /five-voters/);
  await says(page.getByTestId("lab-steps"), /Edited/);
  await page.getByTestId("more").click();
  await page.getByTestId("caption-open").click();
  await page.getByTestId("caption-text").fill("Added");
  await page.keyboard.press("Escape");
  await page.locator("dialog").waitFor({ state: "detached" });
  await page.getByTestId("more").click();
  await page.getByTestId("caption-open").click();
  await page.getByTestId("demo-move-1").click();
  await says(page.getByTestId("demo-status"), /^Moved/);
  await page.getByTestId("demo-share").click();
  const text = String((await savedFile(page)).buffer);
  for (const line of ['name = "raft"', 'kill = "S5"', 'text = "Edited"', 'text = "Added"', 'status = "killed"']) {
    assert.ok(text.includes(line), `${line} is missing from\n${text}`);
  }
  await says(page.getByTestId("lab-steps"), /Added/);
  await close(page);
});

test("a fix in the lab keeps the captions, even after the search's find was watched", async () => {
  const page = await visit(`${site.origin}/?lab`);
  await page.getByTestId("button-S3").click();
  await page.getByTestId("more").click();
  await caption(page, "Before the fix");
  await page.getByTestId("search").click();
  await page.getByTestId("search-watch").click();
  await page.getByTestId("toast-way").click();
  await page.getByTestId("search-fix").click();
  await page.getByTestId("search-applied").waitFor();
  await page.keyboard.press("Escape");
  await page.getByTestId("more").click();
  await page.getByTestId("caption-open").click();
  assert.equal(await page.getByTestId("demo-step-1").inputValue(), "Before the fix");
  await page.getByTestId("demo-confirm-1").click();
  await page.getByTestId("demo-problem-1").waitFor({ state: "detached" });
  await close(page);
});
