//! What a comparison compares, how it names that, and where it opens.

use std::sync::Arc;

use replicarium_engine::sim::{Content, ServerId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, CopyCount};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{Mood, Side};

use crate::act::compare::{Cluster, Move, Pick};
use crate::act::{Act, AnalysisAct, Dialog, PolicyAct};
use crate::compare::state::ComparisonState;
use crate::design::{self, Design, Software};
use crate::playground::lab::Lab;
use crate::saved_runs::entry_title;

fn new_cluster(keyword: &str, servers: usize) -> Lab {
    let design = Design { software: Software::from_keyword(keyword).unwrap(), servers, zones: 3 };
    let mut lab = Lab::with_session(Session::new(&Arc::new(design.scenario("").unwrap()), 61));
    lab.play_for(1_000);
    lab
}

fn acks(value: &str) -> Vec<(String, String)> {
    vec![("protocol.acks".to_owned(), value.to_owned())]
}

/// A cluster that *Apply now* has made asynchronous, and whose primary is killed just after it has acknowledged a write.
fn with_a_loss() -> Lab {
    let mut lab = new_cluster("primary-replica", 3);
    lab.send(Act::Policy(PolicyAct::Now(acks("\"none\""))));
    for (count, wait_ms) in [(1, 1_000), (2, 0)] {
        for _ in 0..count {
            lab.send(Act::Store("orders.txt".to_owned(), Content::new(b"paid")));
        }
        lab.play_for(wait_ms);
    }
    let session = lab.runs.session_mut();
    while session.metrics().writes.ok < 3 {
        session.advance(session.now() + replicarium_engine::sim::Span::from_micros(200));
    }
    lab.send(Act::Apply(Command::Kill { server: ServerId(1) }));
    lab.play_for(2_000);
    lab
}

fn comparison(lab: &Lab) -> &ComparisonState {
    let state = lab.comparison.current().expect("a comparison is open");
    assert!(state.is_ready(), "{:?}", state.error_message);
    state
}

fn summary(lab: &Lab) -> String {
    comparison(lab).outcome().unwrap().0
}

/// The same comparison in another browser.
fn shared(lab: &Lab) -> Lab {
    let mut other = Lab::with_scenario("at-work");
    other.visit(&comparison(lab).address().unwrap().fragment());
    other.send(Act::Announce);
    other
}

fn with_a_fix() -> Lab {
    let mut lab = with_a_loss();
    lab.send(Act::Policy(PolicyAct::Again(acks("1"))));
    lab.send(Act::Compare(Move::Open));
    lab
}

#[test]
fn it_opens_at_the_loss_and_names_the_designs_and_the_failover() {
    let lab = with_a_fix();
    for lab in [&shared(&lab), &lab] {
        assert_eq!(comparison(lab).labels(), ["Acks required: none", "Acks required: 1"]);
        assert_eq!(lab.title(), "Acks required: none vs. 1 · Lab");
        assert_eq!(comparison(lab).shown(Side::A).situation.mood, Mood::Bad);
        assert!(summary(lab).contains("waited for a failover"), "{}", summary(lab));
    }
}

#[test]
fn another_protocol_meets_the_writes_and_faults_of_a_shared_run() {
    let mut lab = shared(&with_a_fix());
    lab.send(Act::Compare(Move::Pick(Side::B, Pick::Setting("protocol.name = raft".to_owned()))));
    assert_eq!(comparison(&lab).labels(), ["Primary–replica, acks required: none", "Raft"]);
    assert!(Side::BOTH.into_iter().all(|side| comparison(&lab).shown(side).table.is_some()));
    assert_same_actions(&lab);
}

#[test]
fn a_file_that_survives_has_only_lost_a_write_and_its_client_shows_that() {
    let mut lab = with_a_fix();
    lab.send(Act::Compare(Move::To(replicarium_engine::sim::Span::from_millis(60_000))));
    assert!(summary(&lab).starts_with("A loses 1 acknowledged write, and B loses none. "), "{}", summary(&lab));
    let a = comparison(&lab).shown(Side::A);
    assert_eq!(a.situation.verdict, "orders.txt: write lost");
    assert_eq!(a.table.as_ref().unwrap().table.results[0].outcome.status, "write ok, but lost");
}

