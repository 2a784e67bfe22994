// What the pages have in common that platforms open: they show the assignment, and say what goes wrong.

import { joined } from "./record.js";
import { embed } from "./replicarium.js";

/** Where the page itself is. It names the file, because Moodle answers 404 for a folder. */
export const SITE = new URL("../index.html", import.meta.url);
const feedback = new URLSearchParams(location.search).get("feedback");
if (feedback) {
  SITE.searchParams.set("feedback", feedback);
}
// `site/platform-links.js` needs the parameter. Its value keeps the pages of two revisions apart in the browser's cache.
SITE.searchParams.set("platform", document.documentElement.dataset.revision || "1");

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
export function show(record, { student, name, isAnonymous = false, onChange, onResult }) {
  const [first, ...others] = record.exercises;
  /** A report that the record has not taken yet, so that the platform hears of a result before the mark that it led to. */
  let pending = null;
  const takeReport = () => {
    const detail = pending;
    pending = null;
    return detail !== null && record.take(detail.report, detail.shorten);
  };
  const page = embed(document.getElementById("page"), {
    site: SITE,
    exercise: others.length ? null : first,
    state: record.progress,
    onResult(result) {
      const isNew = takeReport();
      onResult?.(result);
      if (isNew) {
        onChange();
      }
    },
    onProblem: notice,
  });
  // `crates/lab/src/course/platform.rs` reads the attribute, and sends the reports.
  page.frame.dataset.exercises = record.named.join(",");
  page.frame.addEventListener("replicarium-report", ({ detail: { json, shorten } }) => {
    const report = JSON.parse(json);
    const own = { report, shorten };
    pending = own;
    notice(report.isUnassignedOpen ? "This exercise is not part of your assignment, so it doesn't count toward your score." : "", "unassigned");
    // The page reports just before it sends the result. Its reply to a command comes after both, but may come before
    // the result of a later report, which therefore waits for its own reply.
    page.result().catch(() => {}).then(() => pending === own && takeReport() && onChange());
  });
  record.onCopy = (copy, superseded) => {
    // A report from before this copy must not be taken after it.
    if (takeReport()) {
      onChange();
    }
    const { contentWindow } = page.frame;
    if (contentWindow) {
      contentWindow.name = joined(contentWindow.name, copy, superseded);
      contentWindow.dispatchEvent(new Event("storage"));
    }
  };
  // `workshop/student.js` reads it. In the frame's address it could end up in shared links.
  page.frame.dataset.student = student ?? "";
  page.frame.toggleAttribute("data-anonymous", isAnonymous);
  // With these, `crates/lab/src/course/account.rs` tells the student's own files from those of others.
  page.frame.dataset.account = isAnonymous && !record.hasSavedId ? "" : student ?? "";
  page.frame.dataset.accountName = name ?? "";
  return page;
}
