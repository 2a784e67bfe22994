// Protocols in JavaScript: the interpreter's limits, the six exercises, and the commands.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock, test } from "node:test";
import { pathToFileURL } from "node:url";
import { Session, grade } from "replicarium";
import "replicarium/interpreter";
import { INSTALLED, assertRefused, program, readTree, run, temporaryFolder } from "./cli.mjs";
import { exercise, firstFailure, submission } from "./workshop/checks.mjs";
import { LADDER, REFUSES_ALL } from "./workshop/ladder.mjs";

const PAGE = readFileSync(join(INSTALLED, "docs", "play", "workshop.md"), "utf8").replaceAll("\r\n", "\n");
const [, MEMORY] = /```toml\n(.*?)```/s.exec(PAGE);
const FROM_THE_PAGE = readFileSync("released/formats/workshop-submission.toml", "utf8");

function finished(source, scenario = MEMORY) {
  const session = new Session(scenario, 1, { "protocol.source": source });
  session.advanceTo(session.scenarioEnd);
  return session;
}

test("a fault in the code is reported with its line, and the next run is unharmed", () => {
  const before = finished(LADDER[0].solution).traceHash();
  for (const [line, message] of [
    ["state.a = ;", /line 3: SyntaxError/],
    ["await node.random();", /line 3: a handler can't use await/],
    ["state.a.b = 1;", /line 3: TypeError/],
    ["try { for (;;) node.random(); } catch {}", /line [23]: it takes too many steps/],
    ["const all = []; for (;;) all.push(new Array(1e5).fill(1));", /line 3: it uses too much memory/],
    ["const again = () => again() + 1; again();", /line 3: calls are nested too deeply/],
    ['eval("(".repeat(1e5));', /nested too deeply|the interpreter has stopped/],
    ["state.seen = new Set();", /line 3: state\.seen is a Set, which can't be saved/],
    ["state.count += 1;", /line 3: state\.count is NaN/],
    ["state.self = state;", /line 3: state\.self.* contains itself/],
    ['state.big = "x".repeat(1e5);', /line 3: state has more than 64000 characters/],
    ['node.send("S9", { type: "a" });', /line 3: node\.send needs one of the servers S1, not "S9"/],
    ['node.reply("mine");', /line 3: node\.reply: "mine" is not the id of a request/],
    ['for (;;) node.send("S1", { type: "a" });', /line 3: one handler may .* at most 200/],
    ['node.send("S1", { type: "a" });', /the code has no function onMessage/],
    ['onRequest(); } function onRequest() {} let shared = 0; function other() {', /shared would be shared by all servers/],
    ["Date.now();", /line 3: there is no Date here; use node\.now/],
    ["Object.prototype.kept = 1;", /line 3: TypeError/],
    ["globalThis.kept = 1;", /line 3: TypeError/],
    ["fetch;", /line 3: ReferenceError/],
    ["process;", /line 3: ReferenceError/],
  ]) {
    const violations = finished(`\nfunction onStart(state, disk, node) {\n  ${line}\n}`).violations();
    assert.match(violations[0]?.sentence ?? "no error", message, line);
  }
  assert.equal(finished(LADDER[0].solution).traceHash(), before);
});

test("timers that multiply stop their server", () => {
  const source = "function onStart(state, disk, node) { node.setTimer(1); node.setTimer(1); } const onTimer = onStart;";
  assert.match(finished(source).violations()[0].sentence, /more than 10000 things in one second/);
});

test("a run with random timers is the same after a seek and from its link", () => {
  const [, scenario] = /\[scenario\]\ntext = '''\n(.*?)'''/s.exec(exercise("elect-a-leader"));
  const session = finished(LADDER.at(-1).solution, scenario);
  const events = session.jsonLines();
  assert.match(events, /vote.*S1 crashed/s);
  assert.equal(Session.fromLink(session.link()).jsonLines(), events);
  session.seek(session.start + 700);
  session.advanceTo(session.scenarioEnd);
  assert.equal(session.jsonLines(), events);
});

for (const { id, solutions, mistakes } of LADDER) {
  test(`${id}: two solutions pass; the starter gets nothing, and refusing everything and typical mistakes fail`, () => {
    const [, starter] = /source = """\n(.*?)"""/s.exec(exercise(id));
    for (const solution of solutions) {
      assert.equal(firstFailure(id, solution, { factor: process.env.REPLICARIUM_DEEP ? 1 : 0.05 }), undefined);
    }
    const short = exercise(id).replace(/schedules = \d+/, "schedules = 20");
    const { score, maximum, criteria } = grade(short, id, submission(id, starter));
    assert.deepEqual([score, maximum], [0, 10]);
    const marked = short.split("[[criterion]]").slice(1).map((criterion) => criterion.includes("already = true"));
    assert.deepEqual(criteria.map(({ passed }) => passed), marked, "the page marks the checks that the starter passes");
    for (const [name, source] of [["refusing", REFUSES_ALL], ...mistakes]) {
      const found = firstFailure(id, source);
      assert.ok(found, name);
      assert.doesNotMatch(found.feedback, /\bline \d+:/, `${name} is a mistake of design, not an exception`);
    }
  });
}

async function inPage(id, source, text = exercise(id)) {
  const site = join(INSTALLED, "site");
  const bindings = join(site, readdirSync(site).find((name) => /^playground-.*\.js$/.test(name)));
  const page = await import(pathToFileURL(bindings));
  await page.default({ module_or_path: readFileSync(bindings.replace(/\.js$/, "_bg.wasm")) });
  // The optimized lab fetches its checks, and Node can't fetch a file.
  const fetch = mock.method(globalThis, "fetch", async (address) => new Response(readFileSync(address)));
  assert.ok(await page.loadChecks());
  fetch.mock.restore();
  const graded = new page.WorkshopExercise(`${id}.toml`, text);
  graded.startGrading(source);
  while (graded.stepGrading() !== undefined);
  return { page, criteria: JSON.parse(graded.finishGrading()) };
}

test("a failed script plays from its deciding moment, and names the write that was acknowledged too early", async () => {
  const { id, solution } = LADDER[1];
  const source = solution.replace(/(type === "update"\) \{\s*.*)/, '$1 node.send(from, { type: "ack", request });');
  const { criteria } = await inPage(id, source);
  const { found, run } = criteria.find(({ title }) => title.includes("either disk is stalled"));
  assert.match(found, /The disk on S2 has stalled[^.]*\. The write of notes\.txt v\d was acknowledged to C2/);
  const steps = Session.fromLink(run.link).storySteps().map(({ text }) => text);
  assert.match(steps[0], /C2 asks to write/);
  assert.match(steps.at(-1), /The disk on S2 has stalled/);
});

test("a request that is never answered is found without a fault, and its kept test passes only with right code", async () => {
  const { id, solution } = LADDER[0];
  const source = solution.replace("node.reply(request.id);", "if (request.value !== null) node.reply(request.id);");
  const { page, criteria } = await inPage(id, source);
  assert.match(criteria.at(-1).found, /^Without any fault, requests to notes\.txt keep failing/);
  const failure = (code) => JSON.parse(page.workshopRepeat(criteria.at(-1).run.link, code)).failure;
  assert.deepEqual([failure(source), failure(solution)], ["A request fails, although there is no fault.", null]);
});

test("the page's program finds the same failure as the package, with the same events", async () => {
  const { id, mistakes: [, [, source]] } = LADDER[2];
  const { criteria } = await inPage(id, source);
  grade(exercise(id), id, submission(id, source)).criteria.forEach(({ passed, score, feedback }, index) => {
    assert.deepEqual([passed, score], [criteria[index].passed, criteria[index].score]);
    assert.ok(feedback.includes(criteria[index].found), feedback);
  });
  const session = new Session(Session.fromLink(criteria.at(-1).run.link).scenarioToml());
  session.advanceTo(session.scenarioEnd);
  const sentences = session.events().map(({ sentence }) => sentence).join(" ");
  const handlers = session.storySteps().flatMap(({ text }) => text.match(/S\d runs on[^.]+/g) ?? []);
  assert.ok(handlers.length > 0 && handlers.every((told) => sentences.includes(told)));
  assert.deepEqual(session.expectations().map(({ fulfilment }) => fulfilment), ["met"]);
});

test("code that passes the limit of real seconds is not graded, in the package and on the page", async (t) => {
  const [{ id, solution }] = LADDER;
  const short = exercise(id).replace(/schedules = \d+/, "schedules = 20");
  const interpret = globalThis.replicariumInterpret;
  t.after(() => (globalThis.replicariumInterpret = interpret));
  // The first is in the exercise's own run, and the second, a deletion, only in the search.
  for (const slowCall of ["onStart", '"value":null']) {
    globalThis.replicariumInterpret = (source, call) => (call.includes(slowCall) ? "timeout\tline 1: too slow" : interpret(source, call));
    assert.throws(() => grade(short, id, submission(id, solution)), /not graded, because .* real seconds/);
    await assert.rejects(inPage(id, solution, short), /Your code was not graded/);
  }
  globalThis.replicariumInterpret = interpret;
  assert.equal(grade(short, id, submission(id, solution)).score, 10);
  const pretending = 'function onStart() { throw new Error("timeout\\tone call took more than 5 real seconds"); }';
  assert.equal(grade(short, id, submission(id, pretending)).score, 0);
});

test("the exercise, the submission and the shared link of eab82651 keep their results", () => {
  const released = (name) => readFileSync(`released/eab82651/workshop/${name}`, "utf8");
  const { score, maximum } = grade(released("exercise.toml"), "survive-a-restart", released("submission.toml"));
  assert.deepEqual([score, maximum], [4, 4]);
  const session = Session.fromLink(released("link.txt").trim().split("/").at(-1));
  assert.match(session.scenarioToml(), /node\.store\(request\.key/);
});

test("the package has no solution", () => {
  const texts = Object.values(readTree(INSTALLED));
  for (const [id, solution] of LADDER.flatMap(({ id, solutions }) => solutions.map((solution) => [id, solution]))) {
    const handler = /function onMessage.*?\n}|function onSynced.*?\n}/s.exec(solution)[0];
    assert.ok(!texts.some((text) => text.includes(handler)), id);
  }
});

test("a class is graded the same on any number of threads, with errors first and notes on the earlier revision", (t) => {
  const [{ id, solution }] = LADDER;
  const folder = temporaryFolder(t, {
    "a.toml": submission(id, "function onRequest() { for (;;); }"),
    "b.toml": FROM_THE_PAGE,
    "c.toml": submission(id, "function onRequest() {\n  state.a = ;\n}"),
    "d.toml": submission(id, readFileSync("workshop/wrong/survive-a-restart--delete-not-stored.txt", "utf8"), 1),
    "e.toml": submission(id, solution),
  });
  const [one, three] = ["1", "3"].map((threads) => run(["grade", id, folder, "--format", "csv", "--threads", threads]));
  assert.deepEqual([three.status, three.stdout, three.stderr], [1, one.stdout, one.stderr]);
  const [, endless, released, broken, earlier, right] = three.stdout.split("\n");
  assert.match(endless, /,0,10,false,.*too many steps/);
  assert.match(released, /,10,10,true,.*Graded against revision 1/);
  assert.match(broken, /,0,10,false,.*Nothing is graded: the code has an error.*line 2: SyntaxError/);
  assert.match(earlier, /,5,10,false,.*the student may have seen that check pass/);
  assert.match(right, /,10,10,true,/);
});

test("the starter gets no points in the first revision either", () => {
  for (const id of ["survive-lost-messages", "quorum-register"]) {
    const text = exercise(`revisions/1/${id}`);
    assert.equal(grade(text, id, submission(id, /source = """\n(.*?)"""/s.exec(text)[1], 1)).score, 0);
  }
});

test("each step of the manual's tutorial earns the points that it states", () => {
  const id = "survive-a-restart";
  const blocks = [...PAGE.matchAll(/```js\n(.*?)```/gs)].map(([, code]) => code);
  assert.ok(exercise(id).includes(blocks[0]));
  // The manual leaves the last step to the reader.
  const update = "state.data[request.key] = request.value;";
  blocks.push(blocks.at(-1).replace(update, "").replace("node.reply(request.id);", `${update} $&`));
  // A later declaration of a handler replaces the earlier one.
  const sources = blocks.map((_, step) => blocks.slice(0, step + 1).join(""));
  const scores = sources.map((source) => grade(exercise(id), id, submission(id, source)).score);
  assert.deepEqual(scores, [...PAGE.matchAll(/\*\*(\d+) of 10 points/g)].map(([, points]) => Number(points)));
});

test("the manual shows the real interface and the real search, whose find can be run", (t) => {
  assert.ok(PAGE.includes(readFileSync(join(INSTALLED, "site", "workshop", "protocol.d.ts"), "utf8").replaceAll("\r\n", "\n")));
  const cwd = temporaryFolder(t, { "memory.toml": MEMORY });
  const here = (...args) => spawnSync(process.execPath, [program(INSTALLED), ...args], { cwd, encoding: "utf8" });
  const [, command, shown] = /```text\n\$ replicarium (.*?)\n(.*?)```/s.exec(PAGE);
  const search = here(...command.split(" "), "--save", "find.toml");
  assert.deepEqual([search.status, search.stdout.replace(/\nHow to prevent it:.*/s, "...\n")], [1, shown]);
  assert.match(here("run", "find.toml").stdout, /Lost: notes\.txt/);
  writeFileSync(join(cwd, "late.toml"), `${MEMORY}[[at]]\ntime = "900 ms"\ncrash = "S1"\n`);
  assert.match(here("run", "late.toml").stdout, /Lost: notes\.txt/);
  writeFileSync(join(cwd, "throws.toml"), MEMORY.replace("node.reply", "node.answer"));
  assert.deepEqual([here("run", "memory.toml").status, here("run", "throws.toml").status], [0, 1]);
  assert.equal(JSON.parse(here("sweep", "throws.toml", "--seeds", "3", "--json").stdout).failed.length, 3);
  const session = finished(LADDER[0].solution);
  assert.equal(JSON.parse(here("run", `https://example.org/#/view/${session.link()}`, "--json").stdout).traceHash, session.traceHash());

  assertRefused(here("sweep", "memory.toml"), /--seeds/);
  assertRefused(here("run", "absent.toml"), /absent\.toml/);
  writeFileSync(join(cwd, "a.toml"), submission(LADDER[0].id, LADDER[0].solution));
  for (const args of [["run", "memory.toml"], ["grade", LADDER[0].id, "a.toml"]]) {
    assertRefused(spawnSync(process.env.REPLICARIUM_PROGRAM, args, { cwd, encoding: "utf8" }), /needs the interpreter of the npm package/);
  }
});

test("a value may be stored as JSON text, but a read must return it decoded", () => {
  const encoding = LADDER[0].solution.replace("request.key, request.value", "request.key, JSON.stringify(request.value)");
  const decoding = encoding.replace("state.data = disk;", "state.data = {}; for (const key in disk) state.data[key] = JSON.parse(disk[key]);");
  assert.equal(firstFailure("survive-a-restart", decoding), undefined);
  assert.match(firstFailure("survive-a-restart", encoding).feedback, /no client has written/);
});
