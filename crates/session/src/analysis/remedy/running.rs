//! Changes that are made by commands in a running cluster: more copies, the servers for them, and one safer rule.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::{CopyCount, counted};
use replicarium_engine::sim::{FileId, NodeId, ServerId, Span, Time};
use replicarium_engine::text::{listed, shortened};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, ServerStatus, ServerView, View};
use replicarium_scenario::TimedCommand;

use super::RemedyChange;
use crate::analysis::adjustable::wanted_copies;
use crate::analysis::write_probe::refuses_writes;
use crate::session::Session;

/// Long enough for new servers to get their copies, and for a loss to show.
pub(super) const SETTLING: Span = Span::from_millis(3_000);
/// More files than this are only counted.
const NAMES_LIMIT: usize = 2;

/// A running cluster, and the attack that it has to survive.
pub(crate) struct RunningCluster {
    pub session: Session,
    /// The times are counted from the start of the attack.
    pub attack: Vec<TimedCommand>,
    /// The files that the attack loses.
    pub files: Vec<String>,
    pub servers_limit: usize,
}

/// The commands that make some changes.
#[derive(Default)]
pub(crate) struct Reconfiguration {
    pub commands: Vec<Command>,
    /// Each is an imperative in lower case.
    pub clauses: Vec<String>,
}

impl RunningCluster {
    /// The fewest copies come first, and with each number the cheapest rule.
    pub fn candidates(&self) -> Vec<Vec<RemedyChange>> {
        let policy = self.session.settings().policy;
        let with_copies = |copies: u8| {
            let more = RemedyChange::Copies { copies };
            let rules = policy.remedies(copies.into(), false).into_iter();
            [vec![more]].into_iter().chain(rules.map(move |rule| vec![more, RemedyChange::Rule(rule)]))
        };
        (2..=u8::try_from(self.servers_limit).unwrap_or(u8::MAX)).flat_map(with_copies).collect()
    }

    /// The cluster with the changes, if it survives the attack and takes writes while a server is down.
    pub fn survivor(&self, changes: &[RemedyChange]) -> Option<Session> {
        let mut session = self.session.clone();
        for command in self.reconfiguration(changes)?.commands {
            session.apply(command).ok()?;
        }
        session.advance(session.now() + SETTLING);
        let world = session.copy_of_world();
        let is_available = |file: FileId| !refuses_writes(&world, &world.ledger_row(file), 1);
        (self.withstands_attack(&session) && self.affected(changes).into_iter().all(is_available)).then_some(session)
    }

    /// None if they would change nothing.
    pub fn reconfiguration(&self, changes: &[RemedyChange]) -> Option<Reconfiguration> {
        let mut result = Reconfiguration::default();
        for change in changes {
            match *change {
                RemedyChange::Copies { copies } => {
                    self.provide_servers(copies.into(), &mut result);
                    self.raise_copies(&self.affected(changes), copies, &mut result);
                }
                RemedyChange::Rule(rule) => {
                    let mut policy = self.session.settings().policy;
                    rule.apply(&mut policy);
                    result.commands.push(Command::SetPolicy { changes: vec![policy.change(rule.name())?] });
                    let needed = policy.promises().acks.in_sync_min;
                    result.clauses.push(if needed > self.session.settings().policy.promises().acks.in_sync_min {
                        format!("refuse a write that fewer than {needed} servers can store")
                    } else {
                        rule.describe()
                    });
                }
                _ => return None,
            }
        }
        (!result.commands.is_empty()).then_some(result)
    }

    /// A refused command would make a survival meaningless.
    fn withstands_attack(&self, before: &Session) -> bool {
        let mut session = before.clone();
        for TimedCommand { at, command } in &self.attack {
            session.advance(before.now() + at.since(Time::ZERO));
            if session.apply(command.clone()).is_err() {
                return false;
            }
        }
        session.advance(session.now() + SETTLING);
        let is_known = |file| session.lost_writes(file).iter().all(|lost| before.lost_writes(file).contains(lost));
        existing_files(before).into_iter().all(is_known)
    }

    /// A rule applies to every file.
    fn affected(&self, changes: &[RemedyChange]) -> Vec<FileId> {
        let has_rule = changes.iter().any(|change| change.rule().is_some());
        let mut files = existing_files(&self.session);
        files.retain(|file| has_rule || self.files.iter().any(|name| name == self.session.file_name(*file)));
        files
    }

    pub(super) fn provide_servers(&self, needed: usize, result: &mut Reconfiguration) {
        let view = self.session.view();
        let staying = || view.servers.iter().filter(|server| self.session.is_staying(server.id));
        let is_killed = |server: &&ServerView| server.status == ServerStatus::Killed;
        let missing = needed.saturating_sub(staying().filter(|server| !is_killed(server)).count());
        let added = missing.min(self.servers_limit.saturating_sub(view.servers.len()));
        // A killed server comes back empty, so it can stand in for a new one.
        let absent =
            staying().filter(|server| !is_killed(server)).chain(staying().filter(is_killed).take(missing - added));
        let mut revived: Vec<ServerId> = Vec::new();
        for server in absent {
            let Some(command) = revival(server, &view) else { continue };
            revived.push(server.id);
            result.commands.extend((!result.commands.contains(&command)).then_some(command));
        }
        if !revived.is_empty() {
            result.clauses.push(format!("bring back {}", listed(&revived)));
        }
        if added > 0 {
            result.commands.extend(std::iter::repeat_n(Command::AddServer { zone: None }, added));
            result.clauses.push(if added == 1 { "add a server".to_owned() } else { format!("add {added} servers") });
        }
    }

    pub(super) fn raise_copies(&self, files: &[FileId], copies: u8, result: &mut Reconfiguration) {
        let has_fewer = |file: &&FileId| matches!(wanted_copies(&self.session.world, **file), Some(CopyCount::Exactly(count)) if count < copies);
        let names: Vec<&str> = files.iter().filter(has_fewer).map(|file| self.session.file_name(*file)).collect();
        let raise = |name: &&str| Command::SetCopies {
            file: (*name).to_owned(),
            copies: CopyCount::Exactly(copies),
            server: None,
        };
        result.commands.extend(names.iter().map(raise));
        let files = match names.len() {
            0 => return,
            1..=NAMES_LIMIT => listed(&names.iter().map(|name| shortened(name)).collect::<Vec<_>>()),
            count => counted(count as u64, "file"),
        };
        result.clauses.push(format!("keep {copies} copies of {files}"));
    }
}

/// The files that some server has, and that are not deleted.
fn existing_files(session: &Session) -> Vec<FileId> {
    let has_copy = |row: &LedgerRow| row.copies.iter().any(|(_, health)| *health != CopyHealth::Missing);
    let rows = session.world.ledger().rows.into_iter();
    rows.filter(|row| row.verdict != Verdict::Deleted && has_copy(row)).map(|row| row.file).collect()
}

/// The command that brings a server back, unless it is in service.
fn revival(server: &ServerView, view: &View) -> Option<Command> {
    let id = server.id;
    match server.status {
        ServerStatus::Killed | ServerStatus::Crashed => Some(Command::Restart { server: id }),
        ServerStatus::Paused => Some(Command::Resume { server: id }),
        ServerStatus::Up => {
            let mut cuts = view.links.iter().filter(|link| link.cut && link.first == id.into());
            cuts.any(|link| matches!(link.second, NodeId::Coordinator(_))).then_some(Command::HealAll)
        }
    }
}
