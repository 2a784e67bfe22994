// Names the page while its program is being downloaded.

/** @type {[route: RegExp, heading: string][]} */
const HEADINGS = [
  [/^#\/website$/, "Keep a website up. See what its visitors get."],
  [/^#\/data-centre$/, "Survive a data centre. See what its visitors get."],
  [/^#\/examples?\b/, "Examples"],
  [/^#\/database\b/, "What would my database lose?"],
  [/^#\/view\//, "A shared run"],
];

/**
 * @param {HTMLElement} card the progress card of the simple view
 * @returns {void}
 */
export function showHeading(card) {
  const heading = HEADINGS.find(([route]) => route.test(location.hash))?.[1];
  card.querySelector("h1")?.remove();
  if (heading) {
    card.prepend(Object.assign(document.createElement("h1"), { textContent: heading }));
  }
}

/**
 * Renames the lab's empty page if the address leads to a course, as `crates/lab/src/shell.rs` does.
 *
 * @returns {void}
 */
export function showCourseHeading() {
  const isCourse = location.hash ? /^#\/course\b/.test(location.hash) : new URLSearchParams(location.search).has("course");
  if (isCourse) {
    document.querySelector(".shell h1")?.replaceChildren("The course");
    document.querySelector(".shell .story p")?.replaceChildren("Make a prediction, and then test it on a running cluster.");
  }
}
