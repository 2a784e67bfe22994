//! Marks a package with a digest of its files. With that, `static/embed/revision.js` notices a revised package.

use crate::site::{MAP, Site};

/// The revision, followed by the files that a browser must download again when it changes.
const LIST: &str = "embed/revision.txt";
/// The digits of the digest that make the revision. The build puts as many into the names of its programs.
const DIGITS: usize = 16;

pub(super) fn mark(site: &mut Site) {
    let mut hasher = blake3::Hasher::new();
    for (path, bytes) in site.files() {
        hasher.update(path.as_bytes()).update(blake3::hash(bytes).as_bytes());
    }
    let digest = hasher.finalize().to_hex();
    let revision = &digest[..DIGITS];
    let paths = site.files().map(|(path, _)| path).filter(|path| *path != LIST && !has_checksum(path));
    let list: String = std::iter::once(revision).chain(paths).flat_map(|line| [line, "\n"]).collect();
    site.insert(LIST, list);
    site.edit(MAP, |map| format!("{map}\n# Package revision {revision}\n"));
}

/// Such a file gets another name whenever it changes.
fn has_checksum(path: &str) -> bool {
    path.split(['-', '_', '.']).any(|part| part.len() == DIGITS && part.bytes().all(|byte| byte.is_ascii_hexdigit()))
}
