//! The footer: the transport and the log.

use replicarium_engine::sim::Time;
use replicarium_session::{Session, Stop};
use yew::prelude::*;

use super::Playback;
use crate::act::Act;
use crate::monitor::Monitor;
use crate::runs::Runs;
use crate::time::full;
use crate::time::transport::Transport;

impl Playback {
    /// `shown` are the time ranges that the diagram shows to scale.
    pub(crate) fn view(&self, runs: &Runs, monitor: &Monitor, shown: Vec<(Time, Time)>, act: &Callback<Act>) -> Html {
        let session = runs.session();
        let timeline = monitor.timeline();
        html! {
            <footer key="footer">
                { for full::draw(session, act) }
                <Transport key="transport" now={session.now()} at={timeline.at} start={session.start()} end={session.end()}
                    playing={self.is_playing} speed={self.speed} behind={self.is_playing && self.clock.is_behind()}
                    stop={self.stepper.stop()} searching={self.stepper.is_searching()} hidden_stop={hidden_stop(session)}
                    undo={runs.branches().undo_label().map(str::to_owned)} redo={runs.branches().redo_label().map(str::to_owned)}
                    track={timeline.track.clone()} flags={monitor.flags()} tree={runs.tree()}
                    outcome={runs.outcome(&monitor.snapshot().live, &monitor.snapshot().verdicts)} {shown} act={act.clone()} />
                { monitor.view_log(session, self.is_playing, act) }
            </footer>
        }
    }
}

/// Without a leader or a service, there is no failover to step to.
fn hidden_stop(session: &Session) -> Option<Stop> {
    (!session.description().has_leader() && !session.settings().needs_coordinator()).then_some(Stop::Failover)
}
