//! The six steps, for a visitor who obeys and for one who does anything else in between.

use rand_core::SeedableRng as _;
use rand_pcg::Pcg64;
use replicarium_engine::world::Command;

use super::random::{KINDS, act, below, check_page};
use super::{FRAME_MS, S1, S2, S3, S4, Visitor};
use crate::board::backup::{RESTORE, RestorePreview};
use crate::free_play::advice::Step;
use crate::free_play::guide::{Guide, Topic, later, pairs};

impl Visitor {
    fn guided() -> Self {
        let mut visitor = Self::new();
        visitor.0.set_guide(Guide::START);
        visitor.0.set_later_steps(later::STEPS);
        visitor
    }

    fn topic(&self) -> Topic {
        self.0.guide().topic
    }

    /// Waits, and then does what the prompt says.
    fn obey(&mut self) -> Result<(), String> {
        for _ in 0..10_000 {
            if !self.0.is_over() {
                self.0.tick(20.0 * FRAME_MS);
            }
        }
        check_page(self)?;
        let advice = self.advice().clone();
        match advice.offer.map(|offer| offer.step).or(advice.meant.map(Step::Give)) {
            Some(Step::TryPairs) => {}
            Some(step) => self.follow(step).map_err(|error| format!("{}: {error}", advice.text))?,
            None if advice.text == "Write a file to continue." => {
                self.write(&format!("file{}", self.board().rows.len()));
            }
            None => return Err(format!("there is nothing to do: {} {}", self.caption(), advice.text)),
        }
        Ok(())
    }
}

#[test]
fn each_step_ends_when_the_run_shows_its_result() {
    let mut visitor = Visitor::guided();
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    assert_eq!(visitor.topic(), Topic::Failover);
    for label in ["Undo, and save it", "Copy it to S2", "Kill S1 again"] {
        visitor.accept(label);
    }
    assert_eq!(visitor.advice().text, "The second copy saved draft.txt. Now replace S1.");
    visitor.give(Command::AddServer { zone: None });
    visitor.wait_until(|visitor| visitor.topic() == Topic::Acks);
    assert_eq!(visitor.row("notes.txt").holders, [S2, S3, S4]);

    visitor.0.write_twice("notes.txt").unwrap();
    let captions = visitor.wait_until(|visitor| visitor.topic() == Topic::Backups).join(" ");
    assert!(
        ["waits in a queue", "sends an ack", "The acks have arrived"].iter().all(|part| captions.contains(part)),
        "{captions}"
    );
    visitor.accept("Back up");
    visitor.accept("Delete notes.txt");
    assert_eq!(visitor.row("notes.txt").contents().count(), 0);
    visitor.accept("Restore notes.txt");
    assert_eq!(visitor.row("notes.txt").verdict(), "3 copies");
    assert!(visitor.row("notes.txt").contents().all(|content| content.bytes() == b"Meet at 9\n"));

    assert_eq!(visitor.topic(), Topic::Challenge);
    let losses = |visitor: &Visitor| {
        let mut trials = pairs::try_all(visitor.0.session(), visitor.board());
        assert_eq!(trials.len(), 3);
        trials.retain(|trial| !trial.lost.is_empty());
        trials
    };
    let expected = [pairs::Trial { killed: vec![S2, S3], lost: vec!["draft.txt".to_owned()] }];
    assert_eq!(losses(&visitor), expected);
    visitor.give(visitor.row("draft.txt").more().unwrap());
    assert_eq!(losses(&visitor), expected, "a copy that is only wanted saves nothing");
    visitor.wait();
    assert_eq!(losses(&visitor), []);
}

#[test]
fn a_restore_changes_the_files_that_its_preview_names() {
    let mut visitor = Visitor::after_opening();
    visitor.0.back_up().unwrap();
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    assert!(visitor.0.back_up().unwrap_err().contains("First bring draft.txt back"));
    visitor.write("notes.txt");
    visitor.write("mine.txt");
    visitor.wait();
    let RestorePreview { recovered, reverted, removed } = RestorePreview::of(visitor.0.view(), visitor.board());
    assert_eq!([recovered, reverted, removed], [["draft.txt"], ["notes.txt"], ["mine.txt"]]);
    visitor.give(RESTORE);
    visitor.wait();
    assert_eq!(RestorePreview::of(visitor.0.view(), visitor.board()), RestorePreview::default());
}

#[test]
fn a_write_shows_on_a_server_within_a_second_and_a_half_even_during_the_opening() {
    for mut visitor in [Visitor::new(), Visitor::after_opening()] {
        for name in ["notes.txt", "mine.txt"] {
            visitor.write(name);
            (0..30).for_each(|_| visitor.0.tick(FRAME_MS));
            assert!(visitor.row(name).contents().any(|content| content.bytes() == b"Mine"), "{name}");
        }
    }
}

#[test]
fn a_replay_names_the_files_that_an_action_would_discard() {
    let mut visitor = Visitor::after_opening();
    visitor.write("mine.txt");
    visitor.wait();
    visitor.0.seek_share(0.0);
    assert!(visitor.advice().text.ends_with("including your writes of mine.txt."));
    assert_eq!(visitor.advice().offer.as_ref().map(|offer| &offer.step), Some(&Step::BackToNow));
}

fn stray(visitor: &mut Visitor, seed: u64) -> Result<(), String> {
    let mut random = Pcg64::seed_from_u64(seed);
    for prompt in 0..40 {
        if visitor.topic() == Topic::Challenge {
            return Ok(());
        }
        for _ in 0..if prompt < 12 { below(&mut random, 3) } else { 0 } {
            (0..below(&mut random, 60)).for_each(|_| visitor.0.tick(2.0 * FRAME_MS));
            if act(visitor, below(&mut random, KINDS), &mut random).is_some() {
                check_page(visitor)?;
            }
        }
        visitor.obey()?;
    }
    Err(format!("the step never ends: {}", visitor.advice().text))
}

#[test]
#[ignore = "slow"]
fn whatever_the_visitor_does_in_between_the_prompts_lead_to_the_last_step() {
    let usual = if std::env::var_os("REPLICARIUM_DEEP").is_some() { 400 } else { 40 };
    let seeds = std::env::var("REPLICARIUM_SEEDS").map_or(usual, |seeds| seeds.parse().unwrap());
    let failure = |seed| {
        let mut visitor = Visitor::guided();
        let error = stray(&mut visitor, seed).err()?;
        let actions: Vec<String> =
            crate::board::origin::given(visitor.0.session()).map(replicarium_session::command_label).collect();
        Some(format!("seed {seed}, {:?}: {error}\n    after {}", visitor.topic(), actions.join(", ")))
    };
    let failures: Vec<String> = (1..=seeds).filter_map(failure).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
