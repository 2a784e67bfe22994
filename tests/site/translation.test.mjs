// The pages under a simulated translator, which changes them as Chrome's does. Upper case stands for the translation.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, takeLesson, visit } from "./browser.mjs";
import { says } from "./simple.mjs";

const { origin } = await serve({ "/": folder(dist) });

/** Runs in the page. Neighbouring text nodes become one translation. */
function startTranslator(entersShadowRoots) {
  function translate(parent) {
    let last;
    for (const node of [...parent.childNodes]) {
      if (node instanceof Text && node.data.trim()) {
        last ??= parent.insertBefore(document.createElement("font"), node);
        last.textContent += node.data.toUpperCase();
        node.remove();
        continue;
      }
      last = undefined;
      if (node instanceof HTMLElement && node.translate && !node.matches("font, script, style, textarea")) {
        translate((entersShadowRoots && node.shadowRoot) || node);
      }
    }
  }
  setInterval(() => document.body && translate(document.body), 30);
}

async function translated(context, address, entersShadowRoots) {
  const page = await visit("about:blank");
  context.after(() => page.context().close());
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.addInitScript(startTranslator, entersShadowRoots);
  await page.goto(`${origin}/${address}`);
  return page;
}

test("the translated front page stays current, and leaves files as they are", async (context) => {
  const page = await translated(context, "", true);
  await says(page.getByTestId("tally-draft.txt"), /^ONLY 1 COPY$/);
  await page.getByTestId("button-S1").click();
  await says(page.getByTestId("button-S1"), /^RESTART$/);
  await says(page.getByTestId("tally-draft.txt"), /^LOST$/);
  await says(page.getByTestId("caption"), /^draft\.txt IS LOST/);
  await page.getByTestId("offer").click();
  await says(page.getByTestId("button-S1"), /^KILL$/);
  await says(page.getByTestId("copy-S1-draft.txt"), /Dear Ann/);
  await says(page.getByTestId("file-draft.txt"), /^draft\.txt/);
  assert.deepEqual(page.complaints, []);
});

test("a translated figure has only the caption of its step", async (context) => {
  const page = await translated(context, "figure/index.html?scenario=raft-election&step=1", true);
  await says(page.getByTestId("caption"), /^S1 IS THE LEADER/);
  await page.getByTestId("step-next").click();
  await says(page.getByTestId("caption"), /^S1 CRASHES\. WITHOUT ITS HEARTBEATS, THE ELECTION TIMERS RUN DOWN\. EACH HAS A RANDOM LENGTH\.$/);
  assert.deepEqual(page.complaints, []);
});

for (const entersShadowRoots of [true, false]) {
  test(`a lesson can be taken with a translator that ${entersShadowRoots ? "enters" : "skips"} shadow roots`, async (context) => {
    const page = await translated(context, "#/course/waiting-for-some", entersShadowRoots);
    await says(page.locator(".lesson-step"), /^STEP 1 OF 4/);
    await takeLesson(page);
    await says(page.locator(".lesson-step"), /^STEP 3 OF 4 · [A-Z ]+$/);
    await says(page.getByTestId("server-S1"), entersShadowRoots ? /KILLED/ : /killed/);
    assert.deepEqual(page.complaints, []);
  });
}
