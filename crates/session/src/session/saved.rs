//! The saved worlds from which seeks start. Their number balances seek time against memory.
//!
//! A session saves up to 128 clones, and fewer for a cluster with many servers or groups. A run that only moves forward,
//! as on the command line, calls `Session::stop_saving_worlds`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::World;

use super::live_chaos::LiveChaos;
use super::observer::Observer;
use super::plan::Refusal;

/// The initial spacing of saved worlds, in events or in time, whichever comes first. It bounds how much a seek has to
/// replay.
const INITIAL_DISTANCE: Distance = Distance { events: 8_000, span: Span::from_millis(1_000) };
/// Each group makes a clone slower and larger. Time alone therefore justifies another saved world only after this many
/// events per group.
const EVENTS_PER_GROUP: usize = 16;
/// The maximum number of saved worlds. A world of a few busy servers has about half a megabyte of unshared data. With
/// this many, a seek in the longest run replays at most twice as much as in a short one.
const WORLDS_LIMIT: usize = 128;
/// The maximum number of servers across all saved worlds, which determines their memory use. A large cluster gets fewer
/// saved worlds and slower seeks.
const SAVED_SERVERS_LIMIT: usize = 6_400;
/// The same for the protocol instances. One fault wakes every group, and then a world shares none of them with the
/// previous one.
const SAVED_INSTANCES_LIMIT: usize = 25_600;
/// The limit never falls below this, however large the cluster is.
const MIN_WORLDS: usize = 4;

/// A snapshot of a world, with the session's event and command counts at that time.
#[derive(Clone)]
pub(super) struct Saved {
    pub world: World,
    pub observer: Observer,
    pub events: usize,
    pub commands: usize,
    pub planned: usize,
    pub refused: Arc<Vec<Refusal>>,
    pub has_plan_ended: bool,
    pub live_chaos: LiveChaos,
}

/// The spacing between two saved worlds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Distance {
    events: usize,
    span: Span,
}

impl Distance {
    /// Whether the point given by `now` and `events` is at least this far from a saved world.
    fn is_reached(self, (from, saved): (Time, &Saved), now: Time, events: usize) -> bool {
        let passed = events - saved.events;
        passed >= self.events
            || (now.since(from) >= self.span && passed >= EVENTS_PER_GROUP * saved.world.group_count())
    }
}

/// The saved worlds of a run, by time. Clones of a session share them.
#[derive(Clone)]
pub(super) struct SavedWorlds {
    worlds: BTreeMap<Time, Arc<Saved>>,
    /// The current spacing, which grows with the run.
    distance: Distance,
    /// If set, worlds are saved at these times and no others.
    only_at: Option<BTreeSet<Time>>,
}

impl SavedWorlds {
    pub fn new() -> Self {
        Self { worlds: BTreeMap::new(), distance: INITIAL_DISTANCE, only_at: None }
    }

    pub fn save_only_at(&mut self, times: BTreeSet<Time>) {
        self.only_at = Some(times);
    }

    /// The last world at or before `to`.
    pub fn last_until(&self, to: Time) -> Option<(Time, &Saved)> {
        self.worlds.range(..=to).next_back().map(|(at, saved)| (*at, &**saved))
    }

    /// Whether enough has happened since the last saved world to justify another.
    pub fn is_due(&self, now: Time, events: usize) -> bool {
        self.only_at.as_ref().is_none_or(|times| times.contains(&now))
            && self.last_until(now).is_none_or(|last| self.distance.is_reached(last, now, events))
    }

    /// Whether a world can be due in this period.
    pub fn may_save_until(&self, now: Time, until: Time) -> bool {
        self.only_at.as_ref().is_none_or(|times| times.iter().any(|time| (now..=until).contains(time)))
    }

