// A browser drops the focus when its element is removed or disabled, and a screen reader then loses its place.

const CONTROLS = ":is(a[href], button, input, select, summary, [tabindex]):not(:disabled, [aria-disabled=true])";
/** Time for the page to move the focus itself. */
const GRACE_MS = 50;

/**
 * Moves a dropped focus to the control that took its element's place, or else to the nearest one.
 *
 * @param {Document | ShadowRoot} root
 * @param {string} [within] Only the focus inside an element that matches this selector is kept.
 * @returns {void}
 */
export function keepFocus(root, within = "*") {
  /** The focused element and its ancestors, innermost first. @type {HTMLElement[]} */
  let path = [];
  /** @type {Node[]} */
  let added = [];
  const isDropped = () => path.length > 0 && (!path[0].isConnected || path[0].matches(":disabled"));
  const restore = () => {
    const scopes = [...added.splice(0), ...path.slice(1)].filter((node) => node instanceof HTMLElement && node.isConnected);
    if (!isDropped() || !document.hasFocus() || (document.activeElement !== document.body && root.activeElement !== path[0])) {
      return;
    }
    for (const scope of /** @type {HTMLElement[]} */ (scopes)) {
      const all = /** @type {HTMLElement[]} */ ([scope, ...scope.querySelectorAll("*")]);
      const controls = all.filter((one) => one.matches(CONTROLS) && one.getClientRects().length > 0);
      const twin = controls.find((one) => one.dataset.testid && one.dataset.testid === path[0].dataset.testid);
      const next = twin ?? controls.find((one) => one.matches("button.next, a.next, .primary")) ?? controls[0];
      if (next) {
        return next.focus({ preventScroll: true });
      }
    }
  };
  const observer = new MutationObserver((records) => {
    if (isDropped()) {
      added = [...added, ...records.flatMap((record) => [...record.addedNodes])].slice(-20);
      setTimeout(restore, GRACE_MS);
    }
  });
  root.addEventListener("focusin", ({ target }) => {
    observer.disconnect();
    path = [];
    for (let element = target instanceof HTMLElement && target.closest(within) ? target : null; element; element = element.parentElement) {
      path.push(element);
      observer.observe(element, { childList: true, attributeFilter: ["disabled"] });
    }
  });
  root.addEventListener("focusout", () => {
    // The visitor has left on purpose if the element is still usable afterwards.
    setTimeout(() => {
      if (!isDropped() && root.activeElement !== path[0]) {
        path = [];
      }
    });
  });
}
