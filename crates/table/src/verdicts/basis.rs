//! What the verdicts on services depend on.
//!
//! It starts from the whole view, all settings and every command, and removes only what moves with each request. So
//! whatever the engine gains is part of it, unless it is removed here.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{FileId, MessageId, ServerId, Span, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{
    Command, MessageView, OperationKind, ServerView, ServiceDescription, View, WorldSettings,
};
use replicarium_scenario::TimedCommand;
use replicarium_session::Session;

use crate::grid::is_drawn;

/// A shorter backlog on a link comes and goes with single messages.
const BACKLOG_UNIT: Span = Span::from_millis(50);

#[derive(Debug, PartialEq)]
pub(super) struct Basis {
    view: View,
    settings: WorldSettings,
    services: Vec<ServiceDescription>,
    /// Every command so far that is no request.
    changes: Vec<TimedCommand>,
    /// The files that the services read.
    files: Vec<File>,
    /// How often the longest backlog on a link has doubled.
    congestion: Option<u32>,
    /// The present, while a coordinator of several nodes admits a new copy. No view shows how far its nodes have agreed.
    deciding_at: Option<Time>,
}

/// A file without its contents and versions.
#[derive(Debug, PartialEq)]
struct File {
    exists: bool,
    is_reachable: bool,
    leader: Option<ServerId>,
    members: Vec<ServerId>,
    /// The size of each intact copy.
    sizes: Vec<(ServerId, usize)>,
    /// While a member lacks the file, each message of its transfer can decide whether a kill would lose it.
    transfers: Vec<MessageId>,
    /// The sizes that open requests are about to change it to. A deletion has none.
    coming_sizes: Vec<Option<usize>>,
}

impl Basis {
    pub(super) fn new(session: &Session, view: &View) -> Self {
        let world = session.world();
        let services: Vec<ServiceDescription> =
            world.service_names().filter_map(|name| world.describe_service(name)).collect();
        let mut changes = session.command_history();
        changes.retain(|timed| !is_request(&timed.command));
        let coordinator = &view.coordinator;
        let is_deciding =
            coordinator.nodes.len() > 1 && coordinator.groups.iter().any(|group| !group.joining.is_empty());
        Self {
            deciding_at: is_deciding.then_some(view.now),
            view: without_requests(view.clone()),
            settings: world.settings().clone(),
            files: services.iter().filter_map(|service| Some(File::new(service.reads?, session, view))).collect(),
            services,
            changes,
            congestion: (world.longest_backlog().as_micros() / BACKLOG_UNIT.as_micros()).checked_ilog2(),
        }
    }

    /// Calls race with a request that creates, resizes or deletes their file, so a verdict can change at any moment.
    pub(super) fn has_race(&self) -> bool {
        self.files.iter().any(|file| !file.coming_sizes.is_empty())
    }
}

fn is_request(command: &Command) -> bool {
    matches!(*command.plain(), Command::Write { .. } | Command::Read { .. } | Command::Call { .. })
}

fn without_requests(mut view: View) -> View {
    view.now = Time::ZERO;
    view.messages.clear();
    view.operations.clear();
    view.ledger.rows.clear();
    let idle = |server| ServerView { used_bytes: 0, last_index: 0, copies: Vec::new(), waiting: None, ..server };
    View { servers: view.servers.into_iter().map(idle).collect(), ..view }
}

impl File {
    fn new(file: FileId, session: &Session, view: &View) -> Self {
        let row = view.ledger.rows.iter().find(|row| row.file == file);
        let exists = row.is_some_and(|row| row.verdict != Verdict::Deleted && !session.world().is_data_lost(file));
        let size_on = |server: &ServerView| {
            let copy = server.copies.iter().find(|copy| copy.file == file && copy.health != CopyHealth::Corrupt)?;
            Some((server.id, copy.content.bytes().len()))
        };
        let sizes: Vec<(ServerId, usize)> = view.servers.iter().filter_map(size_on).collect();
        let is_new = |coming: &Option<usize>| {
            !exists || sizes.is_empty() || sizes.iter().any(|(_, size)| Some(*size) != *coming)
        };
        let open = view.operations.iter().filter(|one| one.file == file && one.ended.is_none());
        let changes = open.filter(|one| matches!(one.kind, OperationKind::Write | OperationKind::Delete));
        let coming = changes.map(|one| session.written_by(one.id).map(|content| content.bytes().len()));
        let described = session.describe(file);
        let members = described.iter().flat_map(|file| &file.holders).filter(|holder| holder.is_member);
        let members: Vec<ServerId> = members.map(|holder| holder.server).collect();
        let is_joining = view.coordinator.groups.iter().any(|group| !group.joining.is_empty());
        let is_spreading = is_joining || members.iter().any(|member| sizes.iter().all(|(holder, _)| holder != member));
        let is_transfer = |message: &&MessageView| {
            is_spreading && is_drawn(message) && !message.doomed && !session.world().carries_traffic(message.id)
        };
        Self {
            exists,
            transfers: view.messages.iter().filter(is_transfer).map(|message| message.id).collect(),
            is_reachable: row.is_some_and(|row| row.is_reachable),
            leader: described.as_ref().and_then(|file| file.leader),
            members,
            coming_sizes: coming.filter(is_new).collect(),
            sizes,
        }
    }
}
