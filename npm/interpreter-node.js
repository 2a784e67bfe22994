// `import "replicarium/interpreter"` in Node: lets the engine run protocols that are written in JavaScript.
import { createRequire } from "node:module";
import { load } from "./interpreter-load.js";

Object.assign(globalThis, { replicariumInterpret: await load() });
createRequire(import.meta.url)("./node.cjs").useInterpreter();
