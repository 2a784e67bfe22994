//! The loop of "Fix it and try again", without a browser.

use replicarium_engine::sim::{Content, ServerId};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_stage::scene::Topology;

use super::cost::Cost;
use super::game::Game;
use super::*;
use crate::action::Action;
use crate::run::Run;
use crate::walkthrough::Walkthrough;

fn finish(game: &mut Game) {
    while game.work.is_some() {
        game.go_on(|| true);
    }
}

fn next_failure(game: &mut Game) -> Arc<Scenario> {
    while game.result.is_none() {
        game.go_on(|| false);
    }
    Arc::clone(&game.found().expect("the search finds a failure").scenario)
}

fn headline(game: &Game) -> &str {
    &game.rounds.last().unwrap().result
}

/// The captions of a story. Each step must keep the front page's picture and the visitor's file.
fn captions(scenario: &Arc<Scenario>) -> Vec<String> {
    let mut run = Run::new(Session::new(scenario, scenario.seed));
    let mut story = Walkthrough::of(run.session()).unwrap().unwrap().of_search("It begins.");
    let caption = |index| {
        story.go_to(&mut run, index, false);
        let (text, scene) = (story.caption().unwrap().text(), run.scene());
        let chips = || scene.cards.iter().flat_map(|card| &card.chips);
        assert_eq!(scene.topology, Topology::Fan, "{text}");
        assert!(chips().any(|chip| chip.name == "mine.txt"), "{text}");
        assert!(!text.contains("C1") && !text.contains("group"), "{text}");
        text
    };
    (0..=scenario.presentation().steps.len()).map(caption).collect()
}

#[test]
fn a_fix_survives_its_fault_and_the_verdict_leads_to_the_level_at_which_it_fails() {
    let mut run = Run::new(Session::new(&Arc::new(Scenario::first_look()), 61));
    run.take_over(Action::WriteFile("mine.txt".to_owned(), Content::new(b"My own text"))).unwrap();
    run.take_over(Action::Kill(ServerId(1))).unwrap();
    let mut game = Game::new(run.session(), true);
    // The fix is asked for before its remedy is known.
    let failure = next_failure(&mut game);
    assert_eq!(headline(&game), "With 1 fault, an acknowledged write to draft.txt is lost.");
    assert!(captions(&failure).last().unwrap().contains("only S1 had it on disk"));
    game.form.apply(Change::Schedules(300));
    game.apply_fix();
    finish(&mut game);
    assert_eq!(
        headline(&game),
        "In 300 runs, the service always came back, and no acknowledged write was lost with at most one disk destroyed."
    );
    let told = captions(game.rerun.as_ref().expect("the design survives what broke it"));
    assert!(told[1].starts_with("S1 is gone.") && told.last().unwrap().starts_with("No acknowledged write is lost"));
    let (before, after) = (&game.rounds[0].cost, &game.rounds[1].cost);
    assert_eq!([&before.copies, &after.copies, &before.refusal], ["1–3", "3", "with 1 server down"]);
    assert_ne!(before.latency, after.latency);

    let (disks, word) = verdict::next_level(game.result.as_ref().unwrap().as_ref().unwrap()).unwrap();
    game.form.apply(Change::Schedules(5_000));
    game.raise_level(disks, word);
    let failure = next_failure(&mut game);
    assert!(headline(&game).contains("an acknowledged write to"), "{}", headline(&game));
    assert!(captions(&failure).last().unwrap().contains("was lost"));
}

#[test]
fn a_design_that_waits_for_more_servers_refuses_writes_sooner() {
    let refusal = |least: &str| {
        let scenario = Scenario::by_slug("updates-and-acks").unwrap().set("protocol.min_in_sync", least).unwrap();
        Cost::of(&Session::new(&Arc::new(scenario), 61)).refusal
    };
    assert_eq!(["1", "2", "3"].map(refusal), ["with 3 servers down", "with 2 servers down", "with 1 server down"]);
    // Here a write needs one server, but its client may have to ask another one than before.
    for (slug, expected) in [("quorum-stale-read", "with 3 servers down"), ("sites-lost-update", "with 2 servers down")]
    {
        assert_eq!(Cost::of(&Session::new(Scenario::by_slug(slug).unwrap(), 61)).refusal, expected, "{slug}");
    }
}

#[test]
fn where_nothing_helps_the_reason_is_given() {
    let mut game = Game::new(&Session::new(Scenario::by_slug("sites-lost-update").unwrap(), 61), true);
    finish(&mut game);
    while game.fix().is_some() {
        game.apply_fix();
        finish(&mut game);
    }
    assert!(game.remedy.unwrap().0.contains("A site acknowledges a write before any other site has it"));
}

#[test]
fn a_stopped_search_gives_no_verdict_and_offers_no_level() {
    let mut game = Game::new(&Session::new(Scenario::by_slug("raft-election").unwrap(), 61), true);
    (0..200).for_each(|_| game.go_on(|| false));
    game.toggle();
    finish(&mut game);
    assert!(headline(&game).starts_with("The search was stopped after"), "{}", headline(&game));
    assert_eq!(verdict::next_level(&game.result.unwrap().unwrap()), None);
}
