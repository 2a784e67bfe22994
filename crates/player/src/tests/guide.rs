//! The front page's guide, for a visitor who doesn't wait.

use super::*;

const AWAITED_ACK: &str = "allows the next update";

#[test]
fn the_guide_returns_to_the_ack_after_any_early_kill() {
    for victims in [&[1][..], &[2], &[3], &[1, 2], &[1, 3], &[2, 3]] {
        for seconds in [0.0, 2.0, 5.0, 8.0, 11.0] {
            let mut visit = Visit::new(OPENING);
            while visit.seconds < seconds {
                visit.frame();
            }
            for server in victims {
                visit.act(Action::Kill(ServerId(*server)));
            }
            for _ in 0..2 {
                visit.watch_to_the_end();
                if !visit.has_seen(AWAITED_ACK) {
                    visit.follow(suggest(&visit.run, &BUTTONS).expect("a suggestion").step);
                }
            }
            visit.watch_to_the_end();
            assert!(visit.has_seen(AWAITED_ACK), "{victims:?} at {seconds} s:\n{}", visit.transcript());
            let step = suggest(&visit.run, &BUTTONS).map(|suggestion| suggestion.step);
            assert_ne!(step, Some(NextPress::WriteTwice), "{victims:?} at {seconds} s");
        }
    }
}
