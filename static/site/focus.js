// A browser drops the focus when its element is removed or disabled, and a screen reader then loses its place.

const CONTROLS = ":is(a[href], button, input, select, summary, [tabindex]):not(:disabled, [aria-disabled=true])";
/** Time for the page to move the focus itself. */
const GRACE_MS = 50;

/**
 * Moves a dropped focus to a control nearby: the same one drawn anew, the suggested one, or the first.
 *
 * @param {Document | ShadowRoot} root
 * @param {string} [within] Only the focus inside an element that matches this selector is kept.
 * @returns {void}
 */
export function keepFocus(root, within = "*") {
  /** The focused element and its ancestors, innermost first. @type {HTMLElement[]} */
  let path = [];
  const isDropped = () => path.length > 0 && (!path[0].isConnected || path[0].matches(":disabled"));
  const restore = () => {
    const isElsewhere = document.activeElement !== document.body && !path[0]?.matches(":focus");
    if (!isDropped() || isElsewhere || !document.hasFocus()) {
      return;
    }
    for (const scope of path.filter((element) => element.isConnected)) {
      const controls = /** @type {HTMLElement[]} */ ([...scope.querySelectorAll(CONTROLS)]).filter((one) => one.getClientRects().length > 0);
      const twin = controls.find((one) => one.dataset.testid && one.dataset.testid === path[0].dataset.testid);
      // A second press of Enter must not kill a server or skip the guide, and a glossary term would open its definition.
      const safe = controls.filter((one) => !one.closest(".server, .table-server, .guide, .term, .term-word"));
      const next = twin ?? safe.find((one) => one.matches(".next")) ?? safe[0];
      if (next) {
        return next.focus({ preventScroll: true });
      }
    }
  };
  const observer = new MutationObserver(() => isDropped() && setTimeout(restore, GRACE_MS));
  /** @param {Event} event */
  const follow = (event) => {
    const elements = event.composedPath().filter((one) => one instanceof HTMLElement);
    const inside = /** @type {HTMLElement[]} */ (elements).filter((one) => !(root instanceof ShadowRoot && one.getRootNode() !== root));
    path = inside.some((one) => one.matches(within)) ? inside : [];
    observer.disconnect();
    path.forEach((one) => observer.observe(one, { childList: true, attributeFilter: ["disabled"] }));
    // A move within a shadow tree is not reported outside of it.
    path[0]?.getRootNode().addEventListener("focusin", follow);
  };
  root.addEventListener("focusin", follow);
  root.addEventListener("focusout", () => {
    // The visitor has left on purpose if the element is still usable afterwards.
    setTimeout(() => {
      if (!isDropped() && !path[0]?.matches(":focus")) {
        path = [];
      }
    });
  });
}
