// Times first visits on a slow line, and then the frames of the front page and the website.
// `cargo xtask bench --page` gives it the folder of the site.

import { browser, newPage } from "./browser.mjs";
import { BLOG, printFirstVisits } from "./first-visits.mjs";
import { serveWithGzip } from "./gzip-server.mjs";
import { timeDataCentre, timeFrames, timeSlowFrames, timeWebsite } from "./table-frames.mjs";

const VIEWPORT = { width: 1366, height: 768 };

const { address, close } = await serveWithGzip(process.argv[2], { "/blog.html": BLOG });
await printFirstVisits(browser, address);
const frames = await timeFrames(await newPage(VIEWPORT), address);
const slowFrame = await timeSlowFrames(await newPage(VIEWPORT), address);
const website = await timeWebsite(await newPage(VIEWPORT), address);
const dataCentre = await timeDataCentre(await newPage(VIEWPORT), address);
await browser.close();
close();

console.log(`figure: front page with 8 servers and 20 files, mean frame = ${frames.toFixed(1)} ms (at most 4)`);
console.log(`figure: front page with 6 servers and 6 files, 95th percentile of a frame = ${slowFrame.toFixed(1)} ms (at most 16)`);
console.log(`figure: website with many visitors, 95th percentile of a frame = ${website.frame.toFixed(1)} ms (at most 4)`);
console.log(`figure: the same with a balancer and two zones = ${dataCentre.toFixed(1)} ms (at most 4)`);
console.log(`figure: website, fresh marks after a press = ${website.marks.toFixed(0)} ms (at most 500)`);
console.log(`figure: website, reload after ten minutes of play = ${website.reload.toFixed(0)} ms (at most 2000)`);
