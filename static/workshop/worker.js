// Runs and grades the code off the page's thread. It answers each request on the port that comes with it.

import init, { WorkshopExercise, loadChecks, workshopRepeat, workshopSource } from "../playground.js";
import { fetchUnlessStalled } from "./download.js";
import { createInterpreter } from "./interpreter.js";

/**
 * @typedef {{ title: string, maximum: number, already: boolean }} Check
 * @typedef {{ title: string, text: string, hints: string[], criteria: Check[], condition: string | null, starter: string }} Description
 * @typedef {{ link: string, error: string | null, failure?: string | null, isOutOfTime?: boolean }} Run
 * @typedef {{ title: string, passed: boolean, score: number, maximum: number, found: string, advice: string, run: Run | null, isFind: boolean }} Criterion
 * @typedef {{ done: number, search?: string }} Progress
 */

/** How long grading may run before another request gets a turn. */
const SLICE_MS = 50;
const ready = Promise.all([
  createInterpreter().then((replicariumInterpret) => Object.assign(globalThis, { replicariumInterpret })),
  fetchUnlessStalled(new URL("../playground_bg.wasm", import.meta.url)).then((response) => init({ module_or_path: response })),
]);

/** @type {Map<string, WorkshopExercise>} */
const exercises = new Map();

/**
 * @param {string} id
 * @returns {Promise<WorkshopExercise>}
 */
async function exercise(id) {
  let known = exercises.get(id);
  if (!known) {
    const response = await fetchUnlessStalled(`../exercises/workshop/${id}.toml`);
    if (!response.ok) {
      throw `The exercise could not be downloaded: status ${response.status}.`;
    }
    known = new WorkshopExercise(`${id}.toml`, await response.text());
    exercises.set(id, known);
  }
  return known;
}

export const requests = {
  /** Takes a course's task, which need not be built in. @type {(id: string, text: string) => void} */
  define: (id, text) => void exercises.set(id, new WorkshopExercise(`${id}.toml`, text)),
  /** @type {(id: string) => Promise<Description>} */
  describe: async (id) => JSON.parse((await exercise(id)).description()),
  /** @type {(id: string, source: string) => Promise<Run>} */
  run: async (id, source) => JSON.parse((await exercise(id)).run(source)),
  /** @type {(link: string, source: string) => Run} */
  repeat: (link, source) => JSON.parse(workshopRepeat(link, source)),
  source: (/** @type {string} */ link) => workshopSource(link),
  /** @type {(id: string, source: string, name: string) => Promise<string | undefined>} */
  submission: async (id, source, name) => (await exercise(id)).submission(source, name || undefined),
  /** @type {(id: string, source: string, isAssessment: boolean) => Promise<void>} */
  async startGrading(id, source, isAssessment) {
    await loadChecks();
    (await exercise(id)).startGrading(source, isAssessment);
  },

  /**
   * @param {string} id
   * @returns {Promise<Progress | Criterion[]>} how far it is, or at the end their results
   */
  async grade(id) {
    const [graded, end] = [await exercise(id), performance.now() + SLICE_MS];
    for (;;) {
      const done = graded.stepGrading();
      if (done === undefined) {
        return JSON.parse(graded.finishGrading() ?? "[]");
      }
      if (performance.now() > end) {
        return { done, search: graded.searchProgress() };
      }
    }
  },
};

ready.then(() => postMessage(true), () => postMessage(false));
// The checks arrive while the student writes.
ready.then(loadChecks, () => {});
addEventListener("message", async ({ data: [name, ...values], ports: [port] }) => {
  try {
    port.postMessage({ result: await Reflect.get(requests, name)(...values) });
  } catch (error) {
    // The program throws sentences. Anything else may have left it broken.
    port.postMessage({ error: String(error), isFatal: typeof error !== "string", isPanic: error instanceof WebAssembly.RuntimeError });
  }
});
