// The front page, as a newcomer uses it. The timing and the truth of its captions are tested in crates/player.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { dist, folder, serve, until, visit } from "./browser.mjs";
import { arrowTo, assertAccessible, chooseFile, hasSaid, misplaced, navigate, sample, says, speedUp, tabTo } from "./simple.mjs";

const files = folder(dist);
const requested = [];
const site = await serve({
  "/some/path/": (path) => {
    requested.push(path);
    return files(path);
  },
});
const address = `${site.origin}/some/path/`;
/** The Wasm programs that were fetched: `program` is the simple view's, and `playground` the lab's. */
const programs = () => requested.flatMap((path) => /(\w+)-\w+_bg\.wasm$/.exec(path)?.[1] ?? []);

async function open(fragment = "", size = { width: 1366, height: 768 }) {
  const page = await visit(address + fragment, size);
  await page.getByTestId("server-S1").waitFor();
  return page;
}

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

/** Drops a picture of noise, which doesn't compress, on the page. */
const dropPicture = (page, side) =>
  page.evaluate(async (side) => {
    const canvas = new OffscreenCanvas(side, side);
    const pixels = Uint8ClampedArray.from({ length: side * side * 4 }, (_, at) => (at % 4 === 3 ? 255 : Math.random() * 256));
    canvas.getContext("2d").putImageData(new ImageData(pixels, side), 0, 0);
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([await canvas.convertToBlob()], "me.png", { type: "image/png" }));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  }, side);

test("following the caption by mouse shows loss, survival, failover and repair", async () => {
  requested.length = 0;
  const page = await open();
  const caption = page.getByTestId("caption");
  await speedUp(page);
  await assertAccessible(page);
  await says(caption, /^Kill S1/);
  await page.getByTestId("button-S1").click();
  await hasSaid(caption, /^draft.txt is lost/);
  await says(page.getByTestId("tally-notes.txt"), /^2 copies survive$/);
  for (const name of ["Undo, and save it", "Copy it to S2", "Kill S1 again"]) {
    await page.getByRole("button", { name }).click();
  }
  await says(caption, /That is a failover/);
  await says(page.getByTestId("server-S2"), /primary/);
  await says(page.getByTestId("copy-S3-draft.txt"), /Dear Ann/);
  await says(page.getByTestId("tally-draft.txt"), /2 copies/);
  await page.emulateMedia({ colorScheme: "dark" });
  await assertAccessible(page);
  assert.deepEqual(requested.filter((path) => /playground|offline|exercises/.test(path)), [], "it loads only what it needs");
  assert.deepEqual(programs(), ["program"]);
  await close(page);
});

