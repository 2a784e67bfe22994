//! The panel of *Try to break it*. A story and the lab each put it into a dialog of their own.

mod form;
mod outcome;
pub(super) mod report;
mod singles;

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::analysis::{Finding, Progress};
use web_sys::HtmlElement;
use yew::prelude::*;

use super::time_slice::{NextSlice, time_slice};
pub use crate::search::form::Change;
pub use crate::search::game::Game;
use crate::search::game::Work;
pub use crate::search::rerun::BeforeAndAfter;
pub use crate::search::singles::FaultsToPlay;
use crate::searched::Shared;
pub use crate::searched::{FixedRun, Place, Searched};

/// The title of its dialog, and the label of every button that opens it.
pub const TITLE: &str = "Try to break it";
pub(crate) const FIX: &str = "Fix it and try again";

/// The properties of [`SearchPanel`].
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The run to search from.
    pub searched: Searched,
    /// Gets the scenario of a run that the user wants to watch.
    pub watch: Callback<Arc<Scenario>>,
    /// Gets the run with each fix, as soon as the user has applied it.
    pub fix: Callback<Rc<FixedRun>>,
    /// Plays the faults of one finding, if the host can.
    #[prop_or_default]
    pub play: Option<Callback<FaultsToPlay>>,
    /// Shows two runs side by side, if the host can.
    #[prop_or_default]
    pub compare: Option<Callback<BeforeAndAfter>>,
}

/// What happens in the panel.
pub struct Message(Input);

#[derive(Clone)]
enum Input {
    Change(Change),
    /// Starts a search, or stops the one in progress.
    Toggle,
    Slice,
    TryPairs,
    Play(Finding),
    Watch,
    /// Lets so many disks be destroyed.
    Level(usize, &'static str),
    Fix,
    ShowFix,
}

/// The single failures, the worst failure of a search, and its fix. It starts to work at once.
pub struct SearchPanel {
    game: Rc<RefCell<Game>>,
    next: Option<NextSlice>,
    root: NodeRef,
}

impl Component for SearchPanel {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let Shared { session, place, game, wants_fix } = &*ctx.props().searched.0;
        let new = || Rc::new(RefCell::new(Game::new(session, *place)));
        let game = Rc::clone(game.get_or_init(|| new())).downcast().unwrap_or_else(|_| new());
        ctx.link().send_message(Message(if wants_fix.take() { Input::Fix } else { Input::Slice }));
        Self { game, next: None, root: NodeRef::default() }
    }

    fn update(&mut self, ctx: &Context<Self>, Message(input): Message) -> bool {
        let props = ctx.props();
        let mut game = self.game.borrow_mut();
        if matches!(input, Input::Fix | Input::Level(..) | Input::TryPairs) {
            self.keep_focus();
        }
        match input {
            Input::Change(change) => game.change(change),
            Input::Toggle => game.toggle(),
            Input::Slice => game.step(time_slice()),
            Input::TryPairs => game.try_pairs(),
            Input::Fix => game.apply_fix(),
            Input::Level(disks, word) => game.raise_level(disks, word),
            Input::Play(finding) => {
                if let Some((play, audited)) = props.play.as_ref().zip(game.audited.as_ref()) {
                    play.emit(audited.to_play(&finding));
                }
            }
            Input::Watch => game.found().iter().for_each(|found| props.watch.emit(Arc::clone(&found.scenario))),
            Input::ShowFix => match (game.before_and_after(), &props.compare) {
                (Some(runs), Some(compare)) => compare.emit(runs.clone()),
                (Some(runs), None) => props.watch.emit(Arc::clone(&runs.after)),
                (None, _) => {}
            },
        }
        if let Some(fixed) = game.take_fixed_run() {
            props.fix.emit(Rc::new(fixed));
        }
        let link = ctx.link().clone();
        self.next = game.is_working().then(|| NextSlice::new(move || link.send_message(Message(Input::Slice))));
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let game = self.game.borrow();
        let send = ctx.link().callback(Message);
        let singles = singles::Lists { game: &game, can_play: ctx.props().play.is_some(), send: &send };
        let has_search = game.place != Place::Exercise;
        let state = match &game.work {
            Some(Work::Remedy(_)) => "remedy",
            Some(_) => "searching",
            None => "ended",
        };
        html! {
            <div class="search-panel" ref={self.root.clone()} tabindex="-1" data-testid="search-panel" data-state={state}
                data-round={game.rounds.len().to_string()}>
                { outcome::applied_fix(&game, ctx.props().compare.is_some(), &send) }
                { singles.first_screen() }
                if has_search { { outcome::draw(&game, &send) } }
                { progress(&game, &send) }
                <details>
                    <summary data-testid="search-details">{ "Details" }</summary>
                    { singles.details() }
                    if has_search {
                        <h3>{ "The search" }</h3>
                        if game.place == Place::Story {
                            <p data-testid="search-start">{ "Each test run first repeats your changes to files and servers. It leaves out your own faults, so the servers that you stopped are running. It may also write test files of its own." }</p>
                        }
                        <>{ game.report().as_ref().map(report::draw) }</>
                        { outcome::rounds(&game) }
                        { form::draw(&game.form, &game.session, &send.reform(Input::Change)) }
                    }
                </details>
            </div>
        }
    }
}

impl SearchPanel {
    /// The pressed button is about to disappear, and the focus must stay in the dialog.
    fn keep_focus(&self) {
        if let Some(root) = self.root.cast::<HtmlElement>() {
            root.focus().ok();
        }
    }
}

fn button(id: &'static str, label: String, is_next: bool, input: Input, send: &Callback<Input>) -> Html {
    let onclick = send.reform(move |_| input.clone());
    html! { <button type="button" class={is_next.then_some("next")} data-testid={id} {onclick}>{ label }</button> }
}

fn progress(game: &Game, send: &Callback<Input>) -> Html {
    let Progress { done, total } = game.progress;
    let status = game.work.as_ref().map(|work| match work {
        Work::Opening(_) => "Applying the fix…".to_owned(),
        Work::Singles(_) => "Trying each single failure…".to_owned(),
        Work::Pairs(_) => "Trying pairs of failures…".to_owned(),
        Work::Search(search) if search.has_found() => "Removing what the failure doesn't need…".to_owned(),
        Work::Search(_) => format!("Trying run {} of {total}…", total.min(done + 1)),
        Work::Remedy(remedies) => format!("Testing a fix in run {}…", remedies.schedule() + 1),
    });
    let is_measured = matches!(game.work, Some(Work::Singles(_) | Work::Pairs(_) | Work::Search(_)));
    let label = if status.is_some() { "Stop" } else { "Search again" };
    html! {
        <div class="search-progress">
            if status.is_some() || game.place != Place::Exercise {
                { button("search-toggle", label.to_owned(), false, Input::Toggle, send) }
            }
            if let Some(status) = status {
                <label><progress max={total.max(1).to_string()} value={is_measured.then(|| done.to_string())} />{ status }</label>
            }
        </div>
    }
}
