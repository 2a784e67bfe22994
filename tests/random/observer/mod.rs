//! An outside observer, which knows no protocol and no ledger. It acts as clients do, and compares what they see with a
//! sequential [`model`]. Whatever harm it sees, no tool may call fine, and whatever harm a tool reports, it must see.
//!
//! An outage counts as seen if a request fails, or if a read returns an older value.
//!
//! The observer checks the audit only for writes of whole files, with one survived fault per run, and not for a loss
//! that also happens without that fault. It compares a restored value exactly only if every change was acknowledged at
//! its first attempt.

mod draw;
mod model;
mod restores;
mod verdicts;

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium_engine::client::Outcome;
use replicarium_engine::sim::{ClientId, OperationId, Purpose, ServerId, Span, Streams, Time};
use replicarium_engine::world::{Command, FileRequest};
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use self::draw::{ACTIVE_UNITS, DataType};
use self::model::Seen;
use crate::model::Failure;
use crate::options::pick;
use crate::seeds::{for_each_seed, passed};
use crate::trial::{Draw, Trial};

const FILE: &str = "a";
const CLIENTS: [ClientId; 2] = [ClientId(1), ClientId(2)];
/// How long a cluster gets to react to faults and to their end.
const SETTLING_UNITS: u64 = 40;
/// A client's timeout, and a little more.
const REQUEST_UNITS: u64 = 17;

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(not(target_arch = "wasm32"), ignore = "slow")]
fn verdicts_agree_with_what_clients_see() {
    for_each_seed(Observer::AnyDesign, crate::depth::count(108, 3_000));
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(not(target_arch = "wasm32"), ignore = "slow")]
fn verdicts_agree_while_copies_change() {
    for_each_seed(Observer::ChangingCopies, crate::depth::count(32, 600));
}

#[test]
#[ignore = "slow"]
fn verdicts_agree_after_retries() {
    for_each_seed(Observer::Retries, crate::depth::count(60, 3_000));
}

#[wasm_bindgen_test(unsupported = test)]
fn restores_agree_with_what_clients_see() {
    for_each_seed(Observer::Backups, crate::depth::count(72, 2_000));
}

#[test]
fn seeds_that_once_failed() {
    let seeds = [
        168, 602, 1_323, 1_682, 100_196, 100_915, 101_141, 101_556, 501_533, 501_759, 503_071, 503_540, 600_326,
        600_345, 600_503, 600_577, 603_149, 603_529, 701_989, 702_336, 803_742, 805_200,
    ];
    for seed in seeds {
        passed(&Observer::AnyDesign.draw(seed));
    }
    for seed in [340, 381, 481, 749, 1_120, 1_172, 1_272, 1_276, 1_404, 1_884, 2_214, 4_504, 4_943, 7_213, 11_044] {
        passed(&Observer::Retries.draw(seed));
    }
    passed(&Observer::ChangingCopies.draw(128));
    for seed in [141, 2_370] {
        passed(&Observer::Backups.draw(seed));
    }
}

#[derive(Clone, Copy)]
pub enum Observer {
    AnyDesign,
    /// The protocols that have a leader, while the file's number of copies changes.
    ChangingCopies,
    /// Any design with a backup, which is restored at the end.
    Backups,
    /// A failover, or several primaries, while answers are so late that clients retry.
    Retries,
}

impl Observer {
    pub const ALL: [Self; 4] = [Self::AnyDesign, Self::ChangingCopies, Self::Backups, Self::Retries];
}

#[derive(Clone)]
struct Drawn {
    observer: Observer,
    seed: u64,
    data_type: DataType,
    sections: String,
    scenario: Arc<Scenario>,
    unit: Span,
    commands: Vec<TimedCommand>,
}

impl Draw for Observer {
    fn draw(self, seed: u64) -> impl Trial {
        let stream = &mut Streams::new(seed).stream(Purpose::Exercise, (0, 0));
        let types = [DataType::Register, DataType::Register, DataType::Counter, DataType::Set, DataType::Text];
        let data_type = pick(stream, &types);
        let (sections, unit) = match self {
            Self::AnyDesign => draw::design(seed, data_type, stream),
            Self::ChangingCopies => draw::adjustable_design(seed, data_type, stream),
            Self::Retries => draw::retrying_design(seed, data_type, stream),
            Self::Backups => draw::design_with_backup(seed, data_type, stream),
        };
        let text = format!("version = 2\nuntil = '20 min'\n{sections}");
        let scenario = Scenario::parse("observer.toml", &text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        let mut commands = draw::commands(data_type, unit, stream);
        match self {
            Self::AnyDesign => {}
            Self::ChangingCopies => draw::add_changes_of_copies(&mut commands, unit, stream),
            Self::Retries => draw::add_late_answers(&mut commands, unit, stream),
            Self::Backups => draw::add_snapshot(&mut commands, unit, stream),
        }
        Drawn { observer: self, seed, data_type, sections, scenario: Arc::new(scenario), unit, commands }
    }
}

impl Trial for Drawn {
    fn name(&self) -> &'static str {
        match self.observer {
            Observer::AnyDesign => "observer::verdicts_agree_with_what_clients_see",
            Observer::ChangingCopies => "observer::verdicts_agree_while_copies_change",
            Observer::Retries => "observer::verdicts_agree_after_retries",
            Observer::Backups => "observer::restores_agree_with_what_clients_see",
        }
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

