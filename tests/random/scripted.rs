//! The runs of Raft, quorums, erasure coding and sites: all commands are drawn beforehand, and the run is judged at its end.

use std::sync::Arc;

use replicarium_engine::check::Violation;
use replicarium_engine::sim::{DiskCondition, OperationId, Purpose, Span, Stream, Streams, Time};
use replicarium_engine::world::{Command, FileRequest, ServerStatus};
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::Session;

use super::model::{Failure, failure};
use super::pace::Pace;
use super::run::Outcome;
use super::trial::{Draw, Trial};
use super::{ack_levels, copies, leaderless, raft, retries, sites};

/// When the remaining faults are healed, and how long the cluster then has to recover, at the default pace.
const HEAL_AT_MS: u64 = 7_000;
const RECOVERY_MS: u64 = 6_000;

pub const ALL: [Scripted; 14] = [
    ack_levels::MIXED,
    ack_levels::FAILOVER_RULES,
    raft::ALL_FAULTS,
    raft::FORCED,
    leaderless::quorum::REPAIRS,
    leaderless::quorum::LEVELS,
    leaderless::quorum::CARTS,
    leaderless::quorum::TIMESTAMPS,
    leaderless::quorum::DELETIONS,
    leaderless::erasure::OVERWRITES,
    sites::CONVERGE,
    copies::RAFT,
    copies::FAILOVER_RULES,
    retries::ACROSS_FAILOVERS,
];

/// A family of scripted runs.
#[derive(Clone, Copy)]
pub struct Scripted {
    /// The name of its test.
    pub name: &'static str,
    pub draft: fn(u64, Pace, &mut Stream) -> Draft,
    /// Checks the finished run. It may apply further commands.
    pub judge: fn(&mut Run) -> Result<(), Failure>,
}

/// What a family draws for a seed.
#[derive(Default)]
pub struct Draft {
    /// The settings and initial files, at the run's pace.
    pub sections: String,
    /// The keys of `[chaos]`, at the default pace.
    pub chaos: String,
    /// The other commands, with their milliseconds at the default pace.
    pub commands: Vec<(u64, Command)>,
}

/// A run before it is played.
#[derive(Clone)]
pub struct Script {
    family: Scripted,
    seed: u64,
    pace: Pace,
    sections: String,
    scenario: Arc<Scenario>,
    commands: Vec<TimedCommand>,
}

/// A run while it is played and judged.
#[derive(Clone)]
pub struct Run {
    pub session: Session,
    pub seed: u64,
    pace: Pace,
    /// The requests of commands that name their client.
    pub requests: Vec<(OperationId, FileRequest)>,
}

impl Scripted {
    pub fn script(self, seed: u64, pace: Pace) -> Script {
        let mut stream = Streams::new(seed).stream(Purpose::Exercise, (0, 0));
        let Draft { sections, chaos, commands } = (self.draft)(seed, pace, &mut stream);
        let text = format!("version = 2\nuntil = \"60 min\"\n{sections}\n[chaos]\n{chaos}");
        let mut scenario = Scenario::parse("random.toml", &text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        let chaos = scenario.chaos.take().expect("the section is there");
        let mut all = chaos.schedule(&scenario.settings, &scenario.file_names(), seed);
        all.extend(commands.into_iter().map(|(at, command)| TimedCommand { at: Time::from_millis(at), command }));
        all.retain(|timed| timed.at < Time::from_millis(HEAL_AT_MS));
        all.sort_by_key(|timed| timed.at);
        let commands = all.into_iter().map(|timed| at_pace(timed, pace)).collect();
        Script { family: self, seed, pace, sections, scenario: Arc::new(scenario), commands }
    }
}

fn at_pace(TimedCommand { at, mut command }: TimedCommand, pace: Pace) -> TimedCommand {
    match &mut command {
        Command::SkewClock { offset_us, .. } => {
            let length = pace.stretch(Span::from_micros(offset_us.unsigned_abs())).as_micros();
            *offset_us = offset_us.signum() * i64::try_from(length).expect("it is below an hour");
        }
        // A scenario file allows only 32 bits for a bit number.
        Command::Rot { bit, .. } => *bit &= u64::from(u32::MAX),
        _ => {}
    }
    TimedCommand { at: Time::ZERO + pace.stretch(at.since(Time::ZERO)), command }
}

impl Draw for Scripted {
    fn draw(self, seed: u64) -> impl Trial {
        self.script(seed, Pace::from_seed(seed))
    }
}

impl Script {
    /// Applies the commands, heals the remaining faults, and lets the cluster recover.
    fn play(&self, commands: &[TimedCommand]) -> Run {
        let mut run = Run::new(&self.scenario, self.seed, self.pace);
        let start = run.session.start();
        for timed in commands {
            run.session.advance(start + timed.at.since(Time::ZERO));
            run.give(timed.command.clone());
        }
        run.session.advance(start + self.pace.stretch(Span::from_millis(HEAL_AT_MS)));
        run.heal();
        run.wait(RECOVERY_MS);
        run
    }

