// A static file server on the loopback address.
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { contentType } from "./content-type.js";
import { UserError, errorCode } from "./errors.js";
import { listFiles } from "./files.js";

/** @typedef {{ status: number, headers: Record<string, string>, body: Buffer }} Reply */

export const HOST = "127.0.0.1";
export const DEFAULT_PORT = 8080;
/** Windows reserves ports in blocks of 100, so the search has to reach further. */
const LAST_PORT = DEFAULT_PORT + 500;

/**
 * Starts serving a folder, or files in memory.
 * @param {string | Map<string, Buffer>} site
 * @param {number | undefined} port without one, the first free port from the default on is used
 * @returns {Promise<number>} the port
 */
export async function serve(site, port) {
  // A request can only select from this list, so no path leads out of the folder.
  const files = new Set(typeof site === "string" ? listFiles(site) : site.keys());
  const server = createServer(async (request, response) => {
    const { status, headers, body } = await reply(site, files, request);
    // Another version of the package may be served at the same address tomorrow.
    const common = { "Cache-Control": "no-cache", "X-Content-Type-Options": "nosniff", "Content-Length": body.length };
    response.writeHead(status, { ...common, ...headers }).end(body);
  });
  for (let candidate = port ?? DEFAULT_PORT; candidate <= (port ?? LAST_PORT); candidate++) {
    try {
      await once(server.listen(candidate, HOST), "listening");
      return /** @type {import("node:net").AddressInfo} */ (server.address()).port;
    } catch (error) {
      const code = errorCode(error);
      if (code !== "EADDRINUSE" && code !== "EACCES") {
        throw error;
      }
      if (port !== undefined) {
        const problem = code === "EACCES" ? "is reserved by the system" : "is in use";
        throw new UserError(`port ${port} ${problem}. Choose another one, or leave out \`--port\` to get a free one.`);
      }
    }
  }
  throw new UserError(`ports ${DEFAULT_PORT} to ${LAST_PORT} are all in use. Use \`--port 0\` to get any free one.`);
}

/**
 * @param {string | Map<string, Buffer>} site
 * @param {Set<string>} files
 * @param {import("node:http").IncomingMessage} request
 * @returns {Promise<Reply>}
 */
async function reply(site, files, { method, url = "/" }) {
  if (method !== "GET" && method !== "HEAD") {
    return text(405, "Only GET and HEAD are supported.", { Allow: "GET, HEAD" });
  }
  const [encoded] = url.split("?");
  let path;
  try {
    path = decodeURIComponent(encoded).slice(1);
  } catch {
    return text(400, "The address has an invalid percent escape.");
  }
  if (files.has(`${path}/index.html`)) {
    return text(302, "This is a folder.", { Location: `${encoded}/${url.slice(encoded.length)}` });
  }
  const file = path === "" || path.endsWith("/") ? `${path}index.html` : path;
  if (!files.has(file)) {
    return text(404, "The site has no such file.");
  }
  try {
    // A page on another origin may load the figures.
    const headers = { "Content-Type": contentType(file), ...(/^(figure|nines|workshop)\//.test(file) && { "Access-Control-Allow-Origin": "*" }) };
    const body = typeof site === "string" ? await readFile(join(site, file)) : /** @type {Buffer} */ (site.get(file));
    return { status: 200, headers, body };
  } catch {
    return text(500, `${file} can't be read. If the package was updated, run \`replicarium serve\` again.`);
  }
}

/**
 * @param {number} status
 * @param {string} message
 * @param {Record<string, string>} [headers]
 * @returns {Reply}
 */
function text(status, message, headers) {
  return {
    status,
    headers: { "Content-Type": "text/plain; charset=utf-8", ...headers },
    body: Buffer.from(`${message}\n`),
  };
}
