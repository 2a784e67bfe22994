// "Try to break it" on the front page, in a figure and in the lab. What the search finds is tested natively.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { article, events, figure } from "./article.mjs";
import { dist, folder, serve, visit } from "./browser.mjs";
import { assertAccessible, navigate, says } from "./simple.mjs";

const site = await serve({ "/": folder(dist) });
const SLOW = { timeout: 240_000 };

async function open(address) {
  const page = await visit(`${site.origin}/${address}`, { width: 1366, height: 768 });
  await page.getByTestId("server-S1").waitFor();
  return page;
}

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

const ended = (page) => page.locator('[data-testid="search-panel"][data-state="ended"]').waitFor(SLOW);

test("a find has its why and its remedy, is saved as a scenario, and is told in steps", async () => {
  const page = await open("#/example/ack-none");
  await page.getByTestId("try").click();
  await page.getByTestId("search").click();
  await ended(page);
  await says(page.getByTestId("audit-summary"), /^A single fault can lose acknowledged data/);
  await says(page.getByTestId("search-sentence"), /^With 1 fault, an acknowledged write to \S+ would be lost/);
  await says(page.getByTestId("search-fault-list"), /^The faults: kill S1\.$/i);
  await says(page.getByTestId("search-why"), /only S1 had it on disk/);
  await says(page.getByTestId("search-remedy"), /^A tested fix: Wait for an ack from 1 replica/);
  await page.getByTestId("search-details").click();
  await says(page.getByTestId("search-confirmation"), /found no loss/);
  await assertAccessible(page);
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("search-save").click()]);
  assert.equal(download.suggestedFilename(), "ack-none-failure.toml");
  assert.match(readFileSync(await download.path(), "utf8"), /kill = "S1"/);

  await page.getByTestId("search-watch").click();
  await says(page.getByTestId("caption"), /^The cluster starts without any fault/);
  const count = Number(/of (\d+)/.exec(await page.getByTestId("step-count").innerText())[1]);
  for (let step = 2; step <= count; step++) {
    await page.getByTestId("step-next").click();
    await page.locator(`[data-step="${step}"][data-moving="false"]`).waitFor();
  }
  await says(page.getByTestId("caption"), /only S1 had it on disk/);
  await page.getByTestId("leave-failure").click();
  await page.getByTestId("leave-failure").waitFor({ state: "detached" });
  await page.getByTestId("try").waitFor();
  await close(page);
});

test("the front page attacks its own cluster on the table, and again after the fix", async () => {
  const page = await open("");
  await page.getByTestId("all-controls").click();
  await page.getByTestId("search").click();
  await page.getByTestId("attack").filter({ hasText: "1. kill S1" }).waitFor(SLOW);
  await says(page.getByTestId("caption"), /^You would lose draft\.txt, which says “Dear Ann,”/);
  await says(page.getByTestId("server-S1"), /if killed/);
  const fix = page.getByRole("button", { name: "Fix it and try again" });
  await fix.waitFor(SLOW);
  await says(page.getByTestId("fix-cost"), /^It costs 2 more copies/);
  await assertAccessible(page);
  await page.getByTestId("attack-details").click();
  await says(page.getByTestId("search-confirmation"), /the same attack loses nothing/);
  await page.keyboard.press("Escape");
  await fix.click();
  await page.getByTestId("caption").filter({ hasText: "The same attack now loses nothing" }).waitFor(SLOW);
  await page.getByTestId("attack-end").click();
  await says(page.getByTestId("tally-draft.txt"), /3 copies/);
  assert.equal(await page.getByTestId("server-S1").getAttribute("data-role"), "primary");
  await close(page);
});

test("a story's game applies a fix with one press, and shows it at work", async () => {
  const page = await open("#/example/ack-none");
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.getByTestId("try").click();
  await page.getByTestId("search").click();
  await page.getByTestId("search-fix").click(SLOW);
  await page.getByTestId("search-applied").filter({ hasText: "The same faults now lose no acknowledged write" }).waitFor(SLOW);
  await page.getByTestId("search-rerun").click(SLOW);
  await page.locator('[data-step="1"]').waitFor();
  for (let step = 0; step < 12; step++) {
    await page.keyboard.press("ArrowRight");
  }
  await says(page.getByTestId("caption"), /^No acknowledged write is lost this time/);
  await page.getByTestId("fix").click();
  await page.getByTestId("search-applied").waitFor();
  await page.keyboard.press("Escape");
  await page.getByTestId("leave-failure").click();
  // The story's own run has the fix too.
  await page.getByTestId("search").click();
  await says(page.getByTestId("audit-summary"), /^(?!A single fault can lose)/);
  await close(page);
});

