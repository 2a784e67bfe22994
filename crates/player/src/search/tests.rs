//! The loop of "Fix it and try again", without a browser.

use std::sync::Arc;

use replicarium_engine::replication::CopyCount;
use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, Placement};
use replicarium_scenario::{Scenario, command_from_text};
use replicarium_session::Session;
use replicarium_stage::scene::Topology;

use super::cost::Cost;
use super::form::Change;
use super::game::Game;
use super::*;
use crate::action::Action;
use crate::run::Run;
use crate::searched::Place;
use crate::walkthrough::Walkthrough;

fn finish(game: &mut Game) {
    while game.work.is_some() {
        game.step(|| true);
    }
}

fn next_failure(game: &mut Game) -> Arc<Scenario> {
    while game.result.is_none() {
        game.step(|| false);
    }
    Arc::clone(&game.found().expect("the search finds a failure").scenario)
}

fn headline(game: &Game) -> &str {
    &game.rounds.last().unwrap().result
}

/// The story in which the fixed design meets what broke it.
#[track_caller]
fn survived(game: &Game) -> Arc<Scenario> {
    let runs = game.before_and_after().expect("the failure was repeated");
    assert!(runs.is_loss_gone);
    Arc::clone(&runs.after)
}

/// The captions of a story. Each step must keep the front page's picture and the visitor's file.
fn captions(scenario: &Arc<Scenario>) -> Vec<String> {
    let mut run = Run::new(Session::new(scenario, scenario.seed));
    let mut story = Walkthrough::from_session(run.session()).unwrap().unwrap().with_search_opening("It begins.");
    let caption = |index| {
        story.go_to(&mut run, index, false);
        let text = story.caption().unwrap().text();
        let scene = run.scene();
        let chips = || scene.cards.iter().flat_map(|card| &card.chips);
        assert_eq!(scene.topology, Topology::Fan, "{text}");
        assert!(chips().any(|chip| chip.name == "mine.txt"), "{text}");
        assert!(!text.contains("C1") && !text.contains("group"), "{text}");
        text
    };
    (0..=scenario.presentation.steps.len()).map(caption).collect()
}

#[test]
fn a_fix_survives_its_fault_and_the_verdict_leads_to_the_level_at_which_it_fails() {
    let mut run = Run::new(Session::new(&Arc::new(Scenario::free_play()), 61));
    run.take_over(Action::WriteFile("mine.txt".to_owned(), Content::new(b"My own text"))).unwrap();
    run.take_over(Action::Kill(ServerId(1))).unwrap();
    let mut game = Game::new(run.session(), Place::Story);
    // The fix is asked for before its remedy is known.
    let failure = next_failure(&mut game);
    assert_eq!(headline(&game), "With 1 fault, an acknowledged write to draft.txt would be lost.");
    assert!(captions(&failure).last().unwrap().contains("only S1 had it on disk"));
    game.form.apply(Change::Schedules(300));
    game.apply_fix();
    finish(&mut game);
    assert_eq!(
        headline(&game),
        "In 300 runs, the service always came back, and no acknowledged write was lost with at most one disk destroyed, \
         but some single faults, membership changes, wrong clocks and corrupt copies were not tested. \
         An acknowledged write to notes.txt may be on just 2 disks, and destroying those loses it."
    );
    let steps = captions(&survived(&game));
    assert!(steps[1].starts_with("S1 is gone.") && steps.last().unwrap().starts_with("No acknowledged write is lost"));
    let before = &game.rounds[0].cost;
    let after = &game.rounds[1].cost;
    assert_eq!([&before.copies, &after.copies, &before.refusal], ["1–3", "3", "with 1 server down"]);
    assert_ne!(before.latency, after.latency);

    let (disks, word) = verdict::next_level(game.result.as_ref().unwrap().as_ref().unwrap()).unwrap();
    game.form.apply(Change::Schedules(5_000));
    game.raise_level(disks, word);
    let failure = next_failure(&mut game);
    assert!(headline(&game).contains("an acknowledged write to"), "{}", headline(&game));
    assert!(captions(&failure).last().unwrap().contains("was lost"));
}

