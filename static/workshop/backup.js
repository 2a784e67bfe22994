// A second copy of the drafts, for a learning platform that clears the local storage.

import { objectStore } from "../embed/database.js";

const transact = objectStore("replicarium-workshop-drafts", "drafts", (database, name) => {
  database.createObjectStore(name, { keyPath: "key" });
});

/**
 * @param {string} key its key in local storage
 * @param {string} text
 * @returns {Promise<unknown>}
 */
export function backUpDraft(key, text) {
  return transact((store) => store.put({ key, text }));
}

/**
 * Puts back the drafts that the local storage has lost.
 * @returns {Promise<void>}
 */
export async function restoreDrafts() {
  /** @type {{ key: string, text: string }[]} */
  const drafts = await transact((store) => store.getAll());
  for (const { key, text } of drafts.filter(({ key }) => localStorage.getItem(key) === null)) {
    localStorage.setItem(key, text);
  }
}
