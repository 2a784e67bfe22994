import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { Cluster } from "replicarium";

test("a file survives its primary", () => {
  const cluster = new Cluster(3);
  cluster.write("notes.txt", "Meet at 5");
  cluster.addServer();
  cluster.kill("S1");
  assert.equal(cluster.read("notes.txt"), "Meet at 5");
});

test("a standby takes over the website", () => {
  const cluster = new Cluster(3);
  cluster.write("notes.txt", "Meet at 7");
  cluster.addService("web", { instances: 2, reads: "notes.txt" });
  const first = cluster.call("web");
  cluster.kill(first.server);
  const second = cluster.call("web");
  assert.notEqual(second.server, first.server);
  assert.equal(second.text, "Meet at 7");
});

test("asynchronous replication can lose a write", () => {
  const cluster = new Cluster({ servers: 2, settings: { "protocol.acks": "none" } });
  cluster.write("order.txt", "Placed");
  cluster.settle();
  cluster.cut("S1", "S2");
  cluster.write("order.txt", "Paid");
  cluster.kill("S1");
  assert.throws(() => cluster.read("order.txt"), { kind: "lost" });
});

test("a write survives any one kill", async () => {
  const cases = fc.record({
    protocol: fc.constantFrom("primary-replica", "chain", "raft", "quorum"),
    seed: fc.nat(),
    bytes: fc.uint8Array(),
    victim: fc.constantFrom("S1", "S2", "S3"),
    delayMs: fc.nat(100),
  });
  const survives = fc.property(cases, ({ protocol, seed, bytes, victim, delayMs }) => {
    const cluster = new Cluster({ protocol, seed });
    try {
      cluster.write("data.bin", "old");
      const write = cluster.startWrite("data.bin", bytes);
      cluster.advance(delayMs);
      cluster.kill(victim);
      cluster.wait(write);
      cluster.expectRead("data.bin", bytes);
    } finally {
      cluster.free();
    }
  });
  // Remove the seed to try new cases in each run.
  await fc.assert(survives, { seed: 1 });
});
