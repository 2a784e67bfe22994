//! What other layers know of a protocol in which every server accepts writes by itself.

use serde::{Deserialize, Serialize};

use crate::sim::ServerId;

/// A group whose servers each accept writes, and exchange them in the background.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sites {
    /// Which site sends updates to which.
    pub topology: SiteTopology,
    /// What every file is, if concurrent changes are merged.
    pub data_type: Option<DataType>,
}

impl Sites {
    /// Sites with this topology. With a data type, they merge concurrent changes.
    #[must_use]
    pub const fn new(topology: SiteTopology, data_type: Option<DataType>) -> Self {
        Self { topology, data_type }
    }
}

/// Which site sends updates to which.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SiteTopology {
    /// Each site sends to every other one.
    AllToAll,
    /// The first site exchanges updates with each of the others.
    Star,
    /// Each site sends to the next one, and the last to the first.
    Ring,
}

impl SiteTopology {
    /// Whether one member sends updates to another.
    #[must_use]
    pub fn sends(self, members: &[ServerId], from: ServerId, to: ServerId) -> bool {
        from != to
            && match self {
                Self::AllToAll => true,
                Self::Star => members.first().is_some_and(|hub| [from, to].contains(hub)),
                Self::Ring => {
                    let place = members.iter().position(|member| *member == from);
                    place.is_some_and(|place| members[(place + 1) % members.len()] == to)
                }
            }
    }
}

/// A kind of value whose concurrent changes can be merged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataType {
    /// A whole number.
    Counter,
    /// A set of lines.
    Set,
    /// A sequence of characters.
    Text,
}

impl DataType {
    /// Its name, without an article.
    #[must_use]
    pub const fn noun(self) -> &'static str {
        match self {
            Self::Counter => "counter",
            Self::Set => "set",
            Self::Text => "text",
        }
    }
}
