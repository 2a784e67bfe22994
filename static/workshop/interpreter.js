// Runs a user's handlers in QuickJS, which has no access to the page, the network, files, real time or real randomness.

import release from "@jitl/quickjs-wasmfile-release-sync";
import { newQuickJSWASMModuleFromVariant, newVariant } from "quickjs-emscripten-core";
import { ResultCache } from "./cache.js";
import { changes } from "./changes.js";
import { createGuest } from "./guest.js";

/** @typedef {import("quickjs-emscripten-core").QuickJSHandle} Handle */

/** QuickJS asks whether to stop after every 10,000 loop rounds and calls. */
const INTERRUPTS_LIMIT = 20;
/** A built-in function counts as one step, however long it takes. */
const MILLISECONDS_LIMIT = 5_000;
/** QuickJS's own limit on memory doesn't hold in Wasm, so the Wasm's memory has one: 48 MB. */
const MEMORY_PAGES = 768;
/** After set-up, QuickJS uses about 6 MB at the start of the memory. */
const SNAPSHOT_BYTES = 8 * 2 ** 20;
const CACHE_CHARACTERS = 8_000_000;
/** It must be reached before the host's stack is full. */
const STACK_BYTES = 48_000;
const SOURCES_KEPT = 8;
/** What comes before the state in a call: the handler and the servers, the time, and the seed. */
const CALL_HEAD = /^([^\]]*\]),(\d+),(\d+),/;
const HANDLERS = ["onStart", "onRequest", "onMessage", "onTimer", "onSynced"];
/** QuickJS's messages that a student could not act on. @type {Record<string, string>} */
const PLAINER = {
  interrupted: "it takes too many steps; is there an endless loop?",
  "out of memory": "it uses too much memory",
  "string too long": "it uses too much memory",
  "unexpected token in expression: ''": "SyntaxError: the code ends too early; is a } or ) missing?",
  "object is not extensible": "TypeError: constants outside the handlers and built-in objects can't be changed; keep data in state",
  "stack overflow": "calls are nested too deeply; is there an endless recursion?",
};

/** An error of the user's code, with its line. */
class CodeError extends Error {
  /** The first field of the call's result. */
  kind = "error";
}

/** A call has taken too much real time. That depends on the computer, so the code gets no grade. */
class TimeoutError extends CodeError {
  kind = "timeout";
}

/** It has its full size from the start, so a request to grow means that it is full. */
class FixedMemory extends WebAssembly.Memory {
  isFull = false;

  constructor() {
    super({ initial: MEMORY_PAGES, maximum: MEMORY_PAGES });
  }

  /** @returns {never} */
  grow() {
    this.isFull = true;
    throw new RangeError("out of memory");
  }
}

/** One QuickJS context. No call leaves anything in it that a later call could see. */
class Sandbox {
  #interruptsLeft = 0;
  #deadline = 0;
  #needsReset = false;
  #task = () => {};
  /** @type {Map<string, Handle>} */
  #loaders = new Map();
  #context;
  #memory;
  #milliseconds;
  #guest;
  #runTask;
  #snapshot;

  /**
   * @param {import("quickjs-emscripten-core").QuickJSContext} context
   * @param {FixedMemory} memory
   * @param {number} milliseconds
   */
  constructor(context, memory, milliseconds) {
    this.#context = context;
    this.#memory = memory;
    this.#milliseconds = milliseconds;
    const guest = this.#evaluate(`(${createGuest})()`, "guest");
    this.#guest = { check: context.getProp(guest, "check"), call: context.getProp(guest, "call") };
    this.#runTask = context.newFunction("task", () => this.#task());
    context.runtime.setMaxStackSize(STACK_BYTES);
    context.runtime.setInterruptHandler(() => {
      const mustStop = --this.#interruptsLeft < 0 || performance.now() > this.#deadline;
      this.#needsReset ||= mustStop;
      return mustStop;
    });
    // The snapshot is taken right after an interrupt, so that a call after a reset has its full number of steps.
    context.evalCode("for (;;);").dispose();
    this.#needsReset = false;
    this.#snapshot = new Uint8Array(memory.buffer.slice(0, SNAPSHOT_BYTES));
  }

