// Answers the calls of `interpreter-node.cjs`.
import { workerData } from "node:worker_threads";
import { load } from "./interpreter-load.js";

/** @type {{ port: import("node:worker_threads").MessagePort, replies: Int32Array }} */
const { port, replies } = workerData;
const interpret = await load().catch(() => () => "error\tthe interpreter could not be loaded; install the package again");

port.on("message", ([source, call]) => {
  try {
    port.postMessage(interpret(source, call));
  } catch {
    port.postMessage("error\tthe interpreter has failed");
  }
  Atomics.add(replies, 0, 1);
  Atomics.notify(replies, 0);
});
