// Defines <replicarium-figure>. All figures of a page share one download of the simulator. See docs/demos/figure.md.

import { keepFocus } from "../site/focus.js";
import { unlessLeaving } from "../site/leaving.js";
import { allowTranslation } from "../site/translation.js";
import { addTypeface } from "../site/typeface.js";
import { listenForFiles } from "../workshop/copy-dialog.js";
import { fetchUnlessStalled, unlessStalled } from "../workshop/download.js";
import { handleForms } from "../workshop/forms.js";
import { interpretOnDemand } from "../workshop/on-demand.js";
import { panicMessage } from "../workshop/panic-message.js";
import { GLOBAL, cssHeight, unknownName } from "./attributes.js";
import { containKeys } from "./keys.js";
import { findOwnSite } from "./own-site.js";
import { followTheme } from "./theme.js";
import { followVisibility } from "./visibility.js";

/** @typedef {typeof import("./program.js")} Program */

const NAME = "replicarium-figure";
const ATTRIBUTES = ["scenario", "link", "variation", "seed", "step", "buttons", "caption", "history", "table", "autoplay", "loop", "theme", "site", "height"];
/** The names of the details of each event. @type {Record<string, string[]>} */
const DETAILS = { caption: ["text", "topic"], action: ["action", "server"], step: ["step", "steps", "text"] };
const NOT_LOADED =
  "The simulator could not be loaded. Check the connection, and that the page's content security policy allows it.";
const STOPPED = "The simulator stopped because of a bug. Reload the page to start it again.";
const STYLES = `
  :host { display: block; box-sizing: border-box; height: 450px; contain: content }
  :host([hidden]) { display: none }
  .status {
    box-sizing: border-box; display: grid; place-content: center; height: 100%; margin: 0; padding: 24px; overflow: auto;
    font: 15px/1.45 system-ui, sans-serif; white-space: pre-wrap; overflow-wrap: anywhere; border: 1px solid #8886; border-radius: 12px;
  }
  .status[role="alert"] { border: 2px dashed #d1453b }
  .status progress { width: 100%; margin-top: 12px }
  .status button { justify-self: start; margin-top: 12px; padding: 8px 16px; font: inherit }`;

/** @type {Promise<Program> | undefined} */
let loading;
/** @type {Promise<string | undefined> | undefined} */
let ownSite;
/** @type {CSSStyleSheet | undefined} */
let sheet;
let hasStopped = false;
const panics = new EventTarget();

/** @returns {Promise<Program>} */
async function download() {
  addTypeface();
  listenForFiles();
  interpretOnDemand(() => import("../workshop/interpreter.js"));
  const wasm = fetchUnlessStalled(new URL("./program_bg.wasm", import.meta.url));
  const [program, response] = await Promise.all([unlessStalled(import("./program.js")), wasm]);
  await program.default({ module_or_path: response });
  program.onPanic(() => {
    hasStopped = true;
    panics.dispatchEvent(new Event("panic"));
  });
  return program;
}

/** @returns {Promise<unknown>} settles when the element's children have been parsed */
function parsed() {
  return new Promise((resolve) =>
    document.readyState === "loading" ? document.addEventListener("DOMContentLoaded", resolve) : resolve(undefined),
  );
}

// A server that renders pages may import this module, and has no elements.
export class ReplicariumFigure extends (globalThis.HTMLElement ?? Object) {
  static observedAttributes = ATTRIBUTES;

