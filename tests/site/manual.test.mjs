// The built manual. Its examples and the links between its pages are tested in tests/cli/manual/.

import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

import { dist, folder, serve, visit } from "./browser.mjs";

const site = await serve({ "/sub/": folder(dist) });
const manual = join(dist, "manual");

/** The file and anchor to which a page of mdBook sends a visitor, or the same address if it has no redirect. */
function redirected(address) {
  const html = readFileSync(address, "utf8");
  const anchors = JSON.parse(/fragmentMap =\s*(\{.*?\})/s.exec(html)?.[1] ?? "{}");
  const page = /http-equiv="refresh" content="0; URL=([^"#]*)/.exec(html)?.[1] ?? "";
  return new URL(anchors[address.hash] ?? page + address.hash, address);
}

test("every link and picture of the manual leads to a file of the site, and the offline worker fetches none of its files", () => {
  for (const name of readdirSync(manual, { recursive: true }).filter((name) => name.endsWith(".html"))) {
    const page = join(manual, name);
    for (const [, target] of readFileSync(page, "utf8").matchAll(/<(?:a [^>]*href|img [^>]*src)="([^"#?:]+)["#?]/g)) {
      assert.ok(existsSync(new URL(target, pathToFileURL(page))), `${name} leads to ${target}`);
    }
  }
  assert.doesNotMatch(readFileSync(join(dist, "offline.json"), "utf8"), /"manual\//);
});

test("every published address of the manual leads to a heading", () => {
  const [, ...lines] = readFileSync(new URL("manual-addresses.txt", import.meta.url), "utf8").trim().split("\n");
  for (const [name, ...anchors] of lines.map((line) => line.split(" "))) {
    for (const anchor of anchors) {
      const target = redirected(new URL(`#${anchor}`, pathToFileURL(join(manual, name))));
      const heading = target.hash ? `<h\\d id="${target.hash.slice(1)}"` : "<h1 id=";
      assert.ok(new RegExp(heading).test(readFileSync(target, "utf8")), `${name}#${anchor} leads to ${target}`);
    }
  }
});

test("a browser follows the redirects of moved pages and sections", async () => {
  for (const [earlier, current] of [
    ["ledger.html", "play/ledger.html"],
    ["workshop.html#points", "play/workshop.html#points"],
    ["hosting.html", "install.html#host-the-site"],
    ["hosting.html#github-pages", "install.html#github-pages"],
    ["search.html#speed", "reference/performance.html#the-search"],
    ["reference/validation.html#split-votes", "reference/validation.html#raft-elections"],
  ]) {
    const page = await visit("about:blank");
    await page.goto(`${site.origin}/sub/manual/${earlier}`, { waitUntil: "commit" });
    await page.waitForURL(`${site.origin}/sub/manual/${current}`);
    await page.locator("main h1").waitFor();
    assert.equal(page.url(), `${site.origin}/sub/manual/${current}`);
    await page.context().close();
  }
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
