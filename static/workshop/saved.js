// What the browser keeps for each exercise. Format version 1.

import { platformFrame, student } from "./student.js";

/**
 * @typedef {object} Saved
 * @property {string} [source]
 * @property {string[]} earlier code that other code has replaced, newest first
 * @property {{ title: string, link: string }[]} tests the search's finds
 */

/** An unknown student's code is not stored, because the next student would get it. */
const canStore = !platformFrame || Boolean(student);

/** The course's frame outlives the page of one task. @type {Window & { replicariumUnsaved?: Map<string, string> }} */
const owner = platformFrame ?? window;
/** What the browser has not stored. */
const unsaved = (owner.replicariumUnsaved ??= new Map());

/** @type {(id: string) => string} */
export const keyOf = (id) => `replicarium.workshop.1.${id}${student ? `:${student}` : ""}`;

/**
 * @param {string} id
 * @returns {Saved}
 */
export function read(id) {
  try {
    const text = unsaved.get(id) ?? (canStore ? localStorage.getItem(keyOf(id)) : null);
    return { earlier: [], tests: [], ...JSON.parse(text ?? "{}") };
  } catch {
    return { earlier: [], tests: [] };
  }
}

/**
 * @param {string} id
 * @param {Partial<Saved>} changes
 * @returns {boolean} whether the browser has stored them
 */
export function write(id, changes) {
  const text = JSON.stringify({ ...read(id), ...changes });
  if (!canStore) {
    unsaved.set(id, text);
    return false;
  }
  try {
    localStorage.setItem(keyOf(id), text);
    unsaved.delete(id);
  } catch {
    unsaved.set(id, text);
  }
  return !unsaved.has(id);
}

/** @returns {boolean} whether leaving the page would lose code */
export const hasUnsaved = () => unsaved.size > 0;
