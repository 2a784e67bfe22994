//! `cassandra.yaml`.

use super::collector::{Collector, Layer};
use super::file::File;
use super::reading::FileError;
use super::syntax::yaml::{self, Pair};
use crate::setting::Kind;

const PERIOD: &str = "commitlog_sync_period";

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    for file in files {
        let pairs = yaml::pairs(file)?;
        let lists = |key| has_top_level(&pairs, key);
        if lists("seed_provider") && lists("partitioner") && !lists("commitlog_sync") {
            return Err(file.error("Cassandra doesn't start without `commitlog_sync`; add it"));
        }
        for pair in &pairs {
            add(pair, &pairs, collector)?;
        }
    }
    collector.report_merged(files);
    collector.apply()?;
    // Only the keyspace knows it.
    collector.estimate("replication_factor", 1)?;
    if let Some(entry) =
        collector.get("commitlog_disk_access_mode").filter(|entry| matches!(&*entry.value, "direct" | "auto"))
    {
        let sentence = "Direct I/O is not simulated. Early releases of Cassandra 5 don't flush safely with it (CASSANDRA-20692), so a power cut can lose more.";
        collector.gap(entry.place, sentence, None);
    }
    check_sync(collector)
}

fn has_top_level(pairs: &[Pair], key: &str) -> bool {
    pairs.iter().any(|pair| pair.section.is_empty() && pair.key == key)
}

fn add<'a>(pair: &Pair<'a>, all: &[Pair], collector: &mut Collector<'a>) -> Result<(), FileError> {
    let place = pair.place;
    // Before version 4.1, the unit was part of the name.
    let key = pair.key.strip_suffix("_in_ms").unwrap_or(&pair.key);
    let has_old_name = key != pair.key;
    let text = pair.text().unwrap_or_default();
    let setting = collector.setting(key);
    if !pair.section.is_empty() {
        if let Some(setting) = setting {
            collector.no_effect(place, setting.name, "It must not be indented.");
        }
        return Ok(());
    }
    if has_old_name && let Some(setting) = setting {
        if has_top_level(all, key) {
            return Err(place.error(format!("`{key}` is set under both its old and its new name; remove this line")));
        }
        if matches!(setting.kind, Kind::Duration { .. }) && text.parse::<u64>().is_err() {
            return Err(place.error(format!("`{key}_in_ms` must be a whole number of milliseconds")));
        }
    }
    let value = if has_old_name { &format!("{text}ms") } else { text };
    if key == PERIOD && matches!(value, "0ms" | "0s") {
        collector.ignore(place, PERIOD, "Zero means that it is not set.");
        return Ok(());
    }
    collector.add(place, Layer::base(place.file), key, value)
}

fn check_sync(collector: &Collector) -> Result<(), FileError> {
    let has = |key| collector.get(key).is_some();
    match collector.configuration.text("commitlog_sync") {
        "batch" | "group" if has(PERIOD) => {
            Err(collector.error(PERIOD, "remove `commitlog_sync_period`, which only periodic sync allows"))
        }
        "group" if !has("commitlog_sync_group_window") => {
            Err(collector.error("commitlog_sync", "group sync needs `commitlog_sync_group_window`"))
        }
        "periodic" if has("commitlog_sync") && !has(PERIOD) => {
            Err(collector.error("commitlog_sync", "periodic sync needs `commitlog_sync_period`"))
        }
        _ => Ok(()),
    }
}
