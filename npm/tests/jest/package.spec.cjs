/* global expect, test */
const { readFileSync } = require("node:fs");
const { Cluster } = require("replicarium");
require("replicarium/interpreter");

test("a cluster keeps text and bytes", () => {
  const cluster = new Cluster(3);
  cluster.write("a", "Grüße");
  cluster.write("b", Uint8Array.of(255, 0));
  cluster.kill("S1");
  expect(cluster.read("a")).toBe("Grüße");
  expect(cluster.readBytes("b")).toEqual(Uint8Array.of(255, 0));
});

test("a protocol in JavaScript runs", () => {
  const source = JSON.stringify(readFileSync(`${__dirname}/../workshop/quorum-register.txt`, "utf8"));
  const cluster = new Cluster({ protocol: "javascript", settings: { "protocol.source": source } });
  cluster.write("a", "one");
  cluster.crash("S1");
  expect(cluster.read("a")).toBe("one");
});
