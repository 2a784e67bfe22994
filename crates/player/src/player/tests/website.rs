//! The website: its guide, its visitors, its marks, and a stream that never ends.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::{Command, ServiceOption};
use replicarium_table::claim::{RequestFact, TableClaim};
use replicarium_table::grid::request::Request;
use replicarium_table::grid::row::Status;
use replicarium_table::grid::service::{InstanceState, Service};
use replicarium_table::visitors::{Answer, Page, Summary, Visitors};
use replicarium_table::website::MANY;

use super::judge::check_page;
use super::judge_services::check_marks;
use super::visitor::{FRAME_MS, Visitor};
use super::{S1, S2, S3};
use crate::action::Action;
use crate::free_play::guide::{Topic, WebsiteStep};
use crate::player::message::{FreePlayMessage, Message, RunMessage, SearchMessage};

impl Visitor {
    pub(super) fn service(&self) -> &Service {
        &self.grid().services[0]
    }

    pub(super) fn visitors(&self) -> &Visitors {
        &self.free_play().picture().table.monitor.as_ref().expect("a service is shown").visitors
    }

    pub(super) fn marks(&self) -> Vec<String> {
        let monitor = self.free_play().picture().table.monitor.as_ref().expect("a service is shown");
        let mark = |server| Some(format!("{server}: {}", monitor.mark(server)?.consequence()));
        self.grid().columns.iter().filter_map(|column| mark(column.id)).collect()
    }

    /// Waits for an offer, checks the page, and accepts it. Returns the caption beside it.
    #[track_caller]
    pub(super) fn take(&mut self, label: &str) -> String {
        self.wait_until(|visitor| visitor.advice().offer.as_ref().is_some_and(|offer| offer.label == label));
        check_page(self).unwrap();
        check_marks(self.session(), &self.free_play().picture().table).unwrap();
        let caption = self.caption();
        self.press_offer(label);
        caption
    }

    pub(super) fn rest(&mut self) {
        self.wait_until(|visitor| visitor.free_play().is_over());
    }

    pub(super) fn press(&mut self, command: Command) {
        self.try_send(Message::Request(Request::Give(command))).unwrap();
    }
}

pub(super) fn without_guide() -> Visitor {
    let mut visitor = Visitor::at_website();
    visitor.send(FreePlayMessage::SkipGuide);
    visitor
}

#[test]
fn an_outage_shows_its_whole_length_even_if_a_write_succeeds_meanwhile() {
    let mut visitor = without_guide();
    visitor.give(Command::Crash { server: S2 });
    let crashed = visitor.session().now();
    visitor.wait_until(|visitor| visitor.session().now() > crashed + Span::from_millis(1_000));
    visitor.write("mine.txt");
    visitor.wait_until(|visitor| visitor.session().now() > crashed + Span::from_millis(3_000));
    let Summary::IsDown(length) = visitor.visitors().summary else { panic!("{:?}", visitor.visitors().summary) };
    assert!((2_900..3_100).contains(&(length.as_micros() / 1_000)), "{length:?}");
    assert_eq!(visitor.visitors().page, Page::Failed);
}

#[test]
fn a_failover_never_shows_the_waits_from_before_it() {
    let mut visitor = without_guide();
    visitor.give(visitor.service().with_instances(2, None));
    visitor.rest();
    visitor.give(Command::Kill { server: S2 });
    assert_eq!((visitor.visitors().summary, &visitor.visitors().page), (Summary::Stalled, &Page::Loading));
    visitor.wait_until(|visitor| {
        let has_taken_over = visitor.service().servers(InstanceState::Active).len() == 1;
        assert!(has_taken_over || visitor.visitors().are_waiting(), "{:?}", visitor.visitors().summary);
        has_taken_over
    });
}

#[test]
fn the_kill_of_the_primary_does_not_make_the_website_faster() {
    let mut visitor = without_guide();
    let before = visitor.visitors().summary;
    visitor.give(Command::Kill { server: S1 });
    visitor.rest();
    assert_eq!(visitor.row("notes.txt").primary, Some(S2));
    assert!(matches!(before, Summary::Wait { .. }) && visitor.visitors().summary == before, "{before:?}");
}

#[test]
fn a_services_failover_is_not_told_as_that_of_a_file_and_a_replacement_is_no_standby() {
    for instances in [1, 2] {
        let mut visitor = without_guide();
        visitor.give(visitor.service().with_instances(instances, None));
        visitor.rest();
        visitor.give(Command::Kill { server: S2 });
        let captions = visitor.wait_until(|visitor| visitor.free_play().is_over()).join(" ");
        assert!(!captions.contains("primary"), "{captions}");
        assert_eq!(captions.contains("silence"), instances == 2, "{captions}");
    }
}

