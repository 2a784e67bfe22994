//! Builds the picture from the present state: the table, the caption and the advice.

use replicarium_engine::sim::Span;
use replicarium_session::Session;
use replicarium_table::advice::{Rescue, Situation};
use replicarium_table::claim::writer::{claims, is_writing_twice};
use replicarium_table::claim::{FileFact, TableClaim};
use replicarium_table::evidence::Evidence;
use replicarium_table::grid::row::Status;
use replicarium_table::grid::{Grid, is_drawn, view_without_traffic};
use replicarium_table::monitor::Monitor;
use replicarium_table::view::ControlScope;
use replicarium_table::{Table, claim, lines};

use super::guide::Topic;
use super::guide::headline::headline;
use super::mode::Mode;
use super::{FreePlay, Picture, Progress};
use crate::free_play::step::{Advice, Step};

/// The steps of an election follow each other within this time.
const INCIDENT_GAP: Span = Span::from_millis(100);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Transition {
    /// The run has played on.
    Change,
    /// Another moment or another run is shown.
    Jump,
}

impl Transition {
    /// Whether the run has to go on, because something has just happened.
    fn moves_end(self, session: &Session, before: &Grid, after: &Grid) -> bool {
        match self {
            Self::Change => after != before,
            Self::Jump => !after.has_traffic() && is_amid_incidents(session),
        }
    }
}

impl FreePlay {
    /// Returns whether there is a new picture.
    pub(super) fn update_picture(&mut self, transition: Transition) -> bool {
        self.awaits_verdicts = false;
        let session = self.mode.narrated_copy().unwrap_or(&self.session);
        let view = view_without_traffic(session);
        let grid = Grid::new(session, &view);
        if let Some(later) = self.later {
            self.verdicts = (later.update_verdicts)(&self.verdicts, session, &view);
        }
        let is_own_run = self.mode.narrated_copy().is_none();
        let mut claims = match &self.mode {
            Mode::Attack(run) if run.is_shown() => run.claims(),
            Mode::Trials(run) => vec![run.claim()],
            Mode::Acks(trial) => trial.claims(),
            // The test has its own words, which say that it is only a copy.
            Mode::KillTest(_) => Vec::new(),
            Mode::OwnCluster | Mode::Attack(_) => {
                headline(claims(session, &view, &grid, &self.verdicts), self.progress.guide.topic, session, &grid)
            }
        };
        let caption = claim::caption(&claims);
        // A caption that held up the stream would make the visitors' waits look longer than they are.
        let new_caption = (caption != claim::caption(&self.picture.claims) && !grid.has_traffic()).then_some(&caption);
        let is_following = session.given() == 0 || is_writing_twice(session, &view);
        if !self.motion.admit(new_caption, is_following) {
            return false;
        }
        let is_busy = session.world().is_restoring() || view.operations.iter().any(|one| one.ended.is_none());
        if is_own_run && (is_busy || transition.moves_end(session, &self.picture.table.grid, &grid)) {
            self.motion.prolong(session.now());
        }
        let is_at_rest = is_own_run && session.now() >= self.motion.horizon();
        // A primary may keep resending to a server that is away.
        let messages = view.messages.iter().filter(|message| !is_at_rest && is_drawn(message)).cloned().collect();

        let Progress { guide, loss, rescue } = &mut self.progress;
        let is_lost = |loss: &&Rescue| grid.row(&loss.file).is_some_and(|row| row.status == Status::Lost);
        let loss = if self.undo.is_empty() { None } else { loss.as_ref().filter(is_lost) };
        let monitor = self.later.and_then(|later| (later.monitor)(session, &grid, &self.verdicts));
        let situation = Situation {
            loss,
            rescue: rescue.as_ref(),
            can_undo: !self.undo.is_empty(),
            monitor: monitor.as_ref(),
            ..Situation::new(session, &view, &grid, is_at_rest)
        };
        if is_own_run {
            guide.observe(&situation, self.later);
        }
        let moment = match (&self.mode, guide.topic, self.later) {
            (Mode::KillTest(test), ..) => Some(test.moment()),
            (Mode::OwnCluster | Mode::Trials(_), Topic::Website(step), Some(later)) if !situation.is_replay() => {
                Some((later.website_moment)(step, &situation, &mut self.memory))
            }
            _ => None,
        };
        if let Some(moment) = &moment {
            moment.replace_claims(&mut claims);
        }
        if is_own_run && (moment.is_some() || !guide.topic.is_of_website()) {
            self.motion.pause_at(moment.as_ref().and_then(|moment| moment.pause));
        }
        let step_advice = moment.as_ref().map(|moment| moment.advice.clone());
        let experiment_advice = match &self.mode {
            Mode::OwnCluster => None,
            Mode::Trials(run) => run.advice(&situation),
            Mode::Attack(run) => Some(run.cure(&situation, self.later).unwrap_or_else(|| run.advice())),
            Mode::KillTest(_) => step_advice.clone(),
            Mode::Acks(trial) => Some(trial.advice()),
        };
        let prompt = || {
            let guide_advice = step_advice.or_else(|| guide.prompt(&situation, self.later));
            guide_advice.or_else(|| (self.later?.advice)(&situation))
        };
        // The guide explains the result on which it pauses, and its next scene repairs the cluster.
        let is_on_result = moment.as_ref().is_some_and(|moment| moment.pause.is_some());
        let advising = Situation { is_at_rest: is_at_rest && !is_on_result, ..situation };
        let mut advice = experiment_advice.unwrap_or_else(|| advising.advice(prompt));
        let is_from_link =
            self.undo.is_empty() && self.redo.is_empty() && session.given() > 0 && guide.topic == Topic::Off;
        if is_from_link && is_at_rest && advice.offer.is_none() && self.mode.attack().is_none() {
            advice = Advice::with_step("Can you break this cluster?", "Attack it", Step::Attack(1));
        }
        // The guide says one thing at a time, and the row shows this risk.
        if guide.topic.number().is_some() && matches!(advice.claims[..], [TableClaim::File(_, FileFact::Exposed)]) {
            advice = Advice::default();
        }
        let caption = lines::fit(&claims, &mut advice, &grid.names);
        let shown_topic = guide.shown_topic(&situation);
        self.needs_save |= guide.topic != self.picture.topic;

        let mut table =
            Table::new(session, &view, grid, advice.clone().filter_map_step(Step::into_table_step), messages);
        let shows_marks = moment.as_ref().is_none_or(|moment| moment.shows_marks);
        table.monitor = if shows_marks { monitor } else { monitor.map(Monitor::without_marks) };
        let controls = moment.as_ref().map_or(ControlScope::All, |moment| moment.controls);
        if guide.topic.is_of_website() {
            table.evidence = Some(moment.map_or_else(Evidence::default, |moment| moment.evidence));
        }
        match &self.mode {
            Mode::Trials(run) => table.show_trials(run.shown()),
            Mode::Attack(run) if run.is_shown() => run.show_in(&mut table, &self.picture.table, self.later),
            Mode::OwnCluster | Mode::Attack(_) | Mode::KillTest(_) | Mode::Acks(_) => {}
        }
        let picture = Picture { claims, caption, advice, table, topic: guide.topic, shown_topic, is_at_rest, controls };
        std::mem::replace(&mut self.picture, picture) != self.picture
    }
}

/// A jump doesn't see the changes that it passes, so it can end between two steps of an election.
fn is_amid_incidents(session: &Session) -> bool {
    session.events().incidents().iter().next_back().is_some_and(|last| session.now() < last.at + INCIDENT_GAP)
}
