// What the front page and the lab do after a panic.

import { panicMessage } from "../workshop/panic-message.js";

/**
 * What "Start over" does. It removes keys only from the session storage, which has no progress, saved runs or code.
 *
 * @typedef {object} Recovery
 * @property {string} advice
 * @property {string} fragment where the page starts again
 * @property {RegExp} keys
 */

const LAB_RUN_KEYS = /^replicarium-(run|runs|watched|look|handover)$/;

/** @satisfies {Record<string, Recovery>} */
const RECOVERIES = {
  front: {
    advice: "Reload to continue your run. If it stops again, start over with a new cluster.",
    fragment: "",
    keys: /^replicarium-free-play/,
  },
  exercise: {
    advice: "Reload to continue. If it stops again, start over from the course's map, with a new attempt.",
    fragment: "#/course",
    keys: LAB_RUN_KEYS,
  },
  lab: {
    advice: "Reload to continue. If it stops again, start over with a new run in the lab.",
    fragment: "",
    keys: new RegExp(`${LAB_RUN_KEYS.source}|^replicarium-course-files$`),
  },
};

/** @returns {Recovery} */
function chooseRecovery() {
  if (document.documentElement.dataset.view !== "lab") {
    return RECOVERIES.front;
  }
  return /^#\/(course\/.|editor)/.test(location.hash) ? RECOVERIES.exercise : RECOVERIES.lab;
}

/** @param {RegExp} pattern */
function removeSessionKeys(pattern) {
  try {
    const keys = Object.keys(sessionStorage).filter((key) => pattern.test(key));
    keys.forEach((key) => sessionStorage.removeItem(key));
  } catch {
    // Without storage, the tab has no run.
  }
}

/** The saved attempt may be what panics. `course/abandoned.rs` reads this, and begins a new one. */
function abandonAttempt() {
  const id = /^#\/course\/([\w-]+)/.exec(location.hash)?.[1];
  try {
    if (id) {
      sessionStorage.setItem(`replicarium-abandoned:${id}`, "");
    }
  } catch {
    // Without storage, the tab can't tell its next page.
  }
}

/** @param {Recovery} recovery */
function startOver(recovery) {
  const address = new URL(location.href);
  address.hash = recovery.fragment;
  address.searchParams.delete("panic");
  if (recovery === RECOVERIES.lab) {
    address.searchParams.delete("course");
    address.searchParams.set("lab", "");
  }
  abandonAttempt();
  removeSessionKeys(recovery.keys);
  // What is left of the program may save its run once more as the page unloads.
  addEventListener("visibilitychange", () => removeSessionKeys(recovery.keys));
  history.replaceState(null, "", address);
  location.reload();
}

/**
 * @param {{ message: string, link: string }} report
 * @returns {HTMLElement}
 */
function panicDetails({ message, link }) {
  const details = Object.assign(document.createElement("details"), { className: "crash" });
  details.append(
    Object.assign(document.createElement("summary"), { textContent: "Details for a bug report" }),
    Object.assign(document.createElement("pre"), { textContent: message }),
  );
  if (link) {
    // The query changes with every panic, so that the browser loads the page again.
    const href = `?again=${Date.now()}#${link}`;
    const anchor = Object.assign(document.createElement("a"), { href, textContent: "Open the last good state" });
    anchor.dataset.testid = "crash-link";
    details.append(anchor);
  }
  return details;
}

/** @param {{ message: string, link: string }} [report] the lab's error, and a link to its last good state */
export function showPanicDialog(report) {
  if (document.querySelector("#panic-dialog")) {
    return;
  }
  const recovery = chooseRecovery();
  const message = panicMessage(`${recovery.advice} You keep your course progress, saved runs and workshop code.`, {
    Reload: () => location.reload(),
    "Start over": () => startOver(recovery),
  });
  if (report) {
    message.append(panicDetails(report));
  }
  const dialog = Object.assign(document.createElement("dialog"), { id: "panic-dialog", ariaLabel: "Replicarium has stopped" });
  dialog.dataset.testid = "crash-dialog";
  dialog.append(message);
  // Nothing behind the dialog works, and the page's shortcuts must not take its keys.
  dialog.addEventListener("close", () => dialog.showModal());
  dialog.addEventListener("keydown", (event) => event.stopPropagation());
  document.body.append(dialog);
  dialog.showModal();
}
