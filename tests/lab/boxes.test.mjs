// No text or control overlaps another or is cut off. `--deep` checks every scenario and every size, and not a sample.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DESKTOP, withLab } from "../site/lab.mjs";
import { answerStep, audit, chooseFile, closeDialog, observe, pause, pickScenario } from "./actions.mjs";
import { IDLE, projectFile, scenario } from "./engine.mjs";
import { COURSE_MAP, IS_DEEP, sample, scenarioWith } from "./samples.mjs";

const size = ([width, height]) => ({ width, height });
/** The sizes that leave the least room for text, with one column and with three, then the lowest and a laptop's. */
const TIGHTEST = [[360, 640], [900, 700], [720, 450], [1366, 768]].map(size);
/** Phones, tablets, desktops and projectors, some of them at 200 % zoom. */
const OTHER_SIZES = [[390, 844], [1024, 768], [1280, 720], [1440, 900], [1920, 1080], [2560, 1440], [960, 540], [360, 500]].map(size);

const FIND_PROBLEMS = `() => (${projectFile("tests/lab/boxes.js")})`;
const LONG_NAMES = ["a-very-long-name-of-a-file-that-goes-on-for-sixty-letters.md", "東京都の長いファイル名前の記録簿と写真.png", "קובץ-ארוך-מאוד-בעברית.txt"];

const withLongNames = (servers) => scenarioWith(Array.from({ length: servers }, (_, index) => "ABC"[index % 3]), LONG_NAMES);

/** Counts each kind of element on the stage. These counts determine the layout. */
function arrangement() {
  const stage = document.querySelector("[data-testid=stage]");
  const kinds = [".server", ".zone-name", ".client", ".coordinator", ".instance", ".round", ".brackets", ".upright"];
  const copies = [...stage.querySelectorAll(".server")].map((server) => server.querySelectorAll(".copy").length);
  return [...kinds.map((kind) => stage.querySelectorAll(kind).length), Math.max(0, ...copies)].join();
}

/** Gives whether the run was playing. */
function pauseIfPlaying() {
  const play = document.querySelector("[data-testid=play][data-playing=true]");
  play?.click();
  return play !== null;
}

/** Runs a journey, in which `check` measures the page at each size. All problems are reported at the end. */
const withLayoutChecks = (address, journey) => withLab(DESKTOP, address, async (lab) => {
  const found = [];
  await journey(lab, async (what, sizes = TIGHTEST) => {
    // Painting a running cluster at each size takes longer than measuring it.
    const wasPlaying = await lab.evaluate(pauseIfPlaying);
    for (const screen of IS_DEEP ? [...TIGHTEST, ...OTHER_SIZES] : sizes) {
      await lab.resize(screen);
      const problems = await lab.measure(FIND_PROBLEMS);
      found.push(...problems.map((problem) => `${what} at ${screen.width}×${screen.height}: ${problem}`));
    }
    await lab.resize(DESKTOP);
    await lab.settle();
    if (wasPlaying) {
      await lab.evaluate(() => document.querySelector("[data-testid=play]").click());
    }
  });
  assert.deepEqual(found, []);
});

test("nothing overlaps in any scenario at any size", () => withLayoutChecks(IDLE, async (lab, check) => {
  await lab.click("runs");
  const slugs = await lab.evaluate(() => [...document.querySelectorAll(".example-topics button")].map((button) => button.dataset.testid.replace("example-", "")));
  await closeDialog(lab);
  const seen = new Set();
  for (const slug of sample(slugs, 20)) {
    await pickScenario(lab, scenario(slug));
    const counts = await lab.measure(arrangement);
    if (IS_DEEP || !seen.has(counts)) {
      await check(slug, TIGHTEST.slice(0, 2));
    }
    seen.add(counts);
  }
}));

