// Protocols in JavaScript: the interpreter's limits, the six exercises, and the commands.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { Session, grade } from "replicarium";
import "replicarium/interpreter";
import { INSTALLED, assertRefused, program, readTree, run, temporaryFolder } from "./cli.mjs";
import { LADDER, REFUSES_ALL } from "./workshop/ladder.mjs";

const PAGE = readFileSync(join(INSTALLED, "docs", "workshop.md"), "utf8").replaceAll("\r\n", "\n");
const [, MEMORY] = /```toml\n(.*?)```/s.exec(PAGE);
const exercise = (id) => readFileSync(join(INSTALLED, "site", "exercises", "workshop", `${id}.toml`), "utf8");
const FROM_THE_PAGE = readFileSync("released/formats/workshop-submission.toml", "utf8");
const submission = (id, source) =>
  FROM_THE_PAGE.replace("survive-a-restart", id).replace(/^set = .*/m, () => `set = [${JSON.stringify(`protocol.source = ${JSON.stringify(source)}`)}]`);

function finished(source, scenario = MEMORY) {
  const session = new Session(scenario, 1, { "protocol.source": source });
  session.advanceTo(session.scenarioEnd);
  return session;
}

test("a fault in the code is reported with its line, and the next run is unharmed", () => {
  const before = finished(LADDER[0].solution).traceHash();
  for (const [line, message] of [
    ["state.a = ;", /line 3: SyntaxError/],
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

for (const { id, solution, mistakes } of LADDER) {
  test(`${id}: the solution passes; the starter, refusing everything and typical mistakes fail`, () => {
    const [, starter] = /source = """\n(.*?)"""/s.exec(exercise(id));
    const failedIn = (text, source) => grade(text, id, submission(id, source)).criteria.filter(({ passed }) => !passed);
    // The search takes most of the time, and most mistakes fail without it.
    const [scripted] = exercise(id).split(/\[\[criterion\]\]\r?\nid = "search"/);
    const failed = (source) => {
      const found = failedIn(scripted, source);
      return found.length > 0 ? found : failedIn(exercise(id), source);
    };
    assert.deepEqual(failed(solution), []);
    assert.ok(mistakes.length >= 3);
    for (const [name, source] of [["starter", starter], ["refusing", REFUSES_ALL], ...mistakes]) {
      const found = failed(source);
      assert.notDeepEqual(found, [], name);
      assert.doesNotMatch(JSON.stringify(found), /\bline \d+:/, `${name} is a mistake of design, not an exception`);
    }
  });
}

test("the page's program finds the same failure as the package, with the same events", async () => {
  const site = join(INSTALLED, "site");
  const bindings = join(site, readdirSync(site).find((name) => /^playground-.*\.js$/.test(name)));
  const page = await import(pathToFileURL(bindings));
  await page.default({ module_or_path: readFileSync(bindings.replace(/\.js$/, "_bg.wasm")) });
  const { id, mistakes: [[, source]] } = LADDER.at(-1);
  const inPage = new page.WorkshopExercise(`${id}.toml`, exercise(id));
  inPage.startGrading(source);
  while (inPage.stepGrading() !== undefined);
  const criteria = JSON.parse(inPage.finishGrading());
  grade(exercise(id), id, submission(id, source)).criteria.forEach(({ passed, feedback }, index) => {
    assert.equal(passed, criteria[index].passed);
    assert.ok(feedback.includes(criteria[index].found), feedback);
  });
  const session = new Session(Session.fromLink(criteria.at(-1).run.link).scenarioToml());
  session.advanceTo(session.scenarioEnd);
  const sentences = session.events().map(({ sentence }) => sentence).join(" ");
  const handlers = session.storySteps().flatMap(({ text }) => text.match(/S\d runs on[^.]+/g) ?? []);
  assert.ok(handlers.length > 0 && handlers.every((told) => sentences.includes(told)));
  assert.deepEqual(session.expectations().map(({ fulfilment }) => fulfilment), ["met"]);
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
  for (const { id, solution } of LADDER) {
    const handler = /function onMessage.*?\n}|function onSynced.*?\n}/s.exec(solution)[0];
    assert.ok(!texts.some((text) => text.includes(handler)), id);
  }
});

test("a class is graded although one submission loops for ever", (t) => {
  const [{ id }] = LADDER;
  const folder = temporaryFolder(t, { "a.toml": submission(id, "function onRequest() { for (;;); }"), "b.toml": FROM_THE_PAGE });
  const { status, stdout } = run(["grade", id, folder, "--format", "json"]);
  assert.equal(status, 1);
  assert.deepEqual(JSON.parse(stdout).map(({ grade }) => grade.passed), [false, true]);
});

test("the manual shows the real interface and the real search, whose find can be run", (t) => {
  assert.ok(PAGE.includes(readFileSync(join(INSTALLED, "site", "workshop", "protocol.d.ts"), "utf8").replaceAll("\r\n", "\n")));
  const cwd = temporaryFolder(t, { "memory.toml": MEMORY });
  const here = (...args) => spawnSync(process.execPath, [program(INSTALLED), ...args], { cwd, encoding: "utf8" });
  const [, command, shown] = /```text\n\$ replicarium (.*?)\n(.*?)```/s.exec(PAGE);
  const search = here(...command.split(" "), "--save", "find.toml");
  assert.deepEqual([search.status, search.stdout], [1, shown]);
  assert.match(here("run", "find.toml").stdout, /^notes\.txt: lost/m);
  writeFileSync(join(cwd, "late.toml"), `${MEMORY}[[at]]\ntime = "900 ms"\ncrash = "S1"\n`);
  assert.match(here("run", "late.toml").stdout, /^notes\.txt: lost/m);
  writeFileSync(join(cwd, "throws.toml"), MEMORY.replace("node.reply", "node.answer"));
  assert.deepEqual([here("run", "memory.toml").status, here("run", "throws.toml").status], [0, 1]);
  assert.equal(JSON.parse(here("sweep", "throws.toml", "--seeds", "3", "--json").stdout).failed.length, 3);
  const session = finished(LADDER[0].solution);
  assert.equal(JSON.parse(here("run", `https://example.org/#/view/${session.link()}`, "--json").stdout).traceHash, session.traceHash());

  assertRefused(here("run", "memory.toml", "--csv", "a.csv"), /has no `--csv` in the npm package/);
  assertRefused(here("sweep", session.link(), "--seeds", "2"), /A link has its own seed/);
  assertRefused(here("sweep", "memory.toml"), /needs `--seeds`/);
  assertRefused(here("package", "copy-to-a-backup"), /needs the workshop's editor.*workshop\/index\.html#copy-to-a-backup/s);
  assertRefused(here("run", "absent.toml"), /absent\.toml/);
  writeFileSync(join(cwd, "a.toml"), submission(LADDER[0].id, LADDER[0].solution));
  for (const args of [["run", "memory.toml"], ["grade", LADDER[0].id, "a.toml"]]) {
    assertRefused(spawnSync(process.env.REPLICARIUM_PROGRAM, args, { cwd, encoding: "utf8" }), /npm package.*run, sweep, search or grade/s);
  }
});
