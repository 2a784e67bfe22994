// The class `Cluster`. Its behaviour is tested in Rust, so these tests are about the values that cross into JavaScript.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Cluster, Session } from "replicarium";
import "replicarium/interpreter";
import { INSTALLED } from "./cli.mjs";

function withFile(design) {
  const cluster = new Cluster(design);
  cluster.write("a", "one");
  return cluster;
}

test("a cluster returns text, bytes and names", () => {
  const cluster = withFile({ protocol: "raft", zones: ["Oslo", "Rome", "Bern"], seed: 4 });
  const bytes = Uint8Array.of(255, 0, 1);
  const write = cluster.startWrite("b", bytes);
  assert.equal(write.isDone, false);
  assert.equal(cluster.wait(write), undefined);
  assert.equal(write.isDone, true);
  assert.deepEqual(cluster.readBytes("b"), bytes);
  assert.deepEqual(cluster.wait(cluster.startReadBytes("b")), bytes);
  assert.throws(() => cluster.read("b"), { kind: "invalid", values: [bytes] });
  assert.equal(cluster.addServer("Rome"), "S4");
  assert.deepEqual(cluster.copies("a"), cluster.servers());
  assert.equal(cluster.wait(cluster.start({ read: "a" })), "one");
  cluster.apply("write c Hello");
  cluster.setCopies("c", 2);
  cluster.setCopies("a", 1);
  assert.deepEqual(cluster.copies("a"), [cluster.primary("a")]);
  assert.equal(cluster.verdict("a"), "at risk");
  cluster.wait(cluster.startDelete("a"));
  cluster.expectVerdict("a", "deleted");
});

test("a setting can be a list of tables", () => {
  const cluster = withFile({ settings: { clients: [{}, { name: "Bob", attempts: 2 }] } });
  assert.equal(cluster.wait(cluster.start({ read: { file: "a", client: "Bob" } })), "one");
});

test("a cluster runs a protocol in JavaScript", () => {
  const source = JSON.stringify(readFileSync("workshop/quorum-register.txt", "utf8"));
  const cluster = withFile({ protocol: "javascript", settings: { "protocol.source": source } });
  cluster.crash("S1");
  assert.equal(cluster.read("a"), "one");
});

test("a cluster's error has a kind and a link, and its session is the same run", () => {
  const cluster = withFile(2);
  const session = cluster.session();
  session.apply({ kill: ["S1", "S2"] });
  assert.throws(() => cluster.read("a"), (error) => {
    assert.deepEqual([error.name, error.kind], ["ClusterError", "lost"]);
    assert.equal(error.message, `${error.reason}\nReplay: ${error.link}`);
    assert.equal(Session.fromLink(error.link).traceHash(), session.traceHash());
    assert.match(error.stack, /cluster\.test\.mjs/);
    return true;
  });
});

test("a cluster refuses wrong values, and changes nothing", () => {
  const cluster = withFile();
  const before = cluster.link();
  for (const [call, message] of [
    [() => new Cluster("3"), /a number of servers/],
    [() => new Cluster(2.5), /servers must be a whole number/],
    [() => new Cluster({ server: 3 }), /unknown field `server`/],
    [() => new Cluster({ zones: "AB" }), /zones must be an array/],
    [() => cluster.kill(1), /`server` must be a string/],
    [() => cluster.write("a", [1]), /a string or a Uint8Array/],
    [() => cluster.setCopies("a", 257), /from 1 to 255/],
    [() => cluster.partition("S1"), /an array of nodes/],
    [() => cluster.advance(-1), /milliseconds/],
    [() => cluster.expectVerdict("a", "fine"), /at risk/],
    [() => cluster.ensure(() => false, "No."), /true or false/],
    [() => cluster.apply({ kill: ["S1", "S9"] }), /S9/],
  ]) {
    assert.throws(call, { kind: "invalid", message });
  }
  assert.equal(cluster.link(), before);
});

test("the types of a cluster list each method with its arguments", () => {
  const [, body] = /^export class Cluster \{(.*?)^\}/ms.exec(readFileSync(join(INSTALLED, "replicarium.d.ts"), "utf8"));
  const declared = [...body.matchAll(/^ +(\w+)(?:<\w+>)?\((.*)\)/gm)].map(([, name, list]) => [name, list.split(":").length - 1]);
  const names = Object.getOwnPropertyNames(Cluster.prototype).filter((name) => !name.startsWith("__"));
  assert.deepEqual(new Map(declared), new Map(names.map((name) => [name, Cluster.prototype[name].length])));
});

