// The built manual. Its examples and the links between its pages are tested in tests/cli/manual/.

import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

import { dist, folder, serve, visit } from "./browser.mjs";

const site = await serve({ "/sub/": folder(dist) });
const manual = join(dist, "manual");

test("every link and picture of the manual leads to a file of the site, and the offline worker fetches none of its files", () => {
  for (const name of readdirSync(manual, { recursive: true }).filter((name) => name.endsWith(".html"))) {
    const page = join(manual, name);
    for (const [, target] of readFileSync(page, "utf8").matchAll(/<(?:a [^>]*href|img [^>]*src)="([^"#?:]+)["#?]/g)) {
      assert.ok(existsSync(new URL(target, pathToFileURL(page))), `${name} leads to ${target}`);
    }
  }
  assert.doesNotMatch(readFileSync(join(dist, "offline.json"), "utf8"), /"manual\//);
});

test("the search leads to a page with the site's header, whose figure keeps the arrow keys", async () => {
  const page = await visit(`${site.origin}/sub/manual/index.html`);
  await page.getByRole("button", { name: "Toggle Searchbar" }).click();
  await page.getByRole("searchbox").pressSequentially("apportioned");
  await page.locator("#mdbook-searchresults a[href^='protocols/chain-replication.html']").first().click();
  await page.locator(".site-header").waitFor();
  await page.locator("replicarium-figure").scrollIntoViewIfNeeded();
  await page.getByTestId("step-next").press("ArrowRight");
  await page.locator("[data-testid=story][data-step='2']").waitFor();
  assert.match(page.url(), /chain-replication/);
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});