#[test]
fn reads_from_the_primary_never_show_an_old_text() {
    let mut visitor = without_guide();
    visitor.press(visitor.service().with_instances(2, None));
    visitor.press(visitor.service().with_option(ServiceOption::ReadFrom(ReadTarget::Primary)));
    visitor.press(visitor.service().with_option(ServiceOption::active_active()));
    visitor.press(visitor.service().with_traffic(MANY));
    visitor.rest();
    visitor.write("notes.txt");
    visitor.wait_until(|visitor| {
        assert_eq!(visitor.visitors().old_texts(), 0);
        visitor.free_play().is_over()
    });
    assert_eq!(visitor.visitors().page, Page::Served { content: Some(Content::new(b"Mine")), is_old: false });
}

#[test]
fn without_acks_a_write_is_quicker() {
    let took = |visitor: &Visitor| {
        visitor.free_play().picture().claims.iter().find_map(|claim| match claim {
            TableClaim::Request(.., RequestFact::Took(span)) => Some(*span),
            _ => None,
        })
    };
    let mut times = Vec::new();
    for waits in [true, false] {
        let mut visitor = without_guide();
        if !waits {
            visitor.press(visitor.grid().write_rules.clone().unwrap().toggle);
        }
        visitor.write("notes.txt");
        visitor.wait_until(|visitor| took(visitor).is_some());
        times.extend(took(&visitor));
    }
    assert!(times[1] + times[1] < times[0], "{times:?}");
}

#[test]
fn without_acks_the_advice_pauses_where_a_kill_loses_a_write() {
    for mut visitor in [without_guide(), Visitor::after_opening()] {
        visitor.press(visitor.grid().write_rules.clone().unwrap().toggle);
        visitor.take("Write twice");
        visitor.wait();
        assert_eq!(visitor.advice().meant, Some(Command::Kill { server: S1 }));
        visitor.take("Kill S1");
        visitor.rest();
        assert_eq!(visitor.row("notes.txt").status, Status::WriteLost);
    }
}

#[test]
fn a_rule_that_a_fix_has_set_can_be_dropped() {
    let mut visitor = Visitor::after_opening();
    visitor.send(SearchMessage::Begin);
    visitor.wait();
    visitor.accept("Fix it and try again");
    let rule = visitor.grid().write_rules.clone().unwrap().changed.remove(0);
    assert_eq!(rule.label, "Writes need 2 copies");
    visitor.press(rule.reset);
    for _ in 0..2 {
        visitor.press(visitor.row("draft.txt").fewer().unwrap());
    }
    assert_eq!(visitor.grid().write_rules.as_ref().unwrap().changed, []);
}

#[test]
fn an_attack_stops_the_website_and_its_fix_names_its_cost() {
    let mut visitor = without_guide();
    visitor.send(SearchMessage::Begin);
    visitor.wait_until(|visitor| visitor.service().servers(InstanceState::Gone) == [S2]);
    assert_eq!(visitor.session().commands(), []);
    visitor.wait();
    assert_eq!(visitor.caption(), "The website would be down.");
    assert_eq!(visitor.advice().text, "A tested fix: run 2 instances. It costs 1 more instance.");
    visitor.accept("Fix it and try again");
    assert_eq!(visitor.caption(), "The website now survives the same attack.");
}

#[test]
fn an_attack_ends_on_its_own_run_whether_it_is_played_or_skipped() {
    for is_skipped in [false, true] {
        let mut visitor = without_guide();
        visitor.send(SearchMessage::Begin);
        if is_skipped {
            visitor.send(RunMessage::Seek(1.0));
        }
        visitor.wait();
        let table = &visitor.free_play().picture().table;
        assert!(table.trials.current.as_ref().is_some_and(|trial| trial.stoppage.is_some()));
        assert!(table.dots().is_empty() && visitor.marks().is_empty());
        assert_eq!((visitor.service().ready(), visitor.service().servers(InstanceState::Gone)), (0, vec![S2]));
        let Visitors { page, bars, summary, .. } = visitor.visitors();
        assert!(*page == Page::Failed && matches!(summary, Summary::IsDown(_)), "{page:?}, {summary:?}");
        assert!(bars.iter().any(|bar| bar.answer == Answer::Failed));

        visitor.accept("Fix it and try again");
        assert_eq!((visitor.service().ready(), visitor.service().servers(InstanceState::Gone)), (1, vec![S2]));
        assert!(matches!(visitor.visitors().page, Page::Served { .. }));
        visitor.send(FreePlayMessage::EndAttack);
        assert_eq!(visitor.service().ready(), 2);
    }
}

