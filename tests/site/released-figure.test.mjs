// The figures and the site's addresses, as pages written against the releases use them.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, until, visit } from "./browser.mjs";
import { fixture, matches } from "./released.mjs";
import { says } from "./simple.mjs";

const released = fixture("44d605f6/figure.json");
const added = fixture("fda7da14/figure.json");
const latest = fixture("eab82651/figure.json");
const demo = fixture("444882f7/figure.json");
const nines = fixture("fda7da14/nines.json");
const EVENTS = { ...released.events, ...added.events, ...nines.events };
const files = folder(dist);
const site = await serve({ "/site/": (path) => files(path.replace(/\/$/, "/index.html")) });
const SITE = `${site.origin}/site/`;
const blog = await serve({ "/": () => `<!doctype html><title>Article</title><script type="module" src="${SITE}${released.script}"></script><body>` });

/** Opens a page of another origin that records the events of its figures, and the messages of its frames. */
async function article() {
  const page = await visit(blog.origin);
  await page.evaluate((types) => {
    window.events = [];
    types.forEach((type) => document.addEventListener(type, ({ detail }) => window.events.push({ type, detail })));
    addEventListener("message", ({ data }) => window.events.push(data));
  }, Object.keys(EVENTS));
  return page;
}

async function close(page) {
  assert.deepEqual(page.complaints, []);
  await page.context().close();
}

/** Waits for an event with this type and detail, and forgets it. Every event must have its released fields. */
async function receive(page, type, detail = {}) {
  let events;
  const find = async () => {
    events = await page.evaluate(() => window.events);
    return events.findIndex((event) => matches(event, { type, detail }) || event.type === "replicarium-error") + 1;
  };
  const index = (await until(find, `${type} comes with ${JSON.stringify(detail)}`)) - 1;
  assert.equal(events[index].type, type, events[index].detail.message);
  assert.deepEqual(events.filter((event) => !matches(event.detail, EVENTS[event.type] ?? {})), []);
  await page.evaluate((index) => window.events.splice(index, 1), index);
}

/** Replaces the page's figure, and waits for the event with which it starts. */
async function show(page, { attributes, toml }, event = "replicarium-ready") {
  await page.evaluate(([name, attributes, toml]) => {
    const figure = document.createElement(name);
    Object.entries(attributes).forEach((attribute) => figure.setAttribute(...attribute));
    if (toml) {
      figure.append(Object.assign(document.createElement("script"), { type: "application/toml", textContent: toml }));
    }
    document.body.replaceChildren(figure);
    window.events = [];
  }, [released.element, attributes, toml]);
  await receive(page, event);
  return page.locator(released.element);
}

function showFrame(page, address) {
  return page.evaluate((src) => {
    document.body.replaceChildren(Object.assign(document.createElement("iframe"), { width: 700, height: 600, src }));
  }, SITE + address);
}

/** The test ids of today's controls, where they differ from the released names of buttons and actions. */
function control(name, server = "S1") {
  const ofServer = `button-${server}`;
  const ids = { kill: ofServer, crash: ofServer, restart: ofServer, resume: ofServer, offline: ofServer, timeout: `timeout-${server}`, settings: "read_quorum", open: "open-lab" };
  return ids[name] ?? name;
}

function perform(figure, { action, server }) {
  const target = figure.getByTestId(control(action, server));
  if (action === "picture") {
    return target.setInputFiles({ name: "mine.txt", mimeType: "text/plain", buffer: Buffer.from("Mine.") });
  }
  return action === "settings" ? target.selectOption({ index: 0 }) : target.press("Enter");
}

test("figure: the released attributes have their effects", async () => {
  const page = await article();
  const observed = await page.evaluate((name) => customElements.get(name).observedAttributes, released.element);
  assert.ok(matches(observed, [...released.observedAttributes, ...added.observedAttributes, ...demo.observedAttributes]), String(observed));
  for (const one of [...released.figures, ...added.figures]) {
    const figure = await show(page, one);
    const { buttons = [], server, caption, colorScheme, height, history, opens } = one.expect;
    for (const id of [...buttons.map((name) => control(name, "S3")), server && `server-${server}`, history && "history-answer"].filter(Boolean)) {
      await figure.getByTestId(id).waitFor({ state: "attached" });
    }
    if (caption) {
      await says(figure.getByTestId("caption"), new RegExp(`^${caption}$`));
    }
    if (colorScheme) {
      assert.equal(await figure.locator(".player").evaluate((player) => getComputedStyle(player).colorScheme), colorScheme);
    }
    if (height) {
      assert.equal((await figure.boundingBox()).height, height);
    }
    if (opens) {
      assert.ok((await figure.getByTestId("open-lab").getAttribute("href")).startsWith(opens));
    }
  }
  await show(page, released.refused, "replicarium-error");
  await close(page);
});

