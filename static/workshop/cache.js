// Remembers the results of handlers. They are pure functions, and a search repeats most of its calls.

/** About what the maps need for one entry, in characters. */
const ENTRY_OVERHEAD = 150;

/** @typedef {{ text: string, usesTime: boolean, usesSeed: boolean }} Result */

export class ResultCache {
  /** By the call, then by the time and the seed. Each of the two is left out if the handler didn't use it. @type {Map<string, Map<string, string>>} */
  #results = new Map();
  #characters = 0;
  #limit;

  /** @param {number} limit the most characters that it holds */
  constructor(limit) {
    this.#limit = limit;
  }

  /**
   * @param {string} call everything that the result depends on, except the time and the seed
   * @param {string} time
   * @param {string} seed
   * @param {() => Result} compute
   * @returns {string}
   */
  get(call, time, seed, compute) {
    const known = this.#results.get(call);
    const found = known && (known.get(",") ?? known.get(`${time},`) ?? known.get(`,${seed}`) ?? known.get(`${time},${seed}`));
    if (found) {
      return found;
    }
    const { text, usesTime, usesSeed } = compute();
    this.#results.set(call, (known ?? new Map()).set(`${usesTime ? time : ""},${usesSeed ? seed : ""}`, text));
    this.#characters += (known ? 0 : call.length) + text.length + ENTRY_OVERHEAD;
    if (this.#characters > this.#limit) {
      this.#results.clear();
      this.#characters = 0;
    }
    return text;
  }
}
