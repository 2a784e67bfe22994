//! The typeface in a saved picture. `static/site/typeface.js` gives it to a page.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

const FAMILY: &str = "Replicarium Figtree";
const FILE: &[u8] = include_bytes!("figtree.woff2");

/// The element that an SVG file needs if this content uses the typeface. An image can't use the page's fonts.
pub(crate) fn embedded_for(content: &str) -> String {
    if !content.contains(FAMILY) {
        return String::new();
    }
    let source = format!("url(data:font/woff2;base64,{})", STANDARD.encode(FILE));
    let face = format!("@font-face{{font-family:'{FAMILY}';font-weight:300 900;src:{source}}}");
    format!("<style>{face}text{{font-variant-numeric:tabular-nums}}</style>")
}
