// What a database would lose, from JavaScript.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Session, database } from "replicarium";

const text = "requirepass hunter2\r\nappendonly yes\r\n";

test("a file is answered, and a row's run and remedy can be used", () => {
  const files = [{ name: "redis.conf", text }];
  const report = database({ files, settings: { replicas: 0 } });
  assert.ok(!JSON.stringify(report).includes("hunter2"));
  const powerCut = ({ rows }) => rows.find((row) => row.failure === "power-cut");
  const { loss, remedy, link } = powerCut(report);
  assert.deepEqual([loss.kind, remedy.lines], ["writes", ["appendfsync always"]]);
  const session = Session.fromLink(link);
  session.advance(600_000);
  assert.ok(session.ledger().rows.some((row) => row.verdict === "lost after it was acknowledged"));
  const settings = { replicas: 0, ...Object.fromEntries(remedy.settings) };
  assert.equal(powerCut(database({ files, settings, remedy: false })).loss.kind, "not-found");
});

test("wrong options are named, and no error quotes a file", () => {
  assert.throws(() => database(), /give files or a system/);
  assert.throws(() => database({ system: "oracle" }), /one of postgresql/);
  assert.throws(() => database({ system: "kafka", settings: { acks: 2 } }), /`acks` must be/);
  assert.throws(() => database({ files: [text] }), /^Error: files must be an array of \{ name, text \}, which are both strings$/);
});
