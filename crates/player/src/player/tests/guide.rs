//! The six steps, for a visitor who obeys and for one who strays.

use replicarium_engine::world::Command;

use super::visitor::Visitor;
use super::{S1, S2, S3, S4};
use crate::free_play::guide::{Topic, pairs};
use crate::player::dialog::Sheet;
use crate::player::message::Message;

impl Visitor {
    /// A visitor who has obeyed the guide up to a later step.
    pub(super) fn at(topic: Topic) -> Self {
        let mut visitor = Self::guided();
        visitor.give(Command::Kill { server: S1 });
        for _ in 0..10 {
            if visitor.topic() < topic {
                visitor.accept(&visitor.advice().offer.clone().unwrap().label);
            }
        }
        assert_eq!(visitor.topic(), topic);
        visitor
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

    visitor.press_offer("Write twice");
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
    let losses = |visitor: &mut Visitor| {
        visitor.press_offer("Try every pair");
        let Some(Sheet::Pairs(pairs::Trials { all: mut trials })) = visitor.sheet().cloned() else {
            panic!("no result")
        };
        visitor.send(Message::Close);
        assert_eq!(trials.len(), 3);
        trials.retain(|trial| !trial.lost.is_empty());
        trials
    };
    let expected = [pairs::Trial { killed: vec![S2, S3], lost: vec!["draft.txt".to_owned()] }];
    assert_eq!(losses(&mut visitor), expected);
    visitor.give(visitor.row("draft.txt").more().unwrap());
    assert_eq!(losses(&mut visitor), expected, "a copy that is only wanted saves nothing");
    visitor.wait();
    assert_eq!(losses(&mut visitor), []);
    assert_eq!(visitor.topic(), Topic::Finished);
}
