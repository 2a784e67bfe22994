//! Which JavaScript files are checked: all in the checkout, except those listed here.

use std::path::Path;

use anyhow::Result;

use crate::system::checkout;

/// The files that are older than the checks. Don't add to this list.
pub const EXEMPT: &[&str] = &[
    "npm/browser.js",
    "npm/node.js",
    "npm/tests/broken.test.mjs",
    "npm/tests/import.test.mjs",
    "npm/tests/require.test.cjs",
    "npm/tests/web.test.mjs",
    "static/embed/jsinput.js",
    "static/embed/launch.js",
    "static/embed/outbox.js",
    "static/embed/page.js",
    "static/embed/progress.js",
    "static/embed/record.js",
    "static/embed/replicarium.js",
    "static/embed/scorm.js",
    "static/embed/xapi.js",
    "static/offline.js",
    "tests/site/browser.mjs",
    "tests/site/notebook.test.mjs",
    "tests/site/offline.test.mjs",
    "tests/site/page.test.mjs",
    "tests/site/scorm.test.mjs",
    "tests/site/xapi.test.mjs",
    "tests/lab/boxes.js",
];

/// The files to check, sorted, as paths from `root` with forward slashes.
pub fn checked(root: &Path) -> Result<Vec<String>> {
    let mut files = checkout::files(root)?;
    files.retain(|path| is_javascript(path) && !EXEMPT.contains(&path.as_str()));
    Ok(files)
}

/// Whether a file is a test or supports tests.
pub fn is_test(path: &str) -> bool {
    path.split('/').any(|part| part == "tests")
}

fn is_javascript(path: &str) -> bool {
    Path::new(path).extension().is_some_and(|extension| ["js", "mjs", "cjs"].iter().any(|known| extension == *known))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn a_new_file_in_any_folder_is_checked_unless_it_is_generated() {
        let root = tempfile::tempdir().unwrap();
        let new = [".github/a.cjs", "b.mjs", "docs/dist/c.js", "static/embed/d.js"];
        let other = ["static/embed/page.js", "dist/e.js", "npm/node_modules/f.js", "out/CACHEDIR.TAG", "out/g.js"];
        for path in new.iter().chain(&other).map(|path| root.path().join(path)) {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, "").unwrap();
        }
        fs::write(root.path().join(".gitignore"), "/dist\n").unwrap();
        assert_eq!(checked(root.path()).unwrap(), new);
    }

    #[test]
    fn tests_are_the_files_in_a_tests_folder() {
        assert!(is_test("npm/tests/serve.test.mjs") && is_test("tests/site/server.mjs"));
        assert!(!is_test("static/tests.js"));
    }
}
