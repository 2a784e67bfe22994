// The figure as the package ships it. tests/site/figure.test.mjs runs it in a browser.

import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { test } from "node:test";

test("a server that renders pages can import the figure", async () => {
  const { ReplicariumFigure } = await import("replicarium/figure");
  assert.ok(ReplicariumFigure.observedAttributes.includes("scenario"));
});

test("the files that the figure names for a bundler are in the package", () => {
  const script = createRequire(import.meta.url).resolve("replicarium/figure");
  const named = new Set(readFileSync(script, "utf8").match(/program-[0-9a-f]{16}(\.js|_bg\.wasm)/g));
  assert.equal(named.size, 2);
  assert.deepEqual([...named].filter((name) => !existsSync(join(dirname(script), name))), []);
});
