//! The table, the stage's caption and the hint agree with the engine in clusters that only the lab can build.

use std::sync::Arc;

use replicarium_engine::sim::{ClientId, Content, NodeId, ServerId, Span};
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_engine::world::{Command, Direction, Placement};
use replicarium_scenario::{Scenario, command_from_line};
use replicarium_session::Session;
use replicarium_table::Overview;
use replicarium_table::advice::Step;
use replicarium_table::grid::service::InstanceState;
use replicarium_table::verdicts::Verdicts;

use crate::hint::hint;
use crate::overview::Narrated as _;
use crate::run::Run;

fn website(settings: &str, service: &str) -> Session {
    let text = format!(
        "version = 2\ncluster.servers = 3\n{settings}\nfiles = [{{ name = 'a.txt', text = 'Hello' }}]\n\
         [[services]]\nname = 'website'\nreads = 'a.txt'\ncapacity = 100\n{service}"
    );
    let mut session = Session::new(&Arc::new(Scenario::parse("mine.toml", &text).unwrap()), 61);
    session.advance(session.now() + Span::from_millis(500));
    session
}

fn give(session: &mut Session, command: Command) {
    session.apply(command).unwrap();
    session.advance(session.now() + Span::from_millis(2_500));
}

/// The table's caption and the lab's hint say it, each in its own words, and the row has the verdict.
#[track_caller]
fn assert_shown(session: &Session, verdict: ServiceVerdict, [in_caption, in_hint]: [&str; 2]) {
    let overview = Overview::from_session(session);
    let view = session.view();
    assert_eq!(overview.caption.headline().text(), in_caption);
    let text = hint(session, &view, &Verdicts::new(session, &view)).text;
    assert!(text.contains(in_hint), "{text}");
    let in_story = Overview::for_story(&Run::new(session.clone()));
    for overview in [overview, in_story, Overview::for_exercise(session, &Verdicts::default())] {
        assert_eq!(overview.verdicts().unwrap().get("website").unwrap().row.verdict, verdict);
    }
}

fn follow_offer(session: &mut Session) {
    let commands = match Overview::from_session(session).table.advice.offer.unwrap().step {
        Step::Give(command) => vec![command],
        Step::GiveAll(commands) => commands,
        other => panic!("{other:?}"),
    };
    for command in commands {
        give(session, command);
    }
    assert_eq!(session.world().service_trouble("website"), None);
}

#[test]
fn a_website_whose_file_waits_for_an_operator_is_down() {
    let mut session = website("policy.failover = 'manual'", "instances = 2\nservers = ['S2', 'S3']\ntraffic = 30");
    give(&mut session, Command::Kill { server: ServerId(1) });
    assert_shown(
        &session,
        ServiceVerdict::Down,
        ["The website is down, because it can't read a.txt.", "The website is down, because it can't read its file."],
    );
    follow_offer(&mut session);
}

#[test]
fn a_website_is_down_for_visitors_who_are_cut_off() {
    for protocol in ["primary-replica", "raft"] {
        let settings = format!("protocol.name = '{protocol}'");
        let mut session = website(&settings, "instances = 2\nservers = ['S1', 'S2']\ntraffic = 30");
        let side = vec![ServerId(2).into(), NodeId::Client(ClientId(1))];
        give(&mut session, Command::Partition { side, direction: Direction::Both });
        assert_shown(&session, ServiceVerdict::Down, ["The website is down for its visitors, who can't reach S1."; 2]);
        assert_eq!(
            Overview::from_session(&session).table.grid.services[0].servers(InstanceState::Unreachable),
            [ServerId(1)]
        );
        follow_offer(&mut session);
    }
}

#[test]
fn an_overload_is_shown_and_its_offer_ends_it() {
    let mut session = website("", "instances = 1\ntraffic = 150");
    assert_shown(
        &session,
        ServiceVerdict::Overloaded,
        ["More visitors come than S1 can serve.", "The website is overloaded."],
    );
    follow_offer(&mut session);
}

#[test]
fn an_exercise_has_the_verdict_but_no_mark() {
    let session = website("", "instances = 1\nservers = ['S2']");
    assert_shown(&session, ServiceVerdict::AtRisk, ["The website runs on S2."; 2]);
    let is_marked = |overview: Overview| overview.table.monitor.unwrap().mark(ServerId(2)).is_some();
    assert!(is_marked(Overview::from_session(&session)));
    assert!(is_marked(Overview::for_story(&Run::new(session.clone()))));
    assert!(!is_marked(Overview::for_exercise(&session, &Verdicts::default())));
}

#[test]
fn a_standby_is_no_relief_while_nothing_would_promote_it() {
    for (failover, helps) in [("automatic", true), ("manual", false)] {
        let session = website(&format!("policy.failover = '{failover}'"), "instances = 1\nservers = ['S2']");
        let verdicts = Verdicts::new(&session, &session.view());
        let points = &verdicts.get("website").unwrap().row.single_points;
        let point = points.iter().find(|point| point.server == ServerId(2)).unwrap();
        let standby = Command::SetInstances { service: "website".to_owned(), instances: 2, server: None };
        assert_eq!(verdicts.is_relief(&session, "website", point, &standby), helps, "{failover}");
    }
}

#[test]
fn a_verdict_is_kept_only_across_a_write_of_the_same_size() {
    let write = |text| command_from_line(&format!("write a.txt {text}"), 0, ClientId(1)).unwrap();
    for (command, is_kept) in
        [(write("Hallo"), true), (write("Changed"), false), (Command::Crash { server: ServerId(3) }, false)]
    {
        let mut session = website("", "instances = 2\ntraffic = 30");
        let first = Verdicts::new(&session, &session.view());
        session.apply(command).unwrap();
        session.advance(session.now() + Span::from_millis(100));
        assert_eq!(first.updated(&session, &session.view()).tried_at() == first.tried_at(), is_kept);
    }
}

#[test]
fn a_file_whose_answers_overfill_the_link_stops_the_website_before_any_call_fails() {
    let mut session = website("", "instances = 1\ntraffic = 90");
    let content = Content::new(&vec![b'x'; 1_450_000]);
    session.apply(Command::Write { file: "a.txt".to_owned(), content, placement: Placement::EveryServer }).unwrap();
    session.advance(session.now() + Span::from_millis(100));
    let failed = |session: &Session| session.metrics().calls.refused + session.metrics().calls.unknown;
    assert_eq!(failed(&session), 0);
    assert!(Verdicts::new(&session, &session.view()).get("website").unwrap().is_down());
    session.advance(session.now() + Span::from_millis(30_000));
    assert!(failed(&session) > 0);
}
