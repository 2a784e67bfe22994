// The JSInput problem in a model of Open edX. The frame is sandboxed, and calls that wait for the handshake are sent in
// reverse order. Each submit takes the answer and the state, replaces the frame, and gives the new frame that state.

import assert from "node:assert/strict";
import { test } from "node:test";

import { dist, folder, serve, takeLesson, until, visit, within } from "./browser.mjs";
import { CHALLENGE, NEWER_RECORD, downloadUnreadable, handIn, isBackedUp, savedRecord, solvedAttempt } from "./records.mjs";

/** Runs in the platform's window. With `sop` it calls the frame's functions, and otherwise it sends messages. */
function installProblem(address, sop, initialState) {
  const replies = new Map();
  let frame, waiting;
  let lastId = 0;
  const post = (message) => frame.contentWindow.postMessage(JSON.stringify(message), new URL(address).origin);
  addEventListener("message", ({ source, data }) => {
    if (source === frame.contentWindow) {
      const { id, method, result } = JSON.parse(data);
      if (method === "JSInput::__ready") {
        (sop ? waiting : waiting.reverse()).forEach((resume) => resume());
        waiting = null;
      } else {
        replies.get(id)(result);
      }
    }
  });

  async function call(name, params = "") {
    if (waiting) {
      await new Promise((resume) => waiting.push(resume));
    }
    if (sop) {
      return frame.contentWindow[name](params);
    }
    const id = ++lastId;
    post({ id, method: `JSInput::${name}`, params });
    return decodeURI(await new Promise((resolve) => replies.set(id, resolve)));
  }

  function render(state) {
    frame?.remove();
    frame = Object.assign(document.createElement("iframe"), { title: "Problem", src: address, width: "100%", height: 760 });
    frame.sandbox = "allow-scripts allow-popups allow-same-origin allow-forms allow-pointer-lock allow-downloads";
    waiting = [];
    document.body.append(frame);
    // The platform doesn't wait for the reply.
    call("setState", state);
  }

  window.submit = async () => {
    const answer = JSON.parse(await call("getGrade"));
    render(await call("getState"));
    return answer;
  };
  window.render = render;
  render(initialState);
}

const files = await serve({ "/site/": folder(dist), "/problem": () => problem(true) }, { hasIndex: false });
const platform = await serve({ "/problem": () => problem(false) }, { hasIndex: false });

function problem(sop) {
  const address = `${files.origin}/site/embed/jsinput.html?exercises=${CHALLENGE}${sop ? "" : ",waiting-for-some"}`;
  const parameters = JSON.stringify([address, sop, savedRecord({ progress: solvedAttempt() })]);
  return `<!doctype html><title>Problem</title><body><script>(${installProblem})(...${parameters})</script>`;
}

const submit = (page) => page.evaluate(() => window.submit());
const exercisesOf = ({ submissions }) => submissions.map((text) => /^exercise = "(.*)"$/m.exec(text)[1]);

