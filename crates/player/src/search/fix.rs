//! The fix for an attack: the fewest copies, and at most one safer setting, with which the files survive it and a
//! short search too. They must still take writes while a server is down.

use replicarium_engine::replication::{CopyCount, PolicyRemedy, counted};
use replicarium_engine::sim::Span;
use replicarium_engine::text::listed;
use replicarium_engine::world::Command;
use replicarium_scenario::TimedCommand;
use replicarium_session::Session;
use replicarium_session::analysis::{Search, SearchSettings};

use super::cost::refuses;
use super::replay::Replay;
use crate::action::SERVERS_LIMIT;
use crate::board::Board;
use crate::board::column::{Column, ServerState};
use crate::board::request::ADD_SERVER;
use crate::board::row::Row;
use crate::board::trial::Fix;
use crate::story::{list, short_name};

/// Long enough for new servers to get their copies.
const COPYING: Span = Span::from_millis(3_000);

/// What the search for a fix has come to.
pub(super) enum FixProgress {
    Open,
    /// The sentence says how it was tested.
    Found(Fix, String),
    None,
}

pub(super) struct FixSearch {
    session: Session,
    attack: Vec<TimedCommand>,
    /// The files that the attack loses.
    files: Vec<String>,
    settings: SearchSettings,
    /// The number of copies that was tried last.
    copies: usize,
    /// The settings that are yet to be tried with that number, the cheapest last.
    remedies: Vec<PolicyRemedy>,
    confirming: Option<(Fix, Box<Search>)>,
}

impl FixSearch {
    /// `files` is not empty. `settings` are those of the search that confirms a fix.
    pub(super) fn new(
        session: Session,
        attack: Vec<TimedCommand>,
        files: Vec<String>,
        mut settings: SearchSettings,
    ) -> Self {
        settings.file = files.first().cloned();
        Self { session, attack, files, settings, copies: 1, remedies: Vec::new(), confirming: None }
    }

    pub(super) fn go_on(&mut self, has_time: &mut dyn FnMut() -> bool) -> FixProgress {
        let Some((fix, mut search)) = self.confirming.take() else { return self.try_next() };
        let is_open = search.go_on(&mut *has_time).is_some();
        if search.has_found() {
            return FixProgress::Open;
        }
        if is_open {
            self.confirming = Some((fix, search));
            return FixProgress::Open;
        }
        let Ok(Some(result)) = search.result() else { return FixProgress::Open };
        let runs = counted(result.coverage.schedules, "other run");
        let file = short_name(&self.files[0]);
        let tested = format!(
            "The fix is to {}. With it, the same attack loses nothing, and {file} lost no write in {runs}.",
            fix.description
        );
        FixProgress::Found(fix, tested)
    }

    fn try_next(&mut self) -> FixProgress {
        let remedy = self.remedies.pop();
        if remedy.is_none() {
            self.copies += 1;
            self.remedies = self.session.settings().policy.remedies(self.copies, false);
            self.remedies.reverse();
        }
        if self.copies > SERVERS_LIMIT {
            return FixProgress::None;
        }
        self.confirming = self.candidate(remedy).and_then(|fix| {
            let search = Search::new(&self.survivor(&fix)?, self.settings.clone()).ok()?;
            Some((fix, Box::new(search)))
        });
        FixProgress::Open
    }

    /// The run with a fix, if it then withstands the attack.
    fn survivor(&self, fix: &Fix) -> Option<Session> {
        let mut session = self.session.clone();
        for command in &fix.commands {
            session.apply(command.clone()).ok()?;
        }
        session.advance(session.now() + COPYING);
        let replay = Replay::of(&self.attack, &session);
        if !replay.is_complete || !replay.losses.is_empty() {
            return None;
        }
        let changes_policy = fix.commands.iter().any(|command| matches!(command, Command::SetPolicy { .. }));
        let world = session.copy_of_world();
        let is_available = |row: &&Row| !refuses(&world, &world.ledger_row(row.file), 1);
        self.affected(&Board::now(&session), changes_policy).iter().all(is_available).then_some(session)
    }

    /// A setting applies to every file.
    fn affected<'a>(&self, board: &'a Board, changes_policy: bool) -> Vec<&'a Row> {
        let files = board.files().map(AsRef::as_ref);
        files.filter(|row| self.files.contains(&row.name) || changes_policy && row.exists()).collect()
    }

    /// Enough running servers, and the present number of copies for each file.
    fn candidate(&self, remedy: Option<PolicyRemedy>) -> Option<Fix> {
        let board = Board::now(&self.session);
        let is_killed = |column: &&Column| column.state == ServerState::Killed;
        let staying = || board.columns.iter().filter(|column| !column.is_leaving);
        let away = staying().filter(|column| !column.is_running() && !is_killed(column));
        let missing = self.copies.saturating_sub(staying().filter(|column| !is_killed(column)).count());
        let added = missing.min(SERVERS_LIMIT.saturating_sub(board.columns.len()));
        // A killed server comes back empty, so it can stand in for a new one.
        let revived: Vec<&Column> = away.chain(staying().filter(is_killed).take(missing - added)).collect();

        let mut commands = Vec::new();
        let mut parts = Vec::new();
        for column in &revived {
            let command =
                if column.state == ServerState::CutOff { Command::HealAll } else { column.main_button().command };
            commands.extend((!commands.contains(&command)).then_some(command));
        }
        if !revived.is_empty() {
            parts.push(format!("bring back {}", listed(&revived.iter().map(|column| column.id).collect::<Vec<_>>())));
        }
        if added > 0 {
            commands.extend(std::iter::repeat_n(ADD_SERVER, added));
            parts.push(if added == 1 { "add a server".to_owned() } else { format!("add {added} servers") });
        }
        let copies = CopyCount::Exactly(u8::try_from(self.copies).ok()?);
        let mut raised = Vec::new();
        for row in self.affected(&board, remedy.is_some()) {
            match row.wanted {
                Some(CopyCount::Exactly(count)) if usize::from(count) < self.copies => {
                    commands.push(Command::SetCopies { file: row.name.clone(), copies, server: None });
                    raised.push(short_name(&row.name));
                }
                _ => {}
            }
        }
        if !raised.is_empty() {
            parts.push(format!("keep {} copies of {}", self.copies, list(&raised, 2, "files")));
        }
        if let Some(remedy) = remedy {
            let mut policy = self.session.settings().policy;
            remedy.apply(&mut policy);
            commands.push(Command::SetPolicy { changes: vec![policy.change(remedy.name())?] });
            parts.push(remedy.describe());
        }
        (!commands.is_empty()).then(|| Fix { description: listed(&parts), commands })
    }
}
