//! Which servers should have a file, as a pure function of the servers' state and the wanted number.

use std::collections::BTreeSet;

use crate::sim::{ServerId, ZoneId};

/// How well a server can take a copy, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Condition {
    Ready,
    /// Its disk is marked as full, or has stalled.
    DiskFaulty,
    /// It lacks the file, and its other files leave no room for it.
    NoRoom,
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

    /// A member with a faulty disk that is on its way out would hold up the writes if it stayed.
    fn may_fill_place(&self) -> bool {
        self.is_running() && (self.condition != Condition::DiskFaulty || self.standing == Standing::Empty)
    }

    pub fn has_disk(&self) -> bool {
        self.condition < Condition::Killed
    }

    pub fn is_ready(&self) -> bool {
        self.condition == Condition::Ready
    }

    /// Whether it is running, but can't get or store updates.
    pub fn is_blocked(&self) -> bool {
        self.is_running() && !self.is_ready()
    }
}

/// A server that the user has decided about, so that it is neither added nor removed.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Wish {
    /// The command that is being carried out, or that still waits for it, names it.
    Named(ServerId),
    /// An earlier command told it to give up its copy. That holds unless the file would be worse off without it.
    Donor(ServerId),
}

/// One file's need for servers.
#[derive(Clone, Copy)]
pub(crate) struct Choice<'a> {
    /// The servers that stay in the cluster.
    pub candidates: &'a [Candidate],
    /// The wanted number of copies.
    pub count: usize,
    /// So many servers are chosen even if they are down. The other places wait for any server that is free.
    pub required: usize,
    pub wish: Option<Wish>,
    /// Whether a new server could get the file from somewhere. Otherwise none is replaced.
    pub has_source: bool,
}

impl Choice<'_> {
    /// The servers that should have the file. As many of the `current` ones as possible keep their places.
    pub fn servers(&self, current: &[ServerId]) -> Vec<ServerId> {
        let mut chosen = self.adjusted(current);
        let is_any_running = self.find(&chosen).any(Candidate::is_running);
        match self.wish {
            Some(Wish::Named(_)) if !is_any_running => {
                // The named server has the last running copy, so that moves to a free server.
                chosen.pop();
                self.adjusted(&chosen)
            }
            Some(Wish::Donor(donor)) => {
                let unrestricted = Self { wish: None, ..*self }.adjusted(current);
                let is_as_good = chosen.len() == unrestricted.len() && is_any_running;
                if is_as_good && unrestricted.contains(&donor) { chosen } else { unrestricted }
            }
            _ => chosen,
        }
    }

    /// Like [`Self::servers`], with one that is ready if there is any.
    pub fn with_ready_server(&self, current: &[ServerId]) -> Vec<ServerId> {
        let mut chosen = self.servers(current);
        let is_ready = |server: &Candidate| server.is_ready();
        if !self.find(&chosen).any(is_ready)
            && let Some(spare) = self.best_spare(&[], is_ready)
        {
            chosen.pop();
            chosen.push(spare.id);
        }
        chosen
    }

    /// The servers of a new file, the `preferred` ones first if they are ready. The first one becomes its primary.
    pub fn first_servers(&self, preferred: &[ServerId], takes_all: bool) -> Vec<ServerId> {
        let is_named = |server: &Candidate| Some(server.id) == self.decided();
        let mut preferred: Vec<&Candidate> =
            self.find(preferred).filter(|server| takes_all || server.is_running() || is_named(server)).collect();
        preferred.sort_by_key(|server| server.is_suspected || !server.is_ready());
        self.adjusted(&preferred.iter().map(|server| server.id).take(self.count).collect::<Vec<_>>())
    }

    fn decided(&self) -> Option<ServerId> {
        self.wish.map(|(Wish::Named(server) | Wish::Donor(server))| server)
    }

    fn find(&self, servers: &[ServerId]) -> impl Iterator<Item = &Candidate> {
        servers.iter().filter_map(|id| self.candidates.iter().find(|candidate| candidate.id == *id))
    }

    /// Drops the surplus servers, replaces those that can't get the file, and fills the open places.
    fn adjusted(&self, current: &[ServerId]) -> Vec<ServerId> {
        let mut chosen: Vec<&Candidate> = self.find(current).collect();
        while chosen.len() > self.count
            && let Some(surplus) = self.least_needed(&chosen)
        {
            let zones = zone_count(&chosen);
            chosen.retain(|server| server.id != surplus);
            if zone_count(&chosen) < zones && chosen.len() == self.count {
                self.spread(&mut chosen);
            }
        }
        for place in 0..chosen.len() {
            if let Some(spare) = self.replacement(&chosen, chosen[place]) {
                chosen[place] = spare;
            }
        }
        while chosen.len() < self.count
            && let Some(spare) =
                self.best_spare(&chosen, |spare| spare.may_fill_place() || chosen.len() < self.required)
        {
            chosen.push(spare);
        }
        chosen.iter().map(|server| server.id).collect()
    }

    /// Moves one of two copies in a zone to a zone without any.
    fn spread<'a>(&'a self, chosen: &mut Vec<&'a Candidate>) {
        let crowded: Vec<&Candidate> =
            chosen.iter().copied().filter(|server| copies_in(server.zone, chosen) > 1).collect();
        let is_fit = |spare: &Candidate| spare.is_ready() && copies_in(spare.zone, chosen) == 0;
        if self.wish.is_none()
            && let Some(surplus) = self.least_needed(&crowded)
            && let Some(spare) = self.best_spare(chosen, is_fit)
        {
            chosen.retain(|server| server.id != surplus);
            chosen.push(spare);
        }
    }

    /// A server that has a copy keeps its place, however long it is away.
    fn replacement(&self, chosen: &[&Candidate], server: &Candidate) -> Option<&Candidate> {
        if !self.has_source || server.standing != Standing::Empty || Some(server.id) == self.decided() {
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
            Condition::DiskFaulty
            | Condition::NoRoom
            | Condition::Unreachable
            | Condition::Paused
            | Condition::Crashed => self.best_spare(chosen, |spare| spare.is_ready() && !is_in_sync(spare)),
        }
    }

    fn best_spare(&self, chosen: &[&Candidate], is_fit: impl Fn(&Candidate) -> bool) -> Option<&Candidate> {
        let is_spare = |id| Some(id) != self.decided() && chosen.iter().all(|server| server.id != id);
        let spares = self.candidates.iter().filter(|spare| is_fit(spare) && is_spare(spare.id));
        spares.min_by_key(|spare| (spare.condition, spare.is_suspected, copies_in(spare.zone, chosen), spare.load))
    }

    /// The server whose copy would be missed least. Ties go to the one that was chosen last.
    fn least_needed(&self, chosen: &[&Candidate]) -> Option<ServerId> {
        let in_sync = chosen.iter().filter(|server| server.standing <= Standing::InSync).count();
        let open = chosen.iter().filter(|server| Some(server.id) != self.decided());
        let least = open.max_by_key(|server| {
            let is_last_in_sync = in_sync == 1 && server.standing <= Standing::InSync;
            let neighbours = copies_in(server.zone, chosen);
            (!is_last_in_sync, server.condition, server.is_suspected, server.standing, neighbours, server.load)
        });
        least.map(|server| server.id)
    }
}

