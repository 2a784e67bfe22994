//! Why an acknowledged write was lost: what left it with too few copies, and what took those.

use std::collections::BTreeSet;

use replicarium_engine::check::Claim;
use replicarium_engine::replication::Acks;
use replicarium_engine::sim::{EventId, OperationId, ServerId};
use replicarium_engine::text::{counted, listed};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Event, EventKind};
use replicarium_session::Session;
use replicarium_session::analysis::CauseSearch;

use super::run::{failure, leader};

/// The cause of a loss in this file or in any, if there is a loss.
pub(super) fn of(session: &Session, file: Option<&str>) -> Option<String> {
    let mut rows = session.ledger().rows.into_iter().filter(|row| file.is_none_or(|file| row.name == file));
    let row = rows.find(|row| row.verdict == Verdict::LostAcknowledged)?;
    let search = CauseSearch::new(session, &row.name).ok()?;
    Some(sentence(session, &row, &search).unwrap_or_else(|| search.explanation().summary.clone()))
}

fn sentence(session: &Session, row: &LedgerRow, search: &CauseSearch) -> Option<String> {
    // No event shows the rules that a learner's own code follows, so it gets the whole account.
    if session.settings().needs_interpreter() {
        return None;
    }
    let lost = session.loss_to_explain(row.file).filter(|lost| !lost.deletes)?;
    let write = format!("{} {}", row.name, lost.version);
    if lost.by_restore {
        return Some(format!("A restore went back to a state without {write}."));
    }
    if let Some(replacement) = lost.replacement() {
        return Some(format!("{} {replacement}", row.name));
    }
    if let Some(winner) = lost.outranked_by {
        return Some(format!("{} {}.", row.name, Claim::Outranked { version: lost.version, winner }));
    }
    let marks = session.losses().into_iter().find(|marks| marks.operation == lost.operation)?;
    let loss = Loss { session, row, search, write, operation: lost.operation };
    if let Some(sentence) = loss.after_replacement() {
        return Some(sentence);
    }
    let end = &end(session, marks.certain).or_else(|| end(session, marks.carried_out))?;
    loss.by_rot(end).or_else(|| loss.of_shards(end)).or_else(|| loss.in_memory(end)).or_else(|| loss.of_copies(end))
}

/// The event that decided a loss, as a clause.
fn end(session: &Session, event: EventId) -> Option<String> {
    let event = session.events().find(event)?;
    match event.kind {
        EventKind::Promoted { server, .. } | EventKind::BecamePrimary { server, .. } => {
            Some(format!("{server} became {} without it", leader(session)))
        }
        EventKind::Truncated { server, .. } | EventKind::FullCopyTaken { server, .. } => {
            Some(format!("{server} discarded it"))
        }
        EventKind::CopyRotted { server, .. } => Some(format!("a bit flipped on {server}")),
        _ => failure(session, &event),
    }
}

struct Loss<'a> {
    session: &'a Session,
    row: &'a LedgerRow,
    search: &'a CauseSearch,
    write: String,
    operation: OperationId,
}

