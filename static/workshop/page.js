// The workshop: chooses the exercise, keeps the code, and connects the buttons. See docs/play/workshop.md.

import { grade, isAssessment, repeatTests, showResults, showUntried } from "./checks.js";
import { offerCopyIfBlocked, showCopyDialog } from "./copy-dialog.js";
import { reportCheck, showOnlyTask, task } from "./course.js";
import { Editor } from "./editor.js";
import { byId, element, withCode } from "./elements.js";
import { handleForms } from "./forms.js";
import { showPanic, takeStartOver } from "./recovery.js";
import { ask } from "./runner.js";
import * as saved from "./saved.js";
import { currentLink, show } from "./stage.js";

/** How long after the last key the code is checked. */
const PAUSE_MS = 700;

const ladder = /** @type {HTMLSelectElement} */ (byId("exercise"));
const replacements = /** @type {HTMLSelectElement} */ (byId("replace"));
const types = await (await fetch("protocol.d.ts")).text();
const editor = new Editor(byId("editor"), types, { onChange, onRun: () => perform(run) });

let id = "";
/** @type {import("./worker.js").Description} */
let exercise;
/** Counts the edits and actions, so that one which is overtaken gives up. */
let turn = 0;
let pause = 0;
let isGrading = false;
/** The code that the stage was last given. */
let shownSource = "";

/**
 * @param {string} text
 * @param {"" | "passed" | "failed"} [kind]
 */
function say(text, kind = "") {
  byId("status").className = kind;
  byId("status").textContent = text;
  byId("unsaved").hidden = !saved.hasUnsaved();
  byId("storage-note").textContent = storageNote();
}

/** @returns {string} */
function storageNote() {
  if (saved.read(id).source === undefined) {
    return saved.otherDrafts(id).length > 0 ? "This browser has an earlier draft. If it is yours, open it under “Other code…”." : "";
  }
  return saved.hasUnsaved() ? "" : "Browsers can erase saved code. Keep a copy with “Share or hand in”.";
}

/** @param {boolean} is */
function setGrading(is) {
  isGrading = is;
  byId("progress").textContent = "";
  byId("break").textContent = is ? "Stop" : "Try to break it";
}

/** @param {(isCurrent: () => boolean) => Promise<unknown>} action */
async function perform(action) {
  clearTimeout(pause);
  setGrading(false);
  const mine = ++turn;
  try {
    await action(() => mine === turn);
  } catch (error) {
    if (mine === turn) {
      setGrading(false);
      say(error instanceof Error ? error.message : String(error), "failed");
    }
  }
}

/**
 * Runs the exercise's scenario out of sight, and reports an error in the code.
 *
 * @param {() => boolean} isCurrent
 * @param {boolean} scrolls
 * @returns {Promise<import("./worker.js").Run | undefined>} none if it was overtaken
 */
async function tryOut(isCurrent, scrolls) {
  const result = await ask("run", id, editor.text);
  if (!isCurrent()) {
    return undefined;
  }
  editor.mark(result.error ?? "", scrolls);
  say(result.error ?? editor.duplicateWarning(), result.error ? "failed" : "");
  return result;
}

/** @param {() => boolean} isCurrent */
async function run(isCurrent) {
  const result = await tryOut(isCurrent, true);
  if (result) {
    shownSource = editor.text;
    show(result.link, "Your code");
    await repeatTests(id, editor.text, isCurrent);
  }
}

