// The front page until its program has arrived. It plays the first update, and keeps the visitor's clicks for later.

import { draw, momentAt, write } from "./picture.js";

/** A frame never counts for more than this, so that a tab that slept doesn't leap. */
const LONGEST_FRAME_MS = 100;
/** The buttons that open a dialog. Only one of them can be carried out, and only as the last. */
const DIALOGS = ["write", "search", "share"];

/**
 * The program's control that stands for one of the placeholder.
 *
 * @type {(page: ParentNode, control: HTMLElement) => HTMLElement | null}
 */
const twinOf = (page, control) => page.querySelector(`[data-testid=${control.dataset.for}]`);

/**
 * Shows the placeholder in an element, until `handOver` is called with the program's page.
 *
 * @param {HTMLElement} host
 */
export function showPlaceholder(host) {
  const root = host.attachShadow({ mode: "open" });
  root.append(/** @type {HTMLTemplateElement} */ (host.querySelector("template")).content);
  host.dataset.theme = document.documentElement.dataset.theme;
  const isStill = matchMedia("(prefers-reduced-motion: reduce)").matches;
  const [play, picture] = [root.querySelector(".play"), /** @type {HTMLInputElement} */ (root.querySelector("[type=file]"))];
  /** @type {HTMLElement[]} */
  let clicks = [];
  let [ms, lastFrame, isPlaying, hasStopped] = [0, NaN, !isStill, false];

  const redraw = () => draw(root, momentAt(ms), isStill);
  /** @param {number} now */
  const onFrame = (now) => {
    if (isPlaying && !hasStopped && clicks.length === 0) {
      ms += Math.min(now - lastFrame || 0, LONGEST_FRAME_MS);
      redraw();
    }
    lastFrame = now;
    if (!hasStopped && !momentAt(ms).isLast) {
      requestAnimationFrame(onFrame);
    }
  };
  /** @param {HTMLElement} control */
  const keep = (control) => {
    const others = clicks.filter((one) => !DIALOGS.includes(String(one.dataset.for)));
    const isRepeated = others.includes(control) && control.dataset.for !== "add";
    clicks = isRepeated ? others : [...others, control];
    root.querySelectorAll("[data-for]").forEach((one) => one.classList.toggle("kept", clicks.some((click) => click === one)));
    const names = new Set(clicks.map((one) => (one.ariaLabel ?? one.textContent ?? "").toLowerCase().replace(/ s(\d)/, " S$1")));
    write(root.querySelector(".caption strong"), `Loading… Then: ${[...names].join(", ")}.`);
  };

  root.addEventListener("click", ({ target }) => {
    if (target === play) {
      isPlaying = !isPlaying;
      write(play, isPlaying ? "Pause" : "Play");
    } else if (target instanceof HTMLButtonElement) {
      keep(target);
    }
  });
  picture.addEventListener("change", () => keep(picture));
  host.addEventListener("dragover", (event) => event.preventDefault());
  host.addEventListener("drop", (event) => {
    event.preventDefault();
    picture.files = event.dataTransfer?.files ?? null;
    keep(picture);
  });
  write(play, isPlaying ? "Pause" : "Play");
  redraw();
  new ResizeObserver(() => host.isConnected && redraw()).observe(host);
  requestAnimationFrame(onFrame);

  return {
    /** Stops the picture, and returns the run's time in microseconds. */
    stop() {
      hasStopped = true;
      return momentAt(ms).micros;
    },

    /**
     * Makes way once the program has drawn its stage, and repeats the clicks there.
     *
     * @param {ShadowRoot} page
     * @returns {Promise<void>}
     */
    async handOver(page) {
      const nextFrame = () => new Promise(requestAnimationFrame);
      while (location.hash === "" && !page.querySelector(".server, [role=alert]")) {
        await nextFrame();
      }
      const focused = root.activeElement;
      host.remove();
      if (focused instanceof HTMLElement) {
        twinOf(page, focused)?.focus();
      }
      if (play instanceof HTMLElement && isPlaying === isStill) {
        twinOf(page, play)?.click();
      }
      for (const control of location.hash === "" ? clicks : []) {
        const twin = twinOf(page, control);
        if (twin instanceof HTMLInputElement) {
          twin.files = picture.files;
          twin.dispatchEvent(new Event("change", { bubbles: true }));
        } else {
          twin?.click();
        }
        await nextFrame();
      }
    },
  };
}
