//! What a server knows about its group, and the actions that it can take.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::replication::{Change, Copy, Epoch, Update, WriteId};
use crate::sim::{FileId, NodeId, OperationId, ServerId};

/// A server's view of its group. The coordinator keeps it up to date, and the epoch is stored on disk.
#[derive(Clone, Debug)]
pub struct Group {
    /// This server.
    pub me: ServerId,
    /// The newest epoch that this server has promised to follow. Each primary has an epoch of its own.
    pub epoch: Epoch,
    /// Whether this server is the primary of that epoch.
    pub is_primary: bool,
    /// On the primary, the members whose acks count, including itself. The next primary will be one of them.
    pub members: BTreeSet<ServerId>,
}

impl Group {
    /// The members without this server.
    pub fn backups(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.members.iter().copied().filter(|member| *member != self.me)
    }
}

/// A client that waits for an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Client {
    pub(super) node: NodeId,
    pub(super) operation: OperationId,
}

/// A change that a client requests.
#[derive(Clone, Debug)]
pub struct Write {
    pub(super) file: FileId,
    pub(super) change: Change,
    pub(super) id: WriteId,
}

/// The primary, or former primary, that sent a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sender {
    /// The server.
    pub server: ServerId,
    /// The epoch in which it is, or was, the primary.
    pub epoch: Epoch,
}

/// One action of a server.
#[derive(Clone, Debug)]
pub(super) enum Action {
    Write(Arc<Update>),
    SendUpdate(ServerId, Arc<Update>),
    SendLog(ServerId),
    Ack { to: Sender, number: u64, once_on_disk: bool },
    Confirm(Client, u64),
    Show(Client, Option<Copy>),
    Refuse(Client),
}

/// The actions that a server takes, in order.
#[derive(Debug, Default)]
pub struct Actions(pub(super) Vec<Action>);

impl Actions {
    /// Begins to write an update to this server's disk, which takes a while. Once a primary has its own update on disk,
    /// `on_ack` is called, as if it had sent an ack to itself.
    pub fn write(&mut self, update: &Arc<Update>) {
        self.0.push(Action::Write(Arc::clone(update)));
    }

    /// Sends an update to a backup. It may be lost or duplicated.
    pub fn send_update(&mut self, backup: ServerId, update: &Arc<Update>) {
        self.0.push(Action::SendUpdate(backup, Arc::clone(update)));
    }

    /// Sends a backup the whole log. The backup discards any updates that are not in it and sends an ack. The log is
    /// resent whenever the backup misses an update later.
    pub fn send_log(&mut self, backup: ServerId) {
        self.0.push(Action::SendLog(backup));
    }

    /// Tells a primary at once that all updates up to this number are on this server's disk.
    pub fn ack(&mut self, to: Sender, number: u64) {
        self.0.push(Action::Ack { to, number, once_on_disk: false });
    }

    /// Sends the same ack, but only once everything written so far is on disk.
    pub fn ack_once_on_disk(&mut self, to: Sender, number: u64) {
        self.0.push(Action::Ack { to, number, once_on_disk: true });
    }

    /// Acknowledges a client's write, which is the update with this number.
    pub fn confirm(&mut self, client: Client, number: u64) {
        self.0.push(Action::Confirm(client, number));
    }

    /// Replies to a client's read.
    pub fn show(&mut self, client: Client, file: Option<Copy>) {
        self.0.push(Action::Show(client, file));
    }

    /// Refuses a request. The client asks the coordinator for the primary and retries.
    pub fn refuse(&mut self, client: Client) {
        self.0.push(Action::Refuse(client));
    }
}
