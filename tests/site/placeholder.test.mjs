// The front page while its program downloads.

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

/** The front page, whose program arrives only when `arrive` is called. */
async function waitingPage(prepare) {
  let allow;
  const allowed = new Promise((resolve) => (allow = resolve));
  const held = (_request, response) => allowed.then(() => response.writeHead(200, { "Content-Type": "application/wasm" }).end(files(WASM)));
  const site = await serve({ [`/${WASM}`]: held, "/blank": () => "<!doctype html>", "/": files });
  const page = await visit(`${site.origin}/blank`, { width: 1366, height: 768 });
  await prepare?.(page);
  await page.goto(site.origin);
  const arrive = () => {
    allow();
    return page.locator("#placeholder").waitFor({ state: "detached" });
  };
  return { page, arrive };
}

/** The text and the box of everything that must not move when the program takes over. */
const picture = (host) =>
  host.evaluate((element) =>
    globalThis.probe.settled(() =>
      [...element.shadowRoot.querySelectorAll(".table-server, .table-client, .table-file, .table-cell, .table-warnings, .caption, .table-extension button, .table-lanes rect, .play, .share")].map((part) => {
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

test("on every screen the picture has the program's layout, and with reduced motion it rests", async () => {
  const { page, arrive } = await waitingPage((page) => page.emulateMedia({ reducedMotion: "reduce" }));
  const onEveryScreen = async (host) => {
    const pictures = [];
    for (const [width, height] of SCREENS) {
      await page.setViewportSize({ width, height });
      pictures.push(await picture(page.locator(host)));
    }
    return pictures;
  };
  await assertAccessible(page);
  const before = await onEveryScreen("#placeholder");
  await arrive();
  const after = await onEveryScreen("#front");
  SCREENS.forEach((screen, index) => assertSame(before[index], after[index], screen.join("×")));
  await close(page);
});

test("clicks are confirmed at once, and carried out in order when the program arrives", async () => {
  const { page, arrive } = await waitingPage();
  await page.getByRole("button", { name: "Kill S1" }).dblclick();
  await page.getByRole("button", { name: "More for S2" }).click();
  await page.getByRole("button", { name: "Add a server" }).click();
  await page.getByRole("button", { name: "Write a file" }).click();
  await says(page.locator("#placeholder .caption strong"), /kill S1, add a server, write a file\.$/);
  await arrive();
  await page.getByTestId("file-text").waitFor();
  await hasSaid(page.getByTestId("caption"), /^draft.txt is lost/);
  const statuses = await page.locator(".table-server").evaluateAll((servers) => servers.map((server) => server.dataset.status));
  assert.deepEqual(statuses, ["killed", "up", "up", "up"]);
  await close(page);
});
