//! The version vectors of the file that was used last.

use replicarium_engine::replication::Property;
use replicarium_engine::sim::{NodeId, ServerId};
use replicarium_engine::world::View;
use replicarium_session::Session;

use crate::contents::short_text;
use crate::words::short_name;

const ROWS_LIMIT: usize = 5;

/// The vectors on a file's first servers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Vectors {
    /// The file's name.
    pub file: String,
    /// Whether its servers have names, which take a line of their own.
    pub has_names: bool,
    /// The sites or clients that have a counter, in order.
    pub writers: Vec<NodeId>,
    /// Each server's values. There are several if they conflict.
    pub rows: Vec<(ServerId, Vec<Tally>)>,
}

/// A value and its vector.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tally {
    /// Its text, or else its version.
    pub label: String,
    counters: Vec<(NodeId, u64)>,
}

impl Tally {
    /// Its counter for a site or a client.
    #[must_use]
    pub fn count(&self, writer: NodeId) -> u64 {
        self.counters.iter().find(|(one, _)| *one == writer).map_or(0, |(_, count)| *count)
    }
}

impl Vectors {
    /// None unless some running server keeps vectors for it.
    pub(super) fn new(session: &Session, view: &View) -> Option<Self> {
        let file = view.operations.last()?.file;
        let has_vectors = view.servers.iter().any(|server| !session.version_vectors(server.id, file).is_empty());
        let described = has_vectors.then(|| session.describe(file))??;
        let mut writers = Vec::new();
        let mut rows = Vec::new();
        let mut add = |writer: NodeId| {
            if let Err(place) = writers.binary_search(&writer) {
                writers.insert(place, writer);
            }
        };
        for holder in described.holders.iter().take(ROWS_LIMIT) {
            if described.protocol.has(Property::ResolvesWrites) && described.holders.len() <= 3 {
                add(holder.server.into());
            }
            let mut values = Vec::new();
            for (copy, counters) in session.version_vectors(holder.server, file) {
                for (writer, _) in &counters {
                    add(*writer);
                }
                let label = copy.content.as_ref().map_or_else(|| Some("deleted".to_owned()), short_text);
                values.push(Tally { label: label.unwrap_or_else(|| copy.version.to_string()), counters });
            }
            rows.push((holder.server, values));
        }
        let has_names = rows.iter().any(|(server, _)| session.names().get(*server).is_some());
        Some(Self { has_names, file: short_name(session.file_name(file)), writers, rows })
    }

    pub(crate) fn row_height(&self) -> f64 {
        if self.has_names { 60.0 } else { 46.0 }
    }

    /// Whether some server has siblings.
    #[must_use]
    pub fn has_conflict(&self) -> bool {
        self.rows.iter().any(|(_, values)| values.len() > 1)
    }
}
