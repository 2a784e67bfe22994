// Downloads that fail if they stall. A browser waits for a silent connection for minutes, and offers no way to try again.

/** Downloads share a line, so they have stalled only when none of them has received a byte for this long. */
const STALL_MS = 20_000;
/** The function that fails each running download. @type {Set<(error: Error) => void>} */
const runningDownloads = new Set();
/** @type {ReturnType<typeof setTimeout> | undefined} */
let stallTimer;

/** @returns {void} */
function restartStallTimer() {
  clearTimeout(stallTimer);
  if (runningDownloads.size > 0) {
    stallTimer = setTimeout(() => runningDownloads.forEach((fail) => fail(new Error("the download has stalled"))), STALL_MS);
  }
}

/**
 * Rejects if the downloads stall before the promise settles.
 *
 * @template T
 * @param {Promise<T>} download
 * @returns {Promise<T>}
 */
export async function unlessStalled(download) {
  /** @type {PromiseWithResolvers<T>} */
  const { promise: stall, reject } = Promise.withResolvers();
  runningDownloads.add(reject);
  restartStallTimer();
  try {
    return await Promise.race([download, stall]);
  } finally {
    runningDownloads.delete(reject);
    restartStallTimer();
  }
}

/**
 * Like `fetch`, but the request and its body fail if they stall.
 *
 * @param {string | URL} address
 * @param {{ limit?: number, onProgress?: (bytes: number) => void }} [options] The download ends after `limit` bytes, and
 *   `onProgress` gets the number of decoded bytes so far.
 * @returns {Promise<Response>}
 */
export async function fetchUnlessStalled(address, { limit = Infinity, onProgress } = {}) {
  const controller = new AbortController();
  const request = fetch(address, { signal: controller.signal });
  // The browser caches compiled code only for the original response, so this reads a copy.
  const copy = request.then((response) => response.clone().body?.getReader());
  const follow = async () => {
    const reader = await copy;
    for (let received = 0; reader && received <= limit; ) {
      const chunk = await reader.read();
      if (chunk.done) {
        return;
      }
      received += chunk.value.length;
      restartStallTimer();
      onProgress?.(received);
    }
    void reader?.cancel();
  };
  // Another request for the same address would wait for this one.
  unlessStalled(follow()).catch((error) => controller.abort(error));
  return request;
}
