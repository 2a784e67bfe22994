// Whether the reader can see a figure.

/** The share of a figure that must be in the window. */
const SMALLEST_SHARE = 0.3;
/** No event reports that an ancestor has become transparent, as a slide does when it fades. */
const POLL_MS = 250;

/**
 * @param {Element} element
 * @param {(isVisible: boolean) => void} changed
 * @returns {() => void} stops it
 */
export function followVisibility(element, changed) {
  let isInWindow = false;
  /** @type {boolean | undefined} */
  let wasVisible;
  /** @type {number | undefined} */
  let timer;
  const update = () => {
    const isVisible = isInWindow && (element.checkVisibility?.({ checkOpacity: true, checkVisibilityCSS: true }) ?? true);
    if (isVisible !== wasVisible) {
      wasVisible = isVisible;
      changed(isVisible);
    }
  };
  const observer = new IntersectionObserver((entries) => {
    isInWindow = entries[entries.length - 1].intersectionRatio >= SMALLEST_SHARE;
    clearInterval(timer);
    timer = isInWindow ? setInterval(update, POLL_MS) : undefined;
    update();
  }, { threshold: [0, SMALLEST_SHARE] });
  observer.observe(element);
  return () => {
    observer.disconnect();
    clearInterval(timer);
  };
}
