// Runs the command that the arguments name.
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "./arguments.js";
import { runInWasm } from "./command.js";
import { courseSite } from "./course.js";
import { UserError, errorCode } from "./errors.js";
import { listFiles } from "./files.js";
import { HELP } from "./help.js";
import { openInBrowser } from "./open.js";
import { DEFAULT_PORT, HOST, serve } from "./serve.js";
import { checkOutside, readSite, writeSite } from "./site.js";

const PACKAGE = fileURLToPath(new URL("..", import.meta.url));

function bundledSite() {
  const site = join(PACKAGE, "site");
  if (!existsSync(join(site, "index.html"))) {
    throw new UserError(`${site} has no index.html, so this installation is incomplete. Install the package again.`);
  }
  return site;
}

function warnIfQuickBuild() {
  const note = join(PACKAGE, "QUICK-BUILD.txt");
  if (existsSync(note)) {
    console.error(`note: ${readFileSync(note, "utf8")}`);
  }
}

/** @param {{ port?: number, open: boolean, course?: import("./course.js").Course }} options */
async function runServe(options) {
  const site = options.course ? await courseSite(bundledSite(), options.course) : bundledSite();
  if (!site) {
    return;
  }
  const port = await serve(site, options.port);
  if (options.port === undefined && port !== DEFAULT_PORT) {
    console.log(`Port ${DEFAULT_PORT} is in use. Your browser keeps progress and saved runs separately for each port.`);
  }
  const url = `http://${HOST}:${port}/`;
  console.log(`Replicarium is running at ${url}\nPress Ctrl+C to stop.`);
  if (options.open && !(await openInBrowser(url))) {
    console.error(`The browser could not be started. Open ${url} yourself.`);
  }
}

/**
 * @param {string} directory
 * @param {import("./course.js").Course} [course]
 */
async function runSite(directory, course) {
  if (course) {
    checkOutside(course.folder, directory);
  }
  const site = bundledSite();
  const inputs = listFiles(site).map((file) => join(site, file));
  const files = course ? await courseSite(site, course, (path) => inputs.push(path)) : readSite(site);
  if (!files) {
    return;
  }
  const { written, removed, kept } = writeSite(files, directory, inputs);
  console.log(`Wrote the site to ${directory} (${written} files).`);
  if (removed.length > 0) {
    console.log(`Removed from the earlier site: ${removed.join(", ")}`);
  }
  if (kept.length > 0) {
    console.log(`No longer part of the site, but kept because you changed them: ${kept.join(", ")}`);
  }
  console.log("Upload the folder to any static web host. Browsers don't run the page from a file: address.");
  warnIfQuickBuild();
}

try {
  const request = parse(process.argv.slice(2));
  switch (request.command) {
    case "help":
      console.log(HELP);
      break;
    case "wasm":
      process.exitCode = await runInWasm(request.args, bundledSite());
      if (request.args[0] === "package" && process.exitCode === 0) {
        warnIfQuickBuild();
      }
      break;
    case "serve":
      await runServe(request);
      break;
    case "site":
      await runSite(resolve(request.directory), request.course);
      break;
  }
} catch (error) {
  if (!(error instanceof Error) || !(error instanceof UserError || errorCode(error))) {
    throw error;
  }
  console.error(`error: ${error.message}`);
  process.exitCode = 2;
}
