//! A random visitor builds a cluster in the lab, breaks it, and follows the fixes. An oracle checks what the lab claims.
//!
//! `REPLICARIUM_SEEDS` sets the number of visits, and `REPLICARIUM_SEED` chooses a single one.

mod claims;
mod difference;
mod oracle;

use std::sync::Arc;

use rand_core::{Rng as _, SeedableRng as _};
use rand_pcg::Pcg64;
use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, CopyCount, Direction, Placement, ServiceOption};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_table::backup_task::BackupTask;

use crate::act::{Act, BranchAct, PolicyAct};
use crate::design::{Design, Software};
use crate::playground::lab::Lab;

type Checked = Result<(), String>;

const FILES: [&str; 2] = ["a.txt", "b.txt"];
const SERVICE: &str = "website";
const LARGE_FILE_BYTES: usize = 900_000;

fn require(holds: bool, complaint: impl FnOnce() -> String) -> Checked {
    if holds { Ok(()) } else { Err(complaint()) }
}

fn is_deep() -> bool {
    std::env::var_os("REPLICARIUM_DEEP").is_some()
}

struct Visitor {
    lab: Lab,
    random: Pcg64,
    /// Makes the contents of all writes differ.
    writes: usize,
}

impl Visitor {
    /// The seeds go through the protocols in turn.
    fn new(seed: usize) -> Self {
        let mut random = Pcg64::seed_from_u64(seed as u64);
        let protocols: Vec<Software> = Software::protocols().collect();
        let software = protocols[seed % protocols.len()];
        let servers = (*software.servers().start()).max(3) + random.next_u32() as usize % 2;
        let scenario = Design { software, servers, zones: 3 }.scenario("").unwrap();
        Self { lab: Lab::with_session(Session::new(&Arc::new(scenario), seed as u64)), random, writes: 0 }
    }

    fn pick<T: Copy>(&mut self, options: &[T]) -> T {
        options[self.random.next_u32() as usize % options.len()]
    }

    fn server(&mut self) -> ServerId {
        let servers: Vec<ServerId> = self.lab.runs.session().world().servers().collect();
        self.pick(&servers)
    }

    fn wait(&mut self, milliseconds: u64) {
        self.lab.skip_to(self.lab.clock() + Span::from_millis(milliseconds));
    }

    fn write(&mut self, file: &str) -> Act {
        self.writes += 1;
        let mut bytes = format!("Write {}", self.writes).into_bytes();
        bytes.resize(self.pick(&[12, 12, 12, LARGE_FILE_BYTES]), b' ');
        let server = self.server();
        let placement =
            self.pick(&[Placement::EveryServer, Placement::OneServer(server), Placement::Ring { factor: 2 }]);
        Act::Apply(Command::Write { file: file.to_owned(), content: Content::new(&bytes), placement })
    }

    /// A change of the design. The lab refuses those that the protocol doesn't have.
    fn change(&mut self) -> Act {
        let file = self.pick(&FILES).to_owned();
        match self.pick(&[0, 1, 2, 2, 3, 4]) {
            0 => {
                let copies = CopyCount::Exactly(self.pick(&[1, 2]));
                Act::Apply(Command::SetCopies { file, copies, server: None })
            }
            1 => {
                let (key, value) = self.pick(&[("acks", "\"none\""), ("write_quorum", "1")]);
                Act::Policy(PolicyAct::Now(vec![(format!("protocol.{key}"), value.to_owned())]))
            }
            2 => Act::Apply(Command::AddService {
                service: SERVICE.to_owned(),
                instances: self.pick(&[1, 2]),
                servers: Vec::new(),
                options: vec![ServiceOption::Reads(Some(file))],
            }),
            3 => Act::Backup(BackupTask::Replace),
            _ => Act::Apply(Command::AddServer { zone: None }),
        }
    }

    fn disturbance(&mut self) -> Act {
        let server = self.server();
        let file = self.pick(&FILES);
        Act::Apply(match self.random.next_u32() % 13 {
            0..4 => Command::Kill { server },
            4 => Command::Crash { server },
            5 => Command::Pause { server },
            6 | 7 => Command::Partition { side: vec![server.into()], direction: Direction::Both },
            8 => Command::HealAll,
            9 => Command::Restart { server },
            10 => return Act::Branch(BranchAct::Undo),
            _ => return self.write(file),
        })
    }

