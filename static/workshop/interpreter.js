// Runs a user's handlers in QuickJS, which has no access to the page, the network, files, real time or real randomness.

import release from "@jitl/quickjs-wasmfile-release-sync";
import { newQuickJSWASMModuleFromVariant, newVariant } from "quickjs-emscripten-core";
import { changes } from "./changes.js";
import { createGuest } from "./guest.js";

/** @typedef {import("quickjs-emscripten-core").QuickJSHandle} Handle */

/** QuickJS asks whether to stop after every 10,000 loop rounds and calls. */
const INTERRUPTS_LIMIT = 20;
/** A built-in function counts as one step, however long it takes. */
const MILLISECONDS_LIMIT = 5_000;
/** QuickJS's own limit on memory doesn't hold in Wasm, so the Wasm's memory has one: 48 MB. */
const MEMORY_PAGES = { initial: 256, maximum: 768 };
/** It must be reached before the host's stack is full. */
const STACK_BYTES = 48_000;
const SOURCES_KEPT = 8;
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
class CodeError extends Error {}

/** One QuickJS context. No call leaves anything in it that a later call could see. */
class Sandbox {
  #interrupts = 0;
  #start = 0;
  /** @type {Map<string, Handle | CodeError>} */
  #loaders = new Map();
  #context;
  #guest;

  /** @param {import("quickjs-emscripten-core").QuickJSWASMModule} quickjs */
  constructor(quickjs) {
    this.#context = quickjs.newContext();
    this.#guest = this.#evaluate(`(${createGuest})()`, "guest");
    this.#context.runtime.setMaxStackSize(STACK_BYTES);
    this.#context.runtime.setInterruptHandler(
      () => ++this.#interrupts > INTERRUPTS_LIMIT || Date.now() - this.#start > MILLISECONDS_LIMIT,
    );
  }

  /**
   * @param {string} source
   * @param {string} call
   * @returns {string} the state, and a line for each effect
   */
  run(source, call) {
    const loader = this.#loader(source);
    if (loader instanceof CodeError) {
      throw loader;
    }
    try {
      return this.#callGuest("call", loader, call);
    } catch (error) {
      const handler = new RegExp(`\\b${/\w+/.exec(call)}\\s*[(=]`);
      const line = source.split("\n").findIndex((text) => handler.test(text)) + 1;
      throw error instanceof CodeError && line && !error.message.startsWith("line ") ? new CodeError(`line ${line}: ${error.message}`) : error;
    } finally {
      // An async helper leaves a job, which would hold its memory for ever.
      this.#context.runtime.hasPendingJob() && this.#context.runtime.executePendingJobs().dispose();
    }
  }

  /**
   * A function that runs the source afresh, so that no variable survives a call.
   *
   * @param {string} source
   * @returns {Handle | CodeError}
   */
  #loader(source) {
    const known = this.#loaders.get(source);
    if (known) {
      return known;
    }
    if (this.#loaders.size >= SOURCES_KEPT) {
      this.#loaders.forEach((loader) => loader instanceof CodeError || loader.dispose());
      this.#loaders.clear();
    }
    /** @type {(result: string) => Handle} */
    const wrap = (result) => this.#evaluate(`(() => { "use strict"; ${source}\n;return ${result}; })`, "protocol");
    try {
      this.#evaluate(`"use strict"; ${source}`, "protocol", true).dispose();
      const scope = wrap("($code) => eval($code)");
      const constants = scope.consume(() => this.#callGuest("check", scope, source));
      const handlers = HANDLERS.map((name) => `${name}: typeof ${name} === "function" ? ${name} : undefined`);
      this.#loaders.set(source, wrap(`[{ ${handlers} }, [${constants}]]`));
    } catch (error) {
      if (!(error instanceof CodeError)) {
        throw error;
      }
      this.#loaders.set(source, error);
    }
    return this.#loader(source);
  }

  /**
   * @param {string} code
   * @param {string} name
   * @param {boolean} compileOnly
   * @returns {Handle}
   */
  #evaluate(code, name, compileOnly = false) {
    [this.#interrupts, this.#start] = [0, Date.now()];
    return this.#unwrap(this.#context.evalCode(code, name, { type: "global", compileOnly }));
  }

  /**
   * @param {string} method
   * @param {Handle} loader
   * @param {string} text
   * @returns {string}
   */
  #callGuest(method, loader, text) {
    [this.#interrupts, this.#start] = [0, Date.now()];
    const result = this.#context.newString(text).consume((argument) => this.#context.callMethod(this.#guest, method, [loader, argument]));
    return this.#unwrap(result).consume((output) => this.#context.getString(output));
  }

  /**
   * @param {import("quickjs-emscripten-core").SuccessOrFail<Handle, Handle>} result
   * @returns {Handle}
   */
  #unwrap(result) {
    if (!result.error) {
      return result.value;
    }
    this.#interrupts = 0;
    // Without memory for an error, QuickJS throws null.
    const error = result.error.consume((thrown) => this.#context.dump(thrown)) ?? { message: "out of memory" };
    const line = /protocol:(\d+)/.exec(String(error.stack))?.[1];
    const kind = typeof error.name === "string" && error.name !== "Error" ? `${error.name}: ` : "";
    const message = Object.hasOwn(PLAINER, error.message) ? PLAINER[error.message] : kind + (error.message ?? JSON.stringify(error));
    throw new CodeError(`${line ? `line ${line}: ` : ""}${message}`.replace(/\s+/g, " ").slice(0, 300));
  }
}

/**
 * Starts QuickJS.
 *
 * @param {ArrayBuffer} [wasmBinary] its Wasm, where that can't be fetched
 * @returns {Promise<(source: string, call: string) => string>} the engine's `Interpreter`
 */
export async function createInterpreter(wasmBinary) {
  const variant = newVariant(release, { wasmBinary, wasmMemory: new WebAssembly.Memory(MEMORY_PAGES) });
  const quickjs = await newQuickJSWASMModuleFromVariant(variant);
  let sandbox = new Sandbox(quickjs);
  return (source, call) => {
    if (call === "") {
      return "";
    }
    try {
      const [state, ...effects] = sandbox.run(source, call).split("\n");
      const before = JSON.parse(call)[5];
      const changed = JSON.stringify(before) === state ? [] : changes(before, JSON.parse(state));
      return [`state\t${state}`, ...changed, ...effects].join("\n");
    } catch (error) {
      if (error instanceof CodeError) {
        return `error\t${error.message}`;
      }
      // QuickJS itself was stopped halfway, so its context can't be trusted.
      sandbox = new Sandbox(quickjs);
      return `error\tthe interpreter has stopped: ${String(error).replace(/\s+/g, " ")}`;
    }
  };
}
