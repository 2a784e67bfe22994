//! On how few disks the contract lets an acknowledged write be.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::{AckWhen, Acks, Keeps, OperationOptions, Property, counted};
use replicarium_engine::sim::GroupId;
use replicarium_engine::text::shortened;
use replicarium_engine::world::World;

/// The least that an acknowledgement means for one file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct DiskBound {
    file: String,
    /// The client with the lowest ack level, counted from 0.
    pub client: usize,
    /// The fewest servers that have the write.
    pub holders: usize,
    /// How many of them must be destroyed to lose it. Shards make this fewer than all.
    pub victims: usize,
    is_on_disk: bool,
    /// Whether a write waits for every in-sync server.
    pub waits_for_all: bool,
    /// Whether the contract promises that the write survives anything.
    pub is_promised: bool,
}

impl DiskBound {
    /// None for the user's own code, which has no contract.
    pub(super) fn new(world: &World, file: &str, group: GroupId, members: usize) -> Option<Self> {
        let protocol = world.description(group);
        if protocol.has(Property::Opaque) {
            return None;
        }
        let contract = world.contract(group);
        let policy = &world.settings().policy;
        let is_replicated = world.fixed_servers(group).is_none();
        // It also counts the voters that have lost their disks.
        let majority = world.group_status(group).and_then(|status| status.quorum);
        let bounds = world.clients().enumerate().map(|(client, id)| {
            let options = if is_replicated { policy.clients.options(id) } else { OperationOptions::default() };
            let holders = majority.unwrap_or_else(|| contract.fewest_holders(options, members));
            let terms = options.ack_terms(contract.promises.acks);
            Self {
                file: file.to_owned(),
                client,
                holders,
                victims: holders.saturating_sub(protocol.holders_needed()) + 1,
                waits_for_all: world.is_appointed(group) && terms.by == Acks::All,
                is_on_disk: terms.when >= AckWhen::OnDisk && !policy.control.defers_syncs(),
                is_promised: contract.promises.keeps != Keeps::Nothing && !options.weakens(&contract),
            }
        });
        bounds.min_by_key(Self::fatal_disks)
    }

    pub(super) fn fewest_disks(&self) -> usize {
        if self.is_on_disk { self.holders } else { 0 }
    }

    pub(super) fn fatal_disks(&self) -> usize {
        if self.is_on_disk { self.victims } else { 0 }
    }

    pub(super) fn sentence(&self) -> String {
        let file = shortened(&self.file);
        if !self.is_on_disk {
            return format!("A write to {file} can be acknowledged before it is on any disk.");
        }
        let victims = match self.victims {
            count if count < self.holders => format!("{count} of them"),
            1 => "that disk".to_owned(),
            _ => "those".to_owned(),
        };
        let disks = counted(self.holders as u64, "disk");
        format!("An acknowledged write to {file} may be on just {disks}, and destroying {victims} loses it.")
    }
}
