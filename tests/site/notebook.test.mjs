// The cell of a notebook, by the interface of anywidget, and the problem of Open edX, by that of JSInput.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, takeLesson, until, visit, within } from "./browser.mjs";
import { ifFinished } from "./records.mjs";

test("anywidget: a cell shows an exercise, and the model gets state and result", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  const notebook = await serve({ "/": () => `<!doctype html><title>Notebook</title><div id="cell"></div><script type="module">
    import widget from "${site.origin}/site/embed/replicarium.js";
    const traits = { exercise: "waiting-for-some" };
    const watchers = new Map();
    window.model = {
      get: (name) => traits[name],
      set(name, value) { traits[name] = value; watchers.get("change:" + name)?.(); },
      save_changes() { window.saved = { ...traits }; },
      on: (name, act) => watchers.set(name, act),
      off: (name) => watchers.delete(name),
    };
    window.leave = await widget.render({ model, el: cell });
  </script>` });
  const window = await visit(notebook.origin);
  const frame = window.frameLocator("iframe");
  await takeLesson(frame);
  await until(() => window.evaluate(() => window.saved?.result?.passed && saved.state.startsWith("progress = ")), "the model is saved");
  await window.evaluate(() => model.set("exercise", "lose-an-ok"));
  await within(frame)("hand-in").waitFor();
  await window.evaluate(() => leave());
  assert.equal(await window.locator("iframe").count(), 0);
  assert.deepEqual(window.complaints, []);
  await window.context().close();
});

test("anywidget: a page without a program behind it shows an exercise, and the browser keeps what is done", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  // The model of MyST 1.8, which refuses all that needs a program.
  const book = await serve({ "/": () => `<!doctype html><title>Book</title><div id="cell"></div><script type="module">
    import widget from "${site.origin}/site/embed/replicarium.js";
    const traits = { exercise: "waiting-for-some" };
    const refuse = () => { throw new Error("not implemented yet"); };
    const model = { get: (name) => traits[name], set(name, value) { traits[name] = value; }, on() {}, off: refuse, save_changes: refuse };
    window.leave = await widget.render({ model, el: cell });
  </script>` });
  const window = await visit(book.origin);
  await takeLesson(window.frameLocator("iframe"));
  await window.reload();
  await within(window.frameLocator("iframe"))("judged-vanished").waitFor();
  await window.evaluate(() => leave());
  assert.equal(await window.locator("iframe").count(), 0);
  assert.deepEqual(window.complaints, []);
  await window.context().close();
});

test("JSInput: the platform gets a grade and a state, and gives the state back", async () => {
  const site = await serve({ "/site/": folder(dist), "/problem": () => `<!doctype html><title>Problem</title>
    <iframe title="Problem" style="width: 100%; height: 760px" src="/site/embed/jsinput.html?exercises=waiting-for-some"></iframe>` }, { hasIndex: false });
  const window = await visit(`${site.origin}/problem`);
  const frame = window.frameLocator("iframe").frameLocator("iframe");
  await within(frame)("answer-v2").waitFor();
  const call = (name, value) => window.evaluate(([name, value]) => document.querySelector("iframe").contentWindow[name](value), [name, value]);
  assert.equal(JSON.parse(await call("getGrade")).score, 0);
  await takeLesson(frame);
  const grade = await until(async () => { const grade = JSON.parse(await call("getGrade")); return grade.passed && grade; }, "there is a grade");
  assert.deepEqual([grade.score, grade.complete, grade.submissions.length], [1, true, 1]);
  const state = await until(async () => ifFinished(await call("getState")), "the state has the result");
  // The platform decodes it as if it were part of an address.
  assert.equal(unescape(state), state);
  await window.context().close();

  const again = await visit(`${site.origin}/problem`);
  // The frame has loaded, so it has its functions, although its own page may not have started.
  await again.evaluate((state) => document.querySelector("iframe").contentWindow.setState(state), state);
  await within(again.frameLocator("iframe").frameLocator("iframe"))("judged-vanished").waitFor();
  assert.equal(JSON.parse(await again.evaluate(() => document.querySelector("iframe").contentWindow.getGrade())).score, 1);
  assert.deepEqual(again.complaints, []);
  await again.context().close();
});

test("JSInput: from another origin the platform asks by messages", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  const platform = await serve({ "/": () => `<!doctype html><title>Problem</title>
    <iframe title="Problem" style="width: 100%; height: 760px" src="${site.origin}/site/embed/jsinput.html?exercises=waiting-for-some"></iframe>
    <script>
      window.heard = [];
      addEventListener("message", ({ data }) => typeof data === "string" && heard.push(JSON.parse(data)));
      window.say = (message) => document.querySelector("iframe").contentWindow.postMessage(JSON.stringify(message), "${site.origin}");
    </script>` });
  const ask = async (window, id, method, params = "") => {
    await window.evaluate((message) => say(message), { id, method: `JSInput::${method}`, params });
    return (await until(() => window.evaluate((id) => heard.find((message) => message.id === id), id), "it answers")).result;
  };
  const window = await visit(platform.origin);
  const frame = window.frameLocator("iframe").frameLocator("iframe");
  await within(frame)("answer-v2").waitFor();
  await window.evaluate(() => say({ method: "JSInput::__ready", params: "ping" }));
  assert.equal(JSON.parse(decodeURI(await ask(window, 7, "getGrade"))).score, 0);
  assert.ok(await window.evaluate(() => heard.some(({ method, params }) => method === "JSInput::__ready" && params === "pong")));
  await takeLesson(frame);
  await until(async () => JSON.parse(decodeURI(await ask(window, Date.now(), "getGrade"))).passed, "there is a grade");
  const state = await until(async () => ifFinished(await ask(window, Date.now(), "getState")), "the state has the result");
  await window.context().close();

  // The state may come when the page has long been there.
  const again = await visit(platform.origin);
  const page = again.frameLocator("iframe").frameLocator("iframe");
  await within(page)("answer-v2").waitFor();
  await ask(again, 9, "setState", state);
  await within(page)("judged-vanished").waitFor();
  assert.deepEqual(again.complaints, []);
  await again.context().close();
});
