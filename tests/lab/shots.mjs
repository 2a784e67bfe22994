// Screenshots of each view of the lab, for visual review: `cargo xtask shots` runs this.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { DESKTOP, PHONE, onEach, withLab } from "../site/lab.mjs";
import { audit, chooseFile, closeDialog, dropFile, fillFile, inspect, kill, openBusyCluster, pause, readBack } from "./actions.mjs";
import { IDLE } from "./engine.mjs";
import { DEFAULT_LAB, INVALID_SCENARIO, MANUAL_FAILOVER, dark } from "./samples.mjs";

/** Saves a screenshot in `SHOTS_DIR`, and gives it in Base64. */
async function saveShot(lab, name) {
  await lab.settle();
  const { data } = await lab.devtools.send("Page.captureScreenshot");
  writeFileSync(join(process.env.SHOTS_DIR, `${name}.png`), data, "base64");
  return data;
}

/** Runs a journey on every screen. Its `save` may first scroll to an element. */
const withShots = (journey) => onEach([DESKTOP, dark(DESKTOP), PHONE, dark(PHONE)], IDLE, async (lab, { width, height, colorScheme = "light" }) => {
  await lab.find("server-S1");
  await journey(lab, async (name, selector) => {
    if (selector) {
      const element = await lab.locate(selector);
      await element.evaluate((element) => void element.scrollIntoView({ block: "center" }));
    }
    await saveShot(lab, `${name}-${width}x${height}-${colorScheme}`);
  });
  await lab.assertFitsWidth();
});

test("the opening, the invariants, the audit and a write", () => withShots(async (lab, save) => {
  await save("opening");
  await save("invariants", "[data-testid=invariants]");
  await lab.click("invariants-summary");
  await save("invariants-named", "[data-testid=invariants] details ul");
  await audit(lab);
  await save("audit");
  await lab.press("Escape");
  // The audit has paused the run.
  await lab.click("play", "tab-ledger", "write");
  await fillFile(lab, "plan.txt", "Keep three copies.");
  await save("write-dialog");
  await lab.click("file-write");
  await lab.runFor(10);
  await save("write-under-way", "[data-testid=stage]");
}));

test("a failover and its metrics", () => withShots(async (lab, save) => {
  await lab.click("tab-figures");
  await save("figures-at-first", "[data-testid=figures] .clients table");
  await lab.click("tab-ledger", "server-S1");
  await lab.find("action-kill");
  await save("server-actions");
  await lab.click("action-kill");
  await save("killed");
  await lab.setSpeed("1×");
  await lab.expect("server-S2", "data-role", "primary");
  await save("failed-over");
  await lab.click("overwrite-notes.txt", "file-write");
  await readBack(lab, "notes.txt");
  await save("read-back");
  await lab.click("tab-figures", "term-latency-p99");
  await save("figures", "[data-testid=figures] .clients table");
  await save("figures-middle", "[data-testid=figures] .failover");
  await save("figures-end", "[data-testid=figures] .cost table");
}));

test("faults and many servers", () => withShots(async (lab, save) => {
  await inspect(lab, "S2");
  await lab.clickAt("[data-testid=rot][data-file='notes.txt']");
  await lab.click("server-S3", "action-pause");
  await lab.expect("server-S3", "data-status", "paused");
  await save("faults");
  await lab.click(...Array(6).fill("add-server"));
  await lab.find("server-S9");
  await save("many-servers", "header");
}));

test("a scenario file and a wait for an operator", () => withShots(async (lab, save) => {
  await chooseFile(lab, "slow.toml", INVALID_SCENARIO);
  await lab.find("scenario-error");
  await save("scenario-error");
  await lab.press("Escape");
  await dropFile(lab, "slow.toml", MANUAL_FAILOVER);
  await lab.find("scenario-offer");
  await save("scenario-offered");
  await lab.click("scenario-open");
  await lab.expect("server-S4", "data-role", "replica");
  await save("scenario-opened", "header");
  await kill(lab, "S1");
  await lab.click("server-S1", "action-restart");
  await lab.find("next");
  await save("operator");
}));

test("the tour of the lab, on one sheet", () => withLab(DESKTOP, DEFAULT_LAB, async (lab) => {
  const figures = [];
  const take = async (caption) => {
    const number = figures.length + 1;
    const data = await saveShot(lab, `tour-${String(number).padStart(2, "0")}`);
    figures.push(`<div><img width="100%" src="data:image/png;base64,${data}">${number}. ${caption}</div>`);
  };
  await openBusyCluster(lab);
  await lab.locate("[data-testid=ripple][data-step]:not([data-step=''])");
  await take("An update goes from S1, the primary, to its replicas.");
  await lab.click("server-S1");
  await take("Click S1. It has a menu, as everything on the stage has.");
  await lab.click("action-kill");
  await lab.expect("ledger-row-draft.txt", "data-verdict", "lost-acknowledged");
  await take("Kill it: notes.txt has other copies, draft.txt had none.");
  await lab.setSpeed("1×");
  await lab.expect("server-S2", "data-role", "primary");
  await lab.setSpeed("1/25×");
  await take("The coordinator misses S1’s heartbeats and promotes S2.");
  await saveShot(lab, "playground");
  await lab.setSpeed("1×");
  await readBack(lab, "notes.txt");
  await take("Read notes.txt back from the new primary.");
  await lab.click("tab-ledger", "why-draft.txt");
  await lab.find("why-steps");
  await take("Why? shows what led to the loss, and finds what would have saved the file.");
  await closeDialog(lab);
  await lab.click("write");
  await fillFile(lab, "plan.txt", "Keep three copies.");
  await take("Write a file with W, or drop one onto the page.");
  await lab.click("file-write");
  await lab.expect("ledger-row-plan.txt", "data-verdict", "safe");
  await lab.click("partition-open", "side-S3", "partition-cut");
  await lab.find("wall");
  await take("Cut S3 off with P. A wall marks the partition.");
  await lab.click("heal-all");
  await pause(lab);
  await audit(lab);
  await take("Try to break it tries every single failure from this very moment.");
  await lab.press("Escape");
  await lab.click("view-spacetime");
  await lab.focus("spacetime");
  await lab.press("ArrowRight");
  await take("V shows the same moment in time and space, with the past of one event.");
  await lab.click("view-stage", "tab-figures");
  await take("Metrics shows what the failover cost.");
  await lab.click("policy-open");
  await take("E opens the policy: every setting, with its trade-off.");
  await lab.click("policy-close");
  await lab.focus("seek");
  await lab.press("Home");
  await lab.click("server-S3", "action-crash");
  await take("Go back and act: a branch begins, and the old future stays.");
  await lab.click("more", "compare");
  await lab.find("compare-summary");
  await take("Compare both: one clock, the first difference, and the outcome.");

  const sheet = await lab.page.context().newPage();
  await sheet.setViewportSize({ width: 1800, height: 900 });
  await sheet.setContent(`<body style="display: grid; grid-template-columns: repeat(3, 1fr); gap: 16px; font: 15px system-ui">${figures.join("")}`);
  await sheet.screenshot({ path: join(process.env.SHOTS_DIR, "tour.png"), fullPage: true });
}));