impl Loss<'_> {
    /// The servers that had the write, and lost it to such an event.
    fn lost_by(&self, is_cause: fn(&EventKind) -> bool) -> Vec<ServerId> {
        let losses = self.search.claims().iter().flat_map(|claim| match claim {
            Claim::LostAt(losses) => losses.as_slice(),
            _ => &[],
        });
        let is_lost_so = |event: EventId| self.session.events().find(event).is_some_and(|event| is_cause(&event.kind));
        let mut servers: Vec<ServerId> =
            losses.filter(|(_, event)| is_lost_so(*event)).map(|(server, _)| *server).collect();
        servers.sort_unstable();
        servers.dedup();
        servers
    }

    /// The write was acknowledged by a server that was no longer the leader.
    fn after_replacement(&self) -> Option<String> {
        let Self { session, write, .. } = self;
        let answer = session.events().find(self.acknowledgement()?.0)?;
        let EventKind::UpdateAnswered { server, .. } = answer.kind else { return None };
        let successor = self.search.claims().iter().find_map(|claim| match claim {
            Claim::Lacked { at, servers } if *at < answer.id => Some(listed(servers)),
            _ => None,
        })?;
        let unfenced =
            || (!session.settings().policy.promises().acks.is_fenced).then(|| format!("Nothing fenced {server} off"));
        let late = format!(
            "acknowledged {write} after {successor} had replaced it as {}, and that write was lost",
            leader(session)
        );
        Some(match self.shortcut(&answer).or_else(unfenced) {
            Some(shortcut) => format!("{shortcut}, so it {late}."),
            None => format!("{server} {late}."),
        })
    }

    fn by_rot(&self, end: &str) -> Option<String> {
        let write = &self.write;
        let rotted = self.lost_by(|kind| matches!(kind, EventKind::CopyRotted { .. }));
        let pieces = match rotted.len() {
            0 => return None,
            _ if self.session.description().splits_files() => "data",
            1 => "copy",
            _ => "copies",
        };
        Some(format!(
            "Nothing had repaired the corrupt {pieces} on {}, so {write} was lost when {end}.",
            listed(&rotted)
        ))
    }

    fn of_shards(&self, end: &str) -> Option<String> {
        let write = &self.write;
        let needed = self.session.description().shards_needed()?;
        let left = self.search.claims().iter().find_map(|claim| match claim {
            Claim::Shards { left, .. } => Some(*left),
            _ => None,
        })?;
        let stored = left + self.lost_by(|_| true).len();
        if stored >= self.row.copies.len() {
            return Some(format!("Rebuilding {write} takes {needed} shards, and too few were left after {end}."));
        }
        let stored = counted(stored as u64, "shard");
        Some(format!(
            "{write} was stored as only {stored}, and rebuilding it takes {needed}, so it was lost when {end}."
        ))
    }

    fn in_memory(&self, end: &str) -> Option<String> {
        let write = &self.write;
        let crashed = self.lost_by(|kind| {
            matches!(
                kind,
                EventKind::ServerCrashed { .. }
                    | EventKind::ZoneFailed { .. }
                    | EventKind::ProcessCrashed { .. }
                    | EventKind::UnsyncedLost { .. }
            )
        });
        if crashed.is_empty() {
            return None;
        }
        let (answer, disks) = self.acknowledgement()?;
        if disks.is_empty() {
            return Some(format!("{write} was acknowledged before it was on any disk, so it was lost when {end}."));
        }
        let crashed = listed(&crashed);
        Some(match self.shortcut(&self.session.events().find(answer)?) {
            Some(shortcut) => format!(
                "{shortcut}, and a crash erased {write} from the memory of {crashed}, so it was lost when {end}."
            ),
            None => format!("{crashed} had {write} only in memory, and a crash erased it, so it was lost when {end}."),
        })
    }

    fn of_copies(&self, end: &str) -> Option<String> {
        let Self { session, row, write, .. } = self;
        let destroyed =
            self.lost_by(|kind| matches!(kind, EventKind::ServerKilled { .. } | EventKind::DiskWiped { .. }));
        if row.copies.iter().all(|(server, _)| destroyed.contains(server)) {
            return Some(match (destroyed.as_slice(), self.zone_of(&destroyed)) {
                ([only], _) => format!("The only copy of {} was on {only}, so it was lost when {end}.", row.name),
                (_, Some(zone)) => format!("Every copy of {} was in {zone}, so it was lost when {end}.", row.name),
                _ => format!("The last copy of {} was lost when {end}.", row.name),
            });
        }
        let (answer, disks) = self.acknowledgement()?;
        let stored = session.events().iter().filter_map(|event| match event.kind {
            EventKind::UpdateOnDisk { server, operation, .. } if operation == self.operation => Some(server),
            _ => None,
        });
        let holders: BTreeSet<ServerId> = stored.chain(disks).chain(self.lost_by(|_| true)).collect();
        let holders = Vec::from_iter(holders);
        let on = match (holders.as_slice(), self.zone_of(&holders)) {
            ([], _) => return Some(format!("{write} was acknowledged before it was on any disk, and then {end}.")),
            ([_, _, ..], Some(zone)) => format!("only {} in {zone}", listed(&holders)),
            _ => format!("only {}", listed(&holders)),
        };
        Some(match session.events().find(answer).and_then(|answer| self.shortcut(&answer)) {
            Some(shortcut) => format!("{shortcut}, so {on} had {write}, and it was lost when {end}."),
            None => format!("{write} had reached {on}, so it was lost when {end}."),
        })
    }

    /// The event at which the write was acknowledged, and the disks that had it then.
    fn acknowledgement(&self) -> Option<(EventId, Vec<ServerId>)> {
        self.search.claims().iter().find_map(|claim| match claim {
            Claim::WasOnDisks { at, servers } | Claim::Sources { at, servers } => Some((*at, servers.clone())),
            Claim::WasInMemory { at, .. } => Some((*at, Vec::new())),
            _ => None,
        })
    }

    /// The zone that has all these servers.
    fn zone_of(&self, servers: &[ServerId]) -> Option<String> {
        let view = self.session.view();
        let mut zones = view.servers.iter().filter(|server| servers.contains(&server.id)).map(|server| server.zone);
        let zone = zones.next()?;
        zones.all(|other| other == zone).then(|| zone.to_string())
    }

    /// Why a server acknowledged the write without waiting for more copies.
    fn shortcut(&self, answer: &Event) -> Option<String> {
        let session = self.session;
        let EventKind::UpdateAnswered { server, group, acks, .. } = answer.kind else { return None };
        if !session.description().has_appointed_leader() {
            return None;
        }
        let earlier = || session.events().before(answer.id).incidents().iter().rev();
        let fallback = earlier().find_map(|event| match event.kind {
            EventKind::WentAsync { server: by, .. } if by == server => Some(true),
            EventKind::BackInSync { server: by, .. } if by == server => Some(false),
            _ => None,
        });
        if fallback == Some(true) && acks == 0 {
            return Some(format!("{server} had fallen back to asynchronous replication"));
        }
        match session.settings().policy.promises().acks.by {
            Acks::None if acks == 0 => Some(format!("{server} waited for no replica")),
            Acks::All => {
                let in_sync = earlier().find_map(|event| match &event.kind {
                    EventKind::InSyncChanged { group: of, servers } if *of == group => Some(servers),
                    _ => None,
                })?;
                let members = self.row.copies.iter().map(|(member, _)| *member);
                let dropped: Vec<ServerId> = members.filter(|member| !in_sync.contains(member)).collect();
                let is_cause = !dropped.is_empty() && in_sync.contains(&server);
                is_cause.then(|| format!("{server} had dropped {} from the in-sync set", listed(&dropped)))
            }
            _ => None,
        }
    }
}
