//! Searches of files whose number of copies can change.

use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{RemedyChange, Search, SearchGoal, SearchSettings};

use super::cases::looking_for;
use super::{assert_replays, find, played};

fn run(text: &str) -> Session {
    played(Scenario::parse("case.toml", &format!("version = 2\nuntil = '2 s'\n{text}")).expect("it is valid"))
}

fn settings() -> SearchSettings {
    let mut settings = looking_for(SearchGoal::LostWrite, 1);
    settings.schedules = 1;
    settings
}

#[test]
fn the_file_with_the_fewest_copies_is_searched_unless_it_is_deleted() {
    let run = run("cluster.servers = 4
        files = [
            { name = 'a', text = 'x', adjustable = true },
            { name = 'b', text = 'x', adjustable = true, copies = 3 },
            { name = 'c', text = 'x', adjustable = true, copies = 2 },
            { name = 'deleted', text = 'x', adjustable = true, copies = 1 },
            { name = 'last', text = 'x' },
        ]
        at = [{ time = '0 s', delete = 'deleted' }, { time = '0 s', set_copies = { file = 'last', copies = 1 } }]");
    let found = find(&run, settings());
    assert_eq!(found.sentence, "With 1 fault, an acknowledged write to last is lost.");
    assert_replays(&found);
    let from_start = Search::from_start(&run, settings()).expect("it starts").finish().expect("it runs");
    assert_eq!(from_start.counterexample.expect("it finds a loss").file, "deleted");
}

#[test]
fn a_remedy_raises_the_command_that_took_the_copies_away() {
    let run =
        run("files = [{ name = 'a', text = 'x' }]\nat = [{ time = '0 s', set_copies = { file = 'a', copies = 1 } }]");
    let mut search = Search::new(&run, settings()).expect("it starts");
    search.finish().expect("it runs");
    let mut remedies = search.remedies().expect("it has found a loss");
    remedies.go_on(|| true);
    let remedy = remedies.remedy().unwrap_or_else(|| panic!("{}", remedies.sentence()));
    assert!(
        remedy.fix.changes().iter().any(|change| matches!(change, RemedyChange::Copies { copies: 2, .. })),
        "{}",
        remedy.advice
    );
    assert_eq!(remedy.coverage.fewest_disks(), Some(2));
}
