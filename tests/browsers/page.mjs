// The front page and the lab, through one of the drivers.

import assert from "node:assert/strict";

import { until } from "./drivers.mjs";

/** The page ignores the second click of a double click if the control has changed. */
const DOUBLE_CLICK_MS = 500;

export const byId = (id) => `[data-testid="${id}"]`;

/** Runs in the page. Records uncaught errors, and every caption, since one may be replaced between two polls. */
function startRecording(view) {
  const root = view === "lab" ? document : document.querySelector("#front")?.shadowRoot;
  if (!root?.querySelector("[data-testid=server-S1]")) {
    return false;
  }
  const captions = new Set();
  const errors = document.querySelector("#panic-dialog") ? ["the page stopped as it started"] : [];
  const record = () => captions.add(root.querySelector("[data-testid=caption]")?.textContent ?? "");
  new MutationObserver(record).observe(root, { subtree: true, childList: true, characterData: true });
  record();
  addEventListener("error", (event) => errors.push(`${event.message}\n${event.error?.stack}`));
  addEventListener("unhandledrejection", (event) => errors.push(String(event.reason)));
  globalThis.front = { root, captions, errors };
  return true;
}

/** Runs in the page. Returns the centre of an element, if a click there would reach it. */
function clickablePoint(selector) {
  // The site's header is outside the front page's shadow tree.
  const root = globalThis.front.root.querySelector(selector) ? globalThis.front.root : document;
  const element = root.querySelector(selector);
  if (!element) {
    return null;
  }
  const box = element.getBoundingClientRect();
  const [x, y] = [Math.round(box.left + box.width / 2), Math.round(box.top + box.height / 2)];
  return element.contains(root.elementFromPoint(x, y)) ? [x, y] : null;
}

/** Loads the front page, and returns the actions and assertions of the tests. */
export async function open(browser, fragment = "") {
  // Without this, an address that differs only in its fragment would not load the page again.
  await browser.goto("about:blank");
  await browser.goto(process.env.PLAYGROUND_URL + fragment);
  return attach(browser, "front");
}

/** Waits for a view, "front" or "lab", and returns the same as `open`. */
export async function attach(browser, view) {
  await until(() => browser.evaluate(startRecording, view), () => "the servers are drawn");
  const assertNoErrors = async () => assert.deepEqual(await browser.evaluate(() => globalThis.front.errors), []);
  // After an error the page may never get there, and the error says more than a timeout.
  const waitFor = (find, describe) => until(() => assertNoErrors().then(find), describe);
  const waitForText = (pattern, read, ...args) => {
    let texts;
    const matches = async () => (texts = await browser.evaluate(read, ...args)).some((text) => pattern.test(text));
    return waitFor(matches, () => `${pattern} matches one of ${JSON.stringify(texts)}`);
  };
  const textsOf = (selector) => [...globalThis.front.root.querySelectorAll(selector)].map((node) => node.textContent);
  let clickedAt = 0;
  return {
    says: (selector, pattern) => waitForText(pattern, textsOf, selector),
    hasSaid: (pattern) => waitForText(pattern, () => [...globalThis.front.captions]),
    async click(selector) {
      await until(() => Date.now() > clickedAt + DOUBLE_CLICK_MS, () => "a click is no double click");
      const [x, y] = await waitFor(() => browser.evaluate(clickablePoint, selector), () => `${selector} is clickable`);
      await browser.click(x, y);
      clickedAt = Date.now();
    },
    assertNoErrors,
  };
}
