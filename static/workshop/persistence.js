// Browsers erase a site's storage when space is short, unless it is persistent. Safari also erases it after a week of use
// without a visit, which this request doesn't prevent.

let hasRequestedPersistence = false;

/** Firefox asks the user, so call this only when there is work to keep. */
export function requestPersistence() {
  if (!hasRequestedPersistence) {
    hasRequestedPersistence = true;
    // A page without HTTPS has no such interface, and a sandboxed frame is refused.
    navigator.storage?.persist?.().catch(() => {});
  }
}
