// Shares the progress between the open tabs of one student and activity. Most platforms give each tab its own copy of
// the saved values, and keep the copy that was saved last.

/**
 * @typedef {object} Message
 * @property {string} tab the sender
 * @property {string} stamp a random ID of this message
 * @property {string} [revision] the revision of the package that a tab has just opened
 * @property {string} [attempt] the ID of the sender's attempt, if its platform has attempts
 * @property {string} [text] the sender's saved text. A tab that has just opened sends none.
 */

/**
 * @typedef {object} Listener
 * @property {string} [attempt] the ID of this tab's attempt. The work of another attempt is never merged.
 * @property {() => void} [onOtherAttempt] a tab has opened with another attempt, which replaces this one
 * @property {(isRevised: boolean) => void} onJoin another tab has opened, perhaps with a newer package, and needs this one's progress
 * @property {(text: string, tab: string) => Promise<void>} onText settles when the text is merged
 */

/** @returns {string} */
const randomId = () => crypto.getRandomValues(new Uint32Array(2)).join("-");

const REVISION = document.documentElement.dataset.revision;
/** A message that is on its way arrives within this many pauses. */
const CATCH_UP_PAUSES = 50;
const PAUSE_MS = 100;

export class Tabs {
  #id = randomId();
  #channel;
  #attempt;
  /** The stamps of the messages that this tab has sent or merged. */
  #merged;
  /** @type {Promise<unknown>} Settles when every text that has arrived is merged. */
  #merging = Promise.resolve();

  /**
   * @param {string[]} names what identifies the student and the activity, besides this page's path
   * @param {Listener} listener
   */
  constructor(names, { attempt, onOtherAttempt, onJoin, onText }) {
    this.#attempt = attempt;
    this.#channel = new BroadcastChannel(`replicarium-tabs ${JSON.stringify([location.pathname, ...names])}`);
    this.#merged = new Set([this.#latestStamp()]);
    this.#channel.onmessage = (/** @type {MessageEvent<Message>} */ { data }) => {
      // A tab of an earlier release names no attempt.
      const isSameAttempt = (data.attempt ?? attempt) === attempt;
      if (data.text !== undefined) {
        const merge = isSameAttempt ? onText(data.text, data.tab) : Promise.resolve();
        this.#merging = Promise.allSettled([this.#merging, merge.then(() => this.#merged.add(data.stamp))]);
      } else if (isSameAttempt) {
        onJoin(data.revision !== REVISION);
      } else {
        onOtherAttempt?.();
      }
    };
    this.#channel.postMessage({ tab: this.#id, stamp: randomId(), attempt, revision: REVISION });
  }

  /** @param {string} text */
  share(text) {
    this.#channel.postMessage({ tab: this.#id, stamp: this.markChange(), attempt: this.#attempt, text });
  }

  /**
   * Makes every other tab count as behind until it has merged a message with the returned stamp.
   * @returns {string}
   */
  markChange() {
    const stamp = randomId();
    this.#merged.add(stamp);
    try {
      localStorage.setItem(this.#channel.name, stamp);
    } catch {
      // Without storage, only a sleeping tab can fall behind.
    }
    return stamp;
  }

  /** Whether another tab has newer progress. A tab that the browser has put to sleep gets no messages. */
  get isBehind() {
    return !this.#merged.has(this.#latestStamp());
  }

  /**
   * Waits for a message that is on its way.
   * @returns {Promise<void>}
   */
  async catchUp() {
    for (let pauses = 0; this.isBehind && pauses < CATCH_UP_PAUSES; pauses += 1) {
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      await this.#merging;
    }
  }

  close() {
    this.#channel.close();
  }

  /** @returns {string | null} */
  #latestStamp() {
    try {
      return localStorage.getItem(this.#channel.name);
    } catch {
      return null;
    }
  }
}
