// Times the frames of the front page's table at its largest, while all its files fail over and are copied.

const FRAMES_UNTIL_REST = `new Promise((resolve) => {
  const play = () => document.querySelector("#front").shadowRoot.querySelector("[data-testid=play]");
  const count = (frames) => (play().textContent === "Play" ? resolve(frames) : requestAnimationFrame(() => count(frames + 1)));
  count(0);
})`;
const DURATIONS = ["ScriptDuration", "RecalcStyleDuration", "LayoutDuration"];

/**
 * The milliseconds of script, style and layout in a frame, on average.
 *
 * @param {any} page A page of Playwright.
 * @param {string} address
 * @returns {Promise<number>}
 */
export async function timeFrames(page, address) {
  await page.goto(address);
  for (let servers = 3; servers < 8; servers++) {
    await page.getByTestId("add").click();
  }
  for (let files = 2; files < 20; files++) {
    await page.getByTestId("write").click();
    await page.getByTestId("file-write").click();
  }
  await page.evaluate(FRAMES_UNTIL_REST);
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Performance.enable", { timeDomain: "threadTicks" });
  const seconds = async () => {
    /** @type {{ metrics: { name: string, value: number }[] }} */
    const { metrics } = await devtools.send("Performance.getMetrics");
    return metrics.filter(({ name }) => DURATIONS.includes(name)).reduce((sum, { value }) => sum + value, 0);
  };
  const before = await seconds();
  let frames = 0;
  for (const label of ["Kill", "Restart"]) {
    await page.getByTestId("button-S1").filter({ hasText: label }).click();
    frames += await page.evaluate(FRAMES_UNTIL_REST);
  }
  return (((await seconds()) - before) * 1_000) / frames;
}
