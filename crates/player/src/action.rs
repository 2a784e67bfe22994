//! What a visitor can do, and the command that each action stands for.

use replicarium_engine::replication::Property;
use replicarium_engine::sim::{ClientId, Content, MessageId, NodeId, ServerId};
use replicarium_engine::world::{
    Command, Direction, FileRequest, MessageKind, MessageView, OperationKind, Placement, ReadFrom, ServerStatus, View,
};
use replicarium_session::Session;

use replicarium_stage::scene::featured::featured;
pub(crate) use replicarium_stage::scene::is_service;

/// *Write a file* creates files until there are this many, and then writes new versions.
const FILES_LIMIT: usize = 3;
const NEW_FILES: [&str; 4] = ["todo.txt", "report.txt", "diary.txt", "letter.txt"];
const TEXTS: [&str; 5] = ["Buy milk\n", "Call Bob\n", "Pay Ann $10\n", "Feed the cat\n", "Book a table\n"];

/// Something that a visitor does to the cluster.
#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    /// Writes a new file or a new version, or calls the service of a cluster without files.
    Write,
    /// Reads the file that `Write` would write last.
    Read,
    /// Writes a file with the visitor's own name and text.
    WriteFile(String, Content),
    /// Reads the file with this name.
    ReadFile(String),
    /// Makes a client write the union of the siblings that it has read of a file.
    Merge(ClientId, String),
    /// Sends a request to a site, from the client in its zone.
    AtSite(ServerId, FileRequest),
    /// Cuts a site and the clients in its zone off from the rest.
    Disconnect(ServerId),
    /// Adds a server.
    AddServer,
    /// Stops a server and destroys its disk.
    Kill(ServerId),
    /// Stops a server and keeps its disk.
    Crash(ServerId),
    /// Starts a server that was killed or crashed.
    Restart(ServerId),
    /// Resumes a paused server.
    Resume(ServerId),
    /// Writes a file of the visitor's own.
    Store(String, Content),
    /// Makes a server's election timer expire.
    TimeOut(ServerId),
    /// Loses a message from one node to another: this one, or else the next.
    Drop(NodeId, NodeId, Option<MessageId>),
    /// Cuts the leader and a minority off from the rest.
    Split,
    /// Restores all links.
    Heal,
    /// Restores a backup.
    Restore,
    /// A command that only free play offers.
    Give(Command),
}

/// A control that a figure can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "docs/demos/figure.md describes them")]
pub enum Button {
    Write,
    Read,
    Add,
    Picture,
    Kill,
    Crash,
    Timeout,
    Drop,
    Split,
    Search,
    Variations,
    Settings,
    Steps,
    Play,
    Timeline,
    Speed,
    Undo,
    Replay,
    Save,
    Open,
    Restore,
    Offline,
}

impl Action {
    /// The label and the action of a server's button, where running servers are stopped by `stop`.
    pub(crate) fn server_button(server: ServerId, status: ServerStatus, stop: Self) -> (&'static str, Self) {
        match status {
            ServerStatus::Up => (if matches!(stop, Self::Crash(_)) { "Crash" } else { "Kill" }, stop),
            ServerStatus::Paused => ("Resume", Self::Resume(server)),
            ServerStatus::Crashed | ServerStatus::Killed => ("Restart", Self::Restart(server)),
        }
    }

    /// The label and the action of the button on a running site that can be taken offline.
    pub(crate) fn site_button(site: ServerId, view: &View) -> (&'static str, Self) {
        let mut links = view.links.iter().filter(|link| [link.first, link.second].contains(&site.into()));
        let is_cut =
            view.servers.len() > 1 && links.all(|link| link.cut || matches!(link.second, NodeId::Coordinator(_)));
        if is_cut { ("Reconnect", Self::Heal) } else { ("Go offline", Self::Disconnect(site)) }
    }

