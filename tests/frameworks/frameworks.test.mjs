// The figure in React, Vite and reveal.js, installed from the registry beside our package.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";

import { close, documentedPolicy, figure, linkOf } from "../site/article.mjs";
import { folder, serve, until, visit } from "../site/browser.mjs";
import { illegible } from "../site/legibility.mjs";
import { says } from "../site/simple.mjs";

const app = mkdtempSync(join(tmpdir(), "replicarium-app-"));
after(() => rmSync(app, { recursive: true }));
const run = (program, ...args) =>
  promisify(execFile)(program, args, { cwd: app }).catch((error) => assert.fail(`${error.message}\n${error.stdout}`));
cpSync(new URL("app", import.meta.url), app, { recursive: true });
// Vite treats a linked package as source code, so ours is installed as a copy.
await run("npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", "--install-links", process.env.REPLICARIUM_PACKAGE);

const NO_ICON = /status of 404/;
const atStep = (page, step) => page.locator(`#story [data-testid=story][data-step="${step}"][data-moving=false]`).waitFor();

async function useApp(address) {
  const page = await visit(address, { allowed: NO_ICON });
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  await atStep(page, 2);
  assert.deepEqual(await page.locator("#story").getByTestId("stage").evaluate(illegible), []);
  await press("Rename");
  await page.locator("#story .client", { hasText: "Ward" }).waitFor();
  await atStep(page, 2);
  await press("Last step");
  await says(page.locator("output"), /^3$/);
  await press("No step");

  const waiting = page.locator("#waiting");
  assert.equal(await waiting.getByTestId("play").textContent(), "Play");
  assert.equal((await waiting.boundingBox()).height, 350);
  await press("Start");
  await says(waiting.getByTestId("play"), /Pause/);
  await close(page);
}

test("TypeScript knows the element, its attributes and its events in JSX", async () => {
  await run(process.execPath, "node_modules/typescript/bin/tsc");
});

for (const vite of ["vite-7", "vite-8"]) {
  test(`a React app and the library run in the development server of ${vite}, without any configuration`, async (context) => {
    const { createServer } = await import(pathToFileURL(join(app, "node_modules", vite, "dist/node/index.js")));
    rmSync(join(app, "node_modules/.vite"), { recursive: true, force: true });
    const server = await createServer({ root: app, logLevel: "warn", server: { host: "127.0.0.1", port: 0 } });
    context.after(() => server.close());
    await server.listen();
    await useApp(server.resolvedUrls.local[0]);
    const page = await visit(`${server.resolvedUrls.local[0]}library.html`, { allowed: NO_ICON });
    await says(page.locator("output"), /^3 servers, one engine$/);
    await close(page);
  });

  test(`a React app that ${vite} has built runs under the manual's content security policy`, async () => {
    // The development server has set this for the whole process.
    delete process.env.NODE_ENV;
    await run(process.execPath, `node_modules/${vite}/bin/vite.js`, "build", "--base", "/app/");
    const files = folder(join(app, "dist"));
    const headers = { "Content-Type": "text/html", "Content-Security-Policy": documentedPolicy("'self'") };
    const host = await serve({ "/app/": files, "/": (_request, response) => response.writeHead(200, headers).end(files("index.html")) });
    await useApp(host.origin);
  });
}

async function openSlides() {
  const story = `<script type="application/toml">${readFileSync(join(app, "story.toml"), "utf8")}</script>`;
  const slides = [figure('id="story"', story), figure('id="narrated" scenario="at-work"'), "The end"];
  const html = `<!doctype html><meta charset="utf-8"><link rel="stylesheet" href="reveal/reveal.css">
    <link rel="stylesheet" href="reveal/theme/black.css"><script type="module" src="figure/figure.js"></script>
    <div class="reveal"><div class="slides">${slides.map((slide) => `<section>${slide}</section>`).join("")}</div></div>
    <script src="reveal/reveal.js"></script><script>Reveal.initialize({ transition: "fade" })</script>`;
  const host = await serve({
    "/figure/": folder(join(app, "node_modules/replicarium/site/figure")),
    "/reveal/": folder(join(app, "node_modules/reveal.js/dist")),
    "/": () => html,
  });
  const page = await visit(host.origin);
  await atStep(page, 1);
  return page;
}

test("in reveal.js a key moves either the figure or the deck", async () => {
  const page = await openSlides();
  const slide = () => page.evaluate(() => globalThis.Reveal.getIndices().h);
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.getByTestId("step-next").focus();
  for (const [key, step] of [["Space", 2], ["PageUp", 1], ["PageDown", 2], ["ArrowRight", 3]]) {
    await page.keyboard.press(key);
    await atStep(page, step);
    assert.equal(await slide(), 0, key);
  }
  await page.getByTestId("step-back").press("ArrowRight");
  assert.equal(await slide(), 1, "the deck continues after the last step");
  await page.locator("#narrated").getByTestId("timeline").press("ArrowRight");
  assert.equal(await slide(), 1);
  await close(page);
});

test("in reveal.js a figure on a slide that has yet to fade in waits for it", async () => {
  const page = await openSlides();
  const narrated = page.locator("#narrated");
  await narrated.getByTestId("server-S1").waitFor({ state: "attached" });
  const start = await linkOf(narrated);
  await page.getByTestId("play-all").click();
  await atStep(page, 3);
  assert.equal(await linkOf(narrated), start);
  await page.keyboard.press("PageDown");
  await until(async () => (await linkOf(narrated)) !== start, "it plays");
  await close(page);
});
