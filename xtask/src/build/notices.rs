//! The licence notices of everything that the site, the npm package and the binaries contain.
//!
//! They are kept in the repository, so that a build only has to copy them.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use crate::project::Project;
use crate::setup::{self, Library};
use crate::system::files;
use crate::system::process::command;

const FILE: &str = "THIRD-PARTY-NOTICES.txt";

/// What every published copy carries.
pub const LICENCE_FILES: [&str; 3] = [FILE, "LICENSE-APACHE", "LICENSE-MIT"];

/// The notices of what no package manager lists.
const INTRODUCTION: &str = include_str!("notices.txt");

const PROGRAMS: [&str; 3] = ["replicarium", "replicarium-player", "replicarium-nines"];

/// Wasm, and the targets of `.github/workflows/release.yml`.
const TARGETS: [&str; 5] = [
    setup::TARGET,
    "aarch64-apple-darwin",
    "aarch64-unknown-linux-musl",
    "x86_64-pc-windows-msvc",
    "x86_64-unknown-linux-musl",
];

/// A crate or an npm package.
struct Dependency {
    name_and_version: String,
    /// An SPDX expression.
    licence: String,
    folder: PathBuf,
}

/// Copies the notices and the project's own licences into a folder.
pub fn copy_into(project: &Project, folder: &Path) -> Result<()> {
    LICENCE_FILES.iter().try_for_each(|name| files::copy(&project.root().join(name), &folder.join(name)))
}

/// Copies them into the site as `.txt` files, which every host serves as text.
pub fn add_to_site(project: &Project) -> Result<()> {
    for name in LICENCE_FILES {
        files::copy(&project.root().join(name), &project.dist().join(name).with_extension("txt"))?;
    }
    Ok(())
}

pub fn update(project: &Project) -> Result<()> {
    files::write(&project.root().join(FILE), generate(project)?)
}

pub fn check(project: &Project) -> Result<()> {
    let saved = files::read_text(&project.root().join(FILE))?;
    ensure!(saved.lines().eq(generate(project)?.lines()), "{FILE} is out of date: run `cargo xtask notices`");
    Ok(())
}

fn generate(project: &Project) -> Result<String> {
    let mut dependencies = crates(project)?;
    dependencies.extend(npm_packages()?);
    Ok(INTRODUCTION.to_owned() + &render(&dependencies)?)
}

fn crates(project: &Project) -> Result<Vec<Dependency>> {
    // `cargo metadata` alone would include what only the tests' features need.
    let mut arguments = vec!["tree", "--all-features", "--edges=normal,no-proc-macro", "--prefix=none"];
    arguments.extend(PROGRAMS.iter().flat_map(|program| ["--package", program]));
    arguments.extend(TARGETS.iter().flat_map(|target| ["--target", target]));
    let tree = cargo(project, &arguments)?;
    let linked: BTreeSet<&str> = tree.lines().collect();

    let metadata: Value =
        serde_json::from_str(&cargo(project, &["metadata", "--all-features", "--format-version=1"])?)?;
    let mut dependencies = Vec::new();
    for package in metadata["packages"].as_array().context("cargo lists no packages")? {
        let name_and_version = format!("{} v{}", field(package, "name")?, field(package, "version")?);
        // The tree has a path after each of our own crates, so those don't match.
        if linked.contains(name_and_version.as_str()) {
            let licence = field(package, "license")?.to_owned();
            let folder = Path::new(field(package, "manifest_path")?).with_file_name("");
            dependencies.push(Dependency { name_and_version, licence, folder });
        }
    }
    ensure!(!dependencies.is_empty(), "`cargo tree` and `cargo metadata` have no package in common");
    Ok(dependencies)
}

fn npm_packages() -> Result<Vec<Dependency>> {
    ensure!(setup::libraries()?, "the workshop's libraries are needed for their licences");
    let mut dependencies = Vec::new();
    for library in Library::all() {
        let manifest = files::read_json(&library.folder().join("package.json"))?;
        dependencies.push(Dependency {
            name_and_version: format!("{} v{}", library.name, library.version),
            licence: field(&manifest, "license")?.to_owned(),
            folder: library.folder(),
        });
    }
    Ok(dependencies)
}

