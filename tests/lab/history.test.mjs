// Operation histories from a run or a file, in the lab and in the course.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, exercise, withLab } from "../site/lab.mjs";
import { dropFile } from "./actions.mjs";
import { IDLE } from "./engine.mjs";

const STALE_READ = `{:process 0, :type :invoke, :f :write, :value "<b>"}
{:process 0, :type :ok, :f :write, :value "<b>"}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value nil}
`;
const STARTS_AT_ZERO = "0 :invoke :read nil\n0 :ok :read 0\n1 :invoke :cas [0 1]\n1 :fail :cas [0 1]\n";

test("a stale read is marked and its bar leads to its moment", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.openExample("stale-reads");
  await lab.find("client-C2");
  await lab.setSpeed("1×");
  await lab.runFor(3000);
  await lab.click("tab-client", "history-open");
  await lab.expect("history-answer", "data-answer", "no");
  assert.match(await lab.text("history-promise"), /doesn't promise/);
  await lab.assertAccessible();
  const end = await lab.clock();
  await lab.clickAt(".history-bar.blamed");
  await lab.expectNone(".history-dialog");
  await lab.settle();
  assert.ok((await lab.clock()) < end);
}));

test("a dropped history is checked, also one too large to store, and an error names its line or its model", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.find("server-S1");
  await dropFile(lab, "history.edn", STALE_READ);
  await lab.expect("history-answer", "data-answer", "no");
  assert.match(await lab.text("history-verdict"), /<b>/);
  assert.equal(await lab.count(".history-bar.blamed"), 2);
  await dropFile(lab, "cut.edn", STALE_READ.slice(0, -9));
  assert.match(await lab.text("history-error"), /line 4/i);
  const noise = `INFO jepsen.core - ${"x".repeat(1000)}\n`.repeat(5000);
  await dropFile(lab, "jepsen.log", `${noise}INFO jepsen.util - 0 :invoke :write 1\n`);
  await lab.expect("history-answer", "data-answer", "yes");
  await dropFile(lab, "queue.json", '[{"process":0,"type":"invoke","f":"enqueue","value":1}]');
  assert.match(await lab.text("history-error"), /a queue/);
}));

test("a challenge shows the bars but no verdict before the answer", () => withLab(DESKTOP, exercise("is-it-linearizable"), async (lab) => {
  await lab.locate(".asked-history .history-bar");
  assert.equal(await lab.count(".history-answer, .history-bar.blamed, .history-bar circle"), 0);
  await lab.assertAccessible();
  for (let question = 0; question < 2; question++) {
    await lab.clickAt("form.ask input:enabled");
    await lab.clickAt("[data-testid^=lock-]:enabled");
    await lab.settle();
  }
  await lab.find("history-answer");
}));

test("the hint and the options change the verdict on a file", () => withLab(DESKTOP, IDLE, async (lab) => {
  await lab.find("server-S1");
  await dropFile(lab, "history.txt", STARTS_AT_ZERO);
  await lab.expect("history-answer", "data-answer", "no");
  assert.match(await lab.text("history-hint"), /linearizable if the register starts at 0\./);
  await lab.assertAccessible();
  await lab.click("history-use-hint");
  await lab.expect("history-answer", "data-answer", "yes");
  await lab.until(() => document.activeElement.value === "0", "the field has the value and the focus");

  await lab.click("history-mismatch");
  await lab.expect("history-answer", "data-answer", "no");
  await lab.click("history-mismatch");
  await lab.expect("history-answer", "data-answer", "yes");

  await lab.fill("history-initial", "7");
  await lab.press("Enter");
  await lab.expect("history-answer", "data-answer", "no");
  await lab.fill("history-initial", "7[");
  await lab.click("history-again");
  assert.match(await lab.text("history-initial-error"), /not one value/);
}));