fn zone_count(chosen: &[&Candidate]) -> usize {
    chosen.iter().map(|server| server.zone).collect::<BTreeSet<_>>().len()
}

fn copies_in(zone: ZoneId, chosen: &[&Candidate]) -> usize {
    chosen.iter().filter(|server| server.zone == zone && server.has_disk()).count()
}

#[cfg(test)]
mod tests {
    use super::Condition::{Crashed, DiskFaulty, GivenUp, Killed, NoRoom, Ready, Unreachable};
    use super::Standing::{Behind, Empty, InSync, Leader};
    use super::*;

    const S1: ServerId = ServerId(1);
    const S2: ServerId = ServerId(2);
    const S3: ServerId = ServerId(3);

    /// S1 and S2 share a zone.
    fn cluster(conditions: [Condition; 3], standings: [Standing; 3]) -> [Candidate; 3] {
        core::array::from_fn(|index| Candidate {
            id: [S1, S2, S3][index],
            zone: ZoneId([0, 0, 1][index]),
            condition: conditions[index],
            standing: standings[index],
            is_suspected: false,
            load: 0,
        })
    }

    fn choice(candidates: &[Candidate], count: usize, wish: Option<Wish>) -> Choice<'_> {
        Choice { candidates, count, required: 1, wish, has_source: true }
    }

    #[test]
    fn a_new_copy_goes_to_another_zone_unless_that_server_is_unusable() {
        for condition in [Ready, DiskFaulty, NoRoom, Unreachable, Crashed, GivenUp] {
            let servers = cluster([Ready, Ready, condition], [Leader, Empty, Empty]);
            let expected = [S1, if condition == Ready { S3 } else { S2 }];
            assert_eq!(choice(&servers, 2, None).servers(&[S1]), expected, "{condition:?}");
            assert_eq!(choice(&servers, 2, None).servers(&[S1, S3]), expected, "{condition:?}");
            assert_eq!(choice(&servers, 2, Some(Wish::Named(S1))).first_servers(&[S1], false), expected);
        }
    }

    #[test]
    fn a_server_keeps_its_place_while_it_has_a_copy_or_may_be_restarted() {
        for servers in [
            cluster([Ready, Crashed, Ready], [Leader, Behind, Empty]),
            cluster([Ready, Killed, Ready], [Leader, Empty, Empty]),
        ] {
            assert_eq!(choice(&servers, 2, None).servers(&[S1, S2]), [S1, S2]);
        }
    }

    #[test]
    fn the_least_usable_copy_is_dropped_but_never_the_last_one_in_sync() {
        let servers = cluster([Ready, Ready, DiskFaulty], [Leader, InSync, InSync]);
        assert_eq!(choice(&servers, 2, None).servers(&[S1, S2, S3]), [S1, S2]);
        let servers = cluster([Crashed, Ready, Ready], [InSync, Behind, Empty]);
        assert_eq!(choice(&servers, 1, None).servers(&[S1, S2]), [S1]);
    }

    #[test]
    fn the_last_running_copy_moves_to_a_free_server() {
        let servers = cluster([Ready, Crashed, Ready], [Leader, Behind, Empty]);
        assert_eq!(choice(&servers, 1, Some(Wish::Named(S1))).servers(&[S2]), [S3]);
    }

    #[test]
    fn a_donor_gets_its_place_back_only_if_no_other_server_runs() {
        for (third, expected) in [(Ready, S3), (Crashed, S1)] {
            let servers = cluster([Ready, GivenUp, third], [Leader, Empty, Empty]);
            assert_eq!(choice(&servers, 1, Some(Wish::Donor(S1))).servers(&[S2]), [expected]);
        }
    }

    #[test]
    fn a_new_file_begins_on_a_server_that_is_ready() {
        let servers = cluster([Unreachable, Ready, Ready], [Empty; 3]);
        assert_eq!(choice(&servers, 3, None).first_servers(&[S1, S2, S3], true), [S2, S3, S1]);
        assert_eq!(choice(&servers, 2, None).first_servers(&[S1, S2, S3], false), [S2, S3]);
    }
}
