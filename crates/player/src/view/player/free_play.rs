//! The player in free play: it shows the table, and keeps the visitor's run through stories, fixes and reloads.

use std::sync::Arc;

use gloo::events::EventListener;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use wasm_bindgen::JsValue;
use yew::prelude::*;

use super::sheets::Sheet;
use super::{FileDialog, Message, Player};
use crate::action::Action;
use crate::free_play::advice::Step;
use crate::free_play::guide::Guide;
use crate::options::Source;
use crate::run::Run;
use crate::view::board::{self, BackupRequest, Request};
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

impl From<BackupRequest> for Message {
    fn from(request: BackupRequest) -> Self {
        match request {
            BackupRequest::Snapshot => Self::Follow(Step::BackUp),
            BackupRequest::Restore => Self::Sheet(Some(Sheet::Restore)),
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

impl Player {
    /// Shows a session as a table. If the visitor had a run before, *Undo* returns to it.
    pub(super) fn show_free_play(&mut self, ctx: &Context<Self>, session: Session) {
        let current = ctx.props().run.replace(None).filter(|run| run.table().is_some());
        let Some(mut run) = current.or(self.suspended.take()) else {
            let is_first_visit = matches!(self.source, Source::Scenario(..));
            self.saved_guide = saved_run::load_guide().or(is_first_visit.then_some(Guide::START)).unwrap_or_default();
            let mut run = Run::new(session).into_free_play();
            run.set_guide(self.saved_guide);
            ctx.props().run.replace(Some(run));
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

    /// Lets the browser's Back return from the story of a failure, instead of leaving the site.
    pub(super) fn add_history_entry(&mut self, ctx: &Context<Self>) {
        if ctx.props().is_front
            && self.back.is_none()
            && let Some(window) = web_sys::window()
            && window.history().is_ok_and(|history| history.push_state(&JsValue::NULL, "").is_ok())
        {
            let link = ctx.link().clone();
            self.back = Some(EventListener::new(&window, "popstate", move |_| link.send_message(Message::Back)));
        }
    }

    pub(super) fn on_back(&mut self, ctx: &Context<Self>) {
        self.back = None;
        if self.shows_failure(ctx) {
            self.is_searching = false;
            self.leave_failure(ctx);
        }
    }

    /// Keeps the run for a reload, and says once if that fails.
    pub(super) fn save(&mut self, ctx: &Context<Self>) {
        if !is_free_play(ctx) {
            return;
        }
        ctx.props().run.read(|run| saved_run::save_guide(run.guide()));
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
            <Dialog title={format!("{} ({})", board.names.label(column.id), board.role(column))} closed={ctx.link().callback(|()| Message::Menu(None))}>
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
