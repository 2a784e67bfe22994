// The benchmarks' reader of traces.

import assert from "node:assert/strict";
import { test } from "node:test";

import { framesBetween, percentile } from "./frames.mjs";

test("nested tasks count once and frames are separated", () => {
  // Other processes take half of the processor time.
  const event = (name, ts, dur) => ({ name, ph: "X", ts, dur, tts: ts / 2, tdur: dur / 2, pid: 1, tid: 2 });
  const trace = [
    event("FireAnimationFrame", 1000, 4000),
    event("Layout", 2000, 1000),
    event("UpdateLayoutTree", 6000, 500),
    event("FireAnimationFrame", 21_000, 2000),
    event("FireAnimationFrame", 41_000, 1000),
  ];
  const frames = framesBetween(trace, 0, 1);
  assert.deepEqual(frames, { workMs: [4.5, 2], processorMs: [2.25, 1], intervalsMs: [20, 20], longestTaskMs: 4 });
  assert.equal(percentile(frames.workMs, 50), 2);
  assert.equal(percentile(frames.workMs, 95), 4.5);
});
