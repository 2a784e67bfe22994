// Times the frames of the front page's table, while all its files fail over and are copied.

const FRAMES_UNTIL_REST = `new Promise((resolve) => {
  const play = () => document.querySelector("#front").shadowRoot.querySelector("[data-testid=play]");
  const count = (frames) => (play().textContent !== "Pause" ? resolve(frames) : requestAnimationFrame(() => count(frames + 1)));
  count(0);
})`;
const DURATIONS = ["ScriptDuration", "RecalcStyleDuration", "LayoutDuration"];

/** Times each of the page's frames from its start until the browser has drawn it, when a posted message arrives. */
const TIME_EACH_FRAME = `{
  const request = requestAnimationFrame;
  window.frameTimes = new Map();
  window.requestAnimationFrame = (callback) => request((frame) => {
    const start = performance.now();
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => frameTimes.set(frame, Math.max(frameTimes.get(frame) ?? 0, performance.now() - start));
    port2.postMessage(null);
    callback(frame);
  });
}`;

/**
 * Opens the front page, and adds servers and files until it has so many.
 *
 * @param {any} page A page of Playwright.
 * @param {string} address
 * @param {{ servers: number, files: number }} size
 */
async function grow(page, address, size) {
  await page.goto(address);
  for (let servers = 3; servers < size.servers; servers++) {
    await page.getByTestId("add").click();
  }
  for (let files = 2; files < size.files; files++) {
    await page.getByTestId("write").click();
    await page.getByTestId("file-write").click();
  }
  await page.evaluate(FRAMES_UNTIL_REST);
}

/**
 * Kills and restarts the primary, and returns the number of frames that this took.
 *
 * @param {any} page A page of Playwright.
 * @returns {Promise<number>}
 */
async function failOver(page) {
  let count = 0;
  for (const label of ["Kill", "Restart"]) {
    await page.getByTestId("button-S1").filter({ hasText: label }).click();
    count += await page.evaluate(FRAMES_UNTIL_REST);
  }
  return count;
}

/**
 * The 95th percentile of a frame's milliseconds, with six servers and six files.
 *
 * @param {any} page A page of Playwright.
 * @param {string} address
 * @returns {Promise<number>}
 */
export async function timeSlowFrames(page, address) {
  await grow(page, address, { servers: 6, files: 6 });
  await page.evaluate(`${TIME_EACH_FRAME}; undefined`);
  await failOver(page);
  /** @type {number[]} */
  const times = await page.evaluate("[...frameTimes.values()]");
  return times.sort((one, other) => one - other)[Math.floor(times.length * 0.95)];
}

/**
 * The milliseconds of script, style and layout in a frame of the largest table, on average.
 *
 * @param {any} page A page of Playwright.
 * @param {string} address
 * @returns {Promise<number>}
 */
export async function timeFrames(page, address) {
  await grow(page, address, { servers: 8, files: 20 });
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Performance.enable", { timeDomain: "threadTicks" });
  const seconds = async () => {
    /** @type {{ metrics: { name: string, value: number }[] }} */
    const { metrics } = await devtools.send("Performance.getMetrics");
    return metrics.filter(({ name }) => DURATIONS.includes(name)).reduce((sum, { value }) => sum + value, 0);
  };
  const before = await seconds();
  const frames = await failOver(page);
  return (((await seconds()) - before) * 1_000) / frames;
}

/**
 * The website with many visitors and three instances: the 95th percentile of a frame, the time from a press until a mark
 * has changed, and a reload after 60 s of virtual time, which is ten minutes of play. All are milliseconds.
 *
 * @param {any} page A page of Playwright.
 * @param {string} address
 * @returns {Promise<{ frame: number, marks: number, reload: number }>}
 */
export async function timeWebsite(page, address) {
  /** @param {() => Promise<unknown>} action */
  const time = async (action) => {
    const start = performance.now();
    await action();
    return performance.now() - start;
  };
  await page.goto(`${address}#/website`);
  await page.getByTestId("guide-skip").click();
  await page.getByTestId("mark-S2").waitFor();
  const marks = await time(async () => {
    await page.getByTestId("more-website").dispatchEvent("click");
    await page.getByTestId("mark-S2").waitFor({ state: "detached" });
  });
  await page.getByTestId("more-website").click();
  await page.getByTestId("service-website").click();
  await page.getByRole("button", { name: "Share the load" }).click();
  const frame = await timeManyVisitors(page);
  await page.getByTestId("speed").selectOption("Fast");
  // The stream pauses after two idle minutes, and a press prevents that.
  for (let rounds = 0; Number.parseFloat(await page.getByTestId("timeline").getAttribute("aria-valuetext")) < 60; rounds++) {
    await page.waitForTimeout(10_000);
    await page.getByTestId("waits-for-acks").click({ trial: rounds % 6 !== 0 });
  }
  await page.getByTestId("add").click();
  const reload = await time(async () => {
    await page.reload();
    await page.getByTestId("server-S4").waitFor();
  });
  return { frame, marks, reload };
}

/**
 * The 95th percentile of a frame's milliseconds, with a balancer, two zones and many visitors.
 *
 * @param {any} page A page of Playwright.
 * @param {string} address
 */
export async function timeDataCentre(page, address) {
  await page.goto(`${address}#/data-centre`);
  await page.getByTestId("guide-skip").click();
  return timeManyVisitors(page);
}

/**
 * Sends many visitors, and returns the 95th percentile of a frame's milliseconds.
 *
 * @param {any} page A page of Playwright.
 */
async function timeManyVisitors(page) {
  await page.getByTestId("more-visitors").click();
  await page.evaluate(`${TIME_EACH_FRAME}; undefined`);
  await page.waitForFunction("frameTimes.size >= 600");
  /** @type {number[]} */
  const times = await page.evaluate("[...frameTimes.values()]");
  return times.sort((one, other) => one - other)[Math.floor(times.length * 0.95)];
}
