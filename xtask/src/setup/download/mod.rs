//! Downloads, verifies and unpacks the archive of a tool.

mod archive;
#[cfg(test)]
pub mod test_server;
#[cfg(test)]
mod tests;
mod transfer;

use std::env;
use std::fmt::Write as _;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use sha2::{Digest as _, Sha256};

pub use crate::setup::download::transfer::fetch_text;
use crate::setup::staging;
use crate::system::files;

/// Where the tools are downloaded from.
pub enum Source {
    /// Their publishers' own servers.
    Publishers,
    /// A server with a folder for each publisher's host.
    Mirror(String),
}

impl Source {
    pub fn from_environment() -> Self {
        env::var("REPLICARIUM_MIRROR").ok().filter(|mirror| !mirror.is_empty()).map_or(Self::Publishers, Self::Mirror)
    }

    /// The address of a file such as `nodejs.org/dist/index.json`.
    pub fn address(&self, host_and_path: &str) -> String {
        match self {
            Self::Publishers => format!("https://{host_and_path}"),
            Self::Mirror(mirror) => format!("{}/{host_and_path}", mirror.trim_end_matches('/')),
        }
    }
}

/// A ZIP file or a gzipped tar file on a server.
#[derive(Clone)]
pub struct Download {
    pub address: String,
    pub checksum: Checksum,
}

/// Where the expected SHA-256 of an archive comes from.
#[derive(Clone, Copy)]
pub enum Checksum {
    /// A file whose address is the archive's with this suffix.
    Published(&'static str),
    /// This value.
    Pinned(&'static str),
    /// The publisher gives none, so only the archive's own CRC-32 detects damage.
    Unpublished,
}

impl Download {
    /// Unpacks it into an empty folder. Returns the archive's top folder, or else `folder`.
    ///
    /// An interrupted download stays in a file beside `folder`, from which the next call resumes.
    pub fn unpack(&self, folder: &Path) -> Result<PathBuf> {
        let expected = self.expected_checksum()?;
        let partial = staging::with_suffix(folder, ".download");
        let was_interrupted = fs::metadata(&partial).is_ok_and(|file| file.len() > 0);
        let unpack = |bytes: Vec<u8>| self.verify_and_unpack(&bytes, expected.as_deref(), folder);
        match unpack(self.fetch(&partial)?) {
            // The bytes of the earlier run may be damaged, or belong to another version.
            Err(_) if was_interrupted => unpack(self.fetch(&partial)?),
            result => result,
        }
    }

    /// Completes the file `partial`, and then removes it.
    fn fetch(&self, partial: &Path) -> Result<Vec<u8>> {
        let parent = partial.parent().map_or(Ok(()), fs::create_dir_all);
        let file =
            parent.and_then(|()| File::options().read(true).write(true).create(true).truncate(false).open(partial));
        let mut file = file.with_context(|| format!("{} can't be written", partial.display()))?;
        let bytes = transfer::fetch(&self.address, &mut file)?;
        drop(file);
        fs::remove_file(partial).with_context(|| format!("{} can't be removed", partial.display()))?;
        Ok(bytes)
    }

    fn verify_and_unpack(&self, bytes: &[u8], expected: Option<&str>, folder: &Path) -> Result<PathBuf> {
        let address = &self.address;
        if let Some(expected) = expected {
            let found = sha256(bytes);
            ensure!(found == expected, "{address} is not used, because its SHA-256 is {found} and not {expected}");
        }
        files::empty(folder)?;
        archive::unpack(address, bytes, folder).with_context(|| format!("{address} can't be unpacked"))
    }

    fn expected_checksum(&self) -> Result<Option<String>> {
        match self.checksum {
            Checksum::Published(suffix) => {
                let address = format!("{}{suffix}", self.address);
                parse_checksum(&fetch_text(&address)?).map(Some).with_context(|| format!("{address} holds no SHA-256"))
            }
            Checksum::Pinned(value) => Ok(Some(value.to_owned())),
            Checksum::Unpublished => Ok(None),
        }
    }
}

/// The SHA-256 at the beginning of a checksum file, alone or followed by a name.
fn parse_checksum(text: &str) -> Option<String> {
    let word = text.split_whitespace().next()?;
    (word.len() == 64 && word.bytes().all(|byte| byte.is_ascii_hexdigit())).then(|| word.to_ascii_lowercase())
}

pub fn sha256(bytes: &[u8]) -> String {
    Sha256::digest(bytes).iter().fold(String::new(), |mut text, byte| {
        // Writing to a string does not fail.
        let _ = write!(text, "{byte:02x}");
        text
    })
}
