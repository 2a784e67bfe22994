// `import "replicarium/interpreter"` in Node: lets the engine run protocols that are written in JavaScript.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const workshop = new URL("site/workshop/", import.meta.url);
const { createInterpreter } = await import(`${workshop}interpreter.js`);
const wasm = readFileSync(new URL("lib/jitl-quickjs-wasmfile-release-sync/emscripten-module.wasm", workshop));

Object.assign(globalThis, { replicariumInterpret: await createInterpreter(wasm) });
createRequire(import.meta.url)("./node.cjs").useInterpreter();
