//! The file of `etcd --config-file`.

use super::collector::{Collector, Layer};
use super::file::File;
use super::reading::FileError;
use super::syntax::yaml::{self, Pair};
use crate::setting::Source;
use crate::value;

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    for file in files {
        for pair in yaml::pairs(file)? {
            add(&pair, collector)?;
        }
    }
    if let Some(entry) =
        collector.get("force-new-cluster").filter(|entry| value::flag(Source::Etcd, &entry.value) == Some(true))
    {
        collector.gap(
            entry.place,
            "`force-new-cluster` is not simulated. Each restart drops the other members, and can lose writes.",
            None,
        );
    }
    if !collector.is_given("members")
        && let Some(entry) = collector.non_empty("discovery").or(collector.non_empty("discovery-srv"))
    {
        collector.gap(
            entry.place,
            "Discovery decides the number of members. Set `members`, or add the output of `etcdctl member list`.",
            Some("members"),
        );
    }
    // Without `initial-cluster`, etcd starts alone.
    collector.estimate("members", 1)?;
    collector.report_merged(files);
    collector.apply()
}

fn add<'a>(pair: &Pair<'a>, collector: &mut Collector<'a>) -> Result<(), FileError> {
    let place = pair.place;
    let key = pair.key.to_ascii_lowercase();
    let text = pair.text().unwrap_or_default();
    match collector.setting(&key) {
        Some(setting) if !pair.section.is_empty() => {
            collector.no_effect(place, setting.name, "It must not be indented.");
        }
        Some(setting) if pair.scalar()?.is_none() => collector.ignore(place, setting.name, "It has no value."),
        Some(_) if pair.is_quoted() => {
            return Err(place.error(format!("`{key}` must be written without quotes")));
        }
        None if !pair.section.is_empty() => {}
        None if key == "initial-cluster" && !text.is_empty() => {
            let members = members(text).ok_or_else(|| place.error("`initial-cluster` must be a list of NAME=URL"))?;
            collector.estimate("members", members).map_err(|error| place.error(error.message))?;
            collector.ignore(
                place,
                "initial-cluster",
                "etcd reads it only at its first start, so it only suggests the number of members.",
            );
        }
        _ => collector.add(place, Layer::base(place.file), &key, text)?,
    }
    Ok(())
}

/// A member with several URLs is listed once for each.
fn members(list: &str) -> Option<usize> {
    let mut names = Vec::new();
    for member in list.split(',').map(str::trim_ascii).filter(|member| !member.is_empty()) {
        let (name, _) = member.split_once('=').filter(|(name, _)| !name.contains("{%"))?;
        // Any count this high is refused.
        if names.len() < 100 && !names.contains(&name) {
            names.push(name);
        }
    }
    Some(names.len())
}
