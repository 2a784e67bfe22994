//! `replicarium package`: a lesson, a challenge or the whole course as a SCORM package.

mod manifest;
mod reach;
mod revision;

use std::io::{Cursor, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail, ensure};
use clap::{Args, ValueEnum};
use replicarium_engine::text::quoted;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use crate::course::CourseFolder;
use crate::exercises::Catalog;
use crate::host::{Host, Outcome};
use crate::site::{Site, selection};
use crate::text::{Lines, count, quoted_path};

/// PHP's default `upload_max_filesize`.
const USUAL_UPLOAD_LIMIT_BYTES: usize = 2 << 20;

#[derive(Args)]
pub struct Arguments {
    /// The folder of the built site, such as `dist`. Leave it out with the npm package, which includes the site.
    site: Option<PathBuf>,
    /// A course's folder, or built-in exercises and exercise files [default: the built-in course]
    exercises: Vec<String>,
    /// The SCORM version that the platform supports.
    #[arg(long, value_enum, default_value_t = Version::First)]
    scorm: Version,
    /// The title shown by the platform [default: the title of the exercise or the course]
    #[arg(long)]
    title: Option<String>,
    /// The file to write [default: replicarium-scorm-1.2.zip or replicarium-scorm-2004.zip]
    #[arg(long, value_name = "FILE")]
    to: Option<PathBuf>,
    /// Package exercise files even if `lint` finds problems in them.
    #[arg(long)]
    no_lint: bool,
    /// Give no hints, say only what happened in a run, and explain answers only in lessons.
    #[arg(long)]
    assessment: bool,
    /// Leave out the manual, the demos and the other pages, unless an exercise needs them.
    #[arg(long)]
    lab_only: bool,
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
    fn name(self) -> &'static str {
        match self {
            Self::First => "1.2",
            Self::Second => "2004",
        }
    }
}

pub fn package(host: &dyn Host, arguments: &Arguments) -> Result<Outcome> {
    let (folder, names) = operands(host, arguments)?;
    let mut site = Site::read(host, &folder)?;
    let catalog = Catalog::new(host)?;
    // A platform needs a network anyway, and may give each revision another address.
    site.remove_service_worker();
    let own_course = course_among(host, &catalog, &names)?;
    let names = own_course.as_ref().map_or(&names, |course| &course.names);
    let exercises = selection::load(host, &catalog, names)?;
    if !arguments.no_lint {
        selection::check(host, &catalog, &site, names, &exercises)?;
    }
    let course = match &own_course {
        Some(course) => site.assign_course(&course.outline, &exercises)?,
        None => site.assign(&exercises, &catalog)?,
    };
    let title = match (&arguments.title, course.entries.as_slice()) {
        (Some(title), _) => title,
        (None, [only]) if own_course.is_none() => &only.title,
        (None, _) => &course.title,
    };
    reach::add_linked_exercises(host, &catalog, &mut site)?;
    if arguments.lab_only {
        reach::remove_unreachable_pages(host, &mut site);
    }
    revision::mark(&mut site);
    let manifest =
        manifest::manifest(arguments.scorm, title, arguments.assessment, site.files().map(|(path, _)| path))?;
    let bytes = zip(&manifest, &site).context("the package can't be made")?;
    if host.is_interrupted() {
        return Ok(Outcome::Interrupted);
    }
    let version = arguments.scorm.name();
    let path = arguments.to.clone().unwrap_or_else(|| format!("replicarium-scorm-{version}.zip").into());
    host.write(&path, &bytes).with_context(|| format!("{} can't be written", quoted_path(&path)))?;
    let exercises = count(course.entries.len(), "exercise");
    let size = bytes.len().div_ceil(1_000);
    let mut lines = Lines::default();
    lines.add(format_args!("{}: {title}, {exercises}, for SCORM {version}, {size} kB", path.display()));
    host.print(&lines.finish())?;
    if bytes.len() > USUAL_UPLOAD_LIMIT_BYTES {
        let megabytes = bytes.len().div_ceil(1 << 20);
        host.note(&format!(
            "your platform must accept uploads of {megabytes} MB. With PHP's defaults, Moodle and Forma accept only \
             2 MB; if the upload fails, ask your administrator to raise upload_max_filesize and post_max_size"
        ));
    }
    Ok(Outcome::Success)
}

/// The site's folder and the names of the exercises. With a bundled site, the first operand may be an exercise.
fn operands(host: &dyn Host, arguments: &Arguments) -> Result<(PathBuf, Vec<String>)> {
    let mut names = arguments.exercises.clone();
    let is_site = |path: &Path| host.metadata(&path.join("index.html")).is_ok();
    match (&arguments.site, host.bundled_site()) {
        (Some(first), Some(bundled)) if !is_site(first) => {
            names.insert(0, first.display().to_string());
            Ok((bundled, names))
        }
        (Some(site), _) => Ok((site.clone(), names)),
        (None, Some(bundled)) => Ok((bundled, names)),
        (None, None) => bail!("name the folder of the built site, as in `replicarium package dist`"),
    }
}

fn course_among(host: &dyn Host, catalog: &Catalog<'_>, names: &[String]) -> Result<Option<CourseFolder>> {
    for name in names {
        if let Some(course) = CourseFolder::open(host, catalog, name)? {
            ensure!(
                names.len() == 1,
                "{} is a whole course; name it alone, and list its exercises in course.toml",
                quoted(name)
            );
            return Ok(Some(course));
        }
    }
    Ok(None)
}

/// The archive has no timestamps, so the same site gives the same package.
fn zip(manifest: &str, site: &Site) -> Result<Vec<u8>> {
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Deflated);
    for (path, bytes) in [("imsmanifest.xml", manifest.as_bytes())].into_iter().chain(site.files()) {
        writer.start_file(path, options)?;
        writer.write_all(bytes)?;
    }
    Ok(writer.finish()?.into_inner())
}
