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
  // Another origin has to share only `figure/`, so its page may not be readable.
  if (!site || new URL(site).origin !== location.origin) {
    return site;
  }
  try {
    const response = await fetch(site, { signal: AbortSignal.timeout(LONGEST_WAIT_MS) });
    return LAB_TAG.test(await response.text()) ? site : undefined;
  } catch {
    // A slow connection is no evidence that the lab is missing.
    return site;
  }
}
