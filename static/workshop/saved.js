// What the browser keeps for each exercise. Format version 1.

/**
 * @typedef {object} Saved
 * @property {string} [source]
 * @property {string[]} earlier code that other code has replaced, newest first
 * @property {{ title: string, link: string }[]} tests the search's finds
 */

/** For a browser that refuses to store. @type {Map<string, string>} */
const unsaved = new Map();

/** @type {(id: string) => string} */
export const keyOf = (id) => `replicarium.workshop.1.${id}`;

/**
 * @param {string} id
 * @returns {Saved}
 */
export function read(id) {
  try {
    return { earlier: [], tests: [], ...JSON.parse(unsaved.get(id) ?? localStorage.getItem(keyOf(id)) ?? "{}") };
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
