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

test("a named zone with both balancers is marked, loses its power, and gets it back", async () => {
  const page = await visit(`${site.origin}/#/website`, { width: 1280, height: 600 });
  await speedUp(page);
  const press = (id) => page.getByTestId(id).click();
  await press("guide-skip");
  for (const part of ["add-zones", "add-balancer"]) {
    await press("add-part");
    await press(part);
  }
  await press("zone-menu-A");
  await page.getByTestId("name-field").filter({ visible: true }).fill("Virginia");
  await page.keyboard.press("Enter");
  await says(page.getByTestId("zone-A"), /Virginia/);
  await press("instance-S3-website");
  await press("balancer-S1");
  await press("balancer-S2");
  await press("part-balancer");
  await press("take-balancer-off-S3");
  await page.getByTestId("take-balancer-off-S1").waitFor({ state: "hidden" });
  await says(page.getByTestId("tally-balancer"), /only in Virginia/);
  await says(page.getByTestId("zone-mark-A"), /a power cut stops the website/);
  assert.deepEqual(await misplaced(page.locator("#front")), []);
  await assertAccessible(page);
  await press("power-A");
  await says(page.getByTestId("server-S1"), /no power/);
  await says(page.getByTestId("copy-S1-notes.txt"), /Meet at 7/);
  await says(page.getByTestId("tally-balancer"), /down/);
  await page.setViewportSize(PHONE);
  await press("power-A");
  await says(page.getByTestId("visitors-page"), /Meet at 7/);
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

test("a remote leads from the website's guide through the data centre's, whose steps open directly", async () => {
  const page = await visit(`${site.origin}/#/website`, { width: 1280, height: 600 });
  const openStep = async (title) => {
    await page.getByTestId("guide-step").click();
    await page.getByTestId("open-step").filter({ hasText: title }).click();
    await says(page.getByTestId("guide-step"), new RegExp(title));
  };
  await says(page.getByTestId("offer"), /^Kill S2$/);
  await openStep("Your turn");
  await page.getByTestId("more-website").click();
  await page.getByTestId("more-notes.txt").click();
  await page.getByTestId("offer").click();
  await page.keyboard.press("PageDown");
  await says(page.getByTestId("caption"), /^Solved/);
  await page.keyboard.press("PageDown");
  await page.getByTestId("recap").waitFor();
  await page.keyboard.press("PageDown");

  await says(page.getByTestId("guide-step"), /^1 of 5/);
  for (const label of [/^Kill S1$/, /^Next: A standby$/]) {
    await says(page.getByTestId("offer"), label);
    await page.keyboard.press("ArrowRight");
  }
  await says(page.getByTestId("guide-step"), /^2 of 5/);
  await page.keyboard.press("PageUp");
  await says(page.getByTestId("guide-step"), /^1 of 5/);
  await openStep("Who decides");
  await says(page.getByTestId("offer"), /^Cut the power/);
  await page.keyboard.press("PageDown");
  await says(page.getByTestId("suggestion"), /^Without a majority/);
  assert.deepEqual(await misplaced(page.locator("#front")), []);
  await assertAccessible(page);
  await close(page);
});
