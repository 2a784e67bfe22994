// Whether the student has stayed with this tab. One who was away may have worked on another computer since.

export const IDLE_LIMIT_MS = 15 * 60_000;
/** Browsers run the timers of a hidden tab once a minute. A longer gap shows that the tab or the computer has slept. */
const SLEEP_LIMIT_MS = 3 * 60_000;

export class Presence {
  #lastActivity = Date.now();
  #lastCheck = Date.now();
  #hasLapsed = false;

  /**
   * Whether the student has been here all along. Call it every second, since the browser soon forgets a click or a key.
   * @returns {boolean}
   */
  check() {
    const now = Date.now();
    this.#hasLapsed ||= now - this.#lastActivity > IDLE_LIMIT_MS || now - this.#lastCheck > SLEEP_LIMIT_MS;
    this.#lastCheck = now;
    // Unlike an event, this also shows input in the frames below, such as the workshop's editor.
    if (navigator.userActivation?.isActive) {
      this.#lastActivity = now;
    }
    return !this.#hasLapsed;
  }

  /** Notes that the student is at work. That doesn't make up for an earlier absence. */
  renew() {
    this.check();
    this.#lastActivity = Date.now();
  }
}