/** @param {() => boolean} isCurrent */
async function tryToBreak(isCurrent) {
  const source = editor.text;
  const tried = await tryOut(isCurrent, true);
  if (tried?.error !== null) {
    const consequence = tried?.isOutOfTime ? "Your code was not graded. Change it, or reload the page to try again." : "Code with an error gets no points.";
    tried && say(`${tried.error} ${consequence}`, "failed");
    return;
  }
  shownSource = source;
  show(tried.link, "Your code");
  setGrading(true);
  showUntried(exercise);
  const criteria = await grade(id, source, ({ done, search }) => {
    const text = `Check ${done + 1} of ${exercise.criteria.length}: ${exercise.criteria[done]?.title ?? ""}…`;
    if (isCurrent()) {
      byId("status").textContent !== text && say(text);
      byId("progress").textContent = search ?? "";
    }
    return isCurrent();
  });
  const failures = criteria && (await repeatTests(id, source, isCurrent));
  if (!criteria || !failures || !isCurrent()) {
    return;
  }
  setGrading(false);
  const points = showResults(id, exercise, criteria, failures);
  reportCheck(source, criteria);
  const failed = criteria.filter(({ passed }) => !passed);
  const error = failed.find(({ run }) => run?.error)?.run?.error;
  editor.mark(error ?? "", true);
  if (failed.length > 0) {
    say(error ?? `${failed.length} of ${criteria.length} checks failed: ${points}. ${editor.duplicateWarning() || "The stage shows a run that fails."}`, "failed");
  } else if (failures.size > 0) {
    say(`The checks pass with ${points}, but a kept test still fails.`, "failed");
  } else {
    say(`All ${criteria.length} checks pass: ${points}. The search found nothing, which doesn't prove that there is nothing.`, "passed");
  }
  revealResults();
  byId("below").scrollTop = 0;
  await repeatTests(id, source, isCurrent);
}

/** In a small window the stage is below the code. An error stays beside its line. */
function revealResults() {
  if (!/\bline \d+:/.test(byId("status").textContent ?? "")) {
    byId("status").scrollIntoView();
  }
}

function onChange() {
  saved.write(id, { source: editor.text });
  void perform(async () => {
    showUntried(exercise);
    say("");
  });
  pause = setTimeout(() => perform(async (isCurrent) => {
    if ((await tryOut(isCurrent, false))?.error === null && editor.text !== shownSource) {
      say(editor.duplicateWarning() || "The stage still has the earlier code. Press Run.");
    }
    await repeatTests(id, editor.text, isCurrent);
  }), PAUSE_MS);
}

/** @param {string} source takes the place of the code, which stays in the list of replacements */
function replaceCode(source) {
  const [old, { earlier }] = [editor.text, saved.read(id)];
  if (old !== source) {
    const others = earlier.filter((text) => text !== source && text !== old);
    saved.write(id, { earlier: old === exercise.starter ? others : [old, ...others] });
    editor.text = source;
  }
  listReplacements();
}

/** @type {(lines: number) => string} */
const counted = (lines) => (lines === 1 ? "1 line" : `${lines} lines`);

function listReplacements() {
  const others = [...ladder.options].filter(({ value }) => value !== id);
  const choices = [
    ["The starter code", exercise.starter],
    ...others.map(({ value, text }) => [`My code from “${text}”`, saved.read(value).source]),
    ...saved.read(id).earlier.map((text, index) => [`My replaced code ${index + 1} (${counted(text.split("\n").length)})`, text]),
    ...saved.otherDrafts(id).map((text, index) => [`Earlier draft ${index + 1} in this browser (${counted(text.split("\n").length)})`, text]),
  ];
  const options = choices.flatMap(([label, source]) => (source ? [new Option(label, source)] : []));
  replacements.replaceChildren(new Option("Other code…", ""), ...options);
}

/**
 * Opens the address `#EXERCISE`, or `#EXERCISE/LINK` with someone's run and code.
 *
 * @param {() => boolean} isCurrent
 */
async function open(isCurrent) {
  const [, name, link] = /^#?([^/]*)\/?(.*)$/.exec(location.hash) ?? [];
  const known = [...ladder.options].find(({ value }) => value === name);
  const next = (known ?? ladder.options[0]).value;
  const description = await ask("describe", next);
  if (!isCurrent()) {
    return;
  }
  [id, exercise, ladder.value] = [next, description, next];
  document.title = `${exercise.title} · Write your own protocol · Replicarium`;
  byId("text").replaceChildren(...exercise.text.trim().split("\n\n").map((text) => element("p", {}, ...withCode(text))));
  const hints = exercise.hints.map((text, index) => element("details", {}, element("summary", {}, `Hint ${index + 1}`), ...withCode(text)));
  byId("hints").replaceChildren(...(isAssessment ? [] : hints));
  byId("tests").replaceChildren();
  editor.open(saved.read(id).source ?? task?.code ?? exercise.starter);
  listReplacements();
  showUntried(exercise);
  document.querySelectorAll("[inert]").forEach((part) => part.removeAttribute("inert"));
  if (link) {
    // A reload must not bring the link's code back over later edits.
    history.replaceState(null, "", `#${id}`);
    return openLink(link);
  }
  if (takeStartOver()) {
    return say("Your code has not been run. Change it or choose “Other code…”, then press Run.");
  }
  await run(isCurrent);
  if (name && !known) {
    say(`There is no exercise “${name}”, so this is the first one.`, "failed");
  }
}

