//! A protocol-independent description of a file: its holders, its leader and its last quorums.

use super::Viewer;
use crate::check::{CopyHealth, LostWrite};
use crate::replication::{Copy, CopyCount, Description, GroupPlacement, Redundancy};
use crate::sim::{FileId, GroupId, ServerId, TierId};
use crate::world::assessment::evidence::Holding;
use crate::world::requests::last_quorums::{Last, QuorumView};

/// One file, in terms that fit every protocol.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileDescription {
    /// The file.
    pub file: FileId,
    /// How its protocol stores it.
    pub protocol: Description,
    /// How its servers are chosen.
    pub placement: GroupPlacement,
    /// The server that takes its writes now, if one leads.
    pub leader: Option<ServerId>,
    /// Its members, and the other servers that have something of it, in the order of their ids.
    pub holders: Vec<HolderView>,
    /// The servers that acknowledged the last write before its client was answered, if writes wait for a quorum.
    pub last_write: Option<QuorumView>,
    /// The servers whose replies made the answer to the last read, if reads wait for a quorum.
    pub last_read: Option<QuorumView>,
    /// The size of the last acknowledged version.
    pub size_bytes: u64,
    /// Its total size on all disks.
    pub stored_bytes: u64,
    /// The acknowledged write that the ledger calls lost, if there is one.
    pub lost: Option<LostWrite>,
    /// How many copies it should have, if that can be changed. `placement` names their servers.
    pub wanted: Option<CopyCount>,
    /// Its group.
    pub group: GroupId,
    /// The tier to which it is kept. "Every server" then means those of that tier.
    pub tier: Option<TierId>,
}

/// How a file without a leader is spread over the servers: a part of its [`FileDescription`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SpreadView {
    /// The file.
    pub file: FileId,
    /// How it is meant to be spread.
    pub redundancy: Redundancy,
    /// Its members, and the other servers that have something of it, in the order of their ids.
    pub holders: Vec<HolderView>,
    /// The servers that acknowledged the last write before its client was answered.
    pub last_write: Option<QuorumView>,
    /// The servers whose replies made the answer to the last read.
    pub last_read: Option<QuorumView>,
    /// The size of the last acknowledged version.
    pub size_bytes: u64,
    /// Its total size on all disks.
    pub stored_bytes: u64,
}

/// What one server has of a file on its disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HolderView {
    /// The server.
    pub server: ServerId,
    /// Whether the file belongs here; if not, the server keeps it for others.
    pub is_member: bool,
    /// Which shard belongs here, from 0. The data shards come first.
    pub shard: Option<u8>,
    /// How it compares with what was acknowledged.
    pub health: CopyHealth,
    /// Its copy, its siblings from the oldest on, or its newest shard. One without content is a tombstone.
    pub copies: Vec<Copy>,
    /// The members to which it will hand the file once they answer.
    pub hints: Vec<ServerId>,
}

impl Viewer<'_> {
    pub fn describe(&self, file: FileId) -> Option<FileDescription> {
        let group = self.cluster.catalogue.group(file)?;
        let protocol = self.cluster.description(group);
        let members = self.cluster.catalogue.members(group);
        let status = self.cluster.group_status(group);
        let has_shards = protocol.splits_files();
        let held = |server: ServerId| self.cluster.held_on_disk(server, group, file).all();
        let holder = |Holding { server, health, .. }: Holding| {
            let place = members.iter().position(|member| *member == server);
            let shown = if has_shards { held(server).len().saturating_sub(1) } else { 0 };
            let instance = self.cluster.servers.instance(server, group);
            HolderView {
                server,
                is_member: status.as_ref().map_or(place.is_some(), |status| status.servers().any(|one| one == server)),
                shard: if has_shards { place.and_then(|place| u8::try_from(place).ok()) } else { None },
                health,
                copies: held(server)[shown..].to_vec(),
                hints: instance.map_or_default(|instance| instance.hints(file).to_vec()),
            }
        };
        let holders: Vec<HolderView> = self.ledger.assessor.holdings(file, group).into_iter().map(holder).collect();
        let Last { write, read, size_bytes } = self.requests.quorums().get(file);
        let fresh = holders.iter().filter(|holder| holder.health == CopyHealth::Fresh);
        let size_of_copy = fresh.filter_map(|holder| holder.copies.last()).map(Copy::size_bytes).next().unwrap_or(0);
        Some(FileDescription {
            file,
            protocol,
            placement: self.cluster.catalogue.spec(group)?.placement.clone(),
            leader: self.cluster.current_primary(group).map(|(leader, _)| leader),
            last_write: write,
            last_read: read,
            size_bytes: if protocol.waits_for_quorums() { size_bytes } else { size_of_copy },
            stored_bytes: holders.iter().flat_map(|holder| held(holder.server)).map(Copy::size_bytes).sum(),
            holders,
            lost: self.ledger.lost_write(file),
            group,
            wanted: self.membership.wanted_copies(file),
            tier: self.cluster.tier(group),
        })
    }

    pub fn spread(&self, file: FileId) -> Option<SpreadView> {
        self.cluster.catalogue.group(file).filter(|group| self.cluster.catalogue.has_quorums(*group))?;
        let FileDescription { protocol, holders, last_write, last_read, size_bytes, stored_bytes, .. } =
            self.describe(file)?;
        let redundancy = protocol.redundancy();
        Some(SpreadView { file, redundancy, holders, last_write, last_read, size_bytes, stored_bytes })
    }
}
