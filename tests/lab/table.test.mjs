// The lab as it opens for a visitor: on the table, with the front page's actions.

import { test } from "node:test";

import { DESKTOP, withDefaultView, withLab } from "../site/lab.mjs";
import { openBusyCluster, write } from "./actions.mjs";
import { DEFAULT_LAB, LAPTOP, sample } from "./samples.mjs";

const PROTOCOLS = ["raft", "primary-replica", "chain", "quorum", "multi-primary", "erasure"];

async function accept(lab, label) {
  await lab.idle();
  await lab.page.getByTestId("offer").filter({ hasText: label }).click();
}

/** Runs in the page. */
function isInSight(id) {
  const element = document.querySelector(`[data-testid='${id}']`);
  const { left, top, width, height } = element.getBoundingClientRect();
  return element.contains(document.elementFromPoint(left + width / 2, top + height / 2));
}

test("the table offers to undo a loss, and to restore from a backup", () => withLab(withDefaultView(LAPTOP), DEFAULT_LAB, async (lab) => {
  await openBusyCluster(lab);
  await lab.setSpeed("1×");
  await lab.click("button-S1");
  await accept(lab, "Undo, and save it");
  await lab.expectText("offer", "Copy it to S2");
  await lab.click("back-up");
  await lab.expectText("backup-diary.txt", "older");
  await lab.click("button-S1");
  await accept(lab, "Restore draft.txt");
  await lab.expectText("tally-draft.txt", "only 1 copy");
  await lab.click("backup-notes.txt", "restore-all");
  await lab.expectText("restore-confirm", "Restore all files");
  await lab.assertAccessible();
}));

for (const protocol of sample(PROTOCOLS, 2)) {
  test(`a visitor's file stays in sight through a kill under ${protocol}`, () => withLab(withDefaultView(LAPTOP), DEFAULT_LAB, async (lab) => {
    if (protocol !== "primary-replica") {
      await lab.click("policy-open");
      await (await lab.locate("#set-protocol-name")).selectOption(protocol);
      await lab.click("policy-again");
    }
    await lab.setSpeed("1×");
    await write(lab, "mine.txt", "Hire me");
    await lab.expectText("tally-mine.txt", protocol === "erasure" ? "6 shards" : "3 copies");
    await lab.click("button-S1");
    await lab.expectText("copy-S1-mine.txt", "gone");
    for (const id of ["tally-mine.txt", "copy-S3-mine.txt", "button-S3", "headline"]) {
      await lab.until(isInSight, `${id} is in sight`, id);
    }
  }));
}

test("an address asks for a view, and a wrong name is reported", async () => {
  await withLab({ ...DESKTOP, view: "space-time" }, DEFAULT_LAB, (lab) => lab.find("spacetime"));
  await withLab({ ...DESKTOP, view: "graph" }, DEFAULT_LAB, async (lab) => {
    await lab.expectText("toast", "must be table, stage or space-time");
    await lab.find("table");
  });
});
