//! The interface of all random families, so that each is run, shrunk and saved in the same way.

use replicarium_engine::replication::Acks;
use replicarium_engine::sim::Span;
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::Session;

use super::model::Failure;
use super::options::{Family, Options};
use super::run::{Outcome, generate, replay};
use super::scenario_file;

/// A family of runs, one for each seed.
pub trait Draw: Copy + Sync {
    fn draw(self, seed: u64) -> impl Trial;
}

/// One random run.
pub trait Trial: Clone + 'static {
    /// The changes of its settings that shrinking tries.
    const SIMPLIFICATIONS: &'static [fn(&mut Self)] = &[];

    /// The name of its family's test.
    fn name(&self) -> &'static str;

    fn seed(&self) -> u64;

    /// Its cluster and initial files, without any commands.
    fn scenario(&self) -> Scenario;

    /// Its design, as the sections of a scenario file.
    fn sections(&self) -> String;

    /// Plays and judges the run that its seed gives.
    fn generate(&self) -> Outcome;

    /// Repeats the run with other commands. Faults that they leave open are healed before the run is judged.
    fn replay(&self, commands: &[TimedCommand]) -> (Option<Session>, Option<Failure>);

    /// Whether simplified settings can still work.
    fn is_possible(&self) -> bool {
        true
    }

    /// The shell command that repeats it.
    fn repeat(&self) -> String {
        let seed = self.seed();
        let family = self.name();
        format!("REPLICARIUM_SEED={seed} cargo test --test random {family} -- --exact --include-ignored")
    }
}

impl Draw for Family {
    fn draw(self, seed: u64) -> impl Trial {
        Options::draw(self, seed)
    }
}

impl Trial for Options {
    const SIMPLIFICATIONS: &'static [fn(&mut Self)] = &[
        |options| options.settings.servers.truncate(options.settings.servers.len().saturating_sub(1)),
        |options| options.settings.coordinators = 1,
        |options| options.settings.clients.iter_mut().for_each(|client| client.workload = None),
        |options| options.settings.service_time = Span::ZERO,
        |options| options.settings.policy.primary_replica.apply_time = Span::ZERO,
        |options| options.settings.policy.control.scrub_every = None,
    ];

    fn name(&self) -> &'static str {
        self.family.name()
    }

    fn seed(&self) -> u64 {
        self.seed
    }

    fn scenario(&self) -> Scenario {
        Self::scenario(self)
    }

    fn sections(&self) -> String {
        scenario_file::sections(&self.scenario())
    }

    fn generate(&self) -> Outcome {
        generate(self)
    }

    fn replay(&self, commands: &[TimedCommand]) -> (Option<Session>, Option<Failure>) {
        replay(self, commands)
    }

    /// With fewer servers than acks, no write could ever be acknowledged.
    fn is_possible(&self) -> bool {
        let servers = self.settings.servers.len();
        let rules = &self.settings.policy.primary_replica;
        servers > 0 && !matches!(rules.acks, Acks::Count(count) if count >= servers) && rules.min_in_sync <= servers
    }
}