test("the page on headless tests shows the message that its failing test prints", () => {
  const page = readFileSync(join(INSTALLED, "docs", "testing", "README.md"), "utf8").replaceAll("\r\n", "\n");
  const [, code, shown] = /## When a test fails.*?```js\n(.*?)```.*?```text\n(.*?)…/s.exec(page);
  const program = `import { Cluster } from "replicarium";\n${code}`;
  const { stderr } = spawnSync(process.execPath, ["--input-type=module", "--eval", program], { encoding: "utf8" });
  assert.ok(stderr.includes(shown), stderr);
});

test("the manual's test of a partition passes", () => {
  const page = readFileSync(join(INSTALLED, "docs", "testing", "README.md"), "utf8").replaceAll("\r\n", "\n");
  const [, code] = /## A partition.*?```js\n(.*?)```/s.exec(page);
  const program = `import assert from "node:assert/strict";\nimport { Cluster } from "replicarium";\n${code}`;
  const { status, stderr } = spawnSync(process.execPath, ["--input-type=module", "--eval", program], { encoding: "utf8" });
  assert.equal(status, 0, stderr);
});

test("a scenario can be one line", () => {
  assert.equal(new Session("version = 2").view().servers.length, 3);
  assert.throws(() => new Session("tree-copies"), /no built-in scenario/);
});

test("a freed session or cluster says so", () => {
  const session = new Session("three-copies");
  session.free();
  for (const call of [() => session.ledger(), () => session.link(), () => session.now, () => session.free(), () => new Session("three-copies").compare(session)]) {
    assert.throws(call, { message: "this session was freed" });
  }
  const cluster = withFile();
  const shared = cluster.session();
  cluster.free();
  assert.throws(() => cluster.read("a"), { message: "this cluster was freed" });
  assert.equal(shared.ledger().rows[0].verdict, "safe");
});

test("every method of a cluster refuses an extra server or option", () => {
  const cluster = withFile(3);
  assert.throws(() => cluster.kill("S1", "S2"), { name: "ClusterError", kind: "invalid", message: "kill takes 1 argument, but got 2" });
  assert.throws(() => cluster.kill("S1", "S2", "S3"), /but got 3/);
  assert.throws(() => new Cluster(3, { protocol: "raft" }), /new Cluster takes 1 argument/);
  for (const name of Object.getOwnPropertyNames(Cluster.prototype).filter((name) => !/^(__|constructor)/.test(name))) {
    for (const extra of ["S2", ["S2"], { after: 500 }]) {
      assert.throws(() => cluster[name](...Array(cluster[name].length).fill("S1"), extra), new RegExp(`${name} takes`));
    }
  }
  assert.deepEqual(cluster.copies("a"), ["S1", "S2", "S3"]);
});

test("a cluster refuses a second file, zone or command, a third side, and another encoding or unit", () => {
  const cluster = withFile(3);
  cluster.write("b", "two");
  for (const call of [
    () => cluster.delete("a", "b"),
    () => cluster.zoneOutage("A", "B"),
    () => cluster.apply("kill S1", "kill S2"),
    () => cluster.partition(["S1"], ["S2"]),
    () => cluster.read("a", "hex"),
    () => cluster.advance(5, "s"),
    () => new Cluster(3, "raft"),
  ]) {
    assert.throws(call, { kind: "invalid", reason: /takes 1 argument, but got 2/ });
  }
});

test("a backup is named in a method of its own, and never ignored", () => {
  const cluster = new Cluster({ settings: { backups: [{ name: "daily" }, { name: "weekly" }] } });
  cluster.write("a", "good");
  cluster.backUpTo("weekly");
  cluster.write("a", "spoilt");
  cluster.backUpTo("daily");
  for (const extra of ["weekly", "2 s", 2000]) {
    assert.throws(() => cluster.restore("a", extra), { kind: "invalid", message: /restoreFrom/ });
  }
  assert.throws(() => cluster.backUp("weekly"), { kind: "invalid" });
  cluster.restoreFrom("weekly", "a");
  assert.equal(cluster.read("a"), "good");
});

test("a call may name the only backup", () => {
  const cluster = new Cluster({ settings: { backups: [{ name: "vault" }] } });
  cluster.write("a", "good");
  cluster.backUp("a");
  cluster.backUp("vault");
  cluster.write("a", "spoilt");
  cluster.restore("a", "vault");
  assert.equal(cluster.read("a"), "good");
});

test("a cluster ignores harmless extra arguments", () => {
  const cluster = new Cluster(3, {});
  cluster.write("a", "one", "utf8");
  assert.equal(cluster.read("a", "utf8"), "one");
  assert.equal(cluster.read("a", { encoding: "utf8" }), "one");
  assert.equal(cluster.read("a", 7), "one");
  cluster.expectRead("a", "one", "a message");
  cluster.advance(5, "ms");
  cluster.partition(["S1"], ["S2", "S3"]);
  cluster.healAll(true);
  cluster.kill("S3", "the last replica");
  assert.deepEqual(cluster.copies("a"), ["S1", "S2"]);
});