test("Open edX: every submit has the score and the submissions from before the reloads", async () => {
  const page = await visit(`${platform.origin}/problem`);
  const frame = page.frameLocator("iframe").frameLocator("iframe");
  await within(frame)(`challenge-${CHALLENGE}`).click();
  await handIn(frame);
  // The second submit comes before the new frame has its state.
  const [first, second] = await page.evaluate(async () => [await window.submit(), await window.submit()]);
  assert.deepEqual([first.score, exercisesOf(first)], [0.5, [CHALLENGE]]);
  assert.deepEqual(second, first);

  await within(frame)("lesson-waiting-for-some").click();
  await takeLesson(frame);
  const problemFrame = page.mainFrame().childFrames()[0];
  await until(() => problemFrame.evaluate(() => JSON.parse(window.getGrade()).passed), "the lesson is graded");
  const last = await submit(page);
  assert.deepEqual([last.score, last.passed, exercisesOf(last)], [1, true, [CHALLENGE, "waiting-for-some"]]);
  assert.equal(last.submissions[0], first.submissions[0]);
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

test("Open edX: a state that can't be read stays until the student has downloaded and deleted it", async () => {
  const page = await visit(`${platform.origin}/problem`);
  const frame = page.frameLocator("iframe").frameLocator("iframe");
  await page.evaluate((state) => window.render(state), NEWER_RECORD);
  await within(frame)("unreadable-progress").waitFor();
  await within(frame)("lesson-waiting-for-some").click();
  await takeLesson(frame);
  const problemFrame = page.mainFrame().childFrames()[0];
  const state = () => problemFrame.evaluate(() => window.getState());
  assert.equal(await state(), NEWER_RECORD);
  await downloadUnreadable(page, frame, NEWER_RECORD);
  // A frame of another origin also shows the text to copy.
  await frame.getByRole("button", { name: "Close" }).click();
  await within(frame)("unreadable-delete").click();
  await until(async () => (await state()) !== NEWER_RECORD, "the state is replaced");
  await page.context().close();
});

test("Open edX: a worse try keeps the best submission, and a direct call never reports 0 while the state loads", async () => {
  const page = await visit(`${files.origin}/problem`, { allowed: /can escape its sandboxing/ });
  const frame = page.frameLocator("iframe").frameLocator("iframe");
  await handIn(frame);
  await within(frame)("again").click();
  await handIn(frame);
  await frame.locator("[data-testid=grade][data-passed=false]").waitFor();
  const [best, early] = await page.evaluate(async () => [await window.submit(), await window.submit().catch((error) => error.name)]);
  assert.equal(best.score, 1);
  assert.match(best.submissions[0], /kill = "S1"/);
  // The platform shows the message of an error with this name, and cancels the submit.
  assert.equal(early, "Waitfor Exception");
  await within(frame)("exercise").waitFor();
  assert.deepEqual(await submit(page), best);
  assert.deepEqual(page.complaints, []);
  await page.context().close();
});

test("Open edX: a saved state gives its grade even if the simulator never loads", async () => {
  const page = await visit(`${platform.origin}/problem`, { allowed: /ERR_FAILED|Failed to fetch/ });
  const frame = page.frameLocator("iframe").frameLocator("iframe");
  await within(frame)(`challenge-${CHALLENGE}`).click();
  await handIn(frame);
  await page.route("**/*.wasm", (route) => route.abort());
  const first = await submit(page);
  assert.deepEqual([first.score, first.tries[CHALLENGE], exercisesOf(first)], [0.5, 1, [CHALLENGE]]);
  assert.deepEqual(await submit(page), first);
  assert.deepEqual(await submit(page), first);
  await page.context().close();
});

test("Open edX: an untouched second tab submits the work of the first", async () => {
  const first = await visit(`${platform.origin}/problem`);
  const frame = first.frameLocator("iframe").frameLocator("iframe");
  await within(frame)("course").waitFor();
  await submit(first);
  await within(frame)("course").waitFor();
  const state = await first.mainFrame().childFrames()[0].evaluate(() => window.getState());
  const second = await visit(`${platform.origin}/problem`, { context: first.context() });
  await second.evaluate((state) => window.render(state), state);
  await within(frame)(`challenge-${CHALLENGE}`).click();
  await handIn(frame);
  await within(second.frameLocator("iframe").frameLocator("iframe"))(`challenge-${CHALLENGE}`).getByText("solved").waitFor();
  const answer = await submit(second);
  assert.deepEqual([answer.score, exercisesOf(answer)], [0.5, [CHALLENGE]]);
  await first.context().close();
});

test("Open edX: work that was not submitted returns in this browser, but not after a reset", async () => {
  const page = await visit(`${platform.origin}/problem`);
  const frame = page.frameLocator("iframe").frameLocator("iframe");
  const problemFrame = () => page.mainFrame().childFrames()[0];
  await within(frame)("course").waitFor();
  await submit(page);
  await within(frame)("course").waitFor();
  const state = await problemFrame().evaluate(() => window.getState());
  await within(frame)(`challenge-${CHALLENGE}`).click();
  await handIn(frame);
  await isBackedUp(problemFrame(), ({ mark }) => mark.score === 0.5);
  await page.evaluate((state) => window.render(state), state);
  await within(frame)(`challenge-${CHALLENGE}`).getByText("solved").waitFor();
  const answer = await submit(page);
  assert.deepEqual([answer.score, exercisesOf(answer)], [0.5, [CHALLENGE]]);
  await page.evaluate(() => window.render(""));
  await within(frame)("course").waitFor();
  assert.equal((await submit(page)).score, 0);
  await page.context().close();
});