#[test]
fn closing_a_shared_comparison_opens_run_a_unless_the_visitor_has_work() {
    let author = with_a_fix();
    let mut visitor = shared(&author);
    visitor.send(Act::Compare(Move::Close));
    assert_eq!(visitor.runs.session().commands(), comparison(&author).opposite(Side::B).commands());
    assert_eq!(visitor.runs.session().scenario().title, design::TITLE);

    let mut busy = new_cluster("raft", 5);
    busy.visit(&comparison(&author).address().unwrap().fragment());
    busy.send(Act::Compare(Move::Close));
    assert_eq!(busy.runs.session().view().servers.len(), 5);
}

#[test]
fn a_watched_find_opens_at_its_first_step_without_advice() {
    let text = "version = 2\ntitle = \"My cluster: a loss\"\ncluster.servers = 3\n\
                step = [{ text = 'Look', time = '2 s' }]";
    let find = Arc::new(Scenario::parse("my-cluster-failure.toml", text).unwrap());
    let mut lab = new_cluster("primary-replica", 3);
    for _ in 0..2 {
        lab.send(Act::Analysis(AnalysisAct::Watch(Arc::clone(&find))));
        assert_eq!(lab.title(), "My cluster: a loss · Lab");
        assert_eq!(lab.clock().as_micros(), 2_000_000);
        assert!(!lab.playback.is_playing());
        assert_eq!(lab.cluster.advice(), "");
    }
    lab.send(Act::Apply(replicarium_table::grid::request::ADD_SERVER));
    lab.play_for(1_000);
    assert_ne!(lab.cluster.advice(), "");
}

#[track_caller]
fn assert_same_actions(lab: &Lab) {
    let [b, a] = Side::BOTH.map(|side| comparison(lab).opposite(side));
    let faults = |run: &Session| run.command_history().iter().filter(|timed| timed.command.is_fault()).count();
    assert_eq!((faults(b), b.metrics().writes.started), (faults(a), a.metrics().writes.started), "{}", summary(lab));
    assert_eq!(comparison(lab).skipped(Side::B), 0);
}

#[test]
fn any_saved_cluster_meets_the_writes_and_faults_of_the_other_run() {
    let mut lab = with_a_fix();
    for software in Software::protocols().chain(Software::databases()) {
        let saved = new_cluster(software.keyword(), 5.clamp(*software.servers().start(), *software.servers().end()));
        let bytes = saved.runs.branches().to_bytes();
        lab.send(Act::Compare(Move::SavedRead(Side::B, entry_title(saved.runs.branches()), Ok(bytes))));
        assert!(comparison(&lab).labels()[1].starts_with(&software.title()), "{:?}", comparison(&lab).labels());
        assert_same_actions(&lab);
    }
}

#[test]
fn a_saved_cluster_keeps_its_own_numbers_of_copies() {
    let with_copies = |file: &str, count: u8| {
        let mut lab = Lab::with_scenario("free-play");
        lab.send(Act::Store("new.txt".to_owned(), Content::new(b"Hello")));
        lab.play_for(1_000);
        if count > 3 {
            (0..2).for_each(|_| lab.send(Act::Apply(replicarium_table::grid::request::ADD_SERVER)));
        }
        let copies = CopyCount::Exactly(count);
        lab.send(Act::Apply(Command::SetCopies { file: file.to_owned(), copies, server: None }));
        lab.play_for(2_000);
        lab
    };
    for (file, in_a, in_b) in [("draft.txt", 1, 2), ("draft.txt", 2, 1), ("draft.txt", 1, 4), ("new.txt", 2, 1)] {
        let mut lab = with_copies(file, in_a);
        lab.send(Act::Compare(Move::Open));
        let saved = with_copies(file, in_b).runs.branches().to_bytes();
        lab.send(Act::Compare(Move::SavedRead(Side::B, "saved".to_owned(), Ok(saved))));
        for lab in [&shared(&lab), &lab] {
            let mut b = comparison(lab).opposite(Side::A).clone();
            b.seek(b.end());
            let row = b.ledger().rows.into_iter().find(|row| row.name == file).unwrap();
            assert_eq!(row.copies.len(), usize::from(in_b), "{file}, {in_a} in A");
            assert_eq!(comparison(lab).skipped(Side::B), 0);
        }
    }
}

