// The SCORM packages in a model of Moodle. scorm-again checks the values. The model adds what Moodle does differently:
// - A folder of the package is a 404.
// - A commit sends only changed values, and counts them as sent even if the request fails.
// - The end of a session is such a commit, and only then does the session's time count.
// - Numbers are compared as numbers.
// - A commit that can't reach the server reports success, because Moodle falls back to a beacon.
// - With "Force completed", any score completes a SCORM 1.2 activity.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { folder, packages, require, serve, takeLesson, until, visit, within } from "./browser.mjs";

const { unzipSync } = require("fflate");

const SCORM_12 = {
  name: "1.2", api: "API", prefix: "LMS", type: "Scorm12API", script: "scorm12.min.js",
  finished: { "cmi.core.score.raw": 100, "cmi.core.lesson_status": "passed", "cmi.core.exit": "suspend" },
};
const SCORM_2004 = {
  name: "2004", api: "API_1484_11", prefix: "", type: "Scorm2004API", script: "scorm2004.min.js",
  finished: {
    "cmi.score.raw": 100, "cmi.score.scaled": 1, "cmi.completion_status": "completed", "cmi.success_status": "passed",
    "cmi.exit": "suspend",
  },
};

/** Runs in the platform's window. */
function installApi({ api, prefix, type }) {
  const runtime = new window[type]({ autocommit: false, logLevel: 5 });
  const [values, sent] = [{}, {}];
  const calls = ["Initialize", "GetValue", "GetLastError", "GetErrorString"].map((name) => prefix + name);
  window.M = { scorm_api: {} };
  window[api] = {
    ...Object.fromEntries(calls.map((name) => [name, (...parameters) => runtime[name](...parameters)])),
    [`${prefix}SetValue`](name, value) {
      const answer = runtime[`${prefix}SetValue`](name, value);
      if (answer === "true") {
        values[name] = /score|measure/.test(name) ? Number(value) : value;
      }
      return answer;
    },
    [prefix ? "LMSFinish" : "Terminate"]() {
      values.total_time = values["cmi.core.session_time"] ?? values["cmi.session_time"];
      return this[`${prefix}Commit`]();
    },
    [`${prefix}Commit`]() {
      const changed = Object.entries(values).filter(([name, value]) => sent[name] !== value);
      Object.assign(sent, values);
      const request = new XMLHttpRequest();
      request.open("POST", "/commit", false);
      try {
        request.send(JSON.stringify(Object.fromEntries(changed)));
      } catch {
        return "true";
      }
      return String(request.status === 200);
    },
  };
}

/** Opens the lesson's package. `server.tracks` is what has reached the gradebook. */
async function openInMoodle(version, { forceCompleted = false, isDown = false } = {}) {
  const files = unzipSync(readFileSync(join(process.env.SCORM_PACKAGES, `lesson-${version.name}.zip`)));
  const server = { tracks: {}, isDown };
  const site = await serve({
    "/again/": folder(join(packages, "node_modules/scorm-again/dist")),
    "/package/": (path) => files[path] ?? null,
    "/player": () => `<!doctype html><title>Moodle</title><script src="/again/${version.script}"></script>
      <script>(${installApi})(${JSON.stringify(version)})</script>
      <iframe title="Activity" src="/package/embed/scorm.html?scorm=${version.name}" style="width: 100%; height: 760px"></iframe>`,
    "/commit": async (request, response) => {
      const changed = JSON.parse(Buffer.concat(await request.toArray()));
      const { tracks } = server;
      if (!server.isDown) {
        Object.assign(tracks, changed);
      }
      if (forceCompleted && "cmi.core.score.raw" in tracks && tracks["cmi.core.lesson_status"] === "incomplete") {
        tracks["cmi.core.lesson_status"] = "completed";
      }
      response.writeHead(server.isDown ? 503 : 200).end();
    },
  }, { hasIndex: false });
  const player = await visit(`${site.origin}/player`, { allowed: /503|ERR_CONNECTION_FAILED/ });
  const lesson = player.frameLocator("iframe").frameLocator("iframe");
  await within(lesson)("exercise").waitFor();
  return { server, player, lesson, notice: player.frameLocator("iframe").locator("#notice") };
}

/** Waits until the warning is gone, and checks that the gradebook has the finished lesson by then. */
async function assertRecovered({ server, player, notice }, version) {
  await notice.waitFor({ state: "hidden" });
  assert.deepEqual(Object.fromEntries(Object.keys(version.finished).map((name) => [name, server.tracks[name]])), version.finished);
  assert.match(server.tracks["cmi.suspend_data"], /^r2:/);
  assert.deepEqual(player.complaints, []);
  await player.context().close();
}

const hasPassed = ({ player }, { api, prefix, finished }) => until(
  () => player.evaluate(([api, get, name]) => window[api][get](name) === "100", [api, `${prefix}GetValue`, Object.keys(finished)[0]]),
  "the package has set the score",
);

test("Moodle, SCORM 1.2: opening sends no score, and failed commits arrive before the warning goes away", async () => {
  const moodle = await openInMoodle(SCORM_12, { forceCompleted: true });
  const { server } = moodle;
  await until(() => server.tracks["cmi.suspend_data"], "the opened lesson is saved");
  assert.deepEqual([server.tracks["cmi.core.lesson_status"], server.tracks["cmi.core.score.raw"]], ["incomplete", undefined]);

  server.isDown = true;
  await takeLesson(moodle.lesson);
  await hasPassed(moodle, SCORM_12);
  await moodle.notice.getByText("has not saved your latest work").waitFor();
  server.isDown = false;
  await assertRecovered(moodle, SCORM_12);
});

test("an exercise that the package doesn't assign says that it doesn't count, and Moodle gets the time of the visit", async () => {
  const { server, player, lesson, notice } = await openInMoodle(SCORM_12);
  await within(lesson)("exercise").evaluate(() => { location.hash = "#/course/lose-an-ok"; });
  await notice.getByText("doesn't count toward your score").waitFor();
  await within(lesson)("exercise").evaluate(() => history.back());
  await notice.waitFor({ state: "hidden" });
  await notice.evaluate(() => dispatchEvent(new PageTransitionEvent("pagehide")));
  assert.match(server.tracks.total_time, /^0000:/);
  await player.context().close();
});

test("Moodle, SCORM 2004: a result arrives although no commit had worked and the server was unreachable", async () => {
  const moodle = await openInMoodle(SCORM_2004, { isDown: true });
  await moodle.player.route("**", (route) => route.abort("connectionfailed"));
  await takeLesson(moodle.lesson);
  await hasPassed(moodle, SCORM_2004);
  await moodle.notice.getByText("no connection").waitFor();
  moodle.server.isDown = false;
  await moodle.player.unroute("**");
  await assertRecovered(moodle, SCORM_2004);
});

test("Moodle: a result arrives although the connection came back only just after its commit", async () => {
  const moodle = await openInMoodle(SCORM_2004, { isDown: true });
  await takeLesson(moodle.lesson);
  await hasPassed(moodle, SCORM_2004);
  await moodle.notice.getByText("has not saved your latest work").waitFor();
  // A retry has two commits: one restores the confirmed values, and one sends the new ones.
  let lost = 0;
  await moodle.player.route("**/commit", (route) => {
    moodle.server.isDown = false;
    lost += 1;
    return lost <= 2 ? route.abort("connectionfailed") : route.continue();
  });
  await assertRecovered(moodle, SCORM_2004);
});
