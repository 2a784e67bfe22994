// The front page and the other guides while their program downloads.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";

import { dist, folder, serve, visit } from "./browser.mjs";
import { assertAccessible, hasSaid, says } from "./simple.mjs";

const files = folder(dist);
const WASM = `figure/${readdirSync(`${dist}/figure`).find((name) => name.endsWith("_bg.wasm"))}`;
const SCREENS = [
  [1920, 1080], [1440, 900], [1366, 768], [1280, 600], [1024, 768], [900, 700], [820, 1180], [768, 1024], [700, 450], [844, 390],
  [600, 900], [430, 930], [412, 780], [390, 880], [390, 844], [390, 664], [360, 640],
];
const PICTURES = [
  { name: "the front page", fragment: "" },
  { name: "the front page after the kill", fragment: "", act: (page) => page.getByRole("button", { name: "Kill S1" }).press("Enter") },
  { name: "the website", fragment: "#/website" },
  { name: "the data centre", fragment: "#/data-centre" },
];

/** A page whose program arrives only when `arrive` is called. */
async function waitingPage(fragment = "") {
  let allow;
  const allowed = new Promise((resolve) => (allow = resolve));
  const held = (_request, response) => allowed.then(() => response.writeHead(200, { "Content-Type": "application/wasm" }).end(files(WASM)));
  const site = await serve({ [`/${WASM}`]: held, "/blank": () => "<!doctype html>", "/": files });
  const page = await visit(`${site.origin}/blank`, { width: 1366, height: 768 });
  await page.goto(`${site.origin}/${fragment}`);
  const arrive = () => {
    allow();
    return page.locator("#placeholder").waitFor({ state: "detached" });
  };
  return { page, arrive, origin: site.origin };
}

/** Keeps the simulation at its first moment. */
const holdFrames = (page) => page.evaluate(() => void globalThis.probe.settled(() => new Promise(() => {})));

const statuses = (page) => page.locator(".table-server").evaluateAll((servers) => servers.map((server) => server.dataset.status));

/** The text and the box of everything that must not move when the program takes over. */
const picture = (host) =>
  host.evaluate((element) =>
    globalThis.probe.settled(() =>
      [...element.shadowRoot.querySelectorAll(".table-server, .table-client, .table-file, .table-cell, .table-warnings, .caption, .guide, .prompt-offer, .table-notes > *, .table-extension button, .table-lanes rect, .play, .share")].map((part) => {
        const { x, y, width, height } = part.getBoundingClientRect();
        return { text: part.textContent.replaceAll(/\s/g, ""), box: [x, y, width, height] };
      }),
    ),
  );

function assertSame(before, after, what) {
  assert.deepEqual(before.map(({ text }) => text), after.map(({ text }) => text), what);
  const moved = before.filter(({ box }, index) => box.some((length, side) => Math.abs(length - after[index].box[side]) > 2));
  assert.deepEqual(moved, [], `${what}: ${JSON.stringify(after)}`);
}

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

/** What a screen reader finds in a host's page, what it is told, and which control has the focus. */
async function semantics(host) {
  const parts = await Promise.all([".toolbar", ".prompt", ".table", ".run-bar"].map((part) => host.locator(part).ariaSnapshot()));
  const announcement = await host.locator("p[aria-live], [data-testid=announcement]").textContent();
  const focus = await host.evaluate(({ shadowRoot: { activeElement } }) => activeElement && (activeElement.dataset.for ?? activeElement.dataset.testid));
  return { parts, announcement, focus };
}

