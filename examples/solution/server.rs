//! Primary–backup replication, with six blanks for you to fill.
//!
//! Several servers store the same files. One of them is the **primary**, and clients talk only to it. It turns each
//! change into a numbered **update** and sends it to the other servers, the **backups**. A backup replies with an
//! **ack** once the update is on its disk.
//!
//! Servers crash and restart, messages get lost or duplicated, and the network partitions. A coordinator detects silent
//! servers and names the primary of each new **epoch**. The previous primary may still be running, unaware that it was
//! replaced.
//!
//! Whatever happens, two guarantees must hold:
//!
//! 1. An acknowledged write is on every member's disk, so it survives as long as one member does.
//! 2. A read never returns an older version than an earlier read did.
//!
//! Each blank states what must be true and leaves the implementation to you. `given/actions.rs` defines what a server
//! knows about its group and the actions it can take, and `given/log.rs` defines the log. The number of an update is
//! `update.position.index`.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::replication::Update;
use crate::replication::student::{Actions, Client, Group, Log, PrimaryBackup, Sender, Write};
use crate::sim::{FileId, ServerId};

/// A server's in-memory state, which a crash erases.
#[derive(Clone, Debug, Default)]
pub struct Server {
    /// The server's updates.
    log: Log,
    /// The clients that wait for an acknowledgement, by update number.
    waiting: BTreeMap<u64, Client>,
    /// For each member, the highest number up to which all updates are on its disk.
    on_disk: BTreeMap<ServerId, u64>,
    /// The highest number up to which all updates are on every member's disk.
    everywhere: u64,
}

impl PrimaryBackup for Server {
    /// **This server becomes the primary** of a new epoch, with its current log.
    ///
    /// Blank 1. Every backup receives this log. Until then a backup accepts no update of the new epoch, because its own
    /// log may differ.
    fn on_primary(&mut self, group: &Group, actions: &mut Actions) {
        for backup in group.backups() {
            actions.send_log(backup);
        }
    }

    /// **A client asks for a change.**
    ///
    /// Blank 2. The primary appends the change to its log as the next update, writes it to disk and sends it to every
    /// backup. The client waits. Any other server refuses the request and changes nothing.
    fn on_write(&mut self, group: &Group, client: Client, write: Write, actions: &mut Actions) {
        if !group.is_primary {
            return actions.refuse(client);
        }
        let update = self.log.next(group.epoch, write);
        self.log.put(&update);
        self.waiting.insert(update.position.index, client);
        actions.write(&update);
        for backup in group.backups() {
            actions.send_update(backup, &update);
        }
    }

    /// **An update arrives** from a server that is, or was, the primary of the epoch `from.epoch`.
    ///
    /// Blank 3. If this server has promised to follow a later epoch, it ignores the update. Otherwise it appends the
    /// update if it is the next one in the log. It acks every update that is on its disk, including duplicates. If an
    /// earlier update is missing, it sends no ack, and the primary will resend its log.
    fn on_update(&mut self, group: &Group, from: Sender, update: &Arc<Update>, actions: &mut Actions) {
        if from.epoch < group.epoch {
            return;
        }
        let number = update.position.index;
        if number == self.log.end() + 1 {
            self.log.put(update);
            actions.write(update);
        }
        if number <= self.log.end() {
            actions.ack_once_on_disk(from, number);
        }
    }

    /// **An ack arrives** at the primary, meaning that the sender has all updates up to this number on disk. Acks may
    /// be duplicated or arrive out of order. The primary is a member too, and gets an ack from its own disk.
    ///
    /// Blank 4. A write is acknowledged to the client as soon as every member has it on disk, and not before.
    fn on_ack(&mut self, group: &Group, from: ServerId, number: u64, actions: &mut Actions) {
        let on_disk = self.on_disk.entry(from).or_default();
        *on_disk = number.max(*on_disk);
        let of = |member: &ServerId| self.on_disk.get(member).copied().unwrap_or(0);
        self.everywhere = group.members.iter().map(of).min().unwrap_or(0);
        while let Some(first) = self.waiting.first_entry().filter(|first| *first.key() <= self.everywhere) {
            let (number, client) = first.remove_entry();
            actions.confirm(client, number);
        }
    }

    /// **A client reads a file.**
    ///
    /// Blank 5. The primary returns the file if no crash can undo the version it returns. Otherwise it refuses, and the
    /// client will retry. Any other server refuses.
    fn on_read(&mut self, group: &Group, client: Client, file: FileId, actions: &mut Actions) {
        if group.is_primary && self.log.last_update_of(file) <= self.everywhere {
            actions.show(client, self.log.file(file));
        } else {
            actions.refuse(client);
        }
    }

    /// **This server starts** with the log on its disk. That happens after a crash, when a primary has sent it a new
    /// log, and right before it becomes the primary.
    ///
    /// Blank 6. The server recovers everything on its disk. It has no record of clients or other servers.
    fn on_start(log: &Log) -> Self {
        Self { log: log.clone(), ..Self::default() }
    }

    /// The log, for the checks and the page.
    fn log(&self) -> &Log {
        &self.log
    }
}
