// A figure that fills an iframe. Its attributes are the parameters of the address, after `?` or `#`.

import { unknownName } from "./attributes.js";

/** No other parameter becomes an attribute: an address must not set event handlers, or send "Open" to another site. */
const KNOWN = ["scenario", "link", "variation", "seed", "step", "buttons", "caption", "history", "table", "autoplay", "loop", "theme"];
const EVENTS = ["ready", "caption", "action", "step", "end", "error"];

/** @returns {void} */
function show() {
  const figure = document.createElement("replicarium-figure");
  for (const [name, value] of new URLSearchParams(`${location.search.slice(1)}&${location.hash.slice(1)}`)) {
    if (name === "toml") {
      figure.append(Object.assign(document.createElement("script"), { type: "application/toml", textContent: value }));
    } else if (KNOWN.includes(name)) {
      figure.setAttribute(name, value);
    } else {
      console.warn(unknownName("parameter", name, [...KNOWN, "toml"]));
    }
  }
  document.body.replaceChildren(figure);
}

for (const type of EVENTS) {
  addEventListener(`replicarium-${type}`, (event) => {
    parent.postMessage({ type: event.type, detail: /** @type {CustomEvent} */ (event).detail }, "*");
  });
}
addEventListener("hashchange", show);
show();
