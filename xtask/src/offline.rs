//! The worker that lets the built page work without a network, and the list of the files that it keeps.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, bail};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest as _, Sha256};

use crate::project::Project;

/// What stands in the page where its version is to be.
const PLACE: &str = "no-version";

/// Puts the worker and its list into the folder of the built site.
pub fn add(project: &Project) -> Result<()> {
    let site = project.dist();
    let index = site.join("index.html");
    let page = read(&index)?;
    let mut files = Vec::new();
    gather(&site, &site, &mut files)?;
    files.sort_unstable();
    let worker = read(&project.root().join("static").join("offline.js"))?;
    let (page, list) = written(&page, &files)?;
    for (path, text) in [(index, page), (site.join("offline.js"), worker), (site.join("offline.json"), list)] {
        fs::write(&path, text).with_context(|| format!("{} can't be written", path.display()))?;
    }
    Ok(())
}

fn read(path: &Path) -> Result<String> {
    fs::read_to_string(path).with_context(|| format!("{} can't be read", path.display()))
}

/// The page and the list, both with the version that follows from the page and the files with their checksums.
fn written(page: &str, files: &[(String, String)]) -> Result<(String, String)> {
    if page.matches(PLACE).count() != 1 {
        bail!("the built page has no place for its version: {PLACE}");
    }
    let lines: Vec<_> = files.iter().map(|(path, checksum)| format!("  {path:?}: {checksum:?}")).collect();
    let list = lines.join(",\n");
    let digest = Sha256::new().chain_update(page).chain_update(&list).finalize();
    let version = digest.iter().take(8).fold(0, |version: u64, byte| version << 8 | u64::from(*byte));
    let version = format!("{version:016x}");
    Ok((page.replace(PLACE, &version), format!("{{\"version\": \"{version}\", \"files\": {{\n{list}\n}}}}\n")))
}

/// The files below a folder that the page may ask for, by their relative addresses, with their checksums.
fn gather(site: &Path, folder: &Path, files: &mut Vec<(String, String)>) -> Result<()> {
    let entries = fs::read_dir(folder).with_context(|| format!("{} can't be read", folder.display()))?;
    for entry in entries {
        let path = entry.with_context(|| format!("{} can't be read", folder.display()))?.path();
        let relative = path.strip_prefix(site).unwrap_or(&path);
        let address: Vec<_> = relative.iter().map(|part| part.to_string_lossy()).collect();
        let address = address.join("/");
        if path.is_dir() {
            // What only embedding pages load needs them, and so a network.
            if address != "embed" {
                gather(site, &path, files)?;
            }
        } else if !["index.html", "offline.js", "offline.json"].contains(&address.as_str()) {
            let bytes = fs::read(&path).with_context(|| format!("{} can't be read", path.display()))?;
            files.push((address, format!("sha256-{}", STANDARD.encode(Sha256::digest(bytes)))));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_is_another_one_as_soon_as_any_file_is() {
        let page = format!("<html data-version={PLACE}></html>");
        let files = |checksum: &str| vec![("exercises/a.toml".to_owned(), checksum.to_owned())];
        let (first, list) = written(&page, &files("one")).unwrap();
        let (second, _) = written(&page, &files("two")).unwrap();
        assert_ne!(first, second);
        assert_eq!(written(&page, &files("one")).unwrap().0, first);
        let version = list.split('"').nth(3).unwrap();
        assert!(version.len() == 16 && first.contains(version), "{list}");
        assert!(list.contains("\"exercises/a.toml\": \"one\""), "{list}");
        assert!(written("<html></html>", &[]).is_err());
    }
}
