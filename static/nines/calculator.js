// The calculator: its form, its answer, and the sampling that completes the answer.

import { button, element, table } from "./dom.js";
import { Form } from "./form.js";
import { designsTable, downtimeTable, lossView, sourcesView } from "./views.js";

const TABS = ["Chart", "Availability", "Table"];

export class Calculator {
  #model;
  #changed;
  #form;
  #fields;
  /** @type {Record<string, string>} */
  #inputs = {};
  /** None while an input is invalid. @type {import("./program.js").Answer | undefined} */
  #answer;
  /** Counts the calculations, so that one which is overtaken gives up. */
  #turn = 0;
  #view = "Chart";
  #lossSeed = 0;
  #sentence = element("p", { class: "sentence", role: "status", "data-testid": "sentence" });
  #goal = element("p", { class: "advice", role: "status", "data-testid": "goal" });
  #chart = element("div", { class: "chart" });
  #pane = element("div", { class: "pane", role: "group", tabindex: "0" });
  #anyLoss = element("p", { class: "aside", "data-testid": "any-loss" });
  #tabs = TABS.map((view) => button(view, () => this.#open(view)));
  #showLoss = button("", () => this.#open("Loss"), "next");
  #reset = button("Reset the inputs", () => this.#edit({}), "link");
  #result = element("div", { class: "result" }, this.#sentence, this.#goal, this.#pane, this.#anyLoss,
    element("div", { class: "actions" }, this.#showLoss, ...this.#tabs));
  #resizes = new ResizeObserver(() => this.#drawChart());

  /**
   * @param {import("./model.js").Model} model
   * @param {import("./program.js").Field[]} fields
   * @param {HTMLElement} root
   * @param {(inputs: Record<string, string>) => void} changed called when the reader has changed an input
   */
  constructor(model, fields, root, changed) {
    this.#model = model;
    this.#changed = changed;
    this.#fields = fields;
    this.#form = new Form(this.#fields, (name, value) => this.#set(name, value));
    const sources = button("Method and assumptions", () => this.#open("Sources"), "link");
    this.#form.node.append(element("div", { class: "links" }, sources, this.#reset));
    this.#chart.onclick = ({ target }) => {
      const design = target instanceof Element && target.closest(".design")?.getAttribute("data-design");
      if (design) {
        this.#set("redundancy", design);
      }
    };
    root.replaceChildren(this.#form.node, this.#result);
    this.#resizes.observe(this.#chart);
  }

  get names() {
    return this.#fields.map(({ name }) => name);
  }

  /** @param {Record<string, string>} inputs */
  async calculate(inputs) {
    const turn = ++this.#turn;
    const entries = Object.entries(inputs).filter(([name, value]) => !this.#fields.some((field) => field.name === name && field.default === value));
    this.#inputs = Object.fromEntries(entries);
    this.#reset.hidden = entries.length === 0;
    const unknown = entries.find(([name]) => !this.names.includes(name));
    if (unknown) {
      this.#refuse({ name: unknown[0].slice(0, 40), message: "there is no such input" });
      return;
    }
    this.#form.show(this.#inputs);
    this.#result.setAttribute("aria-busy", "true");
    try {
      const answer = await this.#model.ask("calculate", this.#inputs);
      if (turn === this.#turn) {
        this.#answer = answer;
        this.#result.removeAttribute("aria-busy");
        this.#render();
        await this.#sample(turn);
      }
    } catch (error) {
      if (turn === this.#turn) {
        this.#refuse(typeof error === "string" ? JSON.parse(error) : { name: "The calculator stopped", message: String(error) });
      }
    }
  }

  stop() {
    this.#turn += 1;
    this.#resizes.disconnect();
  }

  /**
   * @param {string} name
   * @param {string} value
   */
  #set(name, value) {
    if (this.#inputs[name] !== value) {
      const known = Object.entries(this.#inputs).filter(([other]) => this.names.includes(other));
      this.#edit({ ...Object.fromEntries(known), [name]: value });
    }
  }

  /** @param {Record<string, string>} inputs */
  #edit(inputs) {
    this.#view = this.#view === "Loss" ? "Chart" : this.#view;
    void this.calculate(inputs);
    this.#changed(this.#inputs);
  }

  /** @param {string} view */
  #open(view) {
    this.#view = view;
    this.#lossSeed += Number(view === "Loss");
    this.#render();
    this.#pane.scrollTop = 0;
    this.#result.scrollIntoView({ block: "nearest" });
    if (view === "Sources") {
      this.#pane.focus();
    }
  }

  /** @param {number} turn */
  async #sample(turn) {
    let answer;
    while (!answer) {
      answer = await this.#model.ask("sample");
      if (turn !== this.#turn) {
        return;
      }
    }
    this.#answer = answer;
    this.#showAnyLoss(answer);
    if (this.#view === "Table") {
      this.#render();
    }
  }

