//! Writes every file of the command line, completely or not at all.

use std::io::{self, BufWriter, ErrorKind, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use replicarium_classroom::{FileKind, quoted_path};

use crate::host::Host;
use crate::output::{ignore_broken_pipe, reason};

const BUFFER_BYTES: usize = 1 << 16;

/// A file that a flag names.
pub struct OutputFile<'a> {
    host: &'a dyn Host,
    path: PathBuf,
    failure: String,
}

impl<'a> OutputFile<'a> {
    /// Checks the path, so that a bad one can fail before any work. `name` is what errors call the file.
    pub fn reserve(host: &'a dyn Host, path: &Path, name: &str) -> Result<Self> {
        let failure = format!("{name} {} can't be written", quoted_path(path));
        if is_stream(host, path) {
            return Ok(Self { host, path: path.to_owned(), failure });
        }
        // A symbolic link stays, and its target is replaced.
        let path = host.canonical_path(path).unwrap_or_else(|| path.to_owned());
        host.claim_output(&path).and_then(|()| Replacement::begin(host, &path)).context(failure.clone())?;
        Ok(Self { host, path, failure })
    }

    pub fn write(self, text: &str) -> Result<()> {
        self.write_with(|out| out.write_all(text.as_bytes()))
    }

    pub fn write_with(self, fill: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> Result<()> {
        ignore_broken_pipe(write_file(self.host, &self.path, fill)).context(self.failure)
    }
}

impl dyn Host + '_ {
    /// Writes each text to its path. If one path is refused, nothing is written.
    pub(crate) fn save(&self, files: &[(impl AsRef<Path>, impl AsRef<str>)]) -> Result<()> {
        let reserved = files.iter().map(|(path, _)| OutputFile::reserve(self, path.as_ref(), "the file"));
        let reserved: Vec<OutputFile<'_>> = reserved.collect::<Result<_>>()?;
        reserved.into_iter().zip(files).try_for_each(|(file, (_, text))| file.write(text.as_ref()))
    }
}

/// Writes a file under another name and then renames it, so that a failure leaves the old file whole.
///
/// # Errors
/// Those of `fill` and of the operating system.
pub fn write_file(host: &dyn Host, path: &Path, fill: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
    let write_to = |file: Box<dyn Write>| {
        let mut out = BufWriter::with_capacity(BUFFER_BYTES, file);
        fill(&mut out).and_then(|()| out.flush())
    };
    match Replacement::begin(host, path)? {
        Some(Replacement { file, temporary }) => write_to(file).and_then(|()| temporary.move_to(path)),
        None => write_to(host.create(path)?),
    }
}

/// Whether it is a device or a pipe. `/dev/stdout` counts even if the shell has redirected it to a file.
pub(crate) fn is_stream(host: &dyn Host, path: &Path) -> bool {
    let is_special = path.starts_with("/dev") || path.starts_with("/proc");
    host.metadata(path).is_ok_and(|metadata| metadata.kind == FileKind::Other || (metadata.is_link && is_special))
}

struct Replacement<'a> {
    file: Box<dyn Write>,
    temporary: Temporary<'a>,
}

impl<'a> Replacement<'a> {
    /// `None` if the file can only be written in place.
    fn begin(host: &'a dyn Host, path: &Path) -> io::Result<Option<Self>> {
        let existing = host.metadata(path).ok();
        if existing.is_some_and(|metadata| metadata.kind == FileKind::Folder) {
            return Err(ErrorKind::IsADirectory.into());
        }
        if is_stream(host, path) {
            return Ok(None);
        }
        if existing.is_some() && host.is_write_protected(path) {
            return Err(io::Error::new(ErrorKind::PermissionDenied, "it is write-protected"));
        }
        let mut name = path.as_os_str().to_owned();
        name.push(".replicarium-part");
        let temporary = Temporary { host, path: name.into(), is_kept: false };
        // A leftover may be a link, which must not be written through.
        host.remove(&temporary.path);
        let is_plain_file = existing.is_some_and(|metadata| !metadata.is_link);
        match host.create_new(&temporary.path) {
            Ok(file) => Ok(Some(Self { file, temporary })),
            // The file may be writable although its folder is not.
            Err(error) if error.kind() == ErrorKind::PermissionDenied && is_plain_file => Ok(None),
            Err(error) if error.kind() == ErrorKind::Unsupported => Ok(None),
            Err(error) => Err(error),
        }
    }
}

/// A file that is removed unless it was renamed, or is the only copy of a finished output.
struct Temporary<'a> {
    host: &'a dyn Host,
    path: PathBuf,
    is_kept: bool,
}

impl Temporary<'_> {
    fn move_to(mut self, path: &Path) -> io::Result<()> {
        // A file that is mounted into a container can be written, but not replaced.
        let Err(error) = self.host.replace(&self.path, path).or_else(|_| self.copy_to(path)) else { return Ok(()) };
        self.is_kept = true;
        Err(io::Error::other(format!("{}; the output is in {}", reason(&error), quoted_path(&self.path))))
    }

    fn copy_to(&self, path: &Path) -> io::Result<()> {
        let mut source = self.host.open(&self.path)?;
        let mut target = self.host.create(path)?;
        io::copy(&mut source, &mut target)?;
        target.flush()
    }
}

impl Drop for Temporary<'_> {
    fn drop(&mut self) {
        if !self.is_kept {
            self.host.remove(&self.path);
        }
    }
}
