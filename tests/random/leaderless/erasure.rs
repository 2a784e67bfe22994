//! Clients overwrite files with distinct contents. Every read must return one write's bytes, in a linearizable order.

use std::sync::Arc;

use replicarium_consistency::{Answer, Level};
use replicarium_engine::sim::{ClientId, Content, NodeId, Purpose, ServerId, Stream, Streams};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, Direction, FileRequest, OutcomeView, Placement, ReadFrom};
use replicarium_scenario::Scenario;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{FILES, check_seeds, has_all_faults, sections};
use crate::model::{Failure, failure};
use crate::options::pick;
use crate::pace::Pace;
use crate::scripted::{Draft, Run, Scripted};
use crate::seeds::passed;

pub const OVERWRITES: Scripted = Scripted { name: "leaderless::erasure::overwrites", draft, judge };

fn change(stream: &mut Stream, file: String, step: u64) -> FileRequest {
    if stream.below(10) == 0 {
        return FileRequest::Delete { file };
    }
    // Most writes have the same size, so that shards of different versions would fit together.
    let size = pick(stream, &[48, 48, 48, 0, 1, 333]);
    let bytes: Vec<u8> = (0..size).map(|_| b'a' + (stream.next_u64() ^ step).to_le_bytes()[0] % 26).collect();
    FileRequest::Write { file, content: Content::new(&bytes), placement: Placement::EveryServer }
}

fn draft(seed: u64, pace: Pace, stream: &mut Stream) -> Draft {
    let (data, parity) = pick(stream, &[(4, 2), (4, 2), (2, 1), (3, 2), (3, 1), (2, 2), (1, 2), (3, 3)]);
    let cluster = format!(
        "[cluster]\nservers = {}\n[protocol]\nname = \"erasure\"\ndata_shards = {data}\nparity_shards = {parity}\n\
         extra_shards = {}\nrebuild_every = {}\nstraggler_wait = {}\nrequest_timeout = {}",
        data + parity + pick(stream, &[0, 0, 2]),
        pick(stream, &[0, 0, 1]),
        pace.time(300),
        pace.time(60),
        pace.time(600),
    );
    let attempts = if has_all_faults(seed) { pick(stream, &[1, 3]) } else { 1 };
    super::draft(seed, sections(&cluster, attempts, pace), stream, 70, change)
}

/// A cluster without faults.
fn calm(seed: u64, cluster: &str) -> Run {
    let text = format!("version = 2\n{}", sections(cluster, 1, Pace::DEFAULT));
    let scenario = Scenario::parse("calm.toml", &text).unwrap_or_else(|error| panic!("{error}"));
    Run::new(&Arc::new(scenario), seed, Pace::DEFAULT)
}

fn check_history(run: &Run, is_linearizable: bool) -> Result<(), Failure> {
    for file in FILES {
        let was_written = |value: &Vec<u8>| {
            let is_it = |request: &FileRequest| matches!(request, FileRequest::Write { file: of, content, .. } if of == file && content.bytes() == value);
            value == b"first" || run.requests.iter().any(|(_, request)| is_it(request))
        };
        if let Some(read) = run.successes(file).iter().find(|read| !read.values.iter().all(was_written)) {
            return failure(
                "reads-are-whole",
                format!("nobody wrote what the read of {file} at {} returned", read.started),
            );
        }
    }
    for key in &run.session.consistency().report.keys {
        let is_promised = is_linearizable || run.session.consistency_promise(&key.key).is_linearizable;
        if is_promised && key.holds(Level::Linearizable) != Answer::Yes {
            return failure("linearizable", key.sentence());
        }
    }
    Ok(())
}

/// After the faults, a new file survives any m lost disks with the same bytes, and no more.
fn check_margin(run: &mut Run, parity: usize) -> Result<(), Failure> {
    let file = FILES[0];
    let bytes = b"the last write, which takes several shards".to_vec();
    run.ask(FileRequest::Write {
        file: file.to_owned(),
        content: Content::new(&bytes),
        placement: Placement::EveryServer,
    });
    run.wait(1_000);
    let row = |run: &Run| run.session.ledger().rows.into_iter().find(|row| row.name == file).expect("it was written");
    let mut holders: Vec<ServerId> = row(run).copies.iter().map(|(server, _)| *server).collect();
    let mut stream = Streams::new(run.seed).stream(Purpose::Exercise, (2, 0));
    let mut kill = |run: &mut Run| {
        let server = pick(&mut stream, &holders);
        holders.retain(|other| *other != server);
        run.session.apply(Command::Kill { server }).expect("it is up");
    };
    (0..parity).for_each(|_| kill(run));
    let mut beyond = run.clone();
    kill(&mut beyond);
    // A client that starts with the dead servers may run out of time.
    if (0..4).find_map(|_| run.read(file)) != Some(vec![bytes]) {
        return failure("any-m-can-fail", row(run).reason);
    }
    if row(&beyond).verdict != Verdict::LostAcknowledged || beyond.read(file).is_some_and(|values| !values.is_empty()) {
        return failure("one-more-is-too-many", row(&beyond).reason);
    }
    Ok(())
}

