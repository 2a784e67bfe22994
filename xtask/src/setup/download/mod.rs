//! Downloads, verifies and unpacks the archive of a tool.

mod archive;
#[cfg(test)]
pub mod test_server;
#[cfg(test)]
mod tests;
mod transfer;

use std::env;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use sha2::{Digest as _, Sha256};

pub use crate::setup::download::transfer::fetch_text;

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
    pub fn unpack(&self, folder: &Path) -> Result<PathBuf> {
        let address = &self.address;
        let expected = self.expected_checksum()?;
        let bytes = transfer::fetch(address)?;
        if let Some(expected) = expected {
            let found = sha256(&bytes);
            ensure!(found == expected, "{address} is not used, because its SHA-256 is {found} and not {expected}");
        }
        archive::unpack(address, &bytes, folder).with_context(|| format!("{address} can't be unpacked"))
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