    /// Returns how many fixes were followed.
    fn visit(&mut self) -> Result<usize, String> {
        for file in FILES {
            let write = self.write(file);
            self.lab.send(write);
            self.wait(400);
        }
        for _ in 0..self.pick(&[0, 1, 2, 3]) {
            let change = self.change();
            self.lab.send(change);
            self.wait(400);
        }
        let mut fixes = usize::from(self.pick(&[true, false]) && self.lab.check_attack()?);
        for _ in 0..self.pick(&[1, 2, 3, 4]) {
            let disturbance = self.disturbance();
            self.lab.send(disturbance);
            let pause = self.pick(&[5, 100, 700, 1_500]);
            self.wait(pause);
            self.lab.check_ledger()?;
        }
        for subject in [SERVICE].into_iter().chain(FILES) {
            fixes += usize::from(self.lab.check_why(subject)?);
        }
        Ok(fixes)
    }
}

fn visit(seed: usize) -> Result<usize, String> {
    let mut visitor = Visitor::new(seed);
    visitor.visit().map_err(|complaint| {
        let run = visitor.lab.runs.session();
        let commands = run.command_history().into_iter();
        let commands =
            commands.map(|timed| format!("{} {}", timed.at, replicarium_session::command_label(&timed.command)));
        format!(
            "seed {seed}, {}: {complaint}\n  {}",
            run.scenario().design_text().replace('\n', " "),
            commands.collect::<Vec<_>>().join("; ")
        )
    })
}

/// Fails with all complaints, or if fewer than so many fixes were checked.
fn expect_fixes(results: impl Iterator<Item = Result<usize, String>>, fewest: usize) {
    let (fixes, complaints): (Vec<_>, Vec<_>) = results.partition(Result::is_ok);
    let complaints: Vec<String> = complaints.into_iter().filter_map(Result::err).collect();
    assert!(complaints.is_empty(), "{}", complaints.join("\n"));
    let fixes: usize = fixes.into_iter().flatten().sum();
    println!("{fixes} fixes were checked");
    assert!(fixes >= fewest, "only {fixes} fixes were checked");
}

#[test]
#[ignore = "slow"]
fn whatever_the_visitor_breaks_the_fixes_are_what_they_say() {
    let number = |name| std::env::var(name).ok().map(|text| text.parse::<usize>().unwrap());
    if let Some(seed) = number("REPLICARIUM_SEED") {
        return expect_fixes([visit(seed)].into_iter(), 0);
    }
    let count = number("REPLICARIUM_SEEDS").unwrap_or(if is_deep() { 400 } else { 24 });
    expect_fixes((0..count).map(visit), count / 3);
}

#[test]
#[ignore = "slow"]
fn the_fixes_of_the_examples_are_what_they_say() {
    let check = |scenario: Scenario| {
        let name = format!("{} {:?}", scenario.slug, scenario.variation);
        let mut run = Session::new(&Arc::new(scenario), 61);
        run.advance(run.start() + run.scenario().until);
        let rows = run.ledger().rows;
        let Some(row) = rows.iter().find(|row| row.verdict == Verdict::LostAcknowledged) else { return Ok(0) };
        Lab::with_session(run).check_why(&row.name).map(usize::from).map_err(|complaint| format!("{name}: {complaint}"))
    };
    let variations = |scenario: &'static Arc<Scenario>| {
        let count = if is_deep() { scenario.tries.len() } else { 0 };
        [None].into_iter().chain((1..=count).map(Some)).map(|number| scenario.varied(number).unwrap())
    };
    expect_fixes(Scenario::all().iter().flat_map(variations).map(check), 5);
}

/// The first scenario, once its opening writes are done.
fn first_scenario() -> Lab {
    let mut lab = Lab::with_scenario("free-play");
    lab.play_for(600);
    lab
}

#[test]
fn the_first_fix_adds_a_copy_beside_the_one_that_is_killed() {
    let mut lab = first_scenario();
    assert_eq!(lab.check_attack(), Ok(true));
    assert!(lab.branch_name().to_lowercase().contains("keep 2 copies of draft.txt"), "{}", lab.branch_name());
}

#[test]
fn a_rule_that_needs_a_second_copy_of_another_file_says_so() {
    let mut lab = first_scenario();
    lab.kill(1);
    lab.play_for(1_000);
    assert_eq!(lab.check_attack(), Ok(true));
    assert_eq!(lab.branch_name(), "Keep 2 copies of draft.txt and refuse a write that fewer than 2 servers can store");
}