test("a variation is visible and overlaps nothing", () => withLayoutChecks(IDLE, async (lab, check) => {
  // Trying a variation makes the card longer, and the branch list takes height from the stage.
  const isOutcomeVisible = () => {
    const box = (selector) => document.querySelector(selector).getBoundingClientRect();
    return box(".story [data-testid=outcome-1]").bottom <= box(".story > .hint").top + 1;
  };
  for (const slug of sample(["paused-primary", "semi-sync", "lossy-links", "zone-outage-repair"], 2)) {
    await pickScenario(lab, scenario(slug));
    await lab.resize({ width: 1280, height: 720 });
    await lab.settle();
    await lab.click("try-1");
    await lab.find("tree");
    assert.ok(await lab.measure(isOutcomeVisible), slug);
    await check(`the variation of ${slug}`);
  }
}));

test("nothing overlaps in any dialog or view at any size", () => withLayoutChecks(IDLE, async (lab, check) => {
  await lab.setSpeed("1×");
  await lab.click("server-S1");
  await lab.find("popover");
  await check("the menu of a server");
  await lab.click("action-kill");
  await lab.expect("server-S2", "data-role", "primary");
  // The clock and the metrics then have more digits.
  await lab.setSpeed("5×");
  await lab.runFor(10_000);
  await pause(lab);
  for (const dialog of ["new-cluster", "write", "partition-open", "command-open", "more help", "share", "runs", "why-draft.txt"]) {
    await lab.click(...dialog.split(" "));
    await lab.locate("dialog[open]");
    await check(dialog);
    await closeDialog(lab);
  }
  await lab.click("view-table");
  await check("the table");
  await lab.click("view-stage");
  await lab.click("tab-ledger");
  await audit(lab);
  await lab.find("search-watch");
  await check("the search");
  await lab.press("Escape");
  for (const tab of ["tab-client", "tab-figures", "tab-inspect", "tab-ledger"]) {
    await lab.click(tab);
    await check(tab);
  }
  await lab.click("policy-open");
  await lab.find("policy");
  await check("the policy");
  await lab.click("policy-close", "chaos-open");
  await lab.find("chaos-start");
  await check("chaos");
  await lab.click("chaos-close", "view-spacetime");
  await lab.focus("spacetime");
  await lab.press("ArrowRight");
  await lab.find("spacetime-event");
  await lab.find("glimpse");
  await check("space-time");
  await lab.click("view-stage");
  // An action in the past creates a branch.
  await lab.focus("seek");
  await lab.press("Home");
  await lab.click("add-server");
  await lab.find("tree");
  await check("branches");
  await lab.clickAt("[data-branch-menu]");
  await lab.locate(".branch-menu");
  await check("the menu of a branch");
  await lab.press("Escape");
  await lab.click("more", "compare");
  await lab.find("compare-summary");
  await check("compare");
  await lab.click("change-b");
  await lab.locate("dialog[open]");
  await check("what is compared");
}));

test("nothing overlaps in the course at any size", () => withLayoutChecks(COURSE_MAP, async (lab, check) => {
  await lab.find("course");
  await check("the map");
  await lab.click("lesson-waiting-for-some");
  await lab.expect("exercise", "data-step", "predict");
  await check("predict");
  await answerStep(lab, "predict");
  await check("observe");
  await observe(lab);
  await check("what happened");
  await answerStep(lab, "happened");
  await check("why");
  await lab.goTo("#/course/lose-an-ok/lab");
  await lab.find("hand-in");
  await check("a challenge");
  await lab.click("hand-in");
  await lab.find("grade");
  await check("a grade");
  await lab.goTo("#/course/which-event-doomed-it/lab");
  await lab.find("to-challenge");
  await check("a question");
}));

test("nothing overlaps with long, wide and right-to-left names on 1 to 50 servers", () => withLayoutChecks(IDLE, async (lab, check) => {
  for (const servers of sample([1, 3, 5, 12, 50], 3)) {
    await chooseFile(lab, "names.toml", withLongNames(servers));
    await lab.find(`server-S${servers}`);
    // A rejected scenario would leave the page unchanged.
    await lab.expectText("run-name", "names.toml");
    await check(`${servers} servers`);
  }
  const service = '[[services]]\nname = "clock"\nmode = "active-standby"\nservers = ["S4", "S5"]\n';
  await chooseFile(lab, "mixed.toml", withLongNames(5) + service);
  await lab.expectText("run-name", "mixed.toml");
  await check("a service beside files");
}));
