// The page until its program has arrived. It shows a recorded picture, and keeps the visitor's clicks for later.

/** The label of one of these names a thing instead of an action. */
const DETAIL_OPENERS = ".table-name, .table-cell:not(.is-free), .term, .guide-step";
const DIALOG_OPENERS = `${DETAIL_OPENERS}, [aria-haspopup], .toolbar button`;
/** Each click on one of these counts. */
const REPEATABLE = ".table-add, .table-count button";
const SCROLLING = [".player", ".table"];
/** Not every phone counts taps. `crates/player/src/player/clicks.rs` has the same limit. */
const DOUBLE_TAP_MS = 400;

/** Whether the tab has kept anything for this address, such as a run or a skipped guide. No recorded picture shows that. */
function hasSavedRun() {
  try {
    const prefix = `replicarium-free-play${location.hash}`;
    return Object.keys(sessionStorage).some((key) => key === prefix || key.startsWith(`${prefix}-`));
  } catch {
    return false;
  }
}

/**
 * The control in a picture, or in the program's page, that stands for a recorded one.
 *
 * @type {(page: ParentNode, control: HTMLElement) => HTMLElement | null}
 */
const twinOf = (page, { dataset }) => page.querySelector(["data-for", "data-testid", "popovertarget"].map((name) => `[${name}="${dataset.for}"]`).join());

/** @type {(control: HTMLElement) => string} */
const labelOf = (control) => (control.getAttribute("aria-label") ?? control.textContent ?? "").trim();

/** @type {(control: HTMLElement) => string} */
const actionOf = (control) => (control.matches(DETAIL_OPENERS) ? "show the details" : labelOf(control).replace(/^./, (letter) => letter.toLowerCase()));

/**
 * Notes the focus and the scroll positions in a picture.
 *
 * @param {ShadowRoot} picture
 * @returns {(page: ShadowRoot) => void} a function that restores them in the picture's successor
 */
function notePlace(picture) {
  const focused = picture.activeElement;
  const offsets = SCROLLING.map((selector) => ({ selector, top: picture.querySelector(selector)?.scrollTop }));
  return (page) => {
    offsets.forEach(({ selector, top }) => page.querySelector(selector)?.scrollTo({ top }));
    if (focused instanceof HTMLElement) {
      (twinOf(page, focused) ?? /** @type {HTMLElement | null} */ (page.querySelector(".caption")))?.focus({ preventScroll: true });
    }
  };
}

/**
 * Waits until the program has drawn an element, or has reported a failure.
 *
 * @param {ShadowRoot} page
 * @param {string} selector
 * @returns {Promise<void>}
 */
function untilDrawn(page, selector) {
  return new Promise((resolve) => {
    const observer = new MutationObserver(check);
    function check() {
      if (page.querySelector(`${selector}, [role=alert]`)) {
        observer.disconnect();
        resolve();
      }
    }
    observer.observe(page, { subtree: true, childList: true });
    check();
  });
}

/**
 * Shows the picture of this address in an element, until `handOver` is called with the program's page.
 * Returns nothing if no picture is right for this visit.
 *
 * @param {HTMLElement} host
 */
