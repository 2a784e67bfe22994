//! Prebuilt programs from a project's releases page.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{env, fs, io, thread};

use anyhow::{Context as _, Result, ensure};

use crate::project;
use crate::setup::download::{Checksum, Download, Source, sha256};
use crate::setup::staging;
use crate::setup::step::Installer;
use crate::system::process::{command, quietly};

/// The extension of most projects' archives for this system.
pub const USUAL_EXTENSION: &str = if cfg!(windows) { "zip" } else { "tar.gz" };

/// The file of a release for this machine.
#[derive(Clone)]
pub struct Release {
    download: Download,
    /// The programs to extract.
    programs: &'static [&'static str],
}

/// This machine's target triple as releases name it; `None` for platforms that rarely have prebuilt files.
///
/// `linux` is the C library that the release is linked with, `musl` or `gnu`.
pub fn platform(linux: &str) -> Option<String> {
    let processor = env::consts::ARCH;
    match (processor, env::consts::OS) {
        ("x86_64" | "aarch64", "linux") => Some(format!("{processor}-unknown-linux-{linux}")),
        ("x86_64" | "aarch64", "macos") => Some(format!("{processor}-apple-darwin")),
        ("x86_64", "windows") => Some(format!("{processor}-pc-windows-msvc")),
        _ => None,
    }
}

impl Release {
    /// `file` is the release's tag and the archive's name, with a slash between them.
    pub fn on_github(repository: &str, file: &str, checksum: Checksum, programs: &'static [&'static str]) -> Self {
        let address = Source::from_environment().address(&format!("github.com/{repository}/releases/download/{file}"));
        Self { download: Download { address, checksum }, programs }
    }

    /// Installs its programs into the project's cache, if all of them start.
    pub fn installer(self) -> Installer {
        let id = sha256(self.download.address.as_bytes());
        let unpacked = project::cache().join("download").join(&id[..8]);
        Installer::new("downloading it", move || self.install_into(&project::tools(), &unpacked))
    }

    fn install_into(&self, bin: &Path, unpacked: &Path) -> Result<()> {
        let path = |program| unpacked.join(program).with_extension(env::consts::EXE_EXTENSION);
        let check = |_: &Path| {
            self.programs.iter().try_for_each(|program| {
                ensure!(path(program).is_file(), "{} holds no {program}", self.download.address);
                check_starts(&path(program))
            })
        };
        staging::install(unpacked, |scratch| self.download.unpack(scratch), check)?;
        install_atomically(&self.programs.iter().map(path).collect::<Vec<_>>(), bin)
    }
}

/// Asks a downloaded program for its version. The error has the program's output, such as a missing library.
pub fn check_starts(program: &Path) -> Result<()> {
    let start = || quietly(command(program).arg("--version"), None);
    // A new file is busy while a process that another thread is starting still shares its descriptor.
    let is_busy = |error: &anyhow::Error| {
        error.downcast_ref::<io::Error>().is_some_and(|error| error.kind() == io::ErrorKind::ExecutableFileBusy)
    };
    let mut result = start();
    if result.as_ref().is_err_and(is_busy) {
        thread::sleep(Duration::from_secs(1));
        result = start();
    }
    result.context("the downloaded program does not start on this system")
}

/// Copies each program under a temporary name and then renames it, so that a partial copy is never used.
pub fn install_atomically(programs: &[PathBuf], bin: &Path) -> Result<()> {
    fs::create_dir_all(bin).with_context(|| format!("{} can't be created", bin.display()))?;
    for program in programs {
        let name = program.file_name().context("a program without a name")?;
        let part = bin.join(format!(".{}.part", name.to_string_lossy()));
        fs::copy(program, &part).with_context(|| format!("{} can't be written", part.display()))?;
        let place = bin.join(name);
        fs::rename(&part, &place).with_context(|| format!("{} can't be put in place", place.display()))?;
    }
    Ok(())
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;
    use crate::setup::download::test_server::{PROGRAM, TestServer};

    fn install(entries: &[&str], content: &str, cache: &Path) -> Result<()> {
        let server = TestServer::start();
        let bytes = server.put_archive("tool.tar.gz", entries, content);
        server.put("tool.tar.gz.sha256", format!("{}  tool.tar.gz\n", sha256(&bytes)));
        let address = server.source().address("tool.tar.gz");
        let download = Download { address, checksum: Checksum::Published(".sha256") };
        Release { download, programs: &["tool", "runner"] }.install_into(&cache.join("bin"), &cache.join("unpacked"))
    }

    #[test]
    fn programs_are_installed_from_the_top_of_an_archive_or_from_its_folder() {
        for entries in [["tool", "runner"], ["tool-1.0/tool", "tool-1.0/runner"]] {
            let cache = tempfile::tempdir().unwrap();
            install(&entries, PROGRAM, cache.path()).unwrap();
            check_starts(&cache.path().join("bin/runner")).unwrap();
        }
    }

    #[test]
    fn a_release_without_a_program_or_with_a_broken_one_is_not_used() {
        for (entries, content, expected) in [
            (["tool", "README.md"], PROGRAM, "holds no runner"),
            (["tool", "runner"], "#!/bin/sh\nexit 1\n", "does not start"),
        ] {
            let cache = tempfile::tempdir().unwrap();
            let error = install(&entries, content, cache.path()).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
            assert!(!cache.path().join("bin").exists());
        }
    }
}
