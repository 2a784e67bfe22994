// Wrong code must fail the workshop's checks: subtle mistakes, and mutants of the right solutions. See docs/testing.md.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { INSTALLED } from "./cli.mjs";
import { firstFailure } from "./workshop/checks.mjs";
import { LADDER } from "./workshop/ladder.mjs";
import { mutants } from "./workshop/mutants.mjs";

const { parser } = await import(pathToFileURL(join(INSTALLED, "site/workshop/lib/lezer-javascript/index.js")));
const IS_DEEP = Boolean(process.env.REPLICARIUM_DEEP);
/** How many times as long the search is that tries the mutants which are listed as right. */
const FACTOR = Number(process.env.REPLICARIUM_SEARCH_FACTOR ?? 1);
const SAMPLE_EVERY = 45;
/** The mutants that pass, by solution and name. Each is "right", or "wrong" with the reason. */
const SURVIVORS = JSON.parse(readFileSync("workshop/survivors.json", "utf8"));

const ALL = LADDER.flatMap(({ id, solutions }) =>
  solutions.flatMap((solution, index) => {
    const labels = SURVIVORS[index === 0 ? id : `${id}-2`] ?? {};
    return mutants(solution, parser).map(({ name, source }) => ({ id, name: `${id} ${index + 1}, ${name}`, source, label: labels[name] }));
  }));

for (const file of readdirSync("workshop/wrong")) {
  // The search finds this mistake too rarely, so a script has it.
  const check = file.includes("longest-log") ? "longer-log" : "search";
  test(`the check “${check}” fails ${file}`, () => {
    const found = firstFailure(file.split("--")[0], readFileSync(`workshop/wrong/${file}`, "utf8"), { onlySearch: check === "search" });
    assert.equal(found?.check, check);
  });
}

test("the checks fail every mutant that is not listed as a survivor", () => {
  assert.equal(ALL.filter(({ label }) => label).length, Object.values(SURVIVORS).flatMap(Object.keys).length, "each listed name is a mutant's");
  const tried = ALL.filter(({ label }) => !label).filter((_, index) => IS_DEEP || index % SAMPLE_EVERY === 0);
  assert.deepEqual(tried.filter(({ id, source }) => !firstFailure(id, source)).map(({ name }) => name), []);
});

test("the manual gives the share of wrong mutants that fail", () => {
  const [failing, missed] = [(label) => !label, (label) => label?.startsWith("wrong")].map((is) => ALL.filter(({ label }) => is(label)).length);
  assert.ok(failing / (failing + missed) >= 0.95);
  assert.match(readFileSync(join(INSTALLED, "docs", "workshop.md"), "utf8"), new RegExp(`${failing} of the ${failing + missed} `));
});

test("the mutants that are listed as right pass", { skip: !IS_DEEP && "it takes an hour" }, () => {
  const right = ALL.filter(({ label }) => label === "right");
  assert.deepEqual(right.filter(({ id, source }) => firstFailure(id, source, { factor: FACTOR })).map(({ name }) => name), []);
});
