//! The story as a visitor meets it, played on a wall clock of sixty frames a second.

mod captions;
mod claims;
mod cuts;
mod demo;
mod guide;
mod hints;
mod library;
mod names;
mod overview;
mod privacy;
mod quorums;
#[cfg(not(target_arch = "wasm32"))]
mod rewording;
mod services;
mod sites;
mod steps;
mod systems;
mod takeover;
mod undone;
mod verdicts;

use std::sync::Arc;

use rand_core::{Rng as _, SeedableRng as _};
use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{Content, ServerId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{ServerStatus, View};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_stage::logs::Cell;
use replicarium_table::caption::{Tone, Topic};
use replicarium_table::origin::ADDED_SERVERS_LIMIT;

use crate::action::{Action, Button};
use crate::advice::stage::{NextPress, OPENING, suggest};
use crate::run::Run;
use crate::view::front::BUTTONS;

const FRAME_MS: f64 = 1_000.0 / 60.0;

/// A run, and each caption with the second at which it appeared.
struct Visit {
    run: Run,
    seconds: f64,
    captions: Vec<(f64, String)>,
}

impl Visit {
    fn from_scenario(scenario: &Arc<Scenario>) -> Self {
        let run = Run::new(Session::new(scenario, scenario.seed));
        Self { captions: vec![(0.0, run.caption().text())], run, seconds: 0.0 }
    }

    fn new(slug: &str) -> Self {
        Self::from_scenario(Scenario::by_slug(slug).expect("a built-in scenario"))
    }

    fn note(&mut self) {
        let text = self.run.caption().text();
        if self.captions.last().is_none_or(|(_, last)| *last != text) {
            self.captions.push((self.seconds, text));
        }
    }

    fn frame(&mut self) {
        self.run.tick(FRAME_MS);
        self.seconds += FRAME_MS / 1_000.0;
        self.note();
    }

    fn watch_to_the_end(&mut self) {
        while !self.run.is_over() {
            self.frame();
            assert!(self.seconds < 900.0, "it never ends:\n{}", self.transcript());
        }
    }

    fn act(&mut self, action: Action) {
        self.run.act(action).expect("the action is possible");
        self.note();
    }

    fn follow(&mut self, step: NextPress) {
        match step {
            NextPress::Act(action) => self.act(action),
            NextPress::WriteTwice => (0..2).for_each(|_| self.act(Action::Write)),
            NextPress::Press(button) => panic!("{button:?} is no action:\n{}", self.transcript()),
        }
    }

    fn transcript(&self) -> String {
        self.captions.iter().map(|(second, text)| format!("{second:5.1} {text}")).collect::<Vec<_>>().join("\n")
    }

    fn has_seen(&self, words: &str) -> bool {
        self.captions.iter().any(|(_, text)| text.contains(words))
    }
}

#[test]
fn following_the_caption_shows_the_whole_subject_within_a_minute() {
    // How long the visitor watches before the first click; each later suggestion is followed after two seconds.
    for patience in [1.0, 4.0, 9.0, 15.0, 28.0] {
        let mut visit = Visit::new(OPENING);
        let mut due = patience;
        while visit.seconds < 60.0 {
            visit.frame();
            match suggest(&visit.run, &BUTTONS).map(|suggestion| suggestion.step) {
                Some(step @ (NextPress::Act(_) | NextPress::WriteTwice)) if visit.seconds >= due => {
                    visit.follow(step);
                    due = visit.seconds + 2.0;
                }
                Some(_) => {}
                None => due = due.max(visit.seconds + 2.0),
            }
        }
        let subject = [
            "draft.txt is lost: S1 had the only copy.",
            "notes.txt survives on S2 and S3.",
            "takes over as the primary",
            "sends an ack back",
            "allows the next update",
        ];
        for words in subject {
            assert!(visit.has_seen(words), "{words:?} is missing after {patience} s:\n{}", visit.transcript());
        }
        println!("{}\n", visit.transcript());
    }
}

#[test]
fn the_opening_shows_an_update_that_waits_for_an_ack() {
    let mut visit = Visit::new(OPENING);
    let mut notes = Vec::new();
    while !visit.run.is_over() {
        visit.frame();
        notes.extend(visit.run.scene().waiting.clone().map(|waiting| waiting.text));
    }
    assert!(notes.iter().any(|text| text == "The next update waits for acks from S2 and S3."), "{notes:?}");
    assert!(visit.has_seen("allows the next update: “Meet at 7”"), "{}", visit.transcript());
    assert_eq!(visit.run.caption().text(), "notes.txt has 3 copies. draft.txt has only one copy, on S1.");
}

#[test]
fn killing_everything_ends_with_the_loss_and_a_way_to_start_over() {
    let mut visit = Visit::new(OPENING);
    visit.watch_to_the_end();
    (1..=3).for_each(|server| visit.act(Action::Kill(ServerId(server))));
    assert_eq!(visit.run.caption().text(), "S3 is gone. notes.txt and draft.txt are lost: no copy is left.");
    visit.watch_to_the_end();
    assert_eq!(visit.run.caption().text(), "notes.txt and draft.txt are lost. No server is running.");
    assert_eq!(suggest(&visit.run, &BUTTONS).map(|suggestion| suggestion.step), Some(NextPress::Press(Button::Replay)));
    visit.run.undo();
    assert!(
        visit.run.caption().text().starts_with("S2 is gone. notes.txt survives on S3."),
        "{:?}",
        visit.run.caption()
    );
}

#[test]
#[ignore = "slow"]
fn every_example_ends_and_each_of_its_captions_stays_long_enough_to_be_read() {
    for scenario in Scenario::all() {
        let mut visit = Visit::from_scenario(scenario);
        let mut topic = visit.run.caption().topic;
        let mut since = 0.0;
        while !visit.run.is_over() {
            visit.frame();
            assert!(
                visit.seconds < if scenario.chaos.is_some() { 480.0 } else { 120.0 },
                "{} never ends:\n{}",
                scenario.slug,
                visit.transcript()
            );
            if visit.run.caption().topic != topic {
                assert!(visit.seconds - since >= 1.2, "{}:\n{}", scenario.slug, visit.transcript());
                topic = visit.run.caption().topic;
                since = visit.seconds;
            }
        }
        for (_, text) in &visit.captions {
            assert!(text.ends_with(['.', '?']) && text.chars().count() <= 170, "{}: {text}", scenario.slug);
            assert!(!text.contains("epoch"), "{}: {text}", scenario.slug);
        }
        println!("== {} {:.0} s\n{}", scenario.slug, visit.seconds, visit.transcript());
    }
}

#[test]
fn each_real_incident_ends_with_its_loss() {
    for slug in ["github-2018", "gitlab-2017", "redis-jepsen", "kafka-last-replica"] {
        let mut visit = Visit::new(slug);
        visit.watch_to_the_end();
        assert!(visit.run.caption().text().contains("lost"), "{slug}:\n{}", visit.transcript());
    }
}

#[test]
fn a_variation_ends_with_its_answer() {
    let scenario = Scenario::by_slug("split-brain").unwrap().varied(Some(1)).unwrap();
    let mut visit = Visit::from_scenario(&Arc::new(scenario.clone()));
    visit.watch_to_the_end();
    assert_eq!(visit.run.caption().text(), scenario.tries[0].answer);
}

/// Holds the emphasized claims of a caption against the copies that are really on the servers.
fn check_claims(run: &Run, view: &View) -> Result<(), String> {
    let holders = |name: &str, only_running: bool| -> Vec<String> {
        let servers = view.servers.iter().filter(|server| !only_running || server.status == ServerStatus::Up);
        let has = |copies: &[replicarium_engine::world::CopyView]| {
            copies.iter().any(|copy| copy.name == name && copy.health == CopyHealth::Fresh)
        };
        servers.filter(|server| has(&server.copies)).map(|server| server.id.to_string()).collect()
    };
    let parts = &run.caption().parts;
    for (index, (tone, text)) in parts.iter().enumerate() {
        let rest = parts.get(index + 1).map_or("", |(_, rest)| rest.as_str());
        for row in view.ledger.rows.iter().filter(|row| text.contains(&row.name)) {
            let is_wrong = match tone {
                Tone::Good => {
                    let running = holders(&row.name, true);
                    let named = rest.split([' ', ',', '.']);
                    running.is_empty()
                        || named.filter(|word| word.starts_with('S')).any(|id| !running.contains(&id.to_owned()))
                }
                Tone::Bad if text.contains("lost") => row.verdict != Verdict::LostAcknowledged,
                Tone::Bad | Tone::Plain | Tone::Strong => false,
            };
            if is_wrong {
                return Err(format!("{text}{rest}: {row:?}"));
            }
        }
    }
    let has_loss = view.ledger.rows.iter().any(|row| row.verdict == Verdict::LostAcknowledged);
    let admits_loss = parts.iter().any(|(tone, text)| *tone == Tone::Bad && text.contains("lost"));
    if run.is_over() && run.caption().topic == Topic::Summary && has_loss != admits_loss {
        return Err("the summary and the ledger disagree about a loss".to_owned());
    }
    Ok(())
}

fn is_possible(step: &NextPress, view: &View) -> bool {
    let status = |id: &ServerId| view.servers.iter().find(|server| server.id == *id).map(|server| server.status);
    match step {
        NextPress::Act(Action::Kill(id) | Action::Crash(id)) => status(id) == Some(ServerStatus::Up),
        NextPress::Act(Action::Restart(id) | Action::Resume(id)) => {
            status(id).is_some_and(|status| status != ServerStatus::Up)
        }
        NextPress::Act(Action::AddServer) => view.servers.len() < ADDED_SERVERS_LIMIT,
        NextPress::Act(_) | NextPress::WriteTwice => {
            view.servers.iter().any(|server| server.status == ServerStatus::Up)
        }
        NextPress::Press(_) => true,
    }
}

#[test]
#[ignore = "slow"]
fn the_caption_and_its_suggestion_are_right_whatever_the_visitor_does() {
    crate::parallel::for_each(0..150, |seed| {
        let mut random = rand_pcg::Pcg32::seed_from_u64(seed);
        let mut below = |limit: usize| random.next_u32() as usize % limit;
        let mut visit = Visit::new([OPENING, OPENING, "chain", "ack-none", "one-copy", "ring-repair"][below(6)]);
        for turn in 0..=12 {
            let server = visit.run.view().servers[below(visit.run.view().servers.len())].clone();
            let action = match below(10) {
                0..=3 if server.status == ServerStatus::Up => Some(Action::Kill(server.id)),
                0..=3 => Some(Action::Restart(server.id)),
                4 | 5 => Some(Action::Write),
                6 if visit.run.view().servers.len() < ADDED_SERVERS_LIMIT => Some(Action::AddServer),
                7 => Some(Action::Store("me.png".to_owned(), Content::new(&[1; 900]))),
                _ => None,
            };
            match (action, below(2)) {
                (Some(action), _) => visit.act(action),
                (None, 0) => visit.run.undo(),
                (None, _) => visit.run.seek_share(f64::from(u8::try_from(below(100)).unwrap()) / 100.0),
            }
            let frames = if turn == 12 { 5_000 } else { [0, 3, 20, 150][below(4)] };
            for frame in 0..=frames {
                let is_current = visit.run.is_caption_current();
                let view = visit.run.session().view();
                let claims = if is_current { check_claims(&visit.run, &view) } else { Ok(()) };
                assert_eq!(claims, Ok(()), "seed {seed}:\n{}", visit.transcript());
                let suggestion = suggest(&visit.run, &BUTTONS);
                let is_right = suggestion.as_ref().map_or(!visit.run.is_over(), |one| is_possible(&one.step, &view));
                assert!(is_right, "seed {seed} suggests {suggestion:?}:\n{}", visit.transcript());
                if visit.run.is_over() || frame == frames {
                    break;
                }
                visit.run.tick(100.0);
                visit.note();
            }
        }
        assert!(visit.run.is_over(), "seed {seed} never ends:\n{}", visit.transcript());
    });
}

#[test]
fn an_election_is_told_with_its_votes_and_its_refusals() {
    for (slug, expected) in [
        (
            "raft-election",
            &["the election timers run down", "of the 3 votes it needs", "is elected leader", "it is committed"][..],
        ),
        ("raft-split-vote", &["competing for votes", "did not win term"]),
        ("raft-minority", &["steps down", "from its log to match the leader's"]),
        ("raft-figure-8", &["its own log is newer"]),
    ] {
        let mut visit = Visit::new(slug);
        visit.watch_to_the_end();
        for words in expected {
            assert!(visit.has_seen(words), "{slug} lacks {words:?}:\n{}", visit.transcript());
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_ring_comes_to_rest_and_marks_only_what_a_majority_has_whatever_the_visitor_does() {
    for seed in 0..30 {
        let mut random = rand_pcg::Pcg32::seed_from_u64(seed);
        let mut below = |limit: usize| random.next_u32() as usize % limit;
        let mut visit = Visit::new(["raft-election", "raft-minority"][below(2)]);
        for turn in 0..=10 {
            let server = visit.run.view().servers[below(5)].clone();
            let action = match below(8) {
                0..=2 if server.status == ServerStatus::Up => Some(Action::Crash(server.id)),
                0..=2 => Some(Action::Restart(server.id)),
                3 => Some(Action::TimeOut(server.id)),
                4 => Action::drop_any(visit.run.traffic().messages, visit.run.view()),
                5 => Some([Action::Split, Action::Heal][below(2)].clone()),
                _ => Some(Action::Write),
            };
            // A leader has no timer, and the links may be whole already.
            action.and_then(|action| visit.run.act(action).ok());
            for _ in 0..if turn == 10 { 4_000 } else { [1, 20, 100][below(3)] } {
                if visit.run.is_over() {
                    break;
                }
                visit.run.tick(100.0);
                visit.note();
                let rows = &visit.run.scene().logs.as_ref().expect("a ring has logs").rows;
                for (index, cell) in rows.iter().flat_map(|row| row.cells.iter().enumerate()) {
                    let copies = rows.iter().filter(|row| row.cells[index] == *cell).count();
                    assert!(
                        copies >= 3 || !matches!(cell, Cell::Entry { is_committed: true, .. }),
                        "seed {seed}: {rows:?}"
                    );
                }
            }
        }
        assert!(visit.run.is_over(), "seed {seed} never ends:\n{}", visit.transcript());
        for (_, text) in &visit.captions {
            assert!(text.ends_with('.') && !text.contains("primary") && !text.contains("epoch"), "seed {seed}: {text}");
        }
    }
}
