//! The settings of chain replication.

use serde::{Deserialize, Serialize};

use crate::notation::{AtLeastOne, table};
use crate::replication::offered::{About, Choice, Offered, UPDATES};
use crate::replication::settings::{Price, Rule, is_number};
use crate::replication::{ControlPolicy, counted};

/// The rules of all chains of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    /// How many updates may be on their way along the chain at once. At least 1.
    pub in_flight: usize,
    /// Whether every server answers reads with what is acknowledged, as in CRAQ.
    pub apportioned_reads: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Self { in_flight: 16, apportioned_reads: false }
    }
}

table!(Settings {
    /// How many updates may be in flight along a chain at once. The head queues any more. Defaults to 16.
    in_flight: AtLeastOne,
    /// Whether every server in a chain serves reads of acknowledged data, as in CRAQ. While an update is in flight, the
    /// server asks the tail for the version. With false, the default, a client that reads from any server may get an
    /// old version.
    apportioned_reads: bool,
});

/// How the editor presents the settings.
const OFFERED: &[Offered] = &[
    Offered {
        also: &["on their way at once"],
        ..Offered::new(
            "in_flight",
            About::Acknowledging,
            "Updates in flight",
            Choice::Ordered(UPDATES),
            "How many updates may be in flight between the head and the tail. More is faster, but more writes are in \
             doubt if the head dies.",
        )
    },
    Offered {
        brief: "apportioned reads ",
        ..Offered::new(
            "apportioned_reads",
            About::Reads,
            "Apportioned reads",
            Choice::Switch,
            "Every server serves reads of acknowledged data. While an update is in flight, each read costs a \
             round trip to the tail.",
        )
    },
];

impl Settings {
    /// The settings as label and value pairs, for display.
    pub(super) fn rows(self, control: &ControlPolicy) -> Vec<(&'static str, String)> {
        let mut rows = vec![
            ("Protocol", "Chain replication".to_owned()),
            ("Acknowledged after", "the tail has it on disk".to_owned()),
            ("Updates in flight", counted(self.in_flight as u64, "update")),
            ("Failover", control.failover_in_words().to_owned()),
            ("Suspected after", control.suspicion_in_words()),
        ];
        if self.apportioned_reads {
            rows.push(("Reads", "any server, checking the version with the tail".to_owned()));
        }
        rows.extend(control.unusual_rows());
        rows
    }
}

impl crate::replication::Settings for Settings {
    type Change = SettingChange;
    type Remedy = SettingRemedy;

    const OFFERED: &'static [Offered] = OFFERED;

    fn change(&self, name: &str) -> Option<SettingChange> {
        match name {
            "in_flight" => Some(SettingChange::InFlight(self.in_flight)),
            "apportioned_reads" => Some(SettingChange::ApportionedReads(self.apportioned_reads)),
            _ => None,
        }
    }

    fn weaker(self, other: Self) -> Self {
        Self { apportioned_reads: self.apportioned_reads && other.apportioned_reads, ..self }
    }

    fn remedies(self, _: usize) -> Vec<SettingRemedy> {
        if self.apportioned_reads { Vec::new() } else { vec![SettingRemedy::ApportionedReads] }
    }
}

/// One of the settings as it is to be from now on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SettingChange {
    /// How many updates may be on their way at once.
    InFlight(usize),
    /// Whether every server answers reads with what is acknowledged.
    ApportionedReads(bool),
}

impl Rule<Settings> for SettingChange {
    fn apply(self, settings: &mut Settings) {
        match self {
            Self::InFlight(count) => settings.in_flight = count,
            Self::ApportionedReads(is_on) => settings.apportioned_reads = is_on,
        }
    }

    fn holds(self, settings: &Settings) -> bool {
        match self {
            Self::InFlight(count) => settings.in_flight == count,
            Self::ApportionedReads(is_on) => settings.apportioned_reads == is_on,
        }
    }

    fn is_possible(self) -> bool {
        match self {
            Self::InFlight(count) => is_number(count),
            Self::ApportionedReads(_) => true,
        }
    }

    fn changes_promises(self) -> bool {
        false
    }

    fn name(self) -> &'static str {
        match self {
            Self::InFlight(_) => "in_flight",
            Self::ApportionedReads(_) => "apportioned_reads",
        }
    }

    fn describe(self) -> String {
        match self {
            Self::InFlight(count) => format!("the chain's limit on updates in flight to {count}"),
            Self::ApportionedReads(is_on) => format!("apportioned reads to {}", if is_on { "on" } else { "off" }),
        }
    }
}

/// A setting that may prevent a stale read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingRemedy {
    /// Every server asks the tail for the version while an update is in flight.
    ApportionedReads,
}

impl crate::replication::SaferSetting<Settings> for SettingRemedy {
    fn apply(self, settings: &mut Settings) {
        let Self::ApportionedReads = self;
        settings.apportioned_reads = true;
    }

    fn name(self) -> &'static str {
        "apportioned_reads"
    }

    fn price(self) -> Price {
        Price::Waiting
    }

    fn cost(self) -> &'static str {
        "a round trip to the tail for each read of a file that is being written"
    }

    fn describe(self) -> String {
        "have every server check the version with the tail while an update is in flight".to_owned()
    }
}