/** @param {string} link */
async function openLink(link) {
  const source = await ask("source", link);
  if (source === undefined) {
    throw new Error("This link has a built-in protocol. Open it in the lab.");
  }
  const hadCode = ![source, exercise.starter].includes(editor.text);
  replaceCode(source);
  await perform(async (isCurrent) => {
    shownSource = source;
    show(link, "The shared run");
    say(hadCode ? "This is the link's code. Yours is under “Other code…”." : "This is the link's code.");
    await repeatTests(id, source, isCurrent);
  });
}

async function share() {
  const dialog = /** @type {HTMLDialogElement} */ (byId("share-dialog"));
  const onStage = currentLink();
  const isFresh = onStage && (await ask("source", onStage)) === editor.text;
  const link = isFresh ? onStage : (await ask("run", id, editor.text)).link;
  const field = /** @type {HTMLTextAreaElement} */ (byId("link"));
  field.value = new URL(`${location.pathname}#${id}/${link}`, location.href).href;
  dialog.showModal();
  field.select();
}

async function submission() {
  const name = /** @type {HTMLInputElement} */ (byId("student")).value.trim();
  const text = await ask("submission", id, editor.text, name);
  if (!text) {
    throw new Error("The submission could not be written.");
  }
  const stem = [id, ...(name.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [])].join("-");
  return new File([text], `${stem}.toml`, { type: "application/toml" });
}

async function handIn() {
  const file = await submission();
  element("a", { href: URL.createObjectURL(file), download: file.name }).click();
  offerCopyIfBlocked(file);
  say(`Give ${file.name} to your teacher.`);
}

handleForms(document.body);
byId("types").replaceChildren(...types.replaceAll("declare ", "").split(/(\/\/.*)/).map((part, index) => (index % 2 ? element("i", {}, part) : part)));
byId("run").onclick = () => perform(async (isCurrent) => (await run(isCurrent), revealResults()));
byId("break").onclick = () => perform(isGrading ? async () => say("Stopped.") : tryToBreak);
byId("share").onclick = () => perform(share);
byId("copy").onclick = () => {
  const field = /** @type {HTMLTextAreaElement} */ (byId("link"));
  field.select();
  // Unlike `navigator.clipboard`, this needs neither HTTPS nor a permission of the frame.
  return document.execCommand("copy");
};
byId("download").onclick = () => perform(handIn);
byId("copy-submission").onclick = () => perform(async () => showCopyDialog(await submission()));
byId("download-types").onclick = () => offerCopyIfBlocked(new File([types], "protocol.d.ts"));
byId("show-types").onclick = () => /** @type {HTMLDialogElement} */ (byId("types-dialog")).showModal();
ladder.onchange = () => (location.hash = ladder.value);
replacements.onfocus = listReplacements;
replacements.onchange = () => replacements.value && replaceCode(replacements.value);
addEventListener("replicarium-panic", showPanic);
addEventListener("hashchange", () => perform(open));
addEventListener("beforeunload", (event) => saved.hasUnsaved() && event.preventDefault());
// Without this, the next key here would overwrite what was typed in another tab.
addEventListener("storage", ({ key }) => {
  const { source = editor.text } = saved.read(id);
  if (key === saved.keyOf(id) && source !== editor.text) {
    editor.open(source);
    showUntried(exercise);
  }
});
showOnlyTask(ladder);
await perform(open);
