//! The front page's own run: a table of servers and files, a caption, and advice on what to do next.
//!
//! All three are computed from the present state and the visitor's commands, so they stay true after any undo or seek.
//! They stay on the screen until the caption has been read, so the world can be one change ahead of its [`Picture`].

pub(crate) mod ack_trial;
pub(crate) mod announcer;
mod attack;
mod attack_playback;
pub(crate) mod guide;
mod kill_test;
mod mode;
mod motion;
mod picture;
mod remote;
pub(crate) mod saved;
pub(crate) mod saver;
pub(crate) mod step;
mod stream;
mod undo;
mod website;

use replicarium_engine::sim::{OperationId, Span, Time};
use replicarium_engine::world::Command;
use replicarium_session::Session;
use replicarium_table::advice::Rescue;
use replicarium_table::caption::Caption;
use replicarium_table::claim::TableClaim;
use replicarium_table::grid::Grid;
use replicarium_table::grid::row::Status;
use replicarium_table::opening::refusal;
use replicarium_table::trial::Trial;
use replicarium_table::verdicts::Verdicts;
use replicarium_table::view::ControlScope;
use replicarium_table::{Table, backup, claim, origin};
use serde::{Deserialize, Serialize};

use self::ack_trial::AckTrial;
use self::announcer::Announcer;
use self::attack::AttackRun;
use self::guide::trial_run::TrialRun;
use self::guide::website::Memory;
use self::guide::{Guide, LaterSteps, Topic};

use self::mode::Mode;
use self::motion::Motion;
use self::picture::Transition;
use self::undo::UndoStep;
use crate::action::Action;
use crate::free_play::step::Advice;
use crate::story::takeover_time;
use crate::timeline::{JUMPS_LIMIT, Timeline};
use crate::undo::{RedoStack, UndoStack};

/// What is on the screen. It is for drawing, and no decision may read it before [`FreePlay::catch_up`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Picture {
    /// All that there is to say. The caption shows those that fit.
    pub(crate) claims: Vec<TableClaim>,
    caption: Caption,
    pub(crate) advice: Advice,
    pub(crate) table: Table,
    pub(crate) topic: Topic,
    /// The step that the guide's bar names.
    pub(crate) shown_topic: Topic,
    pub(crate) is_at_rest: bool,
    pub(crate) controls: ControlScope,
}

impl Picture {
    pub(crate) fn caption(&self) -> Caption {
        self.caption.clone()
    }
}

/// What the advice knows of the visit beyond the run itself. An undo takes it back with the run.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Progress {
    guide: Guide,
    /// A file whose last copy the last action has destroyed.
    loss: Option<Rescue>,
    /// The rescue that the visitor has begun.
    rescue: Option<Rescue>,
}

#[derive(Clone)]
pub(crate) struct FreePlay {
    session: Session,
    progress: Progress,
    undo: UndoStack<UndoStep>,
    redo: RedoStack<UndoStep>,
    motion: Motion,
    picture: Picture,
    announcer: Announcer,
    mode: Mode,
    memory: Memory,
    later: Option<LaterSteps>,
    /// There are none until the later steps have arrived.
    verdicts: Verdicts,
    /// Whether the world and the picture wait for new verdicts, whose trials are too slow for a frame.
    awaits_verdicts: bool,
    needs_save: bool,
    /// The length of the run when it was last shortened, or could not be.
    events_at_last_try: usize,
}

impl FreePlay {
    pub(crate) fn new(session: Session, guide: Guide) -> Self {
        Self::with(session, Progress { guide, ..Progress::default() }, UndoStack::default())
    }

    fn with(session: Session, progress: Progress, undo: UndoStack<UndoStep>) -> Self {
        let table = Table::new(
            &session,
            &session.view(),
            Grid::now(&session),
            replicarium_table::advice::Advice::default(),
            Vec::new(),
        );
        let topic = progress.guide.topic;
        let picture = Picture {
            claims: Vec::new(),
            caption: claim::caption(&[]),
            advice: Advice::default(),
            table,
            topic,
            shown_topic: topic,
            is_at_rest: false,
            controls: ControlScope::All,
        };
        let motion = Motion::new(&session);
        let mut free_play = Self {
            session,
            progress,
            undo,
            redo: RedoStack::default(),
            motion,
            picture,
            announcer: Announcer::default(),
            mode: Mode::OwnCluster,
            memory: Memory::default(),
            later: None,
            verdicts: Verdicts::default(),
            awaits_verdicts: false,
            needs_save: false,
            events_at_last_try: 0,
        };
        free_play.show_jump();
        free_play
    }

