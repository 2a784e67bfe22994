// Browser contexts that keep the lab's compiled Wasm from one test to the next.
//
// A new context gets a new process, which validates the Wasm and compiles over 12,000 functions before the lab appears.
// V8 shares compiled code among the pages of one process, for as long as one of them holds the module.

import { readdirSync } from "node:fs";

import { dist, visit } from "./browser.mjs";

const PROGRAM = readdirSync(dist).find((name) => /^playground-.*\.wasm$/.test(name));

/** The pages that hold the module, each in a context that no test is using. */
const idleHolders = [];

async function openHolder(home) {
  const holder = await visit(`${home}favicon.svg`, { hasProbe: false });
  await holder.evaluate(async (address) => void (globalThis.module = await WebAssembly.compileStreaming(fetch(address))), home + PROGRAM);
  return holder;
}

/** Runs in the holder. It has the origin and the process of the closed pages, so this comes after their last writes. */
async function clearStorage() {
  localStorage.clear();
  for (const { name } of await indexedDB.databases()) {
    await new Promise((onsuccess, onerror) => Object.assign(indexedDB.deleteDatabase(name), { onsuccess, onerror }));
  }
}

/** Lends a context that has stored nothing for the site at `home`. After a failure, the context is not used again. */
export async function withWarmContext(home, use) {
  const holder = idleHolders.pop() ?? (await openHolder(home));
  const context = holder.context();
  try {
    await use(context);
    await Promise.all(context.pages().filter((page) => page !== holder).map((page) => page.close()));
    await holder.evaluate(clearStorage);
    idleHolders.push(holder);
  } catch (error) {
    await context.close();
    throw error;
  }
}