test("figure: the released methods work", async () => {
  const page = await article();
  const exports = await page.evaluate(async (address) => Object.keys(await import(address)), SITE + released.script);
  assert.ok(matches(exports, released.exports), String(exports));
  const figure = await show(page, { attributes: { scenario: "at-work", autoplay: "false" } });
  const call = (name) => figure.evaluate((element, name) => element[name](), name);
  assert.deepEqual(await figure.evaluate((element, names) => names.filter((name) => typeof element[name] !== "function"), [...released.methods, ...added.methods, ...latest.methods]), []);
  await call("play");
  await says(figure.getByTestId("play"), /Pause/);
  await call("pause");
  await says(figure.getByTestId("play"), /Play/);
  await call("replay");
  await receive(page, "replicarium-action", { action: "replay" });
  await show(page, { attributes: { link: await call("currentLink") } });
  await close(page);
});

/** The properties of today's player that the released variables set. */
const STYLED = {
  background: "--panel", text: "--ink", accent: "--accent", good: "--safe", warning: "--risk", bad: "--lost", font: "font-family",
  "file-1": "--file-a", "file-2": "--file-b", "file-3": "--file-c", "file-4": "--file-d", "file-5": "--file-e", "file-6": "--file-f",
  radius: "border-radius",
};

test("figure: a page drives a story, restyles it and saves its picture", async () => {
  const page = await article();
  const style = Object.entries(added.variables).map((variable) => variable.join(": ")).join("; ");
  const figure = await show(page, { attributes: { ...added.story.attributes, style } });
  await receive(page, "replicarium-step", { step: 2 });
  await receive(page, "replicarium-caption", { topic: added.story.topic });
  await figure.getByTestId("step-next").waitFor({ state: "attached" });
  for (const [move, step] of [[(element) => element.next(), 3], [(element) => element.back(), 2], [(element) => (element.step = 1), 1]]) {
    await figure.evaluate(move);
    await receive(page, "replicarium-step", { step });
    assert.equal(await figure.evaluate((element) => element.step), step);
  }
  for (const [name, value] of Object.entries(added.variables)) {
    const property = STYLED[name.replace("--replicarium-", "")];
    assert.equal(await figure.locator(".player").evaluate((player, property) => getComputedStyle(player).getPropertyValue(property), property), value, name);
  }
  for (const [method, type] of Object.entries(added.pictures)) {
    assert.equal(await figure.evaluate(async (element, method) => (await element[method]()).type, method), type);
  }
  await close(page);
});

test("nines: the released attributes, property and event work", async () => {
  const page = await article();
  const exports = await page.evaluate(async ([address, { element, attributes }]) => {
    const module = await import(address);
    const figure = document.createElement(element);
    Object.entries(attributes).forEach((attribute) => figure.setAttribute(...attribute));
    document.body.replaceChildren(figure);
    return Object.keys(module);
  }, [SITE + nines.script, nines]);
  assert.ok(matches(exports, nines.exports), String(exports));
  const figure = page.locator(nines.element);
  await figure.getByTestId("sentence").filter({ hasText: /^\d+ nines/ }).waitFor();
  const inputs = Object.entries(nines.attributes).map(([name, value]) => [name.replaceAll("-", "_"), value]);
  assert.deepEqual(await figure.evaluate((element) => element.inputs), Object.fromEntries(inputs));

  await figure.evaluate((element, inputs) => (element.inputs = inputs), nines.inputs);
  const [[name, value]] = Object.entries(nines.change);
  await figure.locator(`select#${name}`).selectOption(value);
  await receive(page, "replicarium-change", { inputs: { ...nines.inputs, ...nines.change } });
  await close(page);
});

