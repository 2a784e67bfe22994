// A page of another origin with figures, under the content security policy that docs/demos/figure.md gives.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import { dist, folder, serve, visit } from "./browser.mjs";

const files = folder(dist);
export const requested = [];
export const site = await serve({
  "/": (path) => {
    requested.push(path);
    return files(path);
  },
});
const documented = /^ +Content-Security-Policy: (.+)$/m.exec(readFileSync(new URL("../../docs/demos/figure.md", import.meta.url), "utf8"))[1];
export const documentedPolicy = (source) => `default-src 'none'; style-src 'self'; ${documented.replaceAll("https://example.org", source)}`;
const policy = documentedPolicy(site.origin);
const LOG_EVENTS = `window.events = [];
  for (const type of ["ready", "caption", "action", "step", "end", "error"]) {
    addEventListener("replicarium-" + type, ({ detail }) => events.push({ type, ...detail }));
  }`;

/** Opens an article with this HTML and CSS. */
export async function article(body, { css = "", width = 800, height = 600, reducedMotion = "no-preference", alsoAllowed = "" } = {}) {
  const html = `<!doctype html><html lang="en"><meta charset="utf-8"><title>Article</title><link rel="stylesheet" href="/a.css">
    <script type="module" src="${site.origin}/figure/figure.js"></script><main>${body}</main>`;
  const blog = await serve({
    "/a.css": (_request, response) => response.writeHead(200, { "Content-Type": "text/css" }).end(`body { margin: 0 } ${css}`),
    "/": (_request, response) => response.writeHead(200, { "Content-Type": "text/html", "Content-Security-Policy": `${policy}; ${alsoAllowed}` }).end(html),
  });
  const page = await visit("about:blank", { width, height });
  await page.emulateMedia({ reducedMotion });
  await page.addInitScript(LOG_EVENTS);
  await page.goto(blog.origin);
  return page;
}

export const figure = (attributes, content = "") => `<replicarium-figure ${attributes}>${content}</replicarium-figure>`;
export const events = (page, type) => page.evaluate((type) => window.events.filter((event) => event.type === type), type);
export const linkOf = (locator) => locator.evaluate((element) => element.currentLink());

export async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}
