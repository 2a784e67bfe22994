// Journeys that follow the announcements by keyboard. The focus is never lost, and each "Next" states a key that works.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, until, visit } from "./browser.mjs";
import { arrowTo, says, speedUp, tabTo } from "./simple.mjs";

const site = await serve({ "/": folder(dist) });

/** Runs in the page. It keeps every announcement, and every element that is removed while the focus waits on it. */
function listen() {
  const roots = () => [document, ...[...document.querySelectorAll("#front, .lesson-stage")].flatMap((host) => host.shadowRoot ?? [])];
  const focused = (root = document) => (root.activeElement?.shadowRoot?.activeElement ? focused(root.activeElement.shadowRoot) : root.activeElement);
  const ear = (globalThis.ear = { heard: [], removed: [], focused });
  const texts = new WeakMap();
  let last, pressed;
  const followFocus = () => {
    if (last && !last.isConnected && last !== pressed) {
      ear.removed.push(last.outerHTML);
    }
    last = focused();
  };
  // On a busy machine, the focus can move and a key can be pressed between two ticks of the timer.
  addEventListener("keydown", () => {
    followFocus();
    pressed = last;
  }, true);
  setInterval(() => {
    followFocus();
    for (const region of roots().flatMap((root) => [...root.querySelectorAll("[aria-live=polite]")])) {
      const spoken = region.querySelector("[data-testid=announcement] > p, :scope[data-testid=pause] > p") ?? region;
      const text = spoken.textContent.replaceAll("\u00a0", " ").trim();
      if (text && texts.get(spoken) !== text) {
        ear.heard.push(text);
      }
      texts.set(spoken, text);
    }
  }, 10);
}

class Listener {
  #unheard = 0;

  constructor(page) {
    this.page = page;
  }

  heard() {
    return this.page.evaluate(() => globalThis.ear.heard);
  }

  /** Waits for a matching announcement since the last key, and gives it. */
  async hears(pattern) {
    const find = async () => (await this.heard()).slice(this.#unheard).find((text) => pattern.test(text));
    const text = await until(find, `${pattern} is announced`).catch(async (error) => assert.fail(`${error.message}\n${(await this.heard()).join("\n")}`));
    await this.#assertFocus();
    return text;
  }

  async press(key) {
    this.#unheard = (await this.heard()).length;
    await this.page.keyboard.press(key);
    await this.#assertFocus();
  }

  async activate(id) {
    await tabTo(this.page, id);
    await this.press("Enter");
  }

  /** Waits until each of these is announced as the next step, and presses the key that the announcement states. */
  async follow(...labels) {
    for (const label of labels) {
      const pattern = new RegExp(`(?:Next: |(?=Next))${label} \\((\\S+)\\)\\.$`);
      const [, key] = pattern.exec(await this.hears(pattern));
      await says(this.page.locator(`[aria-keyshortcuts='${key}']`), new RegExp(`^${label}`));
      await this.press(key.replace(/\w$/, (letter) => letter.toLowerCase()));
    }
  }

  hasFocus(selector) {
    return this.page.locator(`${selector}:focus`).waitFor();
  }

  async #assertFocus() {
    const isPlaced = () => {
      const element = globalThis.ear.focused();
      return element !== document.body && element.checkVisibility({ visibilityProperty: true }) && !element.disabled;
    };
    assert.ok(await this.page.evaluate(`probe.idle().then(${isPlaced})`), `the focus is lost after: ${(await this.heard()).at(-1)}`);
  }
}

