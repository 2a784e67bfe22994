// The manual's tour of the lab, on its default scenario.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, PHONE, onEach, withLab } from "../site/lab.mjs";
import { closeDialog, fillFile, kill, openBusyCluster, write } from "./actions.mjs";
import { IDLE } from "./engine.mjs";
import { DEFAULT_LAB } from "./samples.mjs";

/** Presses a key while nothing has the focus. */
async function shortcut(lab, key) {
  await lab.evaluate(() => document.activeElement.blur());
  await lab.press(key);
}

/** A step may end between two polls, so this records every frame. A phone shows only the current step. */
function recordSteps() {
  window.seen = "";
  const look = () => {
    const step = document.querySelector("[data-testid=ripple] [aria-current]");
    if (step?.checkVisibility() && !window.seen.includes(step.innerText)) {
      window.seen += step.innerText;
    }
    requestAnimationFrame(look);
  };
  look();
}

test("all four steps of an update are seen without writing anything, and at real speed they don't flicker", () => onEach([DESKTOP, PHONE], DEFAULT_LAB, async (lab) => {
  await openBusyCluster(lab);
  await lab.find("ripple");
  await lab.evaluate(recordSteps);
  for (const step of ["S1, the primary, gets the update", "it sends the update to S2 and S3", "each replica acks", "the next update can start"]) {
    await lab.until((step) => window.seen.includes(step), `"${step}" is seen`, step);
  }
  await lab.assertAccessible();

  await lab.setSpeed("1×");
  await lab.find("ripple-slow");
  await lab.evaluate(() => {
    window.changes = 0;
    const everything = { subtree: true, childList: true, characterData: true, attributes: true };
    new MutationObserver((list) => (window.changes += list.length)).observe(document.querySelector(".ripple ol"), everything);
  });
  await lab.runFor(1500);
  assert.equal(await lab.evaluate(() => window.changes), 0);
  await lab.click("ripple-slow");
  await lab.find("ripple");
}));

test("watch an update, kill the primary, read back and restart", () => withLab(DESKTOP, DEFAULT_LAB, async (lab) => {
  await openBusyCluster(lab);
  await lab.locate("[data-testid=ripple][data-step]:not([data-step=''])");
  await lab.setSpeed("1×");
  await kill(lab, "S1");
  await lab.expect("ledger-row-draft.txt", "data-verdict", "lost-acknowledged");
  await lab.expect("server-S2", "data-role", "primary");
  await lab.expect("ledger-row-notes.txt", "data-verdict", "safe");
  await lab.click("read-notes.txt", "server-S1", "action-restart");
  await lab.expect("copy-S1-notes.txt", "data-health", "fresh");
  await lab.click("why-draft.txt");
  await lab.find("why-steps");
}));

test("a written file reaches every server, and a new server gets a copy", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.setSpeed("1×");
  await write(lab, "plan.txt", "Keep three copies.");
  for (const server of ["S1", "S2", "S3"]) {
    await lab.expect(`copy-${server}-plan.txt`, "data-health", "fresh");
    await lab.expectText(`copy-${server}-plan.txt`, "v1");
  }
  await lab.expect("ledger-row-plan.txt", "data-verdict", "safe");
  await lab.click("add-server");
  await lab.expect("server-S4", "data-role", "replica");
  await lab.expect("copy-S4-notes.txt", "data-health", "fresh");
}));

test("each documented shortcut works", () => withLab(DESKTOP, DEFAULT_LAB, async (lab) => {
  await lab.setSpeed("1×");
  await shortcut(lab, "w");
  await fillFile(lab, "plan.txt", "Keep three copies.");
  await lab.click("file-write");
  await lab.expect("ledger-row-plan.txt", "data-verdict", "safe");
  await shortcut(lab, "?");
  await closeDialog(lab);
  await shortcut(lab, "p");
  await lab.click("side-S3", "partition-cut");
  await lab.find("wall");
  await shortcut(lab, "h");
  await lab.locate("[data-testid=stage]:not(:has([data-testid=wall]))");
  await shortcut(lab, "v");
  await lab.find("spacetime");
  await shortcut(lab, "v");
  await lab.find("server-S1");
  await shortcut(lab, "e");
  assert.match(await lab.text("policy"), /Changes take effect only when you apply them\./);
  await lab.click("policy-close");
  await shortcut(lab, "c");
  await lab.find("chaos-start");
  await lab.click("chaos-close", "more", "compare");
  await lab.find("compare-summary");
  await lab.click("compare-close");
  await lab.find("server-S1");
}));

test("every stage element has a menu and every documented command is accepted", () => withLab(DESKTOP, DEFAULT_LAB, async (lab) => {
  await lab.find("server-S1");
  const targets = await lab.evaluate(() => [...document.querySelectorAll("[data-testid=stage] [data-target]")].map((one) => one.dataset.target));
  assert.ok(targets.length >= 11, `servers, zones, a client, a coordinator and links: ${targets}`);
  for (const target of targets) {
    const element = await lab.locate(`[data-target='${target}']`);
    await element.dispatchEvent("click");
    await lab.find("popover");
    await lab.press("Escape");
  }
  for (const [tab, inside] of [["tab-inspect", "fault-disk"], ["tab-ledger", "search"], ["tab-figures", "figures"]]) {
    await lab.click(tab);
    await lab.find(inside);
  }
  await lab.click("tab-ledger");
  assert.match(await lab.text("invariants-summary"), /8 invariants hold/);
  await lab.setSpeed("1×");
  for (const line of ["drop 20% S1 S2", "acks = 1", 'partition = { side = ["S1"] }', "kill S1", 'policy.read_lease = "150 ms"']) {
    await shortcut(lab, ":");
    await lab.paste("command-line", line);
    await lab.press("Enter");
    await lab.expectNone("[data-testid=command-line]");
  }
}));

test("a second copy saves a file and the phone layout holds still", () => withLab(PHONE, DEFAULT_LAB, async (lab) => {
  const places = () => [".center .stage-box", ".tools-row"].map((part) => Math.round(document.querySelector(part).getBoundingClientRect().top + scrollY));
  await lab.find("ripple");
  const before = await lab.measure(places);
  await lab.setSpeed("1×");
  await lab.click("more-copies-draft.txt");
  await lab.expectText("wanted-copies-draft.txt", "keep 2");
  await lab.expect("ledger-row-draft.txt", "data-verdict", "safe");
  await lab.click("overwrite-draft.txt");
  assert.equal(await lab.value("write-placement"), "On S1 and S2");
  await lab.press("Escape");
  await kill(lab, "S1");
  await lab.locate(".server[data-role=primary]");
  await lab.expect("copy-S2-draft.txt", "data-health", "fresh");
  assert.deepEqual(await lab.measure(places), before);
  await lab.assertAccessible();
}));