    pub(crate) fn session(&self) -> &Session {
        &self.session
    }

    pub(crate) fn picture(&self) -> &Picture {
        &self.picture
    }

    pub(crate) fn announcer(&self) -> &Announcer {
        &self.announcer
    }

    /// One message may change the picture several times, and only the last is drawn.
    pub(crate) fn announce(&mut self) {
        let last = self.session.commands()[..self.session.given()].last();
        let after_fault = self.shows_attack() || last.is_some_and(|timed| timed.command.is_fault());
        self.announcer.observe(&self.picture, after_fault);
    }

    /// The run that the table shows. During an attack or a test, that is a copy.
    fn shown_session(&self) -> &Session {
        self.mode.copy().unwrap_or(&self.session)
    }

    /// The run that the caption and the rows are about.
    #[cfg(test)]
    pub(crate) fn narrated_session(&self) -> &Session {
        self.mode.narrated_copy().unwrap_or(&self.session)
    }

    pub(crate) fn shown_time(&self) -> Time {
        self.shown_session().now()
    }

    pub(crate) fn timeline(&self) -> Timeline<'_> {
        Timeline { session: &self.session, horizon: self.motion.end() }
    }

    /// Whether the world has changed, and the picture waits for its caption to be read or for its verdicts.
    pub(crate) fn is_picture_behind(&self) -> bool {
        self.motion.is_waiting() || self.awaits_verdicts
    }

    /// If so, [`Self::show_verdicts`] has to follow before time passes again.
    pub(crate) fn awaits_verdicts(&self) -> bool {
        self.awaits_verdicts
    }

    /// Whether nothing is left to see.
    pub(crate) fn is_over(&self) -> bool {
        !self.is_picture_behind() && !self.mode.is_playing() && self.timeline().is_at_end()
    }

    pub(crate) fn lacks_later_steps(&self) -> bool {
        let grid = &self.picture.table.grid;
        let skips_acks = grid.write_rules.as_ref().is_some_and(|rules| !rules.waits_for_acks);
        let is_needed = self.progress.guide.needs_later_steps() || !grid.services.is_empty() || skips_acks;
        is_needed && self.later.is_none()
    }

    pub(crate) fn set_later_steps(&mut self, later: LaterSteps) {
        if self.later.replace(later).is_none() {
            self.show_change();
        }
    }

    /// Begins to show the last step's trials, which were made with the cluster at rest.
    pub(crate) fn show_trials(&mut self, trials: Vec<Trial>) {
        self.mode = Mode::Trials(TrialRun::new(trials));
        self.show_jump();
    }

    pub(crate) fn show_ack_trial(&mut self, trial: Box<AckTrial>) {
        self.mode = Mode::Acks(trial);
        self.announcer.restart();
        self.show_jump();
    }

    /// Returns whether the picture has changed.
    fn play_experiment(&mut self, frame_ms: f64) -> bool {
        match &mut self.mode {
            Mode::Attack(run) if run.is_playing() => {
                let has_changed = run.tick(&self.picture.table, frame_ms);
                self.show_frame(has_changed)
            }
            Mode::OwnCluster | Mode::Attack(_) => false,
            Mode::KillTest(_) => self.play_kill_test(frame_ms),
            Mode::Acks(trial) => {
                let has_changed = trial.tick(&self.picture.table, frame_ms);
                self.show_frame(has_changed)
            }
            Mode::Trials(run) => {
                if !run.tick(frame_ms) {
                    return false;
                }
                if run.has_passed() {
                    self.progress.guide = Guide::at(Topic::Finished, self.session.given());
                }
                self.show_jump();
                true
            }
        }
    }

    fn set_guide(&mut self, guide: Guide) {
        self.progress.guide = guide;
        if matches!(self.mode, Mode::Trials(_) | Mode::KillTest(_)) {
            self.mode = Mode::OwnCluster;
        }
        self.needs_save = true;
        self.show_jump();
    }

    /// Carries out an action. The error is a sentence for the visitor, and nothing changes then.
    pub(crate) fn act(&mut self, action: Action) -> Result<(), String> {
        let is_write = action.is_write();
        let command = action.command(&self.session, &self.session.view());
        let mut next = self.session_at_playhead()?;
        // The cluster would refuse the write, and the visitor's text would be gone.
        let written = next
            .world()
            .files()
            .find(|id| matches!(&*command.plain(), Command::Write { file, .. } if file == next.file_name(*id)));
        let restores_all = next.recoveries().last().is_some_and(|restore| restore.file.is_none());
        let is_affected = restores_all || written.is_some_and(|file| next.world().is_being_restored(file));
        while is_write && is_affected && next.world().is_restoring() && next.check_room().is_ok() {
            next.advance(next.now() + Span::from_millis(1));
        }
        let operation = self.apply(next, vec![command])?;
        if is_write && let Some(write) = operation {
            self.motion.hurry(write);
        }
        Ok(())
    }

    /// Sends two writes at once, so that the second has to wait.
    pub(crate) fn write_twice(&mut self, file: &str) -> Result<(), String> {
        self.apply(self.session_at_playhead()?, guide::sample::two_writes(file).into()).map(drop)
    }

    /// Carries out commands as one action.
    pub(crate) fn give_all(&mut self, commands: Vec<Command>) -> Result<(), String> {
        self.apply(self.session_at_playhead()?, commands).map(drop)
    }

    /// Takes a snapshot in the session that [`backup::prepared`] has returned.
    pub(crate) fn back_up(&mut self, prepared: Session) -> Result<(), String> {
        let snapshot = backup::snapshot(&prepared);
        self.apply(prepared, vec![snapshot]).map(drop)
    }

    /// Applies commands as one action to a copy of the session, and continues with that copy.
    fn apply(&mut self, mut next: Session, commands: Vec<Command>) -> Result<Option<OperationId>, String> {
        let before = Grid::now(&self.session);
        if let Some(limit) = commands.iter().find_map(|command| before.limit(command)) {
            return Err(limit);
        }
        begin_action(&mut next)?;
        let mut operation = None;
        for command in commands {
            operation = next.apply(command).map_err(|error| refusal(&error))?;
        }
        let progress = self.progress_after(&before, &next);
        self.continue_with(next, progress);
        Ok(operation)
    }

    fn progress_after(&mut self, before: &Grid, next: &Session) -> Progress {
        let mut progress = self.progress_at_playhead();
        progress.loss = last_loss(before, next);
        progress.rescue.take_if(|rescue| !before.row(&rescue.file).is_some_and(|row| row.has_copy_on(rescue.server)));
        progress
    }

    /// Replaces the session, after an action or an undo.
    fn show_session(&mut self, session: Session, progress: Progress) {
        self.memory.forget(progress.guide.topic == self.progress.guide.topic);
        self.session = session;
        self.progress = progress;
        self.mode = Mode::OwnCluster;
        self.announcer.restart();
        self.needs_save = true;
        self.motion.restart(&self.session);
        self.show_jump();
    }

    /// Goes to a place on the timeline, from 0 to 1.
    pub(crate) fn seek_share(&mut self, share: f64) {
        if share >= 1.0 && self.mode.is_playing() {
            self.play_experiment(f64::INFINITY);
            return self.catch_up();
        }
        // To skip a fix is to ask for its result.
        let resumed = if share >= 1.0 && !self.mode.shows_experiment() {
            std::mem::take(&mut self.mode)
        } else {
            Mode::OwnCluster
        };
        self.seek(self.timeline().time_at(share));
        for _ in 0..JUMPS_LIMIT {
            if share < 1.0 || self.is_over() {
                break;
            }
            self.seek(self.motion.end());
        }
        self.mode = resumed;
        self.attack_after_fix();
    }

    pub(crate) fn rewind(&mut self) {
        if self.mode.attack_mut().is_some_and(|attack| attack.rewind(&self.session)) {
            self.announcer.restart();
            return self.show_jump();
        }
        self.seek(origin::replay_start(&self.session));
    }

    fn seek(&mut self, to: Time) {
        self.mode = Mode::OwnCluster;
        self.announcer.forget_earlier_results();
        self.session.seek(to);
        self.session.advance(to);
        self.motion.jump(self.session.now());
        self.show_jump();
    }

    /// Moves past a moment that the visitor has captioned, so that the next action comes after it.
    pub(crate) fn pass_caption(&mut self, to: Time) {
        self.seek(to);
        self.undo.mark_captioned(to);
        self.needs_save = true;
    }

    /// Lets a frame pass. Returns whether more may have changed than what moves.
    pub(crate) fn tick(&mut self, frame_ms: f64) -> bool {
        // Only the website's steps know whether the run has to stay on a result.
        if self.awaits_verdicts || (self.later.is_none() && self.progress.guide.topic.is_of_website()) {
            return false;
        }
        if self.mode.shows_experiment() {
            return self.play_experiment(frame_ms);
        }
        let was_over = self.is_over();
        let has_changed = self.motion.tick(&mut self.session, &self.picture.table, frame_ms);
        if self.is_streaming() {
            self.motion.follow(self.session.now());
        }
        let is_new = self.show_frame(has_changed);
        self.needs_save |= has_changed && self.is_over() && !was_over;
        self.attack_after_fix() || is_new
    }

    /// A frame builds a picture only if the cluster `has_changed`. Otherwise it only follows the visitors.
    fn show_frame(&mut self, has_changed: bool) -> bool {
        let Some(later) = self.later else { return has_changed && self.show_change() };
        let session = self.mode.copy().unwrap_or(&self.session);
        let table = &mut self.picture.table;
        let is_outage_felt = |table: &Table| table.monitor.as_ref().is_some_and(|one| one.visitors.is_outage_felt());
        let was_outage_felt = is_outage_felt(table);
        let has_new_text = table.grid.has_traffic() && (later.follow_visitors)(table, session);
        let verdicts = match &table.monitor {
            Some(monitor) if self.mode.attack().is_some_and(AttackRun::is_shown) => &monitor.verdicts,
            _ => &self.verdicts,
        };
        // The guide says "down" when the first visitor gets no page.
        let has_new_outage = is_outage_felt(table) != was_outage_felt;
        let is_due = has_changed || has_new_outage;
        if !is_due && !has_new_text && !verdicts.have_expired(session.now()) {
            return false;
        }
        // No frame is drawn without checking its verdicts.
        self.awaits_verdicts = !(later.are_verdicts_current)(verdicts, session);
        !self.awaits_verdicts && ((is_due && self.show_change()) || has_new_text)
    }

    /// Runs the trials that a frame has left, and shows its picture.
    pub(crate) fn show_verdicts(&mut self) {
        if self.awaits_verdicts {
            self.show_change();
            self.needs_save |= self.is_over();
        }
        self.attack_after_fix();
    }

    /// Shows the world as it is, whether the caption has been read or not.
    pub(crate) fn catch_up(&mut self) {
        if self.is_picture_behind() {
            self.motion.skip_reading();
            self.show_change();
        }
    }

    fn show_change(&mut self) -> bool {
        // These pace their own steps.
        if self.shows_attack() || matches!(self.mode, Mode::Acks(_)) {
            self.motion.skip_reading();
            return self.update_picture(Transition::Jump);
        }
        self.update_picture(Transition::Change)
    }

    fn show_jump(&mut self) {
        self.motion.skip_reading();
        self.update_picture(Transition::Jump);
    }
}

/// Each action has a moment of its own, so that the caption reports the last one even while the run is paused.
fn begin_action(session: &mut Session) -> Result<(), String> {
    session.advance(session.now() + Span::from_micros(1));
    if takeover_time(session).is_none() {
        session.apply(Command::EndPlan).map_err(|error| refusal(&error))?;
    }
    Ok(())
}

/// A file whose only copy was on the server that the last command has killed.
fn last_loss(before: &Grid, session: &Session) -> Option<Rescue> {
    let Command::Kill { server } = session.commands().last()?.command else { return None };
    let after = Grid::now(session);
    // Another copy can't save a file whose latest version was already lost.
    let intact = before.files().filter(|row| !row.is_outdated());
    let hit = intact.filter(|row| row.has_copy_on(server) && row.contents().count() == 1);
    // A copy that is still on its way delays the verdict.
    let row = hit.min_by_key(|row| after.row(&row.name).is_none_or(|row| row.status != Status::Lost))?;
    Some(Rescue { file: row.name.clone(), server })
}
