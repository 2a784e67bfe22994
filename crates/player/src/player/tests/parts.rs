//! The balancer, the coordinator, tiers and the marks of zones, judged by what the visitors get.

use replicarium_engine::sim::{NodeId, Time};
use replicarium_engine::world::{Command, Direction, ServiceOption};
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::Session;
use replicarium_table::advice::Situation;
use replicarium_table::grid::part::{HostState, Part, PartRow};
use replicarium_table::grid::service::InstanceState;
use replicarium_table::grid::{CLIENT, Grid, lane};
use replicarium_table::redesign::Redesign;
use replicarium_table::website::WEBSITE;

use super::judge::check_page;
use super::judge_services::calls_after;
use super::visitor::Visitor;
use super::website::without_guide;
use super::{S1, S2, S3, S4};
use crate::player::message::Message;

impl Visitor {
    fn balancer(&self) -> &PartRow {
        self.grid().balancer(WEBSITE).expect("the balancer has a row")
    }

    fn coordinator(&self) -> &PartRow {
        self.grid().coordinator_row().expect("the coordinator has a row")
    }

    fn serves_all(&self) -> bool {
        calls_after(self.session(), WEBSITE, &[]).are_all_served()
    }
}

#[test]
fn the_advice_adds_each_part_that_was_assumed_not_to_fail_and_makes_it_redundant() {
    let mut visitor = without_guide();
    assert_eq!(visitor.grid().part_rows().count(), 0);
    for label in ["Add a standby", "Add a balancer", "Add a standby balancer", "Add the coordinator"] {
        visitor.take(label);
        visitor.rest();
    }
    assert_eq!(visitor.grid().part_rows().count(), 2);
    assert!(visitor.serves_all());
}

#[test]
fn calls_pass_through_the_balancer_and_its_standby_takes_over() {
    let mut visitor = without_guide();
    visitor.press(visitor.grid().new_balancer().unwrap());
    visitor.rest();
    assert_eq!(visitor.balancer().servers(HostState::Active), [S3]);
    let wires = [lane(CLIENT, S3.into()), lane(NodeId::from(S2), S3.into())];
    assert_eq!(visitor.grid().lanes_of_services(), wires.into());

    let mut alone = visitor.fork();
    alone.press(Command::Kill { server: S3 });
    alone.rest();
    check_page(&alone).unwrap();
    assert!(alone.caption().contains("No load balancer is running.") && !alone.serves_all(), "{}", alone.caption());

    visitor.try_send(Message::Request(visitor.balancer().more(visitor.grid()))).unwrap();
    visitor.rest();
    visitor.press(Command::Kill { server: S3 });
    assert!(visitor.caption().contains("Visitors wait"), "{}", visitor.caption());
    visitor.rest();
    check_page(&visitor).unwrap();
    assert_eq!(visitor.balancer().servers(HostState::Active), [S1]);
    assert!(visitor.serves_all());
}

#[test]
fn more_nodes_of_the_coordinator_meet_the_same_kill() {
    let mut visitor = without_guide();
    visitor.press(visitor.grid().new_coordinator().unwrap());
    visitor.rest();
    visitor.press(Command::Kill { server: S1 });
    for (nodes, has_failed_over) in [(1, false), (2, false), (3, true)] {
        if nodes > 1 {
            visitor.try_send(Message::Request(visitor.coordinator().more(visitor.grid()))).unwrap();
            assert!(visitor.grid().columns[0].is_running() && visitor.coordinator().hosts.len() == nodes);
        }
        visitor.rest();
        check_page(&visitor).unwrap();
        assert_eq!(visitor.coordinator().part, Part::Coordinator { nodes, connected: nodes - 1 });
        assert_eq!(visitor.row("notes.txt").primary.is_some(), has_failed_over, "with {nodes} nodes");
    }
}

