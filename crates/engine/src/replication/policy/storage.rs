//! When disks are synced, and where writes wait until then.

use serde::de::{Deserializer, Error};
use serde::{Deserialize, Serialize};

use crate::notation::{Period, Value, words};
use crate::sim::Span;

/// When a server syncs its disk. Unless that is always, a write counts as on disk as soon as it is written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum SyncPolicy {
    /// For each write.
    #[default]
    Always,
    /// This long after the oldest unsynced write.
    Every(Span),
    /// Never.
    Never,
}

/// Where a write waits until it is synced.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum UnsyncedIn {
    /// In the operating system's page cache, which survives a crash of the process.
    #[default]
    PageCache,
    /// In the memory of the process.
    Process,
}

words!(
    /// Where a write waits until it is synced.
    UnsyncedInWord(UnsyncedIn):
    "page cache" => UnsyncedIn::PageCache,
    "process" => UnsyncedIn::Process,
);

impl From<UnsyncedIn> for Value {
    fn from(place: UnsyncedIn) -> Self {
        Self::Word(UnsyncedInWord::word_of(place))
    }
}

impl From<SyncPolicy> for Value {
    fn from(sync: SyncPolicy) -> Self {
        match sync {
            SyncPolicy::Always => Self::Word("always"),
            SyncPolicy::Every(interval) => Self::Time(interval),
            SyncPolicy::Never => Self::Never,
        }
    }
}

/// "always", "never" or an interval.
#[derive(Clone, Copy, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Sync"))]
pub(super) struct SyncForm(#[cfg_attr(feature = "schema", schemars(with = "String"))] SyncPolicy);

impl From<SyncForm> for SyncPolicy {
    fn from(form: SyncForm) -> Self {
        form.0
    }
}

impl<'de> Deserialize<'de> for SyncForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        let interval = || Period::deserialize(serde::de::value::StrDeserializer::<D::Error>::new(&text));
        let expected = |_| D::Error::custom("expected \"always\", \"never\" or a time from 1 ms to a day");
        Ok(Self(match text.as_str() {
            "always" => SyncPolicy::Always,
            "never" => SyncPolicy::Never,
            _ => SyncPolicy::Every(interval().map_err(expected)?.0),
        }))
    }
}
