//! How far an exercise's run may advance, and until when it takes commands.

use replicarium_engine::sim::Time;
use replicarium_session::Session;

use super::CourseMode;
use crate::act::{Act, PlaybackAct, Routing};
use crate::course::opened::{Opened, Step};
use crate::effect::{Effects, Toast};
use crate::labels;

pub(super) struct TimeLimits {
    start: Time,
    now: Time,
    /// The time past which the run may not advance.
    end: Option<Time>,
    /// The deadline for commands, if the run continues after it.
    deadline: Option<Time>,
}

impl TimeLimits {
    pub(super) fn new(opened: &Opened, session: &Session) -> Self {
        let start = session.start();
        let end = opened.bound().map(|at| start + at);
        let deadline = opened.last_command_at().map(|at| start + at);
        Self { start, now: session.now(), end, deadline }
    }

    pub(super) fn is_at_end(&self) -> bool {
        self.end.is_some_and(|end| self.now >= end)
    }

    /// Refuses a command that comes too late, and offers to rewind.
    pub(super) fn check_command(&self, step: Step, out: &mut Effects) -> Routing {
        if let Some(deadline) = self.deadline.filter(|deadline| self.now > *deadline) {
            let at = labels::clock(deadline, self.start);
            let toast = Toast::error(format!("Too late. Commands are only allowed until {at}, so rewind first."));
            out.offer(toast, &format!("Back to {at}"), move || Act::Playback(PlaybackAct::Seek(deadline)));
            Routing::HANDLED
        } else if step == Step::Work && self.is_at_end() {
            offer_rewind(
                Toast::error("Too late. The run ends here, so a command would have no effect. Rewind first."),
                out,
            );
            Routing::HANDLED
        } else {
            Routing::Pass
        }
    }
}

impl CourseMode {
    /// The next time at which the open exercise pauses the run.
    pub(crate) fn next_pause(&self, session: &Session) -> Option<Time> {
        let limits = TimeLimits::new(self.opened()?, session);
        let deadline = limits.deadline.filter(|at| limits.now < *at);
        limits.end.into_iter().chain(deadline).min()
    }

    /// Pauses if the frame that began at `from` has reached a limit.
    pub(crate) fn pause_at_limit(&self, from: Time, session: &Session, out: &mut Effects) {
        let Some(opened) = self.opened() else { return };
        let limits = TimeLimits::new(opened, session);
        if limits.is_at_end() {
            out.pause();
            offer_rewind(Toast::info(opened.pause_reason()), out);
        } else if limits.deadline.is_some_and(|at| from < at && limits.now >= at) {
            out.pause();
            out.info("This is your last chance to run a command. Press Play to see the result.");
        }
    }
}

fn offer_rewind(toast: Toast, out: &mut Effects) {
    out.offer(toast, "Back to the start", || Act::Playback(PlaybackAct::ToStart));
}
