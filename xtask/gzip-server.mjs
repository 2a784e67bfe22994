// Serves a built site on loopback with gzip, as a usual host does.

import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import { gzipSync } from "node:zlib";

/** @type {Record<string, string>} */
const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".wasm": "application/wasm", ".svg": "image/svg+xml" };

/**
 * @param {string} site the folder
 * @param {Record<string, string>} pages further pages, by their paths
 * @returns {Promise<{ address: string, close: () => void }>}
 */
export async function serveWithGzip(site, pages) {
  /** @type {Map<string, Buffer>} */
  const compressed = new Map(Object.entries(pages).map(([path, text]) => [path, gzipSync(text)]));
  const server = createServer((request, response) => {
    const path = new URL(String(request.url), "http://127.0.0.1").pathname.replace(/\/$/, "/index.html");
    if (!compressed.has(path) && existsSync(join(site, path))) {
      compressed.set(path, gzipSync(readFileSync(join(site, path)), { level: 9 }));
    }
    const body = compressed.get(path);
    const headers = { "Content-Type": TYPES[extname(path)] ?? "text/plain", "Content-Encoding": "gzip" };
    response.writeHead(body ? 200 : 404, body ? headers : {}).end(body);
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", () => resolve(undefined)));
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  return { address: `http://127.0.0.1:${port}/`, close: () => void server.close() };
}
