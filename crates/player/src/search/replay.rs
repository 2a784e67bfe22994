//! Plays an attack in a copy of the visitor's run, and keeps a picture of each step.

use std::rc::Rc;

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{Content, FileId, NodeId, ServerId, Span, Time};
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_engine::world::{Command, Direction, FileRequest, OutcomeView};
use replicarium_scenario::TimedCommand;
use replicarium_session::analysis::Counterexample;
use replicarium_session::{Session, command_label};
use replicarium_stage::scene::short_text;
use replicarium_stage::words::short_name;
use replicarium_stage::words::shortened;
use replicarium_table::grid::Grid;
use replicarium_table::grid::row::{CellState, FileRow};
use replicarium_table::trial::{AttackStep, Loss, StepLabel, Stoppage, Trial};

/// The time after the last command in which a loss would have shown.
const SETTLING: Span = Span::from_millis(3_000);
const TEXT_CHARACTERS: usize = 28;

/// The commands that a search has added to a run. Their times are counted from its present.
///
/// The visitors keep coming during an attack, even if the search had no need of them.
pub(super) fn commands_of(found: &Counterexample, session: &Session) -> Vec<TimedCommand> {
    let clock = session.now().since(session.start());
    let added = found.scenario.plan.iter().skip(session.command_history().len());
    let attack = added.filter(|timed| !matches!(timed.command, Command::SetTraffic { .. }));
    let mut commands: Vec<TimedCommand> = attack
        .map(|timed| TimedCommand { at: Time::ZERO + timed.at.since(Time::ZERO + clock), ..timed.clone() })
        .collect();
    rename_versions(&mut commands, &Grid::now(session));
    commands
}

/// The search writes short notes, which would make no sense in a picture's cell.
///
/// Their replacements have the same size, so that the attack keeps its timing.
fn rename_versions(commands: &mut [TimedCommand], grid: &Grid) {
    let mut count = 0;
    for timed in commands {
        let (Command::Write { file, content, .. }
        | Command::ByClient { request: FileRequest::Write { file, content, .. }, .. }
        | Command::WithOptions { request: FileRequest::Write { file, content, .. }, .. }) = &mut timed.command
        else {
            continue;
        };
        if grid.row(file).is_some_and(|row| !is_text(row)) {
            count += 1;
            let text = if count == 1 { "new version".to_owned() } else { format!("new edit {count}") };
            let size = content.bytes().len();
            *content = Content::new(format!("{text:size$}").as_bytes());
        }
    }
}

pub(super) struct Replay {
    pub(super) steps: Vec<AttackStep>,
    pub(super) losses: Vec<Loss>,
    pub(super) failed_calls: u64,
    /// Whether the cluster has accepted every command. If not, a survival proves nothing.
    pub(super) is_complete: bool,
}

impl Replay {
    pub(super) fn new(commands: &[TimedCommand], real: &Session) -> Self {
        let grid = Grid::now(real);
        let mut session = real.clone();
        let mut replay = Self { steps: Vec::new(), losses: Vec::new(), failed_calls: 0, is_complete: true };
        let mut trial = Trial::default();
        let mut rows = grid.rows.clone();
        let mut writes = Vec::new();
        for (index, timed) in commands.iter().enumerate() {
            session.advance(real.now() + timed.at.since(Time::ZERO));
            rows = with_copies(&rows, &session, &trial);
            let Ok(operation) = session.apply(timed.command.clone()) else {
                replay.is_complete = false;
                continue;
            };
            writes.push(operation.filter(|_| matches!(*timed.command.plain(), Command::Write { .. })));
            note_fault(&mut trial, &timed.command);
            if index + 1 == commands.len() {
                trial.stoppage = stoppage(&session);
            }
            let end = commands.get(index + 1).map_or(timed.at + SETTLING, |next| next.at);
            session.advance(real.now() + end.since(Time::ZERO));
            rows = with_copies(&rows, &session, &trial);
            replay.steps.push(AttackStep {
                label: label(&timed.command, &grid),
                unacknowledged_on: None,
                rows: rows.clone(),
                trial: trial.clone(),
            });
        }
        replay.failed_calls = failed_calls(&session) - failed_calls(real);
        let operations = session.view().operations;
        for (step, write) in replay.steps.iter_mut().zip(writes) {
            let write = operations.iter().find(|operation| Some(operation.id) == write);
            if let Some(write) = write.filter(|write| !matches!(write.outcome, OutcomeView::Ok { .. })) {
                step.label.effect = Some("gets no ack");
                let content = session.written_by(write.id);
                let has_it = |server: &ServerId| {
                    let copy = session.durable_copy(*server, write.file);
                    content.is_some() && copy.is_some_and(|copy| copy.content.as_ref() == content)
                };
                step.unacknowledged_on = Some(session.world().servers().filter(has_it).collect());
            }
        }
        replay.judge(&grid, real, &session);
        replay
    }

    pub(super) fn stoppage(&self) -> Option<&Stoppage> {
        self.steps.last()?.trial.stoppage.as_ref()
    }

    /// Gives the last step its verdicts.
    fn judge(&mut self, grid: &Grid, real: &Session, after: &Session) {
        let Some(AttackStep { trial, .. }) = self.steps.last_mut() else { return };
        for row in grid.files().filter(|row| row.exists()) {
            let copies = after.world().ledger_row(row.file).copies;
            let is_gone = copies.iter().all(|(_, health)| *health == CopyHealth::Missing);
            let is_intact = copies.iter().any(|(_, health)| *health == CopyHealth::Fresh);
            let loss = loss_of(row, is_gone, real, after);
            match &loss {
                Some(_) if is_gone => trial.lost.push(row.name.clone()),
                Some(_) => trial.outdated.push(row.name.clone()),
                None if is_intact => trial.surviving.push(row.name.clone()),
                None => {}
            }
            if loss.as_ref().is_some_and(|loss| loss.is_in_backup) {
                trial.restorable.push(row.name.clone());
            }
            self.losses.extend(loss);
        }
    }
}

