#!/usr/bin/env node
// The `replicarium` command of the npm package. An old Node must be able to parse this file, so it loads the rest later.

const OLDEST_NODE = 26;

if (Number.parseInt(process.versions.node) < OLDEST_NODE) {
  console.error(`error: Replicarium needs Node ${OLDEST_NODE} or later, but ${process.execPath} is version ${process.versions.node}.`);
  console.error("Install a current Node from https://nodejs.org.");
  process.exitCode = 2;
} else {
  import("./dispatch.js");
}
