//! Where a search starts, what it tries, and what it says about that.

use std::sync::Arc;

use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::{Command, Placement};
use replicarium_scenario::Scenario;
use replicarium_session::analysis::{Search, SearchError, SearchFault, SearchGoal, SearchSettings};
use replicarium_session::{Branches, Fork, Session};

use super::cases::{looking_for, session};
use super::{assert_replays, find};

fn few(schedules: u64) -> SearchSettings {
    let mut settings = SearchSettings::default();
    settings.schedules = schedules;
    settings
}

#[test]
fn without_a_find_it_says_what_it_tried_and_never_safe() {
    let result = session("protocol.name = \"raft\"").search(few(1_000)).expect("it runs");
    let tried = &result.coverage;
    assert!(result.counterexample.is_none() && result.is_complete);
    assert_eq!((tried.faultless, tried.singles, tried.pairs), (1, tried.singles_total, 100));
    assert!(tried.cases > 0 && tried.faultless + tried.singles + tried.pairs + tried.cases + tried.walks == 1_000);
    let text = format!("{} {}", result.sentence, tried.sentences().join(" "));
    assert!(
        text.contains(&format!("all {} with one fault", tried.singles)) && text.contains("may still fail"),
        "{text}"
    );
    assert!(!text.contains("safe"), "{text}");
}

#[test]
fn an_all_clear_names_the_files_and_faults_that_it_left_out() {
    let lone = (1..=4)
        .map(|number| format!("[[files]]\nname = '{number}.txt'\ntext = 'x'\ncopies = 'one server S{number}'\n"));
    let design = session(&format!("cluster.servers = 4\n{}", lone.collect::<String>()));
    let mut settings = looking_for(SearchGoal::LostWrite, 0);
    settings.kinds = Some(vec![SearchFault::Pause]);
    settings.schedules = 5;
    let result = design.search(settings).expect("it runs");
    assert_eq!(result.coverage.files[..3], ["1.txt", "2.txt", "3.txt"]);
    let expected = "in 5 schedules, but 4.txt, notes.txt, some single faults and 9 kinds of fault were not tested.";
    assert!(result.sentence.contains(expected), "{}", result.sentence);
}

#[test]
#[ignore = "slow"]
fn it_keeps_to_the_chosen_faults() {
    // Both copies must be lost.
    let design = session("protocol.acks = 1\ncluster.servers = 2");
    let mut settings = looking_for(SearchGoal::LostWrite, 2);
    settings.kinds = Some(vec![SearchFault::DiskLoss]);
    settings.schedules = 1_000;
    let found = find(&design, settings.clone());
    let faults = found.scenario.plan.iter().filter(|timed| timed.command.is_fault());
    assert_eq!(faults.filter(|timed| matches!(timed.command, Command::Kill { .. } | Command::Wipe { .. })).count(), 2);
    for (faults, lost_disks) in [(1, 2), (10, 1)] {
        settings.faults = faults;
        settings.lost_disks = lost_disks;
        assert_eq!(design.search(settings.clone()).expect("it runs").counterexample, None);
    }
}

#[test]
fn it_continues_a_run_with_its_faults_names_and_large_files() {
    let mut run = session("cluster.names = [\"db-1\", \"db-2\", \"db-3\"]\nclients = [{ workload = { rate = 20 } }]");
    let content = Content::new(&[0xff; 5_000]);
    run.apply(Command::Write { file: "blob".to_owned(), content, placement: Placement::EveryServer }).expect("it can");
    for server in [2, 3] {
        run.advance(run.now() + Span::from_millis(300));
        run.apply(Command::Crash { server: ServerId(server) }).expect("it is up");
    }
    run.advance(run.now() + Span::from_millis(2_000));
    let before = run.trace_hash();
    let found = find(&run, looking_for(SearchGoal::LostWrite, 1));
    assert_eq!(run.trace_hash(), before);
    assert!(found.sentence.starts_with("With 1 further fault,") && found.why.contains("db-1"), "{found:?}");
    assert_replays(&found);

    let mut branches = Branches::new(run, "original");
    let parent = branches.current();
    let child = branches.begin(found.session(), "failure").expect("there is room");
    assert!(branches.list().iter().any(|branch| branch.id == child && branch.fork == Fork::Anew { branch: parent }));
}

#[test]
#[ignore = "slow"]
fn every_built_in_scenario_can_be_searched_from_its_start_and_its_end() {
    crate::parallel::for_each(Scenario::all(), |scenario| {
        for variation in [None, Some(1)].into_iter().take(scenario.tries.len() + 1) {
            let scenario = Arc::new(scenario.varied(variation).expect("it is valid"));
            let mut run = Session::new(&scenario, scenario.seed);
            let from_start = Search::from_start(&run, few(5));
            run.advance(run.start() + scenario.until);
            for search in [from_start, Search::new(&run, few(5))] {
                match search.and_then(|mut search| search.finish()) {
                    Ok(result) => result.counterexample.iter().for_each(|found| {
                        let replayed = super::played(Scenario::clone(&found.scenario));
                        assert!(super::shows(&replayed, found.goal), "{}", found.scenario.source);
                    }),
                    Err(SearchError::NoFile(_)) if run.ledger().rows.iter().all(|row| !row.verdict.is_intact()) => {}
                    Err(error) => panic!("{} {variation:?}: {error}", scenario.slug),
                }
            }
        }
    });
}

