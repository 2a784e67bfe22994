//! The archive that holds the corpus of a fuzz target.

use std::fs;
use std::io::{Cursor, Write as _};
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, System, ZipArchive, ZipWriter};

/// Writes each input in `archive` into `folder`.
pub fn unpack(archive: &Path, folder: &Path) -> Result<()> {
    let extract = || anyhow::Ok(ZipArchive::new(Cursor::new(fs::read(archive)?))?.extract(folder)?);
    extract().with_context(|| format!("{} can't be unpacked; restore it with `git restore`", archive.display()))
}

/// Replaces `archive` with the files in `folder`, and returns their number. The same files give the same bytes.
pub fn pack(folder: &Path, archive: &Path) -> Result<usize> {
    let entries = fs::read_dir(folder).and_then(|entries| entries.map(|entry| Ok(entry?.file_name())).collect());
    let mut names: Vec<_> = entries.with_context(|| format!("{} can't be read", folder.display()))?;
    ensure!(!names.is_empty(), "{} has no input, so {} is left as it is", folder.display(), archive.display());
    names.sort_unstable();
    // Git compresses the whole archive better than zip compresses each short input, and can store it as a delta.
    let options = SimpleFileOptions::default()
        .compression_method(CompressionMethod::Stored)
        .last_modified_time(DateTime::default())
        .system(System::Unix);
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    for name in &names {
        let path = folder.join(name);
        writer.start_file(name.to_string_lossy(), options)?;
        writer.write_all(&fs::read(&path).with_context(|| format!("{} can't be read", path.display()))?)?;
    }
    let bytes = writer.finish()?.into_inner();
    fs::write(archive, bytes).with_context(|| format!("{} can't be written", archive.display()))?;
    Ok(names.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unpacked_archive_is_packed_to_the_same_bytes() {
        let [inputs, unpacked, archives] = [(); 3].map(|()| tempfile::tempdir().unwrap());
        for name in ["c", "a", "b"] {
            fs::write(inputs.path().join(name), name.repeat(3)).unwrap();
        }
        let [first, second] = ["first.zip", "second.zip"].map(|name| archives.path().join(name));
        assert_eq!(pack(inputs.path(), &first).unwrap(), 3);
        unpack(&first, unpacked.path()).unwrap();
        assert_eq!(fs::read(unpacked.path().join("b")).unwrap(), b"bbb");
        pack(unpacked.path(), &second).unwrap();
        assert_eq!(fs::read(first).unwrap(), fs::read(second).unwrap());
    }

    #[test]
    fn an_empty_folder_does_not_replace_an_archive() {
        let [empty, archives] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let archive = archives.path().join("corpus.zip");
        fs::write(&archive, "before").unwrap();
        assert!(pack(empty.path(), &archive).is_err());
        assert_eq!(fs::read(archive).unwrap(), b"before");
    }
}
