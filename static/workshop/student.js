// Whose code this is. Students of a learning platform may share a browser.

/** Starts the line of the progress with a random ID. `progress_store.rs` keeps it, and to other readers it is a comment. */
const ID_PREFIX = "# drafts: ";

/** @param {Window} frame */
function hasEmbeddedProgress(frame) {
  try {
    return frame.name.startsWith("progress = ");
  } catch {
    // It has another origin, so it is not the course.
    return false;
  }
}

/** The course's frame, if an embedding page stores the progress. The workshop is inside it, or was opened in its place. */
export const platformFrame = [window, parent].find(hasEmbeddedProgress);

/** The student's ID on that platform, if it gives one. */
const platformId = platformFrame?.frameElement?.getAttribute("data-student") || new URLSearchParams(platformFrame?.location.search).get("student");

/** Whether the ID is a random one, which is lost unless the platform saves the progress. Open edX saves only on Submit. */
export const isAnonymous = Boolean(platformFrame && (!platformId || platformFrame.frameElement?.hasAttribute("data-anonymous")));

/** @returns {string | undefined} the platform's ID, or else the random one in the progress */
export function studentId() {
  const line = platformFrame?.name.split(/\r?\n/).find((text) => text.startsWith(ID_PREFIX));
  return platformId || line?.slice(ID_PREFIX.length);
}

/** Gives an unknown student a random ID, if the course's page is there to report it with the progress. */
export function ensureStudentId() {
  if (!platformFrame || platformFrame === window || studentId()) {
    return;
  }
  const id = crypto.getRandomValues(new Uint32Array(2)).join("-");
  platformFrame.name = platformFrame.name.replace("\n", `\n${ID_PREFIX}${id}\n`);
  platformFrame.dispatchEvent(new CustomEvent("replicarium-progress", { detail: platformFrame.name }));
}
