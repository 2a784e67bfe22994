//! A visitor who acts at random moments of the front page and of every story.

use std::sync::Arc;

use rand_core::{Rng as _, SeedableRng as _};
use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::{Command, FileRequest, Importance, Placement, Role, ServerStatus, ServerView};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_stage::scene::Topology;

use super::{FRAME_MS, Visit};
use crate::action::{Action, Button, is_service};
use crate::advice::stage::{NextPress, OPENING, Suggestion, suggest};
use crate::gallery::GALLERY;
use crate::story::takeover_time;
use crate::walkthrough::Walkthrough;

fn write(file: &str, text: &str) -> Action {
    Action::WriteFile(file.to_owned(), Content::new(text.as_bytes()))
}

impl Visit {
    fn take_over(&mut self, action: Action) {
        self.run.take_over(action).expect("the action is possible");
        self.note();
    }

    fn watch(&mut self, seconds: f64) {
        let end = self.seconds + seconds;
        while self.seconds < end {
            self.frame();
        }
    }

    /// Whether a card shows the visitor's last write, or its client has an answer.
    fn has_last_write_arrived(&self, text: &str) -> bool {
        let session = self.run.session();
        let scene = self.run.scene();
        let at = session.commands().last().expect("there is a command").at;
        let view = session.view();
        let write = view.operations.iter().rfind(|one| one.started == at);
        let has_it = |server: &ServerView| server.copies.iter().any(|copy| copy.content.bytes() == text.as_bytes());
        let is_drawn = match scene.topology {
            // These cards have no texts.
            Topology::Crowd => view.servers.iter().any(has_it),
            Topology::Row => {
                scene.cards.iter().flat_map(|card| &card.chips).any(|chip| Some(chip.file) == write.map(|one| one.file))
            }
            _ => scene
                .cards
                .iter()
                .flat_map(|card| &card.chips)
                .flat_map(|chip| &chip.values)
                .any(|value| value.text.as_deref() == Some(text)),
        };
        let is_in_sight = scene.clients[0].outcome.as_ref().is_some_and(|outcome| outcome.subject.contains(text));
        let is_answered = write.is_none_or(|write| write.ended.is_some());
        assert!(is_in_sight || is_answered, "{}: {text} is out of sight", session.scenario().slug);
        is_drawn || is_answered
    }
}

/// Repeats a run in a scenario without the rest of its script.
fn without_later_script(session: &Session) -> Session {
    let scenario = session.scenario();
    let start = session.start();
    let end = takeover_time(session).expect("the visitor has taken over");
    let plan = scenario.plan.iter().filter(|timed| timed.at.as_micros() <= end.since(start).as_micros());
    let scenario = Arc::new(Scenario { plan: plan.cloned().collect(), ..Scenario::clone(scenario) });
    let mut other = Session::new(&scenario, session.seed());
    for timed in session.commands().iter().filter(|timed| timed.command != Command::EndPlan) {
        other.advance(timed.at);
        other.apply(timed.command.clone()).expect("it was possible before");
    }
    other.advance(session.now());
    other
}

