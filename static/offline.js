// Lets the page work without a network once it was loaded. `cargo xtask build` puts the version of the site and the list of
// its files into `offline.json`.
//
// The worker stays the same when the site changes. A browser may put off the change from one worker to the next for minutes,
// and it holds back the requests of all pages during that change. So a page asks the running worker to keep the new version.
//
// The main page gets all its files from its own version: a new page comes from the network, and while it runs it never gets a
// file of another version from here. What this worker doesn't have goes to the network, as if there were no worker, except for
// an exercise that a newer version has added. The page then updates itself (`site/update.js`), or this worker reloads it.

const PREFIX = `replicarium ${registration.scope} `;
/** How long the network may take for the page before the one that is here is shown, in milliseconds. */
const PATIENCE_MS = 5_000;
/** How long a page may take to say its version, in milliseconds. */
const REPLY_MS = 5_000;
const PAGE = "./";
/** The version of the site, and its files with their checksums. The page itself is known by the version in it. */
const LIST = "offline.json";
/** An exercise's file, and the fragment that opens it. */
const EXERCISE_FILE = /^exercises\/([^/]+)\.toml$/;
const EXERCISE_FRAGMENT = /^#\/course\/([\w-]+)/;
/** Marks the cache of a version whose page this worker has reloaded. */
const RELOADED = "reloaded";
const CHECKSUM_IN_NAME = /-[0-9a-f]{12,}[._]/;

/** The names of this site's caches, one for each version. */
const cacheNames = async () => (await caches.keys()).filter((name) => name.startsWith(PREFIX));

/** Fetches a file past what the browser has kept of an earlier version, and refuses another content than that of the list. */
async function fetched(path, integrity) {
  const answer = await fetch(new Request(path, { cache: "no-cache", ...(integrity && { integrity }) }));
  if (!answer.ok) {
    throw new Error(`${path} can't be fetched: status ${answer.status}`);
  }
  return answer;
}

/** Some hosts rewrite the links in a page, so its checksum says nothing. It must only name no file of another version. */
async function fetchedPage(path, files) {
  const answer = await fetched(path);
  const checksums = (await answer.clone().text()).match(new RegExp(CHECKSUM_IN_NAME, "g")) ?? [];
  if (!checksums.every((checksum) => Object.keys(files).some((name) => name.includes(checksum)))) {
    throw new Error(`${path} is of another version`);
  }
  return answer;
}

/** Stores all files of a version. If one is missing, or of another version, it stores none. */
async function store(version, files) {
  const page = await fetched(PAGE);
  if (!(await page.clone().text()).includes(version)) {
    throw new Error("the site is being updated");
  }
  const get = (path) => (path.endsWith(".html") ? fetchedPage(path, files) : fetched(path, files[path]));
  const answers = await Promise.all(Object.keys(files).map(async (path) => [path, await get(path)]));
  const cache = await caches.open(PREFIX + version);
  await Promise.all(answers.map(([path, answer]) => cache.put(path, answer)));
  // The page comes last, so a cache that has it is complete.
  await cache.put(PAGE, page);
}

/**
 * A page's answer; none if it gives none. Pages of earlier releases answer every question with their version.
 *
 * @param {Client} client
 * @param {"version" | "updates"} question
 * @returns {Promise<string | true | undefined>}
 */
function ask(client, question) {
  return new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = ({ data }) => resolve(data);
    setTimeout(resolve, REPLY_MS);
    client.postMessage(question, [port2]);
  });
}

/** Which version a page is of; none if it doesn't say so. */
const versionOf = (client) => ask(client, "version");

/** Forgets the other versions. A page that is still open keeps its files, but no new page opens with them. */
async function forgetAllBut(version) {
  for (const name of (await cacheNames()).filter((name) => name !== PREFIX + version)) {
    await (await caches.open(name)).delete(PAGE);
    const open = await Promise.all((await clients.matchAll({ includeUncontrolled: true })).map(versionOf));
    if (!open.includes(name.slice(PREFIX.length))) {
      await caches.delete(name);
    }
  }
}

/** Keeps the version that the site has now. Several pages may ask for that at once; they take turns. */
function keep() {
  return navigator.locks.request(PREFIX, async () => {
    const { version, files } = await (await fetched(LIST)).json();
    if (!(await caches.match(PAGE, { cacheName: PREFIX + version }))) {
      await store(version, files);
    }
    await forgetAllBut(version);
  });
}

/** The page: the newest there is, or the one that is here if the network does not answer. */
async function page(request) {
  const pages = await Promise.all((await cacheNames()).map((cacheName) => caches.match(PAGE, { cacheName })));
  const kept = pages.findLast(Boolean);
  // Without `no-cache`, the browser's HTTP cache may answer with the page of an earlier version, even days after an update.
  const newest = fetch(request, { cache: "no-cache" });
  if (!kept) {
    return newest;
  }
  const late = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS, kept));
  return Promise.race([newest.catch(() => kept), late]);
}

