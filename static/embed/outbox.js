// Messages that have to arrive: each is kept in the browser until it was delivered, over reloads too.

const FIRST_WAIT_MS = 1_000;
const LONGEST_WAIT_MS = 60_000;

/** Messages for one receiver, sent one after the other in their order. */
export class Outbox {
  #key;
  #deliver;
  #onWaiting;
  #messages;
  /** The IDs of the messages that this page has had. Any other stored message is another tab's. */
  #ids = new Set();
  #isSending = false;
  #wait = FIRST_WAIT_MS;
  #timer;

  /** `deliver` sends a message and throws if that fails; `onWaiting` is told how many wait, and why. */
  constructor(key, { deliver, onWaiting }) {
    this.#key = key;
    this.#deliver = deliver;
    this.#onWaiting = onWaiting;
    this.#messages = this.#stored();
    this.#messages.forEach(({ id }) => this.#ids.add(id));
    addEventListener("online", () => this.#send());
  }

  /** Takes a message, which has an `id` of its own. The last one of a page is sent at once, since there is no later. */
  add(message, isLast = false) {
    this.#messages.push(message);
    this.#ids.add(message.id);
    this.#store();
    if (isLast) {
      this.#deliver(message, true).catch(() => {});
    } else {
      this.#send();
    }
  }

  /** A random identifier in the form of a UUID, which browsers make by themselves on secure pages only. */
  newId() {
    const bytes = crypto.getRandomValues(new Uint8Array(16));
    bytes[6] = (bytes[6] & 0x0f) | 0x40;
    bytes[8] = (bytes[8] & 0x3f) | 0x80;
    const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
    return hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, "$1-$2-$3-$4-$5");
  }

  async #send() {
    if (this.#isSending) {
      return;
    }
    this.#isSending = true;
    clearTimeout(this.#timer);
    try {
      while (this.#messages.length) {
        await this.#deliver(this.#messages[0], false);
        this.#messages.shift();
        this.#store();
      }
      this.#wait = FIRST_WAIT_MS;
      this.#onWaiting(0);
    } catch (error) {
      this.#onWaiting(this.#messages.length, error.message);
      this.#timer = setTimeout(() => this.#send(), this.#wait);
      this.#wait = Math.min(2 * this.#wait, LONGEST_WAIT_MS);
    }
    this.#isSending = false;
  }

  #stored() {
    try {
      return JSON.parse(localStorage.getItem(this.#key)) ?? [];
    } catch {
      return [];
    }
  }

  #store() {
    const others = this.#stored().filter(({ id }) => !this.#ids.has(id));
    try {
      localStorage.setItem(this.#key, JSON.stringify([...others, ...this.#messages]));
    } catch {
      // A browser may refuse its storage; then the messages live as long as this page.
    }
  }
}