    /// Saves a world. If there are too many, it doubles the spacing and drops about every other one.
    pub fn add(&mut self, at: Time, saved: Saved) {
        let limit = worlds_limit(&saved.world);
        self.worlds.entry(at).or_insert_with(|| Arc::new(saved));
        if self.worlds.len() <= limit {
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

    /// Drops the worlds that a command at `now` invalidates. The world at the start of the run is always kept.
    pub fn forget_from(&mut self, now: Time) {
        let first = self.worlds.keys().next().copied();
        self.worlds.retain(|at, _| *at < now || Some(*at) == first);
    }

    pub fn retain(&mut self, mut keep: impl FnMut(Time, &Saved) -> bool) {
        self.worlds.retain(|at, saved| keep(*at, saved));
    }
}

/// How many worlds of this size may be saved. A cluster can grow during its run.
fn worlds_limit(world: &World) -> usize {
    let by_servers = SAVED_SERVERS_LIMIT / world.servers().count().max(1);
    let by_instances = SAVED_INSTANCES_LIMIT / world.instance_count().max(1);
    by_servers.min(by_instances).clamp(MIN_WORLDS, WORLDS_LIMIT)
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::Content;
    use replicarium_engine::world::{Command, Placement};
    use replicarium_scenario::Scenario;

    use super::*;
    use crate::session::Session;

    fn session() -> Session {
        let scenario = Scenario::by_slug("three-copies").expect("the scenario is built in");
        let busy = scenario.set("clients[1].workload", "{ rate = 400, read_percent = 0 }").expect("the input is valid");
        Session::new(&Arc::new(busy), 7)
    }

    #[test]
    fn seeking_reproduces_the_original_events() {
        let mut session = session();
        session.advance(session.start() + Span::from_millis(8_000));
        let end = session.end();
        let hash = session.trace_hash();
        let count = session.events().len();
        assert!(count > 2 * INITIAL_DISTANCE.events, "{count}");
        assert!(session.saved.worlds.len() > 4, "worlds are saved by event count as well as by time");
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
    fn a_run_that_stops_saving_keeps_a_world_per_expectation_and_can_still_seek() {
        let text = "version = 2\nuntil = \"9 s\"\n[[expect]]\ntime = \"5.01 s\"\nverdict = \"safe\"\n";
        let mut saving = Session::new(&Arc::new(Scenario::parse("a.toml", text).expect("the input is valid")), 7);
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
    fn a_command_in_the_past_replaces_the_recorded_future() {
        let mut session = session();
        session.advance(session.start() + Span::from_millis(2_000));
        let at = session.start() + Span::from_millis(500);
        session.seek(at);
        session.apply(Command::Crash { server: replicarium_engine::sim::ServerId(1) }).expect("the server is running");
        session.advance(at + Span::from_millis(1_500));
        let mut other = self::session();
        other.advance(at);
        other.apply(Command::Crash { server: replicarium_engine::sim::ServerId(1) }).expect("the server is running");
        other.advance(at + Span::from_millis(1_500));
        assert_eq!(session.trace_hash(), other.trace_hash());
    }

    #[test]
    fn a_large_cluster_keeps_few_worlds_and_can_still_seek() {
        let scenario =
            Scenario::parse("large.toml", "version = 2\n[cluster]\nservers = 400\n").expect("the input is valid");
        let mut session = Session::new(&Arc::new(scenario), 7);
        let middle = session.start() + Span::from_millis(700);
        session.advance(middle);
        let hash = session.trace_hash();
        session.advance(session.start() + Span::from_millis(6_000));
        assert!(session.events().len() > 16 * INITIAL_DISTANCE.events, "{}", session.events().len());
        assert!(session.saved.worlds.len() <= 16, "{}", session.saved.worlds.len());
        session.seek(middle);
        assert_eq!(session.trace_hash(), hash);
    }

    #[test]
    fn a_cluster_that_gains_many_groups_keeps_few_worlds() {
        let scenario =
            Scenario::parse("wide.toml", "version = 2\n[cluster]\nservers = 10\n").expect("the input is valid");
        let mut session = Session::new(&Arc::new(scenario), 7);
        session.advance(session.start() + Span::from_millis(20_000));
        assert!(session.saved.worlds.len() > 20, "{}", session.saved.worlds.len());
        for file in 0..300 {
            let placement = Placement::EveryServer.adjustable();
            let write = Command::Write { file: format!("f{file}"), content: Content::new(b"x"), placement };
            session.apply(write).expect("there is room for the file");
            session.advance(session.now() + Span::from_millis(20));
        }
        assert!(session.saved.worlds.len() <= 10, "{}", session.saved.worlds.len());
    }

    #[test]
    fn saved_worlds_are_limited_and_evenly_spaced() {
        let session = session();
        let mut worlds = SavedWorlds::new();
        let of = |events| Saved {
            events,
            ..Saved::clone(session.saved.worlds.values().next().expect("the initial world is saved"))
        };
        // Simulates a run of two million events, with a check every thousand events.
        let replay = |worlds: &mut SavedWorlds, from: usize| {
            let mut saved = 0;
            for events in (from..=2_000_000).step_by(1_000) {
                let at = Time::from_micros(events as u64);
                if worlds.is_due(at, events) {
                    worlds.add(at, of(events));
                    saved += 1;
                }
                assert!(worlds.worlds.len() <= WORLDS_LIMIT);
            }
            saved
        };
        assert!(replay(&mut worlds, 0) > WORLDS_LIMIT);
        assert!(worlds.worlds.contains_key(&Time::ZERO), "the first one stays");
        let events: Vec<usize> = worlds.worlds.values().map(|saved| saved.events).chain([2_000_000]).collect();
        assert!(events.windows(2).all(|two| two[1] - two[0] <= 2 * INITIAL_DISTANCE.events), "{events:?}");
        // Replaying the same run saves nothing new.
        assert_eq!(replay(&mut worlds, 0), 0);
    }
}
