// A figure on a host that has all of the site, or only its folder. tests/frameworks/ has bundlers and slides.

import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";

import { article, close, documentedPolicy, figure } from "./article.mjs";
import { dist, folder, serve, visit } from "./browser.mjs";
import { says } from "./simple.mjs";

const LAB = "https://example.org/index.html";
const POST = `<!doctype html><script type="module" src="/figure/figure.js"></script>
  ${figure('scenario="one-copy" autoplay="false"')}${figure(`scenario="one-copy" autoplay="false" site="${LAB}"`)}`;

for (const { host, rest, hasLab } of [
  { host: "a blog with only the folder figure", rest: () => "<!doctype html><title>My blog about Replicarium</title>", hasLab: false },
  { host: "a host without an index.html", rest: () => null, hasLab: false },
  { host: "the whole site", rest: folder(dist), hasLab: true },
]) {
  test(`on ${host}, Open leads to a lab or is left out`, async () => {
    const { origin } = await serve({ "/figure/": folder(join(dist, "figure")), "/post/": () => POST, "/": rest });
    const page = await visit(`${origin}/post/`, { allowed: /status of 404/ });
    await page.getByTestId("server-S1").nth(1).waitFor();
    const addresses = await page.getByTestId("open-lab").evaluateAll((links) => links.map((link) => link.href));
    assert.deepEqual(addresses, [...(hasLab ? [`${origin}/index.html?lab`] : []), `${LAB}?lab`]);
    await close(page);
  });
}

const withoutCors = (files) => (request, response) => {
  const content = files(request.url);
  response.writeHead(content ? 200 : 404, { "Content-Type": request.url.endsWith(".js") ? "text/javascript" : "text/html" }).end(content);
};

for (const { host, rest, hasLab } of [
  { host: "only the folder figure", rest: () => null, hasLab: false },
  { host: "only the folder figure, and errors without CORS", rest: withoutCors(() => null), hasLab: false },
  { host: "the whole site", rest: folder(dist), hasLab: true },
  { host: "the whole site, and CORS only for figure", rest: withoutCors(folder(dist)), hasLab: true },
]) {
  test(`from a CDN with ${host}, Open leads to a lab or is left out`, async () => {
    const cdn = await serve({ "/figure/": folder(join(dist, "figure")), "/": rest });
    const policy = `<meta http-equiv="Content-Security-Policy" content="${documentedPolicy(cdn.origin)}">`;
    const blog = await serve({ "/": () => POST.replace("<script", `${policy}$&`).replace("/figure/", `${cdn.origin}$&`) });
    const page = await visit(blog.origin, { allowed: /status of 404|CORS policy|ERR_FAILED/ });
    await page.getByTestId("server-S1").nth(1).waitFor();
    const addresses = await page.getByTestId("open-lab").evaluateAll((links) => links.map((link) => link.href));
    assert.deepEqual(addresses, [...(hasLab ? [`${cdn.origin}/index.html?lab`] : []), `${LAB}?lab`]);
    await close(page);
  });
}

test("a figure follows the text of its scenario, also after a mistake", async () => {
  const page = await article(figure('autoplay="false"', '<script type="application/toml">version =</script>'));
  await says(page.getByRole("alert"), /can't be shown/);
  for (const servers of [2, 4]) {
    await page.locator("main script").evaluate((script, text) => (script.textContent = text), `version = 2\ncluster.servers = ${servers}\n`);
    await page.getByTestId(`server-S${servers}`).waitFor();
  }
  await close(page);
});
