//! Short scripted runs for situations that random runs rarely reach. Each passes with all safety rules on, and names
//! the check that must fail when one rule is disabled.

mod answers;
mod disks;
mod leases;
mod members;
mod new_starts;
mod retries;

use std::sync::Arc;

use replicarium_engine::replication::Policy;
use replicarium_engine::replication::mutation::{Mutation, break_on_purpose};
use replicarium_engine::sim::{
    ClientId, Content, CoordinatorId, DiskCondition, Latency, LinkQuality, NodeId, ServerId, Span, Time,
};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, Placement, WorldSettings};
use replicarium_scenario::Scenario;
use replicarium_session::Session;

const S1: ServerId = ServerId(1);
const S2: ServerId = ServerId(2);
const S3: ServerId = ServerId(3);
const S4: ServerId = ServerId(4);
const COORDINATOR: CoordinatorId = CoordinatorId(1);
const CLIENT: NodeId = NodeId::Client(ClientId(1));

/// A run that depends on one safety rule.
pub struct Directed {
    /// The mutation that disables the rule.
    pub mutation: Mutation,
    /// The check that must fail without the rule.
    pub noticed_by: &'static str,
    scenario: Scenario,
    /// The number of seeds to try, if the outcome depends on chance.
    pub seeds: u64,
    /// The commands, each with the milliseconds to wait after it.
    commands: Vec<(Command, u64)>,
    /// Whether it destroys every copy of a file, so that the ledger rightly reports a loss.
    loses_a_file: bool,
}

/// All directed runs.
pub fn runs() -> Vec<Directed> {
    [disks::runs(), leases::runs(), members::runs(), answers::runs(), retries::runs(), new_starts::runs()]
        .into_iter()
        .flatten()
        .collect()
}

impl Directed {
    fn new(mutation: Mutation, noticed_by: &'static str, commands: Vec<(Command, u64)>) -> Self {
        let built_in = Scenario::clone(Scenario::by_slug("ack-one").expect("a built-in scenario"));
        let scenario =
            Scenario { settings: settings(), seed: 1, plan: Vec::new(), expectations: Vec::new(), ..built_in };
        Self { mutation, noticed_by, scenario, seeds: 1, commands, loses_a_file: false }
    }

    /// A run whose commands are in a scenario.
    fn planned(mutation: Mutation, noticed_by: &'static str, text: &str) -> Self {
        let scenario = Scenario::parse("directed.toml", &format!("version = 2\n{text}")).expect("it is valid");
        Self { mutation, noticed_by, scenario, seeds: 1, commands: Vec::new(), loses_a_file: false }
    }

    /// This run with changed settings.
    fn with(mut self, change: impl FnOnce(&mut WorldSettings)) -> Self {
        change(&mut self.scenario.settings);
        self
    }

    fn with_policy(self, change: impl FnOnce(&mut Policy)) -> Self {
        self.with(|settings| change(&mut settings.policy))
    }

    /// The first check that fails under any of the seeds, with its message.
    pub fn violation(&self, mutation: Option<Mutation>) -> Option<(&'static str, String)> {
        (0..self.seeds).find_map(|offset| self.violation_of(mutation, self.scenario.seed + offset))
    }

    fn violation_of(&self, mutation: Option<Mutation>, seed: u64) -> Option<(&'static str, String)> {
        break_on_purpose(mutation);
        let mut session = Session::new(&Arc::new(self.scenario.clone()), seed);
        let last_planned = self.scenario.plan.last().map_or(Span::ZERO, |timed| timed.at.since(Time::ZERO));
        session.advance(session.now() + last_planned + Span::from_millis(500));
        for (command, wait_ms) in &self.commands {
            session.apply(command.clone()).expect("the command can be carried out");
            session.advance(session.now() + Span::from_millis(*wait_ms));
        }
        session.advance(session.now() + Span::from_millis(1_000));
        break_on_purpose(None);
        if std::env::var_os("REPLICARIUM_STORY").is_some() {
            println!("{:?}, {mutation:?}:\n{}\n", self.mutation, super::run::story(&session));
        }
        if let Some(violation) = session.violations().first() {
            return Some((violation.invariant.name(), violation.sentence.clone()));
        }
        if self.loses_a_file {
            return None;
        }
        let lost = session.view().ledger.rows.into_iter().find(|row| row.verdict == Verdict::LostAcknowledged);
        lost.map(|row| ("the ledger", row.reason))
    }
}

/// Three servers, one ack from disk, a short log, and no re-replication during the run.
fn settings() -> WorldSettings {
    let built_in = Scenario::by_slug("ack-one").expect("a built-in scenario");
    let mut settings = WorldSettings { policy: built_in.settings.policy, ..WorldSettings::with_servers(3) };
    settings.policy.primary_replica.window = 8;
    settings.policy.primary_replica.log_limit = 2;
    settings.policy.control.repair_after = Span::from_millis(60_000);
    settings
}

/// Makes every message take one millisecond, so that the order of arrival is predictable.
fn constant_latency(settings: &mut WorldSettings) {
    let latency = Latency::Constant(Span::from_millis(1));
    let network = &mut settings.network;
    network.within_zone = latency;
    network.between_zones = latency;
    network.outside_zones = latency;
}

fn cut(first: impl Into<NodeId>, second: impl Into<NodeId>) -> Command {
    Command::CutLink { first: first.into(), second: second.into() }
}

fn heal(first: impl Into<NodeId>, second: impl Into<NodeId>) -> Command {
    Command::HealLink { first: first.into(), second: second.into() }
}

fn write() -> Command {
    write_to("notes.txt")
}

fn write_to(file: &str) -> Command {
    let content = Content::new(b"a write that is acknowledged");
    Command::Write { file: file.to_owned(), content, placement: Placement::EveryServer }
}

fn disk(server: ServerId, full: bool, slow_factor: u16) -> Command {
    Command::SetDisk { server, condition: DiskCondition { full, slow_factor } }
}

/// Slows a link by `slow_factor`. With `held_up`, messages take four times as long again, and later ones overtake them.
fn link(from: impl Into<NodeId>, to: impl Into<NodeId>, slow_factor: u16, held_up: bool) -> Command {
    let quality =
        LinkQuality { slow_factor, reorder_per_mille: if held_up { 1_000 } else { 0 }, ..LinkQuality::default() };
    Command::SetLink { from: from.into(), to: to.into(), both_ways: false, quality }
}
