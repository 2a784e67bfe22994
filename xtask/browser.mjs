// The browser in which the animation and the screenshots are made. xtask sets NPM_PACKAGES and CHROME_BINARY.

import { createRequire } from "node:module";
import { join } from "node:path";

/** Loads a package from the project's cache. */
export const require = createRequire(join(String(process.env.NPM_PACKAGES), "from-here.js"));

export const browser = await require("playwright-core").chromium.launch({ executablePath: process.env.CHROME_BINARY });

/**
 * An empty page with the light theme and its own storage.
 *
 * @param {{ width: number, height: number }} viewport
 */
export function newPage(viewport) {
  return browser.newPage({ viewport, colorScheme: "light", serviceWorkers: "block" });
}
