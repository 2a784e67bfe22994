//! The panel that searches for a failure. A story and the lab each put it into a dialog of their own.

mod form;
mod outcome;
pub(super) mod report;

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use replicarium_scenario::{Override, Scenario};
use replicarium_session::analysis::Progress;
use yew::prelude::*;

use super::time_slice::{NextSlice, time_slice};
use crate::search::form::Change;
use crate::search::game::{Game, Work};
use crate::search::verdict;
pub use crate::searched::Searched;
use crate::searched::Shared;

/// The title of its dialog.
pub const TITLE: &str = "Try to break it";
pub(crate) const FIX: &str = "Fix it and try again";

/// The properties of [`SearchPanel`].
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The run to search from.
    pub searched: Searched,
    /// Gets the scenario of a failure that the user wants to watch.
    pub watch: Callback<Arc<Scenario>>,
    /// Gets the settings of the remedies that the user wants to keep.
    pub fix: Callback<Vec<Override>>,
}

/// What happens in the panel.
pub struct Message(Input);

#[derive(Clone, Copy)]
enum Input {
    Change(Change),
    /// Starts a search, or stops the one in progress.
    Toggle,
    Slice,
    Watch,
    WatchRerun,
    /// Lets so many disks be destroyed.
    Level(usize, &'static str),
    Fix,
    Adopt,
}

/// The settings of a search, its progress and its result. It starts to search at once.
pub struct SearchPanel {
    game: Rc<RefCell<Game>>,
    next: Option<NextSlice>,
}

impl Component for SearchPanel {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let Shared { session, is_game, game, wants_fix, .. } = &*ctx.props().searched.0;
        let new = || Rc::new(RefCell::new(Game::new(session, *is_game)));
        let game = Rc::clone(game.get_or_init(|| new())).downcast().unwrap_or_else(|_| new());
        ctx.link().send_message(Message(if wants_fix.take() { Input::Fix } else { Input::Slice }));
        Self { game, next: None }
    }

    fn update(&mut self, ctx: &Context<Self>, Message(input): Message) -> bool {
        let mut game = self.game.borrow_mut();
        let link = ctx.link().clone();
        match input {
            Input::Change(change) => game.form.apply(change),
            Input::Toggle => game.toggle(),
            Input::Slice => game.step(time_slice()),
            Input::Fix => game.apply_fix(),
            Input::Adopt => {
                let Searched(shared) = &ctx.props().searched;
                shared.commands.replace(game.fixed_commands(&shared.session));
                ctx.props().fix.emit(game.fixes.clone());
            }
            Input::Level(disks, word) => game.raise_level(disks, word),
            Input::Watch => game.found().iter().for_each(|found| ctx.props().watch.emit(Arc::clone(&found.scenario))),
            Input::WatchRerun => game.rerun.iter().for_each(|rerun| ctx.props().watch.emit(Arc::clone(rerun))),
        }
        self.next = game.work.as_ref().map(|_| NextSlice::new(move || link.send_message(Message(Input::Slice))));
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let game = self.game.borrow();
        let send = ctx.link().callback(Message);
        let Progress { done, total } = game.progress;
        let (state, status) = match &game.work {
            Some(Work::Opening(_)) => ("searching", "Applying the fix…".to_owned()),
            Some(Work::Search(search)) if search.has_found() => {
                ("searching", "Removing what the failure doesn't need…".to_owned())
            }
            Some(Work::Search(_)) => ("searching", format!("Trying run {} of {total}…", total.min(done + 1))),
            Some(Work::Remedy(remedies)) => {
                ("remedy", format!("Searching for a remedy: testing a change in run {}…", remedies.schedule() + 1))
            }
            None => ("ended", String::new()),
        };
        let result = match &game.result {
            Some(Ok(result)) => outcome::draw(result, &game, &send),
            None if game.applied.is_empty() => {
                html! { <p>{ "The search places crashes, partitions and other faults at the moments that matter, and checks what the clients see." }</p> }
            }
            Some(Err(_)) | None => outcome::rounds(&game, &send),
        };
        let sentence = game.result.as_ref().map(|result| match result {
            Ok(result) => match verdict::next_level(result) {
                Some((_, word)) => format!("{} Try destroying {word}?", verdict::sentence(result)),
                None => verdict::sentence(result),
            },
            Err(error) => error.clone(),
        });
        html! {
            <div class="search-panel" data-testid="search-panel" data-state={state} data-round={game.rounds.len().to_string()}>
                <p class="search-sentence" role="status" data-testid="search-sentence">{ sentence.unwrap_or_default() }</p>
                if game.is_simple_view {
                    <p data-testid="search-start">{ "Each test run first repeats your changes to files and servers. It leaves out your own faults, so the servers that you stopped are running. It may also write test files of its own." }</p>
                }
                <div class="search-result">{ result }</div>
                <div class="search-progress">
                    <button type="button" data-testid="search-toggle" onclick={send.reform(|_| Input::Toggle)}>
                        { if game.work.is_some() { "Stop" } else { "Search again" } }
                    </button>
                    if game.work.is_some() {
                        <label><progress max={total.to_string()} value={(state == "searching").then(|| done.to_string())} />{ status }</label>
                    }
                </div>
                <details>
                    <summary data-testid="search-details">{ "Details" }</summary>
                    <>{ game.report().as_ref().map(report::draw) }</>
                    { form::draw(&game.form, &game.session, &send.reform(Input::Change)) }
                </details>
            </div>
        }
    }
}
