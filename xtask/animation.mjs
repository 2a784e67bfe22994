// Records the front page as a GIF: `cargo xtask animation` gives it the page's address and the file to write.
// The page's clock is stepped by hand, so the result doesn't depend on the machine's speed.

import { writeFileSync } from "node:fs";

import { browser, newPage, require } from "./browser.mjs";

const [{ GIFEncoder, applyPalette, quantize }, { PNG }] = ["gifenc", "pngjs"].map(require);

const [address, file] = process.argv.slice(2);
const [width, height] = [1100, 600];
const FRAME_MS = 100;
/** The palette's last entry: a pixel that is as in the frame before. */
const UNCHANGED = 255;

const page = await newPage({ width, height });
await page.clock.install({ time: 0 });
await page.clock.pauseAt(1_000);
// The fake clock's IDs don't fit into the 32 bits that Wasm keeps of them, so no frame could be cancelled.
await page.addInitScript(`{
  const { requestAnimationFrame: request, cancelAnimationFrame: cancel } = window;
  const ids = [];
  window.requestAnimationFrame = (callback) => ids.push(request(callback));
  window.cancelAnimationFrame = (number) => cancel(ids[number - 1]);
}`);
await page.goto(address);
await page.getByTestId("server-S1").waitFor();

/** @type {Uint8Array[]} */
const frames = [];

/**
 * Records until the page shows a text, and for some seconds more.
 *
 * @param {string} text
 * @param {number} seconds
 */
async function recordUntil(text, seconds) {
  for (let left = (seconds * 1_000) / FRAME_MS; left > 0; left -= await page.locator("#front .prompt").getByText(text).count()) {
    if (frames.length > 900) {
      throw new Error(`the page never says "${text}"`);
    }
    await page.clock.runFor(FRAME_MS);
    await page.getByTestId("loading").waitFor({ state: "detached" });
    frames.push(PNG.sync.read(await page.screenshot({ animations: "disabled" })).data);
  }
}

/** @param {string} id */
async function press(id) {
  await page.getByTestId(id).click();
  await page.mouse.move(0, 0);
}

await recordUntil("which files survive", 2.5);
await press("button-S1");
await recordUntil("Undo, and save it", 4);
await press("offer");
await recordUntil("Copy it to S2", 2);
await press("offer");
await recordUntil("Kill S1 again", 2);
await press("offer");
await recordUntil("Now replace S1", 5);
await press("offer");
await recordUntil("Write twice", 1);
await browser.close();

const samples = Buffer.concat(frames.filter((_, index) => index % 40 === 0));
const palette = quantize(new Uint8Array(samples), UNCHANGED);
const padded = [...palette, ...Array(256 - palette.length).fill([0, 0, 0])];
const gif = GIFEncoder();
/** @type {Uint8Array | undefined} */
let before;
for (const frame of frames) {
  /** @type {Uint8Array} */
  const pixels = applyPalette(new Uint8Array(frame), palette);
  const changed = pixels.map((colour, at) => (before?.[at] === colour ? UNCHANGED : colour));
  const delay = frame === frames.at(-1) ? 3_000 : FRAME_MS;
  const first = before ? {} : { palette: padded };
  gif.writeFrame(changed, width, height, { ...first, delay, transparent: true, transparentIndex: UNCHANGED, dispose: 1 });
  before = pixels;
}
gif.finish();
writeFileSync(file, gif.bytes());
console.log(`${file}: ${frames.length} frames, ${Math.round(gif.bytes().length / 1_000)} kB`);
