// Times the front page on a slow connection, with gzip: its first paint, and the answer to a click on Kill. Then it times its frames.
// `cargo xtask bench --page` gives it the folder of the site.

import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { extname, join } from "node:path";
import { gzipSync } from "node:zlib";

import { timeFrames, timeSlowFrames, timeWebsite } from "./table-frames.mjs";

const { chromium } = createRequire(join(String(process.env.NPM_PACKAGES), "from-here.js"))("playwright-core");

const SLOW = { offline: false, latency: 150, downloadThroughput: 1_600_000 / 8, uploadThroughput: 750_000 / 8 };
const RUNS = 5;
/** @type {Record<string, string>} */
const TYPES = { ".html": "text/html", ".js": "text/javascript", ".wasm": "application/wasm", ".svg": "image/svg+xml" };
/** @type {Map<string, Buffer>} */
const compressed = new Map();

const server = createServer((request, response) => {
  const path = request.url === "/" ? "/index.html" : String(request.url);
  const body = compressed.get(path) ?? gzipSync(readFileSync(join(process.argv[2], path)), { level: 9 });
  compressed.set(path, body);
  response.writeHead(200, { "Content-Type": TYPES[extname(path)], "Content-Encoding": "gzip" }).end(body);
});
await new Promise((resolve) => server.listen(0, "127.0.0.1", () => resolve(undefined)));
const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
const browser = await chromium.launch({ executablePath: process.env.CHROME_BINARY });

/** Clicks on the placeholder's Kill, and gives the times once the program has drawn the answer. */
const CLICK = `new Promise((resolve) => {
  const find = (id) => document.querySelector("#front")?.shadowRoot?.querySelector("[data-testid=" + id + "]");
  const look = () => {
    if (find("caption")?.textContent.includes("draft.txt is lost")) {
      const paint = performance.getEntriesByName("first-contentful-paint")[0].startTime;
      requestAnimationFrame(() => resolve([paint, performance.now()]));
      return;
    }
    document.querySelector("#placeholder")?.shadowRoot?.querySelector("[data-for=button-S1]").click();
    requestAnimationFrame(look);
  };
  look();
})`;

/** @type {number[][]} */
const times = [];
// The first run only fills the server's cache.
for (let run = 0; run <= RUNS; run++) {
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Network.enable");
  await devtools.send("Network.emulateNetworkConditions", SLOW);
  await page.goto(`http://127.0.0.1:${port}/`, { waitUntil: "domcontentloaded" });
  times.push(await page.evaluate(CLICK));
  await page.close();
}
const frames = await timeFrames(await browser.newPage({ viewport: { width: 1366, height: 768 } }), `http://127.0.0.1:${port}/`);
const slowFrame = await timeSlowFrames(await browser.newPage({ viewport: { width: 1366, height: 768 } }), `http://127.0.0.1:${port}/`);
const website = await timeWebsite(await browser.newPage({ viewport: { width: 1366, height: 768 } }), `http://127.0.0.1:${port}/`);
await browser.close();
server.close();

/** @param {number} index */
const median = (index) => times.slice(1).map((run) => run[index]).sort((a, b) => a - b)[Math.floor(RUNS / 2)].toFixed(0);
console.log(`figure: front page at 1.6 Mbit/s, first paint = ${median(0)} ms (at most 1000)`);
console.log(`figure: front page at 1.6 Mbit/s, first click answered = ${median(1)} ms (at most 4500)`);
console.log(`figure: front page with 8 servers and 20 files, mean frame = ${frames.toFixed(1)} ms (at most 4)`);
console.log(`figure: front page with 6 servers and 6 files, 95th percentile of a frame = ${slowFrame.toFixed(1)} ms (at most 16)`);
console.log(`figure: website with many visitors, 95th percentile of a frame = ${website.frame.toFixed(1)} ms (at most 8)`);
console.log(`figure: website, fresh marks after a press = ${website.marks.toFixed(0)} ms (at most 500)`);
console.log(`figure: website, reload after ten minutes of play = ${website.reload.toFixed(0)} ms (at most 2000)`);
