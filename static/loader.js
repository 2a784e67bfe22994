// Downloads and starts the program of the view that `route.js` chose, and shows the progress in a card.

import { showPlaceholder } from "./placeholder/placeholder.js";
import { keepFocus } from "./site/focus.js";
import { showCourseHeading, showHeading } from "./site/heading.js";
import { unlessLeaving } from "./site/leaving.js";
import { showPanicDialog } from "./site/panic-dialog.js";
import { allowTranslation } from "./site/translation.js";
import { addTypeface } from "./site/typeface.js";
import { updateOnRequest, updatePage } from "./site/update.js";
import { listenForFiles } from "./workshop/copy-dialog.js";
import { fetchUnlessStalled, unlessStalled } from "./workshop/download.js";
import { handleForms } from "./workshop/forms.js";
import { interpretOnDemand } from "./workshop/on-demand.js";
import { requestPersistence } from "./workshop/persistence.js";

const FAILED = "The simulator could not be loaded. Check your connection, then try again.";
const COMPILING = "The lab is still being compiled. It opens here when it is ready.";
const SANDBOXED =
  'This frame may not load the simulation. Give it sandbox="allow-scripts allow-same-origin allow-forms allow-downloads allow-modals allow-popups", or open the page in a tab of its own.';

// The program removes the card when it starts, so its parts are looked up before that.
const statusLine = /** @type {HTMLElement} */ (document.querySelector("#download-status"));
const bar = /** @type {HTMLProgressElement} */ (document.querySelector("#download-bar"));
const amount = /** @type {HTMLElement} */ (document.querySelector("#download-amount"));
const retry = /** @type {HTMLButtonElement} */ (document.querySelector("#download-retry"));
const isLab = document.documentElement.dataset.view === "lab";
/** The addresses and the size of the program, which the build writes into the page. */
const program = /** @type {HTMLMetaElement} */ (
  document.querySelector(`meta[name=${isLab ? "replicarium-program" : "replicarium-simple"}]`)
);
const front = /** @type {HTMLElement} */ (document.querySelector("#front"));
const placeholderHost = /** @type {HTMLElement} */ (document.querySelector("#placeholder"));
const placeholder = isLab ? undefined : showPlaceholder(placeholderHost);
if (!placeholder) {
  placeholderHost.remove();
}

/**
 * The recorded size counts decoded bytes too, while Content-Length counts compressed ones. Without a recorded size the bar
 * stays indeterminate.
 *
 * @param {number} received
 * @returns {void}
 */
function showProgress(received) {
  const total = Number(program.dataset.bytes);
  if (total) {
    bar.value = Math.floor((100 * received) / total);
    amount.textContent = `${bar.value} %`;
  }
}

/**
 * @param {unknown} error
 * @returns {Promise<void>}
 */
async function showFailure(error) {
  await unlessLeaving();
  console.error(error);
  // A frame without an origin of its own is refused the files, and no retry helps.
  const isSandboxed = self.origin === "null";
  statusLine.setAttribute("role", "alert");
  statusLine.textContent = isSandboxed ? SANDBOXED : FAILED;
  bar.hidden = true;
  amount.hidden = true;
  retry.hidden = isSandboxed;
  // An update of the site removes the programs of the old page.
  await updatePage();
}

/**
 * Shows the simple view, in a shadow tree that the lab's styles don't reach.
 *
 * @param {typeof import("./figure/program.js")} bindings
 * @returns {void}
 */
function showFront(bindings) {
  const root = Object.assign(document.createElement("div"), { className: "root" });
  front.dataset.theme = document.documentElement.dataset.theme;
  front.replaceChildren();
  const shadow = front.attachShadow({ mode: "open" });
  shadow.append(root);
  keepFocus(shadow);
  allowTranslation(root);
  handleForms(root);
  bindings.onPanic(() => {
    showPanicDialog();
    root.remove();
  });
  bindings.mountFront(root);
  // The header's link to the lab takes the run along, as the toolbar's own does in a frame.
  document.querySelector("[data-testid=site-lab]")?.addEventListener("click", (event) => {
    const link = shadow.querySelector(".toolbar > .open");
    if (link instanceof HTMLAnchorElement) {
      event.preventDefault();
      link.dispatchEvent(new MouseEvent("click", event));
    }
  });
  void placeholder?.handOver(shadow);
}

/** @returns {Promise<void>} */
async function load() {
  if (program.dataset.bytes === "playground-size") {
    // `cargo xtask serve` answers a request for a missing file when its build has ended, and writes this one last.
    statusLine.textContent = COMPILING;
    if (!(await fetch("offline.json")).ok) {
      throw new Error("the lab was not built");
    }
    location.reload();
    return;
  }
  const [response, bindings, hasStyles = true] = await Promise.all([
    fetchUnlessStalled(program.content, { onProgress: showProgress }),
    unlessStalled(import(String(program.dataset.bindings))),
    unlessStalled(Reflect.get(window, "replicariumHasStyles")),
  ]);
  if (!response.ok || !hasStyles) {
    throw new Error(response.ok ? "the styles can't be fetched" : `${response.url} can't be fetched: status ${response.status}`);
  }
  const wasm = await bindings.default({ module_or_path: response });
  if (isLab) {
    // `embed/page.js` and the offline worker wait for these signals.
    Object.assign(window, { wasmBindings: bindings });
    dispatchEvent(new CustomEvent("TrunkApplicationStarted", { detail: { wasm } }));
  } else {
    showFront(bindings);
  }
}

addTypeface();
updateOnRequest();
addEventListener("replicarium-work-stored", requestPersistence);
if (isLab) {
  front.remove();
  showCourseHeading();
  // `crates/lab/src/course/load.rs` calls it.
  Object.assign(window, { replicariumFetch: (/** @type {string} */ address, /** @type {number} */ limit) => fetchUnlessStalled(address, { limit }) });
  // The lab's own views place the focus themselves.
  keepFocus(document, ".on-lesson, .on-map");
  allowTranslation(/** @type {HTMLElement} */ (document.querySelector("#app")));
  handleForms(document.body);
} else {
  const card = /** @type {HTMLElement} */ (statusLine.parentElement);
  showHeading(card);
  addEventListener("hashchange", () => showHeading(card));
  front.append(card);
  document.querySelector("#app")?.remove();
}
listenForFiles();
interpretOnDemand(() => import("./workshop/interpreter.js"));
addEventListener("replicarium-panic", (event) => showPanicDialog(JSON.parse(/** @type {CustomEvent} */ (event).detail)));
// A program that runs out of memory traps without calling its panic hook.
addEventListener("error", ({ error }) => error instanceof WebAssembly.RuntimeError && showPanicDialog());
retry.addEventListener("click", () => location.reload());
load().catch(showFailure);