fn give(session: &mut Session, commands: impl IntoIterator<Item = Command>) {
    for command in commands {
        session.apply(command).unwrap();
    }
    session.advance(session.now() + Span::from_millis(2_000));
}

fn write(file: &str, placement: Placement) -> Command {
    Command::Write { file: file.to_owned(), content: Content::new(b"My own text"), placement: placement.adjustable() }
}

/// A game with few schedules, once its first round has ended.
fn short_game(session: &Session) -> Game {
    let mut game = Game::new(session, Place::Story);
    game.form.apply(Change::Schedules(10));
    game.raise_level(1, "one");
    finish(&mut game);
    game
}

#[test]
fn the_design_at_the_end_of_the_game_survives_three_destroyed_disks() {
    let mut game = short_game(&Session::new(&Arc::new(Scenario::free_play()), 61));
    for disks in 1..=3 {
        assert!(game.fix().is_some(), "{}", headline(&game));
        game.apply_fix();
        finish(&mut game);
        assert!(headline(&game).contains(&format!("may be on just {} disks", disks + 1)), "{}", headline(&game));
        if let Some((disks, word)) = verdict::next_level(game.result.as_ref().unwrap().as_ref().unwrap()) {
            game.raise_level(disks, word);
            finish(&mut game);
        }
    }
    let mut session = game.session.clone();
    give(&mut session, []);
    let others = session.view().servers.into_iter().skip(3);
    give(&mut session, others.map(|server| Command::Crash { server: server.id }));
    give(&mut session, ["notes.txt", "draft.txt", "mine.txt"].map(|file| write(file, Placement::EveryServer)));
    give(&mut session, (1..=3).map(|number| Command::Kill { server: ServerId(number) }));
    for row in session.ledger().rows {
        assert_ne!(row.verdict, Verdict::LostAcknowledged, "{}", row.name);
        assert!(session.describe(row.file).unwrap().wanted.is_some(), "{} is still adjustable", row.name);
    }
}

#[test]
fn the_game_keeps_the_visitors_copies_and_deletions_and_a_fix_changes_them() {
    let reduce = Command::SetCopies { file: "notes.txt".to_owned(), copies: CopyCount::Exactly(1), server: None };
    for (command, file) in [(reduce, "notes.txt"), (write("mine.txt", Placement::Ring { factor: 1 }), "mine.txt")] {
        let mut session = Session::new(&Arc::new(Scenario::free_play()), 61);
        give(&mut session, [Command::Delete { file: "draft.txt".to_owned() }, command.clone()]);
        let mut game = short_game(&session);
        assert_eq!(headline(&game), format!("With 1 fault, an acknowledged write to {file} would be lost."));
        game.apply_fix();
        finish(&mut game);
        assert!(headline(&game).contains("no acknowledged write was lost"), "{}", headline(&game));
        assert_eq!(game.rounds.last().unwrap().cost.copies, "3");
        survived(&game);
        assert_ne!(game.take_fixed_run().unwrap().commands[1].command, command);
    }
}

#[test]
fn too_few_faults_for_a_possible_loss_give_no_reassurance() {
    let mut game = Game::new(&Session::new(Scenario::by_slug("updates-and-acks").unwrap(), 61), Place::Story);
    game.form.apply(Change::Faults(1));
    game.form.apply(Change::Schedules(10));
    game.raise_level(1, "one");
    finish(&mut game);
    assert!(headline(&game).starts_with("This design can lose a write"), "{}", headline(&game));
}

#[test]
fn a_design_that_waits_for_more_servers_refuses_writes_sooner() {
    let refusal = |least: &str| {
        let scenario = Scenario::by_slug("updates-and-acks").unwrap().set("protocol.min_in_sync", least).unwrap();
        Cost::from_session(&Session::new(&Arc::new(scenario), 61)).refusal
    };
    assert_eq!(["1", "2", "3"].map(refusal), ["with 3 servers down", "with 2 servers down", "with 1 server down"]);
    // Here a write needs one server, but its client may have to ask another one than before.
    for (slug, expected) in [("quorum-stale-read", "with 3 servers down"), ("sites-lost-update", "with 2 servers down")]
    {
        assert_eq!(Cost::from_session(&Session::new(Scenario::by_slug(slug).unwrap(), 61)).refusal, expected, "{slug}");
    }
}

