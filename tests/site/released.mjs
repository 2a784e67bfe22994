// The frozen fixtures of the releases. See docs/reference/compatibility.md.

import { readFileSync } from "node:fs";

/** A JSON file below tests/fixtures/released/. */
export const fixture = (path) => JSON.parse(readFileSync(new URL(`../fixtures/released/${path}`, import.meta.url)));

/** Whether a value has everything in a pattern. `<string>`, `<number>` and the like stand for any value of that type. */
export function matches(value, pattern) {
  if (Array.isArray(pattern)) {
    return Array.isArray(value) && pattern.every((part) => value.some((item) => matches(item, part)));
  }
  if (pattern !== null && typeof pattern === "object") {
    return Object.entries(pattern).every(([name, part]) => matches(value?.[name], part));
  }
  return value === pattern || pattern === `<${typeof value}>`;
}
