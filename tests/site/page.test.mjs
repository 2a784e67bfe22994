// The protocol between the page and the one that embeds it, over two origins, with the example page.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, takeLesson, until, visit, within } from "./browser.mjs";

const site = await serve({ "/some/path/": folder(dist) });
const SITE = `${site.origin}/some/path/`;

/** A page of another origin, with a script of its own. */
async function embedding(script, options) {
  const other = await serve({ "/": () => `<!doctype html><title>Course</title><main id="here"></main><script type="module">${script}</script>` });
  return visit(other.origin, options);
}

test("the example page opens an exercise, follows it, and shows the result", async () => {
  const window = await visit(`${SITE}embed/example.html`);
  const frame = window.frameLocator("iframe");
  await within(frame)("exercise").waitFor();
  await window.getByRole("button", { name: "Waiting for all, some or none" }).click();
  await takeLesson(frame);
  await window.locator("#result").getByText("1 of 1").waitFor();
  await window.getByRole("button", { name: "Dark" }).click();
  await frame.locator("html[data-theme=dark]").waitFor();
  assert.deepEqual(window.complaints, []);
  await window.context().close();
});

test("a page of another origin is told, and its reader's progress is what it holds", async () => {
  const window = await embedding(`
    import { embed } from "${SITE}embed/replicarium.js";
    window.told = { progress: [], results: [] };
    window.page = embed(here, { exercise: "waiting-for-some", state: "",
      onProgress: (one) => told.progress.push(one), onResult: (one) => told.results.push(one) });`);
  const frame = window.frameLocator("iframe");
  await within(frame)("answer-v2").waitFor();
  assert.equal(await window.evaluate(() => page.result()), null);
  await takeLesson(frame);
  const result = await until(() => window.evaluate(() => told.results[0]), "a result is told");
  assert.deepEqual([result.exercise, result.score, result.maximum, result.passed], ["waiting-for-some", 1, 1, true]);
  assert.match(result.submission, /^submission = 1/);
  await until(() => window.evaluate(() => told.progress.at(-1).exercises["waiting-for-some"].done), "the lesson is done");
  // The browser has kept nothing: the page that embeds it does.
  assert.equal(await window.frames()[1].evaluate(() => localStorage.getItem("replicarium-course")), null);
  // It is there again after a reload of the frame alone.
  await Promise.all([window.waitForEvent("framenavigated"), window.frames()[1].evaluate(() => location.reload())]);
  await within(frame)("judged-vanished").waitFor();
  await window.evaluate(() => page.open("lose-an-ok"));
  await within(frame)("hand-in").waitFor();
  const refused = await window.evaluate(() => page.open("no-such-thing").catch((error) => error.message));
  assert.match(refused, /there is no no-such-thing.toml in this course/);
  await window.evaluate(() => page.open(null));
  await within(frame)("course").waitFor();
  assert.deepEqual(window.complaints.filter((told) => !told.includes("404")), []);
  await window.context().close();
});

test("a frame further down takes nobody away from what she reads", async () => {
  const window = await embedding(`here.innerHTML = '<input aria-label="Search" autofocus /><div style="height: 2000px"></div>'
      + '<iframe title="Lesson" src="${SITE}#/course/waiting-for-some" style="width: 100%; height: 760px"></iframe>';
    document.querySelector("input").focus();`);
  await within(window.frameLocator("iframe"))("answer-v2").waitFor();
  // The page moves the focus a moment after it has drawn the exercise.
  await window.frames()[1].evaluate(() => probe.idle());
  assert.deepEqual(await window.evaluate(() => [scrollY, document.activeElement.tagName]), [0, "INPUT"]);
  await window.context().close();
});

test("the frame is as high as a phone's page needs, and Canvas is told so too", async () => {
  const window = await embedding(`
    window.heights = [];
    addEventListener("message", ({ data }) => data?.subject === "lti.frameResize" && heights.push(data.height));
    import { embed } from "${SITE}embed/replicarium.js";
    window.page = embed(here, { exercise: "waiting-for-some", state: "" });`, { width: 390, height: 844 });
  const frame = window.frameLocator("iframe");
  await within(frame)("answer-v2").waitFor();
  const inner = () => window.frames()[1].evaluate(() => document.documentElement.scrollHeight);
  const outer = () => window.evaluate(() => document.querySelector("iframe").offsetHeight === heights.at(-1) && heights.at(-1));
  const fits = (least) => until(async () => { const height = await outer(); return height >= least && height === await inner(); }, "the frame is as high as its page");
  // The simple view fits one screen; the lab is as long as it needs to be.
  await fits(700);
  await window.evaluate(() => page.open("through-the-storm"));
  await within(frame)("open-lab").click();
  await fits(900);
  await window.context().close();
});

