// What the pages have in common that platforms open: they show the assignment, and say what goes wrong.

import { lastOpened } from "./progress.js";
import { embed } from "./replicarium.js";

/** Where the page itself is. It names the file, because Moodle answers 404 for a folder. */
export const SITE = new URL("../index.html", import.meta.url);
const feedback = new URLSearchParams(location.search).get("feedback");
if (feedback) {
  SITE.searchParams.set("feedback", feedback);
}

const notices = new Map();

/** Says something over the page, or nothing any more. It replaces only the earlier notice on the same topic. */
export function notice(text, topic = "page") {
  notices.set(topic, text);
  const element = document.getElementById("notice");
  const all = [...notices.values()].filter(Boolean).join("\n");
  // A screen reader would read the same text again at each retry.
  if (element.textContent !== all) {
    element.textContent = all;
  }
}

/** Shows the exercise of an assignment, or the map if there are several, and has the record follow what is done. */
export function show(record, { student, isAnonymous = false, onChange, onResult }) {
  const [first, ...others] = record.exercises;
  /** Progress that the record has not taken yet, so that no report has it without the score that it earned. */
  let pending = null;
  const takeProgress = () => {
    const isNew = pending !== null;
    if (isNew) {
      record.progress = pending;
      pending = null;
    }
    return isNew;
  };
  const page = embed(document.getElementById("page"), {
    site: SITE,
    exercise: others.length ? null : first,
    state: record.progress,
    onProgress({ state }) {
      pending = state;
      const open = lastOpened(state);
      const counts = open === null || record.exercises.includes(open);
      notice(counts ? "" : "This exercise is not part of your assignment, so it doesn't count toward your score.", "unassigned");
      // The page reports progress just before the result that caused it. Its reply to a command comes after both.
      page.result().catch(() => {}).then(() => takeProgress() && onChange());
    },
    onResult(result) {
      const hasProgress = takeProgress();
      const counts = record.take(result);
      if (counts) {
        onResult?.(result);
      }
      if (counts || hasProgress) {
        onChange();
      }
    },
    onProblem: notice,
  });
  // `workshop/student.js` reads it. In the frame's address it could end up in shared links.
  page.frame.dataset.student = student ?? "";
  page.frame.toggleAttribute("data-anonymous", isAnonymous);
  return page;
}
