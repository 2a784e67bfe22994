//! The caption of free play: what the visitor's last action did, and what the cluster is doing about it.

use replicarium_engine::replication::Acks;
use replicarium_engine::sim::{NodeId, ServerId, Time};
use replicarium_engine::world::{
    BackupAction, Command, EventKind, MessageKind, OperationKind, OperationView, OutcomeView, View,
};
use replicarium_session::Session;

use super::service::ServiceFact;
use super::{ClusterFact, Fate, FileFact, RequestFact, ServerFact, TableClaim, WritePhase};
use crate::grid::Grid;
use crate::grid::column::Column;
use crate::grid::row::{FileRow, Status};
use crate::grid::write_rules::{is_toggle, waits_for_acks};
use crate::origin::given;
use crate::verdicts::Verdicts;

pub fn claims(session: &Session, view: &View, grid: &Grid, verdicts: &Verdicts) -> Vec<TableClaim> {
    let mut writer = Writer { session, view, grid, claims: Vec::new() };
    match given(session).next_back() {
        Some(command) => writer.action(command),
        None if grid.services.is_empty() => writer.opening(),
        None => {}
    }
    writer.services(verdicts);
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
        && matches!([&first.command, &second.command], [Command::Write { .. }, Command::Write { .. }])
        && view.operations.iter().rev().take(2).any(|operation| operation.ended.is_none())
}

/// The server that an event has made the primary of files. A service's failover is another matter.
pub fn promoted_for_file(kind: &EventKind, session: &Session) -> Option<ServerId> {
    let EventKind::Promoted { server, group, .. } = *kind else { return None };
    let world = session.world();
    let mut services = world.service_names().filter_map(|name| world.describe_service(name));
    services.all(|service| world.group_of(service.id) != Some(group)).then_some(server)
}

fn running_places<'a>(row: &'a FileRow, grid: &'a Grid) -> impl Iterator<Item = ServerId> + 'a {
    let running = grid.columns.iter().filter(|column| column.is_running());
    running.map(|column| column.id).filter(|server| row.placed.contains(server))
}

fn names(rows: &[&FileRow]) -> Vec<String> {
    rows.iter().map(|row| row.name.clone()).collect()
}

