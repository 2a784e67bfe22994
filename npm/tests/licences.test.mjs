import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { INSTALLED } from "./cli.mjs";

test("the package and its site carry the licence notices", () => {
  for (const folder of [INSTALLED, join(INSTALLED, "site")]) {
    const notices = readFileSync(join(folder, "THIRD-PARTY-NOTICES.txt"), "utf8");
    for (const expected of [/^yew v/m, /^reed-solomon-simd v.*BSD-3-Clause/m, /^@codemirror\/view v/m, /Redistribution and use/]) {
      assert.match(notices, expected);
    }
  }
  for (const path of ["LICENSE-APACHE", "site/LICENSE-APACHE.txt"]) {
    assert.match(readFileSync(join(INSTALLED, path), "utf8"), /Apache License/);
  }
});
