// The interpreter of the workshop, without the engine: its cache, its limits, and the JavaScript that it allows.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { INSTALLED } from "./cli.mjs";

const WORKSHOP = join(INSTALLED, "site", "workshop");
const WASM = readFileSync(join(WORKSHOP, "lib", "jitl-quickjs-wasmfile-release-sync", "emscripten-module.wasm"));
const { createInterpreter } = await import(pathToFileURL(join(WORKSHOP, "interpreter.js")));
const { ResultCache } = await import(pathToFileURL(join(WORKSHOP, "cache.js")));
const cached = await createInterpreter(WASM);
const uncached = await createInterpreter(WASM, { cacheCharacters: 0 });

const onTimer = (body) => `function onTimer(state, timer, node) {\n  ${body}\n}`;
const call = ({ server = "S1", time = 0, seed = 0, state = {}, timer = null } = {}) =>
  JSON.stringify(["onTimer", server, ["S1", "S2"], time, seed, state, [timer]]);
const stateAfter = (body, input) => {
  const result = uncached(onTimer(body), call(input));
  assert.match(result, /^state\t/, body);
  return JSON.parse(result.split("\n")[0].slice("state\t".length));
};

test("the cache gives the same results, whatever a call depends on", () => {
  const sources = [
    onTimer("state.a = [node.id, timer, state.a ?? 0];"),
    onTimer("state.a = node.now;"),
    onTimer("state.a = { ...node }.now;"),
    onTimer("state.a = node.random();"),
    onTimer("if (node.now > 1) state.a = Math.random();"),
    onTimer("if (node.random() > 0.5) state.a = node.now;"),
    onTimer("if (node.now < 2) throw new Error(node.random());"),
    `const LUCK = Math.random();\n${onTimer("state.a = LUCK;")}`,
  ];
  const others = [{}, { server: "S2" }, { state: { a: 1 } }, { timer: 1 }];
  const calls = [1000, 2000, 3000].flatMap((time) => [0, 1, 2].flatMap((seed) => others.map((other) => call({ time, seed, ...other }))));
  for (const source of sources) {
    const expected = calls.map((text) => uncached(source, text));
    assert.ok(new Set(expected).size > 2, source);
    assert.deepEqual([...calls, ...calls].map((text) => cached(source, text)), [...expected, ...expected], source);
  }
});

test("the cache answers a call at another time, and forgets when it is full", () => {
  const cache = new ResultCache(1000);
  const get = (key, time, text) => cache.get(key, time, "0", () => ({ text, usesTime: false, usesSeed: true }));
  assert.deepEqual([get("a", "1", "first"), get("a", "2", "second")], ["first", "first"]);
  get("b", "1", "x".repeat(1000));
  assert.equal(get("a", "1", "third"), "third");
});

test("a call leaves nothing on the node", () => {
  for (let round = 0; round < 2; round++) {
    assert.deepEqual(stateAfter("state.a = [node.peers.pop(), node.servers.pop(), node.servers.length];"), { a: ["S2", "S2", 1] });
  }
  for (const body of ["node.kept = 1;", "node.send.kept = 1;", "Object.getPrototypeOf(node).kept = 1;"]) {
    assert.match(uncached(onTimer(body), call()), /^error\tline 2: TypeError/, body);
  }
});

test("the limit on steps doesn't depend on earlier calls", () => {
  const passes = (rounds) => uncached(onTimer("for (let i = 0; i < timer; i++);"), call({ timer: rounds })).startsWith("state");
  let [most, tooMany] = [100_000, 110_000];
  while (tooMany - most > 1) {
    const middle = Math.floor((most + tooMany) / 2);
    [most, tooMany] = passes(middle) ? [middle, tooMany] : [most, middle];
  }
  for (let earlier = 0; earlier < 5000; earlier += 700) {
    assert.deepEqual([passes(earlier), passes(most), passes(earlier), passes(tooMany)], [true, true, true, false]);
  }
});

