//! A caption claims no more than was examined, and agrees with the cells.

use replicarium_engine::sim::Content;
use replicarium_engine::world::{Command, Direction, Placement};
use replicarium_table::claim::{AttackFact, TableClaim};

use super::judge::check_page;
use super::verdicts::with_many_visitors;
use super::visitor::Visitor;
use super::website::without_guide;
use super::{S1, S2, S3};
use crate::action::Action;
use crate::free_play::guide::WebsiteStep;
use crate::player::message::{Message, RunMessage, SearchMessage};

impl Visitor {
    fn give_in_turn(&mut self, commands: impl IntoIterator<Item = Command>) {
        for command in commands {
            self.give(command);
            self.rest();
        }
        check_page(self).unwrap();
    }

    fn attack_to_end(&mut self) {
        self.send(SearchMessage::Begin);
        self.wait();
        check_page(self).unwrap();
    }
}

fn write(file: &str, text: &[u8]) -> Command {
    Command::Write {
        file: file.to_owned(),
        content: Content::new(text),
        placement: Placement::EveryServer.adjustable(),
    }
}

#[test]
fn the_stale_read_of_the_guide_exempts_no_file_from_the_attack() {
    let mut visitor = Visitor::at_website_step(WebsiteStep::SinglePoints);
    visitor.give_in_turn([visitor.row("notes.txt").more().unwrap(), visitor.service().more().unwrap()]);
    visitor.attack_to_end();
    let claims = &visitor.free_play().picture().claims;
    assert!(matches!(claims[..], [TableClaim::Attack(AttackFact::WouldLose(_)), ..]), "{}", visitor.caption());
}

#[test]
fn a_file_that_the_attack_left_out_is_its_headline() {
    let mut visitor = Visitor::after_opening();
    visitor.give_in_turn([Command::Kill { server: S1 }, Command::Restart { server: S1 }]);
    visitor.attack_to_end();
    visitor.accept("Fix it and try again");
    visitor.accept("Search for another");
    assert_eq!(visitor.free_play().picture().caption().headline().text(), "The search left out draft.txt.");
}

#[test]
fn a_large_file_overturns_a_verdict_that_has_long_been_good() {
    let mut visitor = with_many_visitors(3);
    visitor.frame(100_000.0);
    visitor.send(RunMessage::Act(Action::WriteFile("notes.txt".to_owned(), Content::new(&vec![b'x'; 4_000_000]))));
    visitor.wait_until(|visitor| {
        check_page(visitor).unwrap();
        visitor.row("notes.txt").pending_requests == 0
    });
    assert!(visitor.caption().contains("is down"), "{}", visitor.caption());
}

#[test]
fn only_the_instances_without_the_file_are_said_to_lack_it() {
    let mut visitor = with_many_visitors(3);
    visitor.give_in_turn([
        visitor.service().with_traffic(30),
        visitor.row("notes.txt").drop_from(S3).unwrap(),
        Command::Partition { side: vec![S2.into()], direction: Direction::Both },
        write("notes.txt", b"New"),
        Command::Crash { server: S1 },
        Command::HealAll,
    ]);
    assert!(
        visitor.caption().starts_with("Some visitors get no page. S3 can't read notes.txt."),
        "{}",
        visitor.caption()
    );
}

#[test]
fn a_former_primary_comes_back_as_a_replica() {
    let crash_and_restart = [Command::Crash { server: S1 }, Command::Restart { server: S1 }];
    let mut visitor = Visitor::after_opening();
    visitor.give_in_turn(crash_and_restart.clone());
    let expected = "S1 is back as a replica of notes.txt. S2 stays its primary. S1 is the primary of draft.txt.";
    assert!(visitor.caption().starts_with(expected), "{}", visitor.caption());

    let mut visitor = without_guide();
    visitor.give_in_turn(crash_and_restart);
    assert!(visitor.caption().starts_with("S1 is back as a replica. S2 stays primary."), "{}", visitor.caption());
}

#[test]
fn the_advice_brings_the_coordinator_back_before_a_restore() {
    let mut visitor = Visitor::after_opening();
    visitor.send(Message::BackUp);
    visitor.rest();
    visitor.give_in_turn([
        Command::Delete { file: "notes.txt".to_owned() },
        Command::PlaceCoordinator { servers: vec![S1] },
        Command::Kill { server: S1 },
    ]);
    for _ in 0..4 {
        if !visitor.row("draft.txt").exists() {
            visitor.press_offer(&visitor.advice().offer.clone().unwrap().label);
            visitor.send(Message::Confirm);
            visitor.rest();
        }
    }
    assert!(visitor.row("draft.txt").exists(), "{} {}", visitor.caption(), visitor.advice().text);
}
