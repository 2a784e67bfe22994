//! An erasure-coded file as a client would get it now. The read runs in a copy of the world, so it changes nothing.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::client::Outcome;
use replicarium_engine::replication::{Importance, Version};
use replicarium_engine::sim::{ClientId, Content, NodeId, ServerId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{
    Command, EventKind, FileDescription, FileRequest, OperationKind, OutcomeView, ReadFrom, ServerStatus, View,
};
use replicarium_session::Session;

/// A read that takes longer than this counts as failed.
const READ_LIMIT: Span = Span::from_millis(3_000);

/// What a read of the file returns.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub enum Reading {
    BeingWritten,
    Decoded {
        content: Content,
        servers: Vec<ServerId>,
        is_corrupt: bool,
    },
    Unavailable,
    Lost,
    /// It was deleted, or its write failed.
    Absent,
}

/// What the result of the read depends on. Decoding is too slow to repeat for each frame.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Basis {
    verdict: Option<(Verdict, Option<Version>)>,
    holders: Vec<(ServerId, CopyHealth)>,
    running: Vec<ServerId>,
    cuts: Vec<(NodeId, NodeId)>,
    is_changing: bool,
}

/// One slice of the file's picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shard {
    /// The server that should have it.
    pub server: Option<ServerId>,
    /// Empty if a read can use it, or else `gone`, `offline`, `corrupt`, `stale` or `missing`.
    pub fault: &'static str,
}

/// The file below a row of shards.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Rebuilt {
    pub name: String,
    pub reading: Reading,
    /// The number of data shards.
    pub data_shards: usize,
    /// The number of parity shards.
    pub parity_shards: usize,
    /// The client that reads, if it is cut off from some server and is not the only client.
    pub cut_reader: Option<ClientId>,
    /// The data shards, and then the parity shards.
    pub shards: Vec<Shard>,
    /// The servers from whose shards a client has just read the file. Until then, the picture is in slices.
    pub joined_from: Option<Vec<ServerId>>,
    /// What that client got, or else what was written.
    pub picture: Option<Content>,
    basis: Basis,
}

impl Rebuilt {
    /// None unless the file is erasure-coded.
    pub(super) fn new(session: &Session, view: &View, file: &FileDescription, before: Option<&Self>) -> Option<Self> {
        let (data, all) = file.protocol.shards_needed().zip(file.protocol.servers())?;
        let name = session.file_name(file.file);
        let row = view.ledger.rows.iter().find(|row| row.file == file.file);
        let mut open = view.operations.iter().filter(|one| one.file == file.file && one.ended.is_none());
        let basis = Basis {
            verdict: row.map(|row| (row.verdict, row.acknowledged)),
            holders: file.holders.iter().map(|holder| (holder.server, holder.health)).collect(),
            running: view.servers.iter().filter(|one| one.status == ServerStatus::Up).map(|one| one.id).collect(),
            cuts: view
                .links
                .iter()
                .chain(&view.client_cuts)
                .filter(|link| link.cut)
                .map(|link| (link.first, link.second))
                .collect(),
            is_changing: open.any(|operation| operation.kind != OperationKind::Read),
        };
        let reading = if let Some(before) = before.filter(|before| before.name == name && before.basis == basis) {
            before.reading.clone()
        } else if basis.is_changing {
            Reading::BeingWritten
        } else {
            let decoded = basis.running.iter().find_map(|server| read(session, view, name, *server));
            decoded.unwrap_or(match row.map(|row| row.verdict) {
                Some(Verdict::LostAcknowledged) => Reading::Lost,
                Some(Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable) => Reading::Unavailable,
                _ => Reading::Absent,
            })
        };
        let is_cut = |id: &ClientId| view.client_cuts.iter().any(|link| link.second == NodeId::Client(*id));
        let cut_reader = view.clients.first().map(|client| client.id).filter(|id| view.clients.len() > 1 && is_cut(id));
        let (joined_from, read) = last_read(session, view, file).unzip();
        let written = || {
            let newest =
                file.holders.iter().filter_map(|holder| holder.copies.last()).max_by_key(|copy| copy.version)?;
            session.written_by(newest.write.operation)
        };
        let decoded = if let Reading::Decoded { content, .. } = &reading { Some(content) } else { None };
        let picture = read.or_else(written).or(decoded).cloned();
        let shards = (0..all).map(|index| shard(index, file, view)).collect();
        Some(Self {
            cut_reader,
            shards,
            joined_from,
            picture,
            name: name.to_owned(),
            reading,
            data_shards: data,
            parity_shards: all.saturating_sub(data),
            basis,
        })
    }

