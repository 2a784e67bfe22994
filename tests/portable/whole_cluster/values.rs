//! What edits, deletions and restores do with concurrent values.

use replicarium_engine::client::{Outcome, Refusal};
use replicarium_engine::replication::Edit;
use replicarium_engine::sim::ClientId;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, FileRequest, ReadFrom};
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use super::backups::{PROTOCOLS, assert_ledger, try_script};
use super::opened;

const TWO_SITES: &str = "cluster.zones = ['A', 'B']\nclients = [{ zone = 'A' }, { zone = 'B' }]";

fn run(design: &str, text: &str, script: &str) -> Session {
    let mut session = opened(&format!("files = [{{ name = 'a', text = '{text}' }}]\n{design}"));
    assert_eq!(try_script(&mut session, script), Ok(()), "{design}");
    session
}

fn edit(client: &str, change: &str) -> String {
    format!("edit = {{ file = 'a', client = '{client}', {change} }}")
}

/// Every value that a read returns, in alphabetical order.
fn values(session: &mut Session) -> Vec<String> {
    let read = Command::Read { file: "a".to_owned(), from: ReadFrom::Primary };
    let read = session.apply(read).expect("the file exists").expect("a read is an operation");
    assert_eq!(try_script(session, "800"), Ok(()));
    let world = session.copy_of_world();
    let Some(Outcome::Found(newest)) = world.outcome_of(read) else { panic!("the read failed") };
    let contents = world.siblings(read).iter().chain(newest).filter_map(|copy| copy.content.as_ref());
    let mut texts: Vec<String> =
        contents.map(|content| String::from_utf8_lossy(content.bytes()).into_owned()).collect();
    texts.sort();
    texts.dedup();
    texts
}

#[wasm_bindgen_test(unsupported = test)]
fn an_edit_under_quorums_changes_one_sibling_and_keeps_the_other() {
    let design = "protocol.name = 'quorum'\nclients = [{}, {}, {}]";
    let concurrent = format!("{}; 20; {}", edit("C1", "increment = 1"), edit("C2", "increment = 10"));
    for (client, expected) in [("C1", ["10", "101"]), ("C2", ["1", "110"]), ("C3", ["1", "110"])] {
        let mut session = run(design, "0", &format!("{concurrent}; 500; {}; 500", edit(client, "increment = 100")));
        assert_eq!(values(&mut session), expected, "{client}");
        assert_ledger(&session, Verdict::Safe, "");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn an_increment_of_a_text_is_refused() {
    let increment = edit("C1", "increment = 1");
    for protocol in PROTOCOLS.iter().filter(|protocol| !protocol.contains("'text'")) {
        let mut session = run(protocol, "Stock: 12", "100");
        let request = FileRequest::Edit { file: "a".to_owned(), edit: Edit::Increment(1) };
        let command = Command::ByClient { client: ClientId(1), via: None, request };
        let refused = session.apply(command).expect(protocol).expect("an edit is an operation");
        assert_eq!(session.copy_of_world().outcome_of(refused), Some(&Outcome::Refused(Refusal::NotANumber)));
        assert_eq!(values(&mut session), ["Stock: 12"]);
        assert_eq!(try_script(&mut session, &format!("write a 12; 500; {increment}; 500")), Ok(()));
        assert_eq!(values(&mut session), ["13"], "{protocol}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_counter_is_backed_up_and_restored_whole_during_a_partition() {
    let protocol = "protocol = { name = 'multi-primary', resolution = 'counter' }";
    let design = format!("{TWO_SITES}\n{protocol}\nbackups = [{{ name = 'b' }}]");
    let edits = format!("{}; {}", edit("C1", "increment = 5"), edit("C2", "increment = 7"));
    let mut session = run(&design, "0", &format!("cut S1 S2; {edits}; 300; snapshot b; restore; 500; heal all; 2000"));
    assert!(session.recoveries()[0].finished.is_some());
    assert_eq!(values(&mut session), ["12"]);
    assert_ledger(&session, Verdict::Safe, "");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_deletion_that_a_concurrent_write_survives_is_reported() {
    let design = format!("{TWO_SITES}\nprotocol = {{ name = 'multi-primary', resolution = 'siblings' }}");
    let write = "write = { file = 'a', text = 'two', client = 'C2' }";
    for (first, second, verdict) in [(write, "delete a", Verdict::AtRisk), ("delete a", write, Verdict::Safe)] {
        let session = run(&design, "one", &format!("cut S1 S2; {first}; 200; {second}; 200; heal all; 2000"));
        assert_ledger(&session, verdict, "was acknowledged, but a concurrent write keeps the file");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restore_brings_back_every_sibling() {
    let writes =
        [1, 2, 3].map(|id| format!("write = {{ file = 'a', text = '{id}', client = 'C{id}', via = 'S{id}' }}"));
    for protocol in ["quorum", "multi-primary"] {
        let design =
            format!("protocol.name = '{protocol}'\nclients = [{{}}, {{}}, {{}}]\nbackups = [{{ name = 'b' }}]");
        let mut session = run(&design, "0", &format!("500; {}; 1000", writes.join("; ")));
        assert_eq!(values(&mut session), ["1", "2", "3"], "{protocol}");
        for accident in ["100", "delete a", "wipe S1; wipe S2; wipe S3"] {
            assert_eq!(try_script(&mut session, &format!("snapshot b; 100; {accident}; 1000; restore; 3000")), Ok(()));
            assert_eq!(values(&mut session), ["1", "2", "3"], "{protocol}: {accident}");
            assert_ledger(&session, Verdict::Safe, "");
        }
        assert!(session.recoveries().iter().all(|recovery| recovery.finished.is_some() && recovery.lost_writes == 0));
        assert_eq!(try_script(&mut session, "write a merged; 1000"), Ok(()));
        assert_eq!(values(&mut session), ["merged"], "{protocol}");
    }
}