#[test]
fn the_cluster_of_an_example_meets_a_script_and_counts_the_faults_that_it_cannot_have() {
    let against = |script: &str, cluster: &str| {
        let mut lab = Lab::with_scenario(script);
        lab.send(Act::Compare(Move::Open));
        let cluster = Cluster::new(String::new(), Scenario::by_slug(cluster).unwrap());
        lab.send(Act::Compare(Move::Pick(Side::B, Pick::Cluster(cluster))));
        lab
    };
    let lab = against("raft-election", "three-copies");
    assert!(comparison(&lab).labels()[1].starts_with("Primary"));
    assert_same_actions(&lab);
    // Raft has no coordinator to cut off.
    let lab = against("split-brain", "raft-election");
    let skipped = comparison(&lab).skipped(Side::B);
    assert!(skipped > 0);
    assert_eq!(Side::BOTH.map(|side| comparison(&shared(&lab)).skipped(side)), [0, skipped]);
}

#[test]
fn a_planned_fault_that_only_one_side_refuses_is_counted() {
    let with_plan = |first: &str| {
        let plan = format!("at = [{{ time = '1 s', kill = '{first}' }}, {{ time = '2 s', crash = 'S2' }}]");
        Arc::new(Scenario::parse("plan.toml", &format!("version = 2\nuntil = '3 s'\n{plan}")).unwrap())
    };
    for (killed, skipped) in [(["S1", "S2"], [0, 1]), (["S2", "S2"], [0, 0])] {
        let mut lab = Lab::with_scenario("at-work");
        lab.send(Act::Compare(Move::BeforeAndAfter(killed.map(with_plan))));
        assert_eq!(Side::BOTH.map(|side| comparison(&lab).skipped(side)), skipped);
    }
}

#[test]
fn a_run_and_its_own_saved_cluster_lose_the_same_moved_copy() {
    let mut lab = Lab::with_scenario("free-play");
    let copies = CopyCount::Exactly(1);
    lab.send(Act::Apply(Command::SetCopies { file: "draft.txt".to_owned(), copies, server: Some(ServerId(2)) }));
    lab.play_for(2_000);
    lab.kill(2);
    lab.play_for(1_000);
    let saved = lab.runs.branches().to_bytes();
    lab.send(Act::Compare(Move::Open));
    lab.send(Act::Compare(Move::SavedRead(Side::B, "saved".to_owned(), Ok(saved))));
    for side in Side::BOTH {
        let rows = comparison(&lab).opposite(side).ledger().rows;
        assert!(rows.iter().any(|row| row.verdict == Verdict::LostAcknowledged), "{}", summary(&lab));
    }
}

#[test]
fn the_first_comparison_of_the_lab_has_the_same_faults_on_both_sides() {
    let mut lab = Lab::with_scenario("at-work");
    lab.send(Act::Compare(Move::Open));
    let [b, a] = Side::BOTH.map(|side| comparison(&lab).opposite(side).scenario().plan.clone());
    assert_eq!(a, b);
}

#[test]
fn a_watched_find_leads_back_to_its_search() {
    let mut lab = Lab::with_scenario("ack-none");
    lab.send(Act::Analysis(AnalysisAct::TryToBreak));
    let search = lab.dialogs.current().cloned();
    assert!(matches!(search, Some(Dialog::Search(_))));
    lab.send(Act::Analysis(AnalysisAct::Watch(Arc::clone(Scenario::by_slug("split-brain").unwrap()))));
    assert_eq!(lab.dialogs.current(), None);
    lab.press_toast_button();
    assert_eq!(lab.dialogs.current(), search.as_ref());
    lab.send(Act::CloseDialog);
    lab.kill(2);
    lab.send(Act::Analysis(AnalysisAct::TryToBreak));
    assert_ne!(lab.dialogs.current(), search.as_ref());
}

#[test]
fn saved_runs_with_the_same_files_differ_by_their_last_action() {
    assert!(entry_title(with_a_loss().runs.branches()).ends_with("with orders.txt (last action: kill S1)"));
}
