// Which results and tries a platform's record keeps. These tests need no browser.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { deflateRawSync } from "node:zlib";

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

const shortest = (text) => [...shortened(text)].at(-1);

test("the shortest progress lets no answered variant count again", () => {
  const emptied = /^streak = \{ first_seed = 5, start = 3, answers = \[\], tries = 3 \}$/m;
  assert.match(shortest(PROGRESS), emptied);
  assert.match(shortest(SOLVED.replace("revision", "right = 0\nasked = 1\nrevision")), emptied, "a lesson with a wrong answer");
  const earlierRelease = PROGRESS.replace(/^streak = .*/m, "revealed = [4, 5]");
  assert.match(shortest(earlierRelease), /^streak = \{ first_seed = 5, start = 1, answers = \[\]/m);
  const halfAnswered = PROGRESS.replace(/^tries = 3/m, "tries = 0").replace("{  }", '{ "first" = "wrong" }');
  assert.match(shortest(halfAnswered), /"first" = "wrong"/);
});

const exerciseText = (id) => readFileSync(new URL(`../../exercises/${id}.toml`, import.meta.url), "utf8");

/** The whole course after hundreds of tries at each exercise, with numbers that don't compress. */
function longestRecord(solvedPercent) {
  let count = 0;
  const below = (limit) => createHash("sha256").update(String(count++)).digest().readUInt32LE() % limit;
  const seeds = (length) => Array.from({ length }, () => below(2 ** 32)).join(", ");
  const ids = Array.from(exerciseText("course").matchAll(/^id = "(.+)"/gm), ([, id]) => id);
  const blocks = ids.map((id) => {
    const [, kind] = /^kind = "(\w+)"/m.exec(exerciseText(id));
    const isLesson = kind === "lesson";
    const hasSequence = ["diagnose", "order"].includes(kind);
    const answers = () => `{ "question" = "${seeds(1)}" }`;
    const tries = 1 + below(999);
    // Only the later seeds of a sequence are long, and only the first try at a lesson counts.
    const streak = isLesson
      ? `start = 0, answers = [${answers()}], varied = true, tries = 1, right = false`
      : `start = ${below(tries)}, answers = [${Array.from({ length: 5 }, answers).join(", ")}], varied = true, tries = ${1 + below(tries)}, right = true`;
    return [
      `\n[exercise."${id}"]\nseed = ${below(hasSequence ? 2 ** 32 : 100_000)}`,
      `step = "${isLesson ? ["predict", "observe", "happened", "why"][below(4)] : "work"}"`,
      `done = ${below(100) < solvedPercent}\ntries = ${tries}\nrevision = ${1 + below(5)}`,
      isLesson || hasSequence
        ? `revealed = [${seeds(20)}]\nstreak = { first_seed = ${below(100_000)}, ${streak} }`
        : `attempt = "${seeds(50)}"\nbest = { score = 1, submission = "${seeds(50)}" }`,
      isLesson ? "right = 0\nasked = 1" : `hints = ${1 + below(3)}\ngraded = true`,
      `picked = ${answers()}\nanswers = ${isLesson || hasSequence ? answers() : "{  }"}\n`,
    ].join("\n");
  });
  const best = Object.fromEntries(ids.map((id) => [id, below(7) / (6 + below(7))]));
  return { best, progress: `progress = 1\nlast = "${ids[0]}"\nname = "${seeds(7)}"\n${blocks.join("")}` };
}

test("the longest progress in the whole course fits into SCORM 1.2", (t) => {
  for (const solvedPercent of [0, 20, 50, 100]) {
    const { best, progress } = longestRecord(solvedPercent);
    const short = shortest(progress);
    const { length } = `r1:${deflateRawSync(JSON.stringify({ best, progress: short })).toString("base64")}`;
    t.diagnostic(`${length} characters`);
    assert.ok(length <= 4_096 && Object.keys(best).length >= 64);
    assert.deepEqual(standings(short), standings(progress));
  }
});
