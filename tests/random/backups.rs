//! Random writes, faults and restores, judged by a model that copies whole maps of files and reads no engine state.
//!
//! A run has one action per round, and the backups' jobs run between rounds.

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium_engine::check::Claim;
use replicarium_engine::sim::{ClientId, Purpose, Span, Stream, Streams};
use replicarium_engine::world::{Command, EventKind, OutcomeView};
use replicarium_scenario::{Scenario, command_from_line};
use replicarium_session::Session;

use crate::seeds::number_from_environment;

const ROUND_MS: u64 = 1_000;
const FILES: [&str; 2] = ["a", "b"];
const PROTOCOLS: [&str; 7] = [
    "",
    "policy.failover = 'manual'",
    "protocol.name = 'chain'",
    "protocol.name = 'raft'",
    "protocol = { name = 'quorum', conflicts = 'version vectors' }",
    "protocol = { name = 'quorum', conflicts = 'last writer wins' }",
    "protocol = { name = 'erasure', data_shards = 2, parity_shards = 1 }",
];

/// The version and the text of each file.
type Files = BTreeMap<&'static str, (u64, String)>;

/// Intervals are in rounds, and 0 means never.
#[derive(Debug, Default)]
struct Model {
    every: u64,
    keep: usize,
    log: u64,
    delay: u64,
    is_broken: bool,
    /// The files at the start of each round.
    states: BTreeMap<u64, Files>,
    /// The rounds with a write.
    writes: Vec<u64>,
    snapshots: Vec<u64>,
    /// The states that the backup can restore.
    held: BTreeMap<u64, Files>,
}

impl Model {
    fn begin_round(&mut self, round: u64, files: &Files) {
        self.states.insert(round, files.clone());
        let is_due = |interval| !self.is_broken && round.is_multiple_of(interval);
        if self.log > 0
            && (is_due(self.log) || is_due(self.every))
            && let Some(last) = self.held.keys().last().copied()
        {
            self.held.extend(self.states.range(last..).map(|(at, files)| (*at, files.clone())));
        }
        if is_due(self.every) {
            self.held.insert(round, files.clone());
            self.snapshots.push(round);
        }
        let oldest = match self.delay {
            0 => self.snapshots.iter().rev().take(self.keep).min().copied(),
            delay => self.held.keys().last().map(|last| round.saturating_sub(delay).min(*last)),
        };
        self.held.retain(|at, _| Some(*at) >= oldest);
    }

    fn restored(&self, to: Option<u64>) -> Option<(&u64, &Files)> {
        match to {
            None if self.delay > 0 => self.held.first_key_value(),
            to => self.held.range(..=to.unwrap_or(u64::MAX)).next_back(),
        }
    }
}

fn give(session: &mut Session, line: &str) -> bool {
    session.apply(command_from_line(line, 1, ClientId(1)).expect("a command")).is_ok()
}

fn wait(session: &mut Session, ms: u64) {
    session.advance(session.now() + Span::from_millis(ms));
}

fn read(session: &mut Session, file: &str) -> Option<String> {
    assert!(give(session, &format!("read {file}")));
    wait(session, 400);
    let read = session.view().operations.pop().expect("a read");
    let OutcomeView::Ok { content, .. } = read.outcome else { panic!("{read:?} {:?}", session.ledger()) };
    content.map(|content| String::from_utf8_lossy(content.bytes()).into_owned())
}

fn finish_restore(session: &mut Session) {
    while session.is_restoring() {
        wait(session, 100);
    }
    assert_eq!(session.recoveries().last().expect("a restore").failure, None);
    wait(session, 500);
    assert_eq!(session.violations(), []);
}

/// The ledger must name the newest version in the backup, and the restore that it names must bring that back.
fn check_ledger(session: &Session, model: &Model) {
    for row in session.ledger().rows {
        let newest = model.held.values().rev().find_map(|files| files.get(row.name.as_str()));
        match (session.ledger_reason(row.file).1.claims().last().cloned(), newest) {
            (Some(Claim::NotRestorable), None) => {}
            (Some(Claim::Restorable { backup, to, version }), Some((expected, text))) => {
                let mut copy = session.clone();
                copy.apply(Command::Restore { backup: Some(backup), to }).expect("it can start");
                finish_restore(&mut copy);
                assert_eq!((version.0, read(&mut copy, &row.name).as_ref()), (*expected, Some(text)));
            }
            (claim, _) => panic!("{}: {claim:?}, but {model:?}", row.name),
        }
    }
}

fn pick<T: Copy>(random: &mut Stream, choices: &[T]) -> T {
    choices[usize::try_from(random.below(choices.len() as u64)).expect("it is small")]
}

fn open(seed: u64, random: &mut Stream) -> (Session, Model) {
    let time = |rounds: u64| if rounds == 0 { "never".to_owned() } else { format!("{} ms", rounds * ROUND_MS) };
    let mut model = Model { log: random.below(3), keep: pick(random, &[1, 2, 5]), ..Model::default() };
    let kind = if model.log > 0 && random.below(3) == 0 {
        model.delay = 1 + random.below(3);
        format!("delay = '{}'", time(model.delay))
    } else {
        model.every = random.below(4);
        format!("every = '{}', keep = {}", time(model.every), model.keep)
    };
    let protocol = pick(random, &PROTOCOLS);
    let log = time(model.log);
    let (servers, copies) = pick(random, &[(3, ""), (4, ", copies = 3")]);
    let text = format!(
        "version = 2\n{protocol}\ncluster.servers = {servers}\nbackups = [{{ name = 'x', log_archive = '{log}', {kind} }}]
        files = [{{ name = 'a', text = '0' }}, {{ name = 'b', text = '0'{copies} }}]"
    );
    println!("seed {seed}: {text}");
    (Session::new(&Arc::new(Scenario::parse("random.toml", &text).expect("it is valid")), seed), model)
}

