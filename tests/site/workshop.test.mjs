// The workshop's page. The interpreter and the exercises are tested in npm/tests/workshop.test.mjs.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { LADDER } from "../../npm/tests/workshop/ladder.mjs";
import { dist, folder, serve, until, visit } from "./browser.mjs";
import { assertAccessible, says } from "./simple.mjs";

const requested = [];
const files = folder(dist);
const site = await serve({ "/some/path/": (path) => (requested.push(path), files(path)) });
const address = `${site.origin}/some/path/`;
const [{ solution }] = LADDER;

async function type(page, source) {
  await page.locator(".cm-content").click();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(source);
}

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

test("the editor and the interpreter are downloaded only when they are needed", async () => {
  const page = await visit(`${address}#/example/raft-election`);
  await page.getByTestId("caption").waitFor();
  assert.deepEqual(requested.filter((path) => path.includes("workshop")), []);
  assert.doesNotMatch(String(files("offline.json")), /workshop\/lib/);
  await close(page);
});

test("a find is told in steps, stays as a test, and passes once the code is right", async () => {
  const page = await visit(`${address}workshop/index.html`, { width: 1366, height: 768 });
  await says(page.locator("#states"), /"notes\.txt":"(Hello|Buy milk)"/);
  await page.getByRole("button", { name: "Try to break it" }).click();
  await says(page.locator("#status"), /3 of 4 checks failed: 0 of 10 points/);
  await says(page.locator("#criteria li").first(), /survives a restart.*0 of 2/s);
  await says(page.locator("#rule"), /only together with “An acknowledged write survives a restart”/);
  const { y, height } = await page.locator("#criteria .failed p").first().boundingBox();
  assert.ok(y + height <= 768, "the first failure is in view");
  await page.locator("#criteria .failed").last().getByRole("button", { name: "Show" }).click();
  await says(page.getByTestId("caption"), /S1 runs onStart\. It sets data to \{\}/);
  await says(page.locator("#tests .failed"), /Saved failure 1.*nobody/s);
  await assertAccessible(page);

  await type(page, solution.replace("state.data = disk", "state.data = = disk"));
  await says(page.locator("#status"), /line 2: SyntaxError/);
  await type(page, solution.replace("state.data = disk", "for (;;) node.random()"));
  await says(page.locator("#status"), /too many steps/);
  await type(page, `function onStart() {}\n${solution}`);
  await says(page.locator("#status"), /onStart is defined on lines 1 and 2/);
  await type(page, solution);
  await page.locator("#tests .passed").waitFor();
  await page.reload();
  await page.locator("#tests .passed").waitFor();
  await page.getByRole("button", { name: "Try to break it" }).click();
  await says(page.locator("#status"), /All 4 checks pass: 10 of 10 points/);
  await says(page.locator("#run-title"), /^Your code$/);

  await page.getByRole("button", { name: "Share or hand in" }).click();
  const link = await until(() => page.locator("#link").inputValue(), "there is a link");
  await page.locator("#student").fill("Student A");
  const [download] = await Promise.all([page.waitForEvent("download"), page.locator("#download").click()]);
  assert.equal(download.suggestedFilename(), "survive-a-restart-student-a.toml");
  assert.match(readFileSync(await download.path(), "utf8"), /node\.store\(request\.key/);

  // A link doesn't cost the reader their own code.
  await type(page, "function onRequest() { /* mine */ }");
  await page.goto(link);
  await says(page.locator(".cm-content"), /state\.data = disk/);
  await page.locator("#replace").selectOption({ label: "My replaced code 1 (1 line)" });
  await says(page.locator(".cm-content"), /mine/);

  await page.goto(`${address}index.html?lab#${link.split("#survive-a-restart/")[1]}`);
  await says(page.locator("body"), /S1 runs onStart/);
  await close(page);
});

test("an assessment has no hints and no advice", async () => {
  const page = await visit(`${address}workshop/index.html?feedback=assessment#survive-a-restart`);
  await says(page.locator(".cm-content"), /onRequest/);
  await page.locator("#break").click();
  const failed = page.locator("#criteria .failed").first();
  await failed.waitFor();
  assert.deepEqual([await page.locator("#hints details").count(), await failed.locator("p").count()], [0, 1]);
  assert.doesNotMatch(await failed.locator("p").innerText(), /should/);
  await close(page);
});

test("saved code, kept tests and a shared link of version 1 open", async () => {
  const released = (path) => readFileSync(new URL(`../fixtures/released/${path}`, import.meta.url), "utf8");
  const page = await visit("about:blank");
  for (const storage of [{ "replicarium.workshop.1.survive-a-restart": released("formats/workshop-1.json") }, JSON.parse(released("eab82651/workshop/storage.json"))]) {
    await page.goto(`${address}favicon.svg`);
    await page.evaluate((storage) => Object.assign(localStorage, storage), storage);
    await page.goto(`${address}workshop/index.html`);
    await says(page.locator(".cm-content"), /state\.data = disk/);
    await page.locator("#tests .passed").waitFor();
    assert.equal(await page.locator("#replace option", { hasText: "replaced" }).count(), 1);
  }
  await type(page, "function onRequest() {}");
  await page.goto(address + released("eab82651/workshop/link.txt").trim());
  await says(page.locator(".cm-content"), /state\.data = disk/);
  await close(page);
});
