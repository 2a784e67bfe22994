// The scenario card, whose question stays while its variations are tried, and the failures of an audit.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, PHONE, withLab } from "../site/lab.mjs";
import { audit, pickScenario } from "./actions.mjs";
import { IDLE, scenario, scenarios } from "./engine.mjs";
import { sample } from "./samples.mjs";

async function assertOutcomeHolds(lab, number) {
  await lab.locate(`[data-testid=outcome-${number}]:not([data-outcome=due])`);
  assert.equal(await lab.attribute(`outcome-${number}`, "data-outcome"), "held");
}

async function tryEachVariation(lab, builtIn) {
  await pickScenario(lab, builtIn);
  for (const [index, { answer }] of builtIn.tries.entries()) {
    const number = index + 1;
    await lab.click(`try-${number}`);
    await lab.expect(`try-${number}`, "aria-current", "true");
    assert.equal(await lab.text("invitation"), builtIn.invitation);
    await assertOutcomeHolds(lab, number);
    const message = await lab.text(`outcome-${number}`);
    assert.ok(message.includes(answer), `${builtIn.slug}: ${message}`);
  }
}

test("every button of every scenario shows what it promises", async () => {
  // The front page's cluster has a caption in place of the card.
  const varied = sample(scenarios().filter(({ slug, tries }) => tries.length > 0 && slug !== "free-play"), 4);
  // Each scenario and each variation is a branch, and one page keeps at most 100.
  while (varied.length > 0) {
    await withLab(DESKTOP, IDLE, async (lab) => {
      await lab.setSpeed("60×");
      for (const builtIn of varied.splice(0, 25)) {
        await tryEachVariation(lab, builtIn);
      }
    });
  }
});

test("the question stays and the original scenario can be restored", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.setSpeed("5×");
  for (const slug of sample(["min-in-sync", "split-brain", "scrub", "lone-coordinator", "active-standby"], 2)) {
    await pickScenario(lab, scenario(slug));
    await lab.runFor(3500);
    assert.equal(await lab.text("invitation"), scenario(slug).invitation);
    assert.notEqual(await lab.text("hint"), "");
  }
  await pickScenario(lab, scenario("split-brain"));
  await lab.click("try-1");
  await lab.setSpeed("60×");
  await assertOutcomeHolds(lab, 1);
  assert.equal(await lab.text("kicker"), "Scenario variation");
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  await lab.click("original");
  await lab.locate("[data-testid=try-1]:not([aria-current])");
  assert.equal(await lab.text("kicker"), "Scenario");
  assert.match(await lab.text("outcome-1"), /S3 rejects S1's messages/);
}));

test("the card is on a phone too", () => withLab(PHONE, IDLE, async (lab) => {
  await lab.setSpeed("60×");
  await lab.clickAt(".nudge [data-testid=try-1]");
  await assertOutcomeHolds(lab, 1);
  await lab.assertAccessible();
  await lab.assertFitsWidth();
}));

test("the audit leaves the run alone, shows a failure on a branch, and its remedy is run", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.setSpeed("1×");
  const report = await audit(lab);
  assert.match(report, /draft\.txt/, "the single copy is a single point of failure");
  await lab.click("search-details", "audit-pairs");
  await lab.expectText("audit-details", "Pairs of failures");
  await lab.expect("server-S1", "data-status", "up");
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  await lab.clickAt("[data-testid=show-me][aria-label*='Killing S1 loses draft.txt']");
  await lab.expect("server-S1", "data-status", "killed");
  await lab.find("tree");
  await lab.click("tab-ledger");
  await lab.expect("ledger-row-draft.txt", "data-verdict", "lost-acknowledged");
  await lab.click("why-draft.txt", "seek-remedy", "run-remedy");
  await lab.expect("server-S1", "data-status", "killed");
  await lab.expect("ledger-row-draft.txt", "data-verdict", "safe");
}));

test("a loss that needs writes in flight is shown", () => withLab(DESKTOP, IDLE, async (lab) => {
  await pickScenario(lab, scenario("ack-none"));
  await lab.setSpeed("1×");
  await audit(lab);
  await lab.clickAt("[data-testid=show-me][aria-label*='With writes in flight, killing S1']");
  await lab.expect("server-S1", "data-status", "killed");
  await lab.click("tab-ledger");
  await lab.expect("ledger-row-notes.txt", "data-verdict", "lost-acknowledged");
}));
