//! One file in the table: its verdict, its copies, and the commands that change their number.

use replicarium_engine::check::{CopyHealth, Oracle as _};
use replicarium_engine::replication::{Description, GroupPlacement, OperationOptions, Version};
use replicarium_engine::sim::{Content, FileId, ServerId};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, CopyCount, CopyView, EventKind, OperationKind, OutcomeView, Placement, View};
use replicarium_session::{Session, Subject};
use replicarium_stage::excerpt::recent_contents;
use replicarium_stage::scene::is_unapplied;
use replicarium_stage::words::{list, short_name};

use super::column::{Column, ServerState};
use super::recent::last_killed;
use super::unreplicated::UnreplicatedWrite;
use crate::origin::{given, has_visitors_backup};

/// The text of a file that the page writes for the visitor.
pub const SAMPLE_TEXT: &str = "Meet at 7\n";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    Safe,
    AtRisk,
    Unavailable,
    BeingWritten,
    /// A server has it, but its first write got no answer.
    NotAcknowledged,
    /// Its first write failed, and no server has it.
    NotStored,
    /// It has copies, but an acknowledged write is gone.
    WriteLost,
    Lost,
    Deleted,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CellState {
    /// The server has no copy, and can't take one now.
    Empty,
    /// The server has no copy, and could take one.
    Free,
    /// The server is getting a copy.
    Coming,
    /// The server should have a copy, but has none.
    Missing,
    /// The copy went with the server's disk.
    Gone,
    /// The server has applied the file's deletion.
    Deleted,
    Copy {
        content: Content,
        flaw: Option<Flaw>,
    },
}

/// Why a copy is not as good as the primary's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flaw {
    Corrupt,
    /// It is corrupt, and its server has found that out.
    FailedChecksum,
    Stale,
    /// It has every acknowledged write, but the primary has a newer one.
    Behind,
    /// It is on disk, but readers still get the version before it.
    NotApplied,
    Unreachable,
    NotInSync,
    Surplus,
    InMemory,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    pub server: ServerId,
    pub state: CellState,
    /// Shown in place of the contents, as in "parity 1" or "2 siblings".
    pub label: Option<String>,
    /// The words in a data shard, or those of each sibling. They are shown above the label.
    pub text: Option<String>,
    /// The server's position in the file's chain.
    pub station: Option<&'static str>,
    /// Whether a story's step is about this copy.
    pub is_highlighted: bool,
    pub notes: Vec<CellNote>,
}

/// A fact about a copy that a lesson shows below its contents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CellNote {
    pub name: &'static str,
    pub value: String,
    /// Whether it disagrees with the contents.
    pub differs: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct FileRow {
    pub file: FileId,
    pub name: String,
    pub status: Status,
    pub cells: Vec<Cell>,
    /// How many copies it should have, if that can be changed.
    pub wanted: Option<CopyCount>,
    /// How many copies its placement asks for. On a ring, fewer servers are placed until a lost one is replaced.
    pub planned: usize,
    /// The servers that should have a copy.
    pub placed: Vec<ServerId>,
    /// How many of those have not been killed.
    pub places: usize,
    /// The running servers whose disks have the acknowledged version.
    pub holders: Vec<ServerId>,
    /// The servers that the coordinator counts as in sync, running or not.
    pub in_sync: Vec<ServerId>,
    /// Its primary, if that is running.
    pub primary: Option<ServerId>,
    /// Whether it has no primary, but gets one without the visitor's help.
    pub is_failing_over: bool,
    /// Whether the kill that has just happened took a copy, and running servers still have the file.
    pub has_survived: bool,
    pub pending_requests: usize,
    /// How many servers a write needs.
    pub fewest: usize,
    /// The contents with which its texts are compared.
    pub recent: Vec<Content>,
    /// What the backup has of it.
    pub backup: Option<Content>,
    /// Whether a later write with other contents has been acknowledged.
    pub is_backup_older: bool,
    pub is_written_since_backup: bool,
    pub protocol: Description,
}

