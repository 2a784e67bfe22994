//! The traits for a protocol's settings, for changing them at run time, and for suggesting safer ones.

use core::convert::Infallible;
use core::fmt::Debug;
use core::marker::PhantomData;
use core::ops::RangeInclusive;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::offered::Offered;
use crate::notation::{PERIOD_MIN, Table, WAIT_LIMIT, exact};
use crate::sim::Span;

/// The largest number that a setting may have.
const NUMBER_LIMIT: usize = 1_000_000;
/// The range of durations that a setting may have.
pub(super) const SPANS: RangeInclusive<Span> = PERIOD_MIN..=WAIT_LIMIT;

/// The settings of a protocol, which apply to all of its groups.
pub trait Settings: Table + Copy + Debug + Default + PartialEq + Eq + Serialize + DeserializeOwned {
    /// A new value for one of the settings that can change while a cluster runs.
    type Change: Rule<Self>;

    /// A safer value for one of the settings.
    type Remedy: SaferSetting<Self>;

    /// How an editor presents them.
    const OFFERED: &'static [Offered] = &[];

    /// The names of the few that define a design, which a figure lets people change.
    const KEY_SETTINGS: &'static [&'static str] = &[];

    /// The name of a setting that can't work in a cluster of `servers` servers, and why. `copies` is the number that a
    /// file asks for, if it does.
    fn conflict(&self, _copies: Option<usize>, _servers: usize) -> Option<(&'static str, String)> {
        None
    }

    /// The change that gives the named setting its value here, or `None` if it can't change in a running cluster.
    fn change(&self, name: &str) -> Option<Self::Change>;

    /// Combines the two, taking the weaker value of each setting.
    #[must_use]
    fn weaker(self, other: Self) -> Self;

    /// The safer settings for a cluster of `server_count` servers, cheapest first.
    fn remedies(self, server_count: usize) -> Vec<Self::Remedy>;
}

/// A new value for one setting.
///
/// A change takes effect on all machines at the same moment. A setting can be changed this way only if that invalidates
/// nothing agreed under the old value.
pub trait Rule<Settings>: Copy + Debug + PartialEq + Eq {
    /// Makes the change.
    fn apply(self, settings: &mut Settings);

    /// Whether the settings already have this value.
    fn holds(self, settings: &Settings) -> bool;

    /// Whether the value is valid: no number is zero or huge, and no time is shorter than a millisecond or longer than
    /// a day.
    fn is_possible(self) -> bool;

    /// Whether the guarantees for writes or reads depend on the setting. If so, changing it voids them for earlier
    /// writes.
    fn changes_promises(self) -> bool;

    /// The name of the rule, as a scenario calls it.
    fn name(self) -> &'static str;

    /// The rule and its new value, as in "acks to 1".
    fn describe(self) -> String;
}

/// The cost of a remedy, cheapest first. The order is a matter of judgement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Price {
    /// It costs next to nothing in each operation.
    NextToNothing,
    /// It costs trust in a machine, or work in the background.
    Trust,
    /// It moves load to other servers.
    Load,
    /// It makes clients wait.
    Waiting,
    /// It refuses client requests while something is broken.
    Refusals,
    /// It takes more disks.
    Disks,
    /// It takes more machines.
    Machines,
}

/// A setting that may save a file.
pub trait SaferSetting<Settings>: Copy + Debug + PartialEq + Eq {
    /// Makes the change.
    fn apply(self, settings: &mut Settings);

    /// The name of the setting, as a scenario calls it.
    fn name(self) -> &'static str;

    /// Its cost category.
    fn price(self) -> Price;

    /// What it costs, in words.
    fn cost(self) -> &'static str;

    /// Its description, as an imperative that starts in lower case.
    fn describe(self) -> String;

    /// Whether the other one is the same, perhaps with another number.
    fn is_like(self, other: Self) -> bool {
        core::mem::discriminant(&self) == core::mem::discriminant(&other)
    }
}

/// The changes of a protocol that has nothing to set: there is no value of this type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NoRule {}

impl Settings for () {
    type Change = NoRule;
    type Remedy = NoRemedy<()>;

    fn change(&self, _: &str) -> Option<NoRule> {
        None
    }

    fn weaker(self, (): ()) {}

    fn remedies(self, _: usize) -> Vec<NoRemedy<()>> {
        Vec::new()
    }
}

impl Rule<()> for NoRule {
    fn apply(self, (): &mut ()) {
        match self {}
    }

    fn holds(self, (): &()) -> bool {
        match self {}
    }

    fn is_possible(self) -> bool {
        match self {}
    }

    fn changes_promises(self) -> bool {
        match self {}
    }

    fn name(self) -> &'static str {
        match self {}
    }

    fn describe(self) -> String {
        match self {}
    }
}

/// The remedies of settings that can be no safer: there is no value of this type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NoRemedy<Settings>(Infallible, PhantomData<Settings>);

impl<Settings: Copy + Debug + PartialEq + Eq> SaferSetting<Settings> for NoRemedy<Settings> {
    fn apply(self, _: &mut Settings) {
        match self.0 {}
    }

    fn name(self) -> &'static str {
        match self.0 {}
    }

    fn price(self) -> Price {
        match self.0 {}
    }

    fn cost(self) -> &'static str {
        match self.0 {}
    }

    fn describe(self) -> String {
        match self.0 {}
    }
}

/// Whether a setting may have this number.
pub(super) fn is_number(number: usize) -> bool {
    (1..=NUMBER_LIMIT).contains(&number)
}

/// Whether a setting may have this timeout or interval.
pub(super) fn is_time(span: Span) -> bool {
    SPANS.contains(&span)
}

/// Formats a duration for display.
pub(super) fn time(span: Span) -> String {
    let micros = span.as_micros();
    let units = [(86_400_000_000, "d"), (3_600_000_000, "h"), (1_000_000, "s")];
    if let Some((size, unit)) = units.into_iter().find(|(size, _)| micros.is_multiple_of(*size) && micros > 0) {
        format!("{} {unit}", micros / size)
    } else if micros.is_multiple_of(1_000) {
        format!("{} ms", micros / 1_000)
    } else {
        format!("{micros} µs")
    }
}

/// A table with one time in it, as in `{ time_out = "2 s" }`.
pub(super) fn timed(name: &str, after: Span) -> String {
    format!("{{ {name} = \"{}\" }}", exact(after))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_formatted_in_the_largest_unit_that_needs_no_fraction() {
        let formatted = [0, 1_500, 250_000, 2_000_000, 10_800_000_000, 864_000_000_000]
            .map(|micros| time(Span::from_micros(micros)));
        assert_eq!(formatted, ["0 ms", "1500 µs", "250 ms", "2 s", "3 h", "10 d"]);
    }
}
