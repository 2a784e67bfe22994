// Records the placeholder's pictures from the real page: `cargo xtask placeholder` gives it the site's address and the
// folder to write to.

import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { browser, newPage } from "./browser.mjs";

const [site, folder] = process.argv.slice(2);

/**
 * The page's markup, without what works only with the program. This runs in the browser.
 *
 * @param {any} page
 * @returns {string}
 */
function markup(page) {
  const copy = page.cloneNode(true);
  for (const unused of copy.querySelectorAll("[popover], .timeline, .speed")) {
    unused.remove();
  }
  // Dragging and the arrow keys need the program, so Tab has to reach each button of the grid.
  for (const element of copy.querySelectorAll("[role=grid] [tabindex]")) {
    element.removeAttribute("tabindex");
    element.removeAttribute("draggable");
  }
  for (const term of copy.querySelectorAll("[popovertarget]:not([data-testid])")) {
    term.dataset.for = term.getAttribute("popovertarget");
  }
  // A test must not mistake the placeholder for the program.
  return copy.outerHTML.replaceAll(" data-testid=", " data-for=").replaceAll(/(?!^)<(?=div|section|main)/g, "\n<");
}

/**
 * @param {string} name
 * @param {string} fragment
 * @param {(page: any) => Promise<void>} [act]
 */
async function record(name, fragment, act) {
  const page = await newPage({ width: 1366, height: 768 });
  // Without frames, the simulation stays at its first moment.
  await page.addInitScript("requestAnimationFrame = () => 0");
  await page.goto(site + fragment);
  await page.locator("#placeholder").waitFor({ state: "detached" });
  await page.getByTestId("server-S1").waitFor();
  await act?.(page);
  const file = join(folder, `${name}.html`);
  writeFileSync(file, `${await page.locator("#front .front").evaluate(markup)}\n`);
  console.log(file);
  await page.close();
}

await record("front", "");
await record("front-after-kill", "", async (page) => {
  await page.getByTestId("button-S1").dispatchEvent("click");
  await page.locator(".table-server.is-killed").waitFor();
});
await record("website", "#/website");
await record("data-centre", "#/data-centre");
await browser.close();
