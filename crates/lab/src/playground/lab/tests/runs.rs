//! The lab's own runs.

use replicarium_engine::sim::Span;
use replicarium_engine::world::Command;
use replicarium_scenario::Scenario;
use replicarium_session::{Session, Stop, command_label};

use crate::act::compare::Move;
use crate::act::spacetime::{SpaceTimeAct, View};
use crate::act::{
    Act, AnalysisAct, BranchAct, Dialog, ImportAct, PlaybackAct, PolicyAct, RestartAct, SavedRunsAct, Tab,
};
use crate::playground::lab::Lab;

fn lab() -> Lab {
    Lab::with_scenario("three-copies")
}

#[test]
fn an_error_toast_disappears_after_the_next_action() {
    let mut lab = Lab::with_scenario("at-work");
    lab.kill(9);
    assert!(lab.notifications.toast().unwrap().is_error);
    lab.send(Act::Apply(Command::AddServer { zone: None }));
    assert!(lab.is_up(4));
    assert!(lab.notifications.toast().is_none());
}

#[test]
fn a_command_in_the_past_starts_a_branch_that_can_be_undone() {
    let mut lab = lab();
    lab.play_for(500);
    assert_eq!(lab.clock(), Span::from_millis(500));
    lab.kill(2);
    lab.press(PlaybackAct::ToStart);
    assert!(!lab.is_animating());
    lab.kill(1);
    lab.expect_toast("Started a new branch");
    assert_eq!(lab.runs.tree().len(), 2);
    assert!(!lab.is_up(1));
    lab.send(Act::Branch(BranchAct::Undo));
    lab.expect_toast("Undone");
    assert!(lab.is_up(1));
}

#[test]
fn a_dropped_file_is_written_and_its_outcome_is_reported() {
    let mut lab = lab();
    lab.press(PlaybackAct::Pause);
    lab.send(Act::Import(ImportAct::DropLoaded("new.txt".to_owned(), Ok(b"text".to_vec()))));
    lab.expect_toast("The run is paused.");
    lab.play_for(500);
    lab.press(PlaybackAct::Pause);
    assert!(lab.notifications.toast().unwrap().text.contains("new.txt"));
}

#[test]
fn a_dropped_file_asks_before_it_replaces_another() {
    let mut lab = Lab::with_scenario("at-work");
    for name in ["notes.txt", "new.txt", "new.txt"] {
        lab.send(Act::Import(ImportAct::DropLoaded(name.to_owned(), Ok(b"text".to_vec()))));
    }
    let Some(Dialog::Overwrite(files)) = lab.dialogs.current().cloned() else { panic!("nothing is asked") };
    for file in files {
        lab.send(Act::Import(ImportAct::KeepBoth(file)));
    }
    let actions: Vec<String> =
        lab.runs.session().commands().iter().map(|timed| command_label(&timed.command)).collect();
    assert_eq!(actions, ["write new.txt", "write notes (2).txt", "write new (2).txt"]);
}

#[test]
fn a_step_that_finds_nothing_leaves_the_clock_alone() {
    let mut lab = lab();
    lab.press(PlaybackAct::StopAt(Stop::Loss));
    lab.press(PlaybackAct::Step);
    lab.expect_toast("No losses in the next 60 s.");
    assert_eq!(lab.clock(), Span::ZERO);
}

#[test]
fn a_rerun_closes_the_editor_and_replays_the_commands() {
    let mut lab = lab();
    lab.play_for(200);
    lab.kill(2);
    lab.send(Act::Policy(PolicyAct::Open));
    lab.send(Act::Policy(PolicyAct::Again(vec![("protocol.acks".to_owned(), "1".to_owned())])));
    lab.expect_toast(
        "Restarted the run with “Acks required” set to 1 and the same seed. It resumes just before your last fault.",
    );
    assert_eq!(
        lab.clock(),
        lab.runs.session().commands()[0].at.since(lab.runs.session().start() + Span::from_millis(50))
    );
    assert!(lab.clock() > Span::ZERO);
    assert!(!lab.policy.is_editor_open());
    assert!(lab.is_animating());
    assert_eq!(lab.runs.session().commands().len(), 1);
}

#[test]
fn the_settings_take_names_of_zones_with_spaces_or_commas_between_them() {
    for (text, first) in [("Virginia Virginia Oregon", "Virginia"), ("East Coast, East Coast, Oregon", "East Coast")] {
        let mut lab = lab();
        let zones = crate::policy::reading::zones(text);
        lab.send(Act::Policy(PolicyAct::Again(vec![("cluster.zones".to_owned(), zones)])));
        let grid = replicarium_table::grid::Grid::now(lab.runs.session());
        let floors: Vec<_> = grid.zones.iter().map(|zone| (grid.names.label(zone.id), zone.servers.len())).collect();
        assert_eq!(floors, [(first.to_owned(), 2), ("Oregon".to_owned(), 1)]);
    }
}

