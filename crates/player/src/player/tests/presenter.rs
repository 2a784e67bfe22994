//! A lecturer with a remote, who opens any step, and who shows what acks cost.

use replicarium_table::claim::{ClusterFact, RequestFact, TableClaim};
use replicarium_table::grid::row::Status;

use super::S2;
use super::judge::check_page;
use super::visitor::Visitor;
use super::website::without_guide;
use crate::free_play::guide::Topic;
use crate::player::dialog::Sheet;
use crate::player::message::{FreePlayMessage, RunMessage};

impl Visitor {
    /// Presses the remote, and lets no frame pass, until the recap opens. Returns the steps on the way.
    #[track_caller]
    fn advance_to_recap(&mut self) -> Vec<usize> {
        let mut steps = Vec::new();
        for _ in 0..60 {
            steps.extend(self.free_play().picture().shown_topic.number());
            self.try_send(FreePlayMessage::Advance).unwrap();
            check_page(self).unwrap();
            if matches!(self.sheet(), Some(Sheet::Recap | Sheet::WebsiteRecap(_))) {
                steps.dedup();
                return steps;
            }
        }
        panic!("it still says: {} {}", self.caption(), self.advice().text);
    }

    pub(super) fn open_step(&mut self, number: usize) {
        self.send(FreePlayMessage::ShowSteps);
        let control = self.sheet().expect("the steps are listed").controls().remove(number - 1);
        self.try_send(control.message).unwrap();
        assert!(self.sheet().is_none());
    }
}

fn guides() -> [Visitor; 3] {
    [Visitor::guided(), Visitor::at_website(), Visitor::at_data_centre()]
}

#[test]
fn the_remote_alone_leads_through_every_step_of_each_guide() {
    for mut visitor in guides() {
        let count = visitor.topic().steps().len();
        assert_eq!(visitor.advance_to_recap(), Vec::from_iter(1..=count));
    }
}

#[test]
fn each_step_opens_from_the_first_and_from_the_last_and_has_a_request() {
    for first in guides() {
        let steps = first.topic().steps();
        let mut last = first.fork();
        last.open_step(steps.len());
        for (number, topic) in (1..).zip(steps) {
            for start in [&first, &last] {
                let mut visitor = start.fork();
                visitor.open_step(number);
                visitor.wait_until(|visitor| visitor.advice().offer.is_some() || visitor.advice().meant.is_some());
                check_page(&visitor).unwrap();
                assert_eq!([visitor.topic(), visitor.reloaded().topic()], [*topic; 2]);
                assert!(
                    visitor.advice().offer.as_ref().is_none_or(|offer| offer.label != "Set up this step"),
                    "{topic:?}"
                );
            }
        }
    }
}

#[test]
fn a_guide_that_is_opened_in_the_middle_can_be_finished() {
    let mut visitor = Visitor::guided();
    visitor.open_step(4);
    assert_eq!(visitor.topic(), Topic::Acks);
    assert_eq!(visitor.advance_to_recap(), [4, 5, 6]);
}

#[test]
fn one_press_shows_both_waits_and_a_lost_write_in_a_copy_of_the_cluster() {
    for mut visitor in [Visitor::after_opening(), without_guide()] {
        let commands = visitor.session().commands().to_vec();
        visitor.try_send(FreePlayMessage::CompareAcks).unwrap();
        visitor.wait_until(|visitor| {
            check_page(visitor).unwrap();
            visitor.advice().offer.is_some()
        });
        let caption = visitor.caption();
        assert!(caption.starts_with("An acknowledged write of notes.txt was lost. A write takes "), "{caption}");
        assert_eq!(visitor.row("notes.txt").status, Status::WriteLost);
        assert_eq!(visitor.row("notes.txt").content_on(S2).unwrap().bytes(), b"Meet at 8\n");
        assert!(visitor.grid().files().all(|row| row.status != Status::Lost));
        visitor.press_offer("Back to your cluster");
        assert_eq!((visitor.session().commands(), visitor.row("notes.txt").status), (&commands[..], Status::Safe));
    }
}

#[test]
fn the_compared_waits_are_those_of_the_visitors_own_writes() {
    let mut visitor = Visitor::after_opening();
    visitor.send(FreePlayMessage::CompareAcks);
    let [TableClaim::Cluster(ClusterFact::WriteWaits { with_acks, without_acks })] =
        visitor.free_play().picture().claims[..]
    else {
        panic!("{}", visitor.caption());
    };
    visitor.send(FreePlayMessage::EndAttack);
    for compared in [without_acks, with_acks] {
        visitor.press(visitor.grid().write_rules.clone().unwrap().toggle);
        visitor.wait();
        visitor.write("notes.txt");
        visitor.send(RunMessage::Seek(1.0));
        let took = visitor.free_play().picture().claims.iter().find_map(|claim| match claim {
            TableClaim::Request(.., RequestFact::Took(span)) => Some(*span),
            _ => None,
        });
        let difference = took.expect("the write is timed").as_micros().abs_diff(compared.as_micros());
        assert!(difference < compared.as_micros() / 4, "{took:?} is not {compared:?}");
    }
}
