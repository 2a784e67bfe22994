//! What multi-primary replication guarantees under its settings.

use super::offered::OFFERED;
use super::remedy::SettingRemedy;
use super::settings::{Resolution, ResolutionWord, SettingChange, Settings, TopologyWord};
use crate::replication::offered::Offered;
use crate::replication::{AckTerms, ControlPolicy, Keeps, Promises, ReadsAnywhere, ReadsForward};

impl Settings {
    /// Whole values can be applied twice and in any order. The deltas of a CRDT can't.
    pub(super) fn converges(&self) -> bool {
        self.resolution.data_type().is_none() || (self.causal_delivery && self.duplicate_detection)
    }

    pub(super) fn promises(&self, control: &ControlPolicy) -> Promises {
        Promises {
            keeps: if self.resolution == Resolution::LastWriterWins { Keeps::Nothing } else { Keeps::Crashes },
            reads: ReadsForward::Never,
            reads_anywhere: if self.converges() { ReadsAnywhere::Convergent } else { ReadsAnywhere::MayDiverge },
            corrupt_unserved: control.checksums,
            acks: AckTerms::quorum(1),
        }
    }

    pub(super) fn rows(&self, control: &ControlPolicy) -> Vec<(&'static str, String)> {
        let switch = |is_on| if is_on { "on" } else { "off" }.to_owned();
        let mut rows = vec![
            ("Protocol", "Multi-primary".to_owned()),
            ("Concurrent writes", ResolutionWord::word_of(self.resolution).to_owned()),
            ("Topology", TopologyWord::word_of(self.topology).to_owned()),
            ("Causal delivery", switch(self.causal_delivery)),
            ("Duplicate detection", switch(self.duplicate_detection)),
        ];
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
        (name == "topology").then_some(SettingChange::Topology(self.topology))
    }

    fn weaker(self, _: Self) -> Self {
        self
    }

    fn remedies(self, _: usize) -> Vec<SettingRemedy> {
        self.safer()
    }
}
