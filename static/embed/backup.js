// The browser's copy of a student's whole record, which restores what a platform has lost, overwritten or truncated.

import { objectStore } from "./database.js";

/** @typedef {import("./record.js").Record} PlatformRecord */

/**
 * @typedef {object} Copy
 * @property {number} id
 * @property {[student: string, scope: string]} owner
 * @property {string} text
 */

const INDEX = "owner";
const transact = objectStore("replicarium-platform-records", "copies", (database, name) => {
  database.createObjectStore(name, { keyPath: "id", autoIncrement: true }).createIndex(INDEX, INDEX);
});

/**
 * A tab replaces only the copies that it has merged or written, so that even an outdated tab destroys no work. A scope
 * names the activity and the attempt to which a copy belongs.
 */
export class Backup {
  #student;
  /** @type {number[]} The IDs of the copies that add nothing to this tab's record. */
  #merged = [];
  /** @type {Promise<unknown>} */
  #queue = Promise.resolve();
  /** Whether the browser has done what it was asked last. */
  isWorking = false;

  /** @param {string | undefined} student without an ID, nothing is stored */
  constructor(student) {
    this.#student = student;
  }

  /**
   * Merges the copies of these scopes into the record.
   *
   * @param {PlatformRecord} record
   * @param {string[]} scopes
   * @returns {Promise<string[]>} their texts
   */
  async restore(record, scopes) {
    /** @type {string[]} */
    const restored = [];
    await this.#enqueue(async (student) => {
      for (const scope of scopes) {
        /** @type {Copy[]} */
        const copies = await transact((store) => store.index(INDEX).getAll([student, scope]));
        for (const { id, text } of copies.filter(({ id }) => !this.#merged.includes(id))) {
          if (await record.resume(text, `backup ${id}`)) {
            this.#merged.push(id);
            restored.push(text);
          }
        }
      }
    });
    return restored;
  }

  /**
   * @param {PlatformRecord} record
   * @param {string} scope
   * @returns {Promise<void>}
   */
  save(record, scope) {
    return this.#enqueue(async (student) => {
      const text = await record.text(Infinity);
      const id = await this.#replaceMerged((store) => store.add({ owner: [student, scope], text }));
      this.#merged.push(Number(id));
    });
  }

  /**
   * Deletes the copies that add nothing to this tab's record.
   * @returns {Promise<void>}
   */
  clear() {
    return this.#enqueue(() => this.#replaceMerged((store) => store.count()));
  }

  /**
   * @template T
   * @param {(store: IDBObjectStore) => IDBRequest<T>} act runs in the transaction that deletes the merged copies
   * @returns {Promise<T>}
   */
  async #replaceMerged(act) {
    const result = await transact((store) => {
      this.#merged.forEach((id) => store.delete(id));
      return act(store);
    });
    this.#merged = [];
    return result;
  }

  /**
   * @param {(student: string) => Promise<unknown>} act
   * @returns {Promise<void>}
   */
  async #enqueue(act) {
    const student = this.#student;
    if (student) {
      const outcome = this.#queue.then(() => act(student)).then(() => true, () => false);
      this.#queue = outcome;
      this.isWorking = await outcome;
    }
  }
}