    /// Its name in a figure's events.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Read | Self::ReadFile(_) | Self::AtSite(_, FileRequest::Read { .. }) => "read",
            Self::Disconnect(_) => "offline",
            Self::Write | Self::WriteFile(..) | Self::AtSite(..) => "write",
            Self::Merge(..) => "merge",
            Self::AddServer => "add",
            Self::Kill(_) => "kill",
            Self::Crash(_) => "crash",
            Self::Restart(_) => "restart",
            Self::Resume(_) => "resume",
            Self::Store(..) => "picture",
            Self::TimeOut(_) => "timeout",
            Self::Drop(..) => "drop",
            Self::Split => "split",
            Self::Heal => "heal",
            Self::Restore => "restore",
            Self::Give(_) => "command",
        }
    }

    pub(crate) fn is_write(&self) -> bool {
        ["write", "merge", "picture"].contains(&self.name())
    }

    /// Loses a message in flight, preferably not a heartbeat, or else the leader's next one.
    pub(crate) fn drop_any(messages: &[MessageView], view: &View) -> Option<Self> {
        let flying = messages.iter().filter(|message| message.lost.is_none() && !message.doomed);
        if let Some(message) = flying.min_by_key(|message| message.kind == MessageKind::Heartbeat) {
            return Some(Self::Drop(message.from, message.to, Some(message.id)));
        }
        let mut servers = leader_first(view);
        Some(Self::Drop(servers.next()?, servers.next()?, None))
    }

    /// The merge to offer, if the last operation was a read that returned siblings.
    pub(crate) fn merge(session: &Session, view: &View) -> Option<Self> {
        let read = view.operations.last().filter(|operation| operation.kind == OperationKind::Read)?;
        (session.siblings(read.id).len() > 1).then(|| Self::Merge(read.client, read.name.to_string()))
    }

    pub(crate) fn server(&self) -> Option<ServerId> {
        match self {
            Self::Kill(server)
            | Self::Crash(server)
            | Self::Restart(server)
            | Self::Resume(server)
            | Self::Disconnect(server)
            | Self::TimeOut(server) => Some(*server),
            _ => None,
        }
    }

    /// The command for this action, given the run's current `view`.
    #[must_use]
    pub fn command(self, session: &Session, view: &View) -> Command {
        let featured = featured(session, view).map(|featured| session.file_name(featured.file).to_owned());
        // Peers are about what becomes of one file.
        let featured = featured.or_else(|| {
            if !session.description().has(Property::AnyMemberServes) {
                return None;
            }
            Some(view.ledger.rows.last()?.name.clone())
        });
        let placement = session.scenario().files.iter().map(|(.., placement)| *placement);
        let placement = placement.into_iter().find(|one| matches!(one, Placement::Ring { .. }));
        let placement = placement.unwrap_or(Placement::EveryServer);
        let is_adjustable =
            session.scenario().files.iter().any(|(.., known)| matches!(known, Placement::Adjustable(_)));
        let placement = if is_adjustable { placement.adjustable() } else { placement };
        match self {
            Self::Write | Self::Read if is_service(view) => Command::Call { service: view.services[0].name.clone() },
            Self::Write => {
                let known = if view.ledger.rows.len() >= FILES_LIMIT { newest_text_file(view) } else { None };
                let file = featured.or(known).or_else(|| unstored_file(view)).unwrap_or_else(|| new_file(view));
                Command::Write {
                    file,
                    content: Content::new(TEXTS[session.given() % TEXTS.len()].as_bytes()),
                    placement,
                }
            }
            Self::ReadFile(file) => Command::Read { file, from: ReadFrom::Primary },
            Self::Read => {
                let first = || view.ledger.rows.first().map_or_else(|| new_file(view), |row| row.name.clone());
                Command::Read {
                    file: featured.or_else(|| newest_text_file(view)).unwrap_or_else(first),
                    from: ReadFrom::Primary,
                }
            }
            Self::Merge(client, file) => {
                Command::ByClient { client, via: None, request: FileRequest::Merge { file, add: String::new() } }
            }
            Self::AtSite(site, request) => Command::ByClient {
                client: clients_at(site, view).next().unwrap_or(ClientId(1)),
                via: Some(site),
                request,
            },
            Self::Disconnect(site) => {
                let side = clients_at(site, view).map(NodeId::Client).chain([site.into()]).collect();
                Command::Partition { side, direction: Direction::Both }
            }
            Self::AddServer => Command::AddServer { zone: None },
            Self::Kill(server) => Command::Kill { server },
            Self::Crash(server) => Command::Crash { server },
            Self::Restart(server) => Command::Restart { server },
            Self::Resume(server) => Command::Resume { server },
            Self::Store(file, content) | Self::WriteFile(file, content) => Command::Write { file, content, placement },
            Self::TimeOut(server) => Command::ForceTimeout { server },
            Self::Drop(from, to, message) => Command::DropMessage { from, to, message },
            Self::Split => {
                let side = leader_first(view).take((view.servers.len().saturating_sub(1) / 2).max(1)).collect();
                Command::Partition { side, direction: Direction::Both }
            }
            Self::Heal => Command::HealAll,
            Self::Give(command) => command,
            // If no restore can start, the engine says why.
            Self::Restore => session.suggested_restore().unwrap_or(Command::Restore { backup: None, to: None }),
        }
    }
}

fn clients_at(site: ServerId, view: &View) -> impl Iterator<Item = ClientId> {
    let zone = view.servers.iter().find(|server| server.id == site).map(|server| server.zone);
    view.clients.iter().filter(move |client| client.zone == zone).map(|client| client.id)
}

/// The servers around the ring, from the leader on.
fn leader_first(view: &View) -> impl Iterator<Item = NodeId> {
    let first = view.servers.iter().position(|server| Some(server.id) == view.coordinator.primary).unwrap_or(0);
    view.servers[first..].iter().chain(&view.servers[..first]).map(|server| server.id.into())
}

/// The newest text file that is intact and replicated, as far as this cluster can replicate.
fn newest_text_file(view: &View) -> Option<String> {
    let copies = view.servers.len().min(2);
    let mut rows = view.ledger.rows.iter().rev();
    let is_text = |name: &str| name.rsplit('.').next() == Some("txt");
    rows.find(|row| row.verdict.is_intact() && row.copies.len() >= copies && is_text(&row.name))
        .map(|row| row.name.clone())
}

pub(crate) fn new_file(view: &View) -> String {
    let stored = view.ledger.rows.iter().map(|row| row.name.as_str());
    let taken: Vec<&str> = stored.chain(view.operations.iter().map(|operation| &*operation.name)).collect();
    let numbered = (1..=taken.len()).map(|number| format!("note-{number}.txt"));
    let mut names = NEW_FILES.into_iter().map(str::to_owned).chain(numbered);
    names.find(|name| !taken.contains(&name.as_str())).unwrap_or_default()
}

/// The file that a figure's *Write* is still sending, so that a second press updates the same one.
fn unstored_file(view: &View) -> Option<String> {
    let write = view.operations.last().filter(|operation| NEW_FILES.contains(&&*operation.name))?;
    view.ledger.rows.iter().all(|row| row.file != write.file).then(|| write.name.to_string())
}
