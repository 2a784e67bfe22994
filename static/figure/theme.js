// Makes a figure follow the colours of the page around it. The build puts this file into figure.js.

/** An author may set `--replicarium-` and each of these. */
const VARIABLES = "background text accent good warning bad file-1 file-2 file-3 file-4 file-5 file-6 font radius".split(" ");
/** Besides attributes, these can change the colours: a switch made of CSS alone, a fade, and a new style sheet. */
const STYLE_EVENTS = ["change", "transitionend", "load"];

/**
 * An element and those around it, as they are rendered.
 *
 * @param {Element} element
 * @returns {Element[]}
 */
function ancestry(element) {
  const parent = element.assignedSlot ?? (element.parentNode instanceof ShadowRoot ? element.parentNode.host : element.parentElement);
  return parent ? [element, ...ancestry(parent)] : [element];
}

/**
 * Red, green and blue from 0 to 255, and the opacity from 0 to 1.
 *
 * @param {string} colour as the browser computed it
 * @returns {number[]}
 */
function channels(colour) {
  if (colour.startsWith("rgb")) {
    return [...(colour.match(/[\d.]+/g) ?? []).map(Number), 1];
  }
  // A canvas converts from any other colour space.
  const context = new OffscreenCanvas(1, 1).getContext("2d");
  if (!context || !colour) {
    return [0, 0, 0, 0];
  }
  context.fillStyle = colour;
  context.fillRect(0, 0, 1, 1);
  const [red, green, blue, alpha] = context.getImageData(0, 0, 1, 1).data;
  return [red, green, blue, alpha / 255];
}

/**
 * @param {number[]} colour
 * @returns {boolean}
 */
function isDark([red, green, blue]) {
  return 0.299 * red + 0.587 * green + 0.114 * blue < 128;
}

/**
 * Whether the nearest background is dark. Where that is an image, or the browser's own for the page's `color-scheme`,
 * the colour of the text decides.
 *
 * @param {Element} host
 * @returns {boolean}
 */
function isOnDark(host) {
  for (const { backgroundColor, backgroundImage } of ancestry(host).map((element) => getComputedStyle(element))) {
    const colour = channels(backgroundColor);
    if (colour[3] > 0.5) {
      return isDark(colour);
    }
    if (backgroundImage !== "none") {
      break;
    }
  }
  return !isDark(channels(getComputedStyle(host).color));
}

/**
 * Keeps the class `on-dark` and the attribute `data-variables` of a figure's root up to date.
 *
 * @param {Element} host
 * @param {HTMLElement} root
 * @param {() => void} changed called when the canvas must be painted again
 * @returns {() => void} stops it
 */
export function followTheme(host, root, changed) {
  // The browser resolves the author's background in a property that has no effect on HTML.
  root.style.setProperty("flood-color", "var(--replicarium-background, transparent)");
  /** @type {string | undefined} */
  let known;
  const update = () => {
    const style = getComputedStyle(root);
    const values = VARIABLES.map((name) => style.getPropertyValue(`--replicarium-${name}`));
    const background = channels(style.getPropertyValue("flood-color"));
    const isDarkNow = background[3] > 0.5 ? isDark(background) : isOnDark(host);
    const state = [isDarkNow, style.color, ...values].join();
    if (state !== known) {
      known = state;
      root.classList.toggle("on-dark", isDarkNow);
      root.dataset.variables = VARIABLES.filter((_, index) => values[index]).join(" ");
      changed();
    }
  };
  const [observer, listeners] = [new MutationObserver(update), new AbortController()];
  const { signal } = listeners;
  ancestry(host).forEach((element) => observer.observe(element, { attributes: true }));
  observer.observe(document.head, { attributes: true, childList: true, characterData: true, subtree: true });
  STYLE_EVENTS.forEach((type) => document.addEventListener(type, update, { capture: true, signal }));
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", update, { signal });
  addEventListener("resize", update, { signal });
  update();
  return () => {
    observer.disconnect();
    listeners.abort();
  };
}
