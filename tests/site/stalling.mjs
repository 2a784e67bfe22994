// A server whose connection goes silent in the middle of a file.

import { dist, folder, serve, until } from "./browser.mjs";

const files = folder(dist);
const STALL_MS = 20_000;

/** Serves the site, but sends only half of each file whose path begins like this, until `retry` has pressed Try again. */
export async function stallingSite(start) {
  let stalls = 0;
  let isHealthy = false;
  const answer = (request, response) => {
    const body = files(request.url);
    const type = request.url.endsWith(".wasm") ? "application/wasm" : "text/plain";
    response.writeHead(200, { "Content-Type": type, "Content-Length": body.length });
    if (isHealthy) {
      response.end(body);
    } else {
      response.write(body.subarray(0, body.length >> 1), () => (stalls += 1));
    }
  };
  const { origin } = await serve({ [start]: answer, "/": files });
  const retry = async (page) => {
    const button = page.getByRole("button", { name: "Try again" });
    await until(() => stalls > 0, "the download has begun");
    const hasFailed = async () => {
      await page.evaluate((delay) => window.probe.expire(delay), STALL_MS);
      return button.isVisible();
    };
    await until(hasFailed, "the page offers to try again");
    isHealthy = true;
    await button.click();
  };
  return { origin, retry };
}
