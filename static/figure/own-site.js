// Finds the site that has the lab, for the button "Open".

/** A tag of the site's `index.html`. */
const LAB_TAG = /<meta[^>]+replicarium-program/;
const LONGEST_WAIT_MS = 3000;

/**
 * The site that a script is part of. There is none if a bundler has moved the script, or if only its folder was copied.
 *
 * @param {string} script the address of `figure.js`
 * @returns {Promise<string | undefined>}
 */
export async function findOwnSite(script) {
  const [, folder] = /^(https?:.*\/)figure\/figure\.js(\?.*)?$/.exec(script) ?? [];
  const site = folder && `${folder}index.html`;
  if (!site) {
    return undefined;
  }
  // A slow connection is no evidence that the lab is missing.
  const timeout = new Promise((resolve) => setTimeout(resolve, LONGEST_WAIT_MS, true));
  return (await Promise.race([hasLab(site).catch(() => true), timeout])) ? site : undefined;
}

/**
 * @param {string} site
 * @returns {Promise<boolean>}
 */
async function hasLab(site) {
  try {
    const response = await fetch(site);
    // Some CDNs serve pages as plain text.
    return (await hasLabTag(response)) && !response.headers.get("Content-Type")?.startsWith("text/plain");
  } catch {
    return new URL(site).origin === location.origin || hasMarker(site);
  }
}

/**
 * The tag is near the top, so the rest of the page is not downloaded.
 *
 * @param {Response} response
 * @returns {Promise<boolean>}
 */
async function hasLabTag(response) {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let text = "";
  while (reader && !LAB_TAG.test(text)) {
    const { done, value } = await reader.read();
    if (done) {
      break;
    }
    text += value;
  }
  void reader?.cancel();
  return LAB_TAG.test(text);
}

/**
 * Another origin has to share only `figure/`, so its page may not be readable. A classic script loads without CORS.
 *
 * @param {string} site
 * @returns {Promise<boolean>}
 */
async function hasMarker(site) {
  const script = document.createElement("script");
  script.src = new URL("embed/marker.js", site).href;
  await new Promise((resolve) => {
    script.onload = script.onerror = resolve;
    document.head.append(script);
  });
  script.remove();
  return script.hasAttribute("data-loaded");
}