test("a cluster's methods work as callbacks, and with a trailing undefined", () => {
  const cluster = withFile(5);
  assert.deepEqual(Array.from(["a", "a", "a"], cluster.read, cluster), ["one", "one", "one"]);
  cluster.settle(new Event("click"));
  ["S2", "S3"].forEach(cluster.kill, cluster);
  new Set(["S4"]).forEach(cluster.kill, cluster);
  cluster.kill("S5", undefined);
  assert.deepEqual(cluster.copies("a"), ["S1"]);
});

test("a service takes its options, and answers with its server and its text", () => {
  const cluster = withFile(3);
  cluster.addService("web", { servers: ["S2", "S3"], mode: "active-active", reads: "a", readFrom: "nearest", capacity: 10, queue: 0 });
  cluster.setInstances("web", 1, "S3");
  assert.deepEqual(cluster.instances("web"), ["S2"]);
  assert.deepEqual(cluster.wait(cluster.startCall("web")), { server: "S2", text: "one", isStale: false });
  assert.equal(cluster.serviceVerdict("web"), "one failure from down");
  cluster.setTraffic("web", 11);
  assert.equal(cluster.serviceVerdict("web"), "overloaded");
  cluster.changeService("web", { capacity: "unlimited" });
  const [report] = cluster.session().services();
  assert.deepEqual(report.singlePoints, [{ server: "S2", verdict: "down", cause: "its only instance is down" }]);
  assert.throws(() => cluster.addService("shop", { instance: 2 }), { kind: "invalid", reason: /instances/ });
  assert.throws(() => cluster.setTraffic("web", -1), { kind: "invalid" });
  cluster.removeService("web");
  assert.throws(() => cluster.call("web"), { kind: "invalid" });
  assert.equal(cluster.wait(cluster.startReadFrom("S3", "a")), "one");
});

test("a cluster takes tiers, a load balancer and the coordinator's servers", () => {
  const cluster = withFile({
    zones: ["East", "West", "East", "West", "North"],
    tiers: { db: ["S1", "S2"], app: ["S3", "S4"] },
    fileTier: "db",
    coordinatorServers: ["S1", "S2", "S3"],
  });
  cluster.addService("web", { tier: "app", instances: 2, reads: "a", balancer: ["S3", "S4"], balancerTimeoutMs: 500 });
  assert.deepEqual([cluster.copies("a"), cluster.activeBalancers("web")], [["S1", "S2"], ["S3"]]);
  assert.deepEqual(cluster.criticalZones("web"), ["East"]);
  cluster.placeCoordinator(["S1", "S2", "S5"]);
  assert.deepEqual(cluster.criticalZones("web"), []);
  assert.equal(cluster.addServerToTier("db", "North"), "S6");
  assert.throws(() => cluster.placeCoordinator("S1"), { kind: "invalid", reason: /array/ });
  assert.throws(() => cluster.addServerToTier("cache"), { kind: "invalid", reason: /db/ });
});

test("a test expects a service's verdict", () => {
  const cluster = withFile(3);
  cluster.addService("web", { instances: 2, reads: "a" });
  cluster.expectVerdict("web", "up");
  assert.throws(() => cluster.expectVerdict("web", "down"), { kind: "expectation", reason: /^web should be down, but web is up/ });
  assert.throws(() => cluster.expectVerdict("web", "safe"), { kind: "invalid", reason: /one failure from down/ });
  assert.throws(() => cluster.expectVerdict("a", "up"), { kind: "invalid", reason: /no service/ });
});

test("a second client calls over its own links, and each service has its own metrics", () => {
  const cluster = new Cluster({ settings: { clients: [{}, {}] } });
  cluster.addService("web");
  cluster.addService("api");
  assert.deepEqual(cluster.wait(cluster.startCallAs("client 2", "web")), cluster.call("web"));
  cluster.partition(["client 2"]);
  assert.throws(() => cluster.callAs("client 2", "web"), { kind: "unavailable" });
  assert.throws(() => cluster.call("web", "client 2"), { kind: "invalid", reason: /callAs/ });
  cluster.call("api");
  const counts = cluster.session().serviceMetrics().map(({ name, calls }) => [name, calls.ok, calls.refused]);
  assert.deepEqual(counts, [["web", 2, 1], ["api", 1, 0]]);
  assert.ok(cluster.serviceMetrics("web").calls.retries > 0);
});

test("an answer has the bytes of a binary file", () => {
  const cluster = withFile(3);
  cluster.addService("web", { reads: "a" });
  cluster.write("a", new Uint8Array([255]));
  const { bytes, siblings } = cluster.call("web");
  assert.deepEqual([...bytes], [255]);
  assert.deepEqual(siblings, []);
});
