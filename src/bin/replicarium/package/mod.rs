//! `replicarium package`: a lesson, a challenge or the whole course as a file that a learning platform takes.

mod manifest;
mod site;

use std::fs;
use std::io::{Cursor, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use clap::{Args, ValueEnum};
use replicarium::text::quoted;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use self::site::Site;
use crate::Ending;
use crate::lines::Lines;
use crate::output::Target;

#[derive(Args)]
pub struct Arguments {
    /// The folder of the built page: `dist`, once `cargo xtask build` has made it.
    site: PathBuf,
    /// What is assigned: built-in exercises (`replicarium lint` names those), or files in TOML; without any, the whole
    /// course.
    exercises: Vec<String>,
    /// Which version of SCORM the platform speaks.
    #[arg(long, value_enum, default_value_t = Version::First)]
    scorm: Version,
    /// What the platform calls it; the title of the exercise or of the course if not said.
    #[arg(long)]
    title: Option<String>,
    /// Where the package goes; `replicarium-scorm-1.2.zip` or `replicarium-scorm-2004.zip` if not said.
    #[arg(long, value_name = "FILE")]
    to: Option<PathBuf>,
}

/// A version of SCORM.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Version {
    #[value(name = "1.2")]
    First,
    #[value(name = "2004")]
    Second,
}

impl Version {
    /// As people and addresses say it.
    fn name(self) -> &'static str {
        match self {
            Self::First => "1.2",
            Self::Second => "2004",
        }
    }
}

/// Makes the package and says what is in it.
pub fn package(arguments: &Arguments) -> Result<Ending> {
    let target = Target::Output;
    let mut site = Site::read(&arguments.site)?;
    let course = site.assign(&arguments.exercises)?;
    let title = match (&arguments.title, course.entries.as_slice()) {
        (Some(title), _) => title,
        (None, [only]) => &only.title,
        (None, _) => &course.title,
    };
    let manifest = manifest::manifest(arguments.scorm, title, site.files().map(|(path, _)| path))?;
    let bytes = packed(&manifest, &site).context("the package can't be made")?;
    let name = || PathBuf::from(format!("replicarium-scorm-{}.zip", arguments.scorm.name()));
    let path = arguments.to.clone().unwrap_or_else(name);
    write(&path, &bytes)?;
    let count = match course.entries.len() {
        1 => "1 exercise".to_owned(),
        count => format!("{count} exercises"),
    };
    let mut lines = Lines::default();
    let (version, size) = (arguments.scorm.name(), bytes.len().div_ceil(1_000));
    lines.add(format_args!("{}: {title}, {count}, for SCORM {version}, {size} kB", path.display()));
    target.lines(&lines)?;
    Ok(Ending::Well)
}

/// All files in one. It has no times in it, so that the same site gives the same package.
fn packed(manifest: &str, site: &Site) -> Result<Vec<u8>> {
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Deflated);
    for (path, bytes) in [("imsmanifest.xml", manifest.as_bytes())].into_iter().chain(site.files()) {
        writer.start_file(path, options)?;
        writer.write_all(bytes)?;
    }
    Ok(writer.finish()?.into_inner())
}

/// Writes the file as a whole or not at all.
fn write(path: &Path, bytes: &[u8]) -> Result<()> {
    let mut part = path.as_os_str().to_owned();
    part.push(".part");
    let written = fs::write(&part, bytes).and_then(|()| fs::rename(&part, path));
    if written.is_err() {
        // What is left of it is of no use, if anything is.
        let _ = fs::remove_file(&part);
    }
    written.with_context(|| format!("{} can't be written", quoted(&path.display().to_string())))
}
