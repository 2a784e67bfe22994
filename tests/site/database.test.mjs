// The page "What would my database lose?". What the search finds is tested natively.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, visit } from "./browser.mjs";
import { assertAccessible, navigate, says } from "./simple.mjs";

const site = await serve({ "/": folder(dist) });

test("a loss is shown, and its remedy is tried and kept in the address", async () => {
  const page = await visit(`${site.origin}/`, { width: 1366, height: 768 });
  await navigate(page, "open-database");
  const row = page.getByTestId("row-primary-destroyed");
  await says(row, /The latest commits.*Until you promote a standby/);
  await row.getByRole("button").click();
  await says(page.getByTestId("server-S2"), /pg2/);
  await says(page.getByTestId("remedy"), /synchronous_standby_names = 'ANY 1 \(\*\)'/);
  await page.getByText("The steps on your servers").click();
  await says(page.getByTestId("steps"), /On every server, run ALTER SYSTEM/);
  assert.match(await page.getByTestId("share-command").inputValue(), /^psql /);
  await page.getByTestId("try-remedy").click();
  await says(row, /No loss found.*Before: The latest commits/);
  await says(page.getByTestId("answer"), /^The primary's machine is destroyed: no loss is found now\. Of the same \d+ failures/);
  await says(page.getByTestId("remedy"), /^The primary's machine is destroyed: no loss/);
  await page.reload();
  assert.equal(await page.getByLabel("synchronous_standby_names").inputValue(), "ANY 1 (*)");
  await page.getByTestId("system-redis").click();
  await page.waitForURL(/redis/);
  await page.reload();
  await page.getByTestId("system-postgresql").click();
  assert.equal(await page.getByLabel("synchronous_standby_names").inputValue(), "ANY 1 (*)");
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

test("Back and Undo take a remedy back, and keep the warnings about a pasted file", async () => {
  const page = await visit(`${site.origin}/#/database/redis`, { width: 1366, height: 768 });
  await page.getByTestId("paste").click();
  await page.locator("#pasted").fill("appendonly no\nappendfsinc always\n");
  await page.getByTestId("use-pasted").click();
  const answer = page.getByTestId("answer");
  const warning = page.locator(".warnings li", { hasText: "Did you mean" });
  await warning.waitFor();
  const address = page.url();
  for (const undo of [() => page.goBack(), () => page.getByTestId("undo-remedy").click()]) {
    await page.getByTestId("try-remedy").click();
    await page.getByTestId("tried").waitFor();
    await says(answer, /^Some input was not read/);
    await undo();
    await page.getByTestId("tried").waitFor({ state: "detached" });
    await says(answer, /This assumes Redis 8/);
    assert.deepEqual([page.url(), await warning.count()], [address, 1]);
  }
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

test("two remedies in a row are undone one by one", async () => {
  const page = await visit(`${site.origin}/#/database/postgresql`, { width: 1366, height: 768 });
  const tried = page.getByTestId("tried");
  await page.getByTestId("row-primary-destroyed").getByRole("button").click();
  await page.getByTestId("try-remedy").click();
  await says(page.getByTestId("answer"), /Of the same/);
  const first = await tried.textContent();
  await page.locator("tr:has(.loss.bad) button").last().click();
  await page.getByTestId("try-remedy").click();
  await tried.filter({ hasNotText: first }).waitFor();
  await page.getByTestId("undo-remedy").click();
  await tried.filter({ hasText: first }).waitFor();
  await page.getByTestId("undo-remedy").click();
  await tried.waitFor({ state: "detached" });
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

test("a pasted file fills in the form on a phone, and its password is not kept", async () => {
  const page = await visit(`${site.origin}/#/database/kafka`, { width: 390, height: 844 });
  await page.getByTestId("paste").click();
  await page.locator("#pasted").fill("requirepass hunter2\nappendonly maybe\n");
  await says(page.getByTestId("paste-error"), /line 2: appendonly must be/);
  await page.locator("#pasted").fill("requirepass hunter2\nappendonly yes\n");
  await says(page.getByTestId("keys"), /appendonly = yes is modelled/);
  const questions = page.getByTestId("questions");
  assert.equal(await questions.getByLabel("replicas").inputValue(), "0");
  await questions.getByLabel("backups").selectOption("nightly");
  await assertAccessible(page);
  await page.getByTestId("use-pasted").click();
  await says(page.getByTestId("answer"), /This assumes Redis 8 and one server\./);
  await page.getByRole("button", { name: /^Show me/ }).last().click();
  const isInSight = (verdict) => verdict.getBoundingClientRect().top >= 0 && verdict.getBoundingClientRect().bottom <= innerHeight / 2;
  assert.ok(await page.getByTestId("answer").evaluate(isInSight));
  await page.getByLabel("min-replicas-to-write").selectOption("Other…");
  await page.locator("input#setting-min-replicas-to-write").fill("many");
  await page.keyboard.press("Enter");
  await page.getByText("Not applied").waitFor();
  await page.locator('[data-busy="false"]').waitFor();
  assert.match(new URL(page.url()).hash, /^#\/database\/redis\?appendonly=yes&replicas=0&backups=nightly&sentinels=0&input=pasted&assumed=[\w%-]+$/);
  const kept = await page.getByTestId("database").evaluate((root) => JSON.stringify([root.innerHTML, localStorage, sessionStorage]));
  assert.ok(!kept.includes("hunter2"));
  assert.ok(await page.getByTestId("database").evaluate((root) => root.scrollWidth <= root.clientWidth));
  await assertAccessible(page);
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

test("the first run is laid out while the search continues", async () => {
  const page = await visit(`${site.origin}/#/database/redis`);
  await page.addInitScript(() => {
    const { setAttribute } = Element.prototype;
    Element.prototype.setAttribute = function (name, value) {
      if (name === "data-placed") {
        window.wasBusy ??= this.closest("[data-busy]")?.dataset.busy;
      }
      setAttribute.call(this, name, value);
    };
  });
  await page.reload();
  await page.locator(".watched [data-placed]").first().waitFor();
  assert.equal(await page.evaluate(() => window.wasBusy), "true");
  await page.context().close();
});
