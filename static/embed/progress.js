// What the embedding protocol says about the text in which the page keeps a learner's progress. The text ends with a
// summary of each exercise, which `crates/course/src/progress/format.rs` writes for this script.

/** The text of somebody who has done nothing yet. */
export const NOTHING_DONE = "progress = 1\n";

/** With what a text of any version begins. */
export const BEGINNING = "progress = ";

const value = (lines, name) => JSON.parse(new RegExp(`^${name} = (.*)$`, "m").exec(lines)?.[1] ?? "null");

/**
 * The short name of the exercise that was opened last.
 * @param {string} text
 * @returns {string | null}
 */
export const lastOpened = (text) => value(text, "last");

/** How each exercise stands that was opened: `{ "one-copy": { step: "why", done: true, tries: 1 } }`. */
export function standings(text) {
  const blocks = text.split(/\n(?=\[exercise\.")/).slice(1);
  const id = (block) => JSON.parse(/^\[exercise\.(".*")\]$/m.exec(block)[1]);
  const standing = (block) => [id(block), { step: value(block, "step"), done: value(block, "done"), tries: value(block, "tries") }];
  return Object.fromEntries(blocks.map(standing));
}
