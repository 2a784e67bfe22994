//! The table of a cluster: a column for each server, and a row for each service and file.

pub mod column;
mod cuts;
mod details;
pub mod failover;
pub mod part;
pub(crate) mod recent;
pub mod request;
mod roles;
pub mod row;
pub mod server_action;
pub mod server_menu;
pub mod service;
pub mod unreplicated;
pub mod write_rules;
pub mod zone;

use std::collections::BTreeSet;
use std::rc::Rc;

use replicarium_engine::client::ReadTarget;
use replicarium_engine::notation::Names;
use replicarium_engine::replication::Roles;
use replicarium_engine::sim::{ClientId, Content, FileId, NodeId, ServerId, Span};
use replicarium_engine::text::listed;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{
    BackupPlace, BackupView, Command, EventKind, MessageKind, MessageView, OperationKind, View,
};
use replicarium_session::Session;
use replicarium_stage::words::short_name;

use self::column::Column;
use self::failover::Failover;
use self::part::{HostState, PartRow};
use self::row::{FileRow, Status};
use self::service::{InstanceState, Service};
use self::write_rules::WriteRules;
use self::zone::Zone;
use crate::origin::{ADDED_SERVERS_LIMIT, is_before_backup};

pub const ADDED_FILES_LIMIT: usize = 20;
/// The table draws one client, which stands for all.
pub const CLIENT: NodeId = NodeId::Client(ClientId(1));

