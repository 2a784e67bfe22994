//! The website's guide: one result at a time, with its evidence.

use std::sync::Arc;

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::{Command, ServiceOption};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_table::evidence::{Evidence, Sample};
use replicarium_table::grid::column::Column;
use replicarium_table::grid::service::InstanceState;
use replicarium_table::opening::with_settings;
use replicarium_table::view::ControlScope;
use replicarium_table::visitors::{Answer, Page};
use replicarium_table::website::{self, MANY};

use super::judge::check_page;
use super::visitor::{FRAME_MS, Visitor};
use super::{S1, S2, S3};
use crate::free_play::FreePlay;
use crate::free_play::guide::{Guide, Topic, WebsiteStep};
use crate::player::dialog::Sheet;
use crate::player::message::{FreePlayMessage, Message, RunMessage};
use crate::player::mode::Mode;

impl Visitor {
    pub(super) fn evidence(&self) -> &Evidence {
        self.free_play().picture().table.evidence.as_ref().expect("the guide is shown")
    }

    pub(super) fn samples(&self) -> Vec<String> {
        self.evidence().samples.iter().map(Sample::sentence).collect()
    }

    pub(super) fn step(&self) -> Option<usize> {
        self.free_play().picture().shown_topic.number()
    }

    pub(super) fn await_offer(&mut self) -> String {
        self.wait_until(|visitor| visitor.advice().offer.is_some());
        check_page(self).unwrap();
        self.advice().offer.clone().unwrap().label
    }

    /// Accepts every offer until a step has begun.
    fn go_on_to(&mut self, step: WebsiteStep) {
        for _ in 0..20 {
            if self.topic() == Topic::Website(step) {
                return;
            }
            let label = self.await_offer();
            self.press_offer(&label);
        }
        panic!("it still says: {} {}", self.caption(), self.advice().text);
    }

    pub(super) fn at_website_step(step: WebsiteStep) -> Self {
        let mut visitor = Self::at_website();
        visitor.go_on_to(step);
        visitor
    }
}

#[test]
fn each_step_takes_at_most_three_presses_and_keeps_its_result_under_its_own_name() {
    let mut visitor = Visitor::at_website();
    assert_eq!(visitor.marks(), ["S2: a kill stops the website"]);
    let mut transcript = Vec::new();
    let mut presses = [0; 5];
    while let Some(step @ 1..=5) = visitor.step() {
        let label = visitor.await_offer();
        assert_eq!(visitor.step(), Some(step), "only a press begins a step");
        assert_eq!(visitor.free_play().picture().controls, ControlScope::Nothing);
        let has_result = !visitor.player.is_moving();
        assert!(!has_result || visitor.marks().is_empty(), "{:?}", visitor.marks());
        transcript.push(format!("{step}. {} [{label}]", visitor.caption()));
        if has_result {
            assert_eq!(visitor.reloaded().samples(), visitor.samples());
            transcript.extend(visitor.samples().iter().map(|sample| format!("   {sample}")));
        }
        visitor.press_offer(&label);
        presses[step - 1] += 1;
        assert!(presses[step - 1] <= 3, "{transcript:#?}");
    }
    let expected = "\
1. The website runs on S2. [Kill S2]
1. The website is down. [Next: Failover]
   1 instance, running: All 45 got a page, with waits up to 30 ms.
   1 instance, S2 killed: 18 of 18 got no page.
2. The website runs on S2. [Add a standby]
2. The website runs on S2, and S3 stands by. [Kill S2]
2. The standby on S3 took over. That is a failover. [Next: More visitors]
   1 instance, S2 killed: 18 of 18 got no page.
   1 active + 1 standby, S2 killed: All 36 got a page, with waits up to 440 ms.
3. Visitors queue at S3, while the standby does nothing. [Share the load]
   1 active + 1 standby, many visitors: 15 of 45 got no page, with waits up to 230 ms.
3. S2 and S3 share the visitors. That is redundancy for speed. [Next: Kill S3]
   1 active + 1 standby, many visitors: 15 of 45 got no page, with waits up to 230 ms.
   2 active instances, many visitors: All 45 got a page, with waits up to 30 ms.
4. More visitors come than S2 can serve. [Try 3 instances]
   2 active instances, S3 killed: 35 of 151 got no page, with waits up to 420 ms.
4. The website runs on S1, S2 and S3. [Kill S3]
4. S1 and S2 still serve every visitor. [Next: Consistency]
   2 active instances, S3 killed: 35 of 151 got no page, with waits up to 420 ms.
   3 active instances, S3 killed: All 180 got a page, with waits up to 260 ms.
5. Each instance reads the nearest copy. [Change notes.txt]
5. A later visitor got the old text. That breaks consistency. [Read from the primary]
   Reading the nearest copy: 3 of 45 got the old text, with waits up to 30 ms.
5. Nobody got the old text, but visitors wait longer. [Next: Your turn]
   Reading the nearest copy: 3 of 45 got the old text, with waits up to 30 ms.
   Reading from the primary: Nobody got the old text, with waits up to 130 ms.";
    assert_eq!(transcript.join("\n"), expected);
}

