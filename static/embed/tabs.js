// Shares the progress between the open tabs of one student and activity. Most platforms give each tab its own copy of
// the saved values, and keep the copy that was saved last.

/**
 * @typedef {object} Message
 * @property {string} tab the sender
 * @property {string} stamp a random ID of this message
 * @property {string} [revision] the revision of the package that a tab has just opened
 * @property {string} [text] the sender's saved text. A tab that has just opened sends none.
 */

/**
 * @typedef {object} Listener
 * @property {(isRevised: boolean) => void} onJoin another tab has opened, perhaps with a newer package, and needs this one's progress
 * @property {(text: string, tab: string) => Promise<void>} onText settles when the text is merged
 */

/** @returns {string} */
const randomId = () => crypto.getRandomValues(new Uint32Array(2)).join("-");

const REVISION = document.documentElement.dataset.revision;

export class Tabs {
  #id = randomId();
  #channel;
  /** The stamps of the messages that this tab has sent or merged. */
  #merged;

  /**
   * @param {string[]} names what identifies the student and the activity, besides this page's path
   * @param {Listener} listener
   */
  constructor(names, { onJoin, onText }) {
    this.#channel = new BroadcastChannel(`replicarium-tabs ${JSON.stringify([location.pathname, ...names])}`);
    this.#merged = new Set([this.#latestStamp()]);
    this.#channel.onmessage = async (/** @type {MessageEvent<Message>} */ { data: { tab, stamp, revision, text } }) => {
      if (text === undefined) {
        onJoin(revision !== REVISION);
      } else {
        await onText(text, tab);
        this.#merged.add(stamp);
      }
    };
    this.#channel.postMessage({ tab: this.#id, stamp: randomId(), revision: REVISION });
  }

  /** @param {string} text */
  share(text) {
    const stamp = randomId();
    this.#merged.add(stamp);
    try {
      // Only the stamp is stored, because the next user of this browser must not find the answers.
      localStorage.setItem(this.#channel.name, stamp);
    } catch {
      // Without storage, only a sleeping tab can fall behind.
    }
    this.#channel.postMessage({ tab: this.#id, stamp, text });
  }

  /** Whether another tab has newer progress. A tab that the browser has put to sleep gets no messages. */
  get isBehind() {
    return !this.#merged.has(this.#latestStamp());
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
