//! Whatever is opened has a saved run of its own, and the browser's Back returns to the previous one.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::{BranchId, Session};

use super::new_cluster::with_a_file;
use crate::act::{Act, AnalysisAct, BranchAct, ImportAct, RestartAct, SavedRunsAct};
use crate::browser::history::Visit;
use crate::playground::lab::Lab;
use crate::saved_runs::entry_title;

fn example(slug: &str) -> Session {
    Session::new(Scenario::by_slug(slug).unwrap(), 61)
}

fn title(lab: &Lab) -> String {
    entry_title(lab.runs.branches())
}

fn go_to(lab: &mut Lab, visit: &Visit) {
    lab.send(Act::SavedRuns(SavedRunsAct::Visit(visit.clone())));
}

fn watch_a_find(lab: &mut Lab) {
    let find = Scenario::parse("my-cluster-failure.toml", "version = 2\ntitle = \"A find\"\n").unwrap();
    lab.send(Act::Analysis(AnalysisAct::Watch(Arc::new(find))));
    assert_eq!(lab.runs.session().scenario().title, "A find");
}

#[test]
fn each_way_to_open_something_leaves_the_previous_run_whole() {
    let ways: [fn(&mut Lab); 5] = [
        |lab| lab.send(Act::Restart(RestartAct::BuiltIn("split-brain".to_owned()))),
        |lab| lab.send(Act::Import(ImportAct::ScenarioLoaded("a.toml".to_owned(), Ok(b"version = 2".into())))),
        |lab| lab.visit(&example("chain").to_link()),
        |lab| lab.send(Act::SavedRuns(SavedRunsAct::Fresh)),
        |lab| {
            let bytes = Lab::with_scenario("chain").runs.branches().to_bytes();
            lab.send(Act::SavedRuns(SavedRunsAct::Read("other".to_owned(), Ok(bytes))));
        },
    ];
    for open in ways {
        let mut lab = with_a_file("raft");
        let name = title(&lab);
        watch_a_find(&mut lab);
        assert_eq!(title(&lab), name);
        let mine = lab.runs.visit();

        open(&mut lab);
        let opened = lab.runs.visit();
        assert_ne!(opened.run_id, mine.run_id);
        assert!(lab.runs.branches().is_untouched());

        go_to(&mut lab, &mine);
        assert_eq!((lab.runs.visit(), title(&lab), lab.runs.tree().len()), (mine, name, 2));
        go_to(&mut lab, &opened);
        assert_eq!(lab.runs.id(), opened.run_id);
    }
}

#[test]
fn back_skips_a_branch_that_was_undone() {
    let mut lab = Lab::with_scenario("three-copies");
    lab.send(Act::Restart(RestartAct::WithSeed(5)));
    let rerun = lab.runs.visit();
    lab.send(Act::Branch(BranchAct::Undo));
    go_to(&mut lab, &rerun);
    assert_eq!(lab.runs.session().seed(), 61);
    lab.expect_toast("Undone");
}

#[test]
fn after_a_reload_back_repeats_an_untouched_run_but_not_a_deleted_one() {
    let mut earlier = Lab::with_scenario("chain");
    let untouched = Visit { run_id: "untouched".to_owned(), ..earlier.runs.visit() };
    earlier.kill(1);
    let deleted = Visit { run_id: "deleted".to_owned(), ..earlier.runs.visit() };
    let mut lab = Lab::with_scenario("three-copies");
    lab.send(Act::SavedRuns(SavedRunsAct::VisitRead(deleted, None)));
    lab.expect_toast("The earlier run was deleted");
    lab.send(Act::SavedRuns(SavedRunsAct::VisitRead(untouched, None)));
    assert_eq!(lab.runs.session().scenario().slug, "chain");
}

#[test]
fn a_cluster_that_an_earlier_release_saved_under_an_example_is_listed_as_a_branch() {
    let cluster = with_a_file("raft");
    let mut buried = cluster.runs.branches().clone();
    buried.begin(example("split-brain"), "Split brain").unwrap();
    let mut lab = Lab::with_scenario("three-copies");
    lab.send(Act::SavedRuns(SavedRunsAct::Read("buried".to_owned(), Ok(buried.to_bytes()))));
    assert_eq!(title(&lab), title(&cluster));
    assert_eq!(lab.runs.tree().iter().map(|row| &row.name).collect::<Vec<_>>(), ["Ann's \"shop\"", "Split brain"]);
    lab.send(Act::Branch(BranchAct::Switch(BranchId(0))));
    assert_eq!(lab.runs.session().commands(), cluster.runs.session().commands());
}

#[test]
fn a_scenario_file_leaves_an_exercise() {
    let mut lab = with_a_file("raft");
    let mine = lab.runs.visit();
    lab.open_exercise("lose-an-ok");
    lab.send(Act::Import(ImportAct::ScenarioLoaded("a.toml".to_owned(), Ok(b"version = 2".into()))));
    assert!(!lab.course.is_open());
    go_to(&mut lab, &mine);
    assert!(title(&lab).ends_with("with a.txt"));
}
