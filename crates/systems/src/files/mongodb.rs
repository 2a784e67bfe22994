//! `mongod.conf`. The members and the write concern are not in it.

use super::collector::{Collector, Layer};
use super::file::File;
use super::reading::FileError;
use super::syntax::{listing, yaml};

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    for file in files {
        refuse_old_format(file)?;
        for pair in yaml::pairs(file)? {
            let place = pair.place;
            let text = pair.text().unwrap_or_default();
            // `storage.journal.enabled: false` is the same as the nested keys.
            match (format!("{}{}", pair.section, pair.key).replace('/', ".").as_str(), text) {
                ("storage.journal.commitIntervalMs", _) => {
                    collector.add(place, Layer::base(file), "commitIntervalMs", text)?;
                }
                ("storage.journal.enabled", "false") | ("storage.engine", "inMemory" | "ephemeralForTest") => {
                    return Err(
                        place.error("a server without a journal has no model; it loses more than one with a journal")
                    );
                }
                ("storage.mmapv1", _) => collector.give(place, "mmapv1", "version", 4)?,
                ("storage.syncPeriodSecs" | "setParameter.journalCommitInterval", _) => {
                    collector.gap(
                        place,
                        "This changes when writes reach the disk, and was not applied.",
                        Some("commitIntervalMs"),
                    );
                }
                ("sharding.clusterRole", _) => {
                    collector.warn(place, "Sharding is not simulated. The answer is for this replica set.");
                }
                ("replication.replSetName" | "replication.replSet", _) if !collector.is_given("members") => {
                    collector.estimate("members", 3)?;
                    collector.ignore(place, "replSetName", "It doesn't tell the members of the replica set.");
                    let warning = "An arbiter would change the default write concern to w: 1. Add the output of rs.conf(), or set `members` and `arbiters`.";
                    collector.gap(place, warning, Some("members"));
                }
                _ => {}
            }
        }
    }
    collector.report_merged(files);
    collector.estimate("members", 1)?;
    collector.apply()
}

fn refuse_old_format(file: &File) -> Result<(), FileError> {
    let first = listing::lines(file).into_iter().find(|line| !line.text.is_empty());
    if let Some(row) = first.and_then(|line| line.row("="))
        && !row.key.contains([':', '#'])
    {
        let message = "this is mongod's old format of key=value lines, which is not read; \
                       give the YAML that `mongod --config FILE --outputConfig` prints";
        return Err(file.at(row.line).refusal(message).or_ask_server());
    }
    Ok(())
}
