//! The state of a primary–replica server that observers can see.

use core::ops::Range;

use super::peer::Peer;
use super::{Message, PrimaryReplica};
use crate::replication::{Copy, FileMap, Inquiry, Observed, Position, Rank, Version, Wait, Waiting};
use crate::sim::{FileId, ServerId, Time};

impl Observed for PrimaryReplica {
    fn files(&self) -> Option<&FileMap> {
        Some(self.store.files())
    }

    fn files_shown(&self) -> Option<&FileMap> {
        Some(&self.visible)
    }

    fn log_end(&self) -> Option<Position> {
        Some(self.store.last())
    }

    fn written_at(&self, index: u64) -> Option<(FileId, Version)> {
        self.store.written_at(index)
    }

    fn rank(&self) -> Option<Rank> {
        Some(Rank { is_primary: self.serves_clients(), epoch: self.epoch })
    }

    fn waiting(&self) -> Option<Waiting> {
        self.waiting()
    }

    fn wait(&self, now: Time, inquiry: Inquiry) -> Option<Wait> {
        let waiting = if inquiry.is_write { self.waiting() } else { None };
        if waiting.is_none() && self.has_stepped_down() {
            return Some(Wait::Rule("serve clients after it lost the coordinator and stepped down"));
        }
        if inquiry.is_write {
            let waiting = waiting?;
            let has_too_few = waiting.acks + waiting.missing.len() < waiting.acks_needed
                && self.leadership.as_ref()?.peers.len() < waiting.acks_needed;
            return Some(if has_too_few {
                Wait::Rule("collect more acks than the file has replicas")
            } else if waiting.acks >= waiting.acks_needed && self.lacks_in_sync() {
                Wait::Rule("acknowledge a write with fewer servers in sync than the policy requires")
            } else {
                waiting.into()
            });
        }
        let rule = if self.identity.control.read_lease.is_some() && now >= self.lease_until {
            "serve reads without a current read lease from the coordinator"
        } else {
            "serve reads before enough replicas have the updates from earlier epochs"
        };
        (self.is_primary() && !self.may_answer_reads(now)).then_some(Wait::Rule(rule))
    }

    fn has_stepped_down(&self) -> bool {
        self.is_primary() && !self.serves_clients()
    }

    fn has_diverged(&self) -> bool {
        self.diverged_in == Some(self.epoch)
    }

    fn answers_reads(&self, now: Time) -> bool {
        self.may_answer_reads(now)
    }

    fn lease(&self) -> Option<Range<Time>> {
        if !self.is_primary() {
            return None;
        }
        let length = self.identity.control.read_lease?;
        Some(self.lease_until - length..self.lease_until)
    }

    fn window(&self) -> Option<usize> {
        self.is_primary().then_some(self.identity.settings.window)
    }

    fn lines(&self) -> Vec<(&'static str, String)> {
        let last_index = self.store.last().index;
        let mut lines = vec![("Updates in its log", last_index.to_string())];
        if let Some(leadership) = &self.leadership {
            let lacks = |(server, peer): (&ServerId, &Peer)| (*server, last_index - peer.matched_index);
            let behind: Vec<(ServerId, u64)> =
                leadership.peers.iter().map(lacks).filter(|(_, count)| *count > 0).collect();
            lines.push(("Its replicas", describe_lag(&behind)));
        }
        lines
    }

    fn held_bytes(&self) -> u64 {
        self.store.size_bytes() + self.queued_bytes()
    }

    fn carried(message: &Message, file: FileId) -> Vec<(u8, Copy)> {
        match message {
            Message::Append { updates, .. } => updates.iter().filter_map(|update| update.copy_of(file)).collect(),
            Message::WithStages { message, .. } => Self::carried(message, file),
            Message::FullCopy { snapshot, .. } => snapshot.copy_of(file),
            Message::GoodCopy { file: of, copy } if *of == file => vec![(0, copy.clone())],
            _ => Vec::new(),
        }
    }

    fn held_bytes_after(member: Option<&Self>, message: &Message) -> Option<u64> {
        match message {
            Message::WithStages { message, .. } => Self::held_bytes_after(member, message),
            Message::FullCopy { snapshot, .. } => Some(snapshot.size_bytes()),
            Message::Append { previous, updates, .. } => {
                let member = member?;
                Some(member.store.size_bytes_after(*previous, updates)? + member.queued_bytes())
            }
            Message::Noticed { .. }
            | Message::FetchCopy { .. }
            | Message::GoodCopy { .. }
            | Message::NoGoodCopy { .. }
            | Message::Appended { .. }
            | Message::Mismatch { .. }
            | Message::Ping { .. }
            | Message::Pong { .. }
            | Message::Refused { .. } => None,
        }
    }
}

/// The maximum number of lagging replicas that are listed by name.
const NAMED_LIMIT: usize = 3;

/// Describes how far each lagging replica is behind.
fn describe_lag(behind: &[(ServerId, u64)]) -> String {
    let named = behind.iter().take(NAMED_LIMIT).map(|(server, count)| format!("{server} is {count} behind"));
    let mut parts: Vec<String> = named.collect();
    match behind.len().saturating_sub(NAMED_LIMIT) {
        0 if parts.is_empty() => return "all up to date".to_owned(),
        0 => {}
        1 => parts.push("1 other is behind".to_owned()),
        more => parts.push(format!("{more} others are behind")),
    }
    parts.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_few_lagging_replicas_are_named() {
        let behind = |count: u16| describe_lag(&(0..count).map(|one| (ServerId(one + 2), 1)).collect::<Vec<_>>());
        assert_eq!(behind(0), "all up to date");
        assert_eq!(behind(2), "S2 is 1 behind, S3 is 1 behind");
        assert_eq!(behind(4), "S2 is 1 behind, S3 is 1 behind, S4 is 1 behind, 1 other is behind");
        assert!(behind(11).ends_with("S4 is 1 behind, 8 others are behind"));
    }
}
