//! The names that a scenario gives to its servers, zones and clients.

use replicarium_engine::notation::{Named, Names};
use serde::Serialize;

use super::node_name;

/// The name of a server, a zone or a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
pub struct NameReport {
    /// Its ID, as the other fields write it: `S1`, `Zone A` or `client 1`.
    pub id: String,
    /// Its name, as the sentences write it.
    pub name: String,
}

impl NameReport {
    /// All names: first of the zones, then of the servers, then of the clients.
    #[must_use]
    pub fn all(names: &Names) -> Vec<Self> {
        let id = |id: Named| if let Named::Node(node) = id { node_name(node) } else { id.to_string() };
        names.iter().map(|(named, name)| Self { id: id(named), name: name.to_owned() }).collect()
    }
}
