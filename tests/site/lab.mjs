// What the tests of the lab and the course have in common.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { dist, folder, require, serve, until, visit } from "./browser.mjs";
import { withWarmContext } from "./warm-context.mjs";

export const DESKTOP = { width: 1440, height: 900, mobile: false };
export const PHONE = { width: 390, height: 664, mobile: true };

const SUB_PATH = "/some/sub/path/";
const AXE = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");
const FIND_VIOLATIONS = readFileSync(new URL("violations.js", import.meta.url), "utf8");

const site = await serve({ [SUB_PATH]: folder(dist), "/copies/": folder(fileURLToPath(new URL("copies-course", import.meta.url))) });

/** The address of the site's first page. */
export const HOME = site.origin + SUB_PATH;

/** Without the query, each browser would get a random variant of the exercise. */
export const exercise = (path) => `?variant=first#/course/${path}`;

/** A whole address that asks for a view of the lab. With `null`, the lab chooses. */
export function inView(view, address) {
  const url = new URL(address, HOME);
  if (view) {
    url.search += `${url.search ? "&" : ""}view=${view}`;
  }
  return url.href;
}

/** A screen on which the lab opens as it does for a visitor. */
export const withDefaultView = (screen) => ({ ...screen, view: null });

/**
 * Runs a journey in a new window, on the stage unless the screen has another `view`. The console must have no errors or
 * warnings, even as the page closes.
 */
export const withLab = (screen, address, journey) => withWarmContext(HOME, (context) => runJourney(context, screen, address, journey));

async function runJourney(context, { width, height, mobile = false, colorScheme = "light", view = "stage" }, address, journey) {
  const page = await visit("about:blank", { context });
  try {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    const lab = new Lab(page, await page.context().newCDPSession(page));
    await lab.devtools.send("Emulation.setDeviceMetricsOverride", { width, height, mobile, deviceScaleFactor: 1 });
    await page.goto(inView(view, address));
    await page.waitForFunction(() => document.querySelector("#app > :not(.shell), [data-testid=opening]"), null, { polling: 50 });
    await lab.waitWhileOpening();
    await journey(lab);
    await page.close();
    assert.deepEqual(page.complaints, []);
  } catch (error) {
    console.error(`At ${width}×${height}, the console says:`, page.complaints);
    throw error;
  }
}

/** Runs a journey on each of these screens. */
export async function onEach(screens, address, journey) {
  for (const screen of screens) {
    await withLab(screen, address, (lab) => journey(lab, screen));
  }
}

const byId = (id) => `[data-testid='${id}']`;

/** Finds elements by their test ids. Each method first waits until the page has finished its pending work. */
class Lab {
  constructor(page, devtools) {
    this.page = page;
    this.devtools = devtools;
  }

  /** Runs a journey in another tab of the same browser. */
  inSecondTab(address, journey) {
    return runJourney(this.page.context(), DESKTOP, address, journey);
  }

  /** Calls a function in the page, in the same task in which the page is found idle. */
  evaluate(callback, ...parameters) {
    return this.page.evaluate(`probe.idle().then(() => (${callback})(...${JSON.stringify(parameters)}))`);
  }

  /** Like `evaluate`, once the layout and the colours are final. */
  measure(callback, ...parameters) {
    return this.page.evaluate(`probe.settled(() => (${callback})(...${JSON.stringify(parameters)}))`);
  }

  idle() {
    return this.evaluate(() => {});
  }

  settle() {
    return this.measure(() => {});
  }

  until(callback, what, ...parameters) {
    return until(() => this.evaluate(callback, ...parameters), what);
  }

  /** Opening a run may take longer than the time limit, as long as its bar moves. */
  async waitWhileOpening() {
    const progress = () => this.page.evaluate(() => document.querySelector("[data-testid=opening-bar]")?.value ?? null);
    for (let shown = await progress(); shown !== null; shown = await progress()) {
      await until(async () => (await progress()) !== shown, `the opening gets past ${shown}`);
    }
  }

  async locate(selector) {
    await until(() => this.count(selector), `${selector} exists`);
    return this.page.locator(selector).first();
  }

