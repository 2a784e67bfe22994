// The typeface travels inside the script, so no text is ever laid out twice, and a content security policy needs no `font-src`.

import FIGTREE from "../../crates/stage/src/style/figtree.woff2";

const FONT_FAMILY = "Replicarium Figtree";

/**
 * Adds the typeface to the document. A shadow tree can't have fonts of its own.
 *
 * @returns {void}
 */
export function addTypeface() {
  if (![...document.fonts].some(({ family }) => family.includes(FONT_FAMILY))) {
    const bytes = Uint8Array.from(atob(FIGTREE), (character) => character.charCodeAt(0));
    document.fonts.add(new FontFace(FONT_FAMILY, bytes, { weight: "300 900" }));
  }
}
