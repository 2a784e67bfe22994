// Runs the model off the page's thread. It answers each request on the port that comes with it.

import { fetchUnlessStalled } from "../workshop/download.js";
import init, { Calculation, fields } from "./program.js";

/** How long the sampling may run before another request gets a turn. */
const SLICE_MS = 30;
const ready = fetchUnlessStalled(new URL("./program_bg.wasm", import.meta.url)).then((response) => init({ module_or_path: response }));

/** Of the last valid inputs. @type {Calculation} */
let calculation;

export const requests = {
  /** @returns {import("./program.js").Field[]} */
  fields: () => JSON.parse(fields()),

  /**
   * @param {Record<string, string>} inputs
   * @returns {import("./program.js").Answer}
   */
  calculate(inputs) {
    const next = new Calculation(Object.keys(inputs), Object.values(inputs));
    calculation?.free();
    calculation = next;
    return JSON.parse(calculation.answer());
  },

  /** @returns {import("./program.js").Answer | undefined} the whole answer, once the sampling is finished */
  sample() {
    for (const end = performance.now() + SLICE_MS; performance.now() < end; ) {
      if (calculation.step()) {
        return JSON.parse(calculation.answer());
      }
    }
    return undefined;
  },

  chart: (/** @type {number} */ width, /** @type {number} */ height) => calculation.chart(width, height),
  loss: (/** @type {number} */ seed) => calculation.loss(seed),
};

addEventListener("message", ({ data: [name, ...values], ports: [port] }) => {
  ready.then(() => Reflect.get(requests, name)(...values)).then(
    (result) => port.postMessage({ result }),
    (error) => port.postMessage({
      error: typeof error === "string" ? error : new Error(error.message),
      isPanic: error instanceof WebAssembly.RuntimeError,
    }),
  );
});