test("figure: every released action and caption topic is reported", async () => {
  const page = await article();
  for (const one of [...released.actions, ...added.actions, ...latest.actions, ...fixture("c4c281b3/figure.json").actions]) {
    const figure = await show(page, one);
    if (one.fromTheEnd) {
      await figure.getByTestId("timeline").press("End");
      await receive(page, "replicarium-end");
    }
    for (const detail of one.details) {
      await perform(figure, detail);
      await receive(page, "replicarium-action", detail);
    }
  }
  for (const one of released.captions) {
    const figure = await show(page, one);
    await figure.getByTestId("timeline").evaluate(async (timeline, topics) => {
      const isComplete = () => topics.every((topic) => window.events.some(({ detail }) => detail.topic === topic));
      for (let step = 0; step <= timeline.max && !isComplete(); step++) {
        timeline.value = step;
        timeline.dispatchEvent(new Event("input", { bubbles: true }));
        await new Promise((resolve) => setTimeout(resolve));
        await globalThis.probe.idle();
      }
    }, one.topics);
    const topics = await page.evaluate(() => window.events.map(({ detail }) => detail.topic));
    assert.deepEqual(one.topics.filter((topic) => !topics.includes(topic)), [], JSON.stringify(one.attributes));
  }
  await close(page);
});

test("figure: the iframe takes the released parameters, and posts its events", async () => {
  const page = await article();
  for (const { address, server } of released.frames) {
    await showFrame(page, address);
    await receive(page, "replicarium-ready");
    const kill = { action: "kill", server };
    await perform(page.frameLocator("iframe"), kill);
    await receive(page, "replicarium-action", kill);
    await receive(page, "replicarium-caption", released.events["replicarium-caption"]);
  }
  await close(page);
});

test("figure: a shared demo opens in the table, as an element and as an iframe", async () => {
  const page = await article();
  const assertShown = async (figure) => {
    await figure.getByTestId(`file-${demo.file}`).waitFor();
    await figure.getByTestId("caption").filter({ hasText: demo.caption }).waitFor();
  };
  const figure = await show(page, demo);
  await assertShown(figure);
  await figure.evaluate((element) => (element.autoplay = false));
  assert.deepEqual(await figure.evaluate((element) => [element.autoplay, element.getAttribute("autoplay")]), [false, "false"]);

  await showFrame(page, demo.frame);
  await assertShown(page.frameLocator("iframe"));
  await close(page);
});

/** How today's page shows that a view has opened. */
const VIEWS = {
  front: "#front [data-testid=stage]",
  table: "#front .table",
  gallery: "#front .gallery",
  website: "#front [data-testid=visitors-page]",
  lab: "#app [data-testid=seek]",
  "lab's table": "#app [data-testid=table]",
  "lab's stage": "#app [data-testid=stage]:not(.table)",
  "space-time diagram": "#app [data-testid=spacetime]",
  map: "#app [data-testid=course]",
  exercise: "#app [data-testid=exercise]",
  "student ID": "#app [data-testid=student-id]",
  editor: "#app [data-testid=editor]",
  article: "article replicarium-figure [data-testid=stage]",
  "challenge in the lab": "#app .story[data-testid=exercise]",
  database: "[data-testid=database]",
  nines: "replicarium-nines [data-testid=sentence]",
  workshop: ".cm-content",
  manual: "main h1",
};

test("the released addresses of the site open their views", async () => {
  const page = await visit("about:blank");
  const routes = ["44d605f6", "fda7da14", "eab82651", "15777d78", "444882f7", "c4c281b3", "3faa378b"].flatMap((release) => fixture(`${release}/routes.json`));
  for (const { address, shows, server, text, seed, exercise, settings = {}, inputs } of routes) {
    await page.goto(SITE + address);
    await page.locator(VIEWS[shows]).first().waitFor();
    if (server) {
      // Only the address's scenario has this server.
      await page.getByTestId(`server-${server}`).waitFor();
    }
    if (text) {
      await page.getByText(text).first().waitFor();
    }
    if (exercise) {
      await until(async () => (await page.locator("select#exercise").inputValue()) === exercise, `${address} opens its exercise`);
    }
    if (seed) {
      await until(() => page.evaluate((line) => localStorage.getItem("replicarium-course")?.includes(line), `\nseed = ${seed}\n`), `${address} has its variant`);
    }
    for (const [name, value] of Object.entries(settings)) {
      assert.equal(await page.getByLabel(name, { exact: true }).inputValue(), value, address);
    }
    if (inputs) {
      assert.deepEqual(await page.locator(nines.element).evaluate((element) => element.inputs), inputs);
    }
    await page.evaluate(() => localStorage.clear());
    await page.goto("about:blank");
  }
  await close(page);
});
