// A page can't see which control of a shadow tree has the focus, so a deck of slides would react to its keys too.

/** The keys that each kind of control uses. The first matching selector decides. */
const CONTROL_KEYS = [
  { selector: "dialog, dialog *", keys: /./ },
  { selector: "input[type=range]", keys: /^(Arrow.*|Home|End)$/ },
  { selector: "button, a, summary, input[type=file]", keys: /^( |Enter)$/ },
  { selector: "input, select, textarea", keys: /^(.|Arrow.*|Home|End|Enter|Backspace|Delete)$/u },
];

/**
 * Stops the keys that the figure uses from bubbling to the page.
 *
 * @param {ShadowRoot} root
 * @returns {void}
 */
export function containKeys(root) {
  root.addEventListener("keydown", (event) => {
    const { key, ctrlKey, metaKey } = /** @type {KeyboardEvent} */ (event);
    const control = CONTROL_KEYS.find(({ selector }) => /** @type {Element} */ (event.target).matches(selector));
    if (event.defaultPrevented || (!ctrlKey && !metaKey && control?.keys.test(key))) {
      event.stopPropagation();
    }
  });
}