    /// Plays it, and doesn't judge it.
    pub fn played(&self) -> Run {
        self.play(&self.commands)
    }

    /// Plays it with one setting changed, and doesn't judge it.
    pub fn play_with(&self, key: &str, value: &str) -> Run {
        let changed = self.scenario.set(key, value).expect("the setting exists");
        Self { scenario: Arc::new(Scenario { chaos: None, ..changed }), ..self.clone() }.play(&self.commands)
    }
}

impl Trial for Script {
    fn name(&self) -> &'static str {
        self.family.name
    }

    fn seed(&self) -> u64 {
        self.seed
    }

    fn scenario(&self) -> Scenario {
        Scenario::clone(&self.scenario)
    }

    fn sections(&self) -> String {
        format!("\n{}\n", self.sections)
    }

    fn generate(&self) -> Outcome {
        let (session, failure) = self.replay(&self.commands);
        Outcome { session, failure, commands: self.commands.clone() }
    }

    fn replay(&self, commands: &[TimedCommand]) -> (Option<Session>, Option<Failure>) {
        let mut run = self.play(commands);
        let failure = (self.family.judge)(&mut run).err();
        (Some(run.session), failure)
    }
}

impl Run {
    pub fn new(scenario: &Arc<Scenario>, seed: u64, pace: Pace) -> Self {
        let mut session = Session::new(scenario, seed);
        session.stop_saving_worlds();
        Self { session, seed, pace, requests: Vec::new() }
    }

    /// Applies a command. The world refuses one that doesn't fit its state, such as a forced timeout of the leader.
    pub fn give(&mut self, command: Command) {
        if let (Ok(Some(operation)), Command::ByClient { request, .. } | Command::WithOptions { request, .. }) =
            (self.session.apply(command.clone()), command)
        {
            self.requests.push((operation, request));
        }
    }

    /// Advances by a duration that is given at the default pace.
    pub fn wait(&mut self, milliseconds: u64) {
        self.session.advance(self.session.now() + self.pace.stretch(Span::from_millis(milliseconds)));
    }

    fn heal(&mut self) {
        self.give(Command::HealAll);
        let is_skewed = |run: &Self, id| {
            let last = run.session.commands().iter().rev().find_map(|timed| match timed.command {
                Command::SkewClock { server, offset_us, drift_ppm } if server == id => Some((offset_us, drift_ppm)),
                _ => None,
            });
            last.is_some_and(|skew| skew != (0, 0))
        };
        for found in self.session.view().servers {
            let server = found.id;
            if found.disk != DiskCondition::default() {
                self.give(Command::SetDisk { server, condition: DiskCondition::default() });
            }
            if is_skewed(self, server) {
                self.give(Command::SkewClock { server, offset_us: 0, drift_ppm: 0 });
            }
            let is_paused = found.status == ServerStatus::Paused;
            self.give(if is_paused { Command::Resume { server } } else { Command::Restart { server } });
        }
    }
}

/// The first of these violations, as a failure.
pub fn none_of(violations: &[Violation]) -> Result<(), Failure> {
    violations.first().map_or(Ok(()), |violation| failure(violation.invariant.name(), violation.to_string()))
}
