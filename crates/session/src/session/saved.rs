//! The worlds that a session has saved, from which a seek starts: so many that a seek is short, and no more than there is
//! memory for.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::World;

use super::live_chaos::LiveChaos;
use super::observer::Observer;

/// How far apart worlds are saved at first: after so many events, or after this time where less happens. So much a seek has to
/// run again at most.
const FIRST_DISTANCE: Distance = Distance { events: 8_000, span: Span::from_millis(1_000) };
/// How many are kept. A world of some servers under load has about half a megabyte of its own, and with so many a seek in the
/// longest run still has to run no more than twice as much again as in a short one.
const MOST: usize = 128;
/// How many servers all saved worlds may have together, which is what their memory depends on. A large cluster has
/// fewer saved worlds, and longer seeks.
const SERVERS_SAVED: usize = 6_400;
/// How many are kept however large the cluster is.
const FEWEST: usize = 4;

/// A world as it was at some time, with the numbers of events and commands until then.
#[derive(Clone)]
pub(super) struct Saved {
    pub world: World,
    pub observer: Observer,
    pub events: usize,
    pub commands: usize,
    pub planned: usize,
    pub refused: usize,
    pub live_chaos: LiveChaos,
}

/// How much lies between two saved worlds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Distance {
    events: usize,
    span: Span,
}

impl Distance {
    /// Whether it is this far from a saved world to a moment with so many events before it.
    fn is_reached(self, (from, saved): (Time, &Saved), now: Time, events: usize) -> bool {
        events - saved.events >= self.events || now.since(from) >= self.span
    }
}

/// The saved worlds of a run, by their times. Copies of a session share them.
#[derive(Clone)]
pub(super) struct SavedWorlds {
    worlds: BTreeMap<Time, Arc<Saved>>,
    /// How far apart they are: the further, the longer the run is.
    distance: Distance,
    /// How many are kept.
    most: usize,
    /// If set, worlds are saved at these times and no others.
    only_at: Option<BTreeSet<Time>>,
}

impl SavedWorlds {
    /// None yet, of a cluster of so many servers.
    pub fn for_cluster(servers: usize) -> Self {
        let most = (SERVERS_SAVED / servers.max(1)).clamp(FEWEST, MOST);
        Self { worlds: BTreeMap::new(), distance: FIRST_DISTANCE, most, only_at: None }
    }

    pub fn save_only_at(&mut self, times: BTreeSet<Time>) {
        self.only_at = Some(times);
    }

    /// The last one that is not after `to`.
    pub fn last_until(&self, to: Time) -> Option<(Time, &Saved)> {
        self.worlds.range(..=to).next_back().map(|(at, saved)| (*at, &**saved))
    }

    /// Whether so much has happened since the last one that another one is worth its memory.
    pub fn is_due(&self, now: Time, events: usize) -> bool {
        self.only_at.as_ref().is_none_or(|times| times.contains(&now))
            && self.last_until(now).is_none_or(|last| self.distance.is_reached(last, now, events))
    }

    /// Keeps a world; if there are too many, every other one goes, and those to come are as far apart as the others then are.
    pub fn add(&mut self, at: Time, saved: Saved) {
        self.worlds.entry(at).or_insert_with(|| Arc::new(saved));
        if self.worlds.len() <= self.most {
            return;
        }
        let Distance { events, span } = self.distance;
        let distance = Distance { events: 2 * events, span: Span::from_micros(2 * span.as_micros()) };
        let mut last: Option<(Time, Arc<Saved>)> = None;
        self.worlds.retain(|at, saved| {
            let known = last.as_ref().map(|(at, saved)| (*at, &**saved));
            let stays = known.is_none_or(|known| distance.is_reached(known, *at, saved.events));
            if stays {
                last = Some((*at, Arc::clone(saved)));
            }
            stays
        });
        self.distance = distance;
    }

    /// Forgets what a command at `now` replaces. The first one is from when the learner enters, and stays.
    pub fn forget_from(&mut self, now: Time) {
        let first = self.worlds.keys().next().copied();
        self.worlds.retain(|at, _| *at < now || Some(*at) == first);
    }

