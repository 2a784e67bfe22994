import { existsSync } from "node:fs";

/** A package that was built without a network has no interpreter, and still does everything else. */
export async function loadInterpreter() {
  if (existsSync(new URL("../site/workshop/lib", import.meta.url))) {
    await import("../interpreter-node.js");
  }
}
