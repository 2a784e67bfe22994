// The grade in a saved text of the first format, `r1:`, which has the score of each exercise beside the progress.

import { standings } from "./progress.js";

/**
 * @typedef {object} Saved
 * @property {string} progress
 * @property {Record<string, number>} best the share of the points in the best try at each exercise
 * @property {Record<string, { text: string }>} [submissions]
 */

/**
 * @param {Saved} saved
 * @param {Map<string, number>} weights the assigned exercises, and how much each counts
 */
export function gradeOf({ progress, best, submissions = {} }, weights) {
  const ids = [...weights.keys()];
  const standing = standings(progress);
  let points = 0;
  let maximum = 0;
  for (const [id, weight] of weights) {
    points += weight * (best[id] ?? 0);
    maximum += weight;
  }
  return {
    mark: {
      score: points / maximum || 0,
      isComplete: ids.every((id) => id in best && standing[id]?.done === true),
      hasPassed: ids.every((id) => best[id] === 1 || weights.get(id) === 0),
    },
    summary: {
      tries: Object.fromEntries(ids.map((id) => [id, standing[id]?.tries ?? 0])),
      submissions: Object.values(submissions).map(({ text }) => text),
    },
  };
}
