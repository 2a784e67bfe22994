//! The file of `--to`.

use std::path::Path;

use anyhow::{Context as _, Result, ensure};

use crate::host::{FileKind, Host};
use crate::intake::{Content, bytes_to_read};
use crate::text::{has_extension, quoted_path};

/// Refuses to replace an input or a student's work.
pub fn check(host: &dyn Host, path: &Path) -> Result<()> {
    let failure = format!("{} can't be written", quoted_path(path));
    host.check_output(path).context(failure.clone())?;
    ensure!(!is_submission(host, path), "{failure}: it looks like a submission; put the report's name after --to");
    Ok(())
}

/// Prints the report if it can't be written, because grading may have taken a long time.
pub fn write(host: &dyn Host, path: &Path, report: &str) -> Result<()> {
    let Err(error) = host.write(path, report.as_bytes()) else { return Ok(()) };
    if host.print(report).is_ok() {
        host.note("the grades were printed to the standard output instead");
    }
    Err(error.context(format!("{} can't be written", quoted_path(path))))
}

fn is_submission(host: &dyn Host, path: &Path) -> bool {
    let Some(metadata) = host.metadata(path).ok().filter(|found| found.kind == FileKind::File) else { return false };
    let bytes = host.read(path, bytes_to_read(metadata.size)).unwrap_or_default();
    host.mark_unused(path);
    let name = path.to_string_lossy();
    let is_archive = has_extension(&name, "zip") && bytes.starts_with(b"PK");
    let content = Content::read(&name, metadata.size, &bytes);
    is_archive || bytes.starts_with(b"%PDF") || !matches!(content, Content::Other(_))
}