/** Whether an address is that of the main page. Only that page knows its version. */
function isMainPage(address) {
  const { origin, pathname } = new URL(address);
  return [registration.scope, `${registration.scope}index.html`].includes(origin + pathname);
}

/** Another page, such as `nines/`, or one of its files: from the network, or else from the newest version that is here. */
function networkFirst(request) {
  return fetch(request).catch(async (error) => {
    const path = new URL(request.url).pathname.replace(/\/$/, "/index.html");
    const kept = await Promise.all((await cacheNames()).map((cacheName) => caches.match(path, { cacheName })));
    const newest = kept.findLast(Boolean);
    // Some hosts redirect `index.html` to its folder, and a browser refuses a redirected response for a page.
    return newest ? new Response(newest.body, newest) : Promise.reject(error);
  });
}

/**
 * Whether the site has a file that it didn't have in a version that is stored here.
 *
 * @param {string} path
 * @param {string} version
 * @returns {Promise<boolean>}
 */
async function isAddedSince(path, version) {
  const cacheName = PREFIX + version;
  if (!(await caches.has(cacheName)) || (await caches.match(path, { cacheName }))) {
    return false;
  }
  const newest = await fetched(LIST).then((answer) => answer.json()).catch(() => undefined);
  return Boolean(newest?.files?.[path]) && newest.version !== version;
}

/**
 * Opens an address in place of a page of an earlier release, which can't update itself. It does so once per version, and only
 * after the new version is stored, so the old page can't come back in a loop.
 *
 * @param {WindowClient} client
 * @param {string} version
 * @param {URL} address
 * @returns {Promise<void>}
 */
async function reloadEarlierRelease(client, version, address) {
  const cache = await caches.open(PREFIX + version);
  if ((await ask(client, "updates")) === true || (await cache.match(RELOADED))) {
    return;
  }
  await keep();
  await cache.put(RELOADED, new Response());
  // A browser doesn't load the page again if only the fragment differs.
  address.search += address.search ? "&updated" : "updated";
  await client.navigate(address);
}

/**
 * Reloads the pages that were opened at a new exercise before this worker took over, since they show a parse error.
 *
 * @returns {Promise<void>}
 */
async function reloadPagesAtNewExercises() {
  const pages = (await clients.matchAll()).filter((client) => client.frameType === "top-level" && isMainPage(client.url));
  await Promise.all(pages.map(async (client) => {
    const address = new URL(client.url);
    const id = EXERCISE_FRAGMENT.exec(address.hash)?.[1];
    const version = id && (await versionOf(client));
    if (version && (await isAddedSince(`exercises/${id}.toml`, version))) {
      await reloadEarlierRelease(client, version, address);
    }
  }));
}

/** @param {Error} error */
const reportNoReload = (error) => console.info(`An old page was not reloaded: ${error.message}`);

async function file(event) {
  const { request, clientId } = event;
  // A name that carries the checksum of its content means the same in every version.
  const isUnique = CHECKSUM_IN_NAME.test(request.url);
  if (isUnique) {
    return (await caches.match(request.url)) ?? fetch(request);
  }
  const client = await clients.get(clientId);
  if (client && !isMainPage(client.url)) {
    return networkFirst(request);
  }
  const version = client && (await versionOf(client));
  const kept = version && (await caches.match(request.url, { cacheName: PREFIX + version }));
  const path = request.url.slice(registration.scope.length);
  const id = EXERCISE_FILE.exec(path)?.[1];
  // A frame belongs to its host and is never reloaded, so it gets a new exercise from the network.
  if (!kept && version && id && client.frameType !== "nested" && (await isAddedSince(path, version))) {
    const address = new URL(`#/course/${id}`, client.url);
    event.waitUntil(reloadEarlierRelease(client, version, address).catch(reportNoReload));
    return new Response(null, { status: 404 });
  }
  return kept || fetch(request, { cache: "no-cache" });
}

addEventListener("install", (event) => event.waitUntil(keep().then(() => skipWaiting())));
addEventListener("activate", (event) => {
  // A navigation waits for the end of this event, so the event can't wait for it.
  event.waitUntil(clients.claim().then(() => void reloadPagesAtNewExercises().catch(reportNoReload)));
});
// Without a network, or in the middle of an update, the version that is here stays. The next page asks again.
addEventListener("message", (event) => event.waitUntil(keep().catch((error) => console.info(`No new version is stored: ${error.message}`))));
addEventListener("fetch", (event) => {
  const { request } = event;
  if (request.method !== "GET" || !request.url.startsWith(registration.scope)) {
    return;
  }
  if (request.mode !== "navigate") {
    event.respondWith(file(event));
  } else {
    event.respondWith(isMainPage(request.url) ? page(request) : networkFirst(request));
  }
});
