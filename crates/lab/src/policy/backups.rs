//! The settings of a backup.

use replicarium_engine::world::BackupSettings;
use replicarium_scenario::values;

use super::reading::Value;
use super::table::{Live, Row, Widget, row};

const INTERVALS: &[(&str, &str)] = &[
    ("never", "never"),
    ("200 ms", "200 ms"),
    ("500 ms", "500 ms"),
    ("1 s", "1 s"),
    ("2 s", "2 s"),
    ("5 s", "5 s"),
    ("60 s", "60 s"),
];
const COUNTS: &[(&str, &str)] = &[("1", "1"), ("2", "2"), ("3", "3"), ("5", "5"), ("7", "7"), ("10", "10")];
const ZONES: &[(&str, &str)] = &[("\"A\"", "zone A"), ("\"B\"", "zone B"), ("\"C\"", "zone C")];

/// The rows that apply to a backup, each with its value. Their keys are relative to its table.
pub(super) fn rows(backup: &BackupSettings) -> Vec<(Row, Value)> {
    let of_setting = |(key, value): (&'static str, _)| {
        let (label, choices, help) = match key {
            "zone" => ("Backup location", ZONES, "A backup fails together with its zone."),
            "delay" => (
                "Delay",
                &INTERVALS[1..],
                "A longer delay leaves more time to notice a mistake, but more log to replay.",
            ),
            "every" => ("Snapshot every", INTERVALS, "A recent snapshot leaves less to lose or to replay."),
            "keep" => ("Snapshots kept", COUNTS, "More snapshots reach further back, but each is a full copy."),
            "log_archive" => (
                "Ship the log every",
                INTERVALS,
                "The log has the writes since the snapshot, but replaying it takes time.",
            ),
            _ => return None,
        };
        Some((row(key, label, Widget::List, Live::Beginning, choices, help), Value::from(value)))
    };
    values::backup_values(backup).into_iter().filter_map(of_setting).collect()
}
