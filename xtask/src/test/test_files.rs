//! Finds the test files, and checks that a suite runs each one in the checkout.

use std::path::Path;
use std::process::Command;

use anyhow::{Result, ensure};

use crate::system::files;
use crate::system::process::command;
use crate::test::selection::Selection;

/// The folders whose JavaScript tests are run, each by one suite.
pub const SITE: &str = "tests/site";
pub const LAB: &str = "tests/lab";
pub const FRAMEWORKS: &str = "tests/frameworks";
pub const COURSE: &str = "tests/course";
pub const SERVE: &str = "tests/serve";
pub const TRUNK: &str = "tests/trunk";
pub const BROWSERS: &str = "tests/browsers";
pub const NPM: &str = "npm/tests";
pub const NPM_EXAMPLE: &str = "examples/headless-js";

fn is_javascript_test(name: &str) -> bool {
    [".test.mjs", ".test.cjs", ".test.js"].iter().any(|ending| name.ends_with(ending))
}

/// Node's test runner with the selected tests in a folder and below it.
pub fn node(folder: &Path, selection: &Selection) -> Result<Command> {
    let mut names = files::below(folder)?;
    names.retain(|name| is_javascript_test(name) && !name.starts_with("node_modules/") && selection.needs_file(name));
    ensure!(!names.is_empty(), "there are no tests in {}", folder.display());
    let mut node = command("node");
    node.current_dir(folder).args(["--test", "--test-reporter=tap", "--test-concurrency=3"]);
    node.args(selection.node_argument()).args(names);
    Ok(node)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::project::Project;
    use crate::system::checkout;

    /// The programs that the Wasm suites run. No other suite runs a test that is only for Wasm.
    const WASM_TESTS: [&str; 2] = ["tests/portable/", "tests/components.rs"];

    /// Whether cargo makes a target of this file by itself, or a manifest or an attribute names its path.
    fn is_root(path: &str, all: &[(String, String)]) -> bool {
        let parts: Vec<&str> = path.rsplit('/').collect();
        let is_target_folder = |index: usize| {
            let package = parts[(index + 1).min(parts.len())..].iter().rev().flat_map(|part| [*part, "/"]);
            let manifest = package.chain(["Cargo.toml"]).collect::<String>();
            parts.get(index).is_some_and(|name| ["tests", "benches", "examples"].contains(name))
                && all.iter().any(|(known, _)| *known == manifest)
        };
        let is_named = |(known, text): &(String, String)| {
            let lines = text.lines().filter(|line| line.starts_with("path = ") || line.starts_with("#[path = "));
            known != path
                && lines
                    .filter_map(|line| line.split('"').nth(1))
                    .filter(|named| named.contains('/') || Path::new(known).parent() == Path::new(path).parent())
                    .any(|named| path.ends_with(named.trim_start_matches("../")))
        };
        path.ends_with("src/lib.rs")
            || path.ends_with("src/main.rs")
            || is_target_folder(1)
            || (parts[0] == "main.rs" && (is_target_folder(2) || parts.get(2) == Some(&"bin")))
            || all.iter().any(is_named)
    }

    /// Whether a chain of `mod` lines leads from a target to this file.
    fn is_compiled(path: &str, all: &[(String, String)]) -> bool {
        let module = path.trim_end_matches(".rs").trim_end_matches("/mod");
        let (folder, name) = module.rsplit_once('/').unwrap_or(("", module));
        let parents = ["/mod.rs", "/main.rs", "/lib.rs", ".rs"].map(|ending| format!("{folder}{ending}"));
        let declares = |line: &str| line.ends_with(&format!("mod {name};")) && !line.trim_start().starts_with("//");
        let is_parent = |(known, text): &(String, String)| {
            known != path && parents.contains(known) && text.lines().any(declares) && is_compiled(known, all)
        };
        all.iter().any(is_parent) || is_root(path, all)
    }

    fn left_out(all: &[(String, String)]) -> Vec<&str> {
        let is_left_out = |path: &str, text: &str| {
            if is_javascript_test(path) {
                return ![SITE, LAB, FRAMEWORKS, COURSE, SERVE, TRUNK, BROWSERS, NPM, NPM_EXAMPLE]
                    .iter()
                    .any(|folder| path.starts_with(&format!("{folder}/")));
            }
            let has =
                |attribute: &str| files::has_extension(path, "rs") && text.lines().any(|line| line.trim() == attribute);
            let is_for_wasm = has("#[wasm_bindgen_test]");
            let is_test = is_for_wasm || has("#[test]") || has("#[wasm_bindgen_test(unsupported = test)]");
            (is_test && !is_compiled(path, all))
                || (is_for_wasm
                    && !path.contains("benches/")
                    && !WASM_TESTS.iter().any(|start| path.starts_with(start)))
        };
        all.iter().filter(|(path, text)| is_left_out(path, text)).map(|(path, _)| path.as_str()).collect()
    }

    #[test]
    fn a_suite_runs_every_test_file_of_the_checkout() {
        let project = Project::find().unwrap();
        let paths = checkout::files(project.root()).unwrap();
        let read = |path: &String| Some((path.clone(), files::read_text(&project.root().join(path)).ok()?));
        let all: Vec<_> = paths.iter().filter_map(read).collect();
        assert_eq!(left_out(&all), [""; 0], "declare it with `mod`, or move it into the folder of a suite");
    }

    #[test]
    fn the_root_manifest_lists_each_of_its_test_programs() {
        let root = Project::find().unwrap().root().to_owned();
        let manifest = files::read_text(&root.join("Cargo.toml")).unwrap();
        for path in std::fs::read_dir(root.join("tests")).unwrap().map(|entry| entry.unwrap().path()) {
            let is_file = path.extension().is_some_and(|extension| extension == "rs");
            if is_file || (path.join("main.rs").exists() && !path.join("Cargo.toml").exists()) {
                let entry = format!("[[test]]\nname = \"{}\"", path.file_stem().unwrap().display());
                assert!(manifest.contains(&entry), "Cargo.toml lacks {entry}");
            }
        }
    }

    #[test]
    fn a_file_that_no_suite_reaches_is_named() {
        let all = [
            ("Cargo.toml", ""),
            ("tests/a.rs", "#[test]"),
            ("tests/b/main.rs", "mod c;\n// mod d;"),
            ("tests/b/c.rs", "#[test]"),
            ("tests/b/d.rs", "#[test]"),
            ("tests/b/e/mod.rs", "mod f;"),
            ("tests/b/e/f.rs", "#[test]"),
            ("tests/g.rs", "#[wasm_bindgen_test]"),
            ("tests/site/h.test.mjs", ""),
            ("static/i.test.mjs", ""),
        ];
        let all = all.map(|(path, text)| (path.to_owned(), text.to_owned()));
        assert_eq!(left_out(&all), ["tests/b/d.rs", "tests/b/e/f.rs", "tests/g.rs", "static/i.test.mjs"]);
    }
}
