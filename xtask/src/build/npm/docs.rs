//! The package's copy of the docs.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::build::manual::{PICTURES, links, published};
use crate::system::files;

/// The folders of the checkout that the package has too, as links from a folder of `docs/`.
const MOVED: [(&str, &str); 2] =
    [("](../../npm/autograders", "](../../autograders"), ("](../../exercises", "](../../site/exercises")];

/// Copies the pictures and the pages, once the rest of the package is in place.
pub fn copy(from: &Path, to: &Path) -> Result<()> {
    // The pictures come first, because a page keeps only its links to files that are there.
    files::copy_folder(&from.join(PICTURES), &to.join(PICTURES))?;
    copy_pages(&from.canonicalize()?, from, to)
}

fn copy_pages(docs: &Path, from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to).with_context(|| format!("{} can't be created", to.display()))?;
    for entry in fs::read_dir(from).with_context(|| format!("{} can't be read", from.display()))? {
        let entry = entry?;
        let source = entry.path();
        let copied = to.join(entry.file_name());
        if source.is_dir() {
            copy_pages(docs, &source, &copied)?;
        } else if source.extension().is_some_and(|extension| extension == "md") {
            let page = published::read(docs, &source, published::Audience::Teachers)?;
            let is_left_out = |target: &str| {
                let target = target.split_once('#').map_or(target, |(path, _)| path);
                // Another page may not have been copied yet.
                let is_page = files::has_extension(target, "md")
                    && from.join(target).canonicalize().is_ok_and(|path| path.starts_with(docs));
                !is_page && from.join(target).exists() && !to.join(target).exists()
            };
            fs::write(&copied, relink(&page, is_left_out))
                .with_context(|| format!("{} can't be written", copied.display()))?;
        }
    }
    Ok(())
}

/// The page with its links adapted to the package. A link to a file that is left out becomes plain text.
fn relink(page: &str, is_left_out: impl Fn(&str) -> bool) -> String {
    let page = MOVED.iter().fold(page.to_owned(), |page, (old, new)| page.replace(old, new));
    links::retarget(&page, |target| (!is_left_out(target)).then(|| target.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pages_keep_their_pictures_and_lose_their_links_to_the_checkout() {
        let docs = tempfile::tempdir().unwrap();
        copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs"), docs.path()).unwrap();
        assert!(files::read_text(&docs.path().join("play/lab.md")).unwrap().contains("](../pictures/lab.webp)"));
        assert!(docs.path().join("pictures/lab.webp").is_file());
        let page = files::read_text(&docs.path().join("teaching/course.md")).unwrap();
        assert!(page.contains("](exercises.md)") && !page.contains("](../../tests/"));
    }

    #[test]
    fn links_lead_into_the_package_or_become_text() {
        let page = "`[[at]]`, [a](../../exercises/a.toml), [`b`](../b.rs) and [c](c.md#d).";
        let expected = "`[[at]]`, [a](../../site/exercises/a.toml), `b` and [c](c.md#d).";
        assert_eq!(relink(page, |target| target == "../b.rs"), expected);
    }
}