  /** @param {import("./program.js").Refusal} refusal */
  #refuse(refusal) {
    this.#answer = undefined;
    this.#form.show(this.#inputs, refusal);
    this.#result.removeAttribute("aria-busy");
    this.#result.dataset.view = "Problem";
    this.#say(`${this.#fields.find(({ name }) => name === refusal.name)?.label ?? refusal.name}: ${refusal.message}.`);
    this.#pane.replaceChildren();
  }

  /** @param {string} sentence its words up to the first colon are bold */
  #say(sentence) {
    const end = sentence.indexOf(":") + 1;
    if (this.#sentence.textContent !== sentence) {
      this.#sentence.replaceChildren(element("strong", {}, sentence.slice(0, end)), sentence.slice(end));
    }
  }

  #render() {
    const answer = this.#answer;
    if (!answer) {
      return;
    }
    const { cheapest } = answer;
    this.#result.dataset.view = this.#view;
    this.#say(this.#view === "Availability" ? answer.availability : answer.sentence);
    this.#goal.replaceChildren(answer.goal ?? "", cheapest ? button(`Use ${cheapest}`, () => this.#set("redundancy", cheapest), "link") : "");
    this.#showAnyLoss(answer);
    this.#showLoss.textContent = this.#view === "Loss" ? "Another loss" : "Show me a loss";
    this.#tabs.forEach((tab, index) => tab.setAttribute("aria-pressed", String(TABS[index] === this.#view)));
    this.#pane.setAttribute("aria-label", this.#view);
    this.#pane.replaceChildren(...this.#content(answer));
    void this.#drawChart();
  }

  /** @param {import("./program.js").Answer} answer */
  #showAnyLoss({ anyLoss }) {
    this.#anyLoss.textContent = `Chance that the cluster loses any file: ${anyLoss ?? "sampling…"}`;
    this.#anyLoss.setAttribute("aria-busy", String(anyLoss === null));
  }

  /**
   * @param {import("./program.js").Answer} answer
   * @returns {HTMLElement[]}
   */
  #content(answer) {
    switch (this.#view) {
      case "Loss":
        return [lossView(this.#model.ask("loss", this.#lossSeed))];
      case "Availability":
        return [
          element("p", {}, "Durability says whether a file still exists. Availability says whether you can read it right now."),
          downtimeTable(answer),
          ...answer.notes.map((note) => element("p", {}, note)),
          element("p", {}, button("Add the services in front of the storage", () => this.#form.focus("services"), "link")),
        ];
      case "Table":
        return [table("This design", [], answer.rows), ...answer.notes.map((note) => element("p", {}, note)), designsTable(answer)];
      case "Sources":
        return sourcesView(this.#fields, this.#inputs);
      default:
        return [this.#chart, element("div", { class: "unseen" }, designsTable(answer))];
    }
  }

  async #drawChart() {
    if (this.#answer && this.#chart.clientWidth > 0) {
      // The chart has only numbers and fixed words, none of the reader's text.
      this.#chart.innerHTML = await this.#model.ask("chart", this.#chart.clientWidth, this.#chart.clientHeight);
    }
  }
}
