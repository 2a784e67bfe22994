//! Opens the search and *why*, and plays the failures that the search finds.

use std::sync::Arc;

use replicarium_scenario::Override;
use replicarium_session::Opening;
use yew::html::Scope;
use yew::prelude::*;

use super::{Message, Notice, Player};
use crate::options::Source;
use crate::parts::{part, with_reader};
use crate::settings;
use crate::view::dialog::Dialog;
use crate::view::loading;
use crate::view::search::{SearchPanel, Searched, TITLE};
use crate::view::shared_run::SharedRun;
use crate::view::why::Why;

#[derive(Clone, Copy)]
struct Analyses {
    search: fn(Searched, &Scope<Player>) -> Html,
    why: fn(SharedRun, String) -> Html,
}

part!(ANALYSES: Analyses in analyses = with_reader(Analyses {
    search: |searched, link| html! { <SearchPanel {searched} watch={link.callback(Message::Watch)} fix={link.callback(Message::Adopt)} /> },
    why: |run, file| html! { <Why {run} {file} /> },
}));

fn analysis(ctx: &Context<Player>, draw: impl FnOnce(Analyses) -> Html) -> Html {
    ANALYSES.get().map_or_else(|| loading::wait_for(&ANALYSES, ctx.link().callback(|()| Message::Loaded)), draw)
}

impl Player {
    pub(super) fn show_search(&mut self, ctx: &Context<Self>, is_open: bool) {
        self.is_searching = is_open;
        if is_open {
            self.searched = ctx.props().run.read(|run| Searched::as_game(run.session()));
            ctx.props().notify.emit(Notice::Action("search", None));
        }
    }

    pub(super) fn search_dialog(&self, ctx: &Context<Self>) -> Html {
        if !self.is_searching {
            return Html::default();
        }
        let Some(searched) = self.searched.clone() else { return Html::default() };
        html! {
            <Dialog title={TITLE} closed={ctx.link().callback(|()| Message::Search(false))}>
                { analysis(ctx, |analyses| (analyses.search)(searched, ctx.link())) }
            </Dialog>
        }
    }

    pub(super) fn why_dialog(&self, ctx: &Context<Self>) -> Html {
        let Some(file) = self.question.clone() else { return Html::default() };
        html! {
            <Dialog title="Why it is lost" class="why" closed={ctx.link().callback(|()| Message::Why(None))}>
                { analysis(ctx, |analyses| (analyses.why)(ctx.props().run.clone(), file)) }
            </Dialog>
        }
    }

    /// Replaces the run and its story. With a step, the story begins there.
    pub(super) fn play_story(&mut self, ctx: &Context<Self>, source: Source, step: Option<usize>) {
        self.leave_story(ctx);
        self.source = source.clone();
        self.story_source = source;
        self.is_searching = false;
        self.own_file = None;
        self.walkthrough = None;
        self.first_step = step;
        self.has_new_story = true;
        self.is_playing = true;
        self.is_announced = true;
        self.open(ctx);
    }

    /// Starts the scenario that was searched over, with these settings and with the visitor's actions except faults.
    pub(super) fn adopt(&mut self, ctx: &Context<Self>, fixes: &[Override]) {
        let Some(searched) = self.searched.take() else { return };
        self.is_searching = false;
        self.leave_story(ctx);
        if self.shows_failure(ctx) {
            self.story_source = ctx.props().options.source.clone();
            self.walkthrough = None;
        }
        let session = searched.session();
        let scenario = match settings::with(session.scenario(), fixes) {
            Ok(scenario) => Arc::new(scenario),
            Err(error) => return self.show_notice(ctx, format!("That isn't possible: {error}")),
        };
        let commands = searched.commands().into_iter().filter(|timed| !timed.command.is_fault()).collect();
        self.opening = Some((Opening::like(&scenario, session.seed(), commands), None));
        self.source = Source::Scenario(scenario, session.seed());
        self.is_playing = true;
        self.is_announced = true;
        self.slice(ctx);
        ctx.props().notify.emit(Notice::Action("settings", None));
    }

    /// Whether the run is one that the search has found.
    pub(super) fn shows_failure(&self, ctx: &Context<Self>) -> bool {
        self.story_source != ctx.props().options.source
    }
}
