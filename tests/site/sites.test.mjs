// A visitor takes a site offline, edits on both sides and reconnects. The captions are tested in crates/player.

import assert from "node:assert/strict";
import { test } from "node:test";

import { article, close, figure } from "./article.mjs";
import { assertAccessible, misplaced, says } from "./simple.mjs";

const scenario = (resolution, text) => `<script type="application/toml">
  version = 2
  show = ["contents"]
  cluster = { zones = ["A", "B"] }
  protocol = { name = "multi-primary", resolution = "${resolution}" }
  clients = [{ zone = "A" }, { zone = "B" }]
  files = [{ name = "a.txt", text = "${text}" }]
</script>`;

const press = (name) => (page) => page.getByRole("button", { name, exact: true }).click();
const type = (id, text) => async (page) => {
  await page.getByTestId(id).fill(text);
  await page.keyboard.press("Enter");
};

/** For each resolution: the first contents, each site's edit with its result, and what both show in the end. */
const CASES = [
  ["counter", "10", [press("Add 1"), /11/], [press("Add 1"), /11/], /12/],
  ["set", "milk", [type("edit-item", "tea"), /milk, tea/], [press("Remove milk"), /\(empty\)/], /txttea/],
  ["text", "at six", [type("file-text", "Tea at six"), /Tea at six/], [type("file-text", "at six!"), /six!/], /Tea at six!/],
  ["siblings", "milk", [type("file-text", "tea"), /tea/], [type("file-text", "jam"), /jam/], /tea.*jam/],
];

for (const [resolution, first, one, other, merged] of CASES) {
  test(`edits on both sides of an offline site are merged on reconnecting (${resolution})`, async () => {
    const page = await article(figure("", scenario(resolution, first)));
    const copy = (site) => page.getByTestId(`copy-${site}-a.txt`);
    const skipToTheEnd = async () => {
      await page.evaluate(() => globalThis.probe.idle());
      await page.getByTestId("timeline").press("End");
    };
    await page.getByRole("button", { name: "Go offline S1" }).click();
    for (const [site, [edit, result]] of [["S1", one], ["S2", other]]) {
      await copy(site).click();
      await edit(page);
      await skipToTheEnd();
      await says(copy(site), result);
    }
    await says(copy("S1"), one[1]);
    await page.getByRole("button", { name: "Reconnect S1" }).click();
    await skipToTheEnd();
    await says(copy("S1"), merged);
    await says(copy("S2"), merged);
    assert.deepEqual(await misplaced(page.locator("replicarium-figure")), []);
    await assertAccessible(page);
    await close(page);
  });
}
