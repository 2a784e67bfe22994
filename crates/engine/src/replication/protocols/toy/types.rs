//! The toy's message, fact and setting.

use serde::{Deserialize, Serialize};

use crate::notation::{Period, table};
use crate::replication::settings::{Rule, Settings, is_time, time};
use crate::replication::{Cargo, Describe, FileNames, Importance, MessageKind, NoRemedy, Payload, Topic, counted};
use crate::sim::{GroupId, ServerId, Span};

/// How many calls the sender has answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tally(pub u64);

impl Payload for Tally {
    fn size_bytes(&self) -> u64 {
        8
    }

    fn cargo(&self) -> Cargo {
        Cargo::plain(MessageKind::Control)
    }

    fn brings_data(&self) -> bool {
        false
    }
}

/// An instance has heard how many calls another has answered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fact {
    pub by: ServerId,
    pub count: u64,
}

impl Describe for Fact {
    fn sentence(&self, server: ServerId, _: GroupId, _: FileNames<'_, '_>) -> String {
        format!("{server} hears that {} has answered {}.", self.by, counted(self.count, "call"))
    }

    fn label(&self) -> String {
        format!("hears of {}", counted(self.count, "call"))
    }

    fn importance(&self) -> Importance {
        Importance::Routine
    }

    fn topic(&self) -> Topic {
        Topic::Traffic
    }
}

/// How often an instance reports to the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToySettings {
    pub toy_tells_every: Span,
}

impl Default for ToySettings {
    fn default() -> Self {
        Self { toy_tells_every: Span::from_millis(100) }
    }
}

table!(ToySettings {
    /// How often an instance of the toy tells the others how many calls it has answered.
    toy_tells_every: Period,
});

impl Settings for ToySettings {
    type Change = IntervalChange;
    type Remedy = NoRemedy<Self>;

    fn change(&self, name: &str) -> Option<IntervalChange> {
        (name == "toy_tells_every").then_some(IntervalChange(self.toy_tells_every))
    }

    fn weaker(self, _: Self) -> Self {
        self
    }

    fn remedies(self, _: usize) -> Vec<NoRemedy<Self>> {
        Vec::new()
    }
}

/// A new reporting interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IntervalChange(pub Span);

impl Rule<ToySettings> for IntervalChange {
    fn apply(self, settings: &mut ToySettings) {
        settings.toy_tells_every = self.0;
    }

    fn holds(self, settings: &ToySettings) -> bool {
        settings.toy_tells_every == self.0
    }

    fn is_possible(self) -> bool {
        is_time(self.0)
    }

    fn changes_promises(self) -> bool {
        false
    }

    fn name(self) -> &'static str {
        "toy_tells_every"
    }

    fn describe(self) -> String {
        format!("how often the toy tells to {}", time(self.0))
    }
}
