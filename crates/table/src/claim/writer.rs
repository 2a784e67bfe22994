//! The claims about any run: what the last action did, and what the cluster is doing about it.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::Acks;
use replicarium_engine::sim::{Content, FileId, NodeId, ServerId, Span, Time};
use replicarium_engine::world::{
    BackupAction, Command, EventKind, MessageKind, OperationKind, OperationView, OutcomeView, View,
};
use replicarium_session::Session;

use super::service::ServiceFact;
use super::{ClusterFact, Fate, FileFact, RequestFact, ServerFact, TableClaim, WritePhase};
use crate::grid::Grid;
use crate::grid::column::{Column, ServerState};
use crate::grid::part::Part;
use crate::grid::row::{FileRow, Status};
use crate::grid::write_rules::{is_toggle, waits_for_acks};
use crate::origin::{given, has_workload, is_free_play};
use crate::time::AFTER_ACTION;
use crate::verdicts::Verdicts;

pub fn claims(session: &Session, view: &View, grid: &Grid, verdicts: &Verdicts) -> Vec<TableClaim> {
    let mut writer = Writer { session, view, grid, claims: Vec::new(), follows_action: true };
    match given(session).next_back() {
        Some(command) if !writer.has_later_fault() => writer.action(&command.plain()),
        None if writer.is_opening() => writer.two_writes("notes.txt"),
        _ => writer.status(),
    }
    if let Some(row) = grid.coordinator_row().filter(|row| row.lacks_majority()) {
        writer.say(ClusterFact::NoMajority { is_down: matches!(row.part, Part::Coordinator { connected: 0, .. }) });
    }
    writer.services(verdicts);
    // A service has no verdict until its code has arrived.
    if writer.claims.is_empty() {
        writer.summary();
    }
    writer.claims
}

/// The running servers that a file's primary is bringing up to date.
pub fn receivers(row: &FileRow, grid: &Grid) -> Vec<ServerId> {
    if row.wanted.is_none() || !row.primary.is_some_and(|primary| row.has_copy_on(primary)) {
        return Vec::new();
    }
    let is_behind = |server: &ServerId| !row.in_sync.contains(server) || !row.has_copy_on(*server);
    running_places(row, grid).filter(is_behind).collect()
}

/// Whether the visitor's last action was two writes at once, and their primary is still at work on them.
pub fn is_writing_twice(session: &Session, view: &View) -> bool {
    let [.., first, second] = &session.commands()[..session.given()] else { return false };
    first.at == second.at
        && matches!(
            [&first.command, &second.command],
            [Command::Write { file, .. }, Command::Write { file: other, .. }] if file == other
        )
        && view.operations.iter().rev().take(2).any(|operation| operation.ended.is_none())
}

/// The server that an event has made the primary of files. A service's failover is another matter.
pub fn promoted_for_file(kind: &EventKind, session: &Session) -> Option<ServerId> {
    let EventKind::Promoted { server, group, .. } = *kind else { return None };
    let world = session.world();
    world.files().any(|file| world.group_of(file) == Some(group)).then_some(server)
}

fn running_places<'a>(row: &'a FileRow, grid: &'a Grid) -> impl Iterator<Item = ServerId> + 'a {
    let running = grid.columns.iter().filter(|column| column.is_running());
    running.map(|column| column.id).filter(|server| row.placed.contains(server))
}

fn names(rows: &[&FileRow]) -> Vec<String> {
    rows.iter().map(|row| row.name.clone()).collect()
}

impl FileRow {
    /// Where its latest version is.
    pub(crate) fn whereabouts(&self) -> FileFact {
        match self.holders[..] {
            [] if !self.offline_holders().is_empty() => FileFact::OfflineOn(self.offline_holders()),
            [_, ..] if self.protocol.splits_files() => FileFact::ShardsOn(self.holders.clone()),
            [only] if self.contents().count() == 1 => FileFact::OnlyOn(only),
            _ => FileFact::StoredOn(self.holders.clone()),
        }
    }
}

struct Writer<'a> {
    session: &'a Session,
    view: &'a View,
    grid: &'a Grid,
    claims: Vec<TableClaim>,
    /// Whether it describes an action step by step. A failover is then a step, and not an outage.
    follows_action: bool,
}

impl<'a> Writer<'a> {
    fn say(&mut self, fact: ClusterFact) {
        self.claims.push(TableClaim::Cluster(fact));
    }

    fn say_of(&mut self, row: &FileRow, fact: FileFact) {
        self.claims.push(TableClaim::File(row.name.clone(), fact));
    }