#[test]
fn the_website_is_called_down_when_the_first_visitor_gets_no_page_and_is_not_repaired() {
    let mut visitor = Visitor::at_website();
    visitor.take("Kill S2");
    visitor.wait_until(|visitor| {
        let has_failure = visitor.visitors().bars.iter().any(|bar| bar.answer == Answer::Failed);
        assert_eq!(visitor.caption() == "The website is down.", has_failure, "{}", visitor.caption());
        assert_eq!(visitor.visitors().page == Page::Failed, has_failure);
        !visitor.player.is_moving()
    });
    let paused = visitor.session().now();
    for mut visitor in [visitor.reloaded(), visitor] {
        visitor.frame(60_000.0);
        visitor.send(RunMessage::Seek(1.0));
        assert_eq!((visitor.session().now(), visitor.service().ready(), visitor.step()), (paused, 0, Some(1)));
    }
}

#[test]
fn the_first_change_shows_two_windows_at_any_pace() {
    let start = Visitor::at_website_step(WebsiteStep::Consistency);
    for (frames, frame_ms) in
        [(0, 16.7), (1, 16.7), (7, 16.7), (60, 16.7), (13, 50.0), (47, 33.0), (9, 400.0), (3, 5_000.0)]
    {
        let mut visitor = start.fork();
        for _ in 0..frames {
            visitor.frame(frame_ms);
        }
        visitor.press_offer("Change notes.txt");
        while visitor.player.is_moving() {
            visitor.frame(frame_ms);
        }
        check_page(&visitor).unwrap();
        let read = visitor.evidence().stale_read.clone().expect("the run pauses on two visitors");
        assert_eq!([read.first.content.bytes(), read.later.content.bytes()], [b"Meet at 8\n", b"Meet at 7\n"]);
        assert!(read.first.ended < read.later.started && read.later.ended == visitor.session().now());
        // The table shows why.
        for visit in [&read.first, &read.later] {
            assert_eq!(visitor.row("notes.txt").content_on(visit.server), Some(&visit.content), "{frames} frames");
        }

        visitor.accept("Read from the primary");
        check_page(&visitor).unwrap();
        let [nearest, primary] = &visitor.evidence().samples[..] else { panic!("{:?}", visitor.samples()) };
        assert!(nearest.count(Answer::Old) > 0 && primary.count(Answer::Served) == primary.bars.len());
        assert!(primary.longest_wait() >= nearest.longest_wait().map(|wait| wait + Span::from_millis(90)));
    }
}

