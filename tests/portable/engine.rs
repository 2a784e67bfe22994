//! The engine through its public interface. The same tests run natively, in Node and in Chrome.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{Content, CoordinatorId, NodeId, OperationId, ServerId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{
    Command, Importance, OperationKind, OperationView, OutcomeView, Placement, ReadFrom, Role, View,
};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

const COORDINATOR: NodeId = NodeId::Coordinator(CoordinatorId(1));
const S1: ServerId = ServerId(1);
const S2: ServerId = ServerId(2);
const S3: ServerId = ServerId(3);

fn opened(slug: &str, seed: u64) -> Session {
    Session::new(Scenario::by_slug(slug).expect("a built-in scenario"), seed)
}

fn run(session: &mut Session, milliseconds: u64) {
    session.advance(session.now() + Span::from_millis(milliseconds));
}

/// Applies a command, and returns the client operation that it started.
fn give(session: &mut Session, command: Command) -> Option<OperationId> {
    session.apply(command).expect("the command can be carried out")
}

fn write(session: &mut Session, file: &str, text: &str) -> Option<OperationId> {
    let content = Content::new(text.as_bytes());
    give(session, Command::Write { file: file.to_owned(), content, placement: Placement::EveryServer })
}

fn read(session: &mut Session, file: &str, from: ReadFrom) -> OutcomeView {
    let asked = give(session, Command::Read { file: file.to_owned(), from });
    run(session, 900);
    operation(session, asked).outcome
}

/// An operation as its client sees it.
fn operation(session: &Session, id: Option<OperationId>) -> OperationView {
    session.view().operations.into_iter().find(|found| Some(found.id) == id).expect("it was begun a short time ago")
}

fn verdict(view: &View, file: &str) -> Verdict {
    view.ledger.rows.iter().find(|row| row.name == file).expect("the file has a row").verdict
}

fn role(view: &View, server: ServerId) -> Role {
    view.servers.iter().find(|found| found.id == server).expect("the server is there").role
}

fn version(view: &View, server: ServerId, file: &str) -> Option<Version> {
    let found = view.servers.iter().find(|found| found.id == server).expect("the server is there");
    found.copies.iter().find(|copy| copy.name == file).map(|copy| copy.version)
}

fn print_trace(session: &Session) -> String {
    let news = session.events().iter().filter(|event| event.importance() != Importance::Routine);
    news.map(|event| format!("{} {}", event.at, session.sentence(&event))).collect::<Vec<_>>().join("\n")
}

#[wasm_bindgen_test(unsupported = test)]
fn the_initial_files_are_written_and_the_single_copy_is_at_risk() {
    let view = opened("three-copies", 61).view();
    assert_eq!(role(&view, S1), Role::Primary);
    assert_eq!((role(&view, S2), role(&view, S3)), (Role::Replica, Role::Replica));
    assert_eq!(verdict(&view, "notes.txt"), Verdict::Safe);
    assert_eq!(verdict(&view, "draft.txt"), Verdict::AtRisk);
}

#[wasm_bindgen_test(unsupported = test)]
fn killing_the_primary_fails_over_and_loses_only_the_single_copy() {
    let mut session = opened("three-copies", 61);
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 600);
    let view = session.view();
    assert_eq!(role(&view, S2), Role::Primary, "{}", print_trace(&session));
    assert_eq!(view.coordinator.epoch.0, 2);
    assert_eq!(verdict(&view, "notes.txt"), Verdict::Safe);
    assert_eq!(verdict(&view, "draft.txt"), Verdict::LostAcknowledged);
    let OutcomeView::Ok { content: Some(content), .. } = read(&mut session, "notes.txt", ReadFrom::Primary) else {
        panic!("the read is answered")
    };
    assert!(content.bytes().starts_with(b"Meet at 5"));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_killed_server_catches_up_and_rejoins_after_a_restart() {
    let mut session = opened("three-copies", 7);
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 600);
    write(&mut session, "notes.txt", "second");
    run(&mut session, 300);
    give(&mut session, Command::Restart { server: S1 });
    run(&mut session, 600);
    let view = session.view();
    assert_eq!(role(&view, S1), Role::Replica, "{}", print_trace(&session));
    assert_eq!(version(&view, S1, "notes.txt"), Some(Version(2)));
}