#[test]
fn a_zone_is_marked_exactly_while_its_outage_fails_calls() {
    let mut visitor = without_guide();
    visitor.redesign(Redesign::TwoZones).unwrap();
    visitor.press(visitor.service().start_on(S3));
    let mut marked = Vec::new();
    for balancers in [vec![S1, S2], vec![S1, S3]] {
        visitor.give(visitor.service().with_option(ServiceOption::Balancer(balancers)));
        visitor.rest();
        let table = &visitor.free_play().picture().table;
        for zone in &table.grid.zones {
            let outage = TimedCommand { at: Time::ZERO, command: zone.switch().command };
            let has_mark = table.monitor.as_ref().unwrap().zone_mark(zone.id).is_some();
            assert_eq!(has_mark, !calls_after(visitor.session(), WEBSITE, &[outage]).are_all_served());
            marked.push(has_mark);
        }
    }
    assert_eq!(marked, [true, false, false, false]);
}

#[test]
fn a_row_offers_only_the_servers_of_its_tier() {
    let text = "version = 2\ncluster = { servers = 4, tiers = { db = ['S1', 'S2'], app = ['S3', 'S4'] }, file_tier = 'db' }\n\
                files = [{ name = 'a', text = 'a', copies = 'one server S1', adjustable = true }]\n\
                services = [{ name = 'web', tier = 'app', instances = 1, servers = ['S3'] }]";
    let mut session = Session::new(&Scenario::parse("tiers.toml", text).unwrap().into(), 1);
    let grid = Grid::now(&session);
    assert!(grid.row("a").unwrap().free_servers().eq([S2]));
    assert_eq!(grid.services[0].servers(InstanceState::Free), [S4]);
    assert_eq!(grid.new_servers_in_tiers().len(), 2);

    session.apply(Command::Kill { server: S2 }).unwrap();
    let view = session.view();
    let grid = Grid::new(&session, &view);
    let advice = Situation::new(&session, &view, &grid, true).second_copy(grid.row("a").unwrap());
    assert_eq!(advice.meant, Some(Command::AddServerToTier { tier: "db".to_owned(), zone: None }));
}

#[test]
fn the_loss_of_the_coordinator_is_told_and_the_advice_restores_it() {
    let mut visitor = without_guide();
    visitor.press(visitor.grid().new_coordinator().unwrap());
    visitor.rest();
    visitor.press(Command::Kill { server: S1 });
    for label in ["Restart S1", "Restore the coordinator"] {
        let caption = visitor.take(label);
        assert!(caption.contains("The coordinator is down."), "{caption}");
    }
    visitor.rest();
    assert!(!visitor.coordinator().lacks_majority() && visitor.row("notes.txt").primary.is_some());
}

#[test]
fn a_primary_that_is_cut_off_together_with_the_coordinator_gets_its_links_back() {
    let mut visitor = without_guide();
    visitor.give(Command::PlaceCoordinator { servers: vec![S1] });
    visitor.rest();
    visitor.give(Command::Partition { side: vec![S1.into()], direction: Direction::Both });
    visitor.rest();
    assert!(visitor.advice().is_remedy, "{}", visitor.caption());
    visitor.take("Restore the links");
    visitor.rest();
    assert!(visitor.serves_all());
}

#[test]
fn after_a_power_cut_the_advice_spreads_every_part_until_no_zone_is_marked() {
    let mut visitor = without_guide();
    visitor.redesign(Redesign::TwoZones).unwrap();
    visitor.give(visitor.service().with_option(ServiceOption::Balancer(vec![S1, S2])));
    visitor.press(visitor.grid().new_coordinator().unwrap());
    let mut labels = Vec::new();
    for _ in 0..16 {
        visitor.rest();
        check_page(&visitor).unwrap();
        let Some(offer) = visitor.advice().offer.clone() else { break };
        visitor.press_offer(&offer.label);
        labels.push(offer.label);
    }
    assert!(labels.iter().any(|label| label == "Cut the power") && visitor.advice().offer.is_none(), "{labels:?}");
    for zone in &visitor.grid().zones {
        let outage = TimedCommand { at: Time::ZERO, command: zone.switch().command };
        assert!(calls_after(visitor.session(), WEBSITE, &[outage]).are_all_served(), "{}: {labels:?}", zone.id);
    }
}
