// The workshop as one task of a course, whose page shows it in a frame. `crates/lab/src/course/workshop.rs` is the other half.

import { byId } from "./elements.js";

const frame = /** @type {HTMLElement | null} */ (window.frameElement);
const { id, exercise, code, name, course, learner } = frame?.dataset ?? {};

/** The course's task, with the text of its file and the best code so far. None outside a course. */
export const task = id && exercise ? { id, exercise, code, course, learner } : undefined;

/** @param {HTMLSelectElement} menu the list of tasks, which the course's map replaces */
export function showOnlyTask(menu) {
  if (!frame || !task) {
    return;
  }
  if (![...menu.options].some(({ value }) => value === task.id)) {
    menu.add(new Option(frame.title, task.id));
  }
  menu.hidden = true;
  document.querySelector("h1")?.replaceChildren(frame.title);
  /** @type {HTMLInputElement} */ (byId("student")).value = name ?? "";
}

/**
 * @param {string} source
 * @param {import("./worker.js").Criterion[]} criteria
 */
export function reportCheck(source, criteria) {
  if (task) {
    parent.dispatchEvent(new parent.window.CustomEvent("replicarium-checked", { detail: JSON.stringify({ source, criteria }) }));
  }
}
