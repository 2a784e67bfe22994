// Builds the page's elements. Users' text only ever becomes text nodes.

/** @type {(id: string) => HTMLElement} */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * @param {string} tag
 * @param {object} properties
 * @param {...(Node | string)} children
 * @returns {HTMLElement}
 */
export function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** @type {(text: string) => (Node | string)[]} */
export const withCode = (text) => text.split("`").map((part, index) => (index % 2 ? element("code", {}, part) : part));

/**
 * A row in a list of checks.
 *
 * @param {{ title: string, passed?: boolean, points?: string, details?: string[], buttons?: Record<string, () => void> }} check
 * @returns {HTMLElement}
 */
export function checkRow({ title, passed, points = "", details = [], buttons = {} }) {
  const [className, sign, ariaLabel] =
    passed === undefined ? ["open", "○", "Not tried:"] : passed ? ["passed", "✓", "Passes:"] : ["failed", "✕", "Fails:"];
  const actions = Object.entries(buttons).map(([label, onclick]) => element("button", { type: "button", onclick }, label));
  const lines = details.filter(Boolean).map((text) => element("p", {}, ...withCode(text)));
  return element("li", { className }, element("span", { role: "img", ariaLabel }, sign), element("b", {}, title), ...actions, element("small", {}, points), ...lines);
}
