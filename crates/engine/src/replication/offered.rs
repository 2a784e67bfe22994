//! Descriptions of a protocol's settings. They are plain data, so that any editor can show any protocol.

use crate::notation::{Value, span};

/// Values, each as a scenario writes it and with its label.
pub type Values = &'static [(&'static str, &'static str)];

/// Which values are offered, and how they relate to each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Choice {
    /// Off or on.
    Switch,
    /// A few values, shown side by side.
    Few(Values),
    /// Values in increasing order.
    Ordered(Values),
    /// An unordered list of values.
    Listed(Values),
}

/// The two values of a switch.
pub const SWITCH: Values = &[("false", "off"), ("true", "on")];

impl Choice {
    /// The values.
    #[must_use]
    pub const fn values(self) -> Values {
        match self {
            Self::Switch => SWITCH,
            Self::Few(values) | Self::Ordered(values) | Self::Listed(values) => values,
        }
    }
}

/// The topic of a setting, by which an editor groups it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum About {
    /// What an acknowledgement requires.
    Acknowledging,
    /// Who leads after a failure.
    Failover,
    /// What happens while too few servers answer.
    Shortage,
    /// What readers see.
    Reads,
    /// How copies are kept and recreated.
    Copies,
    /// What a disk does.
    Disks,
}

/// A setting as an editor offers it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Offered {
    /// Its name, as a scenario calls it.
    pub name: &'static str,
    /// What it is about.
    pub about: About,
    /// Its display name.
    pub label: &'static str,
    /// Other names that refer to it.
    pub also: &'static [&'static str],
    /// The values to choose from.
    pub choice: Choice,
    /// A prefix for the value, where the context doesn't name the setting.
    pub brief: &'static str,
    /// Its trade-off, in a sentence or two.
    pub says: &'static str,
}

impl Offered {
    /// A setting whose value needs no prefix.
    #[must_use]
    pub const fn new(
        name: &'static str,
        about: About,
        label: &'static str,
        choice: Choice,
        says: &'static str,
    ) -> Self {
        Self { name, about, label, also: &[], choice, brief: "", says }
    }

    /// Sets the words that are shown before its value.
    #[must_use]
    pub const fn with_brief(self, brief: &'static str) -> Self {
        Self { brief, ..self }
    }

    /// The first value that differs from `now`, as a scenario writes it and with its label.
    #[must_use]
    pub fn another(&self, now: &Value) -> Option<(&'static str, &'static str)> {
        // A scenario may leave out quotation marks, and write a time in other units.
        let is_other = |value: &str| match now {
            Value::Time(time) => span(value.trim_matches('"')) != Some(*time),
            now => now.to_string().trim_matches('"') != value.trim_matches('"'),
        };
        self.choice.values().iter().copied().find(|(value, _)| is_other(value))
    }
}

/// Times, from short to long.
pub const TIMES: Values = &[
    ("20 ms", "20 ms"),
    ("50 ms", "50 ms"),
    ("100 ms", "100 ms"),
    ("160 ms", "160 ms"),
    ("300 ms", "300 ms"),
    ("500 ms", "500 ms"),
    ("1 s", "1 s"),
    ("2 s", "2 s"),
    ("5 s", "5 s"),
    ("10 s", "10 s"),
];

/// Short durations of an operation.
pub const SHORT_TIMES: Values = &[
    ("0 s", "no time"),
    ("1 ms", "1 ms"),
    ("5 ms", "5 ms"),
    ("20 ms", "20 ms"),
    ("50 ms", "50 ms"),
    ("100 ms", "100 ms"),
    ("300 ms", "300 ms"),
];

/// Numbers of updates.
pub const UPDATES: Values = &[
    ("1", "1 update"),
    ("2", "2 updates"),
    ("4", "4 updates"),
    ("8", "8 updates"),
    ("16", "16 updates"),
    ("32", "32 updates"),
    ("64", "64 updates"),
];

/// Plain numbers.
pub const COUNTS: Values =
    &[("1", "1"), ("2", "2"), ("3", "3"), ("4", "4"), ("5", "5"), ("8", "8"), ("16", "16"), ("32", "32"), ("64", "64")];
