// Grades the code, and keeps the search's finds as tests.

import { byId, checkRow } from "./elements.js";
import { ask } from "./runner.js";
import * as saved from "./saved.js";
import { show } from "./stage.js";

/** @typedef {import("./worker.js").Criterion} Criterion */

/** Whether hints and advice are hidden. */
export const isAssessment = new URLSearchParams(location.search).get("feedback") === "assessment";

/** @param {string[]} titles */
export function showUntried(titles) {
  byId("criteria").replaceChildren(...titles.map((title) => checkRow({ title })));
}

/**
 * @param {string} id
 * @param {string} source
 * @param {(done: number) => boolean} goesOn
 * @returns {Promise<Criterion[] | undefined>} none if it was stopped
 */
export async function grade(id, source, goesOn) {
  await ask("startGrading", id, source);
  for (let result = /** @type {number | Criterion[]} */ (0); ; result = await ask("grade", id)) {
    if (!goesOn(typeof result === "number" ? result : 0)) {
      return undefined;
    }
    if (typeof result !== "number") {
      return result;
    }
  }
}

/**
 * Lists the results, plays the first failure, and keeps the finds.
 *
 * @param {string} id
 * @param {Criterion[]} criteria
 * @param {Set<string>} failures what the kept tests find in this code
 */
export async function showResults(id, criteria, failures) {
  const rows = criteria.map(({ title, passed, found, advice, run }) =>
    checkRow({ title, passed, details: passed ? [] : [found.replace(/^Under seed \d+: /, ""), isAssessment ? "" : advice], buttons: run ? { Show: () => show(run.link, `Fails: ${title}`) } : {} }));
  byId("criteria").replaceChildren(...rows);
  const first = criteria.find(({ isFind }) => isFind) ?? criteria.find(({ run }) => run);
  if (first?.run) {
    show(first.run.link, `Fails: ${first.title}`);
  }
  const { tests } = saved.read(id);
  for (const { run, isFind } of criteria) {
    if (run && isFind && failures.size === 0 && !tests.some(({ link }) => link === run.link)) {
      tests.push({ title: `Find ${Math.max(0, ...tests.map(({ title }) => Number(title.split(" ")[1]))) + 1}`, link: run.link });
    }
  }
  saved.write(id, { tests });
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
  for (const { title, link } of saved.read(id).tests) {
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