  /**
   * Checks a source.
   *
   * @param {string} source
   * @returns {string} the code of a `Loader`, which runs the source afresh so that no variable survives a call
   */
  check(source) {
    /** @type {(end: string, parameters?: string) => string} */
    const wrap = (end, parameters = "") => `((${parameters}) => { "use strict"; ${source}\n;${end}; })`;
    const constants = this.#decide(() => {
      this.#evaluate(`"use strict"; ${source}`, "protocol", true).dispose();
      return this.#evaluate(wrap("return ($code) => eval($code)"), "protocol").consume((scope) => this.#callGuest("check", scope, source));
    });
    const handlers = HANDLERS.map((name) => `case "${name}": return typeof ${name} === "function" && ${name};`);
    return wrap(`${constants && `[${constants}].forEach($$freeze);`} switch ($$handler) { ${handlers.join(" ")} }`, "$$handler, $$freeze");
  }

  /**
   * @param {string} code a result of `check`
   * @param {string} call
   * @returns {string} the result of the guest's `call`
   */
  run(code, call) {
    this.#needsReset ||= this.#loaders.size > SOURCES_KEPT;
    return this.#decide(() => {
      const loader = this.#loaders.get(code) ?? this.#evaluate(code, "protocol");
      this.#loaders.set(code, loader);
      return this.#callGuest("call", loader, call);
    });
  }

  /**
   * Earlier calls leave garbage and a partly used step counter. So a task that reaches a limit runs again after a reset, and
   * that run decides. The first run gets fewer steps, so it can't succeed where the second would fail.
   *
   * @param {() => string} task
   * @returns {string}
   */
  #decide(task) {
    let outcome = this.#attempt(task, INTERRUPTS_LIMIT - 1);
    if (this.#needsReset) {
      outcome = this.#attempt(task, INTERRUPTS_LIMIT);
    }
    if (outcome instanceof CodeError) {
      throw outcome;
    }
    return outcome;
  }

  /**
   * @param {() => string} task
   * @param {number} interrupts
   * @returns {string | CodeError}
   */
  #attempt(task, interrupts) {
    if (this.#needsReset) {
      new Uint8Array(this.#memory.buffer).set(this.#snapshot);
      this.#loaders.clear();
      this.#needsReset = this.#memory.isFull = false;
    }
    this.#interruptsLeft = interrupts;
    this.#deadline = performance.now() + this.#milliseconds;
    const outcome = this.#guard(task);
    this.#needsReset ||= this.#memory.isFull;
    if (performance.now() > this.#deadline) {
      const seconds = this.#milliseconds / 1000;
      throw new TimeoutError(`one call took more than ${seconds} real seconds; is a built-in function working on a very large string or array?`);
    }
    return outcome;
  }

  /**
   * If the host's stack overflows, the Wasm's stack pointer stays where it was, and the snapshot doesn't hold that pointer.
   * So the task runs in a callback from QuickJS, which restores the pointer when the callback returns.
   *
   * @param {() => string} task
   * @returns {string | CodeError}
   */
  #guard(task) {
    const { runtime } = this.#context;
    /** @type {string | CodeError} */
    let outcome = "";
    /** @type {(action: () => unknown) => void} */
    const catching = (action) => {
      try {
        action();
      } catch (error) {
        this.#needsReset ||= !(error instanceof CodeError);
        outcome = error instanceof CodeError ? error : new CodeError(hostMessage(error));
      }
    };
    this.#task = () => {
      catching(() => (outcome = task()));
      // An async helper leaves a job, which would hold its memory for ever.
      if (!this.#needsReset && runtime.hasPendingJob()) {
        catching(() => runtime.executePendingJobs().dispose());
        this.#needsReset ||= runtime.hasPendingJob();
      }
    };
    catching(() => this.#unwrap(this.#context.callFunction(this.#runTask, this.#context.undefined)).dispose());
    return outcome;
  }

  /**
   * @param {string} code
   * @param {string} name
   * @param {boolean} compileOnly
   * @returns {Handle}
   */
  #evaluate(code, name, compileOnly = false) {
    return this.#unwrap(this.#context.evalCode(code, name, { type: "global", compileOnly }));
  }

  /**
   * @param {"check" | "call"} method
   * @param {Handle} loader
   * @param {string} text
   * @returns {string}
   */
  #callGuest(method, loader, text) {
    const context = this.#context;
    const result = context.newString(text).consume((argument) => context.callFunction(this.#guest[method], context.undefined, loader, argument));
    return this.#unwrap(result).consume(context.getString);
  }

  /**
   * @param {import("quickjs-emscripten-core").SuccessOrFail<Handle, Handle>} result
   * @returns {Handle}
   */
  #unwrap(result) {
    if (!result.error) {
      return result.value;
    }
    this.#interruptsLeft = INTERRUPTS_LIMIT;
    // Without memory for an error, QuickJS throws null.
    const error = result.error.consume((thrown) => this.#context.dump(thrown)) ?? { message: "out of memory" };
    const line = /protocol:(\d+)/.exec(String(error.stack))?.[1];
    const kind = typeof error.name === "string" && error.name !== "Error" ? `${error.name}: ` : "";
    const message = Object.hasOwn(PLAINER, error.message) ? PLAINER[error.message] : kind + (error.message ?? JSON.stringify(error));
    throw new CodeError(`${line ? `line ${line}: ` : ""}${message}`.replace(/\s+/g, " ").slice(0, 300));
  }
}