/// Returns the number of lost writes, if the restore could start.
fn run(seed: u64) -> Option<u64> {
    let random = &mut Streams::new(seed).stream(Purpose::Protocol, (0, 0));
    let (mut session, mut model) = open(seed, random);
    let mut files: Files = FILES.into_iter().map(|file| (file, (1, "0".to_owned()))).collect();
    let rounds = 2 + random.below(7);
    model.begin_round(0, &files);
    for round in 0..rounds {
        let file = pick(random, &FILES);
        let action = random.below(16);
        match action {
            0 => {
                assert_eq!(give(&mut session, "destroy backup x"), !model.held.is_empty());
                model.held.clear();
            }
            1 | 2 => {
                assert!(give(&mut session, if model.is_broken { "repair backup x" } else { "break backup x" }));
                model.is_broken = !model.is_broken;
            }
            3..=5 => {
                assert!(give(&mut session, &format!("delete {file}")));
                files.remove(file);
            }
            _ => assert!(give(&mut session, &format!("write {file} round {round}"))),
        }
        wait(&mut session, ROUND_MS);
        if action > 5 {
            let version = session.events().iter().rev().find_map(|event| match event.kind {
                EventKind::OperationDone { version, .. } => Some(version.0),
                _ => None,
            });
            files.insert(file, (version.expect("it was acknowledged"), format!("round {round}")));
            model.writes.push(round);
        }
        model.begin_round(round + 1, &files);
    }
    let is_disaster = random.below(2) == 0;
    for server in session.view().servers {
        if is_disaster || random.below(3) == 0 {
            assert!(give(&mut session, &format!("wipe {}", server.id)));
        }
    }
    check_ledger(&session, &model);
    let to = (random.below(2) == 0).then(|| random.below(rounds + 1));
    let started = session.apply(Command::Restore { backup: None, to: to.map(|to| Span::from_millis(to * ROUND_MS)) });
    assert_eq!(started.is_ok(), model.restored(to).is_some(), "{to:?} {model:?}");
    let (point, expected) = model.restored(to)?;
    finish_restore(&mut session);
    for file in FILES {
        assert_eq!(read(&mut session, file).as_ref(), expected.get(file).map(|(_, text)| text), "{to:?} {model:?}");
    }
    let lost: Vec<&u64> = model.writes.iter().filter(|round| (*point..to.unwrap_or(rounds)).contains(round)).collect();
    let recovery = &session.recoveries()[0];
    assert_eq!((recovery.point, recovery.lost_writes), (Span::from_millis(point * ROUND_MS), lost.len() as u64));
    let lost_rounds = recovery.lost_span.as_micros().div_ceil(ROUND_MS * 1_000);
    assert_eq!(lost_rounds, lost.last().map_or(0, |last| *last + 1 - point));
    let is_intact = session.ledger().rows.iter().all(|row| row.verdict.is_intact());
    if !lost.is_empty() || *point == rounds {
        assert_eq!(is_intact, lost.is_empty(), "{:?}", session.ledger());
    }
    Some(recovery.lost_writes)
}

#[test]
fn a_restore_brings_back_what_the_model_and_the_ledger_say() {
    let seeds = number_from_environment("REPLICARIUM_SEEDS").unwrap_or(0).max(80);
    let results: Vec<Option<u64>> = (0..seeds).map(run).collect();
    assert!([None, Some(0), Some(2)].iter().all(|result| results.contains(result)), "{results:?}");
}

/// Writes are in flight and servers fail throughout, so only the invariants and the restored contents are judged.
#[test]
fn a_restore_under_load_and_chaos_writes_back_what_the_backup_showed() {
    let seeds = number_from_environment("REPLICARIUM_SEEDS").unwrap_or(0).max(28);
    for (seed, protocol) in (0..seeds).zip(PROTOCOLS.iter().cycle()) {
        println!("seed {seed}: {protocol}");
        let text = format!(
            "version = 2\nuntil = '3 s'\n{protocol}\nbackups = [{{ name = 'x', every = '700 ms', log_archive = '150 ms' }}]
            clients = [{{}}, {{ workload = {{ rate = 20, files = 6 }} }}]
            chaos.crash = {{ per_minute = 20, lasts = '200 ms' }}"
        );
        let mut session = Session::new(&Arc::new(Scenario::parse("load.toml", &text).expect("it is valid")), seed);
        wait(&mut session, 2_500);
        let expected = session.backups().remove(0).files;
        assert!(give(&mut session, "restore") && give(&mut session, "workload = { client = 'client 2', rate = 0 }"));
        finish_restore(&mut session);
        wait(&mut session, 2_000);
        for (file, _, content) in expected {
            let name = session.file_name(file).to_owned();
            assert_eq!(read(&mut session, &name).map(String::into_bytes).as_deref(), Some(content.bytes()));
        }
    }
}
