// `replicarium serve`, installed.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, rmSync } from "node:fs";
import { request } from "node:http";
import { createServer } from "node:net";
import { extname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { INSTALLED, assertRefused, packageWithSite, program, readTree, run, temporaryFolder } from "./cli.mjs";

async function until(condition, describe) {
  for (const deadline = Date.now() + 60_000; !condition(); await setTimeout(20)) {
    assert.ok(Date.now() < deadline, describe());
  }
}

/** Starts the command, and waits until it prints its address. */
async function start(t, { args = ["--no-open", "--port", "0"], root = INSTALLED, env } = {}) {
  const child = spawn(process.execPath, [program(root), "serve", ...args], { env: { ...process.env, ...env } });
  t.after(() => child.kill());
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk) => (output += chunk));
  }
  const prints = async (pattern) => {
    await until(
      () => pattern.test(output),
      () => `no ${pattern} in: ${output}`,
    );
    return output.match(pattern);
  };
  const port = Number((await prints(/http:\/\/127\.0\.0\.1:(\d+)\//))[1]);
  // `fetch` would normalize the path before sending it.
  const get = async (path, method = "GET") => {
    const [response] = await once(request({ host: "127.0.0.1", port, path, method, agent: false }).end(), "response");
    return {
      status: response.statusCode,
      headers: response.headers,
      body: (await buffer(response)).toString("latin1"),
    };
  };
  return { port, get, prints };
}

async function occupy(t, port) {
  const server = createServer().listen(port, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  return server.address().port;
}

test("every file of the built site is served with its content and type", async (t) => {
  const { get } = await start(t);
  const site = readTree(process.env.REPLICARIUM_SITE);
  const types = new Map();
  for (const [path, content] of Object.entries(site)) {
    const { status, headers, body } = await get(encodeURI(`/${path}`));
    assert.ok(status === 200 && body === content, path);
    assert.notEqual(headers["content-type"], "application/octet-stream", path);
    types.set(extname(path), headers["content-type"].split(";")[0]);
  }
  assert.deepEqual(
    [".html", ".js", ".wasm", ".svg", ".toml"].map((extension) => types.get(extension)),
    ["text/html", "text/javascript", "application/wasm", "image/svg+xml", "text/plain"],
  );
  assert.equal((await get("/?embed=1")).body, site["index.html"]);
});

test("folders, escapes, methods and missing files get the usual answers", async (t) => {
  const root = packageWithSite(t, { "index.html": "top", "a b/index.html": "inner", "gone.js": "" });
  const { get } = await start(t, { root });
  assert.equal((await get("/a%20b/")).body, "inner");
  assert.equal((await get("/a%20b?x=1")).headers.location, "/a%20b/?x=1");
  const head = await get("/", "HEAD");
  assert.deepEqual([head.status, head.headers["content-length"], head.body], [200, "3", ""]);
  assert.equal((await get("/", "POST")).status, 405);
  assert.equal((await get("/%zz")).status, 400);
  assert.equal((await get("/missing.js")).status, 404);
  rmSync(join(root, "site", "gone.js"));
  assert.equal((await get("/gone.js")).status, 500);
  assert.equal((await get("/")).body, "top");
});

test("no path leads out of the site's folder", async (t) => {
  const root = packageWithSite(t, { "index.html": "top", "../outside.txt": "outside" });
  const { get } = await start(t, { root });
  const absolute = `/${encodeURIComponent(join(root, "outside.txt"))}`;
  for (const path of [
    "/../outside.txt",
    "/%2e%2e/outside.txt",
    "/..%2foutside.txt",
    "/..%5coutside.txt",
    "/%00",
    absolute,
  ]) {
    assert.equal((await get(path)).status, 404, path);
  }
});

test("the next free port is used when the default is taken", async (t) => {
  // Another program may have the port already, which does as well.
  await occupy(t, 8080).catch((error) => assert.equal(error.code, "EADDRINUSE"));
  const { port, get, prints } = await start(t, { args: ["--no-open"] });
  assert.ok(port > 8080 && port <= 8580, `${port}`);
  await prints(/Port 8080 is in use/);
  assert.equal((await get("/")).status, 200);
});

test("a chosen port that is taken is an error", async (t) => {
  const port = await occupy(t, 0);
  assertRefused(run(["serve", "--no-open", "--port", `${port}`]), new RegExp(`port ${port} is in use. Choose another`));
});

test("the browser is opened, except with --no-open", { skip: process.platform === "win32" }, async (t) => {
  const launcher = '#!/bin/sh\necho "$@" >> "$OPENED"\n';
  const bin = temporaryFolder(t, { "xdg-open": launcher, open: launcher, opened: "" });
  for (const name of ["xdg-open", "open"]) {
    chmodSync(join(bin, name), 0o755);
  }
  const env = { PATH: bin, OPENED: join(bin, "opened") };
  await (await start(t, { env })).get("/");
  const { port } = await start(t, { args: ["--port", "0"], env });
  await until(
    () => readTree(bin).opened,
    () => "no browser was opened",
  );
  assert.equal(readTree(bin).opened, `http://127.0.0.1:${port}/\n`);
});

test("the server keeps running without a browser", { skip: process.platform === "win32" }, async (t) => {
  const { get, prints } = await start(t, { args: ["--port", "0"], env: { PATH: temporaryFolder(t) } });
  await prints(/browser could not be started\. Open http/);
  assert.equal((await get("/")).status, 200);
});
