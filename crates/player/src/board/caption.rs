//! The caption of free play: what the visitor's last action did, and what the cluster is doing about it.

use replicarium_engine::client::Refusal;
use replicarium_engine::replication::Acks;
use replicarium_engine::sim::{NodeId, ServerId, Time};
use replicarium_engine::text::listed;
use replicarium_engine::world::{
    BackupAction, Command, EventKind, MessageKind, OperationKind, OperationView, OutcomeView, View,
};
use replicarium_session::Session;
use replicarium_stage::scene::short_text;

use super::Board;
use super::column::Column;
use super::origin::given;
use super::row::{Row, Status};
use crate::story::{Caption, Tone, Topic, list, short_name};

pub(crate) fn caption(session: &Session, view: &View, board: &Board) -> Caption {
    let mut writer = Writer { session, view, board, caption: Caption::plain(Topic::Summary, "") };
    writer.caption.parts.clear();
    match given(session).next_back() {
        Some(command) => writer.action(command),
        None => writer.opening(),
    }
    writer.caption
}

/// The running servers that a file's primary is bringing up to date.
pub(crate) fn receivers(row: &Row, board: &Board) -> Vec<ServerId> {
    if row.wanted.is_none() || !row.primary.is_some_and(|primary| row.has_copy_on(primary)) {
        return Vec::new();
    }
    let is_behind = |server: &ServerId| !row.in_sync.contains(server) || !row.has_copy_on(*server);
    running_places(row, board).filter(is_behind).collect()
}

/// Whether the visitor's last action was two writes at once, and their primary is still at work on them.
pub(crate) fn is_writing_twice(session: &Session, view: &View) -> bool {
    let [.., first, second] = &session.commands()[..session.given()] else { return false };
    first.at == second.at
        && matches!([&first.command, &second.command], [Command::Write { .. }, Command::Write { .. }])
        && view.operations.iter().rev().take(2).any(|operation| operation.ended.is_none())
}

fn running_places<'a>(row: &'a Row, board: &'a Board) -> impl Iterator<Item = ServerId> + 'a {
    let running = board.columns.iter().filter(|column| column.is_running());
    running.map(|column| column.id).filter(|server| row.placed.contains(server))
}

fn names(rows: &[&Row]) -> String {
    list(&rows.iter().map(|row| short_name(&row.name)).collect::<Vec<_>>(), 2, "files")
}

fn servers(all: &[ServerId]) -> String {
    list(all, 4, "servers")
}

struct Writer<'a> {
    session: &'a Session,
    view: &'a View,
    board: &'a Board,
    caption: Caption,
}

impl<'a> Writer<'a> {
    fn say(&mut self, tone: Tone, sentence: impl Into<String>) {
        if !self.caption.parts.is_empty() {
            self.caption.parts.push((Tone::Plain, " ".to_owned()));
        }
        self.caption.parts.push((tone, sentence.into()));
    }

