// `replicarium site`, installed.
import assert from "node:assert/strict";
import { chmodSync, existsSync, readdirSync, rmSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { assertRefused, packageWithSite, readTree, run, temporaryFolder, writeTree } from "./cli.mjs";

const MANIFEST = ".replicarium-site.json";
const OLD = { "index.html": "old", "old.wasm": "old", "lessons/old/a.toml": "old", "embed/page.js": "old" };
const NEW = { "index.html": "new", "new.wasm": "new", "embed/page.js": "new" };

function write(directory, root) {
  const { status, stdout, stderr } = run(["site", directory], root);
  assert.equal(status, 0, stderr);
  return stdout;
}

function withoutManifest(directory) {
  const { [MANIFEST]: manifest, ...files } = readTree(directory);
  assert.ok(manifest);
  return files;
}

test("the built site is written into a new folder, and again", (t) => {
  const directory = join(temporaryFolder(t), "course", "public");
  const site = readTree(process.env.REPLICARIUM_SITE);
  for (let round = 0; round < 2; round++) {
    write(directory);
    const written = withoutManifest(directory);
    assert.deepEqual(Object.keys(written).sort(), Object.keys(site).sort());
    assert.deepEqual(
      Object.keys(site).filter((path) => written[path] !== site[path]),
      [],
    );
  }
});

test("an update removes the earlier site and keeps the user's files", (t) => {
  const own = { CNAME: "mine", "embed/mine.js": "mine" };
  const directory = temporaryFolder(t, own);
  write(directory, packageWithSite(t, OLD));
  rmSync(join(directory, "old.wasm"));
  assert.match(write(directory, packageWithSite(t, NEW)), /Removed from the earlier site: lessons\/old\/a.toml\n/);
  assert.deepEqual(withoutManifest(directory), { ...own, ...NEW });
  assert.ok(!existsSync(join(directory, "lessons")));
});

test("a changed file that the site no longer has is kept", (t) => {
  const directory = temporaryFolder(t);
  write(directory, packageWithSite(t, OLD));
  const changed = { "lessons/old/a.toml": "mine" };
  writeTree(directory, changed);
  assert.match(write(directory, packageWithSite(t, NEW)), /kept because you changed them: lessons\/old\/a.toml/);
  assert.deepEqual(withoutManifest(directory), { ...changed, ...NEW });
});

test("nothing is written when the user's files are in the way", (t) => {
  const own = { "index.html": "mine", embed: "a file", "new.wasm/inside": "a folder" };
  const directory = temporaryFolder(t, own);
  assertRefused(
    run(["site", directory], packageWithSite(t, NEW)),
    /embed, index.html, new.wasm\.\nNothing was written/,
  );
  assert.deepEqual(readTree(directory), own);
});

test("a changed file of the earlier site is not overwritten", (t) => {
  const directory = temporaryFolder(t);
  write(directory, packageWithSite(t, OLD));
  writeTree(directory, { "index.html": "mine" });
  const before = readTree(directory);
  assertRefused(run(["site", directory], packageWithSite(t, NEW)), /created or changed: index.html\./);
  assert.deepEqual(readTree(directory), before);
});

test("an update keeps a file's permissions", (t) => {
  const directory = temporaryFolder(t);
  const page = join(directory, "index.html");
  write(directory, packageWithSite(t, OLD));
  chmodSync(page, 0o640);
  const { mode } = statSync(page);
  write(directory, packageWithSite(t, NEW));
  assert.equal(statSync(page).mode, mode);
});

test("an interrupted update can be repeated", (t) => {
  const directory = temporaryFolder(t);
  write(directory, packageWithSite(t, OLD));
  writeTree(directory, { "embed/page.js": "new", "new.wasm": "new" });
  write(directory, packageWithSite(t, NEW));
  assert.deepEqual(withoutManifest(directory), NEW);
});

test("nothing is written through a symbolic link", (t) => {
  const [directory, elsewhere] = [temporaryFolder(t), temporaryFolder(t)];
  symlinkSync(elsewhere, join(directory, "embed"), "junction");
  assertRefused(run(["site", directory], packageWithSite(t, NEW)), /created or changed: embed\./);
  assert.deepEqual(readdirSync(elsewhere), []);
});

test("the bundled site is not written over itself", (t) => {
  const root = packageWithSite(t, NEW);
  symlinkSync(join(root, "site"), join(root, "link"), "junction");
  for (const directory of ["site", "link"]) {
    assertRefused(run(["site", join(root, directory)], root), /would overwrite or remove its input/);
  }
  assert.deepEqual(readTree(join(root, "site")), NEW);
});

test("an exercise that a course links to is neither replaced nor removed", (t) => {
  const directory = temporaryFolder(t);
  write(directory);
  const before = readTree(join(directory, "exercises"));
  for (const id of ["mine", "one-copy"]) {
    const course = temporaryFolder(t, { "course.toml": `version = 1\ntitle = "Own"\nexercises = ["${id}"]\n` });
    symlinkSync(join(directory, "exercises/one-copy.toml"), join(course, `${id}.toml`));
    assertRefused(run(["site", directory, "--course", course, "--no-lint"]), new RegExp(`its input .*${id}.toml`));
  }
  assert.deepEqual(readTree(join(directory, "exercises")), before);
});

test("a damaged manifest is an error", (t) => {
  const root = packageWithSite(t, NEW);
  for (const manifest of ["", "null", "{}", '{"files":{"a":1}}', '{"files":{"../a":"0"}}']) {
    const directory = temporaryFolder(t, { [MANIFEST]: manifest });
    assertRefused(run(["site", directory], root), /replicarium-site.json is damaged\. Delete it/);
    assert.deepEqual(readdirSync(directory), [MANIFEST]);
  }
});

test("a file in place of the folder is an error", (t) => {
  const file = join(temporaryFolder(t, { file: "mine" }), "file");
  assertRefused(run(["site", file]), /is a file\. Name a folder/);
  assertRefused(run(["site", join(file, "below")]), /can't be written to .*below.*Choose a folder/);
});

test("no exercise in the site has a solution, a wrong try or the teacher's notes", () => {
  const files = Object.entries(readTree(process.env.REPLICARIUM_SITE));
  assert.ok(files.filter(([path]) => /^exercises\/.*\.toml$/.test(path)).length > 40);
  // The manual's example for authors belongs to no course.
  const example = /\$ cat lose-the-draft\.toml\n[^$]*/;
  const telling = files.filter(([, content]) => /^\[(\[solution\]|\[wrong\]|teacher)\]\n\w+ = ["[]\S/m.test(String(content).replace(example, "")));
  assert.deepEqual(
    telling.map(([path]) => path),
    [],
  );
});

test("only a quick build warns that its site is not for publishing", (t) => {
  const root = packageWithSite(t, NEW);
  const warning = () => run(["site", temporaryFolder(t)], root).stderr;
  assert.equal(warning(), "");
  writeTree(root, { "QUICK-BUILD.txt": "This package is a quick build." });
  assert.equal(warning(), "note: This package is a quick build.\n");
});