/**
 * @param {unknown} error what has stopped QuickJS itself halfway
 * @returns {string}
 */
function hostMessage(error) {
  const text = String(error).replace(/\s+/g, " ");
  return /call stack|too much recursion/.test(text) ? PLAINER["stack overflow"] : `the interpreter has stopped: ${text}`;
}

/**
 * @param {CodeError} error
 * @param {string} source
 * @param {string} call
 * @returns {string} the result for the engine, with the handler's first line if the error has no line
 */
function failure({ kind, message }, source, call) {
  const handler = new RegExp(`\\b${/\w+/.exec(call)}\\s*[(=]`);
  const line = message.startsWith("line ") ? 0 : source.split("\n").findIndex((text) => handler.test(text)) + 1;
  return `${kind}\t${line ? `line ${line}: ` : ""}${message}`;
}

/**
 * Outside an async function, QuickJS takes `await` for a variable's name, and complains about what follows it.
 *
 * @param {string} message of an error in loading the source
 * @param {string} source
 * @returns {string}
 */
function explainAwait(message, source) {
  const line = Number(/^line (\d+): SyntaxError/.exec(message)?.[1]);
  const code = source.split("\n")[line - 1]?.split("//")[0] ?? "";
  return /\bawait\s+[\w$]/.test(code) ? `line ${line}: a handler can't use await; continue in onSynced, onMessage or onTimer instead` : message;
}

/**
 * @param {string} call
 * @param {string} output of the guest's `call`
 * @returns {import("./cache.js").Result}
 */
function success(call, output) {
  const end = output.includes("\n") ? output.indexOf("\n") : output.length;
  const state = output.slice(2, end);
  const isUnchanged = call.startsWith(`${state},`, CALL_HEAD.exec(call)?.[0].length);
  const changed = isUnchanged ? [] : changes(JSON.parse(call)[5], JSON.parse(state));
  return { text: [`state\t${state}`, ...changed].join("\n") + output.slice(end), usesTime: output[0] === "1", usesSeed: output[1] === "1" };
}

/**
 * A source, with its `Loader` or with the result that all of its calls get.
 *
 * @typedef {{ source: string, id: number, code: string, failure?: string }} Program
 */

/**
 * Starts QuickJS.
 *
 * @param {ArrayBuffer} [wasmBinary] its Wasm, where that can't be fetched
 * @param {{ milliseconds?: number, cacheCharacters?: number }} [limits] the real time for one call, and the size of the cache
 * @returns {Promise<(source: string, call: string) => string>} the engine's `Interpreter`
 */
export async function createInterpreter(wasmBinary, { milliseconds = MILLISECONDS_LIMIT, cacheCharacters = CACHE_CHARACTERS } = {}) {
  const wasmMemory = new FixedMemory();
  const quickjs = await newQuickJSWASMModuleFromVariant(newVariant(release, { wasmBinary, wasmMemory }));
  /** @type {Sandbox | undefined} */
  let started;
  // Most commands run no code, and need not wait for the set-up.
  const sandbox = () => (started ??= new Sandbox(quickjs.newContext(), wasmMemory, milliseconds));
  const cache = new ResultCache(cacheCharacters);
  /** A list, because comparing a source is faster than hashing it. @type {Program[]} */
  let programs = [];

  /** @type {(source: string) => Program} */
  const load = (source) => {
    /** @type {Program} */
    const program = { source, id: (programs[0]?.id ?? 0) + 1, code: "" };
    try {
      program.code = sandbox().check(source);
    } catch (error) {
      if (!(error instanceof CodeError)) {
        throw error;
      }
      program.failure = `${error.kind}\t${explainAwait(error.message, source)}`;
    }
    programs = [program, ...programs].slice(0, SOURCES_KEPT);
    return program;
  };

  /** @type {(program: Program, call: string) => import("./cache.js").Result} */
  const run = (program, call) => {
    try {
      return success(call, sandbox().run(program.code, call));
    } catch (error) {
      const text = failure(error instanceof CodeError ? error : new CodeError(hostMessage(error)), program.source, call);
      if (error instanceof TimeoutError) {
        // A search would otherwise wait that long again in each of its runs.
        program.failure = text;
      }
      return { text, usesTime: true, usesSeed: true };
    }
  };

  return (source, call) => {
    if (call === "") {
      return "";
    }
    const program = programs.find((known) => known.source === source) ?? load(source);
    const [head, start, time, seed] = CALL_HEAD.exec(call) ?? [""];
    return program.failure ?? cache.get(program.id + start + call.slice(head.length), time, seed, () => run(program, call));
  };
}