#[test]
#[ignore = "slow"]
fn no_scripted_command_follows_the_first_action_and_each_action_is_answered_in_time() {
    for (seed, slug) in (0..).zip([OPENING; 20].into_iter().chain(GALLERY.stories())) {
        let mut random = rand_pcg::Pcg32::seed_from_u64(seed);
        let mut below = |limit: usize| random.next_u32() as usize % limit;
        let mut visit = Visit::new(slug);
        let mut story = Walkthrough::from_session(visit.run.session()).expect("its steps hold");
        if let Some(story) = &mut story {
            let step = below(story.steps().len());
            story.go_to(&mut visit.run, step.saturating_sub(1), false);
            story.go_to(&mut visit.run, step, true);
            (0..below(90)).for_each(|_| _ = story.tick(&mut visit.run, FRAME_MS));
        } else {
            (0..below(900)).for_each(|_| visit.frame());
        }
        for turn in 0..3 {
            let servers = &visit.run.view().servers;
            let server = servers[below(servers.len())].clone();
            // A counter or a list takes no text.
            let takes_text = visit.run.scene().protocol.sites().is_none_or(|sites| sites.data_type.is_none());
            let is_write = below(3) > 0 && takes_text && !is_service(visit.run.view());
            let text = format!("Mine {turn}");
            let action = match server.status {
                _ if is_write => write("mine.txt", &text),
                ServerStatus::Up => Action::Kill(server.id),
                ServerStatus::Paused => Action::Resume(server.id),
                ServerStatus::Crashed | ServerStatus::Killed => Action::Restart(server.id),
            };
            let before = visit.run.shown().clone();
            if visit.run.take_over(action.clone()).is_err() {
                continue;
            }
            if let Some(story) = &mut story {
                story.leave(&mut visit.run);
            }
            visit.note();
            let what = format!("{slug}, seed {seed}, {action:?}");
            assert!(*visit.run.shown() != before, "{what}: the stage stays as it was");
            if is_write {
                let caption = visit.run.caption().text();
                assert!(caption.contains(&text) || caption.contains("mine.txt"), "{what}: {caption}");
                let due = visit.seconds + 2.0;
                while !visit.has_last_write_arrived(&text) {
                    assert!(visit.seconds < due, "{what}: no server has it\n{}", visit.transcript());
                    visit.frame();
                }
            }
            visit.watch([0.05, 0.5, 3.0][below(3)]);
            let caption = visit.run.caption().text();
            let scene = visit.run.scene();
            assert!(!caption.contains("mine.txt v") || scene.protocol.has_peers(), "{what}: {caption}");
            let is_id = |word: &&str| word.strip_prefix('S').is_some_and(|rest| rest.parse::<u8>().is_ok());
            for server in caption.split([' ', ',', '.', '\'']).filter(is_id) {
                assert!(scene.cards.iter().any(|card| card.name == server), "{what}: {caption}");
            }
        }
        let mut session = visit.run.session().clone();
        session.advance(session.start() + session.scenario().until + Span::from_millis(1));
        if session.scenario().chaos.is_none() {
            assert_eq!(session.trace_hash(), without_later_script(&session).trace_hash(), "{slug}, seed {seed}");
        }
        assert_eq!(Session::from_link(&session.to_link()).expect("it opens").trace_hash(), session.trace_hash());
    }
}

#[test]
fn a_write_just_after_loading_is_on_a_card_within_two_seconds_and_is_named_by_its_text() {
    for after in [0.0, 1.0, 3.0, 6.0, 10.0] {
        let mut visit = Visit::new(OPENING);
        visit.watch(after);
        visit.take_over(write("mine.txt", "My own text"));
        assert_eq!(visit.run.caption().text(), "The client writes “My own text” to mine.txt.");
        visit.watch(2.0);
        let file = visit.run.view().ledger.rows.iter().find(|row| row.name == "mine.txt").map(|row| row.file);
        let chips = &visit.run.scene().cards[0].chips;
        assert!(chips.iter().any(|chip| Some(chip.file) == file), "after {after} s:\n{}", visit.transcript());
        visit.watch_to_the_end();
        assert!(visit.has_seen("has received “My own text”"), "after {after} s:\n{}", visit.transcript());
        assert!(!visit.has_seen("mine.txt v1"), "{}", visit.transcript());
    }
}

#[test]
fn the_script_neither_overwrites_the_visitors_edits_nor_reconnects_the_sites() {
    let mut visit = Visit::new("sites-lost-update");
    visit.take_over(Action::Disconnect(ServerId(1)));
    assert!(visit.has_seen("S1 goes offline"), "{}", visit.transcript());
    for (site, text) in [(1, "MINE-A"), (2, "MINE-B")] {
        let file = "meeting.txt".to_owned();
        let content = Content::new(text.as_bytes());
        let request = FileRequest::Write { file, content, placement: Placement::EveryServer };
        visit.take_over(Action::AtSite(ServerId(site), request));
        visit.watch(2.0);
    }
    visit.watch_to_the_end();
    let view = visit.run.view();
    let texts: Vec<&[u8]> = view.servers.iter().map(|server| server.copies[0].content.bytes()).collect();
    assert_eq!(texts, [b"MINE-A", b"MINE-B"]);
    assert!(view.links.iter().any(|link| link.cut) && visit.run.timeline().faults().len() == 1);
}

