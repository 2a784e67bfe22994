//! No scenario can exhaust the memory: a run stops at its limits, with a message.

use std::sync::Arc;

use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::{CONTENTS_LIMIT_BYTES, Command, CommandError, Placement};
use replicarium_scenario::Scenario;
use replicarium_session::{RunIsFull, Session};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{HEAD, error_message};

fn opened(rest: &str) -> Session {
    let scenario = Scenario::parse("x.toml", &format!("{HEAD}{rest}")).map_err(|error| error.to_string());
    Session::new(&Arc::new(scenario.expect("the scenario is good")), 1)
}

const LOAD: &str = "read_percent = 0, files = 4, size = { least = \"4 MiB\", most = \"4 MiB\" }";

#[wasm_bindgen_test(unsupported = test)]
fn a_workload_that_writes_too_much_ends_the_run() {
    let mut session = opened(&format!("[[clients]]\nworkload = {{ rate = 50, arrivals = \"steady\", {LOAD} }}\n"));
    session.advance(session.start() + Span::from_millis(60_000));
    let full = session.check_room().expect_err("the run is full");
    let room_for = full.room_for().expect("the opening has room");
    assert_eq!(full, RunIsFull::Contents { room_for });
    assert!(full.to_string().starts_with("the run reached its limit of 268435456 written bytes after 1."), "{full}");
    let now = session.now();
    let link = session.to_link();
    session.seek(session.start());
    assert_eq!(session.check_room(), Ok(()), "there was room before");
    session.advance(now + Span::from_millis(1_000));
    assert_eq!(session.now(), now, "it is full again at the same time");
    session.seek(session.start() + room_for);
    assert_eq!(session.check_room(), Ok(()), "a run of the suggested length has room");
    session.advance(session.now() + Span::from_millis(1));
    assert_eq!(session.check_room(), Err(full), "and no longer one has");
    assert_eq!(Session::from_link(&link).map(|opened| opened.now()), Ok(now));
}

#[wasm_bindgen_test(unsupported = test)]
fn commands_that_write_too_much_at_the_very_beginning_end_the_run() {
    let file = "[[files]]\nname = \"first\"\nsize = \"4 MiB\"\n";
    let writes = "[[at]]\ntime = \"0 s\"\nwrite = { file = \"a\", size = \"4 MiB\" }\n".repeat(64);
    let session = opened(&format!("{file}{writes}"));
    assert_eq!(session.check_room(), Err(RunIsFull::ContentsOfOpening));
}

#[wasm_bindgen_test(unsupported = test)]
fn commands_beyond_the_limit_are_refused_and_change_nothing() {
    let mut session = opened("");
    let content = Content::new(&vec![7; 4 << 20]);
    let write = || Command::Write { file: "a".to_owned(), content: content.clone(), placement: Placement::EveryServer };
    for _ in 0..CONTENTS_LIMIT_BYTES / (4 << 20) {
        assert!(session.apply(write()).is_ok());
    }
    assert_eq!(session.apply(write()), Err(CommandError::TooManyBytes));
    assert_eq!(session.check_room(), Ok(()));
    let writes = "[[at]]\ntime = \"1 s\"\nwrite = { file = \"a\", size = \"4 MiB\" }\n".repeat(65);
    let found = error_message(&writes);
    assert!(found.contains("at[65].write: expected commands to write at most 268435456 bytes in total"), "{found}");
}