    /// Keeps those that will do.
    pub fn retain(&mut self, mut will_do: impl FnMut(Time, &Saved) -> bool) {
        self.worlds.retain(|at, saved| will_do(*at, saved));
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::world::Command;
    use replicarium_scenario::Scenario;

    use super::*;
    use crate::session::Session;

    fn session() -> Session {
        let scenario = Scenario::by_slug("three-copies").expect("it is built in");
        let busy = scenario.set("clients[1].workload", "{ rate = 400, read_percent = 0 }").expect("it is sound");
        Session::new(&Arc::new(busy), 7)
    }

    #[test]
    fn wherever_one_goes_the_events_are_those_of_the_first_time() {
        let mut session = session();
        session.advance(session.start() + Span::from_millis(8_000));
        let (end, hash, count) = (session.end(), session.trace_hash(), session.events().len());
        assert!(count > 2 * FIRST_DISTANCE.events, "{count}");
        assert!(session.saved.worlds.len() > 4, "worlds are saved by what happens, not by time alone");
        for milliseconds in [3_990, 1_234, 20, 3_000, 7] {
            let to = session.start() + Span::from_millis(milliseconds);
            session.seek(to);
            assert_eq!(session.now(), to);
            assert!(session.events().iter().all(|event| event.at <= to), "{to}");
            session.seek(end);
            assert_eq!((session.events().len(), session.trace_hash()), (count, hash.clone()));
        }
    }

    #[test]
    fn a_run_that_stops_saving_keeps_a_world_for_each_expectation_and_seeks_all_the_same() {
        let text = "version = 2\nuntil = \"9 s\"\n[[expect]]\ntime = \"5.01 s\"\nverdict = \"safe\"\n";
        let mut saving = Session::new(&Arc::new(Scenario::parse("a.toml", text).expect("it is sound")), 7);
        let mut session = saving.clone();
        session.stop_saving_worlds();
        let start = session.start();
        for run in [&mut session, &mut saving] {
            run.advance(start + Span::from_millis(8_000));
            run.seek(start + Span::from_millis(3_333));
        }
        assert!(session.saved.worlds.keys().eq(&[start, start + Span::from_millis(5_000)]));
        assert_eq!(saving.saved.worlds.len(), 9);
        assert_eq!(session.trace_hash(), saving.trace_hash());
    }

    #[test]
    fn a_command_in_the_past_replaces_what_was_met_before() {
        let mut session = session();
        session.advance(session.start() + Span::from_millis(2_000));
        let at = session.start() + Span::from_millis(500);
        session.seek(at);
        session.apply(Command::Crash { server: replicarium_engine::sim::ServerId(1) }).expect("it runs");
        session.advance(at + Span::from_millis(1_500));
        let mut other = self::session();
        other.advance(at);
        other.apply(Command::Crash { server: replicarium_engine::sim::ServerId(1) }).expect("it runs");
        other.advance(at + Span::from_millis(1_500));
        assert_eq!(session.trace_hash(), other.trace_hash());
    }

    #[test]
    fn a_large_cluster_keeps_few_worlds_and_seeks_all_the_same() {
        let scenario = Scenario::parse("large.toml", "version = 2\n[cluster]\nservers = 400\n").expect("it is sound");
        let mut session = Session::new(&Arc::new(scenario), 7);
        let middle = session.start() + Span::from_millis(700);
        session.advance(middle);
        let hash = session.trace_hash();
        session.advance(session.start() + Span::from_millis(6_000));
        assert!(session.events().len() > 16 * FIRST_DISTANCE.events, "{}", session.events().len());
        assert!(session.saved.worlds.len() <= 16, "{}", session.saved.worlds.len());
        session.seek(middle);
        assert_eq!(session.trace_hash(), hash);
    }

    #[test]
    fn no_more_worlds_are_kept_than_there_is_memory_for_and_they_stay_spread() {
        let session = session();
        let mut worlds = SavedWorlds::for_cluster(3);
        let of =
            |events| Saved { events, ..Saved::clone(session.saved.worlds.values().next().expect("the first one")) };
        // A run of two million events, in looks that are a thousand events apart.
        let looks = |worlds: &mut SavedWorlds, from: usize| {
            let mut saved = 0;
            for events in (from..=2_000_000).step_by(1_000) {
                let at = Time::from_micros(events as u64);
                if worlds.is_due(at, events) {
                    worlds.add(at, of(events));
                    saved += 1;
                }
                assert!(worlds.worlds.len() <= MOST);
            }
            saved
        };
        assert!(looks(&mut worlds, 0) > MOST);
        assert!(worlds.worlds.contains_key(&Time::ZERO), "the first one stays");
        let events: Vec<usize> = worlds.worlds.values().map(|saved| saved.events).chain([2_000_000]).collect();
        assert!(events.windows(2).all(|two| two[1] - two[0] <= 2 * FIRST_DISTANCE.events), "{events:?}");
        // Who goes the same way again saves nothing anew.
        assert_eq!(looks(&mut worlds, 0), 0);
    }
}