    fn files(&self, is_wanted: impl Fn(&Row) -> bool) -> Vec<&'a Row> {
        self.board.files().map(AsRef::as_ref).filter(|row| is_wanted(row)).collect()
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
        let Some(primary) = self.board.row(file).and_then(|row| row.primary).filter(|_| waits_for_all) else {
            return self.summary();
        };
        let mut events = self.session.events().within(self.action_time(), self.view.now).iter();
        let sentence = if events.any(|event| matches!(event.kind, EventKind::UpdateAnswered { .. })) {
            format!("The acks have arrived, so {primary} answers the client and sends the next update.")
        } else if self.board.columns.iter().all(|column| column.queue.is_none()) {
            format!("A client writes {} twice. Both writes go to {primary}, the primary.", short_name(file))
        } else if self.view.messages.iter().any(|message| message.kind == MessageKind::Update) {
            format!("{primary} sends the first update to its replicas. The second waits in a queue.")
        } else {
            "Each replica stores the update and sends an ack. The next update waits for those acks.".to_owned()
        };
        self.say(Tone::Plain, sentence);
    }

    fn action(&mut self, command: &Command) {
        match command {
            Command::Kill { server } => self.fault(*server, "is gone, and so is its disk"),
            Command::Crash { server } => self.fault(*server, "has crashed, but its disk is intact"),
            Command::Partition { side, .. } => match side[..] {
                [NodeId::Server(server)] => self.fault(server, "is cut off from the network"),
                _ => self.change("The network is split.".to_owned()),
            },
            Command::Write { file, .. } if is_writing_twice(self.session, self.view) => self.two_writes(file),
            Command::Backup { action: BackupAction::Snapshot, .. }
                if self.has_happened(|kind| matches!(kind, EventKind::BackupTaken { .. })) =>
            {
                self.say(Tone::Plain, "The backup is made. Changes that are acknowledged later don't reach it.");
            }
            Command::Restore { .. } => self.restore(),
            Command::Write { .. } | Command::Read { .. } | Command::Delete { .. } => {
                match self.view.operations.iter().rfind(|operation| operation.started == self.action_time()) {
                    Some(operation) => self.request(operation),
                    None => self.summary(),
                }
            }
            Command::SetCopies { file, .. } => match self.board.row(file) {
                Some(row) if receivers(row, self.board).is_empty() => self.location(row),
                _ => drop(self.copying()),
            },
            Command::AddServer { .. } => {
                let newest = self.board.columns.last().map_or(ServerId(1), |column| column.id);
                self.change(format!("{newest} has joined."));
            }
            Command::RemoveServer { server } if self.board.column(*server).is_some() => {
                self.change(format!("{server} is leaving."));
            }
            Command::RemoveServer { server } => self.change(format!("{server} has been removed.")),
            Command::Restart { server } => {
                let is_empty =
                    self.has_happened(|kind| matches!(kind, EventKind::ServerRestarted { with_empty_disk: true, .. }));
                let disk = if is_empty { "an empty disk" } else { "its old disk" };
                self.change(format!("{server} restarted with {disk}."));
            }
            Command::HealAll => self.change("The network is restored.".to_owned()),
            Command::Promote { server } => {
                let led = self.files(|row| row.exists() && row.primary == Some(*server));
                self.change(if led.is_empty() {
                    format!("{server} was asked to take over as primary.")
                } else {
                    format!("{server} is the primary of {}.", names(&led))
                });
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
            self.say(Tone::Plain, "The client writes the files of the backup to the cluster.");
        } else if self.has_happened(|kind| matches!(kind, EventKind::RestoreFinished { .. })) {
            self.say(Tone::Good, "Every file is back as it was in the backup.");
        } else {
            self.say(Tone::Bad, "The restore failed, because a file could not be written.");
        }
    }

    fn change(&mut self, sentence: String) {
        self.say(Tone::Plain, sentence);
        if !self.copying() {
            self.summary();
        }
    }

    fn fault(&mut self, server: ServerId, predicate: &str) {
        self.say(Tone::Plain, format!("{server} {predicate}."));
        let has_taken_over = |column: &&Column| {
            self.board.is_primary(column.id)
                && self.has_happened(|kind| matches!(kind, EventKind::Promoted { server, .. } if *server == column.id))
        };
        let successors: Vec<ServerId> =
            self.board.columns.iter().filter(has_taken_over).map(|column| column.id).collect();
        if successors.is_empty() && self.board.files().any(|row| row.is_failing_over) {
            self.say(Tone::Plain, "A new primary is being chosen.");
        }
        if !successors.is_empty() {
            let led =
                self.files(|row| row.exists() && row.primary.is_some_and(|primary| successors.contains(&primary)));
            let scope =
                if led.len() < self.files(Row::exists).len() { format!(" of {}", names(&led)) } else { String::new() };
            self.say(Tone::Plain, format!("{} took over as primary{scope}.", listed(&successors)));
        }
        if !self.copying() {
            self.survivors();
        }
        self.losses();
        let was_cut_short = |operation: &OperationView| {
            operation.kind == OperationKind::Write
                && operation.outcome == OutcomeView::Unknown
                && operation.ended >= Some(self.action_time())
        };
        if self.view.operations.iter().any(was_cut_short)
            && self.files(|row| row.status == Status::NotAcknowledged).is_empty()
        {
            self.say(Tone::Plain, "A write got no ack.");
        }
    }

    fn survivors(&mut self) {
        let survivors = self.files(|row| row.exists() && row.status != Status::WriteLost && !row.holders.is_empty());
        if let Some(row) = survivors.iter().rfind(|row| row.status == Status::NotAcknowledged) {
            let sentence = format!(
                "{} survives on {}, but the client was never told.",
                short_name(&row.name),
                servers(&row.holders)
            );
            return self.say(Tone::Good, sentence);
        }
        match survivors[..] {
            [] => {}
            [row] => self.say(Tone::Good, format!("{} survives on {}.", short_name(&row.name), servers(&row.holders))),
            _ => self.say(Tone::Good, format!("{} survive on other servers.", names(&survivors))),
        }
    }

    fn losses(&mut self) {
        let lost = self.files(|row| row.status == Status::Lost);
        let outdated = self.files(|row| row.status == Status::WriteLost);
        let unavailable = self.files(|row| row.status == Status::Unavailable && row.holders.is_empty());
        let verb = |rows: &[&Row]| if rows.len() == 1 { "is" } else { "are" };
        if !lost.is_empty() {
            self.say(Tone::Bad, format!("{} {} lost.", names(&lost), verb(&lost)));
        }
        if !outdated.is_empty() {
            self.say(Tone::Bad, format!("An acknowledged write of {} was lost.", names(&outdated)));
        }
        if !unavailable.is_empty() {
            self.say(Tone::Strong, format!("{} {} unavailable.", names(&unavailable), verb(&unavailable)));
        }
    }

    /// Describes the copies that are being made. Returns whether there are any.
    fn copying(&mut self) -> bool {
        let rows = self.files(|row| !receivers(row, self.board).is_empty());
        let sentence = match rows[..] {
            [] => return false,
            [row @ Row { primary: Some(primary), .. }] => {
                format!("{primary} is copying {} to {}.", short_name(&row.name), servers(&receivers(row, self.board)))
            }
            // Their number changes too quickly to be read.
            _ => "Several files are being copied.".to_owned(),
        };
        self.say(Tone::Plain, sentence);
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
            self.say(
                Tone::Plain,
                format!("{safe} of {} files would survive one more failure.", self.board.files().count()),
            );
        }
        self.losses();
        if self.board.has_several_primaries() {
            self.say(Tone::Plain, "Each file has its own primary.");
        }
        if self.caption.parts.is_empty() {
            self.say(Tone::Plain, "No running server has a file.");
        }
    }

    fn location(&mut self, row: &Row) {
        let name = short_name(&row.name);
        let copies = row.cells.iter().filter(|cell| row.has_copy_on(cell.server)).count();
        let sentence = match row.holders[..] {
            [] => format!("No running server has the latest version of {name}."),
            [only] if copies == 1 => format!("{name} is only on {only}."),
            _ => format!("{name} is on {}.", servers(&row.holders)),
        };
        self.say(Tone::Plain, sentence);
    }

    fn request(&mut self, operation: &OperationView) {
        let Some(row) = self.board.row(&operation.name) else { return self.summary() };
        let name = short_name(&row.name);
        let noun = match operation.kind {
            OperationKind::Write => "write",
            OperationKind::Delete => "deletion",
            _ => "read",
        };
        match &operation.outcome {
            OutcomeView::Pending => self.pending(operation.kind, row),
            OutcomeView::Ok { content, .. } if operation.kind == OperationKind::Read => {
                let sentence = match content.as_ref().map(short_text) {
                    Some(Some(text)) => format!("The client read “{text}” from {name}."),
                    Some(None) => format!("The client read {name}."),
                    None => format!("The client found no file named {name}."),
                };
                self.say(Tone::Plain, sentence);
            }
            OutcomeView::Ok { .. } if operation.kind == OperationKind::Delete => {
                let lesson = if row.backup.is_some() {
                    "The deletion is replicated like any write."
                } else {
                    "A deletion is replicated too, so only a backup protects against it."
                };
                self.say(Tone::Plain, format!("{name} is deleted. {lesson}"));
            }
            OutcomeView::Ok { .. } => {
                self.say(Tone::Good, "The write is acknowledged.");
                self.location(row);
            }
            OutcomeView::Refused(Refusal::TooFewInSync) => {
                self.say(Tone::Bad, format!("The {noun} of {name} was refused, because too few servers are in sync."));
            }
            OutcomeView::Refused(Refusal::Restoring) => {
                self.say(Tone::Bad, format!("The {noun} of {name} was refused during the restore."));
            }
            OutcomeView::Refused(_) => self.say(Tone::Bad, format!("The {noun} of {name} failed.")),
            OutcomeView::Unknown => self.say(Tone::Bad, format!("The {noun} of {name} timed out.")),
        }
    }

    fn pending(&mut self, kind: OperationKind, row: &Row) {
        let verb = match kind {
            OperationKind::Write => "writes",
            OperationKind::Delete => "deletes",
            _ => "reads",
        };
        self.say(Tone::Plain, format!("The client {verb} {}.", short_name(&row.name)));
        let running = running_places(row, self.board).count();
        if running == 0 {
            self.say(Tone::Plain, "None of its servers can answer.");
        } else if running > 1 && kind != OperationKind::Read {
            self.say(Tone::Plain, "The change goes to the primary first, and from there to the replicas.");
        }
    }
}
