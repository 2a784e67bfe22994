//! The worker that lets the built page work without a network, and the list of the files that it keeps.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, bail};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::json;
use sha2::{Digest as _, Sha256};

use crate::build::notices;
use crate::project::Project;
use crate::system::files;

/// The placeholder for the version in the page.
const PLACE: &str = "no-version";

/// Puts the worker and its list into the folder of the built site.
pub fn add(project: &Project) -> Result<()> {
    let site = project.dist();
    let index = site.join("index.html");
    let mut listed = BTreeMap::new();
    // Embedding pages and link previews need a network anyway.
    let online_only = ["index.html", "embed/", "site/preview.png", "example/"];
    for address in files::below(&site)? {
        if online_only.iter().chain(&notices::LICENCE_FILES).any(|start| address.starts_with(start)) {
            continue;
        }
        let checksum = STANDARD.encode(Sha256::digest(files::read(&site.join(&address))?));
        listed.insert(address, format!("sha256-{checksum}"));
    }
    let (page, list) = written(&files::read_text(&index)?, &listed)?;
    files::copy(&project.root().join("static").join("offline.js"), &site.join("offline.js"))?;
    files::write(&index, page)?;
    // This comes last: a page that waits for the lab to be compiled reloads when it is there.
    files::write(&site.join("offline.json"), list)
}

/// Takes the version out of the built page, which then doesn't ask for the worker.
pub fn disable(project: &Project) -> Result<()> {
    let index = project.dist().join("index.html");
    let list = files::read_json(&project.dist().join("offline.json"))?;
    let version = list["version"].as_str().context("offline.json has no version")?;
    files::write(&index, files::read_text(&index)?.replace(version, PLACE))
}

/// The page and the list, both with the version that follows from the page and the files with their checksums.
fn written(page: &str, files: &BTreeMap<String, String>) -> Result<(String, String)> {
    if page.matches(PLACE).count() != 1 {
        bail!("the built page has no place for its version: {PLACE}");
    }
    let list = serde_json::to_string(files)?;
    let digest = Sha256::new().chain_update(page).chain_update(&list).finalize();
    let version = digest.iter().take(8).fold(0, |version: u64, byte| version << 8 | u64::from(*byte));
    let version = format!("{version:016x}");
    let manifest = json!({ "version": version, "files": files });
    Ok((page.replace(PLACE, &version), format!("{manifest:#}\n")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_is_another_one_as_soon_as_any_file_is() {
        let page = format!("<html data-version={PLACE}></html>");
        let files = |checksum: &str| BTreeMap::from([("exercises/a.toml".to_owned(), checksum.to_owned())]);
        let (first, list) = written(&page, &files("one")).unwrap();
        let (second, _) = written(&page, &files("two")).unwrap();
        assert_ne!(first, second);
        assert_eq!(written(&page, &files("one")).unwrap().0, first);
        let manifest: serde_json::Value = serde_json::from_str(&list).unwrap();
        let version = manifest["version"].as_str().unwrap();
        assert!(version.len() == 16 && first.contains(version), "{list}");
        assert!(list.contains("\"exercises/a.toml\": \"one\""), "{list}");
        assert!(written("<html></html>", &BTreeMap::new()).is_err());
    }
}
