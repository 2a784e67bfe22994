//! The remedy for a file whose number of copies has changed starts from the copies that it had at the failure.

use replicarium_session::Session;
use replicarium_session::analysis::RemedyChange;

use super::texts::{FILE, at, lines, remedy_by_settings, run_text, write_a};
use super::{changes, explained};

const ON_S1: &str = "copies = \"one server S1\"\n";

fn story(placement: &str, copies: &str, faults: &[String]) -> Session {
    let command = at("100 ms", &format!("set_copies = {{ file = \"a\", {copies} }}"));
    run_text(&["until = \"4 s\"\n", FILE, placement, &command, &faults.concat()].concat())
}

#[test]
fn a_file_that_was_reduced_to_one_copy_should_have_kept_two() {
    let session = story("", "copies = 1", &[at("2 s", "kill = \"S1\"")]);
    assert_eq!(lines(&remedy_by_settings(&session, "a")), ["at[1].set_copies.copies=2"]);
}

#[test]
fn a_copy_that_came_too_late_should_have_been_there_from_the_start() {
    let session = story(ON_S1, "copies = 3", &[at("101 ms", "kill = \"S1\"")]);
    assert_eq!(lines(&remedy_by_settings(&session, "a")), ["files[1].copies=\"2 including S1\""]);
}

#[test]
fn a_file_that_lost_its_new_copy_too_needs_a_third() {
    let session =
        story(ON_S1, "copies = 2, server = \"S3\"", &[at("2 s", "kill = \"S1\""), at("2 s", "kill = \"S3\"")]);
    let summary = explained(&session, "a").summary;
    assert!(summary.contains("the disks of S1 and S3 were lost"), "{summary}");
    assert_eq!(changes(&session, "a"), [super::copies("a", 3)]);
}

#[test]
fn a_setting_that_only_moves_a_copy_away_from_the_faults_is_no_remedy() {
    let session =
        story(ON_S1, "copies = 2, server = \"S2\"", &[at("2 s", "kill = \"S1\""), at("2.1 s", "kill = \"S2\"")]);
    assert_eq!(changes(&session, "a"), [super::copies("a", 3)]);
}

#[test]
fn two_raft_copies_need_a_third() {
    let session = story(ON_S1, "copies = 2", &[at("2 s", "kill = \"S1\""), "[protocol]\nname = \"raft\"\n".to_owned()]);
    assert_eq!(changes(&session, "a"), [super::copies("a", 3)]);
}

#[test]
fn a_change_of_copies_is_part_of_the_story() {
    let steps = explained(&story("", "copies = 1", &[at("2 s", "kill = \"S1\"")]), "a").steps;
    assert!(
        steps.iter().any(|step| step
            .sentence
            .starts_with("a should have 1 copy, so the cluster reserves a place for it on S1.")),
        "{steps:#?}"
    );
}

#[test]
fn the_default_of_a_rule_that_caused_the_loss_is_offered() {
    let faults = [at("2 s", "wipe = \"S1\""), "[policy]\nafter_restart = \"always resume\"\n".to_owned()];
    assert_eq!(changes(&story("", "copies = 3", &faults), "a"), [RemedyChange::DefaultRule("after_restart")]);
}

#[test]
fn a_remedy_drops_the_server_that_was_told_to_give_up_its_copy() {
    let kills = [at("2 s", "kill = \"S1\""), at("2 s", "kill = \"S2\"")];
    let session = story("", "copies = 2, server = \"S3\"", &kills);
    assert_eq!(lines(&remedy_by_settings(&session, "a")), ["at[1].set_copies={ file = \"a\", copies = 3 }"]);
}

#[test]
fn the_explanation_of_a_loss_names_the_backup_that_has_the_file() {
    let faults = [at("2 s", "kill = \"S1\""), "[[backups]]\nname = \"vault\"\n".to_owned()];
    let summary = explained(&story("", "copies = 1", &faults), "a").summary;
    assert!(summary.ends_with("the disk of S1 was lost. A restore from vault would bring back v1."), "{summary}");
}

#[test]
fn a_file_that_is_written_again_is_not_blamed_on_a_promotion() {
    let summary = explained(&story("", "copies = 1", &[at("2 s", "kill = \"S1\""), write_a("3 s")]), "a").summary;
    assert!(summary.contains("a new request started the file again on S2"), "{summary}");
}
