// The command's rules for the paths of Windows and macOS, on any system.
import assert from "node:assert/strict";
import { realpathSync } from "node:fs";
import { join, posix, win32 } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { INSTALLED, temporaryFolder } from "./cli.mjs";

const load = (name) => import(pathToFileURL(join(INSTALLED, "cli", name)));
const { isInside, withForwardSlashes } = await load("paths.js");
const { checkOutside } = await load("site.js");

test("on Windows a path gets forward slashes, and a text keeps its backslashes", () => {
  const files = ["clinic\\course.toml", "C:\\class\\roster.csv", "\\\\server\\share\\answers\\"];
  const converted = (argument, system = win32) => withForwardSlashes(argument, system, (file) => files.includes(file));
  assert.deepEqual(files.map((file) => converted(file)), ["clinic/course.toml", "C:/class/roster.csv", "//server/share/answers/"]);
  assert.equal(converted("--roster=C:\\class\\roster.csv"), "--roster=C:/class/roster.csv");
  assert.equal(converted('files[1].text="a\\nb"'), 'files[1].text="a\\nb"');
  assert.equal(converted(files[0], posix), files[0]);
});

test("a path is inside its folders and its root, but not inside a folder with a similar name", () => {
  for (const folder of ["C:\\", "c:\\SITE", "C:\\site\\clinic"]) {
    assert.ok(isInside("C:\\site\\clinic", folder, win32), folder);
  }
  for (const folder of ["D:\\site", "C:\\site\\clin", "C:\\site\\clinic\\public"]) {
    assert.ok(!isInside("C:\\site\\clinic", folder, win32), folder);
  }
  assert.ok(isInside("/site/..clinic", "/site", posix));
  assert.ok(!isInside("/site/clinic", "/Site", posix));
});

test("where the file system ignores case, a course is not published under another spelling of its folder", (t) => {
  const folder = temporaryFolder(t, { "clinic/course.toml": "", "Clinic/course.toml": "" });
  t.mock.method(realpathSync, "native", (file) => file.replace("Clinic", "clinic"));
  assert.throws(() => checkOutside(join(folder, "clinic"), join(folder, "Clinic")), /its solutions would be published/);
});