fn judge(run: &mut Run) -> Result<(), Failure> {
    let code = run.session.settings().policy.erasure;
    let keeps_disks = !has_all_faults(run.seed);
    check_history(run, code.data_shards > code.parity_shards && keeps_disks)?;
    run.check_invariants()?;
    if let Some(file) = FILES.into_iter().find(|file| keeps_disks && run.is_lost(file)) {
        return failure("old-or-new-is-whole", format!("the ledger calls {file} lost, though no disk was"));
    }
    check_margin(run, code.parity_shards)
}

#[wasm_bindgen_test(unsupported = test)]
fn overwrites() {
    check_seeds(OVERWRITES, 120);
}

#[test]
fn a_file_can_be_rewritten_after_all_its_disks_were_lost() {
    passed(&OVERWRITES.script(681, Pace::DEFAULT));
}

/// A code with as much parity as data, split in the middle: each side has k servers and a client that writes.
pub(super) fn even_split(seed: u64) -> Result<(), Failure> {
    let cluster = "[cluster]\nzones = [\"A\", \"A\", \"B\", \"B\"]\n[protocol]\nname = \"erasure\"\ndata_shards = 2\nparity_shards = 2\nextra_shards = 0";
    let mut run = calm(seed, cluster);
    let side = vec![NodeId::Server(ServerId(1)), NodeId::Server(ServerId(2))];
    run.session.apply(Command::Partition { side, direction: Direction::Both }).expect("there are two sides");
    // The client belongs to neither side.
    for server in [1, 2] {
        let first = NodeId::Client(ClientId(1));
        let second = NodeId::Server(ServerId(server));
        run.session.apply(Command::HealLink { first, second }).expect("the partition has cut it");
    }
    let writes = [1, 3].map(|server| {
        let content = Content::new(format!("through S{server}").as_bytes());
        let request = FileRequest::Write { file: FILES[0].to_owned(), content, placement: Placement::EveryServer };
        let command = Command::ByClient { client: ClientId(1), via: Some(ServerId(server)), request };
        run.session.apply(command).expect("a client can write")
    });
    run.wait(1_000);
    let view = run.session.view();
    let outcomes = view.operations.iter().filter(|one| writes.contains(&Some(one.id))).map(|one| &one.outcome);
    match outcomes.filter(|outcome| matches!(outcome, OutcomeView::Refused(_))).count() {
        2 => Ok(()),
        refused => failure("one-side-commits", format!("only {refused} of the two sides refused")),
    }
}

#[test]
fn neither_half_of_an_even_partition_commits() {
    assert_eq!(even_split(0).err(), None);
}

/// With the right timing, which the seed varies, a write's commit reaches only its coordinator. The first read reaches
/// that server, and the second can't.
pub(super) fn interrupted_commit(seed: u64) -> Result<(), Failure> {
    let mut run = calm(seed, "[cluster]\nservers = 6\n[protocol]\nname = \"erasure\"");
    let file = FILES[0].to_owned();
    let side = vec![NodeId::Server(ServerId(1))];
    let give = |run: &mut Run, command, wait_ms| {
        run.session.apply(command).expect("it can be done");
        run.wait(wait_ms);
    };
    let via = |server, request| Command::ByClient { client: ClientId(1), via: Some(ServerId(server)), request };
    let read = FileRequest::Read { file: file.clone(), from: ReadFrom::Primary };
    let write = FileRequest::Write { file, content: Content::new(b"second"), placement: Placement::EveryServer };
    give(&mut run, via(1, write), 60 + 3 * (seed % 20));
    give(&mut run, Command::Partition { side: side.clone(), direction: Direction::OutOf }, 1);
    give(&mut run, Command::HealAll, 0);
    give(&mut run, via(1, read.clone()), 100);
    give(&mut run, Command::Partition { side, direction: Direction::Both }, 0);
    give(&mut run, via(2, read), 400);
    check_history(&run, true)
}

#[test]
fn a_read_finishes_the_commit_of_the_version_that_it_returns() {
    assert_eq!((0..20).find_map(|seed| interrupted_commit(seed).err()), None);
}
