//! The lanes whose links are cut.

use std::collections::BTreeSet;

use replicarium_engine::replication::Layout;
use replicarium_engine::sim::{NodeId, ServerId};
use replicarium_engine::world::View;
use replicarium_session::Session;

use super::column::{Column, ServerState};
use super::row::FileRow;
use super::service::InstanceState;
use super::{CLIENT, Grid, lane};

type Lanes = BTreeSet<[NodeId; 2]>;

pub(super) fn cut_lanes(grid: &Grid, session: &Session, view: &View) -> Lanes {
    let is_alive = |node: NodeId| match node {
        NodeId::Server(server) => {
            grid.column(server).is_some_and(|column| column.is_running() || column.state == ServerState::CutOff)
        }
        _ => node == CLIENT,
    };
    let links = view.links.iter().chain(&view.client_cuts);
    let cut = links.filter(|link| link.cut && is_alive(link.first) && is_alive(link.second));
    let mut lanes: Lanes = cut.map(|link| lane(link.first, link.second)).collect();
    if !lanes.is_empty() {
        let routes = routes(grid, session, view);
        lanes.retain(|ends| routes.contains(ends));
    }
    lanes
}

/// The lanes that requests and updates would take if every server could be reached.
fn routes(grid: &Grid, session: &Session, view: &View) -> Lanes {
    let mut routes = Lanes::new();
    let mut add_leader = |leader: ServerId, members: &[ServerId], layout: Layout| {
        routes.insert(lane(CLIENT, leader.into()));
        if layout != Layout::Line {
            routes.extend(members.iter().map(|member| lane(leader.into(), (*member).into())));
        }
    };
    let servers: Vec<ServerId> = grid.columns.iter().map(|column| column.id).collect();
    for column in grid.columns.iter().filter(|column| column.role.is_some_and(|role| role.is_leader)) {
        add_leader(column.id, &servers, session.description().layout());
    }
    let mut entry_points = Vec::new();
    for row in grid.files().filter(|row| row.exists()) {
        let is_member = |column: &&Column| row.placed.contains(&column.id) || row.has_copy_on(column.id);
        let members: Vec<ServerId> = grid.columns.iter().filter(is_member).map(|column| column.id).collect();
        if !row.protocol.has_leader() {
            entry_points.extend(members);
        } else if let Some(leader) = last_leader(row, grid, session) {
            add_leader(leader, &members, row.protocol.layout());
        }
    }
    for service in &grid.services {
        let mut instances = service.servers(InstanceState::Active);
        if instances.is_empty() {
            instances = service.servers(InstanceState::Offline);
        }
        instances.extend(service.servers(InstanceState::Unreachable));
        match service.entry {
            Some(balancer) => {
                entry_points.push(balancer);
                routes.extend(instances.into_iter().map(|instance| lane(balancer.into(), instance.into())));
            }
            None => entry_points.extend(instances),
        }
    }
    routes.extend(entry_points.into_iter().map(|server| lane(CLIENT, server.into())));
    for server in &view.servers {
        let successors = server.groups.iter().filter_map(|group| group.station?.next);
        routes.extend(successors.map(|next| lane(server.id.into(), next.into())));
    }
    routes
}

/// A primary that is cut off keeps its lanes until it has a successor.
fn last_leader(row: &FileRow, grid: &Grid, session: &Session) -> Option<ServerId> {
    let mut replaced = grid.failovers.iter().map(|failover| failover.old);
    row.primary
        .or_else(|| replaced.find(|old| row.is_failing_over && row.placed.contains(old)))
        .or_else(|| session.describe(row.file)?.leader)
}