  /** @type {import("./program.js").Figure | undefined} */
  #figure;
  /** Counts the starts, so that one which is overtaken gives up. */
  #start = 0;
  #isVisible = false;
  /** What `play` or `pause` asked for before the figure was there. @type {boolean | undefined} */
  #isPlaying;
  /** The step that the story is at, or is moving to. @type {number | undefined} */
  #step;
  /**
   * React sets the property `step` in place of the attribute, first before it inserts the element. Such a step outlasts a
   * restart, as the attribute does.
   *
   * @type {number | undefined}
   */
  #declaredStep;
  /** How many steps the story has, once it has begun. */
  #steps = 0;
  /** The moves through the story that were asked for before the figure was there. @type {(number | boolean)[]} */
  #moves = [];
  /** The unknown attributes that have had their warning. @type {Set<string>} */
  #warned = new Set();
  /** Holds the attribute `height`. The page's own CSS overrides it, as it does for an image. */
  #heightSheet = new CSSStyleSheet();
  /** @type {(() => void) | undefined} */
  #stopFollowingTheme;
  /** @type {(() => void) | undefined} */
  #stopFollowingVisibility;
  #shadow = this.attachShadow({ mode: "open" });
  /** The scenario inside the element when the figure last started. @type {string | undefined} */
  #startedText;
  #textObserver = new MutationObserver(() => {
    const text = this.#text();
    if (text !== undefined && text !== this.#startedText) {
      void this.#show();
    }
  });
  #onPanic = () => {
    this.#figure = undefined;
    this.#stop();
    const advice = "The figure starts again when you reload the page.";
    this.#shadow.replaceChildren(panicMessage(advice, { "Reload the page": () => location.reload() }));
    this.#emit("error", { message: STOPPED });
    // The site's own pages answer this with their own buttons.
    this.#emit("panic", {});
  };

  constructor() {
    super();
    if (!sheet) {
      sheet = new CSSStyleSheet();
      sheet.replaceSync(STYLES);
    }
    this.#shadow.adoptedStyleSheets = [sheet, this.#heightSheet];
    keepFocus(this.#shadow);
    containKeys(this.#shadow);
  }

  connectedCallback() {
    this.#stopFollowingVisibility = followVisibility(this, (isVisible) => {
      this.#isVisible = isVisible;
      this.#figure?.setVisible(isVisible);
    });
    this.#textObserver.observe(this, { childList: true, characterData: true, subtree: true });
    panics.addEventListener("panic", this.#onPanic);
    void this.#show();
  }

  disconnectedCallback() {
    this.#stopFollowingVisibility?.();
    this.#textObserver.disconnect();
    panics.removeEventListener("panic", this.#onPanic);
    this.#stop();
  }

  /**
   * @param {string} name
   * @param {string | null} before
   * @param {string | null} after
   */
  attributeChangedCallback(name, before, after) {
    const isResized = name === "height" && this.#applyHeight() && this.#figure;
    if (name === "step" && this.#figure && /^\s*[1-9]\d{0,8}\s*$/.test(after ?? "")) {
      this.step = Number(after);
    } else if (this.isConnected && before !== after && !isResized) {
      void this.#show();
    }
  }

  /** @returns {boolean | undefined} the attribute, if it is set */
  get autoplay() {
    return this.hasAttribute("autoplay") ? this.getAttribute("autoplay")?.trim() !== "false" : undefined;
  }

  /**
   * Without this property, React would remove the attribute for `autoplay={false}`.
   *
   * @param {boolean | string | null | undefined} value
   */
  set autoplay(value) {
    if (value === undefined || value === null) {
      this.removeAttribute("autoplay");
    } else {
      this.setAttribute("autoplay", String(value));
    }
  }

  play() {
    this.#setPlaying(true);
  }

  pause() {
    this.#setPlaying(false);
  }

  /** @returns {number | undefined} the step that the story is at or is moving to, counted from 1 */
  get step() {
    return this.#step;
  }

  /** @param {number | undefined} number */
  set step(number) {
    if (number === undefined || number === null) {
      this.#declaredStep = undefined;
      return;
    }
    if (!Number.isInteger(Number(number)) || Number(number) < 1) {
      throw new RangeError(`The step is ${number}, but it must be a whole number from 1.`);
    }
    const step = Math.min(Number(number), 2 ** 31);
    if (!this.isConnected || this.#declaredStep !== undefined) {
      this.#declaredStep = step;
    }
    this.#move(step);
  }

  next() {
    this.#move(true);
  }

  back() {
    this.#move(false);
  }

  replay() {
    this.#figure?.replay();
  }

  /** @returns {string | undefined} the link to the run as it is now, once the figure is ready */
  currentLink() {
    return this.#figure?.link();
  }

  /** @returns {[server: string, state: string | null | undefined][]} each server's state now; none while it is down */
  serverStates() {
    return this.#figure?.states() ?? [];
  }

  /** @returns {Promise<Blob>} the caption and the cluster as they are now */
  toSVG() {
    return this.#picture("svg");
  }

  /** @returns {Promise<Blob>} the same picture, with two pixels for each one on the page */
  toPNG() {
    return this.#picture("png");
  }

  /**
   * @param {"svg" | "png"} format
   * @returns {Promise<Blob>}
   */
  async #picture(format) {
    // The figure first draws what it has just been told, and its cards arrive where they are going.
    await new Promise((resolve) => setTimeout(resolve));
    if (!this.#figure) {
      throw new Error("The figure has no picture yet. Wait for its replicarium-ready event.");
    }
    this.#shadow.getAnimations().forEach((animation) => animation instanceof CSSTransition && animation.finish());
    return this.#figure.picture(format);
  }

  /** @returns {boolean} whether the attribute `height` is valid or absent */
  #applyHeight() {
    const value = this.getAttribute("height");
    const height = value === null ? undefined : cssHeight(value);
    this.#heightSheet.replaceSync(height ? `:host { height: ${height} }` : "");
    return value === null || height !== undefined;
  }

  /** @param {boolean} isPlaying */
  #setPlaying(isPlaying) {
    this.#isPlaying = this.#figure ? undefined : isPlaying;
    this.#figure?.setPlaying(isPlaying);
  }

  /** @param {number | boolean} to a step, or whether to go forward */
  #move(to) {
    if (!this.#figure) {
      this.#moves.push(to);
      return;
    }
    // The simulator answers later, and a script may read the step at once.
    if (this.#step !== undefined) {
      const wanted = typeof to === "number" ? to : this.#step + (to ? 1 : -1);
      this.#step = Math.max(1, Math.min(wanted, this.#steps));
    }
    if (typeof to === "number") {
      this.#figure.goToStep(to);
    } else {
      this.#figure.moveStep(to);
    }
  }

  #stop() {
    this.#step = undefined;
    this.#start += 1;
    this.#stopFollowingTheme?.();
    this.#figure?.unmount();
    this.#figure = undefined;
  }

  async #show() {
    this.#stop();
    const start = this.#start;
    this.#startedText = this.#text();
    this.#say("Loading the simulator…", "status");
    this.#shadow.querySelector("[role=status]")?.append(Object.assign(document.createElement("progress"), { ariaLabel: "Loading" }));
    const needsSite = !this.hasAttribute("site") && /\bopen\b/.test(this.getAttribute("buttons") ?? "open");
    const findingSite = needsSite ? (ownSite ??= findOwnSite(import.meta.url)) : undefined;
    const program = await (loading ??= download()).catch((error) => {
      loading = undefined;
      void unlessLeaving().then(() => console.error(error));
    });
    const isLoaded = program && (hasStopped || (await program.loadFigure(this.getAttribute("scenario"), this.hasAttribute("link"))));
    const site = await findingSite;
    await (isLoaded ? parsed() : unlessLeaving());
    if (start !== this.#start) {
      return;
    }
    if (!isLoaded) {
      this.#fail(NOT_LOADED);
      const retry = Object.assign(document.createElement("button"), { textContent: "Try again", onclick: () => this.#show() });
      this.#shadow.querySelector("[role=alert]")?.append(retry);
      return;
    }
    if (hasStopped) {
      this.#onPanic();
      return;
    }
    if (!this.#applyHeight()) {
      this.#fail(`The attribute height is “${this.getAttribute("height")}”, but it must be a number of pixels or a CSS length such as 30em.`);
      return;
    }
    const root = Object.assign(document.createElement("div"), { className: "root" });
    this.#shadow.replaceChildren(root);
    allowTranslation(root);
    handleForms(root);
    this.#stopFollowingTheme = followTheme(this, root, () => this.#figure?.restyle());
    try {
      // Listeners run after the simulator has returned, so they may call it.
      this.#figure = new program.Figure(root, this.#attributes(site), this.#text(), (type, ...details) => {
        if (type === "step") {
          [this.#step, this.#steps] = details.map(Number);
        }
        queueMicrotask(() => start === this.#start && this.#notify(type, details));
      });
      this.#figure.setVisible(this.#isVisible);
      if (this.#declaredStep !== undefined && this.#moves.length === 0) {
        this.#move(this.#declaredStep);
      }
      this.#moves.splice(0).forEach((to) => this.#move(to));
      if (this.#isPlaying !== undefined) {
        this.#setPlaying(this.#isPlaying);
      }
    } catch (error) {
      if (typeof error === "string") {
        this.#fail(error);
      } else if (!hasStopped) {
        this.#onPanic();
      }
    }
  }

  /** @returns {string | undefined} the scenario inside the element */
  #text() {
    return this.querySelector('script[type="application/toml"]')?.textContent ?? undefined;
  }

  /**
   * @param {string | undefined} site the default of the attribute `site`
   * @returns {[string, string][]}
   */
  #attributes(site) {
    const own = [...this.attributes].filter(({ name }) => !GLOBAL.test(name));
    for (const { name } of own.filter(({ name }) => !ATTRIBUTES.includes(name) && !this.#warned.has(name))) {
      this.#warned.add(name);
      console.warn(unknownName("attribute", name, ATTRIBUTES), this);
    }
    return Object.entries({ ...(site && { site }), ...Object.fromEntries(own.map(({ name, value }) => [name, value])) });
  }

  /**
   * @param {string} type
   * @param {unknown[]} details
   */
  #notify(type, details) {
    if (type === "error") {
      this.#fail(String(details[0]));
    } else {
      this.#emit(type, Object.fromEntries((DETAILS[type] ?? []).map((name, index) => [name, details[index]])));
    }
  }

  /** @param {string} message */
  #fail(message) {
    this.#stop();
    this.#say(`This Replicarium figure can't be shown.\n${message}`, "alert");
    this.#emit("error", { message });
  }

  /**
   * @param {string} text
   * @param {string} role
   */
  #say(text, role) {
    const line = Object.assign(document.createElement("p"), { className: "status", textContent: text });
    line.setAttribute("role", role);
    this.#shadow.replaceChildren(line);
  }

  /**
   * @param {string} type
   * @param {object} detail
   */
  #emit(type, detail) {
    this.dispatchEvent(new CustomEvent(`replicarium-${type}`, { detail, bubbles: true, composed: true }));
  }
}

/** A demo's steps as pictures. Only the Share dialog uses it, through `frame.js`. */
class Handout extends (globalThis.HTMLElement ?? Object) {
  async connectedCallback() {
    const root = Object.assign(document.createElement("div"), { className: "root" });
    const status = Object.assign(document.createElement("p"), { textContent: "Loading…", role: "status" });
    this.attachShadow({ mode: "open" }).append(status, root);
    const program = await (loading ??= download()).catch(() => undefined);
    const link = this.getAttribute("link") ?? "";
    if (await program?.mountHandout(root, link, this.hasAttribute("table"), this.hasAttribute("dark"))) {
      status.remove();
    } else {
      status.textContent = NOT_LOADED;
    }
  }
}

if (globalThis.customElements && !customElements.get(NAME)) {
  customElements.define(NAME, ReplicariumFigure);
  customElements.define("replicarium-handout", Handout);
}
