//! What Raft guarantees under its settings, and which settings would guarantee more.

use super::offered::OFFERED;
use super::remedy::{SAFETY_RULES, SettingRemedy};
use super::settings::{ReadMode, ReadModeWord, SettingChange, Settings};
use crate::replication::offered::Offered;
use crate::replication::settings::time;
use crate::replication::{ControlPolicy, Keeps, Promises, ReadsForward};

impl Settings {
    pub(super) fn promises(&self, control: &ControlPolicy) -> Promises {
        let is_safe =
            control.commit_before_change && SAFETY_RULES.iter().all(|rule| !rule.protects_log() || rule.holds(self));
        let reads = match self.read_mode {
            _ if !is_safe || !self.deduplicate_requests => ReadsForward::Never,
            ReadMode::ReadIndex => ReadsForward::Confirmed,
            ReadMode::Lease => ReadsForward::UnderLease,
            ReadMode::Local => ReadsForward::WhileOnePrimary,
        };
        let keeps = if is_safe { Keeps::Majority } else { Keeps::Nothing };
        Promises { keeps, reads, corrupt_unserved: control.checksums, ..Promises::NONE }
    }

    pub(super) fn rows(&self, control: &ControlPolicy) -> Vec<(&'static str, String)> {
        let switch = |is_on: bool| if is_on { "on" } else { "off" }.to_owned();
        let mut rows = vec![
            ("Protocol", "Raft".to_owned()),
            ("Acknowledged after", "a majority has it on disk".to_owned()),
            ("Election timeout", format!("{} to {}", time(self.election_timeout_min), time(self.longest_timeout()))),
            ("Pre-vote", switch(self.pre_vote)),
            ("Check quorum", switch(self.check_quorum)),
            ("Reads", ReadModeWord::word_of(self.read_mode).to_owned()),
        ];
        rows.extend(SAFETY_RULES.iter().filter(|rule| !rule.holds(self)).map(|rule| (rule.label(), switch(false))));
        rows.extend((!control.commit_before_change).then(|| ("Commit before change", switch(false))));
        rows.extend(control.disk_timeout.map(|timeout| ("Disk timeout", time(timeout))));
        // These two are rules of the coordinator.
        rows.extend(ControlPolicy { read_lease: None, unclean_election: false, ..*control }.unusual_rows());
        rows
    }
}

impl crate::replication::Settings for Settings {
    type Change = SettingChange;
    type Remedy = SettingRemedy;

    const OFFERED: &'static [Offered] = OFFERED;

    fn change(&self, name: &str) -> Option<SettingChange> {
        match name {
            "pre_vote" => Some(SettingChange::PreVote(self.pre_vote)),
            "check_quorum" => Some(SettingChange::CheckQuorum(self.check_quorum)),
            _ => None,
        }
    }

    /// No setting that a guarantee depends on can change during a run.
    fn weaker(self, _: Self) -> Self {
        self
    }

    fn remedies(self, _: usize) -> Vec<SettingRemedy> {
        SAFETY_RULES.into_iter().chain([SettingRemedy::ReadIndex]).filter(|remedy| !remedy.holds(&self)).collect()
    }
}
