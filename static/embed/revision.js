// A teacher may unzip a revised package over the old one. Its files keep their names and dates, so the browser would keep
// its cached copies for years, and the server would even confirm them.

const ROOT = new URL("../", import.meta.url);
/** Every visit reads this file, and `replicarium package` writes the revision into it. */
const MAP = "exercises/course.toml";

/**
 * @param {string} path
 * @param {RequestCache} cache
 * @returns {Promise<string | undefined>} none if the server doesn't give it
 */
async function download(path, cache) {
  const response = await fetch(new URL(path, ROOT), { cache });
  return response.ok ? response.text() : undefined;
}

/**
 * Replaces the files that the browser has cached of another revision.
 *
 * @returns {Promise<string | undefined>} the revision that the server has
 */
export async function refreshCache() {
  const [list = "", map] = await Promise.all([download("embed/revision.txt", "no-store"), download(MAP, "force-cache")]);
  const [revision, ...paths] = list.split("\n").filter(Boolean);
  if (paths.includes(MAP) && !map?.includes(revision)) {
    await Promise.all(paths.filter((path) => path !== MAP).map((path) => download(path, "reload")));
    // The map comes last, so that the next visit repeats an interrupted refresh.
    await download(MAP, "reload");
  }
  return revision;
}