#[test]
fn why_resumes_only_the_playback_that_it_paused() {
    let mut lab = lab();
    for was_playing in [true, false] {
        lab.send(Act::Analysis(AnalysisAct::Why("notes.txt".to_owned())));
        assert_eq!(lab.dialogs.current(), Some(&Dialog::Why));
        assert!(!lab.is_animating());
        lab.send(Act::CloseDialog);
        assert_eq!(lab.is_animating(), was_playing);
        lab.press(PlaybackAct::Pause);
    }
}

#[test]
fn the_diagram_gives_back_the_previous_view_and_tab() {
    let mut lab = lab();
    lab.send(Act::SpaceTime(SpaceTimeAct::Show(View::Table)));
    lab.send(Act::ShowTab(Tab::Client));
    lab.send(Act::SpaceTime(SpaceTimeAct::ToggleView));
    assert_eq!(lab.sidebar.tab(), Tab::Inspect);
    lab.send(Act::SpaceTime(SpaceTimeAct::ToggleView));
    assert_eq!(lab.sidebar.tab(), Tab::Client);
    assert_eq!(lab.current_view(), View::Table);
}

#[test]
fn a_comparison_refuses_commands_and_closes_for_another_run() {
    let mut lab = lab();
    lab.send(Act::Compare(Move::Open));
    assert!(lab.comparison.current().unwrap().is_ready());
    lab.kill(1);
    lab.expect_toast("Runs can't be changed");
    assert!(lab.is_up(1));
    lab.press(PlaybackAct::TogglePlay);
    assert!(lab.is_animating() && !lab.playback.is_playing());
    lab.send(Act::Restart(RestartAct::WithSeed(5)));
    assert!(lab.comparison.current().is_none());
    assert_eq!(lab.runs.session().seed(), 5);
}

#[test]
fn a_saved_run_opens_paused_and_a_link_plays() {
    let mut other = lab();
    other.kill(1);
    other.play_for(100);
    let mut lab = lab();
    lab.send(Act::SavedRuns(SavedRunsAct::Show));
    lab.send(Act::SavedRuns(SavedRunsAct::Read("other".to_owned(), Ok(other.runs.branches().to_bytes()))));
    assert!(!lab.is_up(1));
    assert!(!lab.is_animating());
    assert_eq!(lab.dialogs.current(), None);
    other.kill(2);
    other.play_for(100);
    lab.visit(&other.runs.session().to_link());
    assert!(!lab.is_up(2));
    assert!(lab.is_animating());
}

#[test]
fn an_initial_write_that_times_out_has_a_notice() {
    let mut lab = lab();
    let text = "version = 2\n[disk]\nsync_time = \"2 s\"\n[[files]]\nname = \"a\"\ntext = \"one\"\n";
    lab.send(Act::Import(ImportAct::ScenarioLoaded("slow.toml".to_owned(), Ok(text.into()))));
    assert!(lab.engine_notice.text().unwrap().contains("The initial write of a was not acknowledged"));
    lab.send(Act::DismissEngineNotice);
    assert_eq!(lab.engine_notice.text(), None);
}

#[test]
fn a_scenario_with_the_maximum_rate_opens_at_time_zero() {
    let scenario = Scenario::by_slug("three-copies").unwrap();
    let busy = scenario.set("clients[1].workload", "{ rate = 10000, read_percent = 0 }").unwrap();
    let mut lab = lab();
    lab.visit(&Session::new(&busy.into(), 5).to_link());
    assert_eq!(lab.runs.session().seed(), 5);
    assert_eq!(lab.clock(), Span::ZERO);
    assert!(lab.runs.session().start().as_micros() < 1_000_000);
}

#[test]
fn the_address_of_a_comparison_gives_the_same_one_with_the_earlier_run_first() {
    let mut lab = lab();
    lab.play_for(200);
    lab.kill(1);
    lab.send(Act::Policy(PolicyAct::Again(vec![("protocol.acks".to_owned(), "1".to_owned())])));
    // These come after the moment at which the comparison opens.
    lab.play_for(300);
    lab.kill(2);
    lab.kill(3);
    lab.play_for(300);
    lab.send(Act::Compare(Move::Open));
    let first = lab.comparison.current().unwrap();
    assert!(first.labels()[1].ends_with('1'), "{:?}", first.labels());
    let mut other = Lab::with_scenario("at-work");
    other.visit(&first.address().unwrap().fragment());
    other.send(Act::Announce);
    let second = other.comparison.current().unwrap();
    assert_eq!((second.labels(), second.outcome()), (first.labels(), first.outcome()));
}