fn failed_calls(session: &Session) -> u64 {
    let calls = session.metrics().calls;
    calls.refused + calls.unknown
}

/// The service that is worst off once a failover has had its time. None if all visitors get their pages.
fn stoppage(attacked: &Session) -> Option<Stoppage> {
    let world = attacked.world();
    let stoppages = world.service_names().filter_map(|name| {
        let is_overload = world.lasting_service_trouble(name)?.verdict == ServiceVerdict::Overloaded;
        Some(Stoppage { service: name.to_owned(), is_overload })
    });
    stoppages.min_by_key(|stoppage| stoppage.is_overload)
}

/// The search writes texts, which say nothing about a picture.
fn is_text(row: &FileRow) -> bool {
    row.contents().all(|content| short_text(content).is_some())
}

fn loss_of(row: &FileRow, is_gone: bool, real: &Session, after: &Session) -> Option<Loss> {
    let earlier = real.lost_writes(row.file);
    let lost = after.lost_writes(row.file).into_iter().rfind(|lost| !earlier.contains(lost))?;
    let content = after.written_by(lost.operation);
    let text = if is_text(row) { content.and_then(short_text) } else { None };
    Some(Loss {
        file: row.name.clone(),
        text: text.map(|text| shortened(&text, TEXT_CHARACTERS)),
        is_whole_file: is_gone,
        is_in_backup: content.is_some() && content == row.backup.as_ref(),
    })
}

/// The rows with the trial's copies. A killed server keeps its last ones, which the table strikes out.
fn with_copies(rows: &[Rc<FileRow>], session: &Session, trial: &Trial) -> Vec<Rc<FileRow>> {
    let grid = Grid::now(session);
    let in_trial = |file: FileId| grid.rows.iter().find(|row| row.file == file);
    let updated = |row: &Rc<FileRow>| {
        let Some(changed) = in_trial(row.file) else { return Rc::clone(row) };
        // A primary that still runs must not seem to serve a text that its successor lacks.
        let is_killed = row.primary.is_some_and(|primary| trial.killed.contains(&primary));
        let primary = changed.primary.filter(|_| !is_killed).or(row.primary);
        let mut row = FileRow { recent: changed.recent.clone(), primary, ..FileRow::clone(row) };
        for cell in row.cells.iter_mut().filter(|cell| !trial.killed.contains(&cell.server)) {
            let other = changed.cells.iter().find(|other| other.server == cell.server);
            let is_copy = |state: &CellState| matches!(state, CellState::Copy { .. });
            if let Some(other) = other.filter(|other| is_copy(&other.state) || is_copy(&cell.state)) {
                cell.state = other.state.clone();
            }
        }
        Rc::new(row)
    };
    rows.iter().map(updated).collect()
}

fn note_fault(trial: &mut Trial, command: &Command) {
    let mut disturb = |server: ServerId, word| trial.disturbed.push((server, word));
    match command {
        Command::Kill { server } | Command::Wipe { server } => trial.killed.push(*server),
        Command::Crash { server } | Command::CrashProcess { server } => disturb(*server, CRASHED),
        Command::Pause { server } => disturb(*server, "if paused"),
        Command::Partition { side, direction: Direction::Both } => {
            if let [NodeId::Server(server)] = side[..] {
                disturb(server, CUT_OFF);
            }
        }
        Command::Restart { server } | Command::Resume { server } => {
            trial.disturbed.retain(|(other, _)| other != server);
        }
        Command::HealAll => trial.disturbed.retain(|(_, word)| *word != CUT_OFF),
        _ => {}
    }
}

const CRASHED: &str = "if stopped";
const CUT_OFF: &str = "if cut off";

/// It uses only words that the guides have taught.
fn label(command: &Command, grid: &Grid) -> StepLabel {
    let with_effect = |action, effect| StepLabel { action, effect: Some(effect) };
    let action = match &*command.plain() {
        Command::Write { file, .. } if grid.row(file).is_some_and(|row| !is_text(row)) => {
            format!("write a new version of {}", short_name(file))
        }
        Command::Crash { server } | Command::CrashProcess { server } => {
            return with_effect(format!("stop {server}"), "keeps its disk");
        }
        Command::Pause { server } => format!("freeze {server}"),
        Command::Resume { server } => format!("resume {server}"),
        Command::HealAll => "restore every link".to_owned(),
        Command::CutLink { first: NodeId::Server(server), second: NodeId::Coordinator(_) }
        | Command::CutLink { first: NodeId::Coordinator(_), second: NodeId::Server(server) } => {
            format!("make {server} seem dead, although it runs")
        }
        Command::Partition { side, .. } if matches!(side[..], [NodeId::Coordinator(_)]) => {
            return with_effect("cut off the coordinator".to_owned(), "notices failures");
        }
        Command::Write { file, content, .. } if short_text(content).is_some() => {
            format!("write “{}” to {}", short_text(content).unwrap_or_default(), short_name(file))
        }
        Command::Partition { side, direction: Direction::Both } if side.len() == 1 => format!("cut off {}", side[0]),
        plain => command_label(plain),
    };
    StepLabel { action, effect: None }
}
