//! The timelines of the two compared runs: their notable events, their intervals without a primary, and their losses.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::check::CopyHealth;
use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::Describe as _;
use replicarium_engine::sim::{GroupId, ServerId, Span, Time};
use replicarium_engine::world::World;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Event, EventKind, Importance};

use super::contender::{Contender, Side};
use super::happening::{Happening, Landmark, TOLD_LIMIT, is_failed_read, is_notable, landmark};
use super::identity::Names;
use super::latency::WriteTimes;
use crate::session::Session;

/// An interval in which a group has no primary.
#[derive(Clone, Copy, Debug)]
struct Vacancy {
    group: GroupId,
    from: Span,
    until: Option<Span>,
}

/// The timeline of one run.
#[derive(Clone, Debug, Default)]
pub(super) struct Timeline {
    pub events: Vec<Happening>,
    /// Whether events were dropped because of the limit.
    pub is_cut: bool,
    /// The epochs, each with its start time.
    pub epochs: Vec<(Span, u64)>,
    pub writes: WriteTimes,
    vacancies: Vec<Vacancy>,
    primaries: BTreeMap<GroupId, ServerId>,
    /// The groups whose primary has stepped down, but may resume.
    suspended: BTreeSet<GroupId>,
    /// The files whose loss has been recorded.
    lost: BTreeSet<String>,
    /// The number of the session's events that have been read.
    read: usize,
    /// For each signature, the indices of its occurrences in `events`.
    occurrences: BTreeMap<u32, Vec<usize>>,
}

/// Numbers the distinct event signatures, so that equivalent events in both runs get the same number.
#[derive(Clone, Debug, Default)]
pub(super) struct Signatures(BTreeMap<Vec<u8>, u32>);

impl Signatures {
    fn number(&mut self, signature: &EventKind) -> u32 {
        // Postcard can encode every event.
        let key = postcard::to_vec(signature).unwrap_or_default();
        let next = u32::try_from(self.0.len()).unwrap_or(u32::MAX);
        *self.0.entry(key).or_insert(next)
    }

    /// The signature of the loss of a file.
    fn loss(&mut self, file: &str) -> u32 {
        let mut key = vec![u8::MAX];
        key.extend_from_slice(file.as_bytes());
        let next = u32::try_from(self.0.len()).unwrap_or(u32::MAX);
        *self.0.entry(key).or_insert(next)
    }
}

impl Timeline {
    /// Starts at the start of the run.
    pub fn new(session: &Session) -> Self {
        let view = session.view();
        let primaries = view.coordinator.groups.iter().filter_map(|group| Some((group.id, group.primary?))).collect();
        let lost = view.ledger.rows.iter().filter(|row| row.verdict == Verdict::LostAcknowledged);
        Self {
            epochs: vec![(Span::ZERO, view.coordinator.epoch.0)],
            primaries,
            lost: lost.map(|row| row.name.clone()).collect(),
            read: session.events().len(),
            ..Self::default()
        }
    }

    /// Reads the events since the last call.
    pub fn read(&mut self, world: &mut Contender, names: &mut Names, signatures: &mut Signatures) {
        let session = world.session();
        let mut suspects: BTreeSet<Span> = BTreeSet::new();
        let mut found = Vec::new();
        for event in session.events().skip(self.read) {
            let at = event.at.since(session.start());
            self.follow(at, &event);
            self.writes.follow(session, at, &event);
            if can_lose(&event) {
                suspects.insert(at);
            }
            if is_notable(&event) && !session.concerns_nobody(&event) {
                let signature = signatures.number(&names.signature(session, &event));
                found.push(Happening {
                    at,
                    sentence: session.sentence(&event),
                    importance: event.importance(),
                    landmark: landmark(&event),
                    is_failed_read: is_failed_read(&event),
                    signature,
                    occurrence: 0,
                });
            }
        }
        self.read = session.events().len();
        found.extend(self.losses(world, &suspects, signatures));
        found.sort_by_key(|happening| happening.at);
        for happening in found {
            self.record(happening);
        }
    }

