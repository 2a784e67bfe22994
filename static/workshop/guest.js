// The code that runs inside the interpreter, around the user's handlers.

/**
 * Runs the source afresh, freezes its constants, and returns what it defines under a handler's name.
 *
 * @typedef {(handler: string, freeze: (constant: unknown) => void) => unknown} Loader
 */

/**
 * Freezes the interpreter's globals, so that nothing outlives a call. It is passed as text, so it uses nothing outside it.
 * Code that runs in every call avoids template literals and array destructuring, which are slow in QuickJS.
 *
 * @returns {{ check: Function, call: Function }}
 */
export function createGuest() {
  "use strict";
  const HANDLERS = ["onStart", "onRequest", "onMessage", "onTimer", "onSynced"];
  const EFFECTS_LIMIT = 200;
  const JSON_LIMIT = 64_000;
  const DEPTH_LIMIT = 30;
  const PLAIN = "use plain objects, arrays, strings, numbers, booleans and null";
  const TARGET = Symbol();
  const WORD = /^[\w -]+$/;
  // In QuickJS each lookup costs time, and these are needed for every value.
  const { getPrototypeOf, values, prototype: objectPrototype } = Object;
  const { isArray } = Array;
  const { parse, stringify } = JSON;

  /** The current call: handler, server, servers, microseconds, seed, state and arguments. @type {any[]} */
  let input = [];
  let effects = "";
  let effectCount = 0;
  let seed = 0;
  let usesTime = false;
  let usesSeed = false;
  /** @type {string[] | undefined} */
  let servers;
  /** @type {string[] | undefined} */
  let peers;

  /** @type {(text: string) => void} */
  const begin = (text) => {
    input = parse(text);
    seed = input[4];
    effects = "";
    effectCount = 0;
    usesTime = usesSeed = false;
    servers = peers = undefined;
  };

  /** @type {(message: string) => never} */
  const fail = (message) => {
    throw new Error(message);
  };

  /**
   * A frozen property can't be assigned on objects that inherit it either, as in `error.name = "X"`. A setter allows that.
   *
   * @type {(object: object, key: PropertyKey, value: unknown) => void}
   */
  const allowOverride = (object, key, value) => {
    Object.defineProperty(object, key, {
      get: () => value,
      set(own) {
        if (!Reflect.defineProperty(this, key, { value: own, writable: true, enumerable: true, configurable: true })) {
          throw new TypeError("object is not extensible");
        }
      },
    });
  };

  /** @type {(roots: unknown[]) => void} */
  const freezeBuiltIns = (roots) => {
    /** @type {Set<any>} */
    const found = new Set(roots);
    // Nothing inherits from these, so they don't need the slower getters.
    const namespaces = [globalThis, Math, JSON, Reflect, node];
    /** @type {(value: unknown) => unknown} */
    const add = (value) => Object(value) === value && found.add(value);
    for (const object of found) {
      for (const key of Reflect.ownKeys(object)) {
        const { value, writable, configurable } = Object.getOwnPropertyDescriptor(object, key) ?? {};
        if (writable && configurable && !namespaces.includes(object)) {
          allowOverride(object, key, value);
        }
        const { get, set } = Object.getOwnPropertyDescriptor(object, key) ?? {};
        [value, get, set].forEach(add);
      }
      add(getPrototypeOf(Object.freeze(object)));
    }
  };

  /** A change would be lost with the call, so it had better fail. A RegExp must set its `lastIndex`. @type {(value: any) => void} */
  const freezeConstant = (value) => {
    if (typeof value === "object" && !Object.isFrozen(value) && !(value instanceof RegExp)) {
      values(Object.freeze(value)).forEach(freezeConstant);
    }
  };

  /**
   * The first part of a value that JSON would change, as the end of a sentence that starts with the value's name.
   *
   * @type {(value: any, depth: number) => string | undefined}
   */
  const flaw = (value, depth) => {
    if (typeof value !== "object") {
      if (typeof value === "number") {
        return value - value === 0 ? undefined : ` is ${value}, which can't be saved; was a number missing in a calculation?`;
      }
      const isPlain = typeof value === "string" || typeof value === "boolean";
      return isPlain ? undefined : ` is ${value === undefined ? "" : "a "}${typeof value}, which can't be saved; ${PLAIN}`;
    }
    const isList = isArray(value);
    if (!isList && (getPrototypeOf(value) ?? objectPrototype) !== objectPrototype) {
      return ` is a ${value.constructor?.name}, which can't be saved; ${PLAIN}`;
    }
    if (depth > DEPTH_LIMIT) {
      return ` contains itself, or has more than ${DEPTH_LIMIT} levels`;
    }
    const fields = values(value);
    const count = fields.length;
    if (isList && count !== value.length) {
      return " is an array with gaps or named fields, which can't be saved; use an object";
    }
    for (let index = 0; index < count; index++) {
      const field = fields[index];
      // This is the hottest loop, so the usual values don't cost a call.
      if (typeof field === "string" || (typeof field === "number" && field - field === 0) || field === null) {
        continue;
      }
      const found = field === undefined && !isList ? undefined : flaw(field, depth + 1);
      if (found) {
        const key = Object.keys(value)[index];
        return `${depth > 3 ? "" : isList ? `[${key}]` : `.${key}`}${found}`;
      }
    }
    return undefined;
  };

  /** @type {(value: unknown, name: string) => string} */
  const json = (value, name) => {
    if (value === undefined || value === null) {
      return "null";
    }
    const found = flaw(value, 0);
    const text = found ? fail(name + found) : stringify(value);
    return text.length > JSON_LIMIT ? fail(`${name} has more than ${JSON_LIMIT} characters as JSON`) : text;
  };

  /** @type {(line: string) => void} */
  const emit = (line) => {
    effects += "\n" + line;
    if (++effectCount > EFFECTS_LIMIT) {
      fail(`one handler may send, store, set, answer or log at most ${EFFECTS_LIMIT} things`);
    }
  };

  /** @type {(verb: string, id: unknown, value?: unknown) => void} */
  const answer = (verb, id, value) => {
    if (typeof id !== "string") {
      fail(`node.${verb} needs a request's id, not ${JSON.stringify(id)}`);
    }
    const stack = new Error().stack ?? "";
    const line = parseInt(stack.slice(stack.indexOf("protocol:") + "protocol:".length));
    emit(verb + "\tline " + line + ": \t" + stringify(id) + "\t" + json(value, "the value"));
  };

  /** @returns {number} from the generator Mulberry32 */
  const random = () => {
    usesSeed = true;
    seed = (seed + 0x6d2b79f5) | 0;
    let mixed = Math.imul(seed ^ (seed >>> 15), seed | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };

  const unknownField = new Proxy({}, {
    get: (_, name) =>
      typeof name === "symbol" || name === "toJSON"
        ? undefined
        : fail(`there is no node.${name}; a node has id, servers, peers, now, send, store, setTimer, reply, refuse and random`),
    set: () => false,
  });

  /** Every call gets this one object, which is frozen with the built-ins. */
  const node = {
    __proto__: unknownField,
    get id() {
      return input[1];
    },
    get servers() {
      return (servers ??= input[2].slice());
    },
    get peers() {
      return (peers ??= input[2].filter((/** @type {string} */ server) => server !== input[1]));
    },
    get now() {
      usesTime = true;
      return input[3] / 1000;
    },
    random,
    send(/** @type {string} */ to, /** @type {any} */ message) {
      if (!input[2].includes(to)) {
        fail(`node.send needs one of the servers ${input[2].join(", ")}, not ${JSON.stringify(to)}`);
      }
      if (typeof message?.type !== "string" || !WORD.test(message.type)) {
        fail('a message is an object with a word as its type, such as { type: "ack" }');
      }
      emit('send\t"' + to + '"\t"' + message.type + '"\t' + json(message, "message"));
    },
    store(/** @type {unknown} */ key, /** @type {unknown} */ value, /** @type {unknown} */ tag) {
      if (typeof key !== "string") {
        fail(`node.store needs a string as its key, not ${JSON.stringify(key)}`);
      }
      emit("store\t" + json(key, "key") + "\t" + json(value, "value") + "\t" + json(tag, "tag"));
    },
    setTimer(/** @type {number} */ milliseconds, /** @type {unknown} */ timer) {
      if (!Number.isFinite(milliseconds) || milliseconds < 0) {
        fail(`node.setTimer needs a number of milliseconds first, not ${String(milliseconds)}`);
      }
      emit("timer\t" + Math.round(milliseconds * 1000) + "\t" + json(timer, "timer"));
    },
    reply: (/** @type {unknown} */ request, /** @type {unknown} */ value) => answer("reply", request, value),
    refuse: (/** @type {unknown} */ request) => answer("refuse", request),
  };

  /**
   * A view of the state that fails at the assignment of something that can't be saved.
   *
   * @type {(object: any, path: string) => any}
   */
  const watched = (object, path) => new Proxy(object, {
    get: (_, key) => {
      const value = key === TARGET ? undefined : object[key];
      return key === TARGET ? object : value && typeof value === "object" ? watched(value, `${path}.${String(key)}`) : value;
    },
    set: (_, key, value) => {
      object[key] = value?.[TARGET] ?? value;
      return Boolean(json(object, path));
    },
  });

  /**
   * Checks the names at the top of the source.
   *
   * @param {() => (code: string) => any} load runs the source, and returns an `eval` in its scope
   * @param {string} source
   * @returns {string} the names of its constants
   */
  function check(load, source) {
    begin('["", "", [], 0, 0]');
    const evaluate = load();
    /** @type {(code: string) => boolean} */
    const works = (code) => {
      try {
        evaluate(code);
        return true;
      } catch {
        return false;
      }
    };
    /** @type {(name: string) => string} */
    const line = (name) => {
      const place = new RegExp(`^(let|var|const|function)\\b.*\\b${name.replaceAll("$", "")}\\b`);
      return `line ${source.split("\n").findIndex((text) => place.test(text)) + 1 || 1}`;
    };
    /** @type {string[]} */
    const words = source.match(/[\p{L}_$][\p{L}\p{N}_$]*/gu) ?? [];
    const names = [...new Set(words)].filter((name) => !(name in globalThis) && works(`(${name}, (${name}) => 0)`));
    for (const name of names) {
      const value = evaluate(name);
      if (value instanceof Map || value instanceof Set) {
        const [kind, instead] = value instanceof Map ? ["Map", "a plain object"] : ["Set", "an array"];
        fail(`${line(name)}: ${name} is a ${kind}, which can't be a constant here; use ${instead}, and keep it in state if it changes`);
      }
      if (typeof value !== "function" && works(`${name} = ${name}`)) {
        fail(`${line(name)}: ${name} would be shared by all servers and survive crashes; keep it in state, or use const if it never changes`);
      }
      if (/^on[A-Z]/.test(name) && !HANDLERS.includes(name) && words.indexOf(name) === words.lastIndexOf(name)) {
        fail(`${line(name)}: nothing calls ${name}; the handlers are ${HANDLERS.join(", ")}`);
      }
    }
    return names.filter((name) => typeof evaluate(name) === "object").join(",");
  }

  /**
   * @param {Loader} load
   * @param {string} text
   * @param {boolean} isWatched
   * @returns {unknown} the state
   */
  function run(load, text, isWatched) {
    begin(text);
    const name = input[0];
    const handler = load(name, freezeConstant);
    if (typeof handler !== "function") {
      return name === "onStart" || name === "onSynced" ? input[5] : fail(`the code has no function ${name}`);
    }
    const state = isWatched ? watched(input[5], "state") : input[5];
    const args = input[6];
    const result = args.length === 1 ? handler(state, args[0], node) : handler(state, args[0], args[1], node);
    if (typeof result?.then === "function" || typeof result?.next === "function") {
      fail(`${name} must be a plain function, without async or *; to wait, use a timer or a message`);
    }
    return input[5];
  }

  /**
   * Runs one handler. `crates/engine/src/replication/protocols/script` writes the call and reads the result.
   *
   * @param {Loader} load
   * @param {string} text
   * @returns {string} a 0 or 1 each for whether it used the time and the seed, the state, and a line for each effect
   */
  function call(load, text) {
    const state = run(load, text, false);
    try {
      const result = json(state, "state") + effects;
      return (usesTime ? "1" : "0") + (usesSeed ? "1" : "0") + result;
    } catch (error) {
      // A second run finds the line.
      run(load, text, true);
      throw error;
    }
  }

  const missing = { Date: "node.now", setTimeout: "node.setTimer", setInterval: "node.setTimer", Promise: "messages and timers" };
  for (const [name, instead] of Object.entries(missing)) {
    Object.defineProperty(globalThis, name, { get: () => fail(`there is no ${name} here; use ${instead}`) });
  }
  // They would show when garbage is collected.
  ["WeakRef", "FinalizationRegistry"].forEach((name) => Reflect.deleteProperty(globalThis, name));
  Math.random = random;
  /** @type {(...parts: unknown[]) => void} */
  const log = (...parts) => {
    const text = parts.map((value) => (typeof value === "string" ? value : JSON.stringify(value))).join(" ");
    emit(`changed\t1\tlogs “${text.replace(/\s+/g, " ").slice(0, 200)}”`);
  };
  Object.assign(globalThis, { console: { log }, structuredClone: (/** @type {unknown} */ value) => JSON.parse(json(value, "the value")) });
  const iterators = [[], "", new Map(), new Set()].map((collection) => collection[Symbol.iterator]());
  const helpers = (0, eval)('[[].values().map?.(Number), Iterator.from({ next() {} }), "".matchAll(/ /g)]');
  freezeBuiltIns([globalThis, node, iterators, helpers, (0, eval)("[function* () {}, async function () {}, async function* () {}]")]);
  return { check, call };
}
