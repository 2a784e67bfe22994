//! The player in free play: it shows the table, and keeps the visitor's run through stories, fixes and reloads.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::Session;
use yew::prelude::*;

use super::{FileDialog, Message, Player};
use crate::action::Action;
use crate::free_play::advice::Step;
use crate::options::Source;
use crate::run::{Run, Table};
use crate::view::board::{self, Request};
use crate::view::dialog::Dialog;
use crate::view::saved_run;

impl From<Request> for Message {
    fn from(request: Request) -> Self {
        match request {
            Request::Give(command) => Self::Act(Action::Give(command)),
            Request::Explain(text) => Self::Notice(text),
            Request::OpenCopy(server, file) => Self::File(Some(FileDialog(Some((server, file))))),
            Request::OpenMenu(server) => Self::Menu(Some(server)),
        }
    }
}

pub(super) fn is_free_play(ctx: &Context<Player>) -> bool {
    ctx.props().run.read(|run| run.table().is_some()) == Some(true)
}

/// Why the table has no room for what an action would add.
pub(super) fn limit(run: &Run, action: &Action) -> Option<String> {
    run.table()?.board.limit(&action.clone().command(run.session(), run.view()))
}

pub(super) fn caption(ctx: &Context<Player>, run: &Run, table: &Table) -> Html {
    let follow = ctx.link().callback(|step| match step {
        Step::Give(command) => Message::Act(Action::Give(command)),
        Step::Rescue(rescue) => Message::Rescue(rescue),
    });
    board::caption(run.caption(), &table.advice, true, &follow)
}

impl Player {
    /// Shows a session as a table. If the visitor had a run before, *Undo* returns to it.
    pub(super) fn show_free_play(&mut self, ctx: &Context<Self>, session: Session) {
        let current = ctx.props().run.replace(None).filter(|run| run.table().is_some());
        let Some(mut run) = current.or(self.suspended.take()) else {
            ctx.props().run.replace(Some(Run::new(session).into_free_play()));
            return;
        };
        run.switch_to(session);
        ctx.props().run.replace(Some(run));
        self.save(ctx);
    }

    pub(super) fn start_over(&mut self, ctx: &Context<Self>) {
        let scenario = Arc::new(Scenario::free_play());
        self.source = Source::Scenario(Arc::clone(&scenario), scenario.seed);
        self.is_playing = true;
        self.open(ctx);
    }

    /// Leaves the story of a failure, for the run that was shown before it.
    pub(super) fn leave_failure(&mut self, ctx: &Context<Self>) {
        let options = &ctx.props().options;
        let Some(run) = self.suspended.take() else {
            return self.play_story(ctx, options.source.clone(), options.step);
        };
        self.walkthrough = None;
        self.story_source = options.source.clone();
        self.is_playing = true;
        ctx.props().run.replace(Some(run));
    }

    /// Keeps the run for a reload, and says once if that fails.
    pub(super) fn save(&mut self, ctx: &Context<Self>) {
        if !is_free_play(ctx) {
            return;
        }
        let is_saved = ctx.props().run.read(|run| saved_run::save(run.session())) == Some(true);
        if std::mem::replace(&mut self.is_saved, is_saved) && !is_saved {
            self.show_notice(
                ctx,
                "The browser has no room for this run, so a reload would lose your latest actions.".to_owned(),
            );
        }
    }

    pub(super) fn server_menu(&self, ctx: &Context<Self>, run: &Run) -> Option<Html> {
        let board = &self.table(run)?.board;
        let column = board.column(self.menu?)?;
        Some(html! {
            <Dialog title={format!("{} ({})", column.id, board.role(column))} closed={ctx.link().callback(|()| Message::Menu(None))}>
                { board::menu::draw(column, &self.request) }
            </Dialog>
        })
    }

    /// Draws what moves between two renderings.
    pub(super) fn paint(&mut self, run: &Run) {
        match (self.table(run), self.board.cast()) {
            (Some(table), Some(root)) => board::lanes::move_messages(&root, table, run.session().now()),
            _ => self.stage.paint(run.scene(), run.view(), run.traffic()),
        }
        self.move_playhead(run);
    }
}
