// The page's side of worker.js.

/** @typedef {typeof import("./worker.js").requests} Requests */

export class Model {
  #worker;
  /** @type {string | undefined} */
  #loader;
  #onPanic;

  /** @param {() => void} onPanic called in place of an answer */
  constructor(onPanic) {
    this.#onPanic = onPanic;
    const script = new URL("./worker.js", import.meta.url);
    // A worker must start from the page's own origin.
    if (script.origin !== origin) {
      this.#loader = URL.createObjectURL(new Blob([`import ${JSON.stringify(script)};`], { type: "text/javascript" }));
    }
    this.#worker = new Worker(this.#loader ?? script, { type: "module" });
  }

  /**
   * @template {keyof Requests} Name
   * @param {Name} name
   * @param {Parameters<Requests[Name]>} values
   * @returns {Promise<ReturnType<Requests[Name]>>}
   */
  ask(name, ...values) {
    return new Promise((resolve, reject) => {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = ({ data }) => {
        port1.close();
        if (data.isPanic) {
          console.error(data.error);
          return this.#onPanic();
        }
        return "error" in data ? reject(data.error) : resolve(data.result);
      };
      this.#worker.onerror = () => reject(new Error("the worker could not be started"));
      this.#worker.postMessage([name, ...values], [port2]);
    });
  }

  stop() {
    this.#worker.terminate();
    URL.revokeObjectURL(this.#loader ?? "");
  }
}
