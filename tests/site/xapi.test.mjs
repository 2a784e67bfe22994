// Statements to a learning record store: valid ones, and none is lost while the store fails.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import { dist, folder, require, serve, takeLesson, until, visit, within } from "./browser.mjs";
import { CHALLENGE, NEWER_RECORD, backedUpTexts, downloadUnreadable, handIn, ifFinished, isBackedUp, readRecord, savedRecord, solvedAttempt } from "./records.mjs";

const { default: validate } = require("@learninglocker/xapi-validation");

/**
 * A store that answers with `status` while that is set, and otherwise keeps what it gets. It refuses invalid statements, and
 * every PUT for which `refuse` returns a status. Like ADL's store, it replaces a state only under `If-Match`. Other stores
 * hide their ETag from other origins, or neither demand nor allow that header. Apache's compression changes the ETag.
 */
async function store({ showsTag = true, hasPreconditions = true, isCompressed = false } = {}) {
  const kept = { statements: new Map(), state: null, status: null, auth: new Set(), refuse: () => null, refused: [] };
  const answer = async (request, response) => {
    const allowed = `Authorization, Content-Type, X-Experience-API-Version${hasPreconditions ? ", If-Match, If-None-Match" : ""}`;
    const headers = { "Access-Control-Allow-Origin": "*", "Access-Control-Allow-Headers": allowed, "Access-Control-Allow-Methods": "*" };
    const done = (status, text = "") => response.writeHead(status, headers).end(text);
    if (request.method === "OPTIONS") {
      return done(204);
    }
    const body = Buffer.concat(await request.toArray()).toString();
    if (kept.hangs) {
      kept.onHang();
      return;
    }
    if (kept.status) {
      return done(kept.status);
    }
    kept.auth.add(request.headers.authorization);
    const { pathname, searchParams } = new URL(request.url, "http://localhost");
    const refusal = request.method === "PUT" && kept.refuse(pathname.split("/").pop(), body);
    if (refusal) {
      kept.refused.push(refusal);
      return done(refusal);
    }
    if (pathname === "/xapi/statements" && request.method === "PUT") {
      assert.equal(request.headers["x-experience-api-version"], "1.0.3");
      if (validate(JSON.parse(body)).length) {
        return done(400);
      }
      kept.statements.set(searchParams.get("statementId"), JSON.parse(body));
      return done(204);
    }
    if (pathname === "/xapi/activities/state") {
      const tag = kept.state === null ? null : `"${createHash("sha1").update(kept.state).digest("hex")}"`;
      if (request.method === "PUT") {
        const { "if-match": expected, "if-none-match": unexpected } = request.headers;
        if ((expected && (!tag || ![tag, "*"].includes(expected))) || (unexpected && tag)) {
          return done(412);
        }
        if (hasPreconditions && tag && !expected) {
          return done(409);
        }
        kept.state = body;
        return done(204);
      }
      Object.assign(headers, tag && { ETag: isCompressed ? tag.replace(/"$/, '-gzip"') : tag }, showsTag && { "Access-Control-Expose-Headers": "ETag" });
      return kept.state === null ? done(404) : done(200, kept.state);
    }
    return done(400);
  };
  return { kept, site: await serve({ "/xapi/": answer }) };
}

const ACTOR = { objectType: "Agent", account: { homePage: "https://school.example", name: "ada" } };
const ACTIVITY = "https://school.example/redundancy";

const address = (site, { origin }, more = {}) => {
  const launch = { endpoint: `${origin}/xapi/`, auth: "Basic YTpi", actor: JSON.stringify(ACTOR), registration: "ec531277-b57b-4c15-8d91-d292c5b2b8f7", activity_id: ACTIVITY, ...more };
  return `${site.origin}/site/embed/xapi.html?${new URLSearchParams(launch)}`;
};

const verbs = (kept) => Array.from(kept.statements.values(), ({ verb }) => verb.id.split("/").pop());

test("what a learner does is told in valid statements, and she goes on where she was", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  const { kept, site: records } = await store();
  const at = address(site, records, { exercises: "waiting-for-some" });
  const window = await visit(at, { allowed: /404/ });
  await takeLesson(window.frameLocator("iframe"));
  await until(() => verbs(kept).includes("passed"), "the store hears of the result");
  await until(() => ifFinished(kept.state), "the store hears of the progress");
  await window.goto("about:blank");
  await until(() => verbs(kept).includes("terminated"), "the store hears of the end");
  assert.deepEqual(verbs(kept), ["initialized", "passed", "terminated"]);
  for (const statement of kept.statements.values()) {
    assert.deepEqual(validate(statement), []);
    assert.equal(statement.object.id, ACTIVITY);
  }
  const { result } = [...kept.statements.values()][1];
  assert.equal(result.score.scaled, 1);
  assert.match(result.extensions["urn:replicarium:submission"], /^submission = 1\nexercise = "waiting-for-some"/);
  assert.deepEqual(window.complaints, []);
  await window.context().close();

  const again = await visit(at);
  await within(again.frameLocator("iframe"))("judged-vanished").waitFor();
  await again.context().close();
});

test("while the store fails nothing is lost, and the learner is told", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  const { kept, site: records } = await store();
  kept.status = 503;
  const window = await visit(address(site, records, { exercises: "waiting-for-some" }), { allowed: /503/ });
  await takeLesson(window.frameLocator("iframe"));
  await window.getByText("2 updates have not reached").waitFor();
  await window.getByText("This browser keeps it").waitFor();
  await isBackedUp(window, ({ mark }) => mark.hasPassed);
  // She closes the page and comes back when the store works again, with another pass.
  await window.goto("about:blank");
  kept.status = null;
  await window.goto(address(site, records, { exercises: "waiting-for-some", auth: "Basic YTpj" }));
  await until(() => verbs(kept).length === 4, "everything has arrived");
  assert.deepEqual(verbs(kept), ["initialized", "passed", "terminated", "initialized"]);
  assert.deepEqual([...kept.auth], ["Basic YTpj"]);
  await until(() => ifFinished(kept.state), "the store has the progress of the first visit");
  await window.context().close();
});

test("a state that can't be read stays until the student has downloaded and deleted it", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  const { kept, site: records } = await store();
  const window = await visit(address(site, records, { exercises: "waiting-for-some" }), { allowed: /404/ });
  const frame = window.frameLocator("iframe");
  await until(() => kept.state, "the visit is saved");
  // A later release saves on another computer.
  kept.state = NEWER_RECORD;
  await takeLesson(frame);
  await until(() => verbs(kept).includes("passed"), "the store hears of the result");
  await within(frame)("unreadable-progress").waitFor();
  assert.equal(kept.state, NEWER_RECORD);
  await downloadUnreadable(window, frame, NEWER_RECORD);
  await within(frame)("unreadable-delete").click();
  await until(() => kept.state !== NEWER_RECORD, "the state is replaced");
  assert.match(readRecord(kept.state).progress, /done = true/);
  await window.context().close();
});

