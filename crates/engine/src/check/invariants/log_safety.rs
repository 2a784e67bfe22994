//! Four safety properties from figure 3 of the Raft paper. The fifth, election safety, is `one-primary-per-epoch`.

use std::collections::VecDeque;

use super::Invariant;
use crate::event::EventKind;
use crate::replication::{ConsensusLog, ConsensusRole, ConsensusState, EntryKind, Epoch, LogEntry, Position};
use crate::sim::{GroupId, ServerId};

/// How many of the highest indices are remembered. The checker is copied with each saved world, so it must stay small.
const INDICES_REMEMBERED: usize = 512;

/// An entry as some server has stored it.
#[derive(Clone, Copy, Debug)]
struct Stored {
    server: ServerId,
    term: Epoch,
    kind: EntryKind,
    previous_term: Epoch,
}

/// An entry that some server has committed.
#[derive(Clone, Copy, Debug)]
struct Committed {
    server: ServerId,
    term: Epoch,
    /// The earliest term in which a server knew it to be committed.
    in_term: Epoch,
}

/// What is known about one index.
#[derive(Clone, Debug, Default)]
struct Slot {
    stored: Vec<Stored>,
    committed: Option<Committed>,
}

/// What the logs of one group have held.
#[derive(Clone, Debug, Default)]
pub(super) struct LogSafety {
    first_index: u64,
    slots: VecDeque<Slot>,
    /// Each leader with its term and the end of its log, when it was last seen.
    leaders: Vec<(ServerId, Epoch, Position)>,
}

type Broken = (Invariant, String);

impl LogSafety {
    /// The server whose log an event may have changed.
    pub fn subject(kind: &EventKind) -> Option<(ServerId, GroupId)> {
        match kind {
            EventKind::UpdateLogged { server, group, .. }
            | EventKind::UpdateOnDisk { server, group, .. }
            | EventKind::EntryOnDisk { server, group, .. }
            | EventKind::Committed { server, group, .. }
            | EventKind::Truncated { server, group, .. }
            | EventKind::FullCopyTaken { server, group, .. }
            | EventKind::BecamePrimary { server, group, .. } => Some((*server, *group)),
            _ => None,
        }
    }

    pub fn observe(
        &mut self,
        kind: &EventKind,
        server: ServerId,
        state: &ConsensusState,
        log: &dyn ConsensusLog,
    ) -> Vec<Broken> {
        let broken = match *kind {
            EventKind::UpdateOnDisk { index, .. } | EventKind::EntryOnDisk { index, .. } => {
                self.check_matching(server, log, index)
            }
            EventKind::Committed { epoch, index, .. } => {
                self.check_commit(server, state.term, log, Position { epoch, index })
            }
            EventKind::BecamePrimary { epoch, .. } => self.check_completeness(server, epoch, log),
            _ => None,
        };
        broken.into_iter().chain(self.check_append_only(server, state, log)).collect()
    }

    fn slot(&mut self, index: u64) -> Option<&mut Slot> {
        while self.first_index + (self.slots.len() as u64) <= index {
            self.slots.push_back(Slot::default());
            if self.slots.len() > INDICES_REMEMBERED {
                self.slots.pop_front();
                self.first_index += 1;
            }
        }
        self.slots.get_mut(usize::try_from(index.checked_sub(self.first_index)?).ok()?)
    }

    /// If equal positions always have equal entries and equal predecessors, the logs agree by induction.
    fn check_matching(&mut self, server: ServerId, log: &dyn ConsensusLog, index: u64) -> Option<Broken> {
        let LogEntry { position: Position { epoch: term, .. }, kind } = log.entry(index)?;
        let previous_term = log.term_at(index - 1)?;
        let stored = &mut self.slot(index)?.stored;
        let Some(other) = stored.iter().find(|other| other.term == term) else {
            stored.push(Stored { server, term, kind, previous_term });
            return None;
        };
        ((other.kind, other.previous_term) != (kind, previous_term)).then(|| {
            let sentence = format!(
                "{} and {server} both stored an entry {index} from term {term}, but their logs differ",
                other.server
            );
            (Invariant::LogMatching, sentence)
        })
    }

    /// Goes back from the new commit index to the first entry that is already known to be committed.
    fn check_commit(
        &mut self,
        server: ServerId,
        in_term: Epoch,
        log: &dyn ConsensusLog,
        end: Position,
    ) -> Option<Broken> {
        for index in (1..=end.index).rev() {
            let term = if index == end.index { end.epoch } else { log.term_at(index)? };
            match &mut self.slot(index)?.committed {
                Some(other) if other.term != term => {
                    let sentence = format!(
                        "{server} applied entry {index} from term {term}, but {} had applied entry {index} from term {}",
                        other.server, other.term
                    );
                    return Some((Invariant::StateMachineSafety, sentence));
                }
                Some(other) if other.in_term <= in_term => return None,
                slot => *slot = Some(Committed { server, term, in_term }),
            }
        }
        None
    }

