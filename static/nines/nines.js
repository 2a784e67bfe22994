// Defines <replicarium-nines>, the durability calculator. The build puts the imported files into this one. See docs/tools/nines.md.

import { GLOBAL, unknownName } from "../figure/attributes.js";
import { followTheme } from "../figure/theme.js";
import { Calculator } from "./calculator.js";
import { unlessLeaving } from "../site/leaving.js";
import { panicMessage } from "../workshop/panic-message.js";
import { button, element } from "./dom.js";
import { Model } from "./model.js";
import { STYLES } from "./styles.js";

const NAME = "replicarium-nines";
const NOT_LOADED =
  "The calculator could not be loaded. Check the connection, and that the page's content security policy allows it.";

/** @returns {HTMLElement} */
const loading = () => element("p", { class: "status", role: "status" }, "Loading the calculator…");

// A server that renders pages may import this module, and has no elements.
export class ReplicariumNines extends (globalThis.HTMLElement ?? Object) {
  #root = element("div", { class: "root calculator", part: "frame" }, loading());
  /** @type {Calculator | undefined} */
  #calculator;
  /** @type {Model | undefined} */
  #model;
  /** What a script or the reader has chosen since the attributes last changed. @type {Record<string, string> | undefined} */
  #inputs;
  /** @type {(() => void) | undefined} */
  #stopFollowingTheme;
  #approach = new IntersectionObserver((entries) => entries.some((entry) => entry.isIntersecting) && void this.#start(), { rootMargin: "400px" });
  // Only the program knows the names of the inputs, so they can't be `observedAttributes`.
  #mutations = new MutationObserver((records) => {
    if (records.some(({ attributeName }) => this.#calculator?.names.includes(String(attributeName).replaceAll("-", "_")))) {
      this.inputs = this.#attributes();
    }
  });

  constructor() {
    super();
    const [shadow, sheet] = [this.attachShadow({ mode: "open" }), new CSSStyleSheet()];
    sheet.replaceSync(STYLES);
    shadow.adoptedStyleSheets = [sheet];
    shadow.append(this.#root);
  }

  connectedCallback() {
    this.#stopFollowingTheme = followTheme(this, this.#root, () => {});
    this.#approach.observe(this);
    this.#mutations.observe(this, { attributes: true });
  }

  disconnectedCallback() {
    this.#stopFollowingTheme?.();
    this.#approach.disconnect();
    this.#mutations.disconnect();
    this.#stop();
  }

  #stop() {
    this.#calculator?.stop();
    this.#model?.stop();
    this.#calculator = this.#model = undefined;
  }

  /** @returns {Record<string, string>} the inputs that are set, once the calculator has loaded */
  get inputs() {
    return { ...this.#inputs };
  }

  /** @param {Record<string, string | number>} inputs any other input returns to its default */
  set inputs(inputs) {
    this.#inputs = Object.fromEntries(Object.entries(inputs).map(([name, value]) => [name.replaceAll("-", "_"), String(value)]));
    void this.#calculator?.calculate(this.#inputs);
  }

  async #start() {
    this.#approach.disconnect();
    try {
      const model = (this.#model ??= new Model(() => this.#showPanic()));
      const fields = await model.ask("fields");
      if (model !== this.#model) {
        return;
      }
      this.#calculator = new Calculator(model, fields, this.#root, (inputs) => this.#onEdit(inputs));
      this.inputs = this.#inputs ?? this.#attributes();
    } catch (error) {
      await unlessLeaving();
      console.error(error);
      this.#model?.stop();
      this.#model = undefined;
      const retry = button("Try again", () => this.#restart());
      this.#root.replaceChildren(element("div", { class: "status" }, element("p", { role: "alert" }, NOT_LOADED), retry));
    }
  }

  #restart() {
    this.#root.replaceChildren(loading());
    void this.#start();
  }

  /** @param {Record<string, string>} inputs */
  #onEdit(inputs) {
    this.#inputs = inputs;
    this.dispatchEvent(new CustomEvent("replicarium-change", { detail: { inputs: this.inputs }, bubbles: true, composed: true }));
  }

  #showPanic() {
    this.#stop();
    const message = panicMessage("Reload the calculator with your inputs. If it stops again, start over with the default inputs.", {
      Reload: () => this.#restart(),
      "Start over": () => {
        this.#onEdit({});
        this.#restart();
      },
    });
    this.#root.replaceChildren(message);
  }

  /** @returns {Record<string, string>} */
  #attributes() {
    const known = this.#calculator?.names.map((name) => name.replaceAll("_", "-")) ?? [];
    const isKnown = (/** @type {Attr} */ { name }) => known.includes(name.replaceAll("_", "-"));
    for (const { name } of [...this.attributes].filter((attribute) => !isKnown(attribute))) {
      if (!/^(data|aria)-/.test(name) && !GLOBAL.test(name.replaceAll("-", ""))) {
        console.warn(unknownName("attribute", name, known), this);
      }
    }
    return Object.fromEntries([...this.attributes].filter(isKnown).map(({ name, value }) => [name, value]));
  }
}

if (globalThis.customElements && !customElements.get(NAME)) {
  customElements.define(NAME, ReplicariumNines);
}
