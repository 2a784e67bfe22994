// The front page until its program has arrived. It shows the cluster, and keeps the visitor's clicks for later.

/** Whether the tab has kept a run, which the placeholder can't show. */
export function hasSavedRun() {
  try {
    return ["replicarium-free-play", "replicarium-free-play-overflow"].some((key) => sessionStorage.getItem(key) !== null);
  } catch {
    return false;
  }
}

/**
 * The program's control that stands for one of the placeholder.
 *
 * @type {(page: ParentNode, control: HTMLElement) => HTMLElement | null}
 */
const twinOf = (page, control) => page.querySelector(`[data-testid="${control.dataset.for}"]`);

/**
 * Shows the placeholder in an element, until `handOver` is called with the program's page.
 *
 * @param {HTMLElement} host
 */
export function showPlaceholder(host) {
  const root = host.attachShadow({ mode: "open" });
  root.append(/** @type {HTMLTemplateElement} */ (host.querySelector("template")).content);
  host.dataset.theme = document.documentElement.dataset.theme;
  /** The files that were dropped on the page. @type {DataTransfer} */
  const dropped = new DataTransfer();
  /** @type {HTMLElement[]} */
  let clicks = [];

  const announce = () => {
    const names = new Set(clicks.map((one) => (one.ariaLabel ?? one.textContent ?? "").trim().toLowerCase().replace(/ s(\d)/, " S$1")));
    const prompt = root.querySelector(".caption strong");
    prompt?.setAttribute("aria-live", "polite");
    prompt?.replaceChildren(`Loading… Then: ${[...names, ...(dropped.files.length > 0 ? ["add a file"] : [])].join(", ")}.`);
  };

  /** @param {HTMLElement} control */
  const keep = (control) => {
    // Only one dialog can open, and only as the last click.
    const others = clicks.filter((one) => !one.hasAttribute("aria-haspopup"));
    const isRepeated = others.includes(control) && !control.matches(".table-add, .table-count *");
    clicks = isRepeated ? others : [...others, control];
    root.querySelectorAll("[data-for]").forEach((one) => one.classList.toggle("kept", clicks.some((click) => click === one)));
    announce();
  };

  root.addEventListener("click", ({ target }) => {
    const button = target instanceof Element ? target.closest("button") : null;
    if (button) {
      keep(button);
    }
  });
  host.addEventListener("dragover", (event) => event.preventDefault());
  host.addEventListener("drop", (event) => {
    event.preventDefault();
    [...(event.dataTransfer?.files ?? [])].forEach((file) => dropped.items.add(file));
    announce();
  });

  return {
    /**
     * Makes way once the program has drawn its stage, and repeats the clicks there.
     *
     * @param {ShadowRoot} page
     * @returns {Promise<void>}
     */
    async handOver(page) {
      const nextFrame = () => new Promise(requestAnimationFrame);
      while (location.hash === "" && !page.querySelector(".table, [role=alert]")) {
        await nextFrame();
      }
      const focused = root.activeElement;
      host.remove();
      if (focused instanceof HTMLElement) {
        twinOf(page, focused)?.focus();
      }
      if (location.hash !== "") {
        return;
      }
      if (dropped.files.length > 0) {
        page.querySelector(".table")?.dispatchEvent(new DragEvent("drop", { dataTransfer: dropped, bubbles: true, composed: true, cancelable: true }));
      }
      for (const control of clicks) {
        twinOf(page, control)?.click();
        await nextFrame();
      }
    },
  };
}
