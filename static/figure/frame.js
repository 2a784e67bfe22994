// A figure that fills an iframe. Its attributes are the parameters of the address, after `?` or `#`.

import { panicMessage } from "../workshop/panic-message.js";
import { unknownName } from "./attributes.js";

/** No other parameter becomes an attribute: an address must not set event handlers, or send "Open" to another site. */
const KNOWN = ["scenario", "link", "variation", "seed", "step", "buttons", "caption", "history", "table", "autoplay", "loop", "theme"];
const EVENTS = ["ready", "caption", "action", "step", "end", "error"];
/** The parameters that choose the run. */
const RUN_PARAMETERS = ["scenario", "toml", "link", "variation", "seed", "step"];

/** Where the reader has taken the run. "Reload" carries it in the history entry. @type {{ link?: string, step?: string } | null} */
let position = null;

/** @returns {URLSearchParams} */
function parameters() {
  const all = new URLSearchParams(`${location.search.slice(1)}&${location.hash.slice(1)}`);
  if (position?.link) {
    RUN_PARAMETERS.forEach((name) => all.delete(name));
    all.set("link", position.link);
  } else if (position?.step) {
    all.set("step", position.step);
  }
  return all;
}

function reload() {
  history.replaceState(position, "");
  location.reload();
}

function openExample() {
  history.replaceState(null, "", "?scenario=three-copies");
  location.reload();
}

function showPanic() {
  // Before the reader has done anything, only another address can avoid the panic.
  const destination = position ? "from the figure's beginning" : "with a built-in example";
  const message = panicMessage(`Reload to continue. If it stops again, start over ${destination}.`, {
    Reload: reload,
    "Start over": position ? () => location.reload() : openExample,
  });
  const theme = parameters().get("theme");
  message.style.colorScheme = theme === "light" || theme === "dark" ? theme : "light dark";
  document.body.replaceChildren(message);
}

/** @param {import("./figure.js").ReplicariumFigure} figure */
function followPosition(figure) {
  const firstStep = Number(figure.getAttribute("step") ?? 1);
  figure.addEventListener("replicarium-action", () => {
    position = { link: figure.currentLink() };
  });
  figure.addEventListener("replicarium-step", () => {
    if (position || figure.step !== firstStep) {
      position = { step: String(figure.step) };
    }
  });
}

/** @param {URLSearchParams} all */
function showHandout(all) {
  const theme = all.get("theme");
  const handout = document.createElement("replicarium-handout");
  handout.setAttribute("link", all.get("link") ?? "");
  handout.toggleAttribute("table", all.has("table"));
  handout.toggleAttribute("dark", theme === "dark" || (theme !== "light" && matchMedia("(prefers-color-scheme: dark)").matches));
  document.body.replaceChildren(handout);
}

/** @returns {void} */
function show() {
  if (parameters().has("handout")) {
    showHandout(parameters());
    return;
  }
  position = history.state;
  if (position) {
    history.replaceState(null, "");
  }
  const figure = /** @type {import("./figure.js").ReplicariumFigure} */ (document.createElement("replicarium-figure"));
  for (const [name, value] of parameters()) {
    if (name === "toml") {
      figure.append(Object.assign(document.createElement("script"), { type: "application/toml", textContent: value }));
    } else if (KNOWN.includes(name)) {
      figure.setAttribute(name, value);
    } else {
      console.warn(unknownName("parameter", name, [...KNOWN, "toml"]));
    }
  }
  followPosition(figure);
  document.body.replaceChildren(figure);
}

for (const type of EVENTS) {
  addEventListener(`replicarium-${type}`, (event) => {
    parent.postMessage({ type: event.type, detail: /** @type {CustomEvent} */ (event).detail }, "*");
  });
}
addEventListener("replicarium-panic", showPanic);
addEventListener("hashchange", show);
show();
