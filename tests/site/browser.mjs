// What the tests have in common: a browser, servers on this machine, and what others wrote for platforms.

import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { join } from "node:path";
import { after } from "node:test";

/** Packages of npm, where the set-up has put them. */
export const packages = process.env.NPM_PACKAGES;
export const require = createRequire(join(packages, "from-here.js"));
/** The folder of the built page. */
export const dist = process.env.SITE;

const { chromium } = require("playwright-core");
const flags = JSON.parse(readFileSync(new URL("../../webdriver.json", import.meta.url)))["goog:chromeOptions"].args;

const TYPES = {
  html: "text/html; charset=utf-8", js: "text/javascript; charset=utf-8", css: "text/css; charset=utf-8",
  wasm: "application/wasm", svg: "image/svg+xml",
};
/** How many times slower than usual the browser runs a page. */
const THROTTLE = Number(process.env.REPLICARIUM_THROTTLE ?? 1);
if (!Number.isInteger(THROTTLE) || THROTTLE < 1 || THROTTLE > 20) {
  throw new Error(`REPLICARIUM_THROTTLE is "${process.env.REPLICARIUM_THROTTLE}", but it must be a whole number from 1 to 20`);
}
/** How long anything in a page may take before the test gives up. */
const PATIENCE_MS = 60_000 * THROTTLE;
const PROBE = readFileSync(new URL("probe.js", import.meta.url), "utf8");

/** Runs in each page. A caption may be over between two looks of a test, so each shadow tree keeps what it has said. */
function recordTexts() {
  const { attachShadow } = Element.prototype;
  Element.prototype.attachShadow = function (options) {
    const root = attachShadow.call(this, options);
    root.said = { caption: new Set(), "rebuilt-state": new Set() };
    const record = () => Object.entries(root.said).forEach(([id, texts]) => texts.add(root.querySelector(`[data-testid=${id}]`)?.textContent ?? ""));
    new MutationObserver(record).observe(root, { subtree: true, childList: true, characterData: true });
    return root;
  };
}

// The tabs of one context share a process, and so the Wasm that it has compiled.
const browser = await chromium.launch({ executablePath: process.env.CHROME_BINARY, args: [...flags, "--process-per-site"] });
after(() => browser.close());

/** Slows a tab and its frames down, if that is asked for. */
export async function throttle(page) {
  if (THROTTLE > 1) {
    const devtools = await page.context().newCDPSession(page);
    await devtools.send("Emulation.setCPUThrottlingRate", { rate: THROTTLE });
  }
}

/** A window of its own in the browser, which has kept nothing yet. Its pages may complain only as `allowed` has it. */
export async function visit(address, { allowed = /^$/, context = undefined, width = 1280, height = 800, hasTouch = false, hasProbe = true, hasOfflineWorker = false } = {}) {
  const own = context ?? (await browser.newContext({ viewport: { width, height }, hasTouch }));
  own.setDefaultTimeout(PATIENCE_MS);
  const page = await own.newPage();
  if (hasProbe) {
    await page.addInitScript(PROBE);
    await page.addInitScript(recordTexts);
  }
  if (!hasOfflineWorker) {
    // It would fetch and store the whole site for each test.
    await page.addInitScript(() => delete Navigator.prototype.serviceWorker);
  }
  await throttle(page);
  page.complaints = [];
  page.on("console", (message) => {
    if (["error", "warning"].includes(message.type()) && !allowed.test(message.text())) {
      page.complaints.push(message.text());
    }
  });
  page.on("pageerror", (error) => page.complaints.push(String(error)));
  await page.goto(address);
  return page;
}

/** Any file below a folder, by its relative address. */
export function folder(path) {
  return (address) => {
    try {
      return readFileSync(join(path, address));
    } catch {
      return null;
    }
  };
}

/**
 * Serves files on an origin of its own: `places` says for the beginning of each path what a function makes of the rest of
 * it, or how it answers by itself. Without `hasIndex`, a folder is a 404, as in the file stores of learning platforms.
 */
export async function serve(places, { hasIndex = true } = {}) {
  const server = createServer((request, response) => {
    const path = decodeURIComponent(new URL(request.url, "http://localhost").pathname);
    if (path === "/favicon.ico") {
      // A browser asks for it by itself.
      response.writeHead(204).end();
      return;
    }
    const [prefix, place] = Object.entries(places).find(([prefix]) => path.startsWith(prefix)) ?? [];
    if (place?.length === 2) {
      place(request, response);
      return;
    }
    const rest = path.slice(prefix?.length) || (hasIndex ? "index.html" : "");
    const content = place?.(rest) ?? null;
    const type = TYPES[rest.split(".").pop()] ?? (rest.includes(".") ? "text/plain; charset=utf-8" : TYPES.html);
    // Modules and texts are loaded from pages of other origins too, as static hosts allow it.
    const headers = { "Access-Control-Allow-Origin": "*", "Cache-Control": "no-cache", "Content-Type": type };
    response.writeHead(content === null ? 404 : 200, headers).end(content ?? "there is nothing here\n");
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  const close = () => new Promise((resolve) => {
    server.close(resolve);
    server.closeAllConnections();
  });
  after(() => server.listening && close());
  return { origin: `http://127.0.0.1:${server.address().port}`, port: server.address().port, server, close };
}

/** An element of the page that is embedded, by its test id. */
export const within = (frame) => (id) => frame.locator(`[data-testid='${id}']`);

/** Takes the lesson "Waiting for all, some or none" in a frame to its end: a wrong prediction, and the right answer. */
export async function takeLesson(frame) {
  const find = within(frame);
  await find("answer-v3").click();
  await find("lock-read").click();
  await frame.locator(".lesson-go").waitFor();
  const press = (main) => main.querySelector(".lesson-go")?.click() ?? main.dataset.step === "happened";
  await until(() => find("exercise").evaluate(press), "the lesson's run ends");
  await find("answer-lost-told").click();
  await find("lock-vanished").click();
  await find("judged-vanished").waitFor();
}

/** Waits until something is so, and gives it back. */
export async function until(find, what) {
  const began = Date.now();
  for (;;) {
    const found = await find();
    if (found) {
      return found;
    }
    if (Date.now() - began > PATIENCE_MS) {
      throw new Error(`timed out waiting until ${what}`);
    }
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}