    /// The index of the counterpart of an event from the other run: the same occurrence of the same signature.
    pub fn counterpart(&self, happening: &Happening) -> Option<usize> {
        let occurrences = self.occurrences.get(&happening.signature)?;
        occurrences.get(usize::try_from(happening.occurrence).unwrap_or(usize::MAX)).copied()
    }

    /// The total time without a primary up to `until`, over all groups in use. Overlaps count once. A group whose
    /// files are all destroyed has nothing left to serve, and is left out.
    pub fn without_primary(&self, session: &Session, until: Span) -> Span {
        let mut total = 0;
        let mut covered = 0;
        let mut stretches: Vec<(u64, u64)> = self
            .vacancies
            .iter()
            .filter(|vacancy| vacancy.from <= until && !session.world.is_unused(vacancy.group))
            .filter(|vacancy| !session.world.group_spec(vacancy.group).is_some_and(|spec| spec.protocol.all_answer()))
            .filter(|vacancy| vacancy.until.is_some() || !is_destroyed(&session.world, vacancy.group))
            .map(|vacancy| (vacancy.from.as_micros(), vacancy.until.unwrap_or(until).min(until).as_micros()))
            .collect();
        stretches.sort_unstable();
        for (from, to) in stretches {
            total += to.saturating_sub(from.max(covered));
            covered = covered.max(to);
        }
        Span::from_micros(total)
    }

    fn record(&mut self, happening: Happening) {
        if self.events.len() >= TOLD_LIMIT {
            self.is_cut = true;
            return;
        }
        let occurrences = self.occurrences.entry(happening.signature).or_default();
        let occurrence = u32::try_from(occurrences.len()).unwrap_or(u32::MAX);
        occurrences.push(self.events.len());
        self.events.push(Happening { occurrence, ..happening });
    }

    fn follow(&mut self, at: Span, event: &Event) {
        match &event.kind {
            EventKind::ServerKilled { server }
            | EventKind::ServerCrashed { server, .. }
            | EventKind::DiskWiped { server }
            | EventKind::ServerRemoved { server }
            | EventKind::ServerPaused { server } => {
                let groups: Vec<GroupId> =
                    self.primaries.iter().filter(|(_, primary)| *primary == server).map(|(group, _)| *group).collect();
                for group in groups {
                    self.vacate(at, group);
                    // Only a paused server is still the leader when it runs again.
                    if !matches!(event.kind, EventKind::ServerPaused { .. }) {
                        self.primaries.remove(&group);
                    }
                }
            }
            EventKind::SteppedDown { server, group, .. } if self.primaries.get(group) == Some(server) => {
                self.primaries.remove(group);
                self.vacate(at, *group);
            }
            EventKind::ServerResumed { server } => {
                let is_leader =
                    |group: &GroupId| self.primaries.get(group) == Some(server) && !self.suspended.contains(group);
                let groups: Vec<GroupId> = self.primaries.keys().filter(|group| is_leader(group)).copied().collect();
                for group in groups {
                    self.fill(at, group);
                }
            }
            EventKind::BecamePrimary { server, group, .. } => {
                self.primaries.insert(*group, *server);
                self.suspended.remove(group);
                self.fill(at, *group);
            }
            EventKind::Protocol { server, group, fact } if self.primaries.get(group) == Some(server) => {
                match fact.serves_clients() {
                    Some(true) => {
                        self.suspended.remove(group);
                        self.fill(at, *group);
                    }
                    Some(false) => {
                        self.suspended.insert(*group);
                        self.vacate(at, *group);
                    }
                    None => {}
                }
            }
            _ => {}
        }
        // The coordinator's decision comes first, if there is a coordinator.
        if let EventKind::Promoted { epoch, .. } | EventKind::BecamePrimary { epoch, .. } = &event.kind
            && self.epochs.last().is_none_or(|(_, last)| *last < epoch.0)
        {
            self.epochs.push((at, epoch.0));
        }
    }

