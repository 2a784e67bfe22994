//! The lines of `patronictl` that come before PostgreSQL's status.

use super::report_stalled;
use crate::files::fault_kind::FaultKind;
use crate::files::file::Priority;
use crate::files::forms::Extract;
use crate::files::patroni::DYNAMIC_FILE;
use crate::files::syntax::listing::{self, Line, Row};
use crate::setting::{Source, Support};
use crate::system::System;

pub(super) const COMMAND: &str = "{ patronictl show-config && patronictl list -f yaml; } | grep -E \
    '^(ttl|loop_wait|retry_timeout|pause|failsafe_mode|synchronous_.*|.*_start_timeout):|use_pg_rewind:|Role:|no(failover|sync): true|_priority: 0'";

pub(super) struct Patroni<'t> {
    pub members: usize,
    rows: Vec<Row<'t>>,
}

impl<'t> Patroni<'t> {
    /// None if the lines list no member.
    pub fn parse(lines: &[Line<'t>]) -> Option<Self> {
        let members = lines.iter().filter(|line| line.text.starts_with("Role:")).count();
        let rows = lines.iter().filter_map(|line| line.row(": ")).collect();
        (members > 0).then_some(Self { members, rows })
    }

    fn get(&self, key: &str) -> Option<Row<'t>> {
        listing::find(&self.rows, key)
    }

    fn is_on(&self, key: &str) -> bool {
        let Some(row) = self.get(key) else { return false };
        !matches!(&*row.value.trim_matches('\'').to_ascii_lowercase(), "false" | "off" | "no" | "0" | "null")
    }

    pub fn chooses_standbys(&self) -> bool {
        self.is_on("synchronous_mode")
    }

    /// Takes the number of streaming standbys, and how many of them are synchronous.
    pub fn read(&self, standbys: usize, synchronous: usize, extract: &mut Extract) {
        let mut has_fallen_back = false;
        if self.chooses_standbys() && synchronous == 0 {
            if self.is_on("synchronous_mode_strict") {
                report_stalled(
                    FaultKind::HangingCommits,
                    1,
                    "Commits hang now, because strict mode has no synchronous standby",
                    extract,
                );
            } else {
                extract.difference(
                    "`synchronous_mode` is on, but no standby is synchronous now, so commits wait for none.",
                );
                has_fallen_back = standbys > 0;
            }
        }
        self.write_settings(has_fallen_back, extract);
        let tags = ["nofailover", "nosync", "failover_priority", "sync_priority"];
        if let Some(tag) = tags.into_iter().find_map(|key| self.get(key)) {
            extract.gap(
                tag.line,
                "A member with this tag can't take over or be synchronous, which is not simulated.",
                None,
            );
        }
    }

    fn write_settings(&self, has_fallen_back: bool, extract: &mut Extract) {
        let mut write =
            |line, key: &str, value: &str| extract.push(DYNAMIC_FILE, Priority::Live, line, &format!("{key}: {value}"));
        for setting in System::Patroni.settings() {
            let key = setting.name;
            if setting.source != Source::Patroni || setting.support == Support::Ignored || key == "use_pg_rewind" {
                continue;
            }
            let default = Row { line: 1, key, value: setting.default };
            let row = setting.names().find_map(|name| self.get(name)).unwrap_or(default);
            write(row.line, key, if has_fallen_back && key == "synchronous_mode" { "off" } else { row.value });
        }
        for row in ["pause", "failsafe_mode"].into_iter().filter_map(|key| self.get(key)) {
            write(row.line, row.key, row.value);
        }
        if let Some(row) = self.get("use_pg_rewind") {
            write(row.line, "postgresql", &format!("{{use_pg_rewind: {}}}", row.value));
        }
    }
}