struct Writer<'a> {
    session: &'a Session,
    view: &'a View,
    grid: &'a Grid,
    claims: Vec<TableClaim>,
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
            let fact = ServiceFact::of(service, verdict, self.session);
            let is_idle = matches!(fact, ServiceFact::Runs { .. }) && (index > 0 || self.claims.len() > 1);
            if !is_idle {
                self.claims.push(TableClaim::OfService(service.name.clone(), fact));
            }
        }
    }

    fn opening(&mut self) {
        let is_pending = self.view.operations.iter().any(|operation| operation.ended.is_none());
        let is_planned = self
            .session
            .scenario()
            .plan
            .iter()
            .any(|timed| self.session.start() + timed.at.since(Time::ZERO) >= self.view.now);
        if is_pending || is_planned { self.two_writes("notes.txt") } else { self.summary() }
    }

    /// The second write waits for the acks of the first.
    fn two_writes(&mut self, file: &str) {
        let waits_for_all = self.view.contracts.iter().all(|contract| contract.promises.acks.by == Acks::All);
        let Some(primary) = self.grid.row(file).and_then(|row| row.primary).filter(|_| waits_for_all) else {
            return self.summary();
        };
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
            Command::Kill { server } => self.fault(*server, ServerFact::Killed),
            Command::Crash { server } => self.fault(*server, ServerFact::Crashed),
            Command::Partition { side, .. } => match side[..] {
                [NodeId::Server(server)] => self.fault(server, ServerFact::CutOff),
                _ => self.change(TableClaim::Cluster(ClusterFact::Split)),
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
            Command::Write { .. } | Command::Read { .. } | Command::Delete { .. } => {
                match self.view.operations.iter().rfind(|operation| operation.started == self.action_time()) {
                    Some(operation) => self.request(operation),
                    None => self.summary(),
                }
            }
            Command::SetCopies { file, .. } => match self.grid.row(file) {
                Some(row) if receivers(row, self.grid).is_empty() => self.location(row),
                _ => drop(self.copying()),
            },
            Command::AddServer { .. } => {
                let newest = self.grid.columns.last().map_or(ServerId(1), |column| column.id);
                self.change(TableClaim::Server(newest, ServerFact::Joined));
            }
            Command::RemoveServer { server } if self.grid.column(*server).is_some() => {
                self.change(TableClaim::Server(*server, ServerFact::Leaving));
            }
            Command::RemoveServer { server } => self.change(TableClaim::Server(*server, ServerFact::Removed)),
            Command::Restart { server } => {
                let is_empty =
                    self.has_happened(|kind| matches!(kind, EventKind::ServerRestarted { with_empty_disk: true, .. }));
                self.change(TableClaim::Server(*server, ServerFact::Restarted { is_empty }));
            }
            Command::HealAll => self.change(TableClaim::Cluster(ClusterFact::Healed)),
            Command::Promote { server } | Command::TakeOver { server, .. } => {
                let led = self.files(|row| row.exists() && row.primary == Some(*server));
                let fact = if led.is_empty() { ServerFact::AskedToLead } else { ServerFact::Leads(names(&led)) };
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
            _ => self.summary(),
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

    fn fault(&mut self, server: ServerId, fact: ServerFact) {
        // A leaving server can leave after its fault.
        let fact =
            if fact == ServerFact::Killed || self.grid.column(server).is_some() { fact } else { ServerFact::Removed };
        self.claims.push(TableClaim::Server(server, fact));
        let unacknowledged = self.files(|row| row.status == Status::NotAcknowledged && !row.holders.is_empty());
        if let Some(row) = unacknowledged.last() {
            self.say_of(row, FileFact::SurvivesUnacknowledged(row.holders.clone()));
        }
        self.losses();
        // A new loss matters more than a failover. The rows say which files survive.
        let took_last_copy = self.grid.files().any(|row| row.holders.is_empty() && row.placed.contains(&server));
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
        if self.grid.files().any(|row| row.is_failing_over) {
            if self.grid.failovers.iter().any(|failover| failover.old == failed && failover.successor().is_none()) {
                self.claims.push(TableClaim::Server(failed, ServerFact::Silent));
            } else {
                self.say(ClusterFact::Electing);
            }
            return true;
        }
        let has_taken_over = |column: &&Column| {
            self.grid.leads_a_file(column.id)
                && self.has_happened(|kind| promoted_for_file(kind, self.session) == Some(column.id))
        };
        let successors: Vec<ServerId> =
            self.grid.columns.iter().filter(has_taken_over).map(|column| column.id).collect();
        if successors.is_empty() {
            return false;
        }
        let led = self.files(|row| row.exists() && row.primary.is_some_and(|primary| successors.contains(&primary)));
        let files = (led.len() < self.files(FileRow::exists).len()).then(|| names(&led));
        self.say(ClusterFact::TookOver { servers: successors, files });
        true
    }

    fn losses(&mut self) {
        let unavailable = self.files(|row| row.status == Status::Unavailable && row.holders.is_empty());
        self.say_of_all(&self.files(|row| row.status == Status::Lost), Fate::Lost);
        self.say_of_all(&self.files(|row| row.status == Status::WriteLost), Fate::WriteLost);
        self.say_of_all(&unavailable, Fate::Unavailable);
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
        let stored = self.files(|row| row.status != Status::WriteLost && !row.holders.is_empty());
        if stored.len() <= 2 {
            for row in stored {
                self.location(row);
            }
        } else {
            let safe = stored.iter().filter(|row| row.status == Status::Safe).count();
            self.say(ClusterFact::SafeFiles { safe, total: self.grid.files().count() });
        }
        self.losses();
        if self.grid.has_several_primaries() {
            self.say(ClusterFact::SeveralPrimaries);
        }
        if self.claims.is_empty() {
            self.say(ClusterFact::NoFiles);
        }
    }

    fn location(&mut self, row: &FileRow) {
        match row.holders[..] {
            [only] if row.contents().count() == 1 => self.say_of(row, FileFact::OnlyOn(only)),
            _ => self.say_of(row, FileFact::StoredOn(row.holders.clone())),
        }
    }

    fn request(&mut self, operation: &OperationView) {
        let Some(row) = self.grid.row(&operation.name) else { return self.summary() };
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
                say(RequestFact::Returned(content.clone()));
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
                self.location(row);
            }
            OutcomeView::Refused(refusal) => say(RequestFact::Refused(*refusal)),
            OutcomeView::Unknown => say(RequestFact::TimedOut),
        }
    }
}
