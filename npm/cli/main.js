#!/usr/bin/env node
// The `replicarium` command of the npm package.
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "./arguments.js";
import { UserError, errorCode } from "./errors.js";
import { HELP } from "./help.js";
import { runInWasm } from "./host.js";
import { openInBrowser } from "./open.js";
import { DEFAULT_PORT, HOST, serve } from "./serve.js";
import { simulate } from "./simulate.js";
import { writeSite } from "./site.js";

const PACKAGE = fileURLToPath(new URL("..", import.meta.url));

function bundledSite() {
  const site = join(PACKAGE, "site");
  if (!existsSync(join(site, "index.html"))) {
    throw new UserError(`${site} has no index.html, so this installation is incomplete. Install the package again.`);
  }
  return site;
}

/** @param {{ port?: number, open: boolean }} options */
async function runServe(options) {
  const port = await serve(bundledSite(), options.port);
  if (options.port === undefined && port !== DEFAULT_PORT) {
    console.log(`Port ${DEFAULT_PORT} is in use. Your browser keeps progress and saved runs separately for each port.`);
  }
  const url = `http://${HOST}:${port}/`;
  console.log(`Replicarium is running at ${url}\nPress Ctrl+C to stop.`);
  if (options.open && !(await openInBrowser(url))) {
    console.error(`The browser could not be started. Open ${url} yourself.`);
  }
}

/** @param {string} directory */
function runSite(directory) {
  const { written, removed, kept } = writeSite(bundledSite(), directory);
  console.log(`Wrote the site to ${directory} (${written} files).`);
  if (removed.length > 0) {
    console.log(`Removed from the earlier site: ${removed.join(", ")}`);
  }
  if (kept.length > 0) {
    console.log(`No longer part of the site, but kept because you changed them: ${kept.join(", ")}`);
  }
  console.log("Upload the folder to any static web host. Browsers don't run the page from a file: address.");
}

try {
  const request = parse(process.argv.slice(2));
  switch (request.command) {
    case "help":
      console.log(HELP);
      break;
    case "version":
      console.log(`replicarium ${JSON.parse(readFileSync(join(PACKAGE, "package.json"), "utf8")).version}`);
      break;
    case "wasm":
      process.exitCode = await runInWasm(request.args, bundledSite());
      break;
    case "simulate":
      process.exitCode = await simulate(request.args);
      break;
    case "serve":
      await runServe(request);
      break;
    case "site":
      runSite(resolve(request.directory));
      break;
  }
} catch (error) {
  if (!(error instanceof Error) || !(error instanceof UserError || errorCode(error))) {
    throw error;
  }
  console.error(`error: ${error.message}`);
  process.exitCode = 2;
}
