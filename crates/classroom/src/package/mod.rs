//! `replicarium package`: a lesson, a challenge or the whole course as a SCORM package.

mod manifest;
mod site;

use std::io::{Cursor, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail, ensure};
use clap::{Args, ValueEnum};
use replicarium_course::{Exercise, lint};
use replicarium_engine::text::quoted;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use self::site::Site;
use crate::exercises::{Catalog, with_short_name};
use crate::host::{Host, Outcome};
use crate::text::{Lines, count, quoted_path};

#[derive(Args)]
pub struct Arguments {
    /// The folder of the built site, such as `dist`. Leave it out with the npm package, which includes the site.
    site: Option<PathBuf>,
    /// Built-in exercises or exercise files to assign [default: the whole course]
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
    /// Give no hints, and say after a miss only what happened.
    #[arg(long)]
    assessment: bool,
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
    let exercises = load(host, &catalog, &names)?;
    if !arguments.no_lint {
        check(host, &catalog, &site, &names, &exercises)?;
    }
    let course = site.assign(&exercises, &catalog)?;
    let title = match (&arguments.title, course.entries.as_slice()) {
        (Some(title), _) => title,
        (None, [only]) => &only.title,
        (None, _) => &course.title,
    };
    let manifest =
        manifest::manifest(arguments.scorm, title, arguments.assessment, site.files().map(|(path, _)| path))?;
    let bytes = zip(&manifest, &site).context("the package can't be made")?;
    if host.is_interrupted() {
        return Ok(Outcome::Interrupted);
    }
    let version = arguments.scorm.name();
    let path = arguments.to.clone().unwrap_or_else(|| format!("replicarium-scorm-{version}.zip").into());
    host.write(&path, &bytes).with_context(|| format!("{} can't be written", quoted_path(&path)))?;
    let (exercises, size) = (count(course.entries.len(), "exercise"), bytes.len().div_ceil(1_000));
    let mut lines = Lines::default();
    lines.add(format_args!("{}: {title}, {exercises}, for SCORM {version}, {size} kB", path.display()));
    host.print(&lines.finish())?;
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

fn load(host: &dyn Host, catalog: &Catalog<'_>, names: &[String]) -> Result<Vec<Exercise>> {
    let mut exercises: Vec<Exercise> = Vec::new();
    for name in names {
        let original = catalog.load(name)?;
        let exercise = with_short_name(&original)?;
        let id = &exercise.id;
        ensure!(id != "course", "{} would replace the course map, course.toml; rename the file", quoted(name));
        ensure!(
            !exercise.scenario.settings.needs_interpreter(),
            "{} needs the workshop's editor, which a package can't open; link to workshop/index.html#{id} on your site, and collect the submissions",
            quoted(name)
        );
        if let Some(earlier) = exercises.iter().position(|earlier| earlier.id == *id).map(|index| &names[index]) {
            ensure!(earlier != name, "the exercise {id} is named twice");
            bail!("{} and {} have the same short name, {id}; rename one of them", quoted(earlier), quoted(name));
        }
        if *id != original.id {
            host.note(&format!("{} has the short name {id} in the package and in submissions", quoted(name)));
        }
        exercises.push(exercise);
    }
    Ok(exercises)
}

/// Lints the exercises that come from files. The project's own tests lint the built-in ones.
fn check(host: &dyn Host, catalog: &Catalog<'_>, site: &Site, names: &[String], exercises: &[Exercise]) -> Result<()> {
    let own: Vec<_> = names.iter().zip(exercises).filter(|(name, _)| catalog.built_in_text(name).is_none()).collect();
    let built_in = &catalog.built_in;
    let is_known = |id: &str| {
        exercises.iter().any(|one| one.id == id) || site.has_exercise(id) || built_in.iter().any(|one| one.0 == id)
    };
    for (name, found) in host.map(&own, "exercises", None, |(name, exercise)| (*name, lint(exercise, &is_known)))? {
        if let Some(first) = found.complaints.first() {
            bail!(
                "{} has {}, so no package was written (`replicarium lint` lists all; --no-lint skips the check): {}: {}",
                quoted(name),
                count(found.complaints.len(), "problem"),
                first.part,
                first.message
            );
        }
    }
    Ok(())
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
