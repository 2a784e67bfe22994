// Whose code this is. Students of a learning platform may share a browser.

/** @param {Window} frame */
function hasEmbeddedProgress(frame) {
  try {
    return frame.name.startsWith("progress = 1\n");
  } catch {
    // It has another origin, so it is not the course.
    return false;
  }
}

/** The course's frame, if an embedding page stores the progress. The workshop is inside it, or was opened in its place. */
export const platformFrame = [window, parent].find(hasEmbeddedProgress);

/** The student's ID on that platform, if it gives one. */
export const student = platformFrame?.frameElement?.getAttribute("data-student") || new URLSearchParams(platformFrame?.location.search).get("student");
