// `require("replicarium/interpreter")`. QuickJS is an ES module that starts asynchronously, so it runs in a thread that this
// one can wait for.
const { join } = require("node:path");
const { MessageChannel, Worker, receiveMessageOnPort } = require("node:worker_threads");
// @ts-expect-error The build makes this module.
const { useInterpreter } = require("./node.cjs");

/** How long a call may take before the thread counts as dead. */
const TIMEOUT_MS = 120_000;
const THREAD = Symbol.for(__filename);

/**
 * Jest loads this module again for each test file, but not Node's classes. Keeping the thread there lets the files share it.
 * @type {typeof Worker & { [THREAD]?: ReturnType<typeof startThread> }}
 */
const shared = Worker;

function startThread() {
  const { port1, port2 } = new MessageChannel();
  const replies = new Int32Array(new SharedArrayBuffer(4));
  const options = { workerData: { port: port2, replies }, transferList: [port2], execArgv: [] };
  const worker = new Worker(join(__dirname, "interpreter-thread.js"), options);
  worker.unref();
  return { worker, port: port1, replies };
}

/** @type {(source: string, call: string) => string} */
function interpret(source, call) {
  const { worker, port, replies } = (shared[THREAD] ??= startThread());
  const count = Atomics.load(replies, 0);
  port.postMessage([source, call]);
  while (Atomics.load(replies, 0) === count) {
    if (Atomics.wait(replies, 0, count, TIMEOUT_MS) === "timed-out") {
      delete shared[THREAD];
      void worker.terminate();
      return "timeout\tthe interpreter did not answer";
    }
  }
  return receiveMessageOnPort(port)?.message;
}

if (!("replicariumInterpret" in globalThis)) {
  Object.assign(globalThis, { replicariumInterpret: interpret });
}
useInterpreter();
