// The page's side of the protocol with an embedding page: docs/teaching/embedding.md describes it. The page loads this
// script only in a frame. It knows the page by its address, by four events, and by nothing else.

import { BEGINNING, NOTHING_DONE, lastOpened, standings } from "./progress.js";

const PROTOCOL = "replicarium/1";
const COMMANDS = ["listen", "open", "result", "theme"];
const THEMES = ["auto", "light", "dark"];
/** How long an exercise may take to open, in milliseconds. */
const PATIENCE_MS = 30_000;
/** The height for a page that fills whatever it gets, in pixels. */
const COMFORTABLE_HEIGHT = 760;

const parent = window.parent;
/** The origin of the embedding page, once it has asked to be told. */
let listener = null;
/** The progress that the page has reported last. An untrusted parent gets only the work that was done in this frame. */
let lastProgress = NOTHING_DONE;
let lastResult = null;
let lastHeight = 0;

class Refusal extends Error {}

/** The origins that the site's owner has listed as embedders. */
const embedders = () => document.querySelector("meta[name='replicarium-embedders']")?.content.split(/\s+/).filter(Boolean) ?? [];

/** Whether an origin may read the progress of everyone who has used this browser. */
const isTrusted = (origin) => origin === location.origin || embedders().includes(origin);

/** Without a list, any origin may embed the page. */
const isWelcome = (origin) => isTrusted(origin) || !embedders().length;

function post(origin, message) {
  parent.postMessage({ protocol: PROTOCOL, ...message }, origin);
}

/** What is about the learner goes to who asked for it, and to nobody else. */
function tell(message) {
  if (listener) {
    post(listener, message);
  }
}

function progress(text) {
  const exercise = lastOpened(text) ?? /^#\/course\/([a-z0-9-]+)/.exec(location.hash)?.[1] ?? null;
  return { event: "progress", exercise, exercises: standings(text), state: text };
}

/** The progress up to now, from where the page keeps it. */
function kept() {
  if (window.name.startsWith(BEGINNING)) {
    return window.name;
  }
  if (!isTrusted(listener)) {
    return lastProgress;
  }
  try {
    const site = "course" in document.documentElement.dataset ? `:${location.pathname.replace(/index\.html$/, "")}` : "";
    return localStorage.getItem(`replicarium-course${site}`) ?? NOTHING_DONE;
  } catch {
    // A browser may refuse its storage to a frame.
    return NOTHING_DONE;
  }
}

/** What the page says next: the short name of the exercise that it has opened, or why it could not. */
function outcome() {
  return new Promise((resolve, reject) => {
    const settle = (act) => (event) => {
      clearTimeout(timer);
      removeEventListener("replicarium-opened", opened);
      removeEventListener("replicarium-failed", failed);
      act(event.detail);
    };
    const opened = settle(resolve);
    const failed = settle((because) => reject(new Refusal(because)));
    const timer = setTimeout(() => failed({ detail: "The exercise did not open in time." }), PATIENCE_MS);
    addEventListener("replicarium-opened", opened);
    addEventListener("replicarium-failed", failed);
  });
}

async function open(exercise) {
  if (exercise !== null && !(typeof exercise === "string" && /^[a-z0-9][a-z0-9-]{0,79}$/.test(exercise))) {
    throw new Refusal("“open” needs the short name of an exercise, such as \"one-copy\", or null for the course map.");
  }
  const address = exercise === null ? "#/course" : `#/course/${exercise}`;
  if (location.hash !== address) {
    const opened = exercise === null ? null : outcome();
    location.hash = address;
    await opened;
  }
  return { exercise };
}

function show(theme) {
  if (!THEMES.includes(theme)) {
    throw new Refusal(`“theme” must be one of ${THEMES.join(", ")}.`);
  }
  document.documentElement.toggleAttribute("data-theme", theme !== "auto");
  if (theme !== "auto") {
    document.documentElement.dataset.theme = theme;
  }
  // What the page paints itself takes its colours anew when the window changes.
  dispatchEvent(new Event("resize"));
  return { theme };
}

async function obey(message, origin) {
  switch (message.command) {
    case "listen":
      listener = origin;
      // `crates/lab/src/browser/embedding.rs` reads it.
      document.documentElement.toggleAttribute("data-trusted-parent", isTrusted(origin));
      tell(progress(kept()));
      return {};
    case "open":
      return open(message.exercise);
    case "result":
      if (listener !== origin) {
        throw new Refusal("Send “listen” before you ask for a result.");
      }
      return { result: lastResult };
    case "theme":
      return show(message.theme);
    default:
      throw new Refusal(`There is no such command. The commands are ${COMMANDS.join(", ")}.`);
  }
}

async function hear({ source, origin, data }) {
  // Other scripts send messages too; what is not of this protocol is none of ours.
  if (source !== parent || typeof data?.protocol !== "string" || !data.protocol.startsWith("replicarium/")) {
    return;
  }
  const id = ["string", "number"].includes(typeof data.id) ? data.id : null;
  // A page without an origin can be answered only so. What it gets is a refusal, which tells nothing of the learner.
  const back = origin === "null" ? "*" : origin;
  try {
    if (data.protocol !== PROTOCOL) {
      throw new Refusal(`This page speaks ${PROTOCOL}.`);
    }
    if (origin === "null") {
      throw new Refusal("Your page has no origin, because it is a local file or is sandboxed. Load it from a web server.");
    }
    if (!isWelcome(origin)) {
      throw new Refusal("Your page's origin is not in this site's list of allowed embedders.");
    }
    post(back, { event: "answer", id, ...(await obey(data, origin)) });
  } catch (error) {
    post(back, { event: "refused", id, because: error instanceof Refusal ? error.message : `The command failed: ${error}` });
  }
}

/** The height that the page would like, in pixels. */
function wishedHeight() {
  const page = document.querySelector(".page");
  // On a narrow screen the page is as long as what it holds, but fills the screen at least.
  if (!page || !(parseFloat(getComputedStyle(page).minHeight) > 0)) {
    return COMFORTABLE_HEIGHT;
  }
  page.style.minHeight = "0";
  const height = Math.ceil(page.getBoundingClientRect().height);
  page.style.minHeight = "";
  return height;
}

function tellHeight() {
  const height = wishedHeight();
  if (height !== lastHeight) {
    lastHeight = height;
    // A height tells nothing about anybody, so it may go to whoever embeds the page. The second form is Canvas's.
    post("*", { event: "height", height });
    parent.postMessage({ subject: "lti.frameResize", height }, "*");
  }
}

const soon = () => setTimeout(tellHeight, 50);

addEventListener("message", hear);
addEventListener("replicarium-progress", ({ detail }) => {
  lastProgress = detail;
  tell(progress(detail));
});
addEventListener("replicarium-result", ({ detail }) => {
  const { grade, ...rest } = JSON.parse(detail);
  // A try whose answers had been shown is practice, and has no result.
  lastResult = { ...grade, ...rest, revealed: false };
  tell({ event: "result", result: lastResult });
});
for (const event of ["resize", "hashchange", "replicarium-opened", "replicarium-progress", "replicarium-result"]) {
  addEventListener(event, soon);
}
// What the page says grows while a run goes on.
new ResizeObserver(soon).observe(document.body);

function ready() {
  post("*", { event: "ready" });
  // On a slow machine the first height was sent before this, when the embedding page may not have listened yet.
  lastHeight = 0;
  soon();
}

if (window.wasmBindings) {
  ready();
} else {
  addEventListener("TrunkApplicationStarted", ready, { once: true });
}
