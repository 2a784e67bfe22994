// Starts Firefox or WebKit behind one small interface. Every server listens on loopback only.
//
// A driver has `goto(url)`, `evaluate(function, ...arguments)`, `click(x, y)` and `screenshot()`, which returns the
// decoded image. The browser is stopped when its test ends.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

const require = createRequire(join(process.env.NPM_PACKAGES, "index.js"));
const decodePng = (base64) => require("pngjs").PNG.sync.read(Buffer.from(base64, "base64"));

const WINDOW = { width: 1366, height: 768 };
const TIMEOUT_MS = 120_000;
const POLL_MS = 50;

/** Polls until `find` returns a truthy value, and returns it. `describe` names the condition if that times out. */
export async function until(find, describe, timeoutMs = TIMEOUT_MS) {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const found = await find();
    if (found) {
      return found;
    }
    if (Date.now() > deadline) {
      throw new Error(`timed out waiting until ${describe()}`);
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** Starts headless Firefox through Puppeteer. Playwright can only drive its own patched build. */
export async function firefox(context) {
  const options = { browser: "firefox", executablePath: process.env.FIREFOX_BINARY, defaultViewport: WINDOW };
  const browser = await require("puppeteer-core").launch({ ...options, timeout: TIMEOUT_MS });
  context.after(() => browser.close());
  const page = await browser.newPage();
  return {
    goto: (url) => page.goto(url, { timeout: TIMEOUT_MS }),
    evaluate: (script, ...args) => page.evaluate(script, ...args),
    click: (x, y) => page.mouse.click(x, y),
    screenshot: () => page.screenshot({ encoding: "base64", captureBeyondViewport: false }).then(decodePng),
  };
}

/** Starts WebKitGTK's MiniBrowser through WebKitWebDriver, on a virtual display because it has no headless mode. */
export async function webkit(context) {
  const cleanups = [];
  context.after(async () => {
    for (const cleanup of cleanups.reverse()) {
      await cleanup();
    }
  });
  const start = async (program, args, options) => {
    const child = spawn(program, args, options);
    await once(child, "spawn");
    const exited = once(child, "exit");
    cleanups.push(() => (child.kill(), exited));
    return child;
  };

  const home = mkdtempSync(join(tmpdir(), "replicarium-webkit-"));
  cleanups.push(() => rmSync(home, { recursive: true, force: true, maxRetries: 5 }));

  // Xvfb picks a free display, and prints its number when it is ready.
  const screen = ["-displayfd", "1", "-nolisten", "tcp", "-screen", "0", "1600x1000x24"];
  const xvfb = await start(process.env.XVFB_BINARY, screen, { stdio: ["ignore", "pipe", "inherit"] });
  let display = "";
  xvfb.stdout.on("data", (data) => (display += data));
  await whileRunning(xvfb, () => display.endsWith("\n"));

  const port = await freePort();
  const folders = { XDG_CACHE_HOME: home, XDG_CONFIG_HOME: home, XDG_DATA_HOME: home };
  // Painting on the CPU needs no graphics driver, and shows missed repaints that the default renderer can hide.
  const rendering = { GDK_BACKEND: "x11", WEBKIT_SKIA_ENABLE_CPU_RENDERING: "1" };
  // By default, another thread compiles hot Wasm and swaps it in at an arbitrary moment, so no run could be repeated.
  const compiling = { JSC_useConcurrentJIT: "false" };
  const env = { ...compiling, ...process.env, ...folders, ...rendering, DISPLAY: `:${display.trim()}` };
  const stdio = ["ignore", "ignore", "inherit"];
  const driver = await start(process.env.WEBKIT_DRIVER, ["--host=127.0.0.1", `--port=${port}`], { env, stdio });
  const send = (method, path, body) => webDriver(method, `http://127.0.0.1:${port}${path}`, body);
  await whileRunning(driver, () => send("GET", "/status").catch(() => false));

  const { sessionId } = await send("POST", "/session", { capabilities: {} });
  // If the browser has crashed, the test has already failed, and the other cleanups must still run.
  cleanups.push(() => send("DELETE", `/session/${sessionId}`).catch(() => {}));
  const post = (path, body) => send("POST", `/session/${sessionId}/${path}`, body);
  await post("window/rect", WINDOW);
  return {
    goto: (url) => post("url", { url }),
    evaluate: (script, ...args) => post("execute/sync", { script: `return (${script})(...arguments)`, args }),
    click(x, y) {
      const press = ["pointerDown", "pointerUp"].map((type) => ({ type, button: 0 }));
      const actions = [{ type: "pointerMove", x, y }, ...press];
      return post("actions", { actions: [{ type: "pointer", id: "mouse", actions }] });
    },
    screenshot: () => send("GET", `/session/${sessionId}/screenshot`).then(decodePng),
  };
}

/** Waits until a child process is ready, and fails at once if it exits first. */
function whileRunning(child, isReady) {
  const check = () => {
    if (child.exitCode !== null || child.signalCode !== null) {
      throw new Error(`${child.spawnfile} exited (${child.exitCode ?? child.signalCode})`);
    }
    return isReady();
  };
  return until(check, () => `${child.spawnfile} is ready`);
}

/** Sends a WebDriver command and returns its value. */
async function webDriver(method, url, body) {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const response = await fetch(url, { method, body: body && JSON.stringify(body), signal });
  const { value } = await response.json();
  if (!response.ok) {
    throw new Error(`${method} ${url}: ${value.error}: ${value.message}`);
  }
  return value;
}

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}
