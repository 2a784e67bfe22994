//! Unpacks archives, with their permissions and symbolic links.

use std::fs;
use std::io::{self, Cursor};
use std::path::{Path, PathBuf};

use anyhow::Result;
use flate2::bufread::GzDecoder;
use zip::ZipArchive;

use crate::system::files;

/// Unpacks the archive `name` into an empty folder. Returns the archive's top folder, or else `folder`.
pub fn unpack(name: &str, bytes: &[u8], folder: &Path) -> Result<PathBuf> {
    if files::has_extension(name, "zip") {
        ZipArchive::new(Cursor::new(bytes))?.extract(folder)?;
    } else {
        let mut archive = tar::Archive::new(GzDecoder::new(bytes));
        archive.unpack(folder)?;
        // The CRC-32 follows the last entry.
        io::copy(&mut archive.into_inner(), &mut io::sink())?;
    }
    let entries = fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
    Ok(match entries.as_slice() {
        [only] if only.path().is_dir() => only.path(),
        _ => folder.to_owned(),
    })
}