/// The ends of a lane, whatever its direction.
pub fn lane(one: NodeId, other: NodeId) -> [NodeId; 2] {
    [one.min(other), one.max(other)]
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grid {
    pub columns: Vec<Column>,
    /// Empty if the table shows no floors. Otherwise the columns are in the order of their zones.
    pub zones: Vec<Zone>,
    pub balancers: Vec<PartRow>,
    /// None if the cluster has no coordinator.
    pub coordinator: Option<PartRow>,
    pub services: Vec<Service>,
    pub rows: Vec<Rc<FileRow>>,
    pub write_rules: Option<WriteRules>,
    /// When the backup that has a column was made, since the start of the run. None once it is destroyed.
    pub backup_time: Option<Span>,
    /// Its delay, if that column is a delayed replica.
    pub backup_delay: Option<Span>,
    /// Where that backup is kept. None without a column for it.
    pub backup_place: Option<BackupPlace>,
    /// The files that the last backup could not copy.
    pub skipped_by_backup: Vec<FileId>,
    pub failovers: Vec<Failover>,
    pub roles: Roles,
    pub names: Names,
    /// Whether a deleted file keeps its row, as in a lesson about deletions.
    pub shows_deleted: bool,
    /// The lanes that are drawn even without a message. None if they follow from the rows.
    pub lanes: Option<BTreeSet<[NodeId; 2]>>,
    /// The lanes whose link is cut in at least one direction, between ends that are alive. Each replaces the intact lane.
    pub cut_lanes: BTreeSet<[NodeId; 2]>,
}

/// The ledger's rows, and one for each new file whose write has not reached a server.
fn entries(view: &View) -> Vec<LedgerRow> {
    let mut entries = view.ledger.rows.clone();
    for write in view.operations.iter().rev().filter(|operation| operation.kind == OperationKind::Write) {
        if entries.iter().all(|entry| entry.file != write.file) {
            entries.push(LedgerRow {
                file: write.file,
                name: write.name.to_string(),
                acknowledged: None,
                copies: Vec::new(),
                verdict: if write.ended.is_none() { Verdict::Pending } else { Verdict::LostUnacknowledged },
                reason: String::new(),
                is_reachable: false,
                obstacle: None,
                is_deletion: false,
            });
        }
    }
    entries.sort_by_key(|entry| entry.file);
    entries
}

impl Grid {
    /// The contents with which a file's texts are compared.
    pub fn recent(&self, file: FileId) -> &[Content] {
        self.rows.iter().find(|row| row.file == file).map_or(&[], |row| &row.recent)
    }

    pub fn now(session: &Session) -> Self {
        Self::new(session, &session.view())
    }

    pub fn new(session: &Session, view: &View) -> Self {
        let zones = Zone::all(session, view);
        let columns = details::columns(&zones, session, view);
        let has_column = |backup: &BackupView| backup.point.is_some() || was_destroyed(backup, session);
        let backup =
            session.backups().into_iter().next().filter(|backup| has_column(backup) && !is_before_backup(session));
        let with_backup = |row: FileRow| {
            let kept = backup.iter().flat_map(|backup| &backup.files).find(|(file, ..)| *file == row.file);
            let is_backup_older =
                kept.is_some_and(|(_, version, content)| row.is_newer_than(*version, content, session, view));
            Rc::new(FileRow { backup: kept.map(|(.., content)| content.clone()), is_backup_older, ..row })
        };
        let rows = entries(view)
            .iter()
            .filter_map(|row| FileRow::new(row, &columns, session, view))
            .map(with_backup)
            .collect();
        let skipped_by_backup = backup.as_ref().map_or_default(|backup| backup.missing.clone());
        let backup_delay = backup.as_ref().and_then(|backup| backup.settings.delay);
        let backup_place = backup.as_ref().map(|backup| backup.settings.place);
        let backup_time = backup.and_then(|backup| backup.point);
        let roles = session.description().roles().unwrap_or(Roles::PRIMARY);
        let mut grid = Self {
            columns,
            zones,
            balancers: Vec::new(),
            coordinator: None,
            services: Vec::new(),
            rows,
            write_rules: WriteRules::from_session(session),
            backup_time,
            backup_delay,
            backup_place,
            skipped_by_backup,
            failovers: Vec::new(),
            roles,
            names: session.names(),
            shows_deleted: false,
            lanes: None,
            cut_lanes: BTreeSet::new(),
        };
        grid.failovers = Failover::all(&grid, session, view);
        Failover::hold_back(&mut grid, session, view);
        let descriptions = view.services.iter().filter_map(|one| session.world().describe_service(&one.name));
        grid.balancers = descriptions.filter_map(|service| PartRow::balancer(&service, &grid, view)).collect();
        grid.coordinator = (!view.coordinator.nodes.is_empty()).then(|| PartRow::coordinator(&grid, view));
        let described =
            view.services.iter().filter_map(|one| Some((session.world().describe_service(&one.name)?, one)));
        grid.services = described.map(|(service, one)| Service::new(service, one, view, &grid)).collect();
        details::add(&mut grid, session, view);
        grid.cut_lanes = cuts::cut_lanes(&grid, session, view);
        grid.sort_columns();
        grid
    }

    /// The lanes from the client to each file's primary, and from there to its replicas.
    pub fn lanes_of_rows(&self) -> BTreeSet<[NodeId; 2]> {
        let mut lanes = BTreeSet::new();
        for row in self.files().filter(|row| row.exists()) {
            let Some(primary) = row.primary else { continue };
            lanes.insert(lane(CLIENT, primary.into()));
            for column in self.columns.iter().filter(|column| column.is_running() && column.id != primary) {
                if row.placed.contains(&column.id) {
                    lanes.insert(lane(primary.into(), column.id.into()));
                }
            }
        }
        lanes
    }

    /// The lanes from the client, through any balancer, to each active instance, and from there to the copies that it may read for its visitors.
    pub fn lanes_of_services(&self) -> BTreeSet<[NodeId; 2]> {
        let mut lanes = BTreeSet::new();
        for service in &self.services {
            let file = service.reads.as_ref().and_then(|name| self.row(name));
            let callers: Vec<NodeId> = match self.balancer(&service.name) {
                Some(balancer) => balancer.servers(HostState::Active).into_iter().map(NodeId::from).collect(),
                None => vec![CLIENT],
            };
            lanes.extend(callers.iter().filter(|caller| **caller != CLIENT).map(|balancer| lane(CLIENT, *balancer)));
            for server in service.servers(InstanceState::Active) {
                let remote = callers.iter().filter(|caller| **caller != server.into());
                lanes.extend(remote.map(|caller| lane(*caller, server.into())));
                let Some(row) = file.filter(|_| service.calls_per_second > 0) else { continue };
                let sources = match service.read_from {
                    ReadTarget::Primary => Vec::from_iter(row.primary.or(row.holders.first().copied())),
                    _ if row.has_copy_on(server) => Vec::new(),
                    _ => row.holders.clone(),
                };
                let others = sources.into_iter().filter(|source| *source != server);
                lanes.extend(others.map(|source| lane(server.into(), source.into())));
            }
        }
        lanes
    }

    /// Whether the instances of some service or the copies of some file can change.
    pub fn is_adjustable(&self) -> bool {
        !self.services.is_empty()
            || self.coordinator_row().is_some()
            || self.rows.iter().any(|row| row.wanted.is_some())
    }

    pub fn column(&self, server: ServerId) -> Option<&Column> {
        self.columns.iter().find(|column| column.id == server)
    }

    pub fn row(&self, name: &str) -> Option<&FileRow> {
        self.rows.iter().find(|row| row.name == name).map(Rc::as_ref)
    }

    /// The files that have not been deleted.
    pub fn files(&self) -> impl Iterator<Item = &Rc<FileRow>> {
        self.rows.iter().filter(|row| row.status != Status::Deleted)
    }

    /// A deleted file keeps its row while the backup has it.
    pub fn shown_rows(&self) -> impl Iterator<Item = &Rc<FileRow>> {
        self.rows.iter().filter(|row| row.status != Status::Deleted || row.backup.is_some() || self.shows_deleted)
    }

    /// Whether it has more than servers and files, and so needs the views that are downloaded on demand.
    pub fn needs_further_views(&self) -> bool {
        self.offers_parts() || !self.zones.is_empty() || self.coordinator_row().is_some()
    }

    /// The number of columns, including the backup's.
    pub fn width(&self) -> usize {
        self.columns.len() + usize::from(self.backup_place.is_some())
    }

    /// Names every file that is not safe, since its row may be out of sight.
    pub fn warnings(&self) -> String {
        let kinds = [
            (Status::AtRisk, "At risk"),
            (Status::Unavailable, "Unavailable"),
            (Status::NotAcknowledged, "Not acknowledged"),
            (Status::NotStored, "Not stored"),
            (Status::WriteLost, "A write was lost"),
            (Status::Lost, "Lost"),
        ];
        let mut sentences = Vec::new();
        for (status, label) in kinds {
            let names: Vec<String> =
                self.files().filter(|row| row.status == status).map(|row| short_name(&row.name)).collect();
            if !names.is_empty() {
                sentences.push(format!("{label}: {}.", listed(&names)));
            }
        }
        sentences.join(" ")
    }

    /// Why the table has no room for what a command would add.
    pub fn limit(&self, command: &Command) -> Option<String> {
        match command {
            Command::AddServer { .. } | Command::AddServerToTier { .. }
                if self.columns.len() >= ADDED_SERVERS_LIMIT =>
            {
                Some(format!(
                    "This page has room for {ADDED_SERVERS_LIMIT} servers, dead ones included. Remove one through its menu (⋮), or open the lab."
                ))
            }
            Command::Write { file, .. }
                if self.files().filter(|row| row.name != *file).count() >= ADDED_FILES_LIMIT =>
            {
                Some(format!(
                    "This page has room for {ADDED_FILES_LIMIT} files. Press a file's name to delete it, or open the lab."
                ))
            }
            _ => None,
        }
    }
}

/// The view without the messages of the services' traffic, which are only dots.
pub fn view_without_traffic(session: &Session) -> View {
    let mut view = session.view();
    if !view.services.is_empty() {
        view.messages.retain(|message| !session.world().carries_traffic(message.id));
    }
    view
}

/// Whether messages of this kind travel above the table.
pub fn carries_data(kind: MessageKind, file: Option<FileId>) -> bool {
    match kind {
        MessageKind::Request | MessageKind::Answer | MessageKind::Update | MessageKind::FullCopy => true,
        MessageKind::Ack => file.is_some(),
        _ => false,
    }
}

pub fn is_drawn(message: &MessageView) -> bool {
    let has_coordinator = [message.from, message.to].iter().any(|end| matches!(end, NodeId::Coordinator(_)));
    carries_data(message.kind, message.file) && !has_coordinator && message.from != message.to
}

fn was_destroyed(backup: &BackupView, session: &Session) -> bool {
    let name = &backup.settings.name;
    let mut kinds = session.events().incidents().iter().map(|event| &event.kind);
    kinds.any(|kind| matches!(kind, EventKind::BackupDestroyed { backup } if backup == name))
}