fn field<'a>(package: &'a Value, key: &str) -> Result<&'a str> {
    package[key].as_str().with_context(|| format!("the package {} has no {key}", package["name"]))
}

fn cargo(project: &Project, arguments: &[&str]) -> Result<String> {
    let output = command("cargo").current_dir(project.root()).args(arguments).output().context("cargo can't start")?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    Ok(String::from_utf8(output.stdout)?)
}

/// Each distinct notice once, below the dependencies that it belongs to.
fn render(dependencies: &[Dependency]) -> Result<String> {
    let mut owners_of_notice: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for dependency in dependencies {
        for notice in dependency.notices()? {
            let owner = format!("{} ({})\n", dependency.name_and_version, dependency.licence);
            owners_of_notice.entry(notice).or_default().insert(owner);
        }
    }
    let mut text = String::new();
    for (notice, owners) in owners_of_notice {
        writeln!(text, "\n{}\n{}\n{notice}", "=".repeat(80), String::from_iter(owners))?;
    }
    Ok(text)
}

impl Dependency {
    fn notices(&self) -> Result<Vec<String>> {
        let mut notices = Vec::new();
        for name in files::below(&self.folder)? {
            if is_notice(&name) {
                let text = files::read_text(&self.folder.join(name))?;
                notices.push(text.trim().lines().map(str::trim_end).collect::<Vec<_>>().join("\n"));
            }
        }
        if notices.is_empty() {
            // Unlike the MIT licence, this one needs no copyright line from the package.
            let offers_apache = self.licence.split(" OR ").any(|licence| licence == "Apache-2.0");
            ensure!(offers_apache, "{} has no licence file: ask its authors for one", self.name_and_version);
            notices.push("Used under the Apache License 2.0, whose text is in LICENSE-APACHE.".to_owned());
        }
        Ok(notices)
    }
}

fn is_notice(path: &str) -> bool {
    let path = path.to_uppercase();
    ["LICENSE", "LICENCE", "UNLICENSE", "COPYING", "COPYRIGHT", "NOTICE"].iter().any(|start| path.starts_with(start))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn dependency(root: &Path, name: &str, licence: &str, file: &str, text: &str) -> Dependency {
        files::write(&root.join(name).join(file), text).unwrap();
        Dependency { name_and_version: name.to_owned(), licence: licence.to_owned(), folder: root.join(name) }
    }

    #[test]
    fn a_shared_notice_is_printed_once_below_its_owners() {
        let root = tempfile::tempdir().unwrap();
        let text = render(&[
            dependency(root.path(), "a", "MIT", "LICENSE-MIT", "one\r\ntext\r\n"),
            dependency(root.path(), "b", "MIT", "license.md", "one\ntext"),
            dependency(root.path(), "c", "ISC", "COPYING", "another"),
        ])
        .unwrap();
        assert!(text.contains("=\na (MIT)\nb (MIT)\n\none\ntext\n"), "{text}");
        assert!(text.contains("=\nc (ISC)\n\nanother\n"), "{text}");
    }

    #[test]
    fn a_missing_licence_file_is_an_error_unless_apache_is_offered() {
        let root = tempfile::tempdir().unwrap();
        let under = |licence| render(&[dependency(root.path(), "a", licence, "lib.rs", "")]);
        assert!(under("MIT OR Apache-2.0").unwrap().contains("LICENSE-APACHE"));
        assert!(under("MIT").is_err());
        assert!(under("MIT AND Apache-2.0").is_err());
    }

    #[test]
    fn every_released_target_is_covered() {
        let workflow = include_str!("../../../.github/workflows/release.yml");
        let released: BTreeSet<&str> =
            workflow.lines().filter_map(|line| line.split_once(", target: ")?.1.strip_suffix(" }")).collect();
        assert_eq!(Vec::from_iter(released), TARGETS[1..]);
    }
}
