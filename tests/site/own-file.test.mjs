// A visitor's own file on the front page.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { dist, folder, serve, visit } from "./browser.mjs";
import { assertAccessible, chooseFile, says, speedUp } from "./simple.mjs";

const site = await serve({ "/": folder(dist) });

test("a typed file reaches each copy, and after a failure it is read back, edited and downloaded", async () => {
  const page = await visit(site.origin, { width: 1366, height: 768 });
  const [copy, caption] = [page.getByTestId("copy-S2-my list.txt"), page.getByTestId("caption")];
  await speedUp(page);
  await says(caption, /^Kill S1/);
  await page.getByTestId("write").click();
  await page.getByTestId("file-name").fill("  ");
  await page.getByTestId("file-write").click();
  await page.getByTestId("file-name").fill("my list.txt");
  await page.getByTestId("file-text").fill("<b>Grüße</b>");
  await assertAccessible(page);
  await page.keyboard.press("Enter");
  await says(copy, /<b>Grüße<\/b>/);
  await says(caption, /^The write is acknowledged/);

  await page.getByTestId("button-S1").click();
  await page.locator('[data-testid="server-S2"][data-role="primary"]').waitFor();
  await copy.press("Enter");
  await page.getByTestId("file-read").click();
  await says(caption, /^The client read “<b>Grüße<\/b>”/);

  await copy.click();
  await page.getByTestId("file-text").fill("Later");
  await page.keyboard.press("Enter");
  await says(page.getByTestId("copy-S3-my list.txt"), /Later/);
  await copy.click();
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("file-download").click()]);
  assert.deepEqual([download.suggestedFilename(), readFileSync(await download.path(), "utf8")], ["my list.txt", "Later"]);
  await page.getByTestId("close").click();

  await page.getByTestId("copy-S1-draft.txt").click();
  await says(page.getByTestId("copy-state"), /^S1 lost its copy with its disk/);
  assert.equal(await page.getByTestId("file-download").count(), 0);
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

/** Runs in the page, until a message has moved to the right in three frames in a row. */
async function watchMessage(host) {
  const places = [];
  while (places.length < 4) {
    await new Promise(requestAnimationFrame);
    const place = host.shadowRoot.querySelector(".table-messages > *")?.getBoundingClientRect().x;
    if (!(place > places.at(-1))) {
      places.length = 0;
    }
    places.push(place);
  }
  host.dataset.hasMoved = "true";
}

test("a message travels across the table, frame by frame", async () => {
  const page = await visit(site.origin);
  await page.locator("#placeholder").waitFor({ state: "detached" });
  await page.evaluate(`void (${watchMessage})(document.querySelector("#front"))`);
  await page.getByTestId("more-draft.txt").click();
  await page.locator("#front[data-has-moved]").waitFor();
  await page.context().close();
});

test("a file from the computer enters a link or a saved file only if its box is ticked, also after a reload and in the lab", async () => {
  const page = await visit(`${site.origin}/?student=S-4711`);
  await chooseFile(page, { name: "diary.txt", mimeType: "text/plain", buffer: Buffer.from("Dear diary") });
  await says(page.getByTestId("copy-S1-diary.txt"), /Dear diary/);
  await page.reload();
  await page.getByTestId("share").click();
  const link = page.getByTestId("share-link");
  const withheld = await link.inputValue();
  await assertAccessible(page);
  const savedFile = async () => {
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("share-file").click()]);
    return readFileSync(await download.path(), "utf8");
  };
  assert.doesNotMatch(await savedFile(), /Dear diary/);
  await page.getByLabel("Include diary.txt from your computer").check();
  await page.getByTestId("share-withheld").waitFor({ state: "detached" });
  assert.match(await savedFile(), /Dear diary/);
  const included = await link.inputValue();
  await page.keyboard.press("Escape");
  await page.getByTestId("site-lab").click();
  await page.locator("html[data-view=lab]").getByTestId("share").click();
  const fromLab = await link.inputValue();
  await page.context().close();

  const reader = await visit(included);
  await says(reader.getByTestId("copy-S1-diary.txt"), /Dear diary/);
  for (const address of [withheld, fromLab]) {
    assert.doesNotMatch(address, /S-4711/);
    await reader.goto("about:blank");
    await reader.goto(address);
    await says(reader.getByTestId("copy-S1-diary.txt"), /Not shared/);
  }
  await reader.context().close();
});
