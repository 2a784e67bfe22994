//! What leaderless quorums guarantee under their settings, and which settings can't work.

use super::offered::OFFERED;
use super::remedy::SettingRemedy;
use super::settings::{Conflicts, ConflictsWord, SettingChange, Settings};
use crate::replication::offered::Offered;
use crate::replication::settings::time;
use crate::replication::{
    AckTerms, ControlPolicy, Keeps, OperationOptions, Promises, QuorumSize, ReadsAnywhere, ReadsForward, counted,
};

pub(super) fn check_options(options: OperationOptions, replicas: usize) -> Result<(), String> {
    if options.acks.is_some() || options.ack_when.is_some() {
        return Err("leaderless quorums have no acks or ack_when; use write_quorum".to_owned());
    }
    for (name, letter, size) in [("write_quorum", 'W', options.write_quorum), ("read_quorum", 'R', options.read_quorum)]
    {
        if let Some(QuorumSize::Count(count)) = size
            && !(1..=replicas).contains(&count)
        {
            return Err(format!("{letter} = {count} is not between 1 and N = {replicas}; change {name}"));
        }
    }
    Ok(())
}

impl Settings {
    /// Without a blocking read repair, nothing is promised about the order of reads. A read can return a write that has
    /// reached one replica, and the next read can miss it, whatever R and W are.
    pub(super) fn promises(&self, control: &ControlPolicy) -> Promises {
        let keeps = match self.write_quorum {
            _ if self.conflicts == Conflicts::LastWriterWins || self.tombstone_lifetime.is_some() => Keeps::Nothing,
            // A write may have reached only fallback servers.
            _ if self.sloppy && control.hint_lifetime.is_some() => Keeps::Nothing,
            // Without checksums, one corrupt copy of a newer version can replace every good copy of an older one.
            copies if copies > 1 && control.checksums => Keeps::LostDisks(copies - 1),
            _ => Keeps::Crashes,
        };
        // Anti-entropy runs among the replicas, so only a handoff brings them a write that a fallback server took.
        let converges = self.anti_entropy_every.is_some() && (!self.sloppy || self.handoff_every.is_some());
        let is_repaired = control.blocking_read_repair && !self.sloppy && self.tombstone_lifetime.is_none();
        Promises {
            keeps,
            reads: if is_repaired { ReadsForward::AfterRepair } else { ReadsForward::Never },
            reads_anywhere: if converges { ReadsAnywhere::Unpromised } else { ReadsAnywhere::MayStayStale },
            corrupt_unserved: control.checksums,
            acks: AckTerms::quorum(self.write_quorum),
        }
    }

    pub(super) fn rows(&self, control: &ControlPolicy) -> Vec<(&'static str, String)> {
        let Self { replication_factor, write_quorum, read_quorum, .. } = self;
        let every =
            |period: Option<_>| period.map_or_else(|| "off".to_owned(), |period| format!("every {}", time(period)));
        let read_repair = match (control.blocking_read_repair, self.read_repair) {
            (true, _) => "before the answer",
            (false, true) => "on",
            (false, false) => "off",
        };
        let mut rows = vec![
            ("Protocol", "Leaderless quorums".to_owned()),
            (
                "Quorums",
                format!(
                    "N = {replication_factor}, W = {write_quorum}, R = {read_quorum}{}",
                    if self.sloppy { ", sloppy" } else { "" }
                ),
            ),
            ("Concurrent writes", ConflictsWord::word_of(self.conflicts).to_owned()),
            ("Read repair", read_repair.to_owned()),
            ("Hinted handoff", every(self.handoff_every)),
            ("Anti-entropy", every(self.anti_entropy_every)),
        ];
        rows.extend(self.tombstone_lifetime.map(|lifetime| ("Tombstones", format!("expire after {}", time(lifetime)))));
        rows.extend(control.hint_lifetime.map(|lifetime| ("Hints", format!("expire after {}", time(lifetime)))));
        // These two are rules of the coordinator.
        rows.extend(ControlPolicy { read_lease: None, unclean_election: false, ..*control }.unusual_rows());
        rows
    }
}

impl crate::replication::Settings for Settings {
    type Change = SettingChange;
    type Remedy = SettingRemedy;

    const OFFERED: &'static [Offered] = OFFERED;
    const KEY_SETTINGS: &'static [&'static str] = &["replication_factor", "write_quorum", "read_quorum"];

    fn conflict(&self, copies: Option<usize>, servers: usize) -> Option<(&'static str, String)> {
        let replicas = copies.unwrap_or(self.replication_factor);
        let raised = if copies.is_some() { "the file's copies" } else { "replication_factor" };
        let quorums = [("write_quorum", 'W', self.write_quorum), ("read_quorum", 'R', self.read_quorum)];
        if let Some((name, letter, count)) = quorums.into_iter().find(|(.., count)| *count > replicas) {
            return Some((name, format!("{letter} = {count} is above N = {replicas}; lower {name} or raise {raised}")));
        }
        (replicas > servers).then(|| {
            let has = counted(servers as u64, "server");
            (
                "replication_factor",
                format!("N = {replicas} replicas don't fit on {has}; use more servers or lower {raised}"),
            )
        })
    }

    fn change(&self, name: &str) -> Option<SettingChange> {
        match name {
            "write_quorum" => Some(SettingChange::WriteQuorum(self.write_quorum)),
            "read_quorum" => Some(SettingChange::ReadQuorum(self.read_quorum)),
            "read_repair" => Some(SettingChange::ReadRepair(self.read_repair)),
            _ => None,
        }
    }

    fn weaker(self, other: Self) -> Self {
        Self {
            write_quorum: self.write_quorum.min(other.write_quorum),
            read_quorum: self.read_quorum.min(other.read_quorum),
            read_repair: self.read_repair && other.read_repair,
            ..self
        }
    }

    fn remedies(self, server_count: usize) -> Vec<SettingRemedy> {
        self.safer(server_count)
    }
}
