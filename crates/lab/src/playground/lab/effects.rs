//! Passes each effect to the features that it concerns.

use replicarium_player::subject::needs_stage;
use replicarium_session::Session;

use super::Lab;
use crate::act::spacetime::{SpaceTimeAct, View};
use crate::act::{Act, BranchAct, PlaybackAct};
use crate::card::attempts::Attempts;
use crate::card::steps;
use crate::effect::{Effect, Effects, Notification, Toast};

impl Lab {
    pub(super) fn perform_all(&mut self, effects: &mut Effects) {
        for effect in effects.take() {
            self.perform(effect);
        }
    }

    fn perform(&mut self, effect: Effect) {
        let out = &mut Effects::default();
        let session = self.runs.session();
        match effect {
            Effect::Send(act) => {
                self.route(act);
            }
            Effect::SendAsUser(act) => {
                self.dispatch(act);
            }
            Effect::Browser(task) => self.tasks.push(task),
            Effect::Notify(notification) => self.notifications.update(notification, out),

            Effect::Open(request) => self.opener.open(*request, out),
            Effect::SetTrigger(trigger) => self.opener.set_trigger(trigger),
            Effect::AbandonOpening => self.opener.abandon(self.runs.branches(), out),

            Effect::Refresh => {
                let due = self.playback.take_due(self.monitor.snapshot());
                self.refresh(due);
            }
            Effect::RunReplaced => self.run_replaced(out),
            Effect::PauseUntilCommand => self.playback.pause_until_command(out),
            Effect::Forked => self.monitor.reset_timeline(session),
            Effect::CommandsApplied(operations) => {
                self.playback.show_commands(!operations.is_empty(), out);
                self.monitor.watch(operations);
            }
            Effect::TrackScanned(track) => self.monitor.set_track(&track),

            Effect::BeginAttempt { session, last_command } => {
                if !self.runs.is_attempt() {
                    self.saved_runs.save(&self.runs, out);
                }
                self.runs.begin_attempt(*session, last_command, out);
            }
            Effect::MakeAttemptUndoable => self.runs.make_attempt_undoable(out),
            Effect::EndAttempt => self.runs.end_attempt(out),
            Effect::StartRerun { session, message } => self.start_rerun(session, message, out),
            Effect::ShowNewCluster => {
                let view = if self.can_show_table() { View::Table } else { View::Stage };
                out.send(Act::SpaceTime(SpaceTimeAct::Show(view)));
                out.send(Act::Playback(PlaybackAct::SetSpeed(self.story.initial_speed())));
            }
            Effect::ShowFirstStep => {
                if let Some(first) = steps::first_moment(session) {
                    out.push(Effect::SendAsUser(Act::Playback(PlaybackAct::ShowStep(first))));
                }
            }
            Effect::AwaitVariation => self.playback.await_result(Attempts::awaited(session)),
            Effect::CheckVariation => self.story.check_variation(session, out),

            Effect::DiagramToggled(is_shown) => self.sidebar.follow_diagram(is_shown),
            Effect::PreferTable(prefers_table) => self.cluster.prefer_table(prefers_table),
            Effect::ChooseView => self.choose_view(),
            Effect::SaveViewSettings => self.save_view_settings(),
            Effect::CloseMenu => self.cluster.close_menu(),
            Effect::HideDialog => self.dialogs.hide(),
            Effect::RestoreDialog(dialog) => self.dialogs.restore(dialog),
            Effect::HidePolicyEditor => self.policy.hide_editor(),
            Effect::ForgetWhy => self.analyses.forget_why(),
        }
        self.perform_all(out);
    }

    fn choose_view(&mut self) {
        let session = self.runs.session();
        let has_own_view = self.story.is_authored() || session.presentation().view.is_some();
        let is_table = match self.linked_view {
            Some(View::Table) => true,
            Some(View::Stage) => false,
            Some(View::SpaceTime) | None => match self.course.opened() {
                Some(opened) => opened.exercise.plan.details.shows_table,
                None => !has_own_view || !needs_stage(session),
            },
        };
        self.cluster.prefer_table(is_table);
        self.cluster.forget_rescue();
        self.sidebar.set_folded(is_table);
    }

    fn run_replaced(&mut self, out: &mut Effects) {
        let session = self.runs.session();
        out.dismiss_toast();
        out.notify(Notification::ClearAnnouncements);
        self.monitor.reset(session, self.runs.known_track());
        self.story.reset(session, out);
        self.dialogs.run_replaced();
        self.cluster.close_menu();
        self.sidebar.inspect(None);
        self.engine_notice.refresh(session, self.course.submission());
        self.runs.changed(out);
    }

    fn start_rerun(&mut self, session: Box<Session>, message: String, out: &mut Effects) {
        let topology = self.monitor.snapshot().scene.topology;
        self.route(Act::Branch(BranchAct::Start(session)));
        // Another protocol's stage may draw logs or quorums in place of the files.
        if self.monitor.snapshot().scene.topology != topology && self.can_show_table() && !self.cluster.prefers_table()
        {
            out.offer(Toast::info(message), "Show all files", || Act::SpaceTime(SpaceTimeAct::Show(View::Table)));
        } else {
            out.info(message);
        }
    }
}
