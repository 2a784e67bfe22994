//! A client that outlasts several failovers, so that one leader after another logs the same few writes.
//!
//! The clients of the other families give up within a second, which is too early for a replaced leader to lead again.

use std::sync::Arc;

use replicarium_engine::sim::{ClientId, Content, NodeId, ServerId, Span, Stream};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, Direction, EventKind, Placement};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use super::depth;
use super::model::{Failure, failure};
use super::options::pick;
use super::pace::Pace;
use super::scripted::{Draft, Run, Scripted, none_of};
use super::seeds::for_each_seed;

pub const ACROSS_FAILOVERS: Scripted = Scripted { name: "retries::across_failovers", draft, judge };

const FILE: &str = "notes.txt";
const CLIENT: NodeId = NodeId::Client(ClientId(1));
const SERVERS: [ServerId; 3] = [ServerId(1), ServerId(2), ServerId(3)];
/// How long new partitions keep starting.
const FAULTS_MS: u64 = 6_500;

fn draft(seed: u64, pace: Pace, stream: &mut Stream) -> Draft {
    // With a short log, a server recognizes a retry only by the version that it remembers.
    let log_length = pick(stream, &[2, 64]);
    let streaming = format!(
        "window = {}\nlog_limit = {log_length}\nresend_after = {}\ndrop_after = {}",
        pick(stream, &[1, 4]),
        pace.time(150),
        pace.time(400)
    );
    let protocol = match seed % 8 {
        0 => "name = 'chain'".to_owned(),
        1 => format!("acks = 'all'\n{streaming}"),
        2 | 3 => format!("acks = 1\n{streaming}"),
        _ => format!(
            "name = 'raft'\nsnapshot_after = {log_length}\nelection_timeout_min = {}\nelection_timeout_max = {}",
            pace.time(150),
            pace.time(300)
        ),
    };
    let sections = format!(
        "[protocol]\n{protocol}\n{}[[clients]]\nattempts = 40\ntime_out = {}\nattempt_time_out = {}\n\
         [[files]]\nname = '{FILE}'\ntext = 'first'\nadjustable = {}",
        pace.sections(),
        pace.time(5_000),
        pace.time(150),
        pick(stream, &[true, false]),
    );
    Draft { sections, chaos: String::new(), commands: rounds(stream) }
}

/// Each round isolates another server, often just as that has won an election.
fn rounds(stream: &mut Stream) -> Vec<(u64, Command)> {
    let mut commands = Vec::new();
    let mut server = SERVERS[0];
    let mut start = 100;
    while start < FAULTS_MS {
        let length = 250 + stream.below(250);
        // An election takes two round trips.
        commands.push((start - 65 - stream.below(30), Command::ForceTimeout { server }));
        commands.push((start, Command::HealAll));
        commands.extend(isolation(server, stream).into_iter().map(|command| (start, command)));
        for _ in 0..stream.below(4) {
            let at = start + stream.below(length);
            let content = Content::new(format!("write {}", commands.len()).as_bytes());
            commands.push((at, Command::Write { file: FILE.to_owned(), content, placement: Placement::EveryServer }));
        }
        let others: Vec<ServerId> = SERVERS.into_iter().filter(|other| *other != server).collect();
        server = pick(stream, &others);
        start += length;
    }
    commands
}

/// The client reaches only that server, all servers, or only the others. Some rounds have no partition.
fn isolation(server: ServerId, stream: &mut Stream) -> Vec<Command> {
    let server = NodeId::Server(server);
    let partition = |side: &[NodeId]| Command::Partition { side: side.to_vec(), direction: Direction::Both };
    match stream.below(8) {
        0..=3 => vec![partition(&[server, CLIENT])],
        4 | 5 => vec![partition(&[server]), Command::HealLink { first: server, second: CLIENT }],
        6 => vec![partition(&[server])],
        _ => Vec::new(),
    }
}

/// No disk is lost, so every one of these designs keeps its acknowledged writes.
fn judge(run: &mut Run) -> Result<(), Failure> {
    let session = &run.session;
    none_of(session.violations())?;
    none_of(&session.check_settled())?;
    ledger_agrees_with_client(session)
}

fn ledger_agrees_with_client(session: &Session) -> Result<(), Failure> {
    let acks = session.events().iter().filter_map(|event| match event.kind {
        EventKind::OperationDone { version, .. } => Some(version),
        _ => None,
    });
    let highest = acks.max();
    match &session.ledger().rows[..] {
        [row] if row.acknowledged == highest && row.verdict == Verdict::Safe => Ok(()),
        rows => {
            failure("ledger-agrees-with-client", format!("the highest ack is {highest:?}, but the ledger has {rows:?}"))
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn across_failovers() {
    for_each_seed(ACROSS_FAILOVERS, depth::count(300, 3_000));
}

/// S3 repeats "five" after it has accepted "three", which was sent earlier. "six" stays beside it as a sibling.
#[wasm_bindgen_test(unsupported = test)]
fn a_repeated_write_that_replaces_an_earlier_sibling_undoes_nothing() {
    let text = "version = 2
        seed = 23
        clients = [{ attempts = 40, time_out = '5 s' }]
        protocol.name = 'multi-primary'
        at = [
            { time = '0 s', write = { file = 'a', text = 'one' } },
            { time = '20003 us', write = { file = 'a', text = 'two' } },
            { time = '20003 us', partition = { side = ['S3'] } },
            { time = '20003 us', write = { file = 'a', text = 'three', client = 'client 1', via = 'S3' } },
            { time = '220003 us', heal_all = true },
            { time = '220003 us', pause = 'S3' },
            { time = '220003 us', write = { file = 'a', text = 'four', client = 'client 1', via = 'S3' } },
            { time = '420003 us', write = { file = 'a', text = 'five' } },
            { time = '600075 us', resume = 'S3' },
            { time = '600075 us', write = { file = 'a', text = 'six' } },
        ]";
    let scenario = Arc::new(Scenario::parse("siblings.toml", text).expect("it is valid"));
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + Span::from_millis(2_000));
    let row = &session.ledger().rows[0];
    assert_eq!(row.verdict, Verdict::Safe, "{}", row.reason);
}

#[cfg(feature = "mutations")]
#[test]
#[ignore = "slow"]
fn the_runs_notice_a_missing_rule() {
    use replicarium_engine::replication::mutation::{Mutation, break_on_purpose};

    use super::trial::{Draw as _, Trial as _};

    for mutation in [Mutation::LedgerGuessesRetriedWrite, Mutation::AnswerReplaceableRetry] {
        let failure = |seed| ACROSS_FAILOVERS.draw(seed).generate().failure.map(|failure| failure.invariant);
        break_on_purpose(Some(mutation));
        let noticed = (0..3_000).find(|seed| failure(*seed) == Some("acknowledged-is-kept"));
        break_on_purpose(None);
        let seed = noticed.unwrap_or_else(|| panic!("nobody noticed {mutation:?}"));
        assert_eq!(failure(seed), None, "seed {seed} also fails without {mutation:?}");
        println!("| `{mutation:?}` | `acknowledged-is-kept` | {} | {} |", ACROSS_FAILOVERS.name, seed + 1);
    }
}
