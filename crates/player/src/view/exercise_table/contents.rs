//! What an exercise's table shows: only the ideas that have been taught, and the facts that the table has no place for.

use replicarium_engine::sim::NodeId;
use replicarium_stage::scene::{Link, Scene};
use replicarium_table::grid::column::ServerRole;
use replicarium_table::monitor::Monitor;
use replicarium_table::payload::Payload;
use replicarium_table::{Overview, Table};

use super::details;
use crate::overview::Narrated as _;
use crate::run::Run;

#[derive(PartialEq, Eq)]
pub(crate) struct Contents {
    pub(crate) overview: Overview,
    /// What is wrong with links and disks.
    pub(super) faults: Vec<String>,
}

impl Contents {
    pub(crate) fn from_run(run: &Run) -> Self {
        let mut overview = Overview::for_story(run);
        let table = &mut overview.table;
        table.advice.meant = None;
        // A mark could give the answer away.
        table.monitor = table.monitor.take().map(Monitor::without_marks);
        table.grid.shows_deleted = true;
        details::add(&mut table.grid, run);
        if run.hidden().roles {
            hide_roles(table);
        }
        if run.hidden().acks {
            hide_acks(table);
        }
        Self { overview, faults: faults(run.scene()) }
    }
}

fn hide_roles(table: &mut Table) {
    table.grid.failovers.clear();
    table.transfers.retain(|transfer| !transfer.is_badge());
    for column in &mut table.grid.columns {
        column.role = Some(ServerRole { title: "running", is_leader: false });
    }
}

fn hide_acks(table: &mut Table) {
    table.transfers.retain(|transfer| transfer.payload != Payload::Ack);
    table.acks.clear();
}

fn faults(scene: &Scene) -> Vec<String> {
    let of_link = |link: &Link| {
        let state = if link.is_cut() { "cut" } else { link.fault };
        let (NodeId::Server(from), NodeId::Server(to)) = (link.from, link.to) else { return None };
        (!state.is_empty()).then(|| scene.names.apply(format!("Link {from}–{to}: {state}")))
    };
    let of_servers = scene.cards.iter().filter_map(|card| Some(format!("{}: {}", card.name, card.notes.first()?)));
    scene.links.iter().filter_map(of_link).chain(of_servers).collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replicarium_engine::sim::{ServerId, Span};
    use replicarium_scenario::Scenario;
    use replicarium_session::Session;

    use super::*;

    #[test]
    fn an_exercise_hides_the_mark_that_a_story_shows() {
        let text = "version = 2\ncluster.servers = 2\nservices = [{ name = 'shop', instances = 1, servers = ['S2'] }]";
        let mut session = Session::new(&Arc::new(Scenario::parse("mine.toml", text).unwrap()), 61);
        session.advance(session.now() + Span::from_millis(500));
        let run = Run::new(session);
        let is_marked = |overview: Overview| overview.table.monitor.unwrap().mark(ServerId(2)).is_some();
        assert!(is_marked(Overview::for_story(&run)));
        assert!(!is_marked(Contents::from_run(&run).overview));
    }
}
