//! Which servers should have a file, as a pure function of the servers' state and the wanted number.

use crate::sim::{ServerId, ZoneId};

/// How well a server can take a copy, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Condition {
    Ready,
    DiskFull,
    Unreachable,
    Paused,
    Crashed,
    /// Its disk is destroyed, but it may still be restarted in time.
    Killed,
    /// Its disk is destroyed, and the cluster no longer waits for it.
    GivenUp,
}

/// What a server has of the file, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Standing {
    Leader,
    InSync,
    /// It has a copy that may lack writes.
    Behind,
    Empty,
}

/// A server, as one file sees it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Candidate {
    pub id: ServerId,
    pub zone: ZoneId,
    pub condition: Condition,
    pub standing: Standing,
    pub is_suspected: bool,
    /// The number of other files that are assigned to it.
    pub load: usize,
}

impl Candidate {
    pub fn is_running(&self) -> bool {
        self.condition < Condition::Paused
    }

    pub fn has_disk(&self) -> bool {
        self.condition < Condition::Killed
    }
}

/// One file's need for servers.
pub(crate) struct Choice<'a> {
    /// The servers that stay in the cluster.
    pub candidates: &'a [Candidate],
    /// The wanted number of copies.
    pub count: usize,
    /// So many servers are chosen even if they are down. The other places wait for any server that is free.
    pub required: usize,
    /// The user has decided about this server, so it is neither added nor removed.
    pub decided: Option<ServerId>,
    /// Whether a new server could get the file from somewhere. Otherwise none is replaced.
    pub has_source: bool,
}

impl Choice<'_> {
    /// The servers that should have the file. As many of the `current` ones as possible keep their places.
    pub fn servers(&self, current: &[ServerId]) -> Vec<ServerId> {
        let candidate = |id: &ServerId| self.candidates.iter().find(|candidate| candidate.id == *id);
        let mut chosen: Vec<&Candidate> = current.iter().filter_map(candidate).collect();
        while chosen.len() > self.count
            && let Some(surplus) = self.least_needed(&chosen)
        {
            chosen.retain(|server| server.id != surplus);
        }
        for place in 0..chosen.len() {
            if let Some(spare) = self.replacement(&chosen, chosen[place]) {
                chosen[place] = spare;
            }
        }
        while chosen.len() < self.count
            && let Some(spare) = self.best_spare(&chosen, |spare| spare.is_running() || chosen.len() < self.required)
        {
            chosen.push(spare);
        }
        chosen.iter().map(|server| server.id).collect()
    }

    /// A server that has a copy keeps its place, however long it is away.
    fn replacement(&self, chosen: &[&Candidate], server: &Candidate) -> Option<&Candidate> {
        if !self.has_source || server.standing != Standing::Empty || Some(server.id) == self.decided {
            return None;
        }
        let is_in_sync = |server: &Candidate| server.standing <= Standing::InSync;
        let is_any_copy_kept =
            self.candidates.iter().any(is_in_sync) || chosen.iter().any(|server| server.standing != Standing::Empty);
        // The last copy is never surplus.
        if !is_any_copy_kept && let Some(holder) = self.best_spare(chosen, |spare| spare.standing == Standing::Behind) {
            return Some(holder);
        }
        match server.condition {
            Condition::Ready | Condition::Killed => None,
            Condition::GivenUp => self.best_spare(chosen, Candidate::is_running),
            // A spare that is in sync is giving up its copy, and taking it would cancel that move.
            Condition::DiskFull | Condition::Unreachable | Condition::Paused | Condition::Crashed => {
                self.best_spare(chosen, |spare| spare.condition == Condition::Ready && !is_in_sync(spare))
            }
        }
    }

    fn best_spare(&self, chosen: &[&Candidate], is_fit: impl Fn(&Candidate) -> bool) -> Option<&Candidate> {
        let is_spare = |id| Some(id) != self.decided && chosen.iter().all(|server| server.id != id);
        let spares = self.candidates.iter().filter(|spare| is_fit(spare) && is_spare(spare.id));
        spares.min_by_key(|spare| (spare.condition, spare.is_suspected, copies_in(spare.zone, chosen), spare.load))
    }

    /// The server whose copy would be missed least. Ties go to the one that was chosen last.
    fn least_needed(&self, chosen: &[&Candidate]) -> Option<ServerId> {
        let in_sync = chosen.iter().filter(|server| server.standing <= Standing::InSync).count();
        let open = chosen.iter().filter(|server| Some(server.id) != self.decided);
        let least = open.max_by_key(|server| {
            let is_last_in_sync = in_sync == 1 && server.standing <= Standing::InSync;
            let neighbours = copies_in(server.zone, chosen);
            (!is_last_in_sync, server.condition, server.is_suspected, server.standing, neighbours, server.load)
        });
        least.map(|server| server.id)
    }
}

fn copies_in(zone: ZoneId, chosen: &[&Candidate]) -> usize {
    chosen.iter().filter(|server| server.zone == zone && server.has_disk()).count()
}
