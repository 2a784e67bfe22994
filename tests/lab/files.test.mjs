// Scenarios are opened from files, and runs are shared and exported.

import assert from "node:assert/strict";
import { test } from "node:test";

import { until } from "../site/browser.mjs";
import { DESKTOP, PHONE, onEach, withLab } from "../site/lab.mjs";
import { chooseFile, dropFile, dropFiles, pause } from "./actions.mjs";
import { IDLE, projectFile } from "./engine.mjs";
import { INVALID_SCENARIO, OWN_SCENARIO } from "./samples.mjs";

async function exportAs(lab, id) {
  await lab.click("share");
  return lab.download(id);
}

async function assertSelfContained(lab, svg) {
  assert.match(svg, /^<svg.*S1/s);
  assert.doesNotMatch(svg.replaceAll("http://www.w3.org/", ""), /href|https?:\/\/|var\(|@import|url\("/);
  const countForeign = (svg) => new DOMParser().parseFromString(svg, "image/svg+xml").querySelectorAll("parsererror, image, foreignObject, script, use").length;
  assert.equal(await lab.evaluate(countForeign, svg), 0);
}

test("a teacher opens a scenario of their own and shares it", () => onEach([DESKTOP, PHONE], IDLE, async (lab) => {
  await chooseFile(lab, "slow.toml", INVALID_SCENARIO);
  assert.match(await lab.text("scenario-error"), /^slow\.toml, line 15, protocol\.acks: .*expected "all", "none" or a number/s);
  await lab.assertAccessible();
  await lab.press("Escape");
  await lab.expect("ledger-row-draft.txt", "data-verdict", "at-risk");

  await chooseFile(lab, "slow.toml", OWN_SCENARIO);
  await lab.expect("server-S4", "data-role", "replica");
  assert.equal(await lab.text("kicker"), "Scenario from slow.toml");
  await lab.expectText("toast", "acks now belongs in [protocol] instead of [policy]");
  await lab.assertAccessible();
  await lab.assertFitsWidth();
  await lab.click("share");
  const link = await lab.value("share-link");
  await lab.page.goto("about:blank");
  await lab.page.goto(link);
  await lab.expect("server-S4", "data-role", "replica");
  assert.equal(await lab.text("kicker"), "Scenario from slow.toml");
}));

test("a dropped scenario is offered by keyboard too", () => withLab(DESKTOP, IDLE, async (lab) => {
  let pickers = 0;
  lab.page.on("filechooser", () => (pickers += 1));
  await lab.focus("server-S1");
  await lab.press("o");
  await lab.click("runs", "open-scenario");
  await until(() => pickers === 2, "the key and the button have each opened the file picker");
  await dropFile(lab, "slow.toml", OWN_SCENARIO);
  assert.match(await lab.text("scenario-offer"), /A slow zone of my own/);
  await lab.assertAccessible();
  await lab.focus("scenario-open");
  await lab.press("Enter");
  await lab.expect("server-S4", "data-role", "replica");
  await lab.openExample("one-copy");
  await lab.expect("server-S1", "data-status", "up");
  assert.equal(await lab.text("kicker"), "Scenario");
}));

test("sharing a run too large for a link shows an explanation", () => withLab(DESKTOP, IDLE, async (lab) => {
  await chooseFile(lab, "slow.toml", OWN_SCENARIO);
  await lab.expect("server-S4", "data-role", "replica");
  // Each write is just small enough to be included in a link.
  await dropFiles(lab, Array(260).fill({ name: "big.txt", text: "x".repeat(8192) }));
  await lab.expectText("overwrite-names", "big.txt");
  await lab.assertAccessible();
  await lab.click("overwrite-confirm");
  await lab.find("ledger-row-big.txt");
  await until(async () => {
    await lab.press("Escape");
    await lab.click("share");
    return (await lab.textAt("dialog[open]")).includes("This run can't be put into a link");
  }, "enough of the files are written");
  assert.match(await lab.textAt("dialog[open]"), /Go back to an earlier moment/);
  await lab.expectText("share-omission", "a placeholder of the same size for big.txt");
  await lab.assertAccessible();
}));

test("events, metrics and the scenario are exported", () => withLab(DESKTOP, IDLE, async (lab) => {
  await pause(lab);
  const events = await exportAs(lab, "export-json-lines");
  assert.equal(events.name, "three-copies.jsonl");
  const lines = events.text.trimEnd().split("\n").map((line) => JSON.parse(line));
  assert.ok(lines.length > 20 && lines.every(({ sentence }) => typeof sentence === "string"));
  const metrics = await exportAs(lab, "export-csv");
  assert.equal(metrics.name, "three-copies-figures.csv");
  assert.match(metrics.text, /^figure,value,unit\r\n(.+\r\n){3}/);
  await lab.click("share");
  const source = await lab.download("share-file");
  assert.equal(source.name, "three-copies.toml");
  assert.equal(source.text, projectFile("scenarios/three-copies.toml"));
}));

test("the view on the screen is exported as a self-contained SVG and as a PNG", () => withLab(DESKTOP, IDLE, async (lab) => {
  for (const [view, slug] of [["table", "table"], ["stage", "stage"], ["spacetime", "space-time"]]) {
    await lab.click(`view-${view}`);
    const svg = await exportAs(lab, "save-svg");
    assert.equal(svg.name, `three-copies-${slug}.svg`);
    await assertSelfContained(lab, svg.text);
    const png = await exportAs(lab, "save-png");
    assert.match(png.name, /\.png$/);
    assert.equal(png.bytes.toString("ascii", 1, 4), "PNG");
  }
  const diagram = await lab.download("spacetime-export");
  assert.match(diagram.text, /<style>/);
  await assertSelfContained(lab, diagram.text);
}));
