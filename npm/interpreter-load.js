// Starts the site's interpreter in Node.
import { readFileSync } from "node:fs";

const workshop = new URL("site/workshop/", import.meta.url);

/** @returns {Promise<(source: string, call: string) => string>} */
export async function load() {
  const { createInterpreter } = await import(`${workshop}interpreter.js`);
  return createInterpreter(readFileSync(new URL("lib/jitl-quickjs-wasmfile-release-sync/emscripten-module.wasm", workshop)));
}
