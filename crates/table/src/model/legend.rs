//! The protocol's rule that a reader needs to understand the table.

use replicarium_engine::replication::{Description, Property, Quorums};

use crate::grid::Grid;

pub(super) fn legend(grid: &Grid, protocol: Description) -> Option<String> {
    if let Some(needed) = protocol.shards_needed() {
        return Some(format!(
            "A file is cut into data shards, plus parity. Any {needed} of its shards can rebuild it."
        ));
    }
    if protocol.has(Property::AnswersLocally) {
        let has_siblings = grid.files().flat_map(|row| &row.cells).any(|cell| cell.label.is_some());
        let rule = "Siblings come from writes that overlapped. Neither saw the other, so both are kept.";
        return if has_siblings { Some(rule.to_owned()) } else { None };
    }
    if let Some(Quorums { read, write, .. }) = protocol.quorums()
        && !protocol.has_leader()
    {
        return Some(format!("A write needs W = {write} of a file's servers, and a read needs R = {read}."));
    }
    let has_own_groups = grid.files().filter(|row| row.wanted.is_some()).count() > 1;
    if protocol.has_elections() && has_own_groups {
        return Some("Each file has its own log, and elects its own leader.".to_owned());
    }
    grid.has_several_primaries().then(|| format!("Each file has its own {}.", grid.roles.leader))
}
