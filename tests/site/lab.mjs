// What the journeys through the lab and the course have in common.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { dist, folder, require, serve, until, visit } from "./browser.mjs";

export const DESKTOP = { width: 1440, height: 900, mobile: false };
export const PHONE = { width: 390, height: 664, mobile: true };

const SUB_PATH = "/some/sub/path/";
const AXE = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");
const FIND_VIOLATIONS = readFileSync(new URL("../lab/violations.js", import.meta.url), "utf8");

const site = await serve({ [SUB_PATH]: folder(dist), "/copies/": folder(fileURLToPath(new URL("copies-course", import.meta.url))) });

/** Runs a journey in a new window. The console must have no errors or warnings, even as the page closes. */
export async function withLab(screen, address, journey) {
  const page = await visit("about:blank", screen);
  try {
    // The offline worker would fetch and store the whole site for each test.
    await page.addInitScript(() => delete Navigator.prototype.serviceWorker);
    const devtools = await page.context().newCDPSession(page);
    await devtools.send("Emulation.setDeviceMetricsOverride", { ...screen, deviceScaleFactor: 1 });
    await page.goto(site.origin + SUB_PATH + address);
    await page.locator("#app > :not(.shell)").first().waitFor({ state: "attached" });
    await page.getByTestId("opening-bar").waitFor({ state: "detached" });
    await journey(new Lab(page));
    await page.close();
    assert.deepEqual(page.complaints, []);
  } catch (error) {
    console.error("The console says:", page.complaints);
    throw error;
  } finally {
    await page.context().close();
  }
}

/** Finds elements by their test ids. Each method first waits until the page has finished its pending work. */
class Lab {
  constructor(page) {
    this.page = page;
  }

  /** Calls a function in the page, in the same task in which the page is found idle. */
  evaluate(callback, ...parameters) {
    return this.page.evaluate(`probe.idle().then(() => (${callback})(...${JSON.stringify(parameters)}))`);
  }

  until(callback, what) {
    return until(() => this.evaluate(callback), what);
  }

  async find(id) {
    const exists = (id) => document.querySelector(`[data-testid='${id}']`) !== null;
    await until(() => this.evaluate(exists, id), `${id} exists`);
    return this.page.getByTestId(id).first();
  }

  count(selector) {
    return this.evaluate((selector) => document.querySelectorAll(selector).length, selector);
  }

  async text(id) {
    const element = await this.find(id);
    await element.waitFor({ state: "visible" });
    return element.innerText();
  }

  async click(id) {
    const element = await this.find(id);
    await element.click();
  }

  async fill(id, text) {
    const field = await this.find(id);
    await field.selectText();
    await field.pressSequentially(text);
  }

  async setSpeed(label) {
    const list = await this.find("speed");
    await list.selectOption({ label });
  }

  expect(id, attribute, value) {
    const read = (id, attribute) => document.querySelector(`[data-testid='${id}']`)?.getAttribute(attribute);
    return waitForValue(() => this.evaluate(read, id, attribute), (found) => found === value, `${id} has ${attribute}=${value}`);
  }

  expectText(id, part) {
    const read = (id) => document.querySelector(`[data-testid='${id}']`)?.textContent;
    return waitForValue(() => this.evaluate(read, id), (found) => found?.includes(part), `${id} says "${part}"`);
  }

  async assertAccessible() {
    if (await this.evaluate(() => !window.axe)) {
      await this.page.evaluate(AXE);
      await this.page.evaluate(`(() => { ${FIND_VIOLATIONS} })()`);
    }
    assert.deepEqual(await this.evaluate(() => window.probe.settled(window.findViolations)), []);
  }
}

async function waitForValue(read, isExpected, what) {
  let found;
  const matches = async () => {
    found = await read();
    return isExpected(found);
  };
  await until(matches, what).catch((error) => assert.fail(`${error.message}\nfound: ${found}`));
}
