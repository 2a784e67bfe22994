// Downloads the interpreter when a run first needs it. Until it is there, the program gets no answer and asks again.

/** @param {() => Promise<typeof import("./interpreter.js")>} download */
export function interpretOnDemand(download) {
  /** @type {((source: string, call: string) => string | undefined) | undefined} */
  let interpret;
  /** @type {any} */ (globalThis).replicariumInterpret ??= (/** @type {string} */ source, /** @type {string} */ call) => {
    if (!interpret) {
      interpret = () => undefined;
      download().then((module) => module.createInterpreter()).then(
        (loaded) => (interpret = loaded),
        () => (interpret = () => "error\tthe interpreter could not be downloaded; check the connection and reload"),
      );
    }
    return interpret(source, call);
  };
}