#[test]
fn an_attack_that_loses_a_write_also_shows_the_outage() {
    let mut visitor = without_guide();
    visitor.press(visitor.service().with_instances(2, None));
    visitor.send(SearchMessage::Begin);
    visitor.wait();
    let attack = visitor.free_play().shown_attack().expect("an attack is found");
    assert!(!attack.losses.is_empty() && attack.stoppage().is_some(), "{}", visitor.caption());
    assert_eq!(visitor.service().ready(), 0);
    let Visitors { page, summary, .. } = visitor.visitors();
    assert!(*page == Page::Failed && matches!(summary, Summary::IsDown(_)), "{page:?}, {summary:?}");
}

#[test]
fn the_front_page_can_get_a_website_which_a_reload_and_start_over_keep_apart() {
    let mut visitor = Visitor::after_opening();
    visitor.press(visitor.grid().new_website().unwrap());
    visitor.take("Send visitors");
    visitor.rest();
    assert_eq!(visitor.reloaded().service(), visitor.service());
    visitor.send(RunMessage::Replay);
    assert_eq!(visitor.grid().services, []);

    let mut visitor = Visitor::at_website();
    visitor.take("Kill S2");
    visitor.take("Next: Failover");
    visitor = visitor.reloaded();
    assert_eq!(visitor.topic(), Topic::Website(WebsiteStep::Failover));
    visitor.send(RunMessage::Replay);
    assert_eq!((visitor.topic(), visitor.service().ready()), (Topic::WEBSITE_STEPS[0], 1));
}

#[test]
fn the_stream_pauses_after_two_idle_minutes_and_announces_no_call() {
    let mut visitor = Visitor::at_website();
    let announced = visitor.free_play().announcer().count();
    let frames = (0..10_000).take_while(|_| visitor.frame(FRAME_MS) || visitor.player.is_moving()).count();
    assert_eq!(frames, 2_400);
    assert!(visitor.player.notice().unwrap().contains("paused"));
    assert_eq!(visitor.free_play().announcer().count(), announced);
    visitor.send(RunMessage::Play(true));
    assert!(visitor.player.is_moving() && visitor.player.notice().is_none());
}

#[test]
fn a_long_run_continues_with_the_same_design_and_files_and_can_be_undone() {
    let mut visitor = without_guide();
    visitor.send(RunMessage::Act(Action::WriteFile("mine.txt".to_owned(), Content::new(b"Mine"))));
    visitor.rest();
    visitor.press(visitor.service().start_on(S3));
    visitor.press(visitor.service().with_traffic(MANY));
    visitor.rest();
    let before = visitor.grid().clone();
    while visitor.player.notice().is_none_or(|notice| !notice.contains("Your design and files are the same")) {
        assert!(visitor.session().events().len() < 100_000);
        visitor.send(RunMessage::Play(true));
        visitor.frame(5_000.0);
    }
    assert!(visitor.session().events().len() < 20_000);
    assert_eq!((&visitor.grid().services, &visitor.row("mine.txt").cells), (&before.services, &before.rows[1].cells));
    visitor = visitor.reloaded();
    for _ in 0..2 {
        visitor.send(RunMessage::Undo);
    }
    assert_eq!((visitor.service().wanted, visitor.row("mine.txt").holders.len()), (1, 3));
}

#[test]
fn an_overload_is_counted_fairly_and_comes_before_any_attack() {
    let mut visitor = without_guide();
    visitor.press(visitor.service().with_traffic(MANY));
    visitor
        .wait_until(|visitor| visitor.session().now() > visitor.session().commands()[0].at + Span::from_millis(4_000));
    // One instance serves 100 of 150 calls per second.
    let Summary::SomeFail { failed, of } = visitor.visitors().summary else {
        panic!("{:?}", visitor.visitors().summary)
    };
    assert!((of / 5..=of / 2).contains(&failed), "{failed} of {of}");
    visitor.send(SearchMessage::Begin);
    visitor.wait_until(|visitor| visitor.caption().starts_with("The website is overloaded already."));
    visitor.take("Share the load");
    assert!(!visitor.free_play().shows_attack() && visitor.service().shares_load);
}
