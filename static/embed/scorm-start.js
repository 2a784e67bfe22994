// Starts a SCORM package. The other scripts are loaded only when the browser's cache has none of an earlier revision.

import { refreshCache } from "./revision.js";

try {
  document.documentElement.dataset.revision = (await refreshCache()) ?? "";
  await import("./scorm.js");
} catch {
  document.getElementById("notice")?.replaceChildren("This assignment could not be loaded. Check your connection, and open it again.");
}
