//! Zones and names on the table, and the changes of design that repeat the run.

use replicarium_engine::sim::{ServerId, Span, ZoneId};
use replicarium_engine::world::Command;
use replicarium_table::grid::column::ServerState;
use replicarium_table::grid::request::Request;
use replicarium_table::grid::row::{CellState, Flaw};
use replicarium_table::redesign::Redesign;

use super::judge::check_page;
use super::visitor::Visitor;
use super::{S1, S2, S3, S4};
use crate::player::message::{Message, RunMessage};

const A: ZoneId = ZoneId(0);
const B: ZoneId = ZoneId(1);

impl Visitor {
    pub(super) fn redesign(&mut self, redesign: Redesign) -> Result<(), String> {
        self.try_send(Message::Request(Request::Redesign(redesign)))
    }

    fn floors(&self) -> Vec<(String, Vec<ServerId>)> {
        let grid = self.grid();
        grid.zones.iter().map(|zone| (grid.names.label(zone.id), zone.servers.clone())).collect()
    }
}

fn in_two_zones() -> Visitor {
    let mut visitor = Visitor::after_opening();
    assert!(visitor.floors().is_empty() && visitor.grid().new_zone().is_none());
    visitor.redesign(Redesign::TwoZones).unwrap();
    visitor
}

#[test]
fn a_new_server_stands_on_the_floor_of_its_zone() {
    let mut visitor = in_two_zones();
    visitor.press(visitor.grid().zones[0].new_server());
    assert!(visitor.caption().contains("S4"), "{}", visitor.caption());
    visitor.press(visitor.grid().new_zone().unwrap());
    visitor.wait();
    check_page(&visitor).unwrap();
    let s5 = ServerId(5);
    let floors = [("Zone A", vec![S1, S2, S4]), ("Zone B", vec![S3]), ("Zone C", vec![s5])];
    assert_eq!(visitor.floors(), floors.map(|(name, servers)| (name.to_owned(), servers)));
    let order = [S1, S2, S4, S3, s5];
    assert!(visitor.grid().columns.iter().map(|column| column.id).eq(order));
    assert!(visitor.row("notes.txt").cells.iter().map(|cell| cell.server).eq(order));
}

#[test]
fn a_zone_without_power_keeps_its_copies_and_comes_back_as_a_whole() {
    let mut visitor = in_two_zones();
    visitor.redesign(Redesign::NameZone(A, "Virginia".to_owned())).unwrap();
    visitor.press(visitor.grid().zones[0].switch().command);
    visitor.wait();
    check_page(&visitor).unwrap();
    assert!(visitor.caption().contains("Virginia has no power."), "{}", visitor.caption());
    let grid = visitor.grid();
    assert_eq!(
        grid.columns.iter().map(|column| grid.role(column) == "no power").collect::<Vec<_>>(),
        [true, true, false]
    );
    let draft = &visitor.row("draft.txt").cells[0].state;
    assert!(
        matches!(draft, CellState::Copy { content, flaw: Some(Flaw::Unreachable) } if content.bytes() == b"Dear Ann,\n")
    );
    visitor.accept("Restore the power");
    assert!(
        visitor.grid().zones[0].has_power
            && visitor.grid().columns.iter().all(|column| column.state == ServerState::Running)
    );
}

#[test]
fn the_zone_that_was_cut_off_is_shown_so_even_if_it_is_the_larger_one() {
    let mut visitor = in_two_zones();
    visitor.press(visitor.grid().zones[0].new_server());
    visitor.wait();
    visitor.press(visitor.grid().zones[0].cut_off());
    visitor.wait();
    let grid = visitor.grid();
    let cut_off = grid.columns.iter().filter(|column| column.state == ServerState::CutOff);
    assert!(cut_off.map(|column| column.id).eq([S1, S2, S4]));
    assert_eq!(grid.zones.iter().map(|zone| zone.cut_off() == Command::HealAll).collect::<Vec<_>>(), [true, false]);
}

#[test]
fn names_change_nothing_else_and_survive_a_reload() {
    let mut visitor = in_two_zones();
    visitor.write("mine.txt");
    visitor.wait();
    visitor.press(Command::Kill { server: S2 });
    visitor.wait();
    let now = visitor.session().now();
    let rows = visitor.grid().rows.clone();
    visitor.redesign(Redesign::NameServer(S3, "db \"west\"".to_owned())).unwrap();
    visitor.redesign(Redesign::NameServer(S1, "db-east".to_owned())).unwrap();
    visitor.redesign(Redesign::NameZone(B, "Oregon".to_owned())).unwrap();
    visitor.redesign(Redesign::NameZone(A, "East Coast".to_owned())).unwrap();
    visitor.redesign(Redesign::NameZone(B, "Zone B".to_owned())).unwrap();
    assert_eq!((visitor.session().now(), &visitor.grid().rows), (now, &rows));
    let refusal = visitor.redesign(Redesign::NameServer(S2, "DB-East".to_owned())).unwrap_err();
    assert!(refusal.contains("is already the name of"), "{refusal}");

    let mut visitor = visitor.reloaded();
    assert_eq!([S1, S2, S3].map(|server| visitor.grid().names.label(server)), ["db-east", "S2", "db \"west\""]);
    assert_eq!([A, B].map(|zone| visitor.grid().names.label(zone)), ["East Coast", "Zone B"]);
    visitor.send(RunMessage::Undo);
    assert_eq!(visitor.grid().names.label(B), "Oregon");
}

#[test]
fn a_screen_reader_hears_a_servers_name() {
    let mut visitor = in_two_zones();
    visitor.redesign(Redesign::NameServer(S2, "db-west".to_owned())).unwrap();
    visitor.press(Command::Kill { server: S2 });
    let heard = visitor.free_play().announcer().text();
    assert!(heard.contains("db-west") && !heard.contains("S2"), "{heard}");
}

#[test]
fn another_design_resumes_just_before_the_last_fault() {
    let mut visitor = Visitor::after_opening();
    visitor.write("mine.txt");
    visitor.wait();
    visitor.press(Command::Kill { server: S3 });
    let killed_at = visitor.session().now().since(visitor.session().start());
    visitor.wait();
    visitor.redesign(Redesign::TwoZones).unwrap();
    let clock = visitor.session().now().since(visitor.session().start());
    assert_eq!(clock + Span::from_millis(50), killed_at);
    assert!(visitor.row("mine.txt").exists() && visitor.grid().columns[2].is_running());
    visitor.wait();
    assert_eq!((visitor.grid().columns[2].state, visitor.floors().len()), (ServerState::Killed, 2));
    visitor.send(RunMessage::Undo);
    assert_eq!((visitor.grid().columns[2].state, visitor.floors().len()), (ServerState::Killed, 0));
}