/** Runs in the page. Its requests run out of time only when the test says so. */
function controlTimeouts() {
  const controllers = [];
  AbortSignal.timeout = () => controllers[controllers.push(new AbortController()) - 1].signal;
  window.timeOut = () => controllers.splice(0).forEach((controller) => controller.abort());
}

test("a store that hangs is reported, and blocks neither the exercise nor later saves", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  const { kept, site: records } = await store();
  const window = await visit("about:blank");
  await window.addInitScript(controlTimeouts);
  kept.hangs = true;
  kept.onHang = () => window.evaluate(() => timeOut()).catch(() => {});
  await window.goto(address(site, records, { exercises: "waiting-for-some" }));
  await within(window.frameLocator("iframe"))("answer-v2").waitFor();
  await window.getByText("not saved yet (no answer within 20 s)").waitFor();
  kept.hangs = false;
  await until(() => kept.state && verbs(kept).includes("initialized"), "the store has the visit");
  await until(async () => (await window.evaluate(backedUpTexts)).length === 0, "the browser keeps nothing that the store has");
  await window.context().close();
});

test("a final refusal is shown, is not retried, and blocks no later statement", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  const { kept, site: records } = await store();
  kept.state = savedRecord({ progress: solvedAttempt() });
  const statuses = [400, 403, 413];
  kept.refuse = (resource) => resource === "statements" && statuses.shift();
  const window = await visit(address(site, records, { exercises: CHALLENGE }), { allowed: /40[03]|413/ });
  // The store refuses `initialized` and the first result. It finds the second result too large with its submission.
  await handIn(window.frameLocator("iframe"));
  await until(() => kept.refused.length >= 2, "the first result is refused");
  await handIn(window.frameLocator("iframe"));
  await until(() => verbs(kept).includes("passed"), "the second result arrives");
  assert.deepEqual(verbs(kept), ["passed"]);
  const [{ result }] = kept.statements.values();
  assert.deepEqual([result.score.scaled, result.extensions], [1, undefined]);
  await window.getByText("rejected 2 updates (status 403)").waitFor();
  await window.getByText("but not your submission").waitFor();
  assert.deepEqual(window.complaints, []);
  await window.context().close();
});

test("a state that the store refuses is shown, and is saved when the store allows it", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  const { kept, site: records } = await store();
  const before = savedRecord({ progress: solvedAttempt() });
  kept.state = before;
  kept.refuse = (resource) => resource === "state" && 403;
  const window = await visit(address(site, records, { exercises: CHALLENGE }), { allowed: /403|413|503/ });
  await window.getByText("refused to save your progress (status 403)").waitFor();
  kept.refuse = (resource) => resource === "state" && 503;
  await handIn(window.frameLocator("iframe"));
  await window.getByText("Your progress is not saved yet (status 503)").waitFor();
  // The student does nothing more, and the store now has room only for a state without the attempt.
  kept.refuse = (resource, body) => resource === "state" && readRecord(body).progress.includes("attempt = ") && 413;
  await until(() => kept.state !== before, "a shorter state is saved");
  assert.ok(kept.refused.includes(413));
  assert.equal(readRecord(kept.state).mark.score, 1);
  await window.locator("#notice").waitFor({ state: "hidden" });
  await window.context().close();
});

