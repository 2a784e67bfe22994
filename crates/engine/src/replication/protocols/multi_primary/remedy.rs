//! The settings that *why* tries as remedies.

use super::settings::{Resolution, Settings};
use crate::replication::{Price, SaferSetting, SiteTopology};

/// A setting that may save a write, or keep the sites the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant is named after its setting")]
pub enum SettingRemedy {
    CausalDelivery,
    DuplicateDetection,
    Siblings,
    AllToAll,
}

impl Settings {
    pub(super) fn safer(self) -> Vec<SettingRemedy> {
        let all = [
            (!self.causal_delivery, SettingRemedy::CausalDelivery),
            (!self.duplicate_detection, SettingRemedy::DuplicateDetection),
            (self.resolution == Resolution::LastWriterWins, SettingRemedy::Siblings),
            (self.topology != SiteTopology::AllToAll, SettingRemedy::AllToAll),
        ];
        all.into_iter().filter_map(|(is_open, remedy)| is_open.then_some(remedy)).collect()
    }
}

impl SettingRemedy {
    /// Its setting, its cost and its description.
    const fn words(self) -> [&'static str; 3] {
        match self {
            Self::CausalDelivery => {
                ["causal_delivery", "a wait for updates that arrive early", "apply updates in causal order"]
            }
            Self::DuplicateDetection => {
                ["duplicate_detection", "a record of the updates that each site has", "ignore duplicate updates"]
            }
            Self::Siblings => {
                ["resolution", "siblings that clients have to merge", "keep concurrent writes as siblings"]
            }
            Self::AllToAll => ["topology", "a link between every two sites", "connect every site to every other one"],
        }
    }
}

impl SaferSetting<Settings> for SettingRemedy {
    fn apply(self, settings: &mut Settings) {
        match self {
            Self::CausalDelivery => settings.causal_delivery = true,
            Self::DuplicateDetection => settings.duplicate_detection = true,
            Self::Siblings => settings.resolution = Resolution::Siblings,
            Self::AllToAll => settings.topology = SiteTopology::AllToAll,
        }
    }

    fn name(self) -> &'static str {
        self.words()[0]
    }

    fn price(self) -> Price {
        if self == Self::AllToAll { Price::Load } else { Price::NextToNothing }
    }

    fn cost(self) -> &'static str {
        self.words()[1]
    }

    fn describe(self) -> String {
        self.words()[2].to_owned()
    }
}