#[test]
fn slices_and_shards_do_not_change_the_result() {
    let design = session("protocol.acks = 1\nprotocol.fencing = false");
    let settings = looking_for(SearchGoal::LostWrite, 0);
    let whole = design.search(settings.clone()).expect("it runs");
    let mut sliced = Search::new(&design, settings.clone()).expect("it starts");
    while sliced.go_on(|| false).is_some() {}
    assert_eq!(sliced.result(), Ok(Some(whole.clone())));
    let number = whole.counterexample.as_ref().expect("it finds one").schedule;
    assert_eq!(Search::new(&design, settings).expect("it starts").with_shard(number % 3, 3).finish(), Ok(whole));
}

#[test]
fn a_stopped_search_counts_only_what_it_tried() {
    let mut search = Search::new(&session("protocol.name = \"raft\""), few(5_000)).expect("it starts");
    while search.go_on(|| false).is_some_and(|progress| progress.done < 7) {}
    search.stop();
    let result = search.finish().expect("it ran");
    assert!(!result.is_complete && result.sentence.starts_with("The search was stopped."));
    assert_eq!((result.coverage.schedules, result.coverage.singles), (7, 6));
}

#[test]
fn wrong_settings_are_refused_with_their_cure() {
    let refusal = |run: &Session, change: fn(&mut SearchSettings)| {
        let mut settings = SearchSettings::default();
        change(&mut settings);
        run.search(settings).expect_err("it is refused").to_string()
    };
    let mut run = session("cluster.servers = 1\nprotocol.acks = \"none\"");
    assert!(refusal(&run, |settings| settings.goals.clear()).contains("choose at least one goal"));
    assert!(refusal(&run, |settings| settings.faults = 31).contains("at most 30 faults"));
    assert!(refusal(&run, |settings| settings.schedules = 0).contains("1 to 4000000000 schedules"));
    assert!(refusal(&run, |settings| settings.file = Some("other".to_owned())).contains("no file or service named"));
    assert!(refusal(&run, |settings| settings.kinds = Some(vec![SearchFault::Timeout])).contains("need elections"));
    run.apply(Command::Kill { server: ServerId(1) }).expect("it is up");
    assert!(refusal(&run, |settings| settings.file = Some("notes.txt".to_owned())).contains("already lost"));
}

#[test]
fn a_search_takes_an_override_of_a_setting_that_the_file_spells_differently() {
    let scenario = session("system = { name = 'kafka', replication.factor = 2 }").scenario().clone();
    let scenario = Arc::new(scenario.set("system.default.replication.factor", "3").expect("it is a setting"));
    let result = Session::new(&scenario, scenario.seed).search(few(1)).expect("the run can be written");
    assert_eq!(result.coverage.schedules, 1);
}

#[test]
#[ignore = "slow"]
fn a_remedy_is_tried_with_as_many_faults_as_the_failure_took() {
    let mut settings = looking_for(SearchGoal::LostWrite, 1);
    settings.schedules = 300;
    let mut search =
        Search::new(&session("system = { name = 'kafka', replication.factor = 2 }"), settings).expect("it fits");
    assert_eq!(search.finish().expect("it runs").counterexample.expect("a loss").faults, 2);
    let mut remedies = search.remedies().expect("there is a failure");
    while remedies.go_on(|| true).is_some() {}
    // A third copy withstands every single fault, but not two.
    assert!(remedies.sentence().starts_with("No remedy was found"), "{}", remedies.sentence());
}

#[test]
fn one_more_site_is_no_remedy_because_it_only_adds_a_link_to_cut() {
    let mut settings = looking_for(SearchGoal::LostWrite, 1);
    settings.schedules = 300;
    let design = "protocol.name = 'multi-primary'\ncluster.zones = ['A', 'B', 'C']\nnetwork.between_zones = '120 ms'\nclients = [{ zone = 'A' }]";
    let mut search = Search::new(&session(design), settings).expect("it fits");
    search.finish().expect("it runs");
    let mut remedies = search.remedies().expect("there is a failure");
    while remedies.go_on(|| true).is_some() {}
    assert!(remedies.sentence().starts_with("No remedy was found"), "{}", remedies.sentence());
}

#[test]
fn a_lost_write_says_what_a_restore_does_about_it() {
    let design = "protocol.acks = 'none'\nbackups = [{ name = 'vault' }]";
    let found = find(&session(design), looking_for(SearchGoal::LostWrite, 1));
    assert!(found.why.ends_with("Afterwards, a restore from vault does not bring back every write."), "{}", found.why);
}

#[test]
fn loads_use_a_second_file_unless_one_is_named() {
    let design = session("");
    let mut settings = looking_for(SearchGoal::LostWrite, 0);
    settings.kinds = Some(vec![SearchFault::Stall]);
    settings.schedules = 600;
    let tried = design.search(settings.clone()).expect("it runs");
    assert_eq!((tried.counterexample, tried.coverage.cases), (None, tried.coverage.cases_total.min(30)));
    assert_eq!(tried.coverage.files, ["notes.txt", "other.txt"]);
    settings.file = Some("notes.txt".to_owned());
    assert_eq!(design.search(settings).expect("it runs").coverage.files, ["notes.txt"]);
}

#[test]
fn faults_that_must_be_apart_come_one_at_a_time() {
    let design = session("protocol.acks = 1\ncluster.servers = 2");
    let mut settings = looking_for(SearchGoal::LostWrite, 2);
    settings.kinds = Some(vec![SearchFault::DiskLoss]);
    settings.schedules = 600;
    assert!(design.search(settings.clone()).expect("it runs").counterexample.is_some(), "two disks at once lose it");
    settings.apart = Some(Span::from_millis(3_000));
    assert_eq!(design.search(settings).expect("it runs").counterexample, None);
}
