// Measures a first visit to each main page on a slow line: how long its first answer takes, and the time and the download until it can be used.

const SLOW = { offline: false, latency: 150, downloadThroughput: 1_600_000 / 8, uploadThroughput: 750_000 / 8 };
const RUNS = 3;

export const BLOG = '<!doctype html><h1>A blog</h1><script type="module" src="figure/figure.js"></script><replicarium-figure scenario="split-brain"></replicarium-figure>';

/**
 * @typedef {{ name: string, path: string, answer?: (page: any) => Promise<unknown>, use: (page: any) => Promise<unknown>, kilobytes: number }} Visit
 * @typedef {{ paint: number, answer: number, usable: number, kilobytes: number, requests: number }} Cost
 */

/** Each has what a visitor does first in a page of Playwright, and the aim for its download. @type {Visit[]} */
const VISITS = [
  {
    name: "front page",
    path: "",
    kilobytes: 900,
    async answer(page) {
      await page.locator("#placeholder [data-for=button-S1]").click();
      await page.locator("#placeholder [data-for=caption]").getByText("draft.txt is lost").waitFor();
    },
    async use(page) {
      await page.locator("#placeholder").waitFor({ state: "detached" });
      await page.locator("#front").getByTestId("caption").getByText("draft.txt is lost").waitFor();
    },
  },
  { name: "website", path: "#/website", kilobytes: 1_050, use: (page) => page.getByTestId("service-website").waitFor() },
  { name: "figure of split-brain", path: "blog.html", kilobytes: 1_300, use: (page) => page.getByTestId("server-S1").waitFor() },
  {
    name: "course map and first lesson",
    path: "?lab#/course",
    kilobytes: 1_700,
    async use(page) {
      await page.getByTestId("course-go-on").click();
      await page.locator(".lesson-stage").getByTestId("server-S1").waitFor();
    },
  },
];

/**
 * Counts the downloads that have ended by then, and so not those that are prefetched.
 *
 * @param {any} browser A browser of Playwright.
 * @param {string} address
 * @param {Visit} visit
 * @param {boolean} isSlow
 * @returns {Promise<Cost>}
 */
async function measure(browser, address, { path, answer, use }, isSlow) {
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 }, serviceWorkers: "block" });
  page.setDefaultTimeout(120_000);
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Network.enable");
  await devtools.send("Network.emulateNetworkConditions", isSlow ? SLOW : { ...SLOW, downloadThroughput: 20_000_000 });
  await page.goto(address + path, { waitUntil: "commit" });
  await answer?.(page);
  const answeredMs = await page.evaluate("performance.now()");
  await use(page);
  const cost = await page.evaluate(`{
    const downloads = ["navigation", "resource"].flatMap((type) => performance.getEntriesByType(type));
    const paint = performance.getEntriesByName("first-contentful-paint")[0].startTime;
    const bytes = downloads.reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0);
    ({ paint, usable: performance.now(), kilobytes: bytes / 1_000, requests: downloads.length });
  }`);
  await page.close();
  return { ...cost, answer: answeredMs };
}

/**
 * @param {any} browser A browser of Playwright.
 * @param {string} address of the site, which also has `blog.html`
 * @returns {Promise<void>}
 */
export async function printFirstVisits(browser, address) {
  for (const visit of VISITS) {
    // This run only fills the server's cache.
    await measure(browser, address, visit, false);
    /** @type {Cost[]} */
    const costs = [];
    for (let run = 0; run < RUNS; run++) {
      costs.push(await measure(browser, address, visit, true));
    }
    const median = (/** @type {keyof Cost} */ key) => costs.map((cost) => cost[key]).sort((a, b) => a - b)[Math.floor(RUNS / 2)].toFixed(0);
    console.log(`figure: ${visit.name} at 1.6 Mbit/s, first paint = ${median("paint")} ms (at most 1000)`);
    if (visit.answer) {
      console.log(`figure: ${visit.name} at 1.6 Mbit/s, answer to the first click = ${median("answer")} ms (at most 1000)`);
    }
    console.log(`figure: ${visit.name} at 1.6 Mbit/s, usable = ${median("usable")} ms`);
    console.log(`figure: ${visit.name}, download = ${median("kilobytes")} kB (at most ${visit.kilobytes})`);
    console.log(`figure: ${visit.name}, requests = ${median("requests")} GET (at most 20)`);
  }
}
