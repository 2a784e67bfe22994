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

/** Runs in the page: fills the browser's storage as a release left it. A text in a database stands for bytes, in Base64. */
export async function fillStorage(storage) {
  Object.assign(localStorage, storage.localStorage);
  Object.assign(sessionStorage, storage.sessionStorage);
  const decode = (text) => Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));
  for (const { name, version, stores } of storage.databases) {
    const request = indexedDB.open(name, version);
    request.onupgradeneeded = () => {
      for (const [storeName, values] of Object.entries(stores)) {
        const store = request.result.createObjectStore(storeName);
        for (const [key, value] of Object.entries(values)) {
          store.put(typeof value === "string" ? decode(value) : value, key);
        }
      }
    };
    await new Promise((resolve) => (request.onsuccess = resolve));
    request.result.close();
  }
}
