//! The front page shows the engine's verdict, and offers only what makes it better.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Command, ServiceOption};
use replicarium_scenario::TimedCommand;
use replicarium_session::analysis::RemedySearch;
use replicarium_table::grid::request::ADD_SERVER;
use replicarium_table::grid::service::InstanceState;
use replicarium_table::origin::ADDED_SERVERS_LIMIT;
use replicarium_table::visitors::Summary;
use replicarium_table::website::{MANY, WEBSITE};

use super::judge::check_page;
use super::judge_services::calls_after;
use super::visitor::Visitor;
use super::website::without_guide;
use super::{S1, S2, S3};
use crate::free_play::step::Step;
use crate::player::message::{RunMessage, SearchMessage};

impl Visitor {
    fn wait_for_attack(&mut self) {
        self.wait();
        check_page(self).unwrap();
    }
}

pub(super) fn with_many_visitors(instances: u8) -> Visitor {
    let mut visitor = without_guide();
    for _ in 3..instances {
        visitor.give(ADD_SERVER);
    }
    visitor.give(visitor.service().with_instances(instances, None));
    visitor.press(visitor.service().with_option(ServiceOption::active_active()));
    visitor.press(visitor.service().with_traffic(MANY));
    visitor.rest();
    visitor
}

fn at_once(commands: impl IntoIterator<Item = Command>) -> Vec<TimedCommand> {
    commands.into_iter().map(|command| TimedCommand { at: Time::ZERO, command }).collect()
}

#[test]
fn one_overloaded_instance_keeps_its_mark_and_the_offer_ends_the_overload() {
    let mut visitor = without_guide();
    visitor.press(visitor.service().with_traffic(MANY));
    assert_eq!(visitor.caption(), "More visitors come than S2 can serve.");
    assert_eq!(visitor.marks(), ["S2: a kill stops the website"]);
    visitor.take("Share the load");
    assert!(calls_after(visitor.session(), WEBSITE, &[]).are_all_served());
    visitor.send(RunMessage::Undo);
    assert_eq!((visitor.service().wanted, visitor.service().shares_load), (1, false));
}

#[test]
fn every_attack_keeps_the_visitors_and_each_survival_gives_them_pages() {
    let mut visitor = with_many_visitors(2);
    visitor.send(SearchMessage::Begin);
    visitor.wait_for_attack();
    assert_eq!(visitor.caption(), "That would overload the website.");
    assert!(matches!(visitor.visitors().summary, Summary::SomeFail { .. }), "{:?}", visitor.visitors().summary);
    assert_eq!(visitor.service().servers(InstanceState::Active).len(), 1);
    let mut captions = Vec::new();
    while let Some(offer) = visitor.advice().offer.clone().filter(|offer| offer.step != Step::EndAttack) {
        if visitor.free_play().shown_attack().is_none() {
            break;
        }
        visitor.press_offer(&offer.label);
        visitor.wait_for_attack();
        let mut commands = visitor.free_play().shown_attack().into_iter().flat_map(|attack| &attack.commands);
        assert!(commands.all(|timed| timed.command.service().is_none()));
        captions.push(visitor.caption());
        assert!(captions.len() < 12, "{captions:#?}");
    }
    assert_eq!(captions[0], "The website now survives the same attack.", "{captions:#?}");
}

#[test]
fn the_fix_for_three_faults_has_enough_instances_and_is_found_in_short_steps() {
    let visitor = with_many_visitors(4);
    let attack = at_once([Command::Crash { server: S2 }, Command::Crash { server: S3 }, Command::Kill { server: S1 }]);
    assert!(!calls_after(visitor.session(), WEBSITE, &attack).are_all_served());

    let mut search = RemedySearch::for_running_service(visitor.session(), attack.clone(), WEBSITE, ADDED_SERVERS_LIMIT);
    let steps = std::iter::from_fn(|| search.go_on(|| false)).count();
    assert!(steps > 30, "each of {steps} steps simulates at most 100 ms");
    let remedy = search.remedy().unwrap();
    assert!(remedy.fix.clauses().contains(&"run 5 instances".to_owned()), "{}", remedy.advice);

    let mut fixed = visitor.session().clone();
    for command in remedy.fix.commands(visitor.session()).unwrap() {
        fixed.apply(command).unwrap();
    }
    fixed.advance(fixed.now() + Span::from_millis(2_000));
    assert!(calls_after(&fixed, WEBSITE, &attack).are_all_served());

    let mut limited = RemedySearch::for_running_service(visitor.session(), attack, WEBSITE, 4);
    while limited.go_on(|| true).is_some() {}
    assert!(limited.remedy().is_none());
}