/** Compares a recorded picture with the program's first frame. */
async function compare({ name, fragment, act, reducedMotion }, screens) {
  const { page, arrive } = await waitingPage(fragment);
  await page.emulateMedia({ reducedMotion });
  const inspect = async (host) => {
    const pictures = [];
    for (const [width, height] of screens) {
      await page.setViewportSize({ width, height });
      pictures.push(await picture(host));
    }
    return { pictures, semantics: await semantics(host) };
  };
  await act?.(page);
  const before = await inspect(page.locator("#placeholder"));
  await holdFrames(page);
  await arrive();
  const after = await inspect(page.locator("#front"));
  const hint = `${name} differs from the program; \`cargo xtask placeholder\` records it again`;
  assert.deepEqual(before.semantics, after.semantics, hint);
  screens.forEach((screen, index) => assertSame(before.pictures[index], after.pictures[index], `At ${screen.join("×")}, ${hint}`));
  await close(page);
}

test("each picture is the program's own on a phone and a desktop, for a screen reader and for the keyboard", async () => {
  for (const recorded of PICTURES) {
    await compare(recorded, [[390, 664], [1920, 1080]]);
  }
});

test("on every screen the picture has the program's layout", async () => {
  for (const recorded of PICTURES) {
    await compare({ ...recorded, reducedMotion: recorded.fragment ? "no-preference" : "reduce" }, SCREENS);
  }
});

test("the kill is shown at once, and the program continues from it without showing S1 alive", async () => {
  const { page, arrive } = await waitingPage();
  await assertAccessible(page);
  await page.getByRole("button", { name: "Kill S1" }).dblclick();
  await says(page.locator("#placeholder .caption"), /^draft.txt is lost/);
  await assertAccessible(page);
  await page.locator("#placeholder").evaluate((host) => {
    const front = document.querySelector("#front");
    const note = () => (globalThis.uncovered ??= {
      status: front.shadowRoot.querySelector("[data-testid=server-S1]").dataset.status,
      animations: front.shadowRoot.getAnimations().length,
    });
    new MutationObserver(() => host.isConnected || note()).observe(host.parentNode, { childList: true });
  });
  await arrive();
  assert.deepEqual(await page.evaluate(() => globalThis.uncovered), { status: "killed", animations: 0 });
  await page.getByTestId("server-S2").locator(".table-badge").waitFor();
  assert.deepEqual(await statuses(page), ["killed", "up", "up"]);
  await close(page);
});

test("no picture is shown after another action, for another address or for a saved run", async () => {
  const { page, origin } = await waitingPage();
  const placeholder = page.locator("#placeholder");
  await page.getByRole("button", { name: "Copy draft.txt to S2" }).click();
  await page.getByRole("button", { name: "Kill S1" }).click();
  await says(placeholder.locator(".caption"), /Then: copy draft.txt to S2, kill S1\.$/);
  assert.deepEqual(await statuses(page), ["up", "up", "up"]);
  await page.evaluate(() => (location.hash = "#/examples"));
  await page.getByRole("heading", { name: "Examples" }).waitFor();
  assert.equal(await placeholder.count(), 0);
  for (const [fragment, key] of [["#/database", "unrelated"], ["", "replicarium-free-play"], ["", "replicarium-free-play-guide"], ["#/website", "replicarium-free-play#/website-overflow"]]) {
    await page.goto(`${origin}/blank`);
    await page.evaluate((name) => sessionStorage.setItem(name, "a run"), key);
    await page.goto(`${origin}/${fragment}`);
    assert.equal(await placeholder.count(), 0, key);
  }
  await page.context().close();
});

test("clicks are confirmed at once, and carried out in order when the program arrives", async () => {
  const { page, arrive } = await waitingPage();
  await page.getByRole("button", { name: "Kill S1" }).dblclick();
  await page.getByRole("button", { name: "More for S2" }).click();
  await page.getByRole("button", { name: "Add a server" }).click();
  await page.getByRole("button", { name: "Write a file" }).click();
  await says(page.locator("#placeholder .caption strong"), /Then: add a server, write a file\.$/);
  await arrive();
  await page.getByTestId("file-text").waitFor();
  await hasSaid(page.getByTestId("caption"), /^draft.txt is lost/);
  assert.deepEqual(await statuses(page), ["killed", "up", "up", "up"]);
  await close(page);
});
