// The figure that plays a run, and the table of the servers' states below it.

import { byId, element } from "./elements.js";

const BUTTONS = "write read crash split steps play timeline undo replay open";
const REFRESH_MS = 150;

const figure = /** @type {import("../figure/figure.js").ReplicariumFigure} */ (document.createElement("replicarium-figure"));
let shown = "";

/**
 * @param {string} link
 * @param {string} title what the run is
 */
export function show(link, title) {
  byId("run-title").textContent = title;
  figure.remove();
  figure.setAttribute("buttons", BUTTONS);
  figure.setAttribute("link", link);
  byId("figure").replaceChildren(figure);
}

/** @returns {string | undefined} */
export const currentLink = () => figure.currentLink?.();

setInterval(() => {
  const states = figure.serverStates?.() ?? [];
  if (JSON.stringify(states) !== shown) {
    shown = JSON.stringify(states);
    const rows = states.map(([server, state]) => [element("dt", {}, server), element("dd", {}, state ?? "down: its state is gone")]);
    byId("states").replaceChildren(...rows.flat());
  }
}, REFRESH_MS);
