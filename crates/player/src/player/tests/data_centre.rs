//! The guide *Survive a data centre*.

use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::{Command, OutcomeView, Placement, ServiceOption};
use replicarium_table::visitors::Answer;
use replicarium_table::website::WebsiteGuide;

use super::judge::check_page;
use super::visitor::Visitor;
use crate::player::dialog::Sheet;
use crate::player::message::{FreePlayMessage, RunMessage};

#[test]
fn each_step_shows_an_outage_and_then_its_cure() {
    let mut visitor = Visitor::at_data_centre();
    let mut transcript = Vec::new();
    while let Some(step @ 1..=4) = visitor.step() {
        let label = visitor.await_offer();
        transcript.push(format!("{step}. {} {} [{label}]", visitor.caption(), visitor.advice().text));
        if !visitor.player.is_moving() {
            assert_eq!(visitor.reloaded().samples(), visitor.samples());
            let failed = visitor.evidence().samples.iter().map(|one| (&one.title, one.count(Answer::Failed) > 0));
            transcript
                .extend(failed.map(|(title, has_failed)| {
                    format!("   {title}: {}", if has_failed { "failed" } else { "served" })
                }));
        }
        assert!(transcript.len() < 40, "{}", transcript.join("\n"));
        visitor.press_offer(&label);
    }
    let expected = "\
1. Every call passes through the load balancer on S1. The website has two instances, and its file has four copies. [Kill S1]
1. The website is down. No load balancer is running. Its instances are running, but the balancer was a single point of failure. [Next: A standby]
   1 balancer, running: served
   1 balancer, S1 killed: failed
2. Every call passes through the load balancer on S1. A standby takes the address once the balancer falls silent. [Add a standby]
2. The load balancer runs on S1 and S2. Does the website survive the same kill now? [Kill S1]
2. The standby on S2 took over the address. Visitors only had to wait. What if a whole data centre fails? [Next: Zones]
   1 balancer, S1 killed: failed
   1 balancer + 1 standby, S1 killed: served
3. No single server can stop the website. But one zone has both balancers. [Cut the power in Zone A]
3. The website is down. No load balancer is running. The standby lost its power together with the balancer. [Move the standby]
   Balancers in 1 zone, Zone A off: failed
3. The load balancer runs on S1 and S3. Now each zone has a balancer, an instance and the file. [Cut the power in Zone A]
3. The website is up without Zone A. The coordinator named a new primary. But what if it fails too? [Next: Who decides?]
   Balancers in 1 zone, Zone A off: failed
   Balancers in 2 zones, Zone A off: served
4. The coordinator runs on S1, S2 and S4. So far it was outside both zones. A failover needs 2 of its 3 nodes. [Cut the power in Zone A]
4. The website is down, because it can't read notes.txt. notes.txt is unavailable. Without a majority, the coordinator names no new primary. [Add a third zone]
   Coordinator in 2 zones, Zone A off: failed
4. The coordinator runs on S1, S4 and S5. Now no zone has a majority of its own. [Cut the power in Zone A]
4. The website is up without Zone A. Any two of the three zones have a majority, so no single one is needed. [Next: Your turn]
   Coordinator in 2 zones, Zone A off: failed
   Coordinator in 3 zones, Zone A off: served";
    assert!(transcript.join("\n") == expected, "{}", transcript.join("\n"));
}

#[test]
fn the_puzzle_switches_off_each_zone_and_each_hint_removes_a_flaw() {
    let mut visitor = Visitor::at_data_centre();
    visitor.open_step(5);
    assert_eq!(visitor.caption(), "Goal: survive a power cut in any one zone.");
    let mut results = Vec::new();
    for _ in 0..4 {
        visitor.press_offer("Switch off each zone");
        visitor.send(RunMessage::Seek(1.0));
        check_page(&visitor).unwrap();
        results.push(visitor.caption());
        if results.len() < 4 {
            visitor.press_offer("Try again");
            visitor.send(FreePlayMessage::Hint);
            visitor.send(FreePlayMessage::Hint);
            results.last_mut().unwrap().extend([" ", &visitor.advice().text]);
            visitor.give(visitor.advice().meant.clone().expect("the hint points at a move"));
            visitor.send(RunMessage::Seek(1.0));
        }
    }
    let expected = [
        "Without Zone A, the website would be down. Add a standby for the balancer in another zone.",
        "Without Zone A, the website would be down. Add a copy of the file in another zone.",
        "Without Zone A, the website would be overloaded. Add an instance in another zone.",
        "Solved: the website survives the loss of any one zone.",
    ];
    assert_eq!(results, expected);
    assert_eq!(visitor.samples().len(), 3);
    visitor.press_offer("Finish the guide");
    assert!(matches!(visitor.sheet(), Some(Sheet::WebsiteRecap(WebsiteGuide::DataCentre))));
}

#[test]
fn the_puzzle_is_not_solved_by_removing_the_balancer() {
    let mut visitor = Visitor::at_data_centre();
    visitor.open_step(5);
    visitor.give(visitor.service().with_option(ServiceOption::Balancer(Vec::new())));
    assert_eq!(visitor.await_offer(), "Set up this step");
}

/// The guide's power cuts restart the coordinator node that would have told the client of the next primary.
#[test]
fn a_write_finds_the_new_primary_after_the_old_one_was_removed() {
    let mut visitor = Visitor::at_data_centre();
    visitor.open_step(4);
    while visitor.step() == Some(4) {
        let label = visitor.await_offer();
        visitor.press_offer(&label);
    }
    visitor.send(RunMessage::Seek(1.0));
    assert_eq!(visitor.row("notes.txt").primary, Some(ServerId(2)));
    visitor.give(Command::RemoveServer { server: ServerId(2) });
    visitor.send(RunMessage::Seek(1.0));
    assert!(visitor.grid().column(ServerId(2)).is_none());

    let mut session = visitor.session().clone();
    let content = Content::new(b"Meet at 8");
    let write = Command::Write { file: "notes.txt".to_owned(), content, placement: Placement::EveryServer };
    let write = session.apply(write).unwrap();
    session.advance(session.now() + Span::from_millis(500));
    let outcome = session.view().operations.into_iter().find(|one| Some(one.id) == write).unwrap().outcome;
    assert!(matches!(outcome, OutcomeView::Ok { .. }), "{outcome:?}");
}
