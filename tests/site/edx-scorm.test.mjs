// The SCORM packages in a model of Open edX's SCORM component, version 19.1:
// - The course's page has a copy of the values from when it was loaded. The scores and statuses always read as empty.
// - Every call succeeds. A value is sent in the background, at once or with the next batch, and is dropped if that fails.
// - A grade is published when a success status or a completion arrives, or a score after a completion.
// - After a logout, the server refuses every request but a GET.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { require, serve, takeLesson, until, visit, within } from "./browser.mjs";
import { CHALLENGE, handIn, isBackedUp, savedRecord, solvedAttempt } from "./records.mjs";

const { unzipSync } = require("fflate");

/** Runs in the course's page. */
function installApi(version, values) {
  const queue = [];
  let isSending = false;
  async function send() {
    isSending = true;
    while (queue.length) {
      await fetch("/values", { method: "POST", body: JSON.stringify(queue.splice(0)) }).catch(() => {});
    }
    isSending = false;
  }
  const isWithheld = (name) => /status$|score\.(raw|scaled)$/.test(name);
  const calls = {
    Initialize: () => "true",
    Finish: () => "true",
    Terminate: () => "true",
    Commit: () => "true",
    GetLastError: () => "0",
    GetErrorString: () => "Some Error",
    GetValue: (name) => (isWithheld(name) ? "" : values[name] ?? ""),
    SetValue(name, value) {
      values[name] = value;
      queue.push([name, value]);
      if (!isSending) {
        send();
      }
      return "true";
    },
  };
  const withCalls = (api, prefix) => Object.assign(api, Object.fromEntries(Object.entries(calls).map(([name, call]) => [prefix + name, call])));
  if (version === "1.2") {
    window.API = withCalls(new (class SCORM_12_API {})(), "LMS");
  } else {
    window.API_1484_11 = withCalls(new (class SCORM_2004_API {})(), "");
  }
}

/** One student's state on the server. */
class Component {
  values = { "cmi.core.student_id": 7, "cmi.learner_id": 7 };
  score = 0;
  isComplete = false;
  hasPassed = false;
  /** What the gradebook has. */
  grade = null;

  set(name, value) {
    const wasGraded = this.isComplete || this.hasPassed;
    const isScore = /score\.(raw|scaled)$/.test(name);
    const isStatus = name === "cmi.core.lesson_status";
    const isSuccess = name === "cmi.success_status" || (isStatus && ["passed", "failed"].includes(value));
    const isCompletion = isStatus || name === "cmi.completion_status";
    this.values[name] = value;
    if (isScore) {
      this.score = Number(value) / (name.endsWith("raw") ? 100 : 1);
    }
    if (isSuccess) {
      this.hasPassed = value === "passed";
    }
    if (isCompletion) {
      this.isComplete = ["passed", "completed"].includes(value);
    }
    if (isSuccess || (isCompletion && this.isComplete) || (isScore && wasGraded)) {
      this.grade = this.score;
    }
  }
}

async function openEdx(kind, version) {
  const files = unzipSync(readFileSync(join(process.env.SCORM_PACKAGES, `${kind}-${version}.zip`)));
  const component = new Component();
  const login = { isValid: true };
  const frame = `<iframe title="Activity" src="/package/embed/scorm.html?scorm=${version}" style="width: 100%; height: 760px"></iframe>`;
  const script = () => `<script>(${installApi})("${version}", ${JSON.stringify(component.values)})</script>`;
  const { origin } = await serve({
    "/package/embed/scorm.html": (request, response) => {
      const status = request.method === "GET" || login.isValid ? 200 : 403;
      response.writeHead(status, { "Content-Type": "text/html" }).end(files["embed/scorm.html"]);
    },
    "/package/": (path) => files[path] ?? null,
    "/unit": () => `<!doctype html><title>Unit</title>${script()}${frame}`,
    "/launcher": () => `<!doctype html><title>Unit</title>${script()}
      <button onclick="const popup = window.open('/popup'); popup.API = window.API; popup.API_1484_11 = window.API_1484_11">Launch</button>`,
    "/popup": () => `<!doctype html><title>Popup</title>${frame}`,
    "/values": async (request, response) => {
      const batch = JSON.parse(Buffer.concat(await request.toArray()));
      if (login.isValid) {
        batch.forEach(([name, value]) => component.set(name, value));
      }
      response.writeHead(login.isValid ? 200 : 403).end();
    },
  }, { hasIndex: false });
  return { component, login, origin };
}

const courseIn = (tab) => tab.frameLocator("iframe").frameLocator("iframe");

for (const version of ["1.2", "2004"]) {
  test(`Open edX, SCORM ${version}: the gradebook gets a partial score as soon as the component has it`, async () => {
    const { component, origin } = await openEdx("course", version);
    component.values["cmi.suspend_data"] = savedRecord({ progress: solvedAttempt() });
    const lagging = [];
    const set = component.set.bind(component);
    component.set = (name, value) => {
      set(name, value);
      // The session's time comes after the scores and statuses of a commit.
      if (name.endsWith("session_time") && component.score > 0) {
        queueMicrotask(() => lagging.push(component.grade !== component.score));
      }
    };
    const tab = await visit(`${origin}/unit`);
    await within(courseIn(tab))(`challenge-${CHALLENGE}`).click();
    await handIn(courseIn(tab));
    await until(() => lagging.length, "the component has the score");
    assert.equal(lagging[0], false);
    assert.deepEqual(tab.complaints, []);
    await tab.context().close();
  });
}

test("Open edX: a logout is reported, and the work returns after the next login", async () => {
  const { component, login, origin } = await openEdx("lesson", "2004");
  const tab = await visit(`${origin}/unit`, { allowed: /403/ });
  await until(() => component.values["cmi.suspend_data"], "the opened lesson is saved");
  login.isValid = false;
  await takeLesson(courseIn(tab));
  await tab.frameLocator("iframe").getByText("you seem to be logged out").waitFor();
  await isBackedUp(tab, ({ mark }) => mark.hasPassed);
  await tab.goto("about:blank");
  login.isValid = true;
  await tab.goto(`${origin}/unit`);
  await until(() => component.grade === 1, "the gradebook has the lesson");
  await tab.context().close();
});

test("Open edX: the popup of a page that has been open for long writes nothing", async () => {
  const { component, origin } = await openEdx("lesson", "1.2");
  const before = { ...component.values };
  const tab = await visit(`${origin}/launcher`);
  await tab.evaluate(() => Object.defineProperty(performance, "timeOrigin", { value: Date.now() - 60 * 60_000 }));
  const [popup] = await Promise.all([tab.waitForEvent("popup"), tab.getByRole("button").click()]);
  await popup.frameLocator("iframe").getByText("Reload your course's page").waitFor();
  assert.deepEqual(component.values, before);
  await tab.context().close();
});