#[test]
fn where_nothing_helps_the_reason_is_given() {
    let mut game = Game::new(&Session::new(Scenario::by_slug("sites-lost-update").unwrap(), 61), Place::Story);
    finish(&mut game);
    while game.fix().is_some() {
        game.apply_fix();
        finish(&mut game);
    }
    assert!(game.remedy.unwrap().sentence.contains("A site acknowledges a write before any other site has it"));
}

#[test]
fn a_stopped_search_gives_no_verdict_and_offers_no_level() {
    let mut game = Game::new(&Session::new(Scenario::by_slug("raft-election").unwrap(), 61), Place::Story);
    (0..200).for_each(|_| game.step(|| false));
    game.toggle();
    finish(&mut game);
    assert!(headline(&game).starts_with("The search was stopped after"), "{}", headline(&game));
    assert_eq!(verdict::next_level(&game.result.unwrap().unwrap()), None);
}

fn cluster(more: &str) -> Session {
    let text = format!("version = 2\nfiles = [{{ name = \"a.txt\", text = \"one\" }}]\n{more}");
    let mut session = Session::new(&Arc::new(Scenario::parse("mine.toml", &text).unwrap()), 61);
    give(&mut session, []);
    session
}

#[test]
fn one_press_applies_the_fix_wherever_the_weak_setting_comes_from() {
    let mut commanded = cluster("");
    give(&mut commanded, [command_from_text("policy = { acks = \"none\" }", 0).unwrap()]);
    let scripted = cluster("at = [{ time = \"1 s\", policy = { acks = \"none\" } }]");
    for session in [cluster("protocol.acks = \"none\""), commanded, scripted] {
        let mut game = Game::new(&session, Place::Lab);
        game.form.apply(Change::Schedules(100));
        finish(&mut game);
        let singles = game.audited.as_ref().unwrap().with_faults(1);
        assert!(singles[0].sentence.contains("killing S1 loses"), "{}", singles[0].sentence);
        let found = game.found().unwrap();
        assert_eq!((found.faults, found.fault_labels.len()), (1, 1));
        assert!(game.fix().is_some(), "{}", session.scenario().source);

        game.apply_fix();
        finish(&mut game);
        let fixed = game.take_fixed_run().unwrap().session;
        assert_eq!(fixed.settings().policy.value("acks").unwrap().to_string(), "1");
        assert_eq!(fixed.now().since(fixed.start()), session.now().since(session.start()));
        let sentences = &game.applied.as_ref().unwrap().sentences;
        assert!(sentences.contains("now lose no acknowledged write. A write takes"), "{sentences}");
        survived(&game);
    }
}

#[test]
fn an_exercise_gets_the_audit_and_no_fix() {
    let mut game = Game::new(&cluster("protocol.acks = \"none\""), Place::Exercise);
    finish(&mut game);
    assert_eq!(game.audited.as_ref().unwrap().with_faults(2).len(), 0);
    game.try_pairs();
    finish(&mut game);
    assert_ne!(game.audited.as_ref().unwrap().with_faults(2).len(), 0);
    assert!(game.result.is_none() && game.fix().is_none());
}

#[test]
fn a_story_tells_the_retries_of_a_request_once() {
    let client = "clients = [{ attempts = 20, time_out = \"5 s\", attempt_time_out = \"50 ms\" }]";
    let mut session = cluster(client);
    let from = session.now();
    give(&mut session, [Command::Kill { server: ServerId(1) }, write("a.txt", Placement::EveryServer)]);
    let retries = session.metrics().writes.retries;
    assert!(retries > 1);
    let story = session.retold((from, session.now()), "The end.").unwrap();
    let text = &story.scenario().source;
    assert_eq!(text.matches("got no ack").count(), 1, "{text}");
    assert!(text.contains(&format!("It retries {retries} times in all.")), "{text}");
}