test("messages that are wrong get a clear refusal, and the page goes on", async () => {
  const window = await embedding(`
    window.answers = [];
    const frame = document.createElement("iframe");
    frame.src = "${SITE}#/course/waiting-for-some";
    frame.style = "width: 100%; height: 700px";
    here.append(frame);
    addEventListener("message", ({ data }) => data?.event && answers.push(data));
    window.say = (message, origin = "*") => frame.contentWindow.postMessage(message, origin);`);
  const frame = window.frameLocator("iframe");
  await within(frame)("answer-v2").waitFor();
  await until(() => window.evaluate(() => answers.some(({ event }) => event === "ready")), "the page is ready");
  const refusal = async (message) => {
    await window.evaluate((message) => { answers.length = 0; say(message); }, message);
    const refused = await until(() => window.evaluate(() => answers.find(({ event }) => event === "refused")), "it is refused");
    assert.equal(refused.id, message.id ?? null);
    return refused.because;
  };
  const protocol = "replicarium/1";
  assert.match(await refusal({ protocol: "replicarium/9", id: 1, command: "open" }), /speaks replicarium\/1/);
  assert.match(await refusal({ protocol, id: "a", command: "explode" }), /The commands are listen, open, result, theme/);
  assert.match(await refusal({ protocol }), /no such command/);
  assert.match(await refusal({ protocol, id: 2, command: "open", exercise: { evil: true } }), /short name/);
  assert.match(await refusal({ protocol, id: 3, command: "open", exercise: "../../secret" }), /short name/);
  assert.match(await refusal({ protocol, id: 4, command: "theme", theme: "pink" }), /auto, light, dark/);
  assert.match(await refusal({ protocol, id: 5, command: "result" }), /listen/);
  // What is of no protocol of ours gets no answer, whatever it is.
  await window.evaluate(() => { answers.length = 0; [null, 7, "text", [], { protocol: 7 }, { event: "ready" }].forEach((one) => say(one)); });
  // Nothing of the learner was told to a page that has not asked.
  await takeLesson(frame);
  const told = await window.evaluate(() => answers.filter(({ event }) => event !== "height"));
  assert.deepEqual(told, []);
  assert.deepEqual(window.complaints, []);
  await window.context().close();
});

test("a page without an origin is refused with the reason", async () => {
  const script = `<iframe src='${SITE}'></iframe><script>const frame = document.querySelector('iframe');
    addEventListener('message', ({ data }) => { if (data.event === 'refused') { document.body.append(data.because); } });
    setInterval(() => frame.contentWindow.postMessage({ protocol: 'replicarium/1', command: 'listen' }, '*'), 300);</script>`;
  const window = await embedding(`const frame = document.createElement("iframe"); frame.sandbox = "allow-scripts"; here.append(frame);
    frame.srcdoc = ${JSON.stringify(script).replaceAll("</", "<\\/")};`, { allowed: /./ });
  await window.frameLocator("iframe").getByText("has no origin").first().waitFor();
  await window.context().close();
});

test("an unlisted page hears only of the work in its frame, and a listed one gets the browser's progress", async () => {
  const listed = await serve({ "/": () => "<!doctype html><title>Course</title><body>" });
  const unlisted = await serve({ "/": () => "<!doctype html><title>Course</title><body>" });
  const files = folder(dist);
  let meta = "";
  const own = await serve({ "/": (path) => path === "index.html" ? String(files(path)).replace("<title>", `${meta}<title>`) : files(path) });
  const window = await visit(`${own.origin}/embed/outside.html`);
  const record = (exercise, student) => `[[record]]\nexercise = "${exercise}"\nstudent = "${student}"\ndone = true\ntries = 1\n`;
  await window.evaluate((text) => localStorage.setItem("replicarium-course", text), `progress = 2\nstudent = "S-1002"\n
    [[name]]\nstudent = "S-1001"\ntext = "Name 1"\n[[name]]\nstudent = "S-1002"\ntext = "Name 2"\n
    ${record("failover", "S-1001")}${record("split-brain", "S-1002")}${record("one-copy", "")}`);
  const embedIn = async ({ origin }) => {
    await window.goto(origin);
    await window.evaluate(async (module) => {
      self.heard = [];
      addEventListener("message", ({ data }) => heard.push(data));
      self.page = (await import(module)).embed(document.body, { exercise: null });
      await page.open("one-copy");
      await page.open("waiting-for-some");
    }, `${own.origin}/embed/replicarium.js`);
  };
  await embedIn(unlisted);
  await takeLesson(window.frameLocator("iframe"));
  await window.waitForFunction(() => heard.some(({ event }) => event === "result"));
  const heard = await window.evaluate(() => self.heard);
  assert.doesNotMatch(JSON.stringify(heard), /S-100|Name \d/i);
  const progress = heard.filter(({ event }) => event === "progress");
  assert.deepEqual([...new Set(progress.flatMap(({ exercises }) => Object.keys(exercises)))], ["waiting-for-some"]);
  assert.deepEqual([progress.at(-1).exercise, progress.at(-1).exercises["waiting-for-some"].done], ["waiting-for-some", true]);
  assert.match(heard.find(({ event }) => event === "result").result.submission, /lost-told/);

  meta = `<meta name="replicarium-embedders" content="${listed.origin}" />`;
  await embedIn(listed);
  const states = await window.evaluate(() => heard.filter(({ event }) => event === "progress").map(({ state }) => state));
  assert.deepEqual([states[0], states.at(-1)].map((state) => /Name 1.*lost-told/s.test(state)), [true, true]);
  await window.context().close();
});

test("the owner of a site says who may embed it and be told", async () => {
  const files = folder(dist);
  const meta = '<meta name="replicarium-embedders" content="https://school.example" />';
  const guarded = await serve({ "/": (path) => path === "index.html" ? String(files(path)).replace("<title>", `${meta}<title>`) : files(path) });
  const window = await embedding(`
    import { embed } from "${guarded.origin}/embed/replicarium.js";
    window.problems = [];
    embed(here, { exercise: "waiting-for-some", onProblem: (told) => problems.push(told) });`);
  await until(() => window.evaluate(() => problems[0]?.includes("list of allowed embedders")), "it is refused");
  await window.context().close();
});