impl FileRow {
    pub(super) fn new(entry: &LedgerRow, columns: &[Column], session: &Session, view: &View) -> Option<Self> {
        let description = session.describe(entry.file)?;
        let group = view.coordinator.groups.iter().find(|group| group.id == description.group);
        let state_of =
            |server: &ServerId| columns.iter().find(|column| column.id == *server).map(|column| column.state);
        let is_running = |server: &ServerId| state_of(server) == Some(ServerState::Running);
        let copies: Vec<Option<&CopyView>> =
            view.servers.iter().map(|server| server.copies.iter().find(|copy| copy.file == entry.file)).collect();
        let factor = if let GroupPlacement::Ring { factor, .. } = description.placement { factor } else { 0 };
        let placed = match description.placement {
            GroupPlacement::Adjustable(servers) => servers,
            _ => entry.copies.iter().map(|(server, _)| *server).collect(),
        };
        let fresh = entry.copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh).map(|(server, _)| *server);
        let mut row = Self {
            file: entry.file,
            name: entry.name.clone(),
            status: status(entry, &copies, session, view),
            cells: Vec::new(),
            wanted: description.wanted,
            planned: placed.len().max(factor),
            places: placed.iter().filter(|server| state_of(server) != Some(ServerState::Killed)).count(),
            placed,
            holders: fresh.filter(is_running).collect(),
            in_sync: group.map_or_default(|group| group.in_sync.clone()),
            primary: description.leader.filter(is_running),
            is_failing_over: entry.verdict == Verdict::Unavailable
                && description.protocol.has_leader()
                && !description.leader.is_some_and(|leader| is_running(&leader))
                && session.advice(entry.file).is_none(),
            has_survived: false,
            pending_requests: view
                .operations
                .iter()
                .filter(|one| one.file == entry.file && one.ended.is_none())
                .count(),
            fewest: session.fewest_copies(entry.file),
            recent: recent_contents(entry.file, session, view),
            backup: None,
            is_backup_older: false,
            is_written_since_backup: is_written_since_backup(&entry.name, session),
            protocol: description.protocol,
        };
        let on_disk = |server: ServerId| session.durable_copy(server, entry.file);
        let in_memory = |server: ServerId| copies[columns.iter().position(|column| column.id == server)?];
        // A deletion leaves no copy in memory, and has a version only once it is on disk.
        let is_deleting =
            |server| in_memory(server).is_none() && on_disk(server).is_some_and(|copy| copy.content.is_some());
        let version = |server| in_memory(server).map(|copy| copy.version).max(on_disk(server).map(|copy| copy.version));
        let is_behind = |server| {
            row.primary.is_some_and(|primary| {
                version(server) < version(primary) || (is_deleting(primary) && in_memory(server).is_some())
            })
        };
        let has_deleted = |column: &Column| {
            let is_member = row.primary.is_some() && column.is_running() && row.placed.contains(&column.id);
            is_member && (is_deleting(column.id) || (on_disk(column.id).is_some() && !is_behind(column.id)))
        };
        let cell = |(column, copy): (&Column, Option<&CopyView>)| {
            let is_on_disk =
                entry.copies.iter().any(|(server, health)| *server == column.id && *health != CopyHealth::Missing);
            let state = match copy {
                Some(copy) if is_on_disk => {
                    let flaw = match row.flaw(column, copy) {
                        None if is_behind(column.id) => Some(Flaw::Behind),
                        None if is_unapplied(copy, column.id, session) => Some(Flaw::NotApplied),
                        flaw => flaw,
                    };
                    CellState::Copy { content: copy.content.clone(), flaw }
                }
                None if has_deleted(column) => CellState::Deleted,
                _ => row.without_copy(column, session),
            };
            Cell {
                server: column.id,
                state,
                label: None,
                text: None,
                station: None,
                is_highlighted: false,
                notes: Vec::new(),
            }
        };
        row.cells = columns.iter().zip(copies.iter().copied()).map(cell).collect();
        row.holders = row.holders.iter().copied().filter(|server| row.has_copy_on(*server)).collect();
        if row.status == Status::WriteLost && is_restored(entry, session) {
            // Without a coordinator, the servers need a quorum of their own.
            let contract = session.world().contract(description.group);
            let quorum = contract.fewest_holders(OperationOptions::default(), row.placed.len());
            row.status = match row.holders.len() {
                _ if !entry.is_reachable => Status::Unavailable,
                // A failover has lost a write that the restore has nothing to do with.
                0 if row.primary.is_some() => Status::WriteLost,
                0 | 1 => Status::AtRisk,
                holders if holders <= quorum && !row.protocol.has_appointed_leader() => Status::AtRisk,
                _ => Status::Safe,
            };
        }
        row.has_survived = row.survives_last_kill(session, view);
        Some(row)
    }

    fn survives_last_kill(&self, session: &Session, view: &View) -> bool {
        let is_intact = self.is_failing_over || matches!(self.status, Status::Safe | Status::AtRisk);
        let is_hit = |cell: &Cell| cell.state == CellState::Gone && last_killed(session, view) == Some(cell.server);
        is_intact
            && !self.holders.is_empty()
            && !self.protocol.splits_files()
            && self.cells.iter().any(is_hit)
            && UnreplicatedWrite::find(self.file, &self.holders, session, view).is_none_or(|write| write.is_in_transit)
    }

    fn flaw(&self, column: &Column, copy: &CopyView) -> Option<Flaw> {
        let has_in_sync_set = self.wanted.is_some() && self.protocol.has_appointed_leader();
        let is_replaced = self.placed.iter().all(|server| self.holders.contains(server));
        match copy.health {
            CopyHealth::Corrupt => Some(Flaw::Corrupt),
            CopyHealth::Stale | CopyHealth::Diverged | CopyHealth::Missing => Some(Flaw::Stale),
            CopyHealth::Fresh if !column.is_running() => Some(Flaw::Unreachable),
            CopyHealth::Fresh if !self.placed.contains(&column.id) && is_replaced => Some(Flaw::Surplus),
            CopyHealth::Fresh if has_in_sync_set && !self.in_sync.contains(&column.id) => Some(Flaw::NotInSync),
            CopyHealth::Fresh => None,
        }
    }

    fn without_copy(&self, column: &Column, session: &Session) -> CellState {
        let is_placed = self.placed.contains(&column.id);
        let tiers = &session.settings().tiers;
        let is_in_tier = || tiers.admits(tiers.file_tier(&self.name), column.id);
        match column.state {
            ServerState::Killed
                if matches!(self.status, Status::Lost | Status::NotStored)
                    && !self.was_stored_on(column.id, session) =>
            {
                CellState::Empty
            }
            ServerState::Killed if is_placed && self.is_older_than_kill(column.id, session) => CellState::Gone,
            ServerState::Running if is_placed && self.status == Status::Deleted => CellState::Deleted,
            ServerState::Running if !self.exists() || column.is_leaving => CellState::Empty,
            ServerState::Running if is_placed && self.primary.is_some() => CellState::Coming,
            ServerState::Running if !is_placed && self.wanted.is_some() && is_in_tier() => CellState::Free,
            _ => CellState::Empty,
        }
    }

    fn was_stored_on(&self, holder: ServerId, session: &Session) -> bool {
        let own_group = session.world().group_of(self.file);
        let stores = |kind: &EventKind| match kind {
            EventKind::UpdateOnDisk { server, group, .. } | EventKind::FullCopyTaken { server, group, .. } => {
                *server == holder && Some(*group) == own_group
            }
            _ => false,
        };
        let events = session.events();
        let scenario = session.scenario();
        let declared = scenario.files.iter().find(|(name, ..)| *name == self.name);
        // The cluster assigns a lost adjustable file to servers that never get it.
        let began_there = match declared.map(|(.., placement)| placement.fixed()) {
            Some(Placement::OneServer(only)) => only == holder,
            None if self.wanted.is_some() => false,
            _ => usize::from(holder.0) <= scenario.settings.servers.len(),
        };
        began_there
            || events.about(Subject::File(self.file)).any(|event| stores(&event.kind))
            || events.incidents().iter().any(|event| stores(&event.kind))
    }

    fn is_older_than_kill(&self, server: ServerId, session: &Session) -> bool {
        let is_declared = session.scenario().files.iter().any(|(name, ..)| *name == self.name);
        let mut earlier = given(session).rev().skip_while(|command| **command != Command::Kill { server });
        // A demo's commands are in its plan, so only the events tell.
        let is_stored =
            |kind: &EventKind| matches!(kind, EventKind::UpdateOnDisk { server: holder, .. } if *holder == server);
        is_declared
            || earlier.any(|command| matches!(command, Command::Write { file, .. } if *file == self.name))
            || session.events().about(Subject::File(self.file)).any(|event| is_stored(&event.kind))
    }

    /// Compares contents where they are known, because a restore gives the old contents a new version.
    pub(super) fn is_newer_than(&self, version: Version, content: &Content, session: &Session, view: &View) -> bool {
        if !self.holders.is_empty() && !self.protocol.splits_files() {
            return self.holders.iter().all(|holder| self.content_on(*holder) != Some(content));
        }
        let mut writes = view.operations.iter().filter(|one| one.file == self.file && one.kind == OperationKind::Write);
        let acknowledged = writes.rfind(|write| matches!(write.outcome, OutcomeView::Ok { .. }));
        match acknowledged.and_then(|write| session.written_by(write.id)) {
            Some(latest) => latest != content,
            None => session
                .world()
                .acknowledged(self.file)
                .is_some_and(|last| !last.deletes && last.revision.version > version),
        }
    }

    /// How many copies it should have, as the table shows that.
    pub fn wanted_label(&self) -> String {
        match self.wanted {
            Some(CopyCount::EveryServer) => "all".to_owned(),
            Some(CopyCount::Exactly(count)) => count.to_string(),
            None => self.planned.to_string(),
        }
    }

    /// Whether there is something to copy, or will be soon.
    pub fn exists(&self) -> bool {
        !matches!(self.status, Status::Lost | Status::NotStored | Status::Deleted)
    }

    /// Whether its last acknowledged write was lost, and the running servers have only older versions.
    pub fn is_outdated(&self) -> bool {
        self.status == Status::WriteLost && self.holders.is_empty()
    }

    pub fn has_copy_on(&self, server: ServerId) -> bool {
        self.content_on(server).is_some()
    }

    pub fn content_on(&self, server: ServerId) -> Option<&Content> {
        match &self.cells.iter().find(|cell| cell.server == server)?.state {
            CellState::Copy { content, .. } => Some(content),
            _ => None,
        }
    }

    /// What each copy contains.
    pub fn contents(&self) -> impl Iterator<Item = &Content> {
        self.cells.iter().filter_map(|cell| match &cell.state {
            CellState::Copy { content, .. } => Some(content),
            _ => None,
        })
    }

    /// Whether a running server could take over from its primary.
    pub fn has_replica(&self) -> bool {
        self.primary.is_some_and(|primary| {
            self.holders.iter().any(|holder| *holder != primary && self.in_sync.contains(holder))
        })
    }

    pub fn is_offline_on(&self, server: ServerId) -> bool {
        let is_offline = |state: &CellState| matches!(state, CellState::Copy { flaw: Some(Flaw::Unreachable), .. });
        self.cells.iter().any(|cell| cell.server == server && is_offline(&cell.state))
    }

    /// The servers with its latest version that are stopped or cut off.
    pub fn offline_holders(&self) -> Vec<ServerId> {
        self.servers_with(|state| matches!(state, CellState::Copy { flaw: Some(Flaw::Unreachable), .. }))
    }

    pub fn free_servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.cells.iter().filter(|cell| cell.state == CellState::Free).map(|cell| cell.server)
    }

    fn servers_with(&self, is_wanted: fn(&CellState) -> bool) -> Vec<ServerId> {
        self.cells.iter().filter(|cell| is_wanted(&cell.state)).map(|cell| cell.server).collect()
    }

    /// A change that has reached only some of its servers, or that no client was told of.
    pub fn unfinished_change(&self) -> Option<String> {
        let behind = self.servers_with(|state| matches!(state, CellState::Copy { flaw: Some(Flaw::Behind), .. }));
        let coming = self.servers_with(|state| *state == CellState::Coming);
        let has_deletion = !self.servers_with(|state| *state == CellState::Deleted).is_empty();
        let is_on_primary = self.primary.is_some_and(|primary| self.has_copy_on(primary));
        Some(match self.status {
            Status::Safe | Status::AtRisk if has_deletion && self.pending_requests > 0 => "being deleted".to_owned(),
            Status::Safe | Status::AtRisk if has_deletion => "deleted, no ack".to_owned(),
            Status::Deleted if is_on_primary && self.pending_requests > 0 => "being written".to_owned(),
            Status::Safe if behind.len() == 1 => format!("{} is behind", behind[0]),
            Status::Safe if !behind.is_empty() => format!("{} copies behind", behind.len()),
            Status::Safe | Status::AtRisk if !coming.is_empty() => {
                format!("copying to {}", list(&coming, 1, "servers"))
            }
            _ => return None,
        })
    }

    pub fn corrupt_copies(&self) -> usize {
        let is_corrupt = |state: &CellState| {
            matches!(state, CellState::Copy { flaw: Some(Flaw::Corrupt | Flaw::FailedChecksum), .. })
        };
        self.servers_with(is_corrupt).len()
    }

    /// The words below its name.
    pub fn verdict(&self) -> String {
        let is_stale = |cell: &Cell| matches!(cell.state, CellState::Copy { flaw: Some(Flaw::Stale), .. });
        if let Some(change) = self.unfinished_change() {
            return change;
        }
        let offline = self.offline_holders().len();
        let corrupt = self.corrupt_copies();
        match self.status {
            Status::Safe | Status::AtRisk if corrupt > 0 && !self.protocol.splits_files() => {
                format!("{} intact, {corrupt} corrupt", self.holders.len() + offline)
            }
            _ if self.has_survived && offline == 0 => match self.holders.len() {
                1 => "1 copy survives".to_owned(),
                count => format!("{count} copies survive"),
            },
            Status::Safe | Status::AtRisk if offline > 0 && !self.protocol.splits_files() => {
                format!("{} copies, {offline} offline", self.holders.len() + offline)
            }
            Status::Unavailable if self.is_failing_over => "failing over".to_owned(),
            Status::Safe if self.holders.len() < 2 => "safe".to_owned(),
            Status::Safe if self.protocol.splits_files() => format!("{} shards", self.holders.len()),
            Status::Safe => format!("{} copies", self.holders.len()),
            Status::AtRisk if self.holders.len() == 1 && self.cells.iter().any(is_stale) => "1 fresh copy".to_owned(),
            Status::AtRisk if self.holders.len() == 1 => "only 1 copy".to_owned(),
            Status::AtRisk => "at risk".to_owned(),
            Status::Unavailable => "unavailable".to_owned(),
            Status::BeingWritten => "being written".to_owned(),
            Status::NotAcknowledged => "not acknowledged".to_owned(),
            Status::NotStored => "not stored".to_owned(),
            Status::WriteLost => "a write was lost".to_owned(),
            Status::Lost => "lost".to_owned(),
            Status::Deleted => "deleted".to_owned(),
        }
    }

    /// The command for one more copy, or why there can't be one.
    pub fn more(&self) -> Result<Command, String> {
        match self.changeable()? {
            CopyCount::EveryServer => {
                Err(format!("{} already goes to every server. For another copy, add a server.", short_name(&self.name)))
            }
            CopyCount::Exactly(count) if usize::from(count) >= self.cells.len() => {
                Ok(Command::SetCopies { file: self.name.clone(), copies: CopyCount::EveryServer, server: None })
            }
            CopyCount::Exactly(count) => Ok(self.set_copies(usize::from(count) + 1, None)),
        }
    }

    /// The command for one copy less, or why all are needed.
    pub fn fewer(&self) -> Result<Command, String> {
        let name = short_name(&self.name);
        match self.changeable()? {
            CopyCount::EveryServer => Ok(self.set_copies(self.places.saturating_sub(1).max(self.fewest), None)),
            CopyCount::Exactly(1) => Err(format!("{name} needs at least one copy. To delete it, press its name.")),
            CopyCount::Exactly(count) => Ok(self.set_copies(usize::from(count) - 1, None)),
        }
    }

    /// The command that gives a server a copy. It takes the place of a killed server, if there is one.
    pub fn copy_to(&self, server: ServerId) -> Command {
        self.set_copies((self.places + 1).max(self.placed.len()), Some(server))
    }

    /// The command that takes a server's copy away, unless it is needed.
    pub fn drop_from(&self, server: ServerId) -> Option<Command> {
        let is_spare = self.wanted.is_some() && self.placed.contains(&server) && self.places > self.fewest;
        (is_spare && self.has_copy_on(server)).then(|| self.set_copies(self.places - 1, Some(server)))
    }

    /// The command that gives a lost or deleted file a new text.
    pub fn rewritten(&self) -> Command {
        let placement = Placement::EveryServer.adjustable();
        Command::Write { file: self.name.clone(), content: Content::new(SAMPLE_TEXT.as_bytes()), placement }
    }

    fn changeable(&self) -> Result<CopyCount, String> {
        let name = short_name(&self.name);
        if !self.exists() {
            return Err(format!("No server has {name}, so there is nothing to copy."));
        }
        self.wanted
            .ok_or_else(|| format!("The copies of {name} were fixed when it was created. Write it under a new name."))
    }

    fn set_copies(&self, count: usize, server: Option<ServerId>) -> Command {
        let copies = CopyCount::Exactly(u8::try_from(count).unwrap_or(u8::MAX));
        Command::SetCopies { file: self.name.clone(), copies, server }
    }
}