  find(id) {
    return this.locate(byId(id));
  }

  expectNone(selector) {
    return until(async () => (await this.count(selector)) === 0, `${selector} is gone`);
  }

  count(selector) {
    return this.evaluate((selector) => document.querySelectorAll(selector).length, selector);
  }

  async textAt(selector) {
    const element = await this.locate(selector);
    await element.waitFor({ state: "visible" });
    return element.innerText();
  }

  text(id) {
    return this.textAt(byId(id));
  }

  async value(id) {
    const field = await this.find(id);
    return field.inputValue();
  }

  /** Gives `null` if the element or its attribute is missing. */
  attribute(id, name) {
    return this.evaluate((selector, name) => document.querySelector(selector)?.getAttribute(name) ?? null, byId(id), name);
  }

  async clickAt(selector) {
    const element = await this.locate(selector);
    await element.click();
  }

  /** Clicks these elements, one after the other. */
  async click(...ids) {
    for (const id of ids) {
      await this.clickAt(byId(id));
    }
  }

  async focus(id) {
    const element = await this.find(id);
    await element.focus();
  }

  /** Presses these keys, wherever the focus is. */
  async press(...keys) {
    for (const key of keys) {
      await this.idle();
      await this.page.keyboard.press(key);
    }
  }

  async fill(id, text) {
    const field = await this.find(id);
    await field.selectText();
    await field.pressSequentially(text);
  }

  /** Replaces a field's text in one step. */
  async paste(id, text) {
    const field = await this.find(id);
    await field.fill(text);
  }

  async select(id, option) {
    const list = await this.find(id);
    await list.selectOption(option);
  }

  async openExample(slug) {
    await this.click("runs");
    await this.clickAt(`details:has(${byId(`example-${slug}`)}) summary`);
    await this.click(`example-${slug}`);
  }

  setSpeed(label) {
    return this.select("speed", { label });
  }

  /** Changes the address's fragment, without loading the page again. */
  goTo(fragment) {
    return this.evaluate((fragment) => void (location.hash = fragment), fragment);
  }

  /** Clicks a button that saves a file, and gives the file's name and bytes. */
  async download(id) {
    return this.downloadAt(byId(id));
  }

  async downloadAt(selector) {
    const [file] = await Promise.all([this.page.waitForEvent("download"), this.clickAt(selector)]);
    const bytes = readFileSync(await file.path());
    return { name: file.suggestedFilename(), bytes, text: bytes.toString() };
  }

  /** Resizes the window. The layout may not be final yet. */
  async resize({ width, height }) {
    await this.devtools.send("Emulation.setDeviceMetricsOverride", { width, height, mobile: false, deviceScaleFactor: 1 });
    await this.until((query) => matchMedia(query).matches, "the window is resized", `(width: ${width}px) and (height: ${height}px)`);
  }

  /** The simulated time, in microseconds. */
  async clock() {
    await this.find("clock");
    return Number(await this.attribute("clock", "data-micros"));
  }

  async runFor(simulatedMs) {
    const end = (await this.clock()) + simulatedMs * 1000;
    await until(async () => (await this.clock()) >= end, `the clock reaches ${end} µs`);
  }

  expect(id, attribute, value) {
    return waitForValue(() => this.attribute(id, attribute), (found) => found === value, `${id} has ${attribute}=${value}`);
  }

  expectText(id, part) {
    const read = (selector) => document.querySelector(selector)?.textContent;
    return waitForValue(() => this.evaluate(read, byId(id)), (found) => found?.includes(part), `${id} says "${part}"`);
  }

  async assertAccessible() {
    if (await this.evaluate(() => !window.axe)) {
      await this.page.evaluate(`${AXE}; undefined`);
      await this.page.evaluate(`(() => { ${FIND_VIOLATIONS} })()`);
    }
    assert.deepEqual(await this.measure(() => window.findViolations()), []);
  }

  async assertFitsWidth() {
    const overflow = await this.measure(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
    assert.equal(overflow, 0, "the page is wider than the screen");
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