    fn vacate(&mut self, at: Span, group: GroupId) {
        if !self.vacancies.iter().any(|vacancy| vacancy.group == group && vacancy.until.is_none()) {
            self.vacancies.push(Vacancy { group, from: at, until: None });
        }
    }

    fn fill(&mut self, at: Span, filled: GroupId) {
        for Vacancy { group, until, .. } in &mut self.vacancies {
            if *group == filled && until.is_none() {
                *until = Some(at);
                self.writes.on_failover(at, filled);
            }
        }
    }

    /// The new losses of acknowledged writes, each at the time when the ledger first shows it.
    fn losses(
        &mut self,
        world: &mut Contender,
        suspects: &BTreeSet<Span>,
        signatures: &mut Signatures,
    ) -> Vec<Happening> {
        let now = world.clock();
        let mut found = Vec::new();
        if suspects.is_empty() || self.new_losses(world.session()).is_empty() {
            return found;
        }
        for at in suspects {
            world.seek(*at);
            for (file, reason) in self.new_losses(world.session()) {
                let signature = signatures.loss(&file);
                let sentence = format!("{file} was lost after it was acknowledged. {reason}");
                found.push(Happening {
                    at: *at,
                    sentence,
                    importance: Importance::Loss,
                    landmark: Some(Landmark::Loss),
                    is_failed_read: false,
                    signature,
                    occurrence: 0,
                });
                self.lost.insert(file);
            }
        }
        world.seek(now);
        found
    }

    fn new_losses(&self, session: &Session) -> Vec<(String, String)> {
        let rows = session.ledger().rows.into_iter();
        rows.filter(|row| row.verdict == Verdict::LostAcknowledged && !self.lost.contains(&row.name))
            .map(|row| (row.name, row.reason))
            .collect()
    }
}

/// Whether an event can cause the loss of an acknowledged write.
fn can_lose(event: &Event) -> bool {
    if let EventKind::Protocol { fact, .. } = &event.kind {
        return fact.forgets_deletion();
    }
    matches!(
        event.kind,
        EventKind::ServerKilled { .. }
            | EventKind::ServerCrashed { .. }
            | EventKind::ServerRemoved { .. }
            | EventKind::DiskWiped { .. }
            | EventKind::CopyRotted { .. }
            | EventKind::BecamePrimary { .. }
            | EventKind::Truncated { .. }
            | EventKind::FullCopyTaken { .. }
            | EventKind::OperationDone { .. }
    )
}

#[derive(Clone, Debug, Default)]
pub(super) struct Timelines {
    pub of: [Timeline; 2],
}

/// The resolution of the visible clock.
const RESOLUTION: Span = Span::from_millis(1);

impl Timelines {
    pub fn side(&self, side: Side) -> &Timeline {
        match side {
            Side::A => &self.of[0],
            Side::B => &self.of[1],
        }
    }

    /// Whether the event has a counterpart in the other run at the same time, within the clock's resolution.
    pub fn is_shared(&self, side: Side, happening: &Happening) -> bool {
        let other = self.side(side.other());
        other.counterpart(happening).and_then(|index| other.events.get(index)).is_some_and(|counterpart| {
            let one = Time::ZERO + counterpart.at;
            let two = Time::ZERO + happening.at;
            one.since(two).max(two.since(one)) < RESOLUTION
        })
    }
}

fn is_destroyed(world: &World, group: GroupId) -> bool {
    let mut files = world.files().filter(|file| world.group_of(*file) == Some(group)).peekable();
    let has_no_copy = |file| world.ledger_row(file).copies.iter().all(|(_, health)| *health == CopyHealth::Missing);
    files.peek().is_some() && files.all(|file| world.lost_write(file).is_some() && has_no_copy(file))
}
