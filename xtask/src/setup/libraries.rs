//! Step: the editor and the interpreter of the workshop. They are plain downloads, so the site needs no Node.

use std::path::{Path, PathBuf};
use std::{env, thread};

use anyhow::{Result, anyhow, ensure};

use crate::project;
use crate::setup::download::{Checksum, Download, sha256};
use crate::setup::staging;
use crate::setup::step::{Installer, Step};

const LIST: &str = include_str!("libraries.txt");

/// An npm package.
pub struct Library {
    pub name: &'static str,
    pub version: &'static str,
    checksum: &'static str,
    /// The files that a browser loads, the main one first.
    pub files: Vec<&'static str>,
}

impl Library {
    pub fn all() -> Vec<Self> {
        let read = |line: &'static str| {
            let mut words = line.split(' ');
            Some(Self { name: words.next()?, version: words.next()?, checksum: words.next()?, files: words.collect() })
        };
        LIST.lines().filter(|line| !line.starts_with('#')).filter_map(read).collect()
    }

    /// Its folder, once it is downloaded.
    pub fn folder(&self) -> PathBuf {
        folder().join(self.name).join("package")
    }

    fn download(&self, into: &Path) -> Result<()> {
        let Self { name, version, checksum, .. } = self;
        let registry = env::var("NPM_CONFIG_REGISTRY").unwrap_or_else(|_| "https://registry.npmjs.org".to_owned());
        let short = name.rsplit('/').next().unwrap_or(name);
        let address = format!("{}/{name}/-/{short}-{version}.tgz", registry.trim_end_matches('/'));
        Download { address, checksum: Checksum::Pinned(checksum) }.unpack(&into.join(name)).map(drop)
    }
}

fn folder() -> PathBuf {
    project::cache().join(format!("libraries-{}", &sha256(LIST.as_bytes())[..8]))
}

fn download_all(into: &Path) -> Result<PathBuf> {
    let libraries = Library::all();
    thread::scope(|scope| {
        let downloads: Vec<_> = libraries.iter().map(|library| scope.spawn(|| library.download(into))).collect();
        downloads.into_iter().try_for_each(|download| download.join().map_err(|_| anyhow!("a download panicked"))?)
    })?;
    Ok(into.to_owned())
}

pub struct Libraries;

impl Step for Libraries {
    fn name(&self) -> String {
        "CodeMirror and QuickJS".into()
    }

    fn usual_duration(&self) -> &'static str {
        "3 s"
    }

    fn detect(&self) -> Result<String> {
        ensure!(folder().is_dir(), "they are not downloaded");
        Ok(folder().display().to_string())
    }

    fn installers(&self) -> Vec<Installer> {
        vec![Installer::new("downloading them", || staging::install(&folder(), download_all, |_| Ok(())))]
    }

    fn without(&self) -> Option<&'static str> {
        Some("the site is built without the workshop's editor and interpreter")
    }

    fn manual_instructions(&self) -> String {
        "connect to the network, or set NPM_CONFIG_REGISTRY to a mirror of npm's registry, and build again".into()
    }
}
