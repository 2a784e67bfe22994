//! Which of the general settings matter to a cluster's protocols.

use replicarium_engine::replication::Description;
use replicarium_engine::world::WorldSettings;

/// Whether a setting has any effect with the protocols in use.
pub(crate) fn applies(key: &str, settings: &WorldSettings) -> bool {
    let policy = &settings.policy;
    let mut protocols = settings.protocols.values().chain([&policy.files]).map(|protocol| protocol.description(policy));
    match key {
        "policy.failover"
        | "policy.detector"
        | "policy.unclean_election"
        | "policy.read_lease"
        | "cluster.coordinators"
        | "chaos.coordinator_crash" => settings.needs_coordinator(),
        "policy.commit_before_change" | "policy.disk_timeout" => protocols.any(Description::has_elections),
        "policy.blocking_read_repair" | "policy.hint_lifetime" => protocols.any(Description::compares_copies),
        "policy.heartbeat_every" => settings.needs_coordinator() || protocols.any(Description::has_leader),
        "policy.repair_after" | "policy.repairs_at_once" => {
            settings.needs_coordinator() || protocols.any(Description::splits_files)
        }
        // With erasure coding, the shard counts determine how many servers store a file.
        _ if key.ends_with("].copies") => protocols.any(|one| !one.splits_files()),
        _ => true,
    }
}
