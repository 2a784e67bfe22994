// `import "replicarium/interpreter"` in browsers and bundlers. Bundlers need these addresses as they are.
// @ts-expect-error The build makes this module.
import { createInterpreter } from "./site/workshop/interpreter.js";
// @ts-expect-error The build makes this module.
import load, { useInterpreter } from "./web.js";

const [replicariumInterpret] = await Promise.all([createInterpreter(), load()]);
Object.assign(globalThis, { replicariumInterpret });
useInterpreter();