async function byEar(address, journey) {
  const page = await visit(`${site.origin}/${address}`);
  await page.evaluate(listen);
  const user = new Listener(page);
  await journey(user, page);
  assert.deepEqual(await page.evaluate(() => globalThis.ear.removed), []);
  assert.deepEqual((await user.heard()).filter((text) => /Next: (?!.* \(Alt\+N\)\.$)|Next: Next/.test(text)), []);
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

test("the attack and its fix keep the focus on one button", () => byEar("", async (user, page) => {
  await speedUp(page);
  await user.activate("guide-skip");
  await user.hasFocus(".prompt .caption");
  // Orca takes the removal of an idle offer for that of the focused button.
  assert.ok(await page.locator(".prompt-offer[aria-disabled]").evaluate((offer) => offer.checkVisibility()));
  await user.activate("search");
  await user.hears(/You would lose draft\.txt/);
  await user.hears(/Next: Fix it and try again/);
  await user.hasFocus("[data-testid=offer]");
  await user.press("Enter");
  await user.hears(/Next: Search for another/);
  await user.hasFocus("[data-testid=offer]");
  await user.activate("attack-end");
  await user.activate("undo");
  await user.hasFocus(".prompt .caption");
  assert.ok((await user.heard()).every((text) => !text.includes("Next: Stop")));
}));

test("the key of the next step works from the table, and not behind a dialog", () => byEar("", async (user, page) => {
  await speedUp(page);
  await arrowTo(page, "button-S1");
  await user.press("Enter");
  await user.follow("Undo, and save it");
  await user.hears(/Next: Copy it to S2/);
  await user.hasFocus("[data-testid=button-S1]");
  await user.activate("write");
  await page.getByTestId("file-text").waitFor();
  await user.press("Alt+n");
  await user.press("Escape");
  await user.hasFocus("[data-testid=write]");
  await says(page.getByTestId("offer"), /Copy it to S2/);
}));

test("the website's guide announces marks and results, but no single call", () => byEar("#/website", async (user, page) => {
  await speedUp(page);
  await tabTo(page, "offer");
  await user.follow("Kill S2", "Next: Failover", "Add a standby", "Kill S2");
  await user.hears(/1 standby, S2 killed: All \d+ got a page/);
  await user.follow("Next: More visitors", "Share the load", "Next: Kill S3", "Try 3 instances", "Kill S3", "Next: Consistency");
  await user.follow("Change notes.txt", "Read from the primary", "Next: Your turn");
  await user.hears(/Goal: with 3 servers/);
  await user.activate("guide-hint");
  await user.hears(/Mark on S1: single point of failure/);
  const heard = await user.heard();
  assert.ok(heard.length <= 45, heard.join("\n"));
  assert.ok(heard.filter((text) => text.includes("notes.txt survives")).length <= 4, heard.join("\n"));
}));

test("a lesson is finished, and says what its chart measures", () => byEar("?variant=first#/course/failover", async (user, page) => {
  const answer = async (name) => {
    await page.getByRole("radio", { name }).focus();
    await user.press("Space");
    await user.press("Enter");
  };
  await answer("after a delay");
  await user.follow("Continue", "Continue");
  const [outage] = /An outage lasted \d+ ms\./.exec(await user.hears(/timeout of 600 ms\. An outage lasted/));
  assert.ok((await page.getByTestId("requests").getAttribute("aria-label")).replaceAll("\u00a0", " ").includes(outage));
  await user.follow("Continue");
  await answer("S2 takes over");
  await user.hasFocus(".lesson-verdicts");
  await user.activate("go-on");
  await user.activate("move-medium");
  await user.hears(/Next: Kill S1/);
  await user.activate("resume-move");
  // This button is hidden when the move ends.
  await page.getByTestId("to-bound").focus();
  await user.hears(/^Solved/);
  await user.hasFocus("[data-testid=move-medium]");
  await user.follow("Next \\w+: [^(]+");
  await until(() => !page.url().endsWith("/failover"), "the next exercise opens");
}));

test("a challenge says that time is paused, and its table tells a copy's state from its contents", () => byEar("?variant=first#/course/lose-an-ok", async (user, page) => {
  await user.activate("move-write");
  await user.hears(/^Paused at .*Next moment/);
  await user.press("Enter");
  await user.hears(/^Paused at .*Next moment/);
  await arrowTo(page, "button-S1");
  for (let step = 0; !(await page.getByTestId("caption").innerText()).includes("confirms “Meet at 9”"); step++) {
    assert.ok(step < 12, "the second write is never acknowledged");
    await user.follow("Next moment");
    await user.hears(/^Paused at/);
  }
  await page.getByRole("columnheader", { name: /^S2 replica$/ }).waitFor();
  await page.getByRole("gridcell", { name: /^behind, contents: .*(?<!behind)$/ }).first().waitFor();
  await user.press("Enter");
  await user.activate("hand-in");
  await user.hasFocus("[data-testid=grade][data-passed=true] h2");
}));