export function showPlaceholder(host) {
  const pictures = [...host.querySelectorAll("template")].filter(({ dataset }) => dataset.fragment === location.hash);
  if (pictures.length === 0 || hasSavedRun()) {
    return undefined;
  }
  const root = host.attachShadow({ mode: "open" });
  root.append(/** @type {HTMLTemplateElement} */ (host.querySelector("#placeholder-frame")).content);
  host.dataset.theme = document.documentElement.dataset.theme;
  const frame = /** @type {HTMLElement} */ (root.querySelector(".root"));
  /** It outlasts each picture, because a screen reader ignores a live region that has just appeared. */
  const liveRegion = /** @type {HTMLElement} */ (root.querySelector("[aria-live]"));
  let [picture] = pictures;
  /** The click whose result is shown. @type {{ control: HTMLElement, atMs: number } | undefined} */
  let kill;
  /** The files that were dropped on the page. @type {DataTransfer} */
  const dropped = new DataTransfer();
  /** The recorded controls whose clicks wait for the program. @type {HTMLElement[]} */
  let clicks = [];
  /** @type {ShadowRoot | undefined} */
  let coveredPage;

  const draw = () => {
    const restorePlace = notePlace(root);
    frame.replaceChildren(picture.content.cloneNode(true));
    const announcement = frame.querySelector("[data-for=announcement]");
    announcement?.remove();
    liveRegion.textContent = announcement?.textContent ?? "";
    restorePlace(root);
  };

  const confirmActions = () => {
    const names = new Set(clicks.map(actionOf));
    liveRegion.textContent = `Loading… Then: ${[...names, ...(dropped.files.length > 0 ? ["add a file"] : [])].join(", ")}.`;
    root.querySelector("[data-for=suggestion]")?.replaceChildren(liveRegion.textContent);
    root.querySelectorAll(".kept").forEach((control) => control.classList.remove("kept"));
    clicks.forEach((control) => twinOf(root, control)?.classList.add("kept"));
  };

  /**
   * @param {HTMLElement} control
   * @param {MouseEvent} event
   */
  const press = (control, { detail, timeStamp }) => {
    // The second click of a double click must not reach the button that has replaced Kill. A key's click has no count.
    if (kill && kill.control.dataset.for === control.dataset.for && (detail > 1 || (detail === 1 && timeStamp - kill.atMs < DOUBLE_TAP_MS))) {
      return;
    }
    // Only one dialog can open, and only as the last click.
    clicks = clicks.filter((one) => !one.matches(DIALOG_OPENERS));
    // After any other action, the kill would have another result.
    const isFirstAction = !kill && clicks.length === 0 && dropped.files.length === 0;
    const answer = pictures.find(({ dataset }) => dataset.after === control.dataset.for);
    if (isFirstAction && answer) {
      kill = { control, atMs: timeStamp };
      picture = answer;
      return draw();
    }
    if (!clicks.includes(control) || control.matches(REPEATABLE)) {
      clicks.push(control);
    }
    confirmActions();
  };

  const remove = () => {
    host.remove();
    coveredPage?.host.removeAttribute("inert");
  };

  frame.addEventListener("click", (event) => {
    const button = event.target instanceof Element ? event.target.closest("button") : null;
    const control = button && twinOf(picture.content, button);
    if (control && !control.matches("[aria-disabled=true]")) {
      press(control, event);
    }
  });
  host.addEventListener("dragover", (event) => event.preventDefault());
  host.addEventListener("drop", (event) => {
    event.preventDefault();
    for (const file of Array.from(event.dataTransfer?.files ?? [])) {
      dropped.items.add(file);
      confirmActions();
    }
  });
  // An announcement names this key for the next step.
  addEventListener("keydown", (event) => {
    if (host.isConnected && event.altKey && event.code === "KeyN") {
      /** @type {HTMLElement | null} */ (root.querySelector("[aria-keyshortcuts='Alt+N']"))?.click();
    }
  });
  addEventListener("hashchange", remove, { once: true });
  draw();

  return {
    /**
     * Makes way once the program shows the same picture, and repeats the remaining clicks there.
     *
     * @param {ShadowRoot} page
     * @returns {Promise<void>}
     */
    async handOver(page) {
      coveredPage = page;
      // A screen reader must neither find two pages nor hear the kill again.
      page.host.toggleAttribute("inert", host.isConnected);
      await untilDrawn(page, ".table");
      if (host.isConnected && kill) {
        twinOf(page, kill.control)?.click();
        await untilDrawn(page, ".table-server.is-killed");
        page.getAnimations().forEach((animation) => animation.cancel());
      }
      if (!host.isConnected) {
        return;
      }
      const restorePlace = notePlace(root);
      remove();
      restorePlace(page);
      if (dropped.files.length > 0) {
        page.querySelector(".table")?.dispatchEvent(new DragEvent("drop", { dataTransfer: dropped, bubbles: true, composed: true, cancelable: true }));
      }
      for (const control of clicks) {
        const twin = twinOf(page, control);
        // An earlier click may have given this button another meaning.
        if (twin && (control.matches(DIALOG_OPENERS) || labelOf(twin) === labelOf(control))) {
          twin.click();
          await new Promise(requestAnimationFrame);
        }
      }
    },
  };
}
