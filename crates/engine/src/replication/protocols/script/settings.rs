//! The user's code, as the one setting of this protocol.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};

use super::json::literal;
use crate::notation::{Value, table};
use crate::replication::{NoRemedy, Rule, counted};

/// The maximum size of the code.
pub const SOURCE_LIMIT_BYTES: usize = 32_000;
/// The most characters of a message's type that are shown.
const LABEL_CHARACTERS: usize = 20;
/// How many different types of message get a label.
const LABELS_LIMIT: usize = 10_000;

/// Settings are copied freely, so each different source is kept until the process ends.
static SOURCES: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
static LABELS: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());

fn interned(all: &Mutex<BTreeSet<&'static str>>, text: &str, limit: usize) -> Option<&'static str> {
    let mut all = all.lock().unwrap_or_else(PoisonError::into_inner);
    if !all.contains(text) && all.len() < limit {
        all.insert(Box::leak(text.into()));
    }
    all.get(text).copied()
}

pub(super) fn label(name: &str) -> &'static str {
    interned(&LABELS, &name.chars().take(LABEL_CHARACTERS).collect::<String>(), LABELS_LIMIT).unwrap_or("message")
}

/// The text of a protocol in JavaScript.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Source(&'static str);

impl Source {
    /// The code.
    #[must_use]
    pub const fn text(self) -> &'static str {
        self.0
    }

    pub(super) fn length(self) -> String {
        counted(self.0.lines().count() as u64, "line")
    }
}

impl<'de> Deserialize<'de> for Source {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        if text.len() > SOURCE_LIMIT_BYTES {
            let size = text.len();
            return Err(D::Error::custom(format!("expected at most {SOURCE_LIMIT_BYTES} bytes of code, not {size}")));
        }
        Ok(Self(interned(&SOURCES, &text, usize::MAX).unwrap_or_default()))
    }
}

impl From<Source> for Value {
    fn from(source: Source) -> Self {
        // TOML escapes one more character than JSON.
        Self::Table { text: literal(source.0).replace('\u{7f}', "\\u007f"), label: source.length() }
    }
}

/// The settings of a protocol in JavaScript.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    /// The code.
    pub source: Source,
}

table!(Settings {
    /// The handlers, in JavaScript: onStart, onRequest, onMessage, onTimer and onSynced.
    source: Source,
});

/// The code can't change during a run: there is no value of this type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NoChange {}

// A second `Rule` for the released `NoRule` would make calls of its methods ambiguous.
impl Rule<Settings> for NoChange {
    fn apply(self, _: &mut Settings) {
        match self {}
    }

    fn holds(self, _: &Settings) -> bool {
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

impl crate::replication::Settings for Settings {
    type Change = NoChange;
    type Remedy = NoRemedy<Self>;

    fn change(&self, _: &str) -> Option<NoChange> {
        None
    }

    fn weaker(self, _: Self) -> Self {
        self
    }

    fn remedies(self, _: usize) -> Vec<NoRemedy<Self>> {
        Vec::new()
    }
}