    /// Whether the picture has this server's shard.
    pub(crate) fn uses(&self, server: ServerId) -> bool {
        match &self.joined_from {
            Some(sources) => sources.contains(&server),
            None => self.shards.contains(&Shard { server: Some(server), fault: "" }),
        }
    }

    /// "4 of 6 usable, 4 needed"
    pub(crate) fn count(&self) -> String {
        let usable = self.shards.iter().filter(|shard| shard.fault.is_empty()).count();
        if self.joined_from.is_some() && matches!(self.reading, Reading::Decoded { is_corrupt: true, .. }) {
            return "a corrupt shard was used".to_owned();
        }
        if usable >= self.data_shards && self.reading == Reading::Unavailable {
            return "too few can be reached".to_owned();
        }
        format!("{usable} of {} usable, {} needed", self.shards.len(), self.data_shards)
    }

    /// What the code stores, beside the full copies that survive as many failures.
    #[must_use]
    pub fn cost(&self) -> String {
        let data = self.data_shards;
        let parity = self.parity_shards;
        let hundredths = ((data + parity) * 100 + data / 2) / data.max(1);
        let factor = format!("{}.{:02}", hundredths / 100, hundredths % 100);
        let copies = match parity + 1 {
            1 => "One copy".to_owned(),
            2 => "Two copies".to_owned(),
            3 => "Three copies".to_owned(),
            4 => "Four copies".to_owned(),
            more => format!("{more} copies"),
        };
        format!("Stored: {}×. {copies}: {}×.", factor.trim_end_matches('0').trim_end_matches('.'), parity + 1)
    }
}

fn shard(index: usize, file: &FileDescription, view: &View) -> Shard {
    let holder = file.holders.iter().find(|holder| holder.shard.map(usize::from) == Some(index));
    let server = holder.map(|holder| holder.server);
    let status = view.servers.iter().find(|one| Some(one.id) == server).map(|one| one.status);
    let fault = match holder.zip(status) {
        None | Some((_, ServerStatus::Killed)) => "gone",
        Some((holder, _)) if holder.copies.is_empty() => "missing",
        Some((_, ServerStatus::Crashed | ServerStatus::Paused)) => "offline",
        Some((holder, _)) => match holder.health {
            CopyHealth::Fresh => "",
            CopyHealth::Corrupt => "corrupt",
            _ => "stale",
        },
    };
    Shard { server, fault }
}

/// The sources and the result of the file's last operation, if that was a read and no fault has struck since.
fn last_read<'a>(session: &Session, view: &'a View, file: &FileDescription) -> Option<(Vec<ServerId>, &'a Content)> {
    let last = view.operations.iter().rfind(|one| one.file == file.file)?;
    let quorum = file.last_read.as_ref().filter(|quorum| quorum.operation == last.id)?;
    let OutcomeView::Ok { content: Some(content), .. } = &last.outcome else { return None };
    let since = session.events().within(last.ended?, view.now).incidents();
    since
        .iter()
        .all(|event| event.importance() != Importance::Fault || matches!(event.kind, EventKind::Suspected { .. }))
        .then(|| (quorum.servers.clone(), content))
}

fn read(session: &Session, view: &View, name: &str, via: ServerId) -> Option<Reading> {
    let mut world = session.copy_of_world();
    world.silence_clients();
    world.drop_events();
    let request = FileRequest::Read { file: name.to_owned(), from: ReadFrom::Primary };
    let read = world.apply(Command::ByClient { client: view.clients.first()?.id, via: Some(via), request }).ok()??;
    let limit = world.now() + READ_LIMIT;
    while world.outcome_of(read).is_none() && world.next_at().is_some_and(|at| at <= limit) {
        world.step();
    }
    let Outcome::Found(Some(copy)) = world.outcome_of(read)? else { return None };
    let mut sources = Vec::new();
    let mut is_corrupt = false;
    for event in world.fresh_events() {
        match &event.kind {
            EventKind::QuorumReached { operation, servers, .. } if *operation == read => sources.clone_from(servers),
            EventKind::OperationFound { operation, corrupt, .. } if *operation == read => is_corrupt = *corrupt,
            _ => {}
        }
    }
    Some(Reading::Decoded { content: copy.content.clone()?, servers: sources, is_corrupt })
}
