// What the browser keeps for each exercise. Format version 1.

import { backUpDraft, restoreDrafts } from "./backup.js";
import { task } from "./course.js";
import { requestPersistence } from "./persistence.js";
import { canOffer, draftKey } from "./storage-keys.js";
import { ensureStudentId, isAnonymous, platformFrame, studentId } from "./student.js";

/**
 * @typedef {object} Saved
 * @property {string} [source]
 * @property {string[]} earlier code that other code has replaced, newest first
 * @property {{ title: string, link: string }[]} tests the search's finds
 */

if (platformFrame) {
  await restoreDrafts().catch(console.info);
}

/** An unknown student's code is not stored, because the next student would get it. */
const canStore = () => !platformFrame || Boolean(studentId());

/** The course's frame outlives the page of one task. @type {Window & { replicariumUnsaved?: Map<string, string> }} */
const owner = platformFrame ?? window;
/** What the browser has not stored. */
const unsaved = (owner.replicariumUnsaved ??= new Map());

/** The platform's ID, or else the one that a further student has typed for an assignment in this browser. */
const owningStudent = () => studentId() ?? task?.learner;

/** @type {(id: string) => string} */
export const keyOf = (id) => draftKey(id, { course: task?.course, student: owningStudent() });

/** In session storage, it lists the random IDs that have saved drafts in this tab. */
const TAB_IDS_KEY = "replicarium-workshop-ids";

/** @returns {string[]} */
const idsOfTab = () => JSON.parse(sessionStorage.getItem(TAB_IDS_KEY) ?? "[]");

/** Lets the tab offer a draft whose random ID doesn't survive a reload. */
function rememberId() {
  const ids = new Set([...idsOfTab(), studentId()]);
  sessionStorage.setItem(TAB_IDS_KEY, JSON.stringify([...ids]));
}

/**
 * @param {string | null} text
 * @returns {Saved}
 */
function parse(text) {
  try {
    return { earlier: [], tests: [], ...JSON.parse(text ?? "{}") };
  } catch {
    return { earlier: [], tests: [] };
  }
}

/**
 * @param {string} id
 * @returns {string | null}
 */
function storedText(id) {
  // Earlier releases stored a student's draft under one key for all courses.
  const earlierKey = draftKey(id, { student: owningStudent() });
  try {
    return localStorage.getItem(keyOf(id)) ?? localStorage.getItem(earlierKey);
  } catch {
    return null;
  }
}

/**
 * @param {string} id
 * @returns {Saved}
 */
export function read(id) {
  return parse(unsaved.get(id) ?? (canStore() ? storedText(id) : null));
}

/**
 * @param {string} id
 * @returns {string[]} other code for this task that may be the student's, and so must not open by itself
 */
export function otherDrafts(id) {
  try {
    const own = read(id);
    const students = isAnonymous ? [studentId(), ...idsOfTab()] : [owningStudent()];
    const keys = Object.keys(localStorage).filter((key) => students.some((student) => canOffer(key, id, student)));
    const drafts = keys.sort().map((key) => parse(localStorage.getItem(key)));
    const sources = new Set(drafts.flatMap(({ source, earlier }) => (source ? [source, ...earlier] : earlier)));
    return [...sources].filter((source) => source !== own.source && !own.earlier.includes(source));
  } catch {
    return [];
  }
}

/**
 * @param {string} id
 * @param {Partial<Saved>} changes
 * @returns {boolean} whether the browser has stored them
 */
export function write(id, changes) {
  const text = JSON.stringify({ ...read(id), ...changes });
  ensureStudentId();
  if (!canStore()) {
    unsaved.set(id, text);
    return false;
  }
  try {
    localStorage.setItem(keyOf(id), text);
    if (platformFrame) {
      backUpDraft(keyOf(id), text).catch(console.info);
    }
    if (isAnonymous) {
      rememberId();
    }
    unsaved.delete(id);
    requestPersistence();
  } catch {
    unsaved.set(id, text);
  }
  return !unsaved.has(id);
}

/** @returns {boolean} whether leaving the page would lose code */
export const hasUnsaved = () => unsaved.size > 0;
