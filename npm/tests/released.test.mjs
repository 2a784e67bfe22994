// What earlier releases exported and stored still works in the installed package.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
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
const names = (text, pattern) => [...text.matchAll(pattern)].map(([, name]) => name);

for (const release of ["f00cbcb", "fa610d4f", "44d605f6", "fda7da14", "eab82651", "15777d78", "444882f7", "410fba06", "869d3d05", "c4c281b3", "3faa378b"]) {
  test(`every export and member of ${release} is there`, () => {
    const types = fixture(`${release}/replicarium.d.ts`);
    const exported = names(types, /^export (?:class|function) (\w+)/gm);
    assert.ok(exported.includes("Session") && exported.includes("version"));
    for (const module of [imported, required, web]) {
      assert.deepEqual(exported.filter((name) => typeof module[name] !== "function"), []);
    }
    const [body] = types.match(/^export class Session \{$.*?^\}$/ms);
    const members = names(body, /^ {4}(?:static |readonly )?(\w+)[(:]/gm);
    assert.ok(members.includes("fromLink") && members.includes("now"));
    assert.deepEqual(members.filter((name) => !(name in Session.prototype || name in Session)), []);
  });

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

test("earlier names of fields and settings work", () => {
  const rot = new Session("rot-unseen");
  rot.advance(5000);
  assert.ok(rot.metrics().damagedReads > 0);
  assert.equal(rot.metrics().damagedReads, rot.metrics().corruptReads);
  assert.ok(rot.events().some(({ data }) => data.damaged === true));

  const [whole, one] = [{ policy: "{acks=1}" }, { "protocol.acks": 1 }].map((settings) => {
    const session = new Session("three-copies", 61, settings);
    session.apply({ kill: "S1" });
    session.advance(1000);
    return session;
  });
  assert.equal(whole.traceHash(), one.traceHash());
  const [failover] = whole.metrics().failovers;
  assert.ok(failover.reignsMs > 0);
  assert.equal(failover.reignsMs, failover.leadsMs);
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

test("a cluster has every method of 444882f7", () => {
  const [body] = fixture("444882f7/replicarium.d.ts").match(/^export class Cluster \{$.*?^\}$/ms);
  const methods = names(body, /^ {4}(\w+)[(<]/gm);
  assert.ok(methods.includes("setCopies") && methods.includes("wait"));
  const cluster = new Cluster();
  assert.deepEqual(methods.filter((name) => typeof cluster[name] !== "function"), []);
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
