// Browsers erase a site's storage when space is short, and Safari does after a week of use without a visit.

let hasRequestedPersistence = false;

/** Firefox asks the user, so call this only when there is work to keep. */
export function requestPersistence() {
  if (!hasRequestedPersistence) {
    hasRequestedPersistence = true;
    // A page without HTTPS has no such interface, and a sandboxed frame is refused.
    navigator.storage?.persist?.().catch(() => {});
  }
}
