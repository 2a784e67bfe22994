// Makes the figure of each `.story` follow the scroll: it shows the step of the last paragraph that the reader has reached.

import "./figure/figure.js";

/** Matches when the paragraphs are beside their figure. Keep it the same as in article.css. */
const SIDE_BY_SIDE = matchMedia("(min-width: 900px), (min-width: 640px) and (max-height: 600px)");

/**
 * @param {Element} story
 * @returns {IntersectionObserver}
 */
function follow(story) {
  const figure = /** @type {import("./figure/figure.js").ReplicariumFigure} */ (story.querySelector("replicarium-figure"));
  const paragraphs = [...story.querySelectorAll("[data-step]")];
  /** @type {Map<Element, boolean>} */
  const isReached = new Map();
  // The area extends far above the window, so a jump over several paragraphs is noticed too.
  const rootMargin = `1000000px 0px ${SIDE_BY_SIDE.matches ? "-45%" : "-18%"} 0px`;
  const observer = new IntersectionObserver((entries) => {
    entries.forEach((entry) => isReached.set(entry.target, entry.isIntersecting));
    const current = paragraphs.filter((paragraph) => isReached.get(paragraph)).at(-1) ?? paragraphs[0];
    if (!current.hasAttribute("aria-current")) {
      paragraphs.forEach((paragraph) => paragraph.removeAttribute("aria-current"));
      current.setAttribute("aria-current", "step");
      figure.step = Number(current.getAttribute("data-step"));
    }
  }, { root: document, rootMargin });
  paragraphs.forEach((paragraph) => observer.observe(paragraph));
  return observer;
}

const stories = [...document.querySelectorAll(".story")];
let observers = stories.map(follow);
SIDE_BY_SIDE.addEventListener("change", () => {
  observers.forEach((observer) => observer.disconnect());
  observers = stories.map(follow);
});
