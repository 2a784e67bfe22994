//! The headings of the diagram's lanes.

use replicarium_engine::sim::{NodeId, Time};
use replicarium_engine::world::{ServerStatus, View};
use replicarium_session::Session;
use replicarium_session::analysis::Diagram;

use crate::labels;
use crate::spacetime::LaneRole;
use crate::spacetime::frame::Orientation;
use crate::spacetime::picture::Picture;

/// Each lane's name, its node's current role, and when it became or stopped being the primary.
pub(super) fn roles(picture: &Picture, session: &Session, view: &View) -> Vec<LaneRole> {
    let role = |node: &NodeId| match node {
        NodeId::Client(_) => (node.to_string(), "client".to_owned()),
        NodeId::Server(id) => {
            let found = view.servers.iter().find(|server| server.id == *id);
            let role = found.map_or("absent", |server| match server.status {
                ServerStatus::Up => labels::role_name(server, server.role, view.policy.description()),
                down => labels::status(down),
            });
            (node.to_string(), role.to_owned())
        }
        NodeId::Coordinator(id) => {
            let found = view.coordinator.nodes.iter().find(|found| found.id == *id);
            let role = match found {
                Some(found) if !found.is_up => "down",
                Some(found) if found.leads && view.coordinator.nodes.len() > 1 => "leader",
                _ => "",
            };
            let number = if view.coordinator.nodes.len() > 1 { format!(" {}", id.0) } else { String::new() };
            let word = if picture.frame.orientation == Orientation::Down { "Coord." } else { "Coordinator" };
            (format!("{word}{number}"), role.to_owned())
        }
    };
    picture
        .diagram
        .lanes
        .iter()
        .map(|node| {
            let (name, role) = role(node);
            LaneRole { node: *node, name, change: change(session, *node, &picture.diagram), role }
        })
        .collect()
}

/// When a server became or stopped being the primary, unless it has been the primary from the start.
fn change(session: &Session, node: NodeId, diagram: &Diagram) -> Option<String> {
    let now = session.now();
    let start = session.start();
    let mut until_now = diagram.primacies.iter().rev().filter(|primacy| primacy.from <= now);
    let last = until_now.find(|primacy| NodeId::Server(primacy.server) == node)?;
    let clock = |at: Time| Time::ZERO + at.since(start);
    match last.to.filter(|to| *to <= now) {
        Some(to) => Some(session.reword(format!("primary until {}", clock(to)))),
        None => (last.from > start).then(|| format!("from {}", clock(last.from))),
    }
}
