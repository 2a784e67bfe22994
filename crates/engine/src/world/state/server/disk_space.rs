//! Whether a disk has room for the data in a message.

use super::Server;
use crate::replication::{Change, Instance, Packet, Request};
use crate::sim::{Content, GroupId};

impl Server {
    /// Adding up the files takes time, so callers ask this first.
    pub fn has_capacity_limit(&self) -> bool {
        self.capacity_bytes.is_some()
    }

    /// Whether its capacity allows so many more bytes.
    pub fn has_room_for(&self, size_bytes: u64) -> bool {
        let used = || self.instances.iter().map(|(_, instance)| instance.held_bytes()).sum::<u64>();
        self.capacity_bytes.is_none_or(|capacity| used().saturating_add(size_bytes) <= capacity)
    }

    /// Whether the disk has no room for the message's data: it is marked as full, or its files would grow beyond its
    /// capacity. Unsynced writes count as stored.
    pub fn has_no_room(&self, group: GroupId, packet: &Packet) -> bool {
        if !packet.brings_data() {
            return false;
        }
        if self.disk.condition().full {
            return true;
        }
        let Some(capacity) = self.capacity_bytes else { return false };
        let others =
            self.instances.iter().filter(|(other, _)| *other != group).map(|(_, instance)| instance.held_bytes());
        let instance = self.instance(group);
        let before = instance.map_or(0, Instance::held_bytes);
        let after = bytes_after(instance, packet).unwrap_or(before);
        after > before && others.sum::<u64>().saturating_add(after) > capacity
    }
}

/// The bytes that the instance would hold after the message; none where it changes nothing.
fn bytes_after(instance: Option<&Instance>, packet: &Packet) -> Option<u64> {
    match packet {
        Packet::Client(message) => {
            let (.., Request::Change { file, change: Change::Put(content), .. }) = message.request()? else {
                return None;
            };
            let replaced = instance.and_then(|instance| instance.files()?.get(file)?.content.as_ref());
            let held = instance.map_or(0, Instance::held_bytes);
            Some((held + content.size_bytes()).saturating_sub(replaced.map_or(0, Content::size_bytes)))
        }
        Packet::Peer(message) => Instance::held_bytes_after(instance, message),
        Packet::Control(_) | Packet::Balancer(_) => None,
    }
}