#[wasm_bindgen_test(unsupported = test)]
fn with_a_window_of_one_the_ack_allows_the_next_update() {
    let mut session = opened("three-copies", 3);
    for text in ["a", "b", "c"] {
        write(&mut session, "notes.txt", text);
    }
    run(&mut session, 20);
    let waiting = session.view().servers[0].waiting.clone().expect("updates wait");
    assert_eq!((waiting.queued, waiting.acks, waiting.acks_needed), (2, 0, 2));
    run(&mut session, 600);
    let view = session.view();
    assert!(view.servers[0].waiting.is_none());
    assert_eq!(version(&view, S3, "notes.txt"), Some(Version(4)));
}

#[wasm_bindgen_test(unsupported = test)]
fn one_ack_is_enough_if_the_policy_says_so() {
    for (slug, expected) in [("ack-one", Some(Version(2))), ("three-copies", Some(Version(1)))] {
        let mut session = opened(slug, 13);
        give(&mut session, Command::CutLink { first: NodeId::Server(S1), second: NodeId::Server(S3) });
        write(&mut session, "notes.txt", "S2 alone acknowledges this in time");
        run(&mut session, 120);
        let acknowledged = session.view().ledger.rows[0].acknowledged;
        assert_eq!(acknowledged, expected, "{slug}: {}", print_trace(&session));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_most_up_to_date_replica_is_promoted() {
    let mut session = opened("ack-one", 13);
    give(&mut session, Command::CutLink { first: NodeId::Server(S1), second: NodeId::Server(S2) });
    write(&mut session, "notes.txt", "only S3 gets this");
    run(&mut session, 120);
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 600);
    assert_eq!(role(&session.view(), S3), Role::Primary, "{}", print_trace(&session));
    assert_eq!(verdict(&session.view(), "notes.txt"), Verdict::Safe);
}

#[wasm_bindgen_test(unsupported = test)]
fn without_acks_a_failover_loses_an_acknowledged_write() {
    let mut session = opened("ack-none", 5);
    write(&mut session, "notes.txt", "the first waits for nobody");
    write(&mut session, "notes.txt", "the second waits for the ack of the first");
    // Both are on the primary's disk and acknowledged long before a replica's ack can come back.
    run(&mut session, 30);
    assert_eq!(session.view().ledger.rows[0].acknowledged, Some(Version(3)), "{}", print_trace(&session));
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 600);
    let view = session.view();
    assert_eq!(verdict(&view, "notes.txt"), Verdict::LostAcknowledged, "{}", print_trace(&session));
    assert_eq!(version(&view, S2, "notes.txt"), Some(Version(2)));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_old_primary_truncates_its_unacknowledged_tail() {
    let mut session = opened("three-copies", 11);
    for other in [NodeId::Server(S2), NodeId::Server(S3), COORDINATOR] {
        give(&mut session, Command::CutLink { first: NodeId::Server(S1), second: other });
    }
    let unseen = write(&mut session, "notes.txt", "nobody else will see this");
    run(&mut session, 900);
    assert_eq!(role(&session.view(), S1), Role::Primary, "cut off, it still believes to be primary");
    assert_eq!(role(&session.view(), S2), Role::Primary);
    assert_eq!(operation(&session, unseen).outcome, OutcomeView::Unknown);
    write(&mut session, "notes.txt", "the second primary");
    run(&mut session, 900);
    for other in [NodeId::Server(S2), NodeId::Server(S3), COORDINATOR] {
        give(&mut session, Command::HealLink { first: NodeId::Server(S1), second: other });
    }
    run(&mut session, 900);
    let view = session.view();
    assert_eq!(role(&view, S1), Role::Replica, "{}", print_trace(&session));
    assert!(print_trace(&session).contains("S1 discarded update 2, which the primary does not have."));
    let content = |server: usize| view.servers[server].copies[0].content.clone();
    assert_eq!(content(0), content(1));
    assert_eq!(content(0), content(2));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_replica_that_lags_beyond_the_log_gets_a_full_copy() {
    let mut session = opened("ack-all-window", 2);
    give(&mut session, Command::Crash { server: S3 });
    run(&mut session, 400);
    for index in 0..80 {
        write(&mut session, "notes.txt", &index.to_string());
    }
    run(&mut session, 3_000);
    give(&mut session, Command::Restart { server: S3 });
    run(&mut session, 900);
    assert!(print_trace(&session).contains("S3 installed a full copy"));
    assert_eq!(version(&session.view(), S3, "notes.txt"), version(&session.view(), S1, "notes.txt"));
    assert_eq!(role(&session.view(), S3), Role::Replica);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_file_comes_back_byte_for_byte_after_the_primary_is_gone() {
    let mut session = opened("three-copies", 9);
    let bytes: Vec<u8> = (0..1_000_000_u32).map(|index| index.wrapping_mul(2_654_435_761).to_le_bytes()[3]).collect();
    let content = Content::new(&bytes);
    give(&mut session, Command::Write { file: "photo.png".to_owned(), content, placement: Placement::EveryServer });
    run(&mut session, 400);
    give(&mut session, Command::Kill { server: S1 });
    let OutcomeView::Ok { content: Some(content), .. } = read(&mut session, "photo.png", ReadFrom::Primary) else {
        panic!("the read is answered after the failover: {}", print_trace(&session))
    };
    assert_eq!(content.bytes(), bytes);
}

#[wasm_bindgen_test(unsupported = test)]
fn deleting_is_replicated_too() {
    let mut session = opened("three-copies", 9);
    let deletion = give(&mut session, Command::Delete { file: "notes.txt".to_owned() });
    run(&mut session, 300);
    let view = session.view();
    assert_eq!(verdict(&view, "notes.txt"), Verdict::Deleted);
    assert_eq!(version(&view, S2, "notes.txt"), None);
    assert_eq!(operation(&session, deletion).kind, OperationKind::Delete);
}

#[wasm_bindgen_test(unsupported = test)]
fn servers_can_be_added_and_removed() {
    let mut session = opened("three-copies", 21);
    give(&mut session, Command::AddServer { zone: None });
    run(&mut session, 600);
    assert_eq!(role(&session.view(), ServerId(4)), Role::Replica, "{}", print_trace(&session));
    assert_eq!(version(&session.view(), ServerId(4), "notes.txt"), Some(Version(1)));
    let refused = session.apply(Command::RemoveServer { server: S1 });
    assert!(refused.is_err_and(|error| error.to_string().contains("the only copy of draft.txt")));
    give(&mut session, Command::Delete { file: "draft.txt".to_owned() });
    run(&mut session, 300);
    give(&mut session, Command::RemoveServer { server: S1 });
    run(&mut session, 600);
    assert_eq!(role(&session.view(), S2), Role::Primary, "{}", print_trace(&session));
    assert_eq!(verdict(&session.view(), "notes.txt"), Verdict::Safe);
}

/// A run with many kinds of events, for the golden hash.
fn eventful(seed: u64) -> Session {
    let mut session = opened("three-copies@1", seed);
    write(&mut session, "notes.txt", "one");
    run(&mut session, 25);
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 500);
    write(&mut session, "more.txt", "two");
    give(&mut session, Command::CutLink { first: NodeId::Server(S2), second: NodeId::Server(S3) });
    run(&mut session, 700);
    give(&mut session, Command::HealLink { first: NodeId::Server(S2), second: NodeId::Server(S3) });
    give(&mut session, Command::Restart { server: S1 });
    run(&mut session, 900);
    session
}

#[wasm_bindgen_test(unsupported = test)]
fn the_trace_has_the_golden_hash_on_every_target() {
    assert_eq!(eventful(61).trace_hash(), GOLDEN_HASH);
}

const GOLDEN_HASH: &str = "eb5b7a9143d1f9fd175531a07b1e22b115e558fea22f660e97682fb20ea8962f";

/// The first golden traces of the scenarios that were added since the digest last changed. A new scenario changes no
/// stored run, so its trace counts only once it differs from this one.
const ADDED_TRACES: &str = include_str!("added_traces.txt");

#[wasm_bindgen_test(unsupported = test)]
fn the_engine_version_changes_with_the_golden_traces() {
    let golden = include_str!("../../scenarios/golden.txt").lines();
    // Stored runs still play the first revision of a scenario that has several.
    let first_revision = |line: &str| {
        let first = Scenario::by_versioned_slug(line.split(' ').next()?).filter(|first| !first.is_built_in())?;
        let mut session = Session::new(first, first.seed);
        session.advance(session.start() + first.until);
        Some(format!("{} {}", first.slug, session.trace_hash()))
    };
    let golden = golden.flat_map(|line| first_revision(line).into_iter().chain([line.to_owned()]));
    let earlier = golden.filter(|line| ADDED_TRACES.lines().all(|added| added != line));
    let mut traces: Vec<String> = earlier.chain([GOLDEN_HASH.to_owned()]).collect();
    // Revisions that differ only in their texts can have the same trace.
    traces.dedup();
    traces.extend(include_str!("../random/golden.txt").lines().map(str::to_owned));
    let digest = blake3::hash(traces.join("\n").as_bytes()).to_hex();
    let suffix = format!("+{}", &digest[..8]);
    assert_eq!(
        replicarium_session::ENGINE_VERSION,
        format!("{}{suffix}", env!("CARGO_PKG_VERSION")),
        "the golden traces changed: end ENGINE_VERSION with {suffix:?} in crates/session/src/session/recording.rs"
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_link_restores_the_same_moment() {
    let session = eventful(61);
    let reopened = Session::from_link(&session.to_link()).expect("the link opens");
    assert_eq!(reopened.trace_hash(), session.trace_hash());
    assert_eq!(reopened.view(), session.view());
}

/// A resumed server handles its overdue work at once, and the next commands come at the same instant.
#[wasm_bindgen_test(unsupported = test)]
fn simultaneous_commands_replay_identically() {
    let mut session = opened("three-copies", 61);
    run(&mut session, 100);
    give(&mut session, Command::Pause { server: S1 });
    run(&mut session, 100);
    give(&mut session, Command::Resume { server: S1 });
    give(&mut session, Command::Crash { server: S2 });
    give(&mut session, Command::Crash { server: S1 });
    run(&mut session, 1_000);
    let hash = session.trace_hash();
    let end = session.now();
    session.seek(session.start());
    session.seek(end);
    assert_eq!(session.trace_hash(), hash);
}

#[wasm_bindgen_test(unsupported = test)]
fn seeking_back_and_forth_changes_nothing() {
    let mut session = eventful(17);
    let end = session.now();
    let hash = session.trace_hash();
    let view = session.view();
    for milliseconds in [0, 433, 1_500, 900, 2_100] {
        session.seek(session.start() + Span::from_millis(milliseconds));
    }
    session.seek(end);
    assert_eq!(session.trace_hash(), hash);
    assert_eq!(session.view(), view);
}

#[wasm_bindgen_test(unsupported = test)]
fn damaged_links_are_refused_with_a_sentence() {
    let link = eventful(1).to_link();
    for damaged in ["", "r2.", "r1.abc", "r2.%%%", "r2.AAAA", &link[..link.len() / 2], &link.replace('b', "c")] {
        let error = Session::from_link(damaged).expect_err("the link is damaged").to_string();
        assert!(error.len() > 20, "{error}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_run_that_does_not_fit_a_link_gives_an_error() {
    let mut session = opened("three-copies", 61);
    let link = session.to_checked_link().expect("a fresh run has a link");
    assert_eq!(link, session.to_link());
    // Each file is just small enough to be stored in the link, but together they exceed its limit.
    let text = "x".repeat(8 * 1024);
    for number in 0..260 {
        write(&mut session, &format!("{number}.txt"), &text);
    }
    let error = session.to_checked_link().expect_err("the files are too much").to_string();
    assert_eq!(error, "the link exceeds the limits of a run: more than 2 MiB of files and commands");
    assert!(Session::from_link(&session.to_link()).is_err());

    let mut changed = Scenario::clone(session.scenario());
    changed.settings.policy.primary_replica.window += 1;
    let session = Session::new(&std::sync::Arc::new(changed), 61);
    let error = session.to_checked_link().expect_err("the text says otherwise").to_string();
    assert!(error.starts_with("the scenario three-copies was changed"), "{error}");
}
