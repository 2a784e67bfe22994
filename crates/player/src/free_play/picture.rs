//! Builds the picture from the present state: the table, the caption and the advice.

use replicarium_table::advice::{Advice, Rescue, Situation, Step};
use replicarium_table::claim::writer::{claims, is_writing_twice};
use replicarium_table::claim::{FileFact, TableClaim};
use replicarium_table::evidence::Evidence;
use replicarium_table::grid::row::Status;
use replicarium_table::grid::{Grid, is_drawn, view_without_traffic};
use replicarium_table::monitor::Monitor;
use replicarium_table::view::ControlScope;
use replicarium_table::{Table, claim, lines};

use super::attack::AttackRun;
use super::guide::Topic;
use super::guide::headline::headline;
use super::kill_test::KillTest;
use super::{FreePlay, Picture, Progress};

impl FreePlay {
    /// Returns whether there is a new picture. A jump is no change within the run, so it doesn't move the run's end.
    pub(super) fn update_picture(&mut self, is_jump: bool) -> bool {
        self.awaits_verdicts = false;
        let session = self.kill_test.as_ref().map_or(&self.session, KillTest::session);
        let view = view_without_traffic(session);
        let grid = Grid::new(session, &view);
        if let Some(later) = self.later {
            self.verdicts = (later.update_verdicts)(&self.verdicts, session, &view);
        }
        let attack = self.attack.as_ref().filter(|attack| attack.is_shown());
        let mut claims = match (attack, &self.trial_run) {
            (Some(attack), _) => attack.claims(),
            (None, Some(run)) => vec![run.claim()],
            // The test has its own words, which say that it is only a copy.
            (None, None) if self.kill_test.is_some() => Vec::new(),
            (None, None) => {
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
        if self.kill_test.is_none() && (is_busy || (!is_jump && grid != self.picture.table.grid)) {
            self.motion.prolong(session.now());
        }
        let is_at_rest = self.kill_test.is_none() && session.now() >= self.motion.horizon();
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
        guide.observe(&situation, self.later);
        let moment = match (&self.kill_test, guide.topic, self.later) {
            (Some(test), ..) => Some(test.moment()),
            (None, Topic::Website(step), Some(later)) if self.attack.is_none() && !situation.is_replay() => {
                Some((later.website_moment)(step, &situation, &mut self.memory))
            }
            _ => None,
        };
        if let Some(moment) = &moment {
            moment.replace_claims(&mut claims);
        }
        if self.kill_test.is_none() && (moment.is_some() || !guide.topic.is_of_website()) {
            self.motion.pause_at(moment.as_ref().and_then(|moment| moment.pause));
        }
        let of_moment = moment.as_ref().map(|moment| moment.advice.clone());
        let of_attack = self.attack.as_ref().map(AttackRun::advice);
        let of_trials = of_attack.or_else(|| self.trial_run.as_ref()?.advice(&situation));
        let of_trials = of_trials.or(of_moment.clone().filter(|_| self.kill_test.is_some()));
        let prompt = || {
            let of_guide = of_moment.or_else(|| guide.prompt(&situation, self.later));
            of_guide.or_else(|| (self.later?.advice)(&situation))
        };
        let mut advice = of_trials.unwrap_or_else(|| situation.advice(prompt));
        let is_from_link =
            self.undo.is_empty() && self.redo.is_empty() && session.given() > 0 && guide.topic == Topic::Off;
        if is_from_link && is_at_rest && advice.offer.is_none() && self.attack.is_none() {
            advice = Advice::with_step("Can you break this cluster?", "Attack it", Step::Attack(1));
        }
        // The guide says one thing at a time, and the row shows this risk.
        if guide.topic.number().is_some() && matches!(advice.claims[..], [TableClaim::File(_, FileFact::Exposed)]) {
            advice = Advice::default();
        }
        let caption = lines::fit(&claims, &mut advice, &grid.names);
        let shown_topic = guide.shown_topic(&situation);
        self.needs_save |= guide.topic != self.picture.topic;

        let mut table = Table::new(session, &view, grid, advice, messages);
        let shows_marks = moment.as_ref().is_none_or(|moment| moment.shows_marks);
        table.monitor = if shows_marks { monitor } else { monitor.map(Monitor::without_marks) };
        let controls = moment.as_ref().map_or(ControlScope::All, |moment| moment.controls);
        if guide.topic.is_of_website() {
            table.evidence = Some(moment.map_or_else(Evidence::default, |moment| moment.evidence));
        }
        if let Some(run) = &self.trial_run {
            table.show_trials(run.shown());
        }
        if let Some(attack) = attack {
            attack.show_in(&mut table, &self.picture.table, self.later);
        }
        let picture = Picture { claims, caption, table, topic: guide.topic, shown_topic, is_at_rest, controls };
        std::mem::replace(&mut self.picture, picture) != self.picture
    }
}
