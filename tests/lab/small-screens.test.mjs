// On small screens, the essentials stay visible and nothing overflows.

import assert from "node:assert/strict";
import { test } from "node:test";

import { PHONE, exercise, onEach, withLab } from "../site/lab.mjs";
import { chooseFile, kill, pause } from "./actions.mjs";
import { IDLE } from "./engine.mjs";
import { LAPTOP, SMALL_PHONE, TABLET, scenarioWith } from "./samples.mjs";

/** Fails unless these parts are fully visible between the top of `main` and the top of `foot`. */
async function assertVisible(lab, parts, foot = "footer") {
  const findHidden = (parts, foot) => {
    const top = (selector) => document.querySelector(selector).getBoundingClientRect().top;
    const isHidden = (box) => box.top < top("main") - 1 || box.bottom > top(foot) + 1 || box.right > innerWidth + 1;
    const shown = [...document.querySelectorAll(parts)].filter((part) => part.checkVisibility());
    const hidden = shown.filter((part) => isHidden(part.getBoundingClientRect()));
    return shown.length === 0 ? [parts] : hidden.map((part) => part.dataset.testid ?? part.textContent);
  };
  assert.deepEqual(await lab.measure(findHidden, parts, foot), []);
}

const boxOf = (lab, selector) => lab.measure((selector) => document.querySelector(selector).getBoundingClientRect().toJSON(), selector);

function isCut(selector) {
  const element = document.querySelector(selector);
  return element.scrollWidth > element.clientWidth;
}

async function assertAboveFooter(lab, selector) {
  const { bottom } = await boxOf(lab, selector);
  const { top } = await boxOf(lab, "footer");
  assert.ok(bottom <= top, `${selector} ends ${bottom - top} pixels too low`);
}

test("a first visitor sees what to press", () => onEach([TABLET, LAPTOP], IDLE, async (lab, screen) => {
  await lab.find("copy-S1-draft.txt");
  await assertVisible(lab, screen === TABLET ? ".story [data-testid=try-1]" : ".story button.try", ".story > .hint");
}));

test("a phone shows the primary and its copies at once", () => withLab(PHONE, IDLE, async (lab) => {
  await lab.find("copy-S1-draft.txt");
  await assertAboveFooter(lab, "[data-testid=server-S1]");
}));

test("a phone shows a challenge's task and the primary", () => withLab(PHONE, exercise("survive-any-server/lab"), async (lab) => {
  await lab.expect("exercise", "data-step", "work");
  await assertAboveFooter(lab, "[data-testid=exercise] .prose");
  await assertAboveFooter(lab, "[data-testid=server-S1]");
  await lab.assertAccessible();
  await lab.assertFitsWidth();
}));

test("the smallest phone shows the primary, and the clock beside its buttons", () => withLab(SMALL_PHONE, IDLE, async (lab) => {
  await lab.find("copy-S1-draft.txt");
  await assertVisible(lab, "[data-testid=server-S1]");
  const idAtCentre = ({ x, y, width, height }) => document.elementFromPoint(x + width / 2, y + height / 2)?.dataset.testid;
  assert.equal(await lab.measure(idAtCentre, await boxOf(lab, "[data-testid=write]")), "write");
  const middle = ({ top, bottom }) => (top + bottom) / 2;
  const apart = middle(await boxOf(lab, "[data-testid=clock]")) - middle(await boxOf(lab, "[data-testid=play]"));
  assert.ok(Math.abs(apart) < 4, `the clock is off by ${apart} pixels`);
}));

test("lane names stay visible when the diagram scrolls", () => onEach([TABLET, PHONE], IDLE, async (lab) => {
  await lab.click("view-spacetime");
  await lab.find("spacetime-heads");
  const { scrolled, offset } = await lab.measure(() => {
    const room = document.querySelector("[data-testid=spacetime]");
    room.scrollTop = room.scrollHeight;
    const name = document.querySelector("[data-testid=spacetime-heads] .lane-name").getBoundingClientRect();
    return { scrolled: room.scrollTop, offset: name.top - room.getBoundingClientRect().top };
  });
  assert.ok(scrolled > 50 && offset >= 0 && offset < 60, `after scrolling by ${scrolled}, the name is at ${offset}`);
}));

test("a comparison and its status are visible without scrolling", () => onEach([TABLET, PHONE], IDLE, async (lab, screen) => {
  await lab.click("more", "compare");
  await lab.find("world-b");
  await lab.find("compare-summary");
  await assertVisible(lab, screen === TABLET ? ".world .table-cell, .situation, [data-testid=compare-summary]" : ".world.a .table-cell, .situation");
}));

test("cards stay when a server loses its copies, and take their new places at once after a resize", () => withLab(LAPTOP, IDLE, async (lab) => {
  const places = () => [...document.querySelectorAll("[data-server]")].map((card) => card.dataset.box);
  await lab.find("copy-S1-draft.txt");
  const before = await lab.measure(places);
  await kill(lab, "S1");
  await lab.expect("ledger-row-draft.txt", "data-verdict", "lost-acknowledged");
  assert.deepEqual(await lab.measure(places), before);

  await pause(lab);
  await lab.measure(() => {
    window.slides = [];
    const record = ({ target, propertyName }) => target.matches(".server") && propertyName === "left" && window.slides.push(target.dataset.testid);
    addEventListener("transitionrun", record);
  });
  const left = () => document.querySelector("[data-testid=server-S2]").style.left;
  const leftBefore = await lab.measure(left);
  await lab.resize(PHONE);
  assert.notEqual(await lab.measure(left), leftBefore);
  assert.deepEqual(await lab.measure(() => window.slides), []);
}));

test("the chaos summary fits within the stage", () => withLab(TABLET, IDLE, async (lab) => {
  await lab.setSpeed("5×");
  await lab.click("chaos-open", "chaos-start");
  await lab.locate(".chaos-bar b:not(:empty)");
  await lab.runFor(15_000);
  for (const screen of [TABLET, { width: 1024, height: 768 }]) {
    await lab.resize(screen);
    const bar = await boxOf(lab, ".chaos-bar");
    const room = await boxOf(lab, ".stage-room");
    assert.ok(bar.left >= room.left && bar.right <= room.right, `at a width of ${screen.width}`);
    assert.equal(await lab.measure(isCut, ".chaos-bar b"), false);
  }
}));

test("the ledger shows the full file name beside many copies", () => withLab(TABLET, IDLE, async (lab) => {
  for (const servers of [9, 12, 50]) {
    await chooseFile(lab, "many.toml", scenarioWith(Array(servers).fill("A"), ["holiday-plan.md"]));
    await lab.find(`server-S${servers}`);
    await lab.find("ledger-row-holiday-plan.md");
    assert.equal(await lab.textAt(".rowname"), "holiday-plan.md");
    assert.equal(await lab.measure(isCut, ".rowname"), false, `${servers} servers`);
  }
}));
