//! Captions that must fit the settings, the protocol and the cause of an event.

use std::sync::Arc;

use replicarium_engine::sim::{Content, ServerId};
use replicarium_scenario::{Override, Scenario};
use replicarium_table::opening::with_settings;

use super::Visit;
use crate::action::Action;
use crate::settings;

fn scenario(slug: &str, variation: Option<usize>) -> Scenario {
    Scenario::by_slug(slug).expect("a built-in scenario").varied(variation).unwrap()
}

fn watched(scenario: Scenario) -> Visit {
    let mut visit = Visit::from_scenario(&Arc::new(scenario));
    visit.watch_to_the_end();
    visit
}

fn with_six_shards() -> Visit {
    let mut visit = Visit::from_scenario(&Arc::new(settings::emptied(&scenario("erasure-any-two", None)).unwrap()));
    visit.act(Action::Store("photo.svg".to_owned(), Content::new(&[7; 600])));
    visit.watch_to_the_end();
    visit
}

#[track_caller]
fn assert_says(visit: &Visit, expected: &str, wrong: &str) {
    assert!(visit.has_seen(expected) && !visit.has_seen(wrong), "{}", visit.transcript());
}

#[test]
fn the_lost_version_is_the_one_that_was_dropped() {
    assert_says(&watched(scenario("quorum-cart", Some(1))), "“milk, eggs” is lost", "“milk, bread” is lost");
}

#[test]
fn a_rejection_is_called_fencing_only_if_fencing_is_on() {
    assert_says(&watched(scenario("split-brain", None)), "Fencing is off", "This is fencing");
    assert_says(&watched(scenario("split-brain", Some(1))), "This is fencing", "Fencing is off");
}

#[test]
fn no_variation_opens_with_the_story_of_the_original() {
    for original in Scenario::all() {
        let story = Visit::from_scenario(original).run.caption().text();
        for (number, tried) in (1..).zip(&original.tries) {
            let opening = Visit::from_scenario(&Arc::new(scenario(&original.slug, Some(number)))).run.caption().text();
            assert!(opening != story && opening.chars().count() <= 170, "{}: {opening}", original.slug);
            assert!(opening.contains(&tried.title) && opening.ends_with(['.', '?']), "{}: {opening}", original.slug);
        }
    }
}

#[test]
fn another_protocol_does_not_open_with_the_story_of_the_original() {
    let copies = Override { key: "protocol.name".to_owned(), value: "primary-replica".to_owned() };
    let visit = watched(with_settings(&scenario("erasure-repair", None), &[copies]).unwrap());
    assert_says(&visit, "copies", "shard");
    assert_says(&watched(scenario("erasure-repair", Some(1))), "three full copies", "shard");
}

#[test]
fn a_leadership_transfer_is_not_a_timeout() {
    let visit = watched(scenario("raft-membership", None));
    assert_says(&visit, "S1 transfers its leadership to S4, which asks for votes", "S4 times out");
}

#[test]
fn the_last_caption_about_the_voters_names_the_present_ones() {
    let text = "version = 2\nuntil = '4 s'\ncluster.servers = 5\nprotocol.name = 'raft'
                files = [{ name = 'a.txt', text = 'a' }]
                at = [{ time = '1 s', kill = 'S1' }, { time = '2 s', restart = 'S1' }]";
    let visit = watched(Scenario::parse("back.toml", text).unwrap());
    assert_says(&visit, "voters: S1, S2, S3, S4, S5", "no majority");
}

#[test]
fn an_operation_that_lacks_shards_says_so() {
    for (action, expected) in [(Action::Read, "The read of photo.svg fails: "), (Action::Write, "write of photo.svg")] {
        let mut visit = with_six_shards();
        (1..=3).for_each(|server| visit.act(Action::Crash(ServerId(server))));
        visit.act(action);
        visit.watch_to_the_end();
        assert_says(&visit, expected, "in sync");
        assert_says(&visit, " needed ", "in time");
    }
}

#[test]
fn the_margin_of_a_code_shrinks_with_each_failure() {
    let mut visit = with_six_shards();
    let mut after = |action| {
        visit.act(action);
        visit.run.caption().text()
    };
    assert!(after(Action::Kill(ServerId(1))).ends_with("It survives one more failure."));
    assert!(after(Action::Crash(ServerId(2))).ends_with("One more failure could make it unreadable."));
    assert!(after(Action::Kill(ServerId(2))).ends_with("One more failure could lose it."));
}

#[test]
fn a_chain_has_a_head_and_no_primary() {
    for slug in ["chain", "chain-tail", "chain-gap"] {
        let mut visit = watched(scenario(slug, None));
        visit.act(Action::Kill(visit.run.scene().hub.unwrap()));
        visit.watch_to_the_end();
        assert_says(&visit, "takes over as the head", "primary");
    }
}

#[test]
fn a_lost_file_is_said_to_be_in_the_backup_and_comes_back_from_it() {
    let mut visit = watched(
        scenario("three-copies", None).set("backups", "[{ name = 'nightly', log_archive = '50 ms' }]").unwrap(),
    );
    for action in [Action::Kill, Action::Restart] {
        for server in 1..=3 {
            visit.act(action(ServerId(server)));
        }
        visit.watch_to_the_end();
    }
    assert_says(&visit, "A backup has", "no copy is left");
    let next = crate::advice::stage::suggest(&visit.run, &[crate::action::Button::Restore]).expect("a suggestion");
    visit.follow(next.step);
    visit.watch_to_the_end();
    assert_says(&visit, "The restore from nightly has finished.", "because");
    assert!(!visit.run.caption().text().contains("lost"), "{}", visit.transcript());
}

#[test]
fn a_version_in_the_name_of_a_file_is_not_taken_for_a_write() {
    let mut visit = Visit::new("three-copies");
    visit.watch_to_the_end();
    visit.act(Action::WriteFile("plan v1.txt".to_owned(), Content::new(b"Go")));
    visit.watch_to_the_end();
    assert_says(&visit, "“Go” to plan v1.txt", "plan “Go”");
    let drawn = |text| visit.run.narrator().write_names().with_labels(text, visit.run.session());
    assert_eq!(
        drawn("C1 read plan v1.txt and got v1, not v12 or “v1”."),
        "C1 read plan v1.txt and got “Go”, not v12 or “v1”."
    );
    assert_eq!(drawn("S1 has plan v1.txt v1 on disk."), "S1 has “Go” on disk.");
}