/** Runs in the frame. As on a slow machine, its replies to earlier commands arrive only just before its next result. */
function delayReplies() {
  const post = parent.postMessage.bind(parent);
  const replies = [];
  parent.postMessage = (message, origin) => {
    if (message.event === "answer") {
      replies.push(message);
      return;
    }
    if (message.event === "result") {
      parent.postMessage = post;
      replies.forEach((reply) => post(reply, origin));
    }
    post(message, origin);
  };
}

for (const last of ["lesson", "challenge"]) {
  test(`completed follows the last result and has the whole score, when a ${last} is last`, async () => {
    const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
    const { kept, site: records } = await store();
    const [first, second] = last === "lesson" ? [CHALLENGE, "waiting-for-some"] : ["waiting-for-some", CHALLENGE];
    const done = `\n[exercise."${first}"]\nseed = 61\nstep = "${last === "lesson" ? "work" : "why"}"\ndone = true\ntries = 1\nanswers = {  }\n`;
    kept.state = savedRecord(last === "lesson"
      ? { best: { [first]: 1 }, progress: `progress = 1\n${done}` }
      : { best: { [first]: 1, [second]: 0.5 }, progress: solvedAttempt() + done });
    const before = kept.state;
    const window = await visit(address(site, records, { exercises: `${first},${second}` }));
    const frame = window.frameLocator("iframe");
    await until(() => kept.state !== before, "the first report is saved");
    await frame.locator("body").evaluate(delayReplies);
    await within(frame)(`${last}-${second}`).click();
    await (last === "lesson" ? takeLesson(frame) : handIn(frame));
    await until(() => verbs(kept).length >= 3, "the store hears of the completion");
    await window.goto("about:blank");
    await until(() => verbs(kept).includes("terminated"), "the store hears of the end");
    assert.deepEqual(verbs(kept), ["initialized", "passed", "completed", "terminated"]);
    const { object, result } = [...kept.statements.values()][2];
    assert.deepEqual([object.id, result.score.scaled, result.completion, result.success], [ACTIVITY, 1, true, true]);
    await window.context().close();
  });
}

test("two tabs of one student add to one state", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  const { kept, site: records } = await store();
  kept.state = savedRecord({ progress: solvedAttempt() });
  const at = address(site, records, { exercises: `${CHALLENGE},waiting-for-some` });
  const [first, second] = [await visit(at), await visit(at)];
  const [one, other] = [first, second].map((window) => window.frameLocator("iframe"));
  await within(one)(`challenge-${CHALLENGE}`).click();
  await within(other)("lesson-waiting-for-some").click();
  await handIn(one);
  await until(() => readRecord(kept.state).mark?.score === 0.5, "the first tab has saved");
  await takeLesson(other);
  await until(() => readRecord(kept.state).mark.score === 1, "the state has both marks");
  await within(other)("course-map").click();
  await within(other)(`challenge-${CHALLENGE}`).getByText("solved").waitFor();
  await Promise.all([first, second].map((window) => window.context().close()));
});

test("a state that another computer saves between a load and a save is merged", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  const { kept, site: records } = await store();
  kept.state = savedRecord({ progress: solvedAttempt() });
  const window = await visit(address(site, records, { exercises: `${CHALLENGE},waiting-for-some` }), { allowed: /412/ });
  await within(window.frameLocator("iframe"))(`challenge-${CHALLENGE}`).click();
  kept.refuse = (resource, body) => {
    if (resource === "state" && readRecord(body).mark.score === 0.5) {
      kept.refuse = () => null;
      kept.state = savedRecord({ best: { "waiting-for-some": 1 }, progress: "progress = 1\n" });
    }
  };
  await handIn(window.frameLocator("iframe"));
  await until(() => readRecord(kept.state).mark?.score === 1, "the state has both marks");
  assert.equal(await window.locator("#notice").textContent(), "");
  await window.context().close();
});

const UNUSUAL_STORES = {
  "hides its ETag": { showsTag: false },
  "allows no If-Match": { hasPreconditions: false },
  "is behind a compressing proxy": { isCompressed: true },
};
for (const [kind, options] of Object.entries(UNUSUAL_STORES)) {
  test(`progress is saved again and again in a store that ${kind}`, async () => {
    const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
    const { kept, site: records } = await store(options);
    const window = await visit(address(site, records, { exercises: "waiting-for-some" }), { allowed: /40[49]|412|CORS|ERR_FAILED/ });
    await until(() => kept.state, "the opened lesson is saved");
    await takeLesson(window.frameLocator("iframe"));
    await until(() => ifFinished(kept.state), "the finished lesson is saved");
    assert.equal(await window.locator("#notice").textContent(), "");
    await window.context().close();
  });
}

test("an address that lacks something says what", async () => {
  const site = await serve({ "/site/": folder(dist) }, { hasIndex: false });
  const window = await visit(`${site.origin}/site/embed/xapi.html?endpoint=https://records.example/`);
  await window.getByText("The launch URL is missing auth, actor, activity_id").waitFor();
  await window.context().close();
});
