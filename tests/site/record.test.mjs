// Which results and tries a platform's record keeps. These tests need no browser.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { merged, shortened, standings } from "../../static/embed/progress.js";

const ID = "who-wins-the-vote";
const PROGRESS = readFileSync(new URL("../fixtures/released/formats/progress-with-streak.toml", import.meta.url), "utf8");
const SOLVED = PROGRESS.replace("done = false", "done = true");

test("merging forgets neither a try nor a solved exercise", () => {
  const later = PROGRESS.replace(/^tries = 3$/m, "tries = 9");
  for (const text of [merged(later, SOLVED), merged(SOLVED, later)]) {
    assert.deepEqual(standings(text)[ID], { step: "work", done: true, tries: 9 });
  }
});

test("the shortest progress keeps a streak until its exercise is solved", () => {
  assert.match([...shortened(PROGRESS)].at(-1), /^streak = /m);
  assert.doesNotMatch([...shortened(SOLVED)].at(-1), /^streak = /m);
});
