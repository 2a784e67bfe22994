//! `replicarium merge`: combines the parts that shards wrote.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use clap::Args;
use replicarium_classroom::FileKind;
use replicarium_engine::text::quoted;

use crate::host::Host;
use crate::lines::Lines;
use crate::output;
use crate::part::{PartSet, SHARDS_LIMIT};
use crate::{ExitStatus, durability, search, sweep, value};

#[derive(Args)]
pub struct Arguments {
    /// The files that the shards wrote, in any order. A folder stands for its `*.part` files.
    #[arg(value_name = "PART", required = true)]
    parts: Vec<PathBuf>,
    /// Don't merge. Print the number of each shard that has no usable part, one per line.
    #[arg(long)]
    missing: bool,
    /// The expected number of shards. `--missing` needs it if no part is usable.
    #[arg(long, value_name = "N", value_parser = value::whole::<1, SHARDS_LIMIT>)]
    shards: Option<u64>,
    /// Save the failure that a search found, or a loss that `durability` sampled, as a scenario file.
    #[arg(long, value_name = "FILE", conflicts_with = "missing")]
    save: Option<PathBuf>,
    /// Save the chart of `durability` as SVG.
    #[arg(long, value_name = "FILE", conflicts_with = "missing")]
    svg: Option<PathBuf>,
    /// Save the designs of `durability` as CSV.
    #[arg(long, value_name = "FILE", conflicts_with = "missing")]
    csv: Option<PathBuf>,
    /// Print the report as JSON.
    #[arg(long)]
    json: bool,
}

/// Reports what one process would have reported for the whole job.
pub fn merge(host: &dyn Host, arguments: &Arguments) -> Result<ExitStatus> {
    let set = PartSet::read(host, &files(host, &arguments.parts)?, arguments.shards);
    if arguments.missing {
        return list_missing(host, &set, arguments.json);
    }
    let (job, parts) = match set.complete() {
        Ok(complete) => complete,
        Err(problems) => {
            for problem in &problems {
                host.print_error(problem);
            }
            return Ok(ExitStatus::BadInput);
        }
    };
    if !replicarium_session::is_this_engine(&job.engine) {
        let engine = quoted(&job.engine);
        host.note(&format!("another engine ({engine}) wrote these parts, so their runs may play differently now"));
    }
    match job.task.as_str() {
        durability::TASK => {
            let Arguments { save, svg, csv, json, .. } = arguments;
            durability::merge(
                host,
                &parts,
                &durability::Outputs { save: save.clone(), svg: svg.clone(), csv: csv.clone(), json: *json },
            )
        }
        _ if arguments.csv.is_some() || arguments.svg.is_some() => {
            bail!("only parts of `durability` have a chart and CSV; remove --svg and --csv")
        }
        sweep::TASK if arguments.save.is_some() => {
            bail!("these are parts of a sweep, which has nothing to save; remove --save")
        }
        sweep::TASK => sweep::merge(host, &job, &parts, arguments.json),
        search::TASK => search::merge(host, &parts, arguments.json, arguments.save.as_deref()),
        task => bail!("this program can't merge parts of {}; merge with the program that wrote them", quoted(task)),
    }
}

fn list_missing(host: &dyn Host, set: &PartSet, json: bool) -> Result<ExitStatus> {
    for problem in &set.problems {
        host.note(&output::sentence(problem));
    }
    let missing = set.missing().context("no part is usable, so the number of shards is unknown; add --shards N")?;
    if json {
        host.output().json(&missing)?;
    } else {
        let mut lines = Lines::default();
        for number in missing {
            lines.add(number);
        }
        host.output().lines(&lines)?;
    }
    Ok(ExitStatus::Success)
}

fn files(host: &dyn Host, paths: &[PathBuf]) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for path in paths {
        if host.metadata(path).is_ok_and(|metadata| metadata.kind == FileKind::Folder) {
            files.extend(parts_in(host, path).with_context(|| format!("the folder {} can't be read", path.display()))?);
        } else {
            files.push(path.clone());
        }
    }
    Ok(files)
}

fn parts_in(host: &dyn Host, folder: &Path) -> Result<Vec<PathBuf>> {
    let mut files: Vec<PathBuf> = host.list(folder)?.iter().map(|name| folder.join(name)).collect();
    // macOS adds a hidden `._1.part` to archives and shared drives.
    let is_hidden = |file: &Path| file.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"."));
    files.retain(|file| file.extension().is_some_and(|extension| extension == "part") && !is_hidden(file));
    files.sort();
    Ok(files)
}