test("the limit on memory doesn't depend on earlier calls", () => {
  const fill = "const all = []; try { for (;;) all.push(new ArrayBuffer(1e5)); } catch { state.count = all.splice(0).length; }";
  const before = stateAfter(fill);
  stateAfter("const cycle = [new ArrayBuffer(2e7)]; cycle.push(cycle);");
  assert.deepEqual(stateAfter(fill), before);
});

test("code that overflows the host's stack doesn't harm later code", () => {
  const depth = "const down = (n) => { try { return down(n + 1); } catch { return n; } }; state.depth = down(0);";
  const before = stateAfter(depth);
  const nested = `${"(".repeat(1000)}1${")".repeat(1000)}`;
  for (let round = 0; round < 60; round++) {
    assert.match(uncached(onTimer(`${nested}; // ${round}`), call()), /^error\t.*nested too deeply/);
    assert.match(uncached(onTimer(`eval("${nested}");`), call()), /^error\t.*nested too deeply/);
  }
  assert.deepEqual(stateAfter(depth), before);
});

test("a slow built-in function fails its call and every later call of that source", async () => {
  const interpret = await createInterpreter(WASM, { milliseconds: 200 });
  const source = onTimer("if (timer) Array.prototype.includes.call({ length: 3e7 }, 1);");
  const result = interpret(source, call({ timer: true }));
  assert.match(result, /^timeout\tline 1: one call took more than 0\.2 real seconds/);
  assert.equal(interpret(source, call()), result);
  assert.equal(interpret(onTimer(""), call()), "state\t{}");
});

test("an object can override what it inherits from a built-in", () => {
  for (const [body, expected] of [
    ['class Late extends Error { constructor() { super(); this.name = "Late"; this.message = "x"; } } state.a = `${new Late()}`;', "Late: x"],
    ['state.a = {}; state.a["constructor"] = 1; state.a.valueOf = 2; state.a.valueOf += 1;', { constructor: 1, valueOf: 3 }],
    ['const own = {}; own.toString = () => "mine"; state.a = `${own}`;', "mine"],
    ['function Old() {} Old.prototype = Object.create(Array.prototype); Old.prototype.join = () => "mine"; state.a = `${new Old()}`;', "mine"],
    ["const map = new Map(); map.get = () => 1; state.a = map.get();", 1],
    ["class List extends Array {} List.of = () => 1; state.a = List.of();", 1],
  ]) {
    assert.deepEqual(stateAfter(body), { a: expected });
  }
  assert.match(uncached(onTimer("delete state.constructor;"), call({ state: { constructor: 1 } })), /deletes constructor$/);
  assert.match(uncached(`const DOTS = /\\./g;\n${onTimer('state.a = "a.b".replace(DOTS, "");')}`, call()), /^state\t{"a":"ab"}/);
});

test("the built-ins themselves can't be changed", () => {
  for (const body of [
    "Object.prototype.toString = 1;",
    'Error.prototype.name = "X";',
    "Array.prototype.push.kept = 1;",
    "Object.keys = 1;",
    "Math.floor = 1;",
    "delete Array.prototype.push;",
    'Object.getOwnPropertyDescriptor(Array.prototype, "push").set.kept = 1;',
    'Object.getOwnPropertyDescriptor(Array.prototype, "push").set.prototype.kept = 1;',
  ]) {
    assert.match(uncached(onTimer(body), call()), /^error\tline 2: TypeError/, body);
  }
});

test("a Map or a Set outside the handlers is refused with advice", () => {
  const result = (line) => uncached(`\n${line}\n${onTimer("")}`, call());
  assert.match(result("const data = new Map();"), /^error\tline 2: data is a Map, which can't be a constant here; use a plain object, and keep it in state/);
  assert.match(result("const seen = new Set();"), /^error\tline 2: seen is a Set, which can't be a constant here; use an array/);
});
