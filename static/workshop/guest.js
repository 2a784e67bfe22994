// The code that runs inside the interpreter, around the user's handlers.

/**
 * Freezes the interpreter's globals, so that nothing outlives a call. It is passed as text, so it uses nothing outside it.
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
  /** @type {string[]} */
  let effects = [];
  let seed = 0;

  /** @type {(message: string) => never} */
  const fail = (message) => {
    throw new Error(message);
  };

  /** @type {(value: any, seen?: Set<unknown>) => void} */
  const freeze = (value, seen = new Set()) => {
    if (Object(value) === value && !seen.has(value)) {
      seen.add(Object.freeze(value));
      const fields = Reflect.ownKeys(value).map((key) => Object.getOwnPropertyDescriptor(value, key) ?? {});
      fields.forEach((field) => [field.value, field.get, field.set].forEach((part) => freeze(part, seen)));
      freeze(Object.getPrototypeOf(value), seen);
    }
  };

  /** A change would be lost with the call, so it had better fail. @type {(value: any) => void} */
  const freezeConstant = (value) => {
    if (typeof value === "object" && !Object.isFrozen(value)) {
      Object.values(Object.freeze(value)).forEach(freezeConstant);
    }
  };

  /**
   * The first part of a value that JSON would change, as the end of a sentence that starts with the value's name.
   *
   * @type {(value: any, depth?: number) => string | undefined}
   */
  const flaw = (value, depth = 0) => {
    if (typeof value !== "object") {
      const isPlain = typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);
      if (typeof value === "number" && !isPlain) {
        return ` is ${value}, which can't be saved; was a number missing in a calculation?`;
      }
      return isPlain ? undefined : ` is ${value === undefined ? "" : "a "}${typeof value}, which can't be saved; ${PLAIN}`;
    }
    const isArray = Array.isArray(value);
    if (value && !isArray && (Object.getPrototypeOf(value) ?? Object.prototype) !== Object.prototype) {
      return ` is a ${value.constructor?.name}, which can't be saved; ${PLAIN}`;
    }
    if (depth > DEPTH_LIMIT) {
      return ` contains itself, or has more than ${DEPTH_LIMIT} levels`;
    }
    const keys = value ? Object.keys(value) : [];
    if (isArray && keys.length !== value.length) {
      return " is an array with gaps or named fields, which can't be saved; use an object";
    }
    for (const key of keys) {
      const field = value[key];
      const found = typeof field === "string" || (field === undefined && !isArray) ? undefined : flaw(field, depth + 1);
      if (found) {
        return `${depth > 3 ? "" : isArray ? `[${key}]` : `.${key}`}${found}`;
      }
    }
    return undefined;
  };

  /** @type {(value: unknown, name: string) => string} */
  const json = (value, name) => {
    const found = flaw(value ?? null);
    const text = found ? fail(name + found) : JSON.stringify(value ?? null);
    return text.length > JSON_LIMIT ? fail(`${name} has more than ${JSON_LIMIT} characters as JSON`) : text;
  };

  /** @type {(...fields: unknown[]) => void} */
  const emit = (...fields) => {
    if (effects.push(fields.join("\t")) > EFFECTS_LIMIT) {
      fail(`one handler may send, store, set, answer or log at most ${EFFECTS_LIMIT} things`);
    }
  };

  /** @type {(verb: string, id: unknown, value?: unknown) => void} */
  const answer = (verb, id, value) => {
    if (typeof id !== "string") {
      fail(`node.${verb} needs a request's id, not ${JSON.stringify(id)}`);
    }
    emit(verb, `line ${/protocol:(\d+)/.exec(new Error().stack ?? "")?.[1]}: `, JSON.stringify(id), json(value, "the value"));
  };

  /** @returns {number} from the generator Mulberry32 */
  const random = () => {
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

  /** @type {(id: string, servers: string[], now: number) => object} */
  const createNode = (id, servers, now) => Object.freeze({
    __proto__: unknownField,
    id,
    servers,
    peers: servers.filter((server) => server !== id),
    now,
    random,
    send(/** @type {string} */ to, /** @type {any} */ message) {
      if (!servers.includes(to)) {
        fail(`node.send needs one of the servers ${servers.join(", ")}, not ${JSON.stringify(to)}`);
      }
      if (typeof message?.type !== "string" || !/^[\w -]+$/.test(message.type)) {
        fail('a message is an object with a word as its type, such as { type: "ack" }');
      }
      emit("send", `"${to}"`, `"${message.type}"`, json(message, "message"));
    },
    store(/** @type {unknown} */ key, /** @type {unknown} */ value, /** @type {unknown} */ tag) {
      if (typeof key !== "string") {
        fail(`node.store needs a string as its key, not ${JSON.stringify(key)}`);
      }
      emit("store", json(key, "key"), json(value, "value"), json(tag, "tag"));
    },
    setTimer(/** @type {number} */ milliseconds, /** @type {unknown} */ timer) {
      if (!Number.isFinite(milliseconds) || milliseconds < 0) {
        fail(`node.setTimer needs a number of milliseconds first, not ${String(milliseconds)}`);
      }
      emit("timer", Math.round(milliseconds * 1000), json(timer, "timer"));
    },
    reply: (/** @type {unknown} */ request, /** @type {unknown} */ value) => answer("reply", request, value),
    refuse: (/** @type {unknown} */ request) => answer("refuse", request),
  });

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
    /** @type {string[]} */
    const words = source.match(/[\p{L}_$][\p{L}\p{N}_$]*/gu) ?? [];
    const names = [...new Set(words)].filter((name) => !(name in globalThis) && works(`(${name}, (${name}) => 0)`));
    for (const name of names) {
      const value = evaluate(name);
      const place = new RegExp(`^(let|var|const|function)\\b.*\\b${name.replaceAll("$", "")}\\b`);
      const line = `line ${source.split("\n").findIndex((text) => place.test(text)) + 1 || 1}`;
      if (typeof value !== "function" && (works(`${name} = ${name}`) || value instanceof Map || value instanceof Set)) {
        fail(`${line}: ${name} would be shared by all servers and survive crashes; keep it in state, or use const if it never changes`);
      }
      if (/^on[A-Z]/.test(name) && !HANDLERS.includes(name) && words.indexOf(name) === words.lastIndexOf(name)) {
        fail(`${line}: nothing calls ${name}; the handlers are ${HANDLERS.join(", ")}`);
      }
    }
    return names.filter((name) => typeof evaluate(name) === "object").join(",");
  }

  /**
   * Runs one handler. `crates/engine/src/replication/protocols/script` writes the call and reads the result.
   *
   * @param {() => [Record<string, Function>, unknown[]]} load runs the source, and returns its handlers and constants
   * @param {string} text
   * @returns {string} the state, and a line for each effect
   */
  function call(load, text) {
    /** @type {(wrap: (state: unknown, path: string) => unknown) => unknown} */
    const run = (wrap) => {
      const [name, id, servers, micros, firstSeed, state, args] = JSON.parse(text);
      [effects, seed] = [[], firstSeed];
      const [handlers, constants] = load();
      constants.forEach(freezeConstant);
      if (!handlers[name] && name !== "onStart" && name !== "onSynced") {
        fail(`the code has no function ${name}`);
      }
      const result = handlers[name]?.(wrap(state, "state"), ...args, createNode(id, servers, micros / 1000));
      if (typeof result?.then === "function" || typeof result?.next === "function") {
        fail(`${name} must be a plain function, without async or *; to wait, use a timer or a message`);
      }
      return state;
    };
    const state = run((state) => state);
    try {
      return [json(state, "state"), ...effects].join("\n");
    } catch (error) {
      // A second run finds the line.
      run(watched);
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
  /** @type {(...values: unknown[]) => void} */
  const log = (...values) => {
    const text = values.map((value) => (typeof value === "string" ? value : JSON.stringify(value))).join(" ");
    emit("changed", 1, `logs “${text.replace(/\s+/g, " ").slice(0, 200)}”`);
  };
  Object.assign(globalThis, { console: { log }, structuredClone: (/** @type {unknown} */ value) => JSON.parse(json(value, "the value")) });
  const iterators = [[], "", new Map(), new Set()].map((collection) => collection[Symbol.iterator]());
  const helpers = (0, eval)('[[].values().map?.(Number), Iterator.from({ next() {} }), "".matchAll(/ /g)]');
  freeze([globalThis, iterators, helpers, (0, eval)("[function* () {}, async function () {}, async function* () {}]")]);
  return { check, call };
}