    fn generate(&self) -> crate::run::Outcome {
        let (session, failure) = self.replay(&self.commands);
        crate::run::Outcome { session, failure, commands: self.commands.clone() }
    }

    fn replay(&self, commands: &[TimedCommand]) -> (Option<Session>, Option<Failure>) {
        let faulty = self.play(commands);
        let healed = faulty.healed();
        let checked = match self.observer {
            Observer::AnyDesign | Observer::ChangingCopies => verdicts::check(self, commands, &faulty, &healed),
            Observer::Retries => verdicts::check_run(&faulty, &healed).map(drop),
            Observer::Backups => restores::check(self.seed, &faulty, &healed),
        };
        (Some(healed.session), checked.err())
    }
}

impl Drawn {
    fn opened(&self) -> Run {
        let session = Session::new(&self.scenario, self.seed);
        Run { session, data_type: self.data_type, unit: self.unit, requests: BTreeMap::new() }
    }

    /// The run once it has settled, with its faults still in effect.
    fn play(&self, commands: &[TimedCommand]) -> Run {
        let mut run = self.opened();
        let start = run.session.start();
        for timed in commands {
            run.session.advance(start + timed.at.since(Time::ZERO));
            run.give(timed.command.clone());
        }
        run.session.advance(start + units(self.unit, ACTIVE_UNITS + REQUEST_UNITS + SETTLING_UNITS));
        run
    }
}

#[derive(Clone)]
struct Run {
    session: Session,
    data_type: DataType,
    unit: Span,
    requests: BTreeMap<OperationId, FileRequest>,
}

/// What clients find in a copy of a run.
struct Probe {
    /// The run after each client has read in its usual way.
    run: Run,
    /// The first of those reads.
    first: OperationId,
    /// Whether some client's three reads, or three changes, all fail.
    is_blocked: bool,
    /// What they have seen after reading through every server too.
    everywhere: Seen,
}

impl Run {
    /// The world refuses a command that does not fit its state.
    fn give(&mut self, command: Command) -> Option<OperationId> {
        let operation = self.session.apply(command.clone()).ok()??;
        if let Command::ByClient { request, .. } = command {
            self.requests.insert(operation, request);
        }
        Some(operation)
    }

    fn succeeds(&mut self, client: ClientId, via: Option<ServerId>, request: FileRequest) -> bool {
        let operation = self.give(Command::ByClient { client, via, request }).expect("the file exists");
        for _ in 0..2 * REQUEST_UNITS {
            self.session.advance(self.session.now() + Span::from_micros(self.unit.as_micros() / 2));
            if let Some(outcome) = self.session.copy_of_world().outcome_of(operation) {
                return matches!(outcome, Outcome::Done(_) | Outcome::Found(_));
            }
        }
        false
    }

    fn healed(&self) -> Self {
        let mut run = self.clone();
        run.give(Command::HealAll);
        for server in self.session.copy_of_world().servers() {
            run.give(Command::Resume { server });
            run.give(Command::Restart { server });
        }
        run.session.advance(run.session.now() + units(self.unit, SETTLING_UNITS));
        run
    }

    fn seen(&self) -> Seen {
        Seen::new(&self.session, self.data_type, &self.requests)
    }

    fn probe(&self) -> Probe {
        let mut run = self.clone();
        let reads = CLIENTS.map(|client| (0..3).any(|_| run.succeeds(client, None, draw::read())));
        let first = *run.requests.keys().find(|id| !self.requests.contains_key(id)).expect("it has read");
        let mut reader = run.clone();
        let mut writer = run.clone();
        for server in self.session.copy_of_world().servers() {
            reader.succeeds(CLIENTS[0], Some(server), draw::read());
        }
        let changes = CLIENTS.map(|client| (0..3).any(|_| writer.succeeds(client, None, self.data_type.change(7))));
        Probe { run, first, is_blocked: reads.contains(&false) || changes.contains(&false), everywhere: reader.seen() }
    }
}

fn units(unit: Span, count: u64) -> Span {
    Span::from_micros(unit.as_micros() * count)
}
