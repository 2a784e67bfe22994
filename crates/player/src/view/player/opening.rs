//! Opens the player's run, in slices of a few milliseconds.

use std::sync::Arc;

use replicarium_scenario::{Scenario, ScenarioError};
use replicarium_stage::snippet::FIGURE_SERVERS_LIMIT;
use yew::prelude::*;

use super::{Message, Notice, Player, Props};
use crate::board::origin;
use crate::options::{STORY_SERVERS_LIMIT, Source};
use crate::parts::NOT_LOADED;
use crate::run::Run;
use crate::settings;
use crate::view::history::HISTORY;
use crate::view::time_slice::{NextSlice, time_slice};

impl Player {
    /// Starts over with a changed scenario.
    pub(super) fn replay_as(
        &mut self,
        ctx: &Context<Self>,
        change: impl FnOnce(&Scenario) -> Result<Scenario, ScenarioError>,
    ) {
        match ctx.props().run.read(|run| (change(run.session().scenario()), run.session().seed())) {
            Some((Ok(scenario), seed)) => {
                self.source = Source::Scenario(Arc::new(scenario), seed);
                self.is_playing = true;
                self.is_announced = true;
                self.open(ctx);
            }
            Some((Err(error), _)) => self.show_notice(ctx, format!("That isn't possible: {error}")),
            None => {}
        }
    }

    /// The seed that the figure was given, which a variation may have replaced since.
    pub(super) fn seed(ctx: &Context<Self>, run: &Run) -> u64 {
        match ctx.props().options.source {
            Source::Scenario(_, seed) => seed,
            Source::Link(_) | Source::Saved(_) => run.session().seed(),
        }
    }

    pub(super) fn open(&mut self, ctx: &Context<Self>) {
        self.leave_story(ctx);
        match self.source.opening() {
            Ok(opening) => {
                self.opening = Some((opening, None));
                self.slice(ctx);
            }
            Err(error) => ctx.props().notify.emit(Notice::Error(error)),
        }
    }

    /// Continues to open the run for a moment.
    pub(super) fn slice(&mut self, ctx: &Context<Self>) {
        let has_history = ctx.props().options.history;
        if has_history && HISTORY.get().is_none() {
            let notify = ctx.props().notify.clone();
            return ctx.link().send_future_batch(async move {
                let loaded = HISTORY.load().await.map_err(|_| notify.emit(Notice::Error(NOT_LOADED.to_owned())));
                loaded.ok().map(|_| Message::Slice)
            });
        }
        let Some((mut opening, _)) = self.opening.take() else { return };
        let Props { run, notify, .. } = ctx.props();
        match opening.go_on(time_slice()) {
            Ok(None) => {
                let link = ctx.link().clone();
                self.opening = Some((opening, Some(NextSlice::new(move || link.send_message(Message::Slice)))));
            }
            Ok(Some(opened)) => {
                let mut session = opened.session;
                let servers = session.view().servers.len();
                let limit = if session.steps().is_empty() { FIGURE_SERVERS_LIMIT } else { STORY_SERVERS_LIMIT };
                if servers > limit {
                    return notify.emit(Notice::Error(format!(
                        "This run has {servers} servers, and the simple view shows at most {limit}. Open it in the lab."
                    )));
                }
                // A link names a moment. A figure that plays shows how the run got there.
                if self.is_playing && !matches!(self.source, Source::Saved(_)) {
                    session.seek(session.start());
                }
                if let Some(notice) = session.engine_notice().or_else(|| session.opening_notice()) {
                    self.show_notice(ctx, notice);
                }
                if ctx.props().is_front && origin::suits(&session) {
                    return self.show_free_play(ctx, session);
                }
                let judge = if has_history { HISTORY.get().map(|history| history.judge) } else { None };
                self.selectors = settings::selectors(session.scenario());
                let before = run.replace(Some(Run::new(session).judged_by(judge)));
                if before.is_none() {
                    notify.emit(self.open_story(ctx).map_or_else(Notice::Error, |()| Notice::Ready));
                } else if core::mem::take(&mut self.has_new_story)
                    && let Err(error) = self.open_story(ctx)
                {
                    self.show_notice(ctx, error);
                }
                if let Some(before) = before.filter(|before| before.table().is_some()) {
                    self.suspended = Some(before);
                }
                self.own_file.clone().into_iter().for_each(|write| self.act(ctx, write));
            }
            Err(error) => notify.emit(Notice::Error(format!("This link can't be opened: {error}."))),
        }
    }
}
