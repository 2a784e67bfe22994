// Loads the live figures of a page, and keeps mdBook's shortcuts from taking their keys.

const script = /** @type {HTMLScriptElement} */ (document.currentScript);
if (document.querySelector("replicarium-figure")) {
  import(new URL("../../figure/figure.js", script.src).href);
}

// mdBook turns the page on an arrow key, which a story needs for its steps and a wide block for scrolling.
for (const element of document.querySelectorAll("replicarium-figure, pre > code, .table-wrapper")) {
  element.addEventListener("keydown", (event) => event.stopPropagation());
  if (element.scrollWidth > element.clientWidth) {
    element.setAttribute("tabindex", "0");
  }
}