    /// Late votes can elect the leader of a term that is already over. It needs no entries committed in later terms.
    fn check_completeness(&self, leader: ServerId, term: Epoch, log: &dyn ConsensusLog) -> Option<Broken> {
        let committed =
            (self.first_index..).zip(&self.slots).filter_map(|(index, slot)| Some((index, slot.committed?)));
        let mut owed = committed.filter(|(index, entry)| entry.in_term < term && *index >= log.snapshot_end().index);
        let (index, entry) = owed.find(|(index, entry)| log.term_at(*index) != Some(entry.term))?;
        let sentence = format!(
            "{leader} became leader of term {term} without the committed entry {index} from term {}",
            entry.term
        );
        Some((Invariant::LeaderCompleteness, sentence))
    }

    fn check_append_only(
        &mut self,
        server: ServerId,
        state: &ConsensusState,
        log: &dyn ConsensusLog,
    ) -> Option<Broken> {
        let place = self.leaders.iter().position(|(leader, ..)| *leader == server);
        let before = place.map(|place| self.leaders.swap_remove(place));
        if state.role != ConsensusRole::Leader {
            return None;
        }
        self.leaders.push((server, state.term, log.last()));
        let (_, term, end) = before.filter(|(_, term, _)| *term == state.term)?;
        (end.index >= log.snapshot_end().index && log.term_at(end.index) != Some(end.epoch)).then(|| {
            let sentence =
                format!("{server} lost entry {} of its own log while it was leader of term {term}", end.index);
            (Invariant::LeaderAppendOnly, sentence)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::replication::Voter;

    const GROUP: GroupId = GroupId(0);

    /// A log of no-ops with these terms.
    struct Terms<'a>(&'a [u64]);

    impl ConsensusLog for Terms<'_> {
        fn snapshot_end(&self) -> Position {
            Position::default()
        }

        fn last(&self) -> Position {
            self.entry(self.0.len() as u64).map_or_default(|entry| entry.position)
        }

        fn entry(&self, index: u64) -> Option<LogEntry> {
            let term = self.0.get(usize::try_from(index.checked_sub(1)?).ok()?)?;
            Some(LogEntry { position: Position { epoch: Epoch(*term), index }, kind: EntryKind::NoOp })
        }

        fn voters(&self) -> &[Voter] {
            &[]
        }
    }

    #[derive(Clone, Copy)]
    enum Action {
        Stores,
        Commits,
        Wins,
        StoresAsLeader,
    }

    /// Each step is a server, its term, its log and what it does with the last entry.
    fn broken(steps: &[(u16, u64, &[u64], Action)]) -> Vec<Invariant> {
        let mut safety = LogSafety::default();
        let step = |&(server, term, terms, action): &(u16, u64, &[u64], Action)| {
            let server = ServerId(server);
            let term = Epoch(term);
            let log = Terms(terms);
            let Position { epoch, index } = log.last();
            let kind = match action {
                Action::Stores | Action::StoresAsLeader => {
                    EventKind::EntryOnDisk { server, group: GROUP, epoch, index }
                }
                Action::Commits => EventKind::Committed { server, group: GROUP, epoch, index },
                Action::Wins => EventKind::BecamePrimary { server, group: GROUP, epoch: term },
            };
            let leads = matches!(action, Action::Wins | Action::StoresAsLeader);
            let role = if leads { ConsensusRole::Leader } else { ConsensusRole::Follower };
            let state = ConsensusState {
                role,
                term,
                voted_for: None,
                votes: Vec::new(),
                leader: None,
                timer: None,
                commit_index: 0,
            };
            safety.observe(&kind, server, &state, &log)
        };
        steps.iter().flat_map(step).map(|(invariant, _)| invariant).collect()
    }

    #[test]
    fn equal_entries_need_equal_predecessors() {
        assert_eq!(broken(&[(1, 3, &[1, 3], Action::Stores), (2, 3, &[1, 2], Action::Stores)]), []);
        assert_eq!(
            broken(&[(1, 3, &[1, 3], Action::Stores), (2, 3, &[2, 3], Action::Stores)]),
            [Invariant::LogMatching]
        );
    }

    #[test]
    fn only_a_former_leader_may_lose_entries() {
        assert_eq!(broken(&[(1, 2, &[1, 1], Action::Wins), (1, 3, &[1, 3], Action::Stores)]), []);
        assert_eq!(
            broken(&[(1, 2, &[1, 1], Action::Wins), (1, 2, &[1, 2], Action::StoresAsLeader)]),
            [Invariant::LeaderAppendOnly]
        );
    }

    #[test]
    fn only_a_leader_of_a_later_term_needs_the_committed_entries() {
        assert_eq!(broken(&[(1, 3, &[1, 3], Action::Commits), (2, 2, &[1], Action::Wins)]), []);
        assert_eq!(
            broken(&[(1, 3, &[1, 3], Action::Commits), (2, 4, &[1], Action::Wins)]),
            [Invariant::LeaderCompleteness]
        );
    }

    #[test]
    fn an_index_is_committed_with_one_entry() {
        assert_eq!(broken(&[(1, 2, &[1, 2], Action::Commits), (2, 3, &[1, 2, 3], Action::Commits)]), []);
        assert_eq!(
            broken(&[(1, 2, &[1, 2], Action::Commits), (2, 3, &[1, 3, 3], Action::Commits)]),
            [Invariant::StateMachineSafety]
        );
    }
}