test("a search can be stopped, says what it tried, and keeps to the chosen faults", async () => {
  const page = await open("#/example/raft-election");
  await page.getByTestId("try").click();
  await page.getByTestId("search").click();
  await page.getByTestId("search-toggle").click();
  await ended(page);
  await says(page.getByTestId("search-sentence"), /^The search was stopped after/);
  await page.getByTestId("search-details").click();
  await page.getByTestId("search-faults").selectOption("0");
  await page.getByTestId("search-schedules").selectOption("1000");
  await page.getByTestId("search-toggle").click();
  await page.getByTestId("search-coverage").filter({ hasText: "50 of the 64 small cases and 949 random ones without faults" }).waitFor({ ...SLOW, state: "attached" });
  for (const goal of ["lost-write", "outage"]) {
    await page.getByTestId(`search-${goal}`).uncheck();
  }
  await page.getByTestId("search-toggle").click();
  await says(page.getByTestId("search-sentence"), /choose at least one goal/);
  await close(page);
});

test("a figure with only that button tells a find, and goes back to its own run", async () => {
  const page = await article(figure('scenario="ack-none" buttons="search"'));
  await page.getByTestId("search").click();
  await page.getByTestId("search-watch").click(SLOW);
  await page.getByTestId("step-next").click();
  await says(page.getByTestId("caption"), /asks to write/);
  await page.getByTestId("step-next").click();
  await says(page.getByTestId("caption"), /S1 was killed/);
  await page.getByTestId("leave-failure").click();
  await page.getByTestId("search").waitFor();
  assert.deepEqual((await events(page, "action")).map(({ action }) => action), ["search"]);
  assert.equal((await events(page, "ready")).length, 1);
  await close(page);
});

test("the lab opens a find as a branch, applies its fix, and compares before and after", async () => {
  const page = await open("#/example/ack-none");
  await navigate(page, "site-lab");
  await page.getByTestId("details-toggle").waitFor();
  await page.getByTestId("search").click();
  await page.getByTestId("search-watch").click(SLOW);
  await page.getByText("Asynchronous replication: a loss of an acknowledged write").locator("visible=true").first().waitFor();
  await page.getByTestId("search-panel").waitFor({ state: "detached" });
  const steps = page.getByTestId("lab-steps");
  await says(steps, /Step 1 of/);
  assert.equal(await page.getByTestId("suggestion").textContent(), "");
  while ((await steps.getByTestId("step-next").getAttribute("aria-disabled")) === "false") {
    await steps.getByTestId("step-next").click({ force: true });
  }
  await says(steps, /only S1 had it on disk/);
  await steps.getByTestId("step-back").click();
  await says(steps, /^(?![^]*only S1 had it on disk)/);

  await page.getByTestId("search").click();
  await page.getByTestId("search-fix").click(SLOW);
  await page.getByTestId("search-compare").click(SLOW);
  await says(page.getByTestId("compare-summary"), /^A loses 1 acknowledged write, and B loses none/);
  await says(page.getByTestId("run-name"), /^Acks required: none vs\. 1$/);
  assert.equal(await page.getByTestId("situation-a").getAttribute("data-mood"), "bad");
  await page.getByTestId("change-b").click();
  await page.getByTestId("pick-setting").selectOption("protocol.name");
  await page.getByTestId("pick-value").selectOption("raft");
  await page.getByTestId("pick-setting-go").click();
  await says(page.getByTestId("run-name"), /^Primary–replica, acks required: none vs\. Raft/);
  await page.getByTestId("share").click();
  await says(page.getByRole("dialog"), /this address works only here/);
  const reader = await visit(await page.getByTestId("share-link").inputValue());
  await reader.getByTestId("compare-summary").waitFor();
  await reader.getByTestId("compare-close").click();
  await says(reader.getByTestId("run-name"), /^Asynchronous replication: a loss/);
  await reader.reload();
  await says(reader.getByTestId("run-name"), /^Asynchronous replication: a loss/);
  await close(reader);

  await page.getByTestId("close").click();
  await page.getByTestId("compare-close").click();
  await says(page.getByTestId("run-name"), /^Asynchronous replication \(modified\)/);
  await close(page);
});
