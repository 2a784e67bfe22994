// Wrong code must fail the workshop's checks: subtle mistakes, and mutants of the right solutions. See npm/tests/workshop/README.md.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { INSTALLED } from "./cli.mjs";
import { firstFailure } from "./workshop/checks.mjs";
import { HELD_OUT, failedCheck } from "./workshop/held-out.mjs";
import { LADDER } from "./workshop/ladder.mjs";
import { mutants } from "./workshop/mutants.mjs";

const { parser } = await import(pathToFileURL(join(INSTALLED, "site/workshop/lib/lezer-javascript/index.js")));
const IS_DEEP = Boolean(process.env.REPLICARIUM_DEEP);
/** How many times as long the search is that tries the mutants which are listed as right. */
const FACTOR = Number(process.env.REPLICARIUM_SEARCH_FACTOR ?? 1);
const SAMPLE_EVERY = 45;
/** The mutants that pass, by solution and name. Each is "right", or "wrong" with the reason. */
const SURVIVORS = JSON.parse(readFileSync("workshop/survivors.json", "utf8"));
const MEASURED = JSON.parse(readFileSync("workshop/held-out.json", "utf8"));

const ALL = LADDER.flatMap(({ id, solutions }) =>
  solutions.flatMap((solution, index) => {
    const labels = SURVIVORS[index === 0 ? id : `${id}-2`] ?? {};
    return mutants(solution, parser).map(({ name, source }) => ({ id, name: `${id} ${index + 1}, ${name}`, source, label: labels[name] }));
  }));

/** The exercise of a file that is named `EXERCISE--NAME.txt`. */
const exerciseOf = (file) => file.split("--")[0];

for (const file of readdirSync("workshop/right")) {
  test(`every check passes ${file}`, () => {
    const source = readFileSync(`workshop/right/${file}`, "utf8");
    assert.equal(firstFailure(exerciseOf(file), source, { factor: IS_DEEP ? 1 : 0.2 }), undefined);
  });
}

test("the time limits that the tasks state are checked", () => {
  const changed = (file, old, replacement) => readFileSync(`workshop/${file}.txt`, "utf8").replace(old, replacement);
  const slowRestart = changed("survive-a-restart", "state.data = disk", "state.ready = disk['notes.txt'] ? node.now + 3000 : 0; $&")
    .replace(/function onRequest.*/, "$& if (node.now < state.ready) return node.refuse(request.id);");
  for (const [id, source, check] of [
    ["survive-a-restart", slowRestart, "progress"],
    ["survive-lost-messages", changed("survive-lost-messages", "setTimer(50,", "setTimer(700,"), "loss"],
    ["fail-over", changed("right/fail-over--join-and-snapshot", "> 250", '> (state.role === "primary" ? 700 : 250)'), "backup-dies"],
    ["elect-a-leader", changed("elect-a-leader-2", "timeout = 150", "timeout = (state.saved.term ? 1300 : 150)"), "any-two"],
  ]) {
    assert.equal(firstFailure(id, source, { only: check })?.check, check, id);
  }
});

for (const file of readdirSync("workshop/wrong")) {
  // A script has this mistake.
  const check = file.includes("longest-log") ? "longer-log" : "search";
  test(`the check “${check}” fails ${file}`, () => {
    const found = firstFailure(exerciseOf(file), readFileSync(`workshop/wrong/${file}`, "utf8"), { only: check });
    assert.equal(found?.check, check);
  });
}

test("the checks fail every mutant that is not listed as a survivor", () => {
  assert.equal(ALL.filter(({ label }) => label).length, Object.values(SURVIVORS).flatMap(Object.keys).length, "each listed name is a mutant's");
  const tried = ALL.filter(({ label }) => !label).filter((_, index) => IS_DEEP || index % SAMPLE_EVERY === 0);
  assert.deepEqual(tried.filter(({ id, source }) => !firstFailure(id, source)).map(({ name }) => name), []);
});

test("few wrong mutants are listed as survivors", () => {
  const [failing, missed] = [(label) => !label, (label) => label?.startsWith("wrong")].map((is) => ALL.filter(({ label }) => is(label)).length);
  assert.ok(failing / (failing + missed) >= 0.95);
});

test("the held-out solutions get their recorded results", { skip: !IS_DEEP && "it takes minutes" }, () => {
  assert.deepEqual(Object.fromEntries(HELD_OUT.map((file) => [file, failedCheck(file)])), MEASURED);
});

test("the manual gives the share of held-out solutions that fail", () => {
  const checks = Object.values(MEASURED);
  const failing = checks.filter((check) => check !== null).length;
  assert.match(readFileSync(join(INSTALLED, "docs", "play", "workshop.md"), "utf8"), new RegExp(`${failing} of the ${checks.length} `));
});

test("the mutants that are listed as right pass", { skip: !IS_DEEP && "it takes an hour" }, () => {
  const right = ALL.filter(({ label }) => label === "right");
  assert.deepEqual(right.filter(({ id, source }) => firstFailure(id, source, { factor: FACTOR })).map(({ name }) => name), []);
});
