// Reloads a page that can't read something, if the site has a newer version by now. The programs save their work when the
// page is left, and ask for an update with the event `replicarium-unreadable`.

/** A later reload would surprise the visitor, who has moved on by then. */
const UPDATE_CHECK_MS = 10_000;
/** The version for which this tab has already reloaded. If the old page comes back, its error stays. */
const RELOADED_FOR_KEY = "replicarium-reloaded-for";
/** `crates/player/src/view/update.rs` reads this after the reload. */
const RETRY_KEY = "replicarium-retry";

/**
 * @param {string} retry what the program has to do after the reload
 * @returns {Promise<void>}
 */
export async function updatePage(retry = "") {
  const own = /** @type {HTMLMetaElement} */ (document.querySelector("meta[name=replicarium-version]")).content;
  // A frame's page belongs to its host, and a development build has no version.
  if (parent !== self || !/^[0-9a-f]{16}$/.test(own)) {
    return;
  }
  try {
    const list = await fetch("offline.json", { cache: "no-cache", signal: AbortSignal.timeout(UPDATE_CHECK_MS) });
    const { version } = await list.json();
    if (typeof version === "string" && version !== own && sessionStorage.getItem(RELOADED_FOR_KEY) !== version) {
      sessionStorage.setItem(RELOADED_FOR_KEY, version);
      sessionStorage.setItem(RETRY_KEY, retry);
      location.reload();
    }
  } catch {
    // Without a network there is no newer version, and without storage a reload would lose work and could repeat.
  }
}

/** @returns {void} */
export function updateOnRequest() {
  addEventListener("replicarium-unreadable", (event) => void updatePage(/** @type {CustomEvent} */ (event).detail));
  // `offline.js` adds this parameter to make an old page load again.
  const address = new URL(location.href);
  address.search = address.search.replace(/[?&]updated=?(?=&|$)/, "").replace(/^&/, "");
  if (address.search !== location.search) {
    history.replaceState(history.state, "", address);
  }
}
