// What the manual teaches, and what earlier releases stored, still works in the installed package.
import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { test } from "node:test";
import * as imported from "replicarium";
import "replicarium/interpreter";
import * as web from "replicarium/web";
import { run, temporaryFolder } from "./cli.mjs";

const { Cluster, Session, grade } = imported;
const required = createRequire(import.meta.url)("replicarium");
const fixture = (name) => readFileSync(`released/${name}`, "utf8");

test("every export and member that the manual teaches is there", () => {
  const { exports, ...members } = JSON.parse(fixture("manual.json")).javascript;
  for (const module of [imported, required, web]) {
    assert.deepEqual(exports.filter((name) => typeof module[name] !== "function"), []);
  }
  assert.deepEqual(members.Session.filter((name) => !(name in Session.prototype || name in Session)), []);
  const cluster = new Cluster();
  assert.deepEqual(members.Cluster.filter((name) => !(name in cluster)), []);
});

for (const release of readdirSync("released").filter((name) => existsSync(`released/${name}/links`))) {
  test(`every link of ${release} opens`, () => {
    for (const file of readdirSync(`released/${release}/links`)) {
      const link = fixture(`${release}/links/${file}`).trim();
      const session = Session.fromLink(link);
      if (link.startsWith("r2.")) {
        assert.equal(session.engineNotice, "An earlier engine recorded this run, so it may play differently now.", file);
      }
      assert.equal(Session.fromLink(session.link()).traceHash(), session.traceHash(), file);
    }
  });
}

test("a released link keeps its seed, its time and its commands", () => {
  for (const release of ["f00cbcb", "fa610d4f", "44d605f6"]) {
    const session = Session.fromLink(fixture(`${release}/links/servers.txt`).trim());
    assert.deepEqual([session.seed, session.now - session.start], [12, 1500], release);
    assert.equal(session.events().find(({ kind }) => kind === "ServerKilled").data.server, "S1", release);
  }
});

test("a run of this engine has no notice, and a scenario of version 1 has one", () => {
  assert.equal(Session.fromLink(new Session("three-copies").link()).engineNotice, undefined);
  assert.match(new Session(fixture("f00cbcb/scenarios/split-brain.toml")).engineNotice, /earlier engine/);
});

test("an initial write that times out has a notice", () => {
  assert.equal(new Session("three-copies").openingNotice, undefined);
  const slow = new Session("three-copies", 61, { "disk.sync_time": "2 s" });
  assert.match(slow.openingNotice, /not acknowledged before the run began/);
});

test("a setting of scenario version 1 works", () => {
  const [whole, one] = [{ policy: "{acks=1}" }, { "protocol.acks": 1 }].map((settings) => {
    const session = new Session("three-copies", 61, settings);
    session.apply({ kill: "S1" });
    session.advance(1000);
    return session;
  });
  assert.equal(whole.traceHash(), one.traceHash());
});

test("a submission of an earlier engine gets its points and a notice", () => {
  const [exercise, submission] = ["exercises", "submissions"].map((kind) => fixture(`fa610d4f/${kind}/lose-an-ok.toml`));
  const { score, notes } = grade(exercise, "lose-an-ok", submission);
  assert.equal(score, 3);
  assert.match(notes[0], /may play differently/);
});

test("code keeps its points in searches with stalled disks and with spaced faults", () => {
  for (const id of ["survive-a-restart", "fail-over"]) {
    const [exercise, submission] = ["exercises", "submissions"].map((kind) => fixture(`15777d78/${kind}/${id}.toml`));
    const { score, maximum } = grade(exercise, id, submission);
    assert.deepEqual([score, maximum], [10, 10], id);
  }
});

test("a plain JavaScript file of 444882f7 keeps its points", (t) => {
  const folder = temporaryFolder(t, { "code.js": fixture("444882f7/submissions/survive-a-restart.txt") });
  const { status, stdout, stderr } = run(["grade", "released/444882f7/exercises/survive-a-restart.toml", folder, "--format", "json"]);
  assert.equal(status, 0, stderr);
  const { score, maximum } = JSON.parse(stdout)[0].grade;
  assert.deepEqual([score, maximum], [10, 10]);
});

test("a course of 444882f7 is published", (t) => {
  const site = temporaryFolder(t);
  const { status, stderr } = run(["site", site, "--course", "released/444882f7/course", "--no-lint"]);
  assert.equal(status, 0, stderr);
  const index = readFileSync(join(site, "exercises/course.toml"), "utf8");
  const texts = ["Clinic IT", "The dose counts double", "Week 2", "Acknowledged writes.", "enough-copies", "waiting-for-some"];
  assert.deepEqual(texts.filter((text) => !index.includes(text)), []);
});
