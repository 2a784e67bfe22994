//! The steps of an exercise, and how far its run may advance in each.

use replicarium_engine::sim::{Span, Time};

use crate::act::{Act, PlaybackAct};
use crate::browser::dom;
use crate::course::opened::{Opened, Step};
use crate::labels;
use crate::playground::Playground;

impl Playground {
    /// Clamps `until` to the next point at which the current step pauses the run.
    pub(in crate::playground) fn bounded(&self, until: Time) -> Time {
        let now = self.session().now();
        let last_command = self.last_command_at().filter(|at| now < *at);
        let stops = [self.bound(), last_command].into_iter().flatten();
        stops.fold(until, Time::min).max(now)
    }

    pub(super) fn is_at_bound(&self) -> bool {
        self.bound().is_some_and(|bound| self.session().now() >= bound)
    }

    /// The time past which the learner's run may not advance.
    fn bound(&self) -> Option<Time> {
        self.moment_of(Opened::bound)
    }

    /// The deadline for commands, if the run continues after it.
    fn last_command_at(&self) -> Option<Time> {
        self.moment_of(Opened::last_command_at)
    }

    fn moment_of(&self, find: impl Fn(&Opened) -> Option<Span>) -> Option<Time> {
        self.opened().and_then(find).map(|at| self.session().start() + at)
    }

    /// Pauses at the run's bound and at the deadline for commands.
    pub(in crate::playground) fn pause_at_bound(&mut self, from: Time) {
        let now = self.session().now();
        if !self.playing {
            return;
        }
        if self.is_at_bound() {
            self.play(false);
            if let Some(why) = self.opened().map(Opened::pause_reason) {
                self.offer_rewind(why.to_owned(), false);
            }
        } else if self.last_command_at().is_some_and(|at| from < at && now >= at) {
            self.play(false);
            self.notify("This is your last chance to run a command. Press Play to see the result.".to_owned(), false);
        }
    }

    /// Whether it is too late for a command. If so, it shows a toast that offers to rewind.
    pub(super) fn is_too_late(&mut self) -> bool {
        let now = self.session().now();
        let is_work = self.opened().is_some_and(|opened| opened.step == Step::Work);
        if let Some(last) = self.last_command_at().filter(|last| now > *last) {
            let at = labels::clock(last, self.session().start());
            let message = format!("Too late. Commands are only allowed until {at}, so rewind first.");
            self.offer(message, true, &format!("Back to {at}"), move || Act::Playback(PlaybackAct::Seek(last)));
            return true;
        }
        let is_over = is_work && self.is_at_bound();
        if is_over {
            self.offer_rewind(
                "Too late. The run ends here, so a command would have no effect. Rewind first.".to_owned(),
                true,
            );
        }
        is_over
    }

    /// Shows a toast that offers to rewind to the start.
    fn offer_rewind(&mut self, message: String, error: bool) {
        self.offer(message, error, "Back to the start", || Act::Playback(PlaybackAct::ToStart));
    }

    pub(super) fn lock_in(&mut self, question: &str) {
        let mut is_locked = false;
        self.with_opened(|opened| is_locked = opened.lock(question));
        self.decide_further();
        if !is_locked {
            return;
        }
        let Some(opened) = self.opened() else { return };
        let step = opened.step;
        let is_answered = opened.is_answered();
        match step {
            Step::Predict => self.reach(Step::Observe),
            Step::Happened if is_answered => {
                self.reach(Step::Why);
                self.submit();
            }
            Step::Work if is_answered => self.submit(),
            // The pressed button is gone, so focus the next question.
            Step::Happened | Step::Work => dom::focus_later("form.ask fieldset:enabled :is(input, button)".to_owned()),
            Step::Observe | Step::Why | Step::Challenge => {}
        }
    }

    pub(super) fn reach(&mut self, step: Step) {
        self.with_opened(|opened| {
            opened.step = step;
            opened.reached = opened.reached.max(step);
            opened.done |= step >= Step::Why && step != Step::Work;
        });
        let target = if step == Step::Observe { ".lesson-go" } else { "[data-testid='step-body']" };
        dom::focus_later(target.to_owned());
    }

    pub(super) fn next_step(&mut self) {
        match self.opened().map(|opened| opened.step) {
            Some(Step::Observe) => self.reach(Step::Happened),
            Some(Step::Why) => self.reach(Step::Challenge),
            _ => {}
        }
    }
}
