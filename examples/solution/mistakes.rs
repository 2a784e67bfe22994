//! Common mistakes in each blank. Each is the solution with one function changed.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::server::Server;
use crate::replication::Update;
use crate::replication::student::{Actions, Client, Group, Listed, Log, PrimaryBackup, Sender, Write};
use crate::sim::{FileId, ServerId};

/// A mistake.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Mistake {
    /// No mistake.
    #[default]
    None,
    /// Only the first n blanks are filled, and the others are empty.
    OnlyFirst(u8),
    /// Blank 1: a new primary assumes that the backups have its log.
    SendsNoLog,
    /// Blank 3: the ack is sent before the update is on disk.
    AcksBeforeDisk,
    /// Blank 3: a backup accepts updates from the primary of an earlier epoch.
    IgnoresEpoch,
    /// Blank 4: a duplicate ack counts twice.
    CountsAckTwice,
    /// Blank 5: any server answers a read with its copy, acknowledged or not.
    ShowsUnacknowledged,
    /// Blank 6: the server starts with an empty log.
    ForgetsRestart,
}

/// A server that makes one mistake, or none.
#[derive(Clone, Debug)]
pub struct Mistaken {
    server: Server,
    mistake: Mistake,
    /// The number of acks for each update, for [`Mistake::CountsAckTwice`].
    counted: BTreeMap<u64, usize>,
}

impl Listed for Mistaken {
    type Variant = Mistake;

    const WORDS: &'static [(&'static str, Mistake)] = &[
        ("solution", Mistake::None),
        ("filled-0", Mistake::OnlyFirst(0)),
        ("filled-1", Mistake::OnlyFirst(1)),
        ("filled-2", Mistake::OnlyFirst(2)),
        ("filled-3", Mistake::OnlyFirst(3)),
        ("filled-4", Mistake::OnlyFirst(4)),
        ("filled-5", Mistake::OnlyFirst(5)),
        ("sends-no-log", Mistake::SendsNoLog),
        ("acks-before-disk", Mistake::AcksBeforeDisk),
        ("ignores-epoch", Mistake::IgnoresEpoch),
        ("counts-ack-twice", Mistake::CountsAckTwice),
        ("shows-unacknowledged", Mistake::ShowsUnacknowledged),
        ("forgets-restart", Mistake::ForgetsRestart),
    ];

    fn title(mistake: Mistake) -> &'static str {
        if mistake == Mistake::None { "primary–backup" } else { "primary–backup with a mistake" }
    }

    fn start(mistake: Mistake, log: &Log) -> Self {
        let forgets = matches!(mistake, Mistake::ForgetsRestart | Mistake::OnlyFirst(_));
        let kept = if forgets { &Log::default() } else { log };
        Self { mistake, ..Self::on_start(kept) }
    }
}

impl Mistaken {
    /// Whether the blank with this number is filled.
    fn has(&self, blank: u8) -> bool {
        !matches!(self.mistake, Mistake::OnlyFirst(count) if blank > count)
    }
}

impl PrimaryBackup for Mistaken {
    fn on_start(log: &Log) -> Self {
        Self { server: Server::on_start(log), mistake: Mistake::None, counted: BTreeMap::new() }
    }

    fn on_primary(&mut self, group: &Group, actions: &mut Actions) {
        if self.has(1) && self.mistake != Mistake::SendsNoLog {
            self.server.on_primary(group, actions);
        }
    }

    fn on_write(&mut self, group: &Group, client: Client, write: Write, actions: &mut Actions) {
        if self.has(2) {
            self.server.on_write(group, client, write, actions);
        }
    }

    fn on_update(&mut self, group: &Group, from: Sender, update: &Arc<Update>, actions: &mut Actions) {
        match self.mistake {
            Mistake::AcksBeforeDisk if from.epoch >= group.epoch => {
                let number = update.position.index;
                if number == self.log().end() + 1 {
                    actions.write(update);
                }
                self.server.on_update(group, from, update, &mut Actions::default());
                if number <= self.log().end() {
                    actions.ack(from, number);
                }
            }
            Mistake::IgnoresEpoch => {
                let fooled = Group { epoch: from.epoch, ..group.clone() };
                self.server.on_update(&fooled, from, update, actions);
            }
            _ if self.has(3) => self.server.on_update(group, from, update, actions),
            _ => {}
        }
    }

    fn on_ack(&mut self, group: &Group, from: ServerId, number: u64, actions: &mut Actions) {
        if self.mistake != Mistake::CountsAckTwice {
            if self.has(4) {
                self.server.on_ack(group, from, number, actions);
            }
            return;
        }
        let count = self.counted.entry(number).or_default();
        *count += 1;
        if *count >= group.members.len() {
            for member in &group.members {
                self.server.on_ack(group, *member, number, actions);
            }
        }
    }

    fn on_read(&mut self, group: &Group, client: Client, file: FileId, actions: &mut Actions) {
        if self.mistake == Mistake::ShowsUnacknowledged {
            actions.show(client, self.server.log().file(file));
        } else if self.has(5) {
            self.server.on_read(group, client, file, actions);
        }
    }

    fn log(&self) -> &Log {
        self.server.log()
    }
}
