//! Clusters that are about services.

use replicarium_engine::world::View;

/// Whether the cluster runs services and stores no file.
#[must_use]
pub fn is_service(view: &View) -> bool {
    !view.services.is_empty() && view.ledger.rows.is_empty()
}
