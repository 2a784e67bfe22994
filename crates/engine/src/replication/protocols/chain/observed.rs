//! The state of a chain member that observers can see.

use core::ops::Range;

use super::{Chain, Message};
use crate::replication::{Copy, FileMap, Inquiry, Observed, Position, Rank, Station, Version, Wait, Waiting};
use crate::sim::{FileId, ServerId, Time};

impl Observed for Chain {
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
        Some(Rank { is_primary: self.head.is_some(), epoch: self.epoch })
    }

    fn station(&self) -> Option<Station> {
        let me = self.identity.server;
        let route = &self.route;
        let title = match route.link(me) {
            Some(_) if route.head() == Some(me) => "head",
            Some(_) if route.last() == Some(me) => "tail",
            Some(_) => "middle",
            None => return None,
        };
        Some(Station { title, next: route.after(me) })
    }

    fn waiting(&self) -> Option<Waiting> {
        self.oldest_in_flight()
    }

    fn wait(&self, now: Time, inquiry: Inquiry) -> Option<Wait> {
        if inquiry.is_write {
            return self.oldest_in_flight().map(Wait::from);
        }
        let is_reader = self.route.reader == Some(self.identity.server);
        if is_reader && self.identity.control.read_lease.is_some() && now >= self.lease_until {
            return Some(Wait::Rule("serve reads without a current read lease from the coordinator"));
        }
        self.holds_back(inquiry.file).then_some(Wait::Rule("serve a version before the whole chain has confirmed it"))
    }

    fn answers_reads(&self, now: Time) -> bool {
        self.may_answer_reads(now)
    }

    fn lease(&self) -> Option<Range<Time>> {
        if self.route.reader != Some(self.identity.server) {
            return None;
        }
        let length = self.identity.control.read_lease?;
        Some(self.lease_until - length..self.lease_until)
    }

    fn window(&self) -> Option<usize> {
        self.head.as_ref().map(|_| self.identity.settings.in_flight)
    }

    fn reader(&self) -> Option<ServerId> {
        self.route.reader.filter(|reader| self.head.is_some() && *reader != self.identity.server)
    }

    fn holds_back(&self, file: FileId) -> bool {
        let has_nothing = self.route.number == 0 && self.store.last().index == 0;
        let waits_for_own_disk = self.route.last() == Some(self.identity.server) && !self.after_sync.is_synced();
        has_nothing || (self.last_index_of(file) > self.settled_index && !waits_for_own_disk)
    }

    fn consults(&self, file: FileId) -> Option<ServerId> {
        let is_dirty = self.last_index_of(file) > self.settled_index;
        self.route.reader.filter(|reader| is_dirty && *reader != self.identity.server)
    }

    fn answers_anyone(&self) -> bool {
        self.identity.settings.apportioned_reads && self.route.has_all(self.identity.server)
    }

    fn lines(&self) -> Vec<(&'static str, String)> {
        let last_index = self.store.last().index;
        let settled_index = self.settled_index;
        let links = &self.route.links;
        let place = match links.iter().position(|link| link.server == self.identity.server) {
            Some(place) => format!("{} of {}", place + 1, links.len()),
            None => "none yet".to_owned(),
        };
        let settled = match settled_index {
            all if all == last_index => "all of them".to_owned(),
            0 => "none confirmed".to_owned(),
            first => format!("the first {first} confirmed"),
        };
        vec![
            ("Place in the chain", place),
            ("Updates in its log", last_index.to_string()),
            ("On every server", settled),
        ]
    }

    fn held_bytes(&self) -> u64 {
        self.store.size_bytes() + self.queued_bytes()
    }

    fn carried(message: &Message, file: FileId) -> Vec<(u8, Copy)> {
        match message {
            Message::Pass { updates, .. } => updates.iter().filter_map(|passed| passed.update.copy_of(file)).collect(),
            Message::FullCopy { snapshot, .. } => snapshot.copy_of(file),
            Message::GoodCopy { file: of, copy } if *of == file => vec![(0, copy.clone())],
            _ => Vec::new(),
        }
    }

    fn held_bytes_after(member: Option<&Self>, message: &Message) -> Option<u64> {
        match message {
            Message::FullCopy { snapshot, .. } => Some(snapshot.size_bytes()),
            Message::Pass { previous, updates, .. } => {
                let member = member?;
                let updates: Vec<_> = updates.iter().map(|passed| passed.update.clone()).collect();
                Some(member.store.size_bytes_after(*previous, &updates)? + member.queued_bytes())
            }
            Message::Ack { .. }
            | Message::Learned { .. }
            | Message::OtherDisk { .. }
            | Message::Mismatch { .. }
            | Message::Query { .. }
            | Message::AskVersion { .. }
            | Message::VersionIs { .. }
            | Message::Ping { .. }
            | Message::Pong { .. }
            | Message::Silent { .. }
            | Message::FetchCopy { .. }
            | Message::GoodCopy { .. }
            | Message::ForHead { .. }
            | Message::Refused { .. } => None,
        }
    }
}
