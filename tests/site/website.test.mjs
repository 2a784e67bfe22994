// The website in a real browser. The truth of its captions and marks is tested in crates/player.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { dist, folder, serve, until, visit } from "./browser.mjs";
import { assertAccessible, misplaced, navigate, says, speedUp, tap } from "./simple.mjs";

const site = await serve({ "/": folder(dist) });
const PHONE = { width: 390, height: 664 };

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

test("the website's six steps are taken on a phone", async () => {
  const page = await visit(`${site.origin}/#/website`, { ...PHONE, hasTouch: true });
  await speedUp(page);
  const accept = async (label) => {
    await says(page.getByTestId("offer"), new RegExp(`^${label}$`));
    await tap(page, "offer");
  };
  await says(page.getByTestId("mark-S2"), /single point of failure/);
  await says(page.getByTestId("visitors-page"), /Meet at 7/);
  assert.deepEqual(await misplaced(page.locator("#front")), []);
  await assertAccessible(page);
  for (const control of ["write", "add", "back-up", "more-website", "button-S1"]) {
    assert.equal(await page.getByTestId(control).count(), 0, control);
  }
  for (const label of ["Kill S2", "Next: Failover", "Add a standby", "Kill S2", "Next: More visitors", "Share the load"]) {
    await accept(label);
  }
  await says(page.getByTestId("sample").nth(1), /All 45 got a page/);
  await says(page.getByTestId("sample").first(), /\d+ of 45 got no page/);
  assert.deepEqual(await misplaced(page.locator("#front")), []);
  await assertAccessible(page);
  for (const label of ["Next: Kill S3", "Try 3 instances", "Kill S3", "Next: Consistency", "Change notes.txt"]) {
    await accept(label);
  }
  await says(page.getByTestId("window-new"), /Meet at 8/);
  await says(page.getByTestId("window-old"), /Meet at 7/);
  assert.deepEqual(await misplaced(page.locator("#front")), []);
  await accept("Read from the primary");
  await accept("Next: Your turn");
  await says(page.getByTestId("caption"), /^Goal/);
  await tap(page, "guide-hint");
  await says(page.getByTestId("mark-S1"), /single point of failure/);
  await tap(page, "more-website");
  await tap(page, "more-notes.txt");
  await accept("Kill each server");
  await says(page.getByTestId("caption"), /^Solved/);
  await accept("Finish the guide");
  await page.getByTestId("guide-challenge").waitFor();
  await close(page);
});

test("a saved picture of the website has its visitors", async () => {
  const page = await visit(`${site.origin}/#/website`);
  await says(page.getByTestId("visitors-page"), /Meet at 7/);
  await page.getByTestId("share").click();
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("save-svg").click()]);
  assert.match(readFileSync(await download.path(), "utf8"), /Visitors see/);
  await close(page);
});

test("the front page gets a website, whose settings, visitors and marks survive a reload", async () => {
  const page = await visit(site.origin);
  await page.getByTestId("guide-skip").click();
  await page.getByTestId("add-website").click();
  await page.getByTestId("more-visitors").click();
  await page.getByTestId("more-website").click();
  await page.getByTestId("service-website").click();
  await assertAccessible(page);
  await page.getByRole("button", { name: "Share the load" }).click();
  await says(page.getByTestId("caption"), /share the visitors/);
  await page.getByTestId("more-visitors").click();
  await page.getByTestId("waits-for-acks").click();
  await page.reload();
  await says(page.getByTestId("traffic"), /many/);
  assert.equal(await page.getByTestId("waits-for-acks").getAttribute("aria-checked"), "false");
  await until(async () => (await page.getByText("no spare capacity").count()) >= 2, "both instances are marked");
  await until(async () => Boolean(await page.locator(".table-calls .is-call").getAttribute("d")), "calls travel");
  await close(page);
});

test("the lab continues the website in its table", async () => {
  const page = await visit(`${site.origin}/#/website`);
  await page.getByTestId("guide-skip").click();
  await page.getByTestId("more-website").click();
  await navigate(page, "site-lab");
  await page.locator("html[data-view=lab]").waitFor();
  await says(page.getByTestId("wanted-website"), /2/);
  await says(page.getByTestId("visitors-page"), /Meet at 7/);
  await page.getByTestId("more-website").click();
  await says(page.getByTestId("wanted-website"), /3/);
  await page.getByTestId("details-toggle").click();
  await says(page.getByTestId("ledger-service-website"), /website is up\./);
  await close(page);
});
