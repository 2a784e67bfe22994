// What other scripts need to know of the text in which the page keeps a learner's progress
// (src/app/course/progress.rs writes it): a few lines of TOML for each exercise.

/** The text of somebody who has done nothing yet. */
export const NOTHING_DONE = "progress = 1\n";

const HEADING = /^\[exercise\.(".*")\]$/m;

const isDone = (block) => /^done = true$/m.test(block);

const STREAK = /^streak = .*\n/m;
const TRIES = /^tries = (\d+)$/m;

/** @param {string} block */
const triesOf = (block) => Number(TRIES.exec(block)?.[1] ?? 0);

/** The text in pieces: what stands before the first exercise, and each exercise with its short name. */
function pieces(text) {
  const [beginning, ...blocks] = text.split(/\n(?=\[exercise\.")/);
  const exercises = blocks.map((block) => ({ id: JSON.parse(HEADING.exec(block)[1]), block }));
  return { beginning, exercises };
}

/**
 * The short name of the exercise that was opened last.
 * @param {string} text
 * @returns {string | null}
 */
export const lastOpened = (text) => JSON.parse(/^last = (".*")$/m.exec(pieces(text).beginning)?.[1] ?? "null");

/** How each exercise stands that was opened: `{ "one-copy": { step: "why", done: true, tries: 1 } }`. */
export function standings(text) {
  const value = (block, name) => JSON.parse(new RegExp(`^${name} = (.*)$`, "m").exec(block)?.[1] ?? "null");
  const standing = ({ id, block }) => [id, { step: value(block, "step"), done: value(block, "done"), tries: value(block, "tries") }];
  return Object.fromEntries(pieces(text).exercises.map(standing));
}

/**
 * A text with what stands in either; of what was done in both the newer counts, but what is solved stays solved
 * and no try is forgotten.
 */
export function merged(newer, older) {
  const [one, other] = [pieces(newer || NOTHING_DONE), pieces(older || NOTHING_DONE)];
  const blocks = new Map(one.exercises.map(({ id, block }) => [id, block]));
  for (const { id, block } of other.exercises) {
    const own = blocks.get(id) ?? block;
    const kept = isDone(block) && !isDone(own) ? block : own;
    blocks.set(id, kept.replace(TRIES, `tries = ${Math.max(triesOf(own), triesOf(block))}`));
  }
  // It says which exercise was open last, if one was.
  const beginning = one.beginning.includes("last = ") ? one.beginning : other.beginning;
  return [beginning.trimEnd(), ...Array.from(blocks.values(), (block) => `\n${block.trimEnd()}`), ""].join("\n");
}

/** @type {(block: string, name: string) => number} */
const numberOf = (block, name) => Number(new RegExp(`^${name} = (\\d+)$`, "m").exec(block)?.[1] ?? 0);

/**
 * The streak decides which variant counts next, so the revealed seeds aren't needed beside it. Earlier releases stored no
 * streak, and get one that starts after the current variant.
 * @param {string} block
 */
function withoutRevealed(block) {
  const needsStreak = !STREAK.test(block) && !isDone(block) && triesOf(block) > 0 && /^(revealed = |answers = \{ ")/m.test(block);
  const rest = block.replace(/^revealed = .*\n/m, "");
  return needsStreak ? rest.replace(/^seed = (\d+)\n/m, "$&streak = { first_seed = $1, start = 1, answers = [], varied = true }\n") : rest;
}

/**
 * Empties a streak but keeps its position, so that the answered variants never count again.
 * @param {string} block
 */
function withEmptyStreak(block) {
  return block.replace(/^(streak = .*?start = )(\d+), answers = \[(.+)\](.*)$/m, (_, head, start, answers, tail) => {
    const count = answers.replace(/"(\\.|[^"\\])*"/g, "").split("{").length - 1;
    return `${head}${Number(start) + count}, answers = []${tail.replace(/, right = \w+/, "")}`;
  });
}

/** The ways to shorten an exercise's progress, with the smallest loss first. @type {((block: string) => string)[]} */
const REDUCTIONS = [
  withoutRevealed,
  (block) => block.replace(/^(attempt|picked) = .*\n/gm, ""),
  (block) => block.replace(/^best = .*\n/m, ""),
  // Until a lesson's first try is complete, only its locked answers keep the student from answering again.
  (block) => (triesOf(block) > 0 ? block.replace(/^answers = .*$/m, "answers = {  }").replace(/^(graded|hints) = .*\n/gm, "") : block),
  (block) => (isDone(block) && numberOf(block, "right") === numberOf(block, "asked") ? block.replace(STREAK, "") : block),
  (block) => (/right = false \}$/m.test(block) ? withEmptyStreak(block) : block),
  withEmptyStreak,
];

/**
 * Shorter and shorter texts, for a place that is too small for all of it. What is solved stays solved, and no variant whose
 * answers were shown counts again.
 */
export function* shortened(text) {
  yield text;
  const { beginning, exercises } = pieces(text);
  const joined = () => [beginning, ...exercises.map(({ block }) => block)].join("\n");
  const isLast = ({ id }) => beginning.includes(`last = ${JSON.stringify(id)}`);
  const inOrder = [...exercises].sort((one, other) => isDone(other.block) - isDone(one.block) || isLast(one) - isLast(other));
  for (const reduce of REDUCTIONS) {
    for (const exercise of inOrder) {
      const shorter = reduce(exercise.block);
      if (shorter !== exercise.block) {
        exercise.block = shorter;
        yield joined();
      }
    }
  }
}
