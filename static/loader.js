// Downloads and starts the program, and shows the progress in the card that `index.html` has for it.

const FAILED = "The simulator could not be loaded. Check your connection, then try again.";
const SANDBOXED =
  'This frame may not load the simulation. Give it sandbox="allow-scripts allow-same-origin", or open the page in a tab of its own.';

// The program removes the card when it starts, so its parts are looked up before that.
const statusLine = /** @type {HTMLElement} */ (document.querySelector("#download-status"));
const bar = /** @type {HTMLProgressElement} */ (document.querySelector("#download-bar"));
const amount = /** @type {HTMLElement} */ (document.querySelector("#download-amount"));
const retry = /** @type {HTMLButtonElement} */ (document.querySelector("#download-retry"));
/** The addresses and the size of the program, which the build writes into the page. */
const program = /** @type {HTMLMetaElement} */ (document.querySelector("meta[name=replicarium-program]"));

/**
 * Moves the bar until the body has arrived. It counts decoded bytes, as the recorded size does; Content-Length counts
 * compressed ones. Without a recorded size the bar stays indeterminate.
 *
 * @param {Response} response
 * @returns {Promise<void>}
 */
async function showProgress(response) {
  const total = Number(program.dataset.bytes);
  if (!response.body || !total) {
    return;
  }
  const reader = response.body.getReader();
  let received = 0;
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    received += chunk.value.length;
    bar.value = Math.floor((100 * received) / total);
    amount.textContent = `${bar.value} %`;
  }
}

/**
 * @param {unknown} error
 * @returns {void}
 */
function showFailure(error) {
  console.error(error);
  // A frame without an origin of its own is refused the files, and no retry helps.
  const isSandboxed = self.origin === "null";
  statusLine.setAttribute("role", "alert");
  statusLine.textContent = isSandboxed ? SANDBOXED : FAILED;
  bar.hidden = true;
  amount.hidden = true;
  retry.hidden = isSandboxed;
}

/**
 * @param {Response} response
 * @returns {Promise<void>}
 */
async function start(response) {
  const bindings = await import(String(program.dataset.bindings));
  const wasm = await bindings.default({ module_or_path: response });
  // The same signals as Trunk's own start-up script gives: `embed/page.js` and the offline worker wait for them.
  Object.assign(window, { wasmBindings: bindings });
  dispatchEvent(new CustomEvent("TrunkApplicationStarted", { detail: { wasm } }));
}

/** @returns {Promise<void>} */
async function load() {
  const response = await fetch(program.content);
  if (!response.ok) {
    throw new Error(`${response.url} can't be fetched: status ${response.status}`);
  }
  // The browser caches compiled code only for the original response, so the bar reads a copy.
  await Promise.all([showProgress(response.clone()), start(response)]);
}

retry.addEventListener("click", () => location.reload());
load().catch(showFailure);