#[test]
fn the_caption_and_why_are_about_the_visitors_lost_write_and_not_the_scripts() {
    let mut visit = Visit::new("sites-lost-update");
    visit.watch_to_the_end();
    visit.take_over(Action::Disconnect(ServerId(1)));
    for (site, text) in [(1, "AAA"), (2, "BBB")] {
        let file = "meeting.txt".to_owned();
        let content = Content::new(text.as_bytes());
        visit.take_over(Action::AtSite(
            ServerId(site),
            FileRequest::Write { file, content, placement: Placement::EveryServer },
        ));
        visit.watch(6.0);
    }
    visit.take_over(Action::Heal);
    visit.watch_to_the_end();
    assert!(visit.run.caption().text().contains("“AAA” is lost"), "{}", visit.transcript());
    let session = visit.run.session();
    let why = visit.run.session().why("meeting.txt").unwrap();
    let summary = visit.run.narrator().write_names().with_labels(&why.summary, session);
    assert!(summary.starts_with("“AAA” was lost") && summary.contains("“BBB”"), "{summary}");
}

#[test]
fn undo_and_a_seek_to_before_the_action_bring_the_script_back() {
    let untouched = {
        let mut visit = Visit::new("split-brain");
        visit.watch_to_the_end();
        visit.run.session().clone()
    };
    let mut visit = Visit::new("split-brain");
    visit.watch(1.0);
    visit.take_over(Action::AddServer);
    visit.watch_to_the_end();
    let mut session = visit.run.session().clone();
    session.seek(session.start());
    session.apply(Command::AddServer { zone: None }).expect("there is room");
    session.advance(untouched.now());
    assert!(session.events().incidents().iter().any(|event| event.importance() == Importance::Fault));
    visit.run.undo();
    visit.run.seek(untouched.now());
    assert_eq!(visit.run.session().trace_hash(), untouched.trace_hash());
}

/// A visit that has left a story at the step with this number.
fn at_step(slug: &str, number: usize) -> Visit {
    let mut visit = Visit::new(slug);
    let mut story = Walkthrough::from_session(visit.run.session()).unwrap().unwrap();
    story.go_to(&mut visit.run, number - 1, false);
    story.leave(&mut visit.run);
    visit
}

fn suggestion(visit: &Visit) -> Suggestion {
    suggest(&visit.run, &[Button::Kill, Button::Restore, Button::Write]).expect("there is a suggestion")
}

#[test]
fn a_backup_is_suggested_only_if_no_server_has_a_newer_copy() {
    let mut visit = at_step("gitlab-2017", 3);
    visit.take_over(Action::Kill(ServerId(1)));
    visit.watch_to_the_end();
    let Suggestion { text, step: NextPress::Act(action) } = suggestion(&visit) else { panic!("it is no action") };
    assert!(text.ends_with("Promote db2.") && !visit.has_seen("A backup has"), "{text}\n{}", visit.transcript());
    visit.take_over(action);
    visit.watch_to_the_end();
    let db2 = &visit.run.view().servers[1];
    assert_eq!((db2.role, db2.copies[0].content.bytes()), (Role::Primary, &b"Projects as of 19:00\n"[..]));
    assert!(suggestion(&visit).text.starts_with("Write a file"));

    visit.take_over(Action::Kill(ServerId(2)));
    visit.watch_to_the_end();
    assert!(suggestion(&visit).text.contains("restore the backup"));
}

#[test]
fn the_narration_of_a_service_or_a_workload_is_about_that() {
    let mut visit = at_step("active-active", 3);
    visit.take_over(Action::Kill(ServerId(2)));
    visit.watch_to_the_end();
    assert!(visit.has_seen("The service is down") && !visit.has_seen("up-to-date"), "{}", visit.transcript());

    let mut visit = at_step("read-spread", 2);
    visit.watch_to_the_end();
    assert_eq!(suggestion(&visit).text, "Kill S1: can the others handle the load?");
}

#[test]
fn an_action_at_the_first_step_is_narrated_instead_of_what_the_story_sets_up() {
    let mut visit = at_step("stale-reads", 1);
    visit.take_over(write("mine.txt", "Mine"));
    assert!(visit.run.caption().text().contains("“Mine”"), "{}", visit.transcript());
}