test("the gallery and the examples of every protocol need no second program", async () => {
  requested.length = 0;
  const page = await open();
  for (const [slug, part] of [["quorum-overlap", "server-S1"], ["erasure-any-two", "rebuilt-state"], ["raft-election", "log-S5"]]) {
    await navigate(page, "examples");
    await page.getByRole("searchbox").fill(slug);
    await page.getByTestId(`example-${slug}`).locator("svg .mini-server").first().waitFor();
    await page.getByTestId(`example-${slug}`).click();
    await page.getByTestId(part).waitFor();
  }
  await page.getByTestId("timeout-S3").click();
  await page.getByTestId("share").click();
  const link = await page.getByTestId("share-link").inputValue();
  assert.match(link, /#\/view\//);
  assert.deepEqual(programs(), ["program"]);
  await close(page);

  requested.length = 0;
  const other = await open(new URL(link).hash);
  await other.getByTestId("log-S5").waitFor();
  assert.deepEqual(programs(), ["program"]);
  await close(other);
});

test("the run waits behind the gallery", async () => {
  const page = await open();
  const position = () => page.getByTestId("timeline").evaluate((input) => globalThis.probe.settled(() => input.valueAsNumber));
  await page.getByTestId("play").click();
  await navigate(page, "examples");
  await page.getByTestId("example-three-copies").waitFor();
  const before = await position();
  await page.evaluate(async () => {
    for (let frame = 0; frame < 60; frame++) {
      await new Promise((resolve) => globalThis.requestAnimationFrame(resolve));
    }
  });
  assert.equal(await position(), before);
  await page.goBack();
  await until(async () => (await position()) > before, "the run continues");
  await close(page);
});

test("a run is kept behind the gallery", async () => {
  const page = await open();
  await page.getByTestId("button-S3").click();
  await says(page.getByTestId("server-S3"), /killed/);
  await navigate(page, "examples");
  await page.getByTestId("example-split-brain").locator("svg .mini-server").first().waitFor();
  await page.goBack();
  await says(page.getByTestId("server-S3"), /killed/);
  await close(page);
});

test("by keyboard everything can be killed, and the caption then offers a way back", async () => {
  const page = await open();
  await speedUp(page);
  await page.getByTestId("guide-skip").press("Enter");
  for (const [server, outcome] of [["S1", /^draft.txt is lost/], ["S2", /S2 is gone/], ["S3", /^notes.txt is lost/]]) {
    await arrowTo(page, `button-${server}`);
    await page.keyboard.press("Enter");
    await hasSaid(page.getByTestId("caption"), outcome);
  }
  await says(page.getByTestId("suggestion"), /^S3 had its only copy/);
  await tabTo(page, "undo");
  await page.keyboard.press("Space");
  await says(page.getByTestId("server-S3"), /Kill/);
  await tabTo(page, "timeline");
  await page.keyboard.press("Home");
  await says(page.getByTestId("server-S1"), /primary/);
  await tabTo(page, "replay");
  await page.keyboard.press("Enter");
  await says(page.getByTestId("caption"), /^Kill S1/);
  await close(page);
});

test("three to eight servers fit every screen with their buttons", async () => {
  for (const [width, height] of sample([[1280, 600], [390, 664], [700, 450], [360, 640]], 2)) {
    const page = await open("", { width, height });
    await page.getByTestId("back-up").dispatchEvent("click");
    await page.getByTestId("backup-column").waitFor();
    for (let servers = 3; servers <= 8; servers++) {
      await page.getByTestId(`button-S${servers}`).waitFor();
      if ([3, 5, 8].includes(servers)) {
        assert.deepEqual(await misplaced(page.locator("#front")), [], `${servers} servers at ${width}×${height}`);
      }
      if (servers < 8) {
        await page.getByTestId("add").click();
      }
    }
    await page.getByTestId("add").click();
    await says(page.getByTestId("notice"), /room for 8 servers/);
    const overflow = ({ scrollWidth, scrollHeight }) => [scrollWidth - innerWidth, scrollHeight - innerHeight];
    assert.deepEqual(await page.locator("html").evaluate(overflow), [0, 0]);
    await close(page);
  }
});

test("a dropped picture shows on each server that has a copy, and goes along to the lab", async () => {
  const page = await open();
  await speedUp(page);
  await dropPicture(page, 700);
  await says(page.getByTestId("notice"), /me.png was scaled down/);
  const widths = () => page.locator(".table-cell img").evaluateAll((images) => images.map((image) => image.naturalWidth));
  await until(async () => String(await widths()) === "700,700,700", "three servers show the picture");
  await says(page.getByTestId("tally-me-scaled.jpg"), /3 copies/);
  await page.getByTestId("button-S2").click();
  await until(async () => (await widths()).length === 2, "the killed server's copy is gone");

  await navigate(page, "site-lab");
  await page.getByTestId("details-toggle").click();
  await page.getByTestId("ledger-row-me-scaled.jpg").waitFor();
  assert.equal(await page.getByTestId("server-S2").getAttribute("data-status"), "killed");
  await says(page.getByTestId("caption"), /^S2 is gone, and so is its disk/);
  await says(page.getByTestId("button-S1"), /^Kill$/);
  assert.equal(await page.getByTestId("invitation").count(), 0);
  await page.getByTestId("copy-S1-draft.txt").dragTo(page.getByTestId("copy-S3-draft.txt"));
  await says(page.getByTestId("wanted-draft.txt"), /^2$/);
  await page.getByTestId("read-me-scaled.jpg").click();
  await page.getByTestId("speed").selectOption({ label: "1×" });
  await page.getByTestId("tab-client").click();
  await page.locator("[data-testid=operation][data-kind=read][data-outcome=ok]").getByRole("button", { name: /^Open/ }).click();
  await until(() => page.locator("dialog img").evaluate((image) => image.naturalWidth === 700), "the lab has the real bytes");
  await page.keyboard.press("Escape");
  // The read, the new copy, and then the kill on the front page.
  for (const action of [/read/i, /draft.txt/, /kill S2/i]) await page.getByTestId("undo").and(page.getByRole("button", { name: action })).click();
  await says(page.getByTestId("button-S2"), /^Kill$/);
  await close(page);
});

test("the form says when a name exists and keeps its text after Escape, and a long text has its beginning on the card", async () => {
  const page = await open();
  await page.getByTestId("write").click();
  await page.getByTestId("file-name").fill("notes.txt");
  // A click beside the form leaves it open.
  await page.mouse.click(5, 400);
  await says(page.getByTestId("file-exists"), /exists/);
  await page.getByTestId("file-name").fill("x".repeat(61));
  await page.keyboard.press("Enter");
  await says(page.getByTestId("file-exists"), /Shorten it to 60/);
  await page.getByTestId("file-name").fill("mine.txt");
  await says(page.getByTestId("file-exists"), /^$/);
  await page.getByTestId("file-text").fill("A long story. ".repeat(2000));
  await page.keyboard.press("Escape");
  await page.locator("#front dialog").waitFor({ state: "detached" });
  await page.getByTestId("write").click();
  await page.getByTestId("file-discard").waitFor();
  await page.keyboard.press("Enter");
  await says(page.getByTestId("copy-S1-mine.txt"), /A long story/);
  await page.getByTestId("copy-S1-mine.txt").click();
  assert.match(await page.getByTestId("file-preview").inputValue(), /^A long story/);
  assert.equal(await page.locator("a[href*='?lab']:visible").count(), 1);
  await close(page);
});

test("a file that is too big is refused with the limit", async () => {
  const page = await open();
  await chooseFile(page, { name: "<b>.zip", mimeType: "application/zip", buffer: Buffer.alloc(5 << 20) });
  await says(page.getByTestId("notice"), /^<b>.zip .*4 Mi?B/);
  await chooseFile(page, { name: "cat.png", mimeType: "image/png", buffer: Buffer.alloc(2 << 20) });
  await says(page.getByTestId("notice"), /^cat.png is damaged, or in a format/);
  await chooseFile(page, { name: "a.txt", mimeType: "text/plain", buffer: Buffer.from("Hello") });
  await page.getByTestId("tally-a.txt").waitFor();
  assert.equal(await page.getByTestId("notice").count(), 0);
  await close(page);
});

test("the gallery starts with ten cards, among them a backup and the website, and similar stories share one", async () => {
  const page = await open();
  await navigate(page, "examples");
  await page.getByTestId("example-backup-and-restore").waitFor();
  assert.equal(await page.locator(".gallery li").count(), 10);
  await page.locator(".gallery li", { has: page.getByTestId("example-ack-none") }).getByTestId("example-by-hand").click();
  await says(page.getByRole("heading", { level: 1 }), /Manual failover/);
  await page.goBack();
  await page.locator("[data-testid=example-by-hand]:focus").waitFor();
  await page.getByRole("searchbox").fill("load balancer");
  await page.getByTestId("example-website").click();
  await page.getByTestId("visitors-page").waitFor();
  await close(page);
});

test("the gallery has a thumbnail for each example, and incidents name their sources", async () => {
  const page = await open();
  await navigate(page, "examples");
  const examples = page.locator(".gallery li");
  await examples.first().waitFor();
  for (const topic of await page.locator(".gallery details").all()) {
    await topic.locator("summary").press("Enter");
    await topic.locator("li").first().waitFor();
  }
  await until(async () => (await examples.filter({ has: page.locator("svg .mini-server") }).count()) >= Math.max(50, await examples.count()), "the thumbnails are drawn");
  assert.equal(await examples.filter({ hasNot: page.locator("svg .mini-server") }).count(), 0);
  assert.equal(await examples.filter({ hasText: /Source: .+ Simplified: .+/ }).count(), 2);
  await assertAccessible(page);
  await page.getByRole("searchbox").fill("real incident");
  await until(async () => (await examples.filter({ hasText: /Source: .+ Simplified: .+/ }).count()) === 4, "each incident has its card");
  await page.getByRole("searchbox").fill("");
  await page.getByTestId("example-github-2018").click();
  await hasSaid(page.getByTestId("caption"), /GitHub/);
  await page.getByTestId("about").click();
  assert.match(await page.getByRole("dialog").getByRole("link").first().getAttribute("href"), /^https:\/\/github.blog/);
  await page.goBack();
  await page.locator("[data-testid=example-github-2018]:focus").waitFor();
  await page.goBack();
  await says(page.getByTestId("caption"), /^Kill S1\. Which files/);
  await page.goto(`${address}#/example/chian`);
  await says(page.getByRole("alert"), /There is no scenario .chian.\. Did you mean .chain/);
  await close(page);
});

test("a shared link replays the run, and both snippets show it in another page", async () => {
  const page = await open();
  await page.getByTestId("button-S3").click();
  await page.getByTestId("share").click();
  await assertAccessible(page);
  const [link, element, iframe] = await Promise.all(["link", "element", "iframe"].map((id) => page.getByTestId(`share-${id}`).inputValue()));
  const blog = await serve({ "/element": () => `<!doctype html>${element}`, "/iframe": () => `<!doctype html>${iframe}` });
  for (const url of [link, `${blog.origin}/element`, `${blog.origin}/iframe`]) {
    const other = await visit(url, { context: page.context() });
    await says((url.endsWith("iframe") ? other.frameLocator("iframe") : other).getByTestId("server-S3"), /killed/);
    assert.deepEqual(other.complaints, []);
    await other.close();
  }
  assert.match(await page.getByTestId("server-S3").textContent(), /killed/, "the dialog leaves the run alone");
  await close(page);
});

test("older addresses open the lab, a reload stays there, and Back returns to the front page", async () => {
  const page = await open();
  const isLab = () => page.getByTestId("runs").waitFor();
  await page.evaluate(() => void (location.hash = "#/course"));
  await page.getByTestId("course").and(page.locator("#app *")).waitFor();
  await page.goBack();
  await page.getByTestId("caption").waitFor();

  await navigate(page, "site-lab");
  await isLab();
  const link = new URL(page.url()).hash;
  await page.getByTestId("front-page").click();
  await page.getByTestId("caption").waitFor();
  await page.goto(address + link);
  await isLab();
  // The lab takes the link out of the address when another scenario is chosen.
  await page.getByTestId("runs").click();
  await page.locator("details:has([data-testid=example-chain]) summary").click();
  await page.getByTestId("example-chain").click();
  await until(() => page.url() === address, "the address is bare");
  await page.reload();
  await isLab();
  await close(page);
});

test("without its program the front page still shows the cluster, and reports the failed download", async () => {
  const broken = await serve({ "/": (path) => (path.endsWith(".wasm") ? null : files(path)) });
  const page = await visit(broken.origin, { allowed: /404/ });
  await says(page.getByRole("alert"), /could not be loaded/);
  await page.getByRole("columnheader", { name: "S1 primary" }).waitFor();
  await page.getByRole("button", { name: "Try again" }).waitFor();
  await close(page);
});

test("Share saves the picture with its caption", async () => {
  const page = await open();
  await page.getByTestId("share").click();
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("save-svg").click()]);
  const svg = readFileSync(await download.path(), "utf8");
  const text = [...svg.matchAll(/>([^<]*)<\/text>/g)].map(([, text]) => text).join("").replaceAll(" ", "");
  assert.ok(text.includes((await page.getByTestId("caption").textContent()).replaceAll(" ", "")), text);
  await close(page);
});