#[test]
fn the_puzzle_gives_hints_only_on_request_and_is_solved_and_tested_in_three_presses() {
    let mut visitor = Visitor::at_website_step(WebsiteStep::SinglePoints);
    assert_eq!(visitor.caption(), "Goal: with 3 servers, survive the kill of any one.");
    assert!(visitor.marks().is_empty() && visitor.advice().meant.is_none());
    visitor.accept("Kill each server");
    check_page(&visitor).unwrap();
    assert_eq!(visitor.caption(), "Without S1, the website would be down.");
    visitor.press_offer("Try again");
    assert!(visitor.grid().columns.iter().all(Column::is_running));

    let mut hinted = visitor.fork();
    hinted.send(FreePlayMessage::Hint);
    assert_eq!((hinted.marks().len(), &hinted.advice().meant), (3, &None));
    hinted.send(FreePlayMessage::Hint);
    assert_eq!(hinted.advice().meant, Some(hinted.row("notes.txt").copy_to(S2)));

    visitor.press(visitor.row("notes.txt").more().unwrap());
    let mut half = visitor.fork();
    half.accept("Kill each server");
    assert_eq!(half.caption(), "Without S2, the website would be overloaded.");

    visitor.press(visitor.service().more().unwrap());
    let commands = visitor.session().commands().to_vec();
    visitor.press_offer("Kill each server");
    let captions = visitor.wait_until(|visitor| {
        check_page(visitor).unwrap();
        visitor.topic() == Topic::Website(WebsiteStep::Finished)
    });
    let mut expected = [S1, S2, S3].map(|server| format!("Killing {server}, while the visitors keep coming.")).to_vec();
    expected.push("Solved: the website survives the kill of any one server.".to_owned());
    assert_eq!(captions, expected);
    assert_eq!((visitor.step(), visitor.session().commands()), (Some(6), &commands[..]));
    assert!(visitor.advice().text.contains("router"));
    let samples = &visitor.evidence().samples;
    assert!(samples.len() == 3 && samples.iter().all(|one| one.count(Answer::Failed) == 0), "{:?}", visitor.samples());
    visitor.press_offer("Finish the guide");
    assert!(matches!(visitor.sheet(), Some(Sheet::WebsiteRecap(_))));
}

#[test]
fn the_puzzle_stays_without_visitors() {
    let mut visitor = Visitor::at_website_step(WebsiteStep::SinglePoints);
    visitor.press(visitor.service().with_traffic(0));
    visitor.press(visitor.row("notes.txt").more().unwrap());
    visitor.wait();
    visitor.take("Send many visitors");
    assert_eq!((visitor.await_offer().as_str(), visitor.step()), ("Kill each server", Some(6)));
}

#[test]
fn after_a_rescue_the_guide_is_still_about_the_website() {
    let mut visitor = Visitor::at_website_step(WebsiteStep::Failover);
    for server in [S1, S2, S3] {
        visitor.give(Command::Kill { server });
    }
    visitor.take("Undo, and save it");
    for server in [S1, S2] {
        visitor.give(Command::Restart { server });
    }
    visitor.rest();
    assert_eq!(visitor.await_offer(), "Add a standby");
}

#[test]
fn the_guide_sets_a_step_up_without_touching_the_visitors_files() {
    let mut visitor = Visitor::at_website();
    visitor.write("notes.txt");
    visitor.rest();
    assert_eq!(visitor.await_offer(), "Set up this step");
    assert_eq!(visitor.free_play().picture().controls, ControlScope::All);
    visitor.go_on_to(WebsiteStep::SinglePoints);
    assert!(visitor.row("notes.txt").contents().map(Content::bytes).eq([b"Mine"; 3]));
}

#[test]
fn a_run_from_the_middle_of_the_first_releases_guide_opens_as_it_was_and_can_go_on() {
    let [first_release, _] = website::released_settings();
    let scenario = Arc::new(with_settings(&Scenario::free_play(), &first_release).unwrap());
    let mut session = Session::new(&scenario, scenario.seed);
    let service = Visitor::at_website().service().clone();
    let shared = service.with_option(ServiceOption::active_active());
    for command in [service.start_on(S3), Command::Kill { server: S2 }, service.with_traffic(MANY), shared] {
        session.apply(command).unwrap();
        session.advance(session.now() + Span::from_millis(2_000));
    }
    let commands = session.commands().to_vec();
    let mut visitor = Visitor::at_website();
    let guide = Guide::at(Topic::Website(WebsiteStep::SpareCapacity), commands.len());
    visitor.player.mode = Mode::FreePlay(Box::new(FreePlay::new(session, guide)));
    visitor.send(Message::Refresh);
    visitor.send(RunMessage::Captioned(visitor.session().now()));

    let mut visitor = visitor.reloaded();
    assert_eq!((visitor.step(), visitor.session().commands()), (Some(4), &commands[..]));
    assert_eq!(visitor.service().read_from, ReadTarget::Primary);
    assert_eq!(visitor.service().servers(InstanceState::Active), [S1, S3]);
    assert_eq!(visitor.free_play().picture().controls, ControlScope::All);
    visitor.frame(FRAME_MS);
    visitor.go_on_to(WebsiteStep::SinglePoints);
}
