// The keys of drafts in local storage: `replicarium.workshop.1.TASK`, then `@COURSE` and `:STUDENT` if there are any.

/** @typedef {{ course?: string, student?: string }} Scope */

/**
 * @param {string} id
 * @param {Scope} scope
 * @returns {string}
 */
export function draftKey(id, { course, student }) {
  const coursePart = course ? `@${encodeURIComponent(course)}` : "";
  const studentPart = student ? `:${student}` : "";
  return `replicarium.workshop.1.${id}${coursePart}${studentPart}`;
}

/**
 * Whether a key holds a draft of this task, from any course, that belongs to this student or to no known student.
 *
 * @param {string} key
 * @param {string} id
 * @param {string | undefined} student
 * @returns {boolean}
 */
export function canOffer(key, id, student) {
  const withoutCourse = key.replace(/^([^:@]*)@[^:]*/, "$1");
  return withoutCourse === draftKey(id, {}) || withoutCourse === draftKey(id, { student });
}
