// The consistency judge, from JavaScript.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Session, check } from "replicarium";

const EDN = `{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 1}
`;

test("a history is judged from text or from bytes, and the report is a plain object", () => {
  const report = check(EDN);
  assert.deepEqual([report.format, report.linearizable, report.keys[0].order.length], ["Jepsen EDN", "yes", 2]);
  assert.deepEqual(check(new TextEncoder().encode(EDN)), JSON.parse(JSON.stringify(report)));
  assert.match(report.svg, /^<svg/);
});

test("a session's history has the verdict that the session gives", () => {
  const session = new Session("stale-reads");
  session.advance(3000);
  const report = check(session.history());
  assert.equal(report.linearizable, "no");
  assert.equal(report.sentence, session.consistency().sentence);
});

test("what is not a history is refused", () => {
  assert.throws(() => check(EDN.slice(0, -9)), /ine 4/);
  assert.throws(() => check([]), /string or a Uint8Array/);
  assert.throws(() => check(new Uint8Array(33 << 20).fill(32)), /larger than 32 MiB/);
  assert.throws(() => check(EDN.replaceAll(":write", ":enqueue")), /history of a queue/);
});

const STARTS_AT_ZERO = JSON.stringify([
  { process: 0, type: "invoke", f: "read", value: null },
  { process: 0, type: "ok", f: "read", value: 0 },
  { process: 1, type: "invoke", f: "cas", value: [0, 1] },
  { process: 1, type: "fail", f: "cas", value: [0, 1] },
]);

test("the options give the initial value and the meaning of a failed compare-and-set", () => {
  const { format, linearizable, suggestedInitial } = check(STARTS_AT_ZERO);
  assert.deepEqual([format, linearizable, suggestedInitial], ["Jepsen JSON", "no", "0"]);
  for (const initial of [0, suggestedInitial]) {
    assert.equal(check(STARTS_AT_ZERO, { initial }).linearizable, "yes");
  }
  const strict = check(STARTS_AT_ZERO, { initial: 0, failedCas: "mismatch" });
  assert.deepEqual([strict.linearizable, strict.suggestedInitial], ["no", undefined]);
});

test("wrong options are refused, but the index that map passes is not", () => {
  assert.throws(() => check(EDN, { inital: 0 }), /"inital" is not an option/);
  assert.throws(() => check(EDN, { initial: [] }), /string or a finite number/);
  assert.throws(() => check(EDN, { initial: "[1" }), /not one value/);
  assert.throws(() => check(EDN, { failedCas: true }), /"mismatch"/);
  assert.throws(() => check(EDN, "0"), /must be an object/);
  assert.deepEqual([EDN, EDN].map(check).map((report) => report.linearizable), ["yes", "yes"]);
});

test("a log's other lines don't count towards the size limit", () => {
  const other = `INFO jepsen.core - ${"x".repeat(8192)}\n`.repeat(4200);
  const report = check(new TextEncoder().encode(`${other}INFO jepsen.util - 0 :invoke :write 1\n`));
  assert.deepEqual([report.linearizable, report.operations, report.notes[0]], ["yes", 1, "Ignored 4200 other log lines."]);
});