fn is_written_since_backup(name: &str, session: &Session) -> bool {
    let mut since = given(session).rev().take_while(|command| match command {
        Command::RestoreFile { file, .. } => file != name,
        _ => !matches!(command, Command::Backup { .. } | Command::Restore { .. }),
    });
    since.any(|command| matches!(command, Command::Write { file, .. } if file == name))
}

/// The visitor has agreed to the writes that a restore undoes, so the row shows the copies that the file has now.
fn is_restored(entry: &LedgerRow, session: &Session) -> bool {
    has_visitors_backup(session)
        && session.world().recoveries().iter().any(|recovery| recovery.finished.is_some())
        && entry.copies.iter().any(|(_, health)| *health == CopyHealth::Fresh)
}

fn status(entry: &LedgerRow, copies: &[Option<&CopyView>], session: &Session, view: &View) -> Status {
    let is_under_way = || view.operations.iter().any(|one| one.file == entry.file && one.ended.is_none());
    let has_copy = copies.iter().any(Option::is_some);
    let is_deleted = session.world().acknowledged(entry.file).is_some_and(|last| last.deletes);
    // A server that has missed the deletion still has a stale copy.
    let has_tombstone = entry.copies.iter().any(|(_, health)| *health == CopyHealth::Fresh)
        && copies.iter().flatten().all(|copy| copy.health != CopyHealth::Fresh);
    match entry.verdict {
        Verdict::Safe => Status::Safe,
        Verdict::AtRisk => Status::AtRisk,
        Verdict::Unavailable => Status::Unavailable,
        Verdict::Pending if is_under_way() => Status::BeingWritten,
        Verdict::Pending => Status::NotAcknowledged,
        Verdict::LostUnacknowledged => Status::NotStored,
        Verdict::LostAcknowledged if is_deleted && (has_tombstone || !has_copy) => Status::Deleted,
        Verdict::LostAcknowledged if has_copy => Status::WriteLost,
        Verdict::LostAcknowledged => Status::Lost,
        Verdict::Deleted => Status::Deleted,
    }
}