    fn say_of_all(&mut self, rows: &[&FileRow], fate: Fate) {
        if !rows.is_empty() {
            self.claims.push(TableClaim::Files(names(rows), fate));
        }
    }

    fn files(&self, is_wanted: impl Fn(&FileRow) -> bool) -> Vec<&'a FileRow> {
        self.grid.files().map(AsRef::as_ref).filter(|row| is_wanted(row)).collect()
    }

    /// The first service, and any other that is in trouble.
    fn services(&mut self, verdicts: &Verdicts) {
        for (index, service) in self.grid.services.iter().enumerate() {
            let Some(verdict) = verdicts.get(&service.name) else { continue };
            let fact = ServiceFact::new(service, verdict, self.session);
            let is_idle = matches!(fact, ServiceFact::Runs { .. }) && (index > 0 || self.claims.len() > 1);
            if !is_idle {
                self.claims.push(TableClaim::OfService(service.name.clone(), fact));
            }
        }
    }

    /// Whether the front page's scenario is still at its two writes.
    fn is_opening(&self) -> bool {
        let is_pending = self.view.operations.iter().any(|operation| operation.ended.is_none());
        let mut plan = self.session.scenario().plan.iter();
        let is_planned = plan.any(|timed| self.session.start() + timed.at.since(Time::ZERO) >= self.view.now);
        let is_alone = self.grid.services.is_empty() && !has_workload(self.session);
        is_free_play(self.session.scenario()) && is_alone && (is_pending || is_planned)
    }

    /// Whether a scenario's plan has struck since the last action, which is then old news.
    fn has_later_fault(&self) -> bool {
        let since = self.action_time();
        let mut later = self.session.events().incidents().iter().rev().take_while(|event| event.at > since);
        later.any(|event| {
            matches!(
                event.kind,
                EventKind::ServerKilled { .. }
                    | EventKind::ServerCrashed { .. }
                    | EventKind::ServerPaused { .. }
                    | EventKind::DiskWiped { .. }
                    | EventKind::ZoneFailed { .. }
                    | EventKind::LinkCut { .. }
                    | EventKind::LinkCutOneWay { .. }
                    | EventKind::Partitioned { .. }
            )
        })
    }

    /// The second write waits for the acks of the first.
    fn two_writes(&mut self, file: &str) {
        let waits_for_all = self.grid.write_rules.is_some()
            && self.view.contracts.iter().all(|contract| contract.promises.acks.by == Acks::All);
        let primary = self.grid.row(file).and_then(|row| row.primary);
        let (Some(primary), true) = (primary, waits_for_all) else { return self.summary() };
        let mut events = self.session.events().within(self.action_time(), self.view.now).iter();
        let phase = if events.any(|event| matches!(event.kind, EventKind::UpdateAnswered { .. })) {
            WritePhase::Answered
        } else if self.grid.columns.iter().all(|column| !column.has_queue) {
            WritePhase::Requested
        } else if self.view.messages.iter().any(|message| message.kind == MessageKind::Update) {
            WritePhase::Replicating
        } else {
            WritePhase::AwaitingAcks
        };
        self.claims.push(TableClaim::File(file.to_owned(), FileFact::WrittenTwice { primary, phase }));
    }

    fn action(&mut self, command: &Command) {
        match command {
            Command::Kill { server } | Command::Crash { server } | Command::Pause { server } => self.fault(*server),
            Command::Partition { side, .. } => match side[..] {
                [NodeId::Server(server)] => self.fault(server),
                _ => self.status(),
            },
            Command::Write { file, .. } if is_writing_twice(self.session, self.view) => self.two_writes(file),
            Command::Backup { action: BackupAction::Snapshot, .. }
                if self.has_happened(|kind| matches!(kind, EventKind::BackupTaken { .. })) =>
            {
                let skipped = self.files(|row| self.grid.skipped_by_backup.contains(&row.file));
                self.say(if skipped.is_empty() {
                    ClusterFact::BackedUp
                } else {
                    ClusterFact::BackedUpExcept(names(&skipped))
                });
            }
            Command::Restore { .. } | Command::RestoreFile { .. } => self.restore(),
            Command::Write { file, .. } | Command::Read { file, .. } | Command::Delete { file } => {
                let is_own = |one: &&OperationView| one.started == self.action_time() && *one.name == **file;
                match self.view.operations.iter().rfind(is_own) {
                    Some(operation) => self.request(operation),
                    None => self.status(),
                }
            }
            Command::SetCopies { file, .. } => match self.grid.row(file) {
                Some(row) if receivers(row, self.grid).is_empty() => self.location(row),
                _ if self.copying() => {}
                _ => self.summary(),
            },
            Command::AddServer { .. } | Command::AddServerToTier { .. } => {
                let newest = self.grid.columns.iter().map(|column| column.id).max().unwrap_or(ServerId(1));
                self.change(TableClaim::Server(newest, ServerFact::Joined));
            }
            Command::RemoveServer { server } if self.grid.column(*server).is_some() => {
                self.change(TableClaim::Server(*server, ServerFact::Leaving));
            }
            Command::RemoveServer { server } => self.change(TableClaim::Server(*server, ServerFact::Removed)),
            Command::Restart { server } => self.restart(*server),
            Command::HealAll => self.change(TableClaim::Cluster(ClusterFact::Healed)),
            Command::Promote { server } | Command::TakeOver { server, .. } => {
                let led = self.files(|row| row.exists() && row.primary == Some(*server));
                let role = self.grid.roles.leader;
                let fact = if led.is_empty() { ServerFact::AskedToLead } else { ServerFact::Leads(role, names(&led)) };
                self.change(TableClaim::Server(*server, fact));
            }
            Command::SetPolicy { .. } if is_toggle(command) => {
                self.say(ClusterFact::WaitsForAcks(waits_for_acks(&self.session.settings().policy)));
            }
            Command::AddService { .. }
            | Command::SetInstances { .. }
            | Command::SetService { .. }
            | Command::SetTraffic { .. }
                if !self.grid.services.is_empty() =>
            {
                self.losses();
            }
            _ => self.status(),
        }
    }

    fn action_time(&self) -> Time {
        self.session.commands()[..self.session.given()].last().map_or(self.session.start(), |timed| timed.at)
    }

    /// Whether such an event has happened since the last action.
    fn has_happened(&self, is_wanted: impl Fn(&EventKind) -> bool) -> bool {
        let since = self.action_time();
        let recent = self.session.events().incidents().iter().rev().take_while(|event| event.at >= since);
        recent.map(|event| &event.kind).any(is_wanted)
    }

    /// Says who leads which files now, because a former primary's return can look like a split brain.
    fn restart(&mut self, server: ServerId) {
        let is_empty = self.has_happened(
            |kind| matches!(kind, EventKind::ServerRestarted { server: own, with_empty_disk: true } if *own == server),
        );
        let roles = self.grid.roles;
        let led = self.files(|row| row.exists() && row.primary == Some(server));
        let followed = self.files(|row| {
            row.exists() && row.placed.contains(&server) && row.primary.is_some_and(|primary| primary != server)
        });
        let has_new_primary =
            self.has_happened(|kind| promoted_for_file(kind, self.session).is_some_and(|promoted| promoted != server));
        let primary = followed.first().and_then(|row| row.primary);
        let primary = primary.filter(|primary| followed.iter().all(|row| row.primary == Some(*primary)));
        let Some(primary) = primary.filter(|_| !is_empty && !has_new_primary) else {
            return self.change(TableClaim::Server(server, ServerFact::Restarted { is_empty }));
        };
        let is_all = followed.len() == self.files(FileRow::exists).len();
        let files = if is_all { None } else { Some(names(&followed)) };
        let rejoined = TableClaim::Server(server, ServerFact::Rejoined { roles, primary, files });
        if led.is_empty() {
            return self.change(rejoined);
        }
        self.claims.push(rejoined);
        self.change(TableClaim::Server(server, ServerFact::Leads(roles.leader, names(&led))));
    }

    fn restore(&mut self) {
        if self.session.world().is_restoring() {
            self.say(ClusterFact::Restoring);
        } else if self.has_happened(|kind| matches!(kind, EventKind::RestoreFinished { .. })) {
            let only = self.session.recoveries().last().and_then(|restore| restore.file.clone());
            self.say(ClusterFact::Restored(only));
        } else {
            self.say(ClusterFact::RestoreFailed);
        }
    }

    fn change(&mut self, claim: TableClaim) {
        self.claims.push(claim);
        if !self.copying() {
            self.summary();
        }
    }

    /// What is broken, and what is left.
    fn status(&mut self) {
        self.follows_action = false;
        let with_state = |state| -> Vec<ServerId> {
            self.grid.columns.iter().filter(|column| column.state == state).map(|column| column.id).collect()
        };
        for state in [ServerState::Killed, ServerState::Crashed, ServerState::Paused, ServerState::CutOff] {
            let mut servers = with_state(state);
            for zone in &self.grid.zones {
                let fact = match state {
                    ServerState::Crashed if !zone.has_power => ClusterFact::ZoneWithoutPower(zone.id),
                    ServerState::CutOff if zone.is_cut_off && zone.has_power => ClusterFact::ZoneCutOff(zone.id),
                    _ => continue,
                };
                self.claims.push(TableClaim::Cluster(fact));
                servers.retain(|server| !zone.servers.contains(server));
            }
            if !servers.is_empty() {
                self.claims.push(TableClaim::Servers(servers, state));
            }
        }
        let cuts = self.view.links.iter().chain(&self.view.client_cuts).filter(|link| link.cut).count();
        if cuts > 0 && with_state(ServerState::CutOff).is_empty() {
            self.say(ClusterFact::LinksCut(cuts));
        }
        if self.grid.services.is_empty() {
            self.summary();
        } else {
            self.losses();
        }
    }

    fn fault(&mut self, server: ServerId) {
        self.claims.push(match self.grid.column(server) {
            Some(column) if column.is_running() => return self.status(),
            Some(column) => TableClaim::Servers(vec![server], column.state),
            // A leaving server can leave after its fault.
            None => TableClaim::Server(server, ServerFact::Removed),
        });
        let unacknowledged = self.files(|row| row.status == Status::NotAcknowledged && !row.holders.is_empty());
        if let Some(row) = unacknowledged.last() {
            self.say_of(row, FileFact::SurvivesUnacknowledged(row.holders.clone()));
        }
        let earlier = self.losses();
        // A new loss matters more than a failover. The rows say which files survive.
        let is_hit = |row: &FileRow| row.holders.is_empty() && row.placed.contains(&server);
        let took_last_copy = self.grid.files().any(|row| is_hit(row) && !earlier.contains(&row.file));
        if !took_last_copy && !self.failover(server) {
            self.copying();
        }
        let was_cut_short = |operation: &OperationView| {
            operation.kind == OperationKind::Write
                && operation.outcome == OutcomeView::Unknown
                && operation.ended >= Some(self.action_time())
        };
        if self.view.operations.iter().any(was_cut_short)
            && self.files(|row| row.status == Status::NotAcknowledged).is_empty()
        {
            self.say(ClusterFact::WriteUnanswered);
        }
    }

    /// Describes the failover that follows a server's fault. Returns whether there is one.
    fn failover(&mut self, failed: ServerId) -> bool {
        let role = self.grid.roles.leader;
        if self.grid.files().any(|row| row.is_failing_over) {
            if self.grid.failovers.iter().any(|failover| failover.old == failed && failover.successor().is_none()) {
                self.claims.push(TableClaim::Server(failed, ServerFact::Silent(role)));
            } else {
                self.say(ClusterFact::Electing(role));
            }
            return true;
        }
        let has_elections = self.session.description().has_elections();
        let has_taken_over = |column: &&Column| {
            let is_takeover = |kind: &EventKind| match kind {
                EventKind::BecamePrimary { server, .. } => has_elections && *server == column.id,
                _ => promoted_for_file(kind, self.session) == Some(column.id),
            };
            self.grid.leads_a_file(column.id) && self.has_happened(is_takeover)
        };
        let successors: Vec<ServerId> =
            self.grid.columns.iter().filter(has_taken_over).map(|column| column.id).collect();
        if successors.is_empty() {
            return false;
        }
        let led = self.files(|row| row.exists() && row.primary.is_some_and(|primary| successors.contains(&primary)));
        let files = if led.len() < self.files(FileRow::exists).len() { Some(names(&led)) } else { None };
        self.say(ClusterFact::TookOver { role, servers: successors, files });
        true
    }

    /// Describes the damage to the files. Returns those that were lost before the last action, which is not to blame.
    fn losses(&mut self) -> Vec<FileId> {
        let earlier = self.earlier_losses();
        self.name_losses(&earlier);
        // A server that has just come back may end an outage before anyone could read of it.
        let has_settled = self.session.given() == 0 || self.view.now >= self.action_time() + AFTER_ACTION;
        let is_stuck = |row: &FileRow| {
            let needs_help = || self.session.advice(row.file).is_some_and(|advice| advice.blocker.stops_requests());
            !row.protocol.has_leader() || (has_settled && (!self.follows_action || needs_help()))
        };
        let unavailable =
            self.files(|row| row.status == Status::Unavailable && (row.holders.is_empty() || is_stuck(row)));
        self.say_of_all(&unavailable, Fate::Unavailable);
        if let Some(row) = self.files(|row| row.corrupt_copies() > 0).first() {
            self.say_of(row, FileFact::Corrupt(row.corrupt_copies()));
        }
        if let Some((row, sites)) =
            self.grid.files().find_map(|row| Some((row, self.session.site_difference(row.file)?)))
        {
            self.say_of(row, FileFact::Differs(sites));
        }
        earlier
    }

    fn name_losses(&mut self, except: &[FileId]) {
        for (status, fate) in [(Status::Lost, Fate::Lost), (Status::WriteLost, Fate::WriteLost)] {
            self.say_of_all(&self.files(|row| row.status == status && !except.contains(&row.file)), fate);
        }
    }

    fn earlier_losses(&self) -> Vec<FileId> {
        let lost = self.files(|row| matches!(row.status, Status::Lost | Status::WriteLost));
        if lost.is_empty() || self.action_time() == self.session.start() {
            return Vec::new();
        }
        let mut before = self.session.clone();
        before.seek(self.action_time() - Span::from_micros(1));
        let damage = |session: &Session, file: FileId| {
            let copies = session.world().ledger_row(file).copies;
            (session.lost_writes(file), copies.iter().all(|(_, health)| *health == CopyHealth::Missing))
        };
        let existed = |file: &FileId| before.world().files().any(|earlier| earlier == *file);
        let files = lost.iter().map(|row| row.file).filter(existed);
        files.filter(|file| damage(&before, *file) == damage(self.session, *file)).collect()
    }

    /// Describes the copies that are being made. Returns whether there are any.
    fn copying(&mut self) -> bool {
        let rows = self.files(|row| !receivers(row, self.grid).is_empty());
        match rows[..] {
            [] => return false,
            [row @ FileRow { primary: Some(primary), .. }] => {
                self.say_of(row, FileFact::Copying { from: *primary, to: receivers(row, self.grid) });
            }
            // Their number changes too quickly to be read.
            _ => self.say(ClusterFact::CopyingSeveral),
        }
        true
    }

    fn summary(&mut self) {
        self.losses();
        let is_damaged = |row: &FileRow| matches!(row.status, Status::Lost | Status::WriteLost | Status::Unavailable);
        let stored = self.files(|row| !is_damaged(row) && !row.holders.is_empty());
        if stored.len() <= 2 {
            for row in stored {
                self.location(row);
            }
        } else {
            let safe = stored.iter().filter(|row| row.status == Status::Safe).count();
            self.say(ClusterFact::SafeFiles { safe, total: self.grid.files().count() });
        }
        if self.claims.is_empty() {
            self.name_losses(&[]);
            if let Some(row) = self.files(|row| row.status == Status::Unavailable).first() {
                self.location(row);
            }
        }
        if self.claims.is_empty() {
            self.say(ClusterFact::NoFiles);
        }
    }

    fn location(&mut self, row: &FileRow) {
        self.say_of(row, row.whereabouts());
    }

    fn request(&mut self, operation: &OperationView) {
        let Some(row) = self.grid.row(&operation.name) else {
            if matches!(operation.outcome, OutcomeView::Ok { content: None, .. })
                && operation.kind == OperationKind::Read
            {
                let fact = RequestFact::Returned(None);
                return self.claims.push(TableClaim::Request(operation.name.to_string(), operation.kind, fact));
            }
            return self.summary();
        };
        let kind = operation.kind;
        let running = running_places(row, self.grid).count();
        let mut say = |fact| self.claims.push(TableClaim::Request(row.name.clone(), kind, fact));
        match &operation.outcome {
            OutcomeView::Pending => {
                say(RequestFact::Pending);
                if running == 0 && row.primary.is_none() {
                    say(RequestFact::NoServerAnswers);
                }
            }
            OutcomeView::Ok { content, .. } if kind == OperationKind::Read => {
                say(if content.as_ref().is_some_and(Content::is_corrupt) {
                    RequestFact::Corrupt
                } else if self.session.missed_by(operation.id).is_some() {
                    RequestFact::Stale
                } else if operation.siblings.len() > 1 {
                    RequestFact::Siblings(operation.siblings.len())
                } else {
                    RequestFact::Returned(content.clone())
                });
            }
            OutcomeView::Ok { .. } if kind == OperationKind::Delete => {
                say(RequestFact::Deleted { has_backup: row.backup.is_some() });
            }
            OutcomeView::Ok { .. } => {
                say(RequestFact::Acknowledged);
                let is_timed = !self.grid.services.is_empty() || given(self.session).any(is_toggle);
                if is_timed && let Some(ended) = operation.ended {
                    say(RequestFact::Took(ended.since(operation.started)));
                }
                if matches!(row.status, Status::Lost | Status::WriteLost) && row.holders.is_empty() {
                    self.losses();
                } else {
                    self.location(row);
                }
            }
            OutcomeView::Refused(refusal) => say(RequestFact::Refused(*refusal)),
            OutcomeView::Unknown => say(RequestFact::TimedOut),
        }
    }
}
