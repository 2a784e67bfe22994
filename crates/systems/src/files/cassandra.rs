//! `cassandra.yaml`.

use super::collector::{Collector, Layer};
use super::file::File;
use super::reading::FileError;
use super::syntax::yaml;
use crate::setting::Kind;

const PERIOD: &str = "commitlog_sync_period";

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    for file in files {
        let pairs = yaml::pairs(file)?;
        let lists = |key| pairs.iter().any(|pair| pair.section.is_empty() && pair.key == key);
        if lists("seed_provider") && lists("partitioner") && !lists("commitlog_sync") {
            return Err(file.error("Cassandra doesn't start without `commitlog_sync`; add it"));
        }
        for pair in &pairs {
            // Before version 4.1, the unit was part of the name.
            let (key, unit) = pair.key.strip_suffix("_in_ms").map_or((pair.key.as_str(), ""), |key| (key, "ms"));
            let place = pair.place;
            let text = pair.text().unwrap_or_default();
            match collector.setting(key) {
                Some(setting) if !pair.section.is_empty() => {
                    collector.no_effect(place, setting.name, "It must not be indented.");
                }
                None if !pair.section.is_empty() => {}
                Some(_)
                    if !unit.is_empty() && pairs.iter().any(|other| other.section.is_empty() && other.key == key) =>
                {
                    return Err(
                        place.error(format!("`{key}` is set under both its old and its new name; remove this line"))
                    );
                }
                Some(setting)
                    if !unit.is_empty()
                        && matches!(setting.kind, Kind::Duration { .. })
                        && text.parse::<u64>().is_err() =>
                {
                    return Err(place.error(format!("`{key}_in_ms` must be a whole number of milliseconds")));
                }
                Some(_) if key == PERIOD && matches!((text, unit), ("0", "ms") | ("0ms" | "0s", "")) => {
                    collector.ignore(place, PERIOD, "Zero means that it is not set.");
                }
                _ => collector.add(place, Layer::of(file, 0), key, &format!("{text}{unit}"))?,
            }
        }
    }
    collector.report_merged(files);
    collector.apply()?;
    // Only the keyspace knows it.
    collector.estimate("replication_factor", 1)?;
    if let Some(entry) =
        collector.get("commitlog_disk_access_mode").filter(|entry| matches!(&*entry.value, "direct" | "auto"))
    {
        let warning = "Early releases of Cassandra 5 don't flush safely with direct I/O (CASSANDRA-20692), so a power cut can lose more. Check yours.";
        collector.warn(entry.place, warning);
    }
    let has = |key| collector.get(key).is_some();
    let (key, message) = match collector.configuration.text("commitlog_sync") {
        "batch" | "group" if has(PERIOD) => (PERIOD, "remove `commitlog_sync_period`, which only periodic sync allows"),
        "group" if !has("commitlog_sync_group_window") => {
            ("commitlog_sync", "group sync needs `commitlog_sync_group_window`")
        }
        "periodic" if has("commitlog_sync") && !has(PERIOD) => {
            ("commitlog_sync", "periodic sync needs `commitlog_sync_period`")
        }
        _ => return Ok(()),
    };
    Err(collector.error(key, message))
}
