//! The files in which a course's site differs from the bundled one. `npm/cli/course.js` is the other half.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::{Context as _, Result};
use clap::Args;
use replicarium_engine::text::quoted;
use serde::Serialize;

use crate::course::CourseFolder;
use crate::exercises::Catalog;
use crate::host::{Host, Outcome};
use crate::site::{Site, selection};
use crate::text::{json, quoted_path};

#[derive(Args)]
pub struct Arguments {
    course: String,
    #[arg(long)]
    to: PathBuf,
    #[arg(long)]
    no_lint: bool,
}

#[derive(Serialize)]
struct Changes<'a> {
    written: BTreeMap<&'a str, &'a str>,
    removed: Vec<&'a str>,
}

pub fn write(host: &dyn Host, arguments: &Arguments) -> Result<Outcome> {
    let catalog = Catalog::new(host)?;
    let course = CourseFolder::open(host, &catalog, &arguments.course)?.with_context(|| {
        format!("{} is not a course; give --course the folder that holds course.toml", quoted(&arguments.course))
    })?;
    let bundled = Site::read(host, &host.bundled_site().context("only the npm package includes the site")?)?;
    let exercises = selection::load(host, &catalog, &course.names)?;
    if !arguments.no_lint {
        selection::check(host, &catalog, &bundled, &course.names, &exercises)?;
    }
    if host.is_interrupted() {
        return Ok(Outcome::Interrupted);
    }
    let mut site = bundled.clone();
    site.assign_course(&course.outline, &exercises)?;
    let written = site.files().filter(|(path, bytes)| bundled.file(path) != Some(bytes));
    let changes = Changes {
        written: written.map(|(path, bytes)| Ok((path, str::from_utf8(bytes)?))).collect::<Result<_>>()?,
        removed: bundled.files().map(|(path, _)| path).filter(|path| site.file(path).is_none()).collect(),
    };
    let to = &arguments.to;
    host.write(to, json(&changes)?.as_bytes()).with_context(|| format!("{} can't be written", quoted_path(to)))?;
    Ok(Outcome::Success)
}
