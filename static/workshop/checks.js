// Grades the code, and keeps the failures that the search finds as tests.

import { byId, checkRow } from "./elements.js";
import { ask } from "./runner.js";
import * as saved from "./saved.js";
import { show } from "./stage.js";

/** @typedef {import("./worker.js").Check} Check */
/** @typedef {import("./worker.js").Criterion} Criterion */
/** @typedef {import("./worker.js").Description} Description */
/** @typedef {import("./worker.js").Progress} Progress */

/** Whether hints and advice are hidden. */
export const isAssessment = new URLSearchParams(location.search).get("feedback") === "assessment";

/** @type {(checks: { maximum: number }[]) => number} */
const maximumOf = (checks) => checks.reduce((sum, { maximum }) => sum + maximum, 0);

/** @type {(title: string, already: boolean) => string} */
const marked = (title, already) => (already ? `${title} *` : title);

/** @type {(number: number) => string} */
const testTitle = (number) => `Saved failure ${number}`;

/** Earlier releases stored other titles, which also end with the number. @type {(title: string) => number} */
const testNumber = (title) => Number(title.split(" ").at(-1));

/** @param {Description} exercise */
export function showUntried({ criteria, condition }) {
  const row = (/** @type {Check} */ { title, maximum, already }) => checkRow({ title: marked(title, already), points: `${maximum} ${maximum === 1 ? "point" : "points"}` });
  byId("criteria").replaceChildren(...criteria.map(row));
  byId("points").textContent = `${maximumOf(criteria)} points`;
  byId("rule").textContent = condition ? `* The starter code passes this too, so it earns points only ${condition}.` : "";
}

/**
 * @param {string} id
 * @param {string} source
 * @param {(progress: Progress) => boolean} goesOn
 * @returns {Promise<Criterion[] | undefined>} none if it was stopped
 */
export async function grade(id, source, goesOn) {
  await ask("startGrading", id, source, isAssessment);
  for (let result = /** @type {Progress | Criterion[]} */ ({ done: 0 }); ; result = await ask("grade", id)) {
    if (Array.isArray(result)) {
      return result;
    }
    if (!goesOn(result)) {
      return undefined;
    }
  }
}

/**
 * Lists the results with the failures first, plays the first of them, and keeps the finds.
 *
 * @param {string} id
 * @param {Description} exercise
 * @param {Criterion[]} criteria
 * @param {Set<string>} failures what the kept tests find in this code
 * @returns {string} the points, as in "4 of 10 points"
 */
export function showResults(id, exercise, criteria, failures) {
  const ordered = [...criteria].sort((one, other) => Number(one.passed) - Number(other.passed));
  const rows = ordered.map((criterion) => {
    const { title, passed, score, maximum, found, advice, run } = criterion;
    return checkRow({
      title: marked(title, exercise.criteria[criteria.indexOf(criterion)].already),
      passed,
      points: `${score} of ${maximum}`,
      details: passed ? [criterion === criteria.at(-1) ? found : ""] : [found.replace(/(^|: )Under seed \d+: /, "$1"), advice],
      buttons: run ? { Show: () => show(run.link, `Fails: ${title}`) } : {},
    });
  });
  byId("criteria").replaceChildren(...rows);
  const points = `${criteria.reduce((sum, { score }) => sum + score, 0)} of ${maximumOf(criteria)} points`;
  byId("points").textContent = points;
  if (ordered[0].run) {
    show(ordered[0].run.link, `Fails: ${ordered[0].title}`);
  }
  const { tests } = saved.read(id);
  for (const { run, isFind } of criteria) {
    if (run && isFind && failures.size === 0 && !tests.some(({ link }) => link === run.link)) {
      tests.push({ title: testTitle(Math.max(0, ...tests.map(({ title }) => testNumber(title))) + 1), link: run.link });
    }
  }
  saved.write(id, { tests });
  return points;
}

/**
 * Runs the kept tests with this code.
 *
 * @param {string} id
 * @param {string} source
 * @param {() => boolean} isCurrent
 * @returns {Promise<Set<string>>} their failures
 */
export async function repeatTests(id, source, isCurrent) {
  const [rows, failures] = [[], new Set()];
  for (const { title: stored, link } of saved.read(id).tests) {
    const title = testTitle(testNumber(stored));
    const run = await ask("repeat", link, source).catch((/** @type {Error} */ error) => ({ link, failure: error.message }));
    const Remove = () => {
      saved.write(id, { tests: saved.read(id).tests.filter((test) => test.link !== link) });
      row.remove();
      byId("break").focus();
    };
    const buttons = {
      "With my code": () => show(run.link, `${title}, with your code`),
      "As found": () => show(link, `${title}, with the code that it broke`),
      Remove,
    };
    const row = checkRow({ title, passed: !run.failure, details: [run.failure ?? ""], buttons });
    /** @type {HTMLElement[]} */ (rows).push(row);
    run.failure && failures.add(run.failure);
  }
  if (isCurrent()) {
    byId("tests").replaceChildren(...rows);
  }
  return failures;
}
