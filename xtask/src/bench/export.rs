//! A copy of a commit's sources, which can be built beside the working tree.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use toml_edit::{DocumentMut, Item, value};

use crate::system::files;
use crate::system::process::{command, find, output};

const BENCHES: &str = "benches";
/// Where the commit's own benchmarks are kept.
const OWN_BENCHES: &str = "own-benches";

pub struct Export {
    /// The commit's abbreviated hash.
    pub id: String,
    pub root: PathBuf,
}

impl Export {
    /// Copies the commit `name` of the `checkout` to a folder below `target`. It only reads the repository.
    pub fn create(checkout: &Path, name: &str, target: &Path) -> Result<Self> {
        let id = resolve(checkout, name)?;
        let archive = command("git").current_dir(checkout).args(["archive", "--format=tar", &id]).output();
        let archive = archive.context("git can't be started")?;
        ensure!(archive.status.success(), "git can't export {id}: {}", String::from_utf8_lossy(&archive.stderr).trim());
        let root = target.join("bench").join(&id);
        files::empty(&root)?;
        let unpacked = tar::Archive::new(archive.stdout.as_slice()).unpack(&root);
        unpacked.with_context(|| format!("{} can't be written", root.display()))?;
        fs::rename(root.join(BENCHES), root.join(OWN_BENCHES)).with_context(|| format!("{id} has no benchmarks"))?;
        let export = Self { id, root };
        export.mark_versions()?;
        Ok(export)
    }

    /// Gives it the benchmarks of that checkout.
    pub fn use_benches_of(&self, checkout: &Path) -> Result<()> {
        self.replace_benches(&checkout.join(BENCHES))
    }

    pub fn use_own_benches(&self) -> Result<()> {
        self.replace_benches(&self.root.join(OWN_BENCHES))
    }

    /// Whether its `Cargo.lock` has this version of a package.
    pub fn locks(&self, package: &str, version: &str) -> Result<bool> {
        let lock = files::read_text(&self.root.join("Cargo.lock"))?;
        Ok(lock.contains(&format!("name = \"{package}\"\nversion = \"{version}\"\n")))
    }

    /// Gives it the locked versions of that checkout. Cargo replaces those that its manifests don't accept.
    pub fn use_lock_of(&self, checkout: &Path) -> Result<()> {
        files::write(&self.root.join("Cargo.lock"), files::read(&checkout.join("Cargo.lock"))?)
    }

    /// Cargo notices a change by a file's time, and a plain copy keeps the old time on some systems.
    fn replace_benches(&self, source: &Path) -> Result<()> {
        let folder = self.root.join(BENCHES);
        files::empty(&folder)?;
        for name in files::below(source)? {
            files::write(&folder.join(&name), files::read(&source.join(&name))?)?;
        }
        Ok(())
    }

    /// Appends the commit's hash to the version of each of its packages, as build metadata that requirements ignore.
    ///
    /// Both sides use one target folder, so that they share their dependencies. With equal versions, Cargo would take
    /// the working tree's crates for the commit's.
    fn mark_versions(&self) -> Result<()> {
        for name in files::below(&self.root)?.iter().filter(|name| Path::new(name).ends_with("Cargo.toml")) {
            let path = self.root.join(name);
            let manifest = with_marked_versions(&files::read_text(&path)?, &self.id);
            files::write(&path, manifest.with_context(|| format!("{} is not valid TOML", path.display()))?)?;
        }
        Ok(())
    }
}

fn resolve(checkout: &Path, name: &str) -> Result<String> {
    // Git itself would also accept the repository of a folder further up.
    ensure!(checkout.join(".git").exists(), "--against needs the project's history, and this folder is no Git clone");
    ensure!(find("git").is_some(), "--against needs git, which is not installed");
    let commit = format!("{name}^{{commit}}");
    output(command("git").current_dir(checkout).args(["rev-parse", "--verify", "--short=8", &commit])).with_context(
        || format!("git finds no commit \"{name}\" here; a shallow clone needs `git fetch --unshallow` first"),
    )
}

fn with_marked_versions(manifest: &str, id: &str) -> Result<String> {
    let mut manifest: DocumentMut = manifest.parse()?;
    let inherited =
        manifest.get_mut("workspace").and_then(|workspace| workspace.as_table_like_mut()?.get_mut("package"));
    mark_version(inherited, id);
    mark_version(manifest.as_table_mut().get_mut("package"), id);
    Ok(manifest.to_string())
}

fn mark_version(package: Option<&mut Item>, id: &str) {
    let Some(package) = package.and_then(Item::as_table_like_mut) else { return };
    // A version that is no string is inherited.
    if let Some(version) = package.get("version").map_or(Some("0.0.0"), Item::as_str) {
        let marked = format!("{version}+{id}");
        package.insert("version", value(marked));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_version_is_marked_where_it_is_defined() {
        let marked = |manifest| with_marked_versions(manifest, "abc").unwrap();
        assert_eq!(
            marked("[workspace.package]\nversion = \"0.1.0\"\n[package]\nversion.workspace = true\n"),
            "[workspace.package]\nversion = \"0.1.0+abc\"\n[package]\nversion.workspace = true\n"
        );
        assert_eq!(marked("[package]\nversion = \"2.0.0\"\n"), "[package]\nversion = \"2.0.0+abc\"\n");
        assert_eq!(marked("[package]\n[workspace]\n"), "[package]\nversion = \"0.0.0+abc\"\n[workspace]\n");
    }

    #[test]
    fn a_folder_without_history_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        let error = resolve(folder.path(), "HEAD").unwrap_err().to_string();
        assert!(error.contains("no Git clone"), "{error}");
    }
}
