//! The panel that searches for a failure. The simple view and the lab each put it into a dialog of their own.

mod form;
mod outcome;

use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

use replicarium_scenario::{Override, Scenario};
use replicarium_session::Session;
use replicarium_session::analysis::{Progress, RemedySearch, Search, SearchResult};
use yew::prelude::*;

use self::form::{Change, Form};
use super::time_slice::{NextSlice, time_slice};

/// The title of its dialog.
pub const TITLE: &str = "Try to break it";

/// A run as it was when the panel opened.
#[derive(Clone)]
pub struct Searched(Rc<Session>);

impl Searched {
    /// Keeps a copy of the session.
    #[must_use]
    pub fn new(session: &Session) -> Self {
        Self(Rc::new(session.clone()))
    }
}

impl PartialEq for Searched {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl fmt::Debug for Searched {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

/// The properties of [`SearchPanel`].
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The run to search from.
    pub searched: Searched,
    /// Gets the scenario of a failure that the user wants to watch.
    pub watch: Callback<Arc<Scenario>>,
    /// Gets the settings of a remedy that the user wants to apply.
    pub fix: Callback<Vec<Override>>,
}

/// What happens in the panel.
pub struct Message(Input);

enum Input {
    Change(Change),
    /// Starts a search, or stops the one in progress.
    Toggle,
    Slice,
    Watch,
}

enum Work {
    Search(Box<Search>),
    Remedy(Box<RemedySearch>),
}

/// The settings of a search, its progress and its result. It starts to search at once.
pub struct SearchPanel {
    form: Form,
    work: Option<(Work, NextSlice)>,
    progress: Progress,
    result: Option<Result<SearchResult, String>>,
    /// The result of the search for a remedy, once that has ended, and the settings that apply it.
    remedy: Option<(String, Vec<Override>)>,
}

impl Component for SearchPanel {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let form = Form::new(&ctx.props().searched.0);
        let mut panel = Self { form, work: None, progress: Progress { done: 0, total: 1 }, result: None, remedy: None };
        panel.start(ctx);
        panel
    }

    fn update(&mut self, ctx: &Context<Self>, Message(input): Message) -> bool {
        match input {
            Input::Change(change) => self.form.apply(change),
            Input::Toggle => match self.work.take() {
                Some((Work::Search(mut search), _)) => {
                    search.stop();
                    self.resume(ctx, Work::Search(search));
                }
                Some((Work::Remedy(remedies), _)) => self.conclude(&remedies),
                None => self.start(ctx),
            },
            Input::Slice => self.slice(ctx),
            Input::Watch => {
                let found = self.result.iter().flatten().filter_map(|result| result.counterexample.as_ref());
                found.for_each(|found| ctx.props().watch.emit(Arc::clone(&found.scenario)));
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let send = ctx.link().callback(Message);
        let Progress { done, total } = self.progress;
        let (state, status) = match &self.work {
            Some((Work::Search(search), _)) if search.has_found() => {
                ("searching", "Removing what the failure doesn't need…".to_owned())
            }
            Some((Work::Search(_), _)) => ("searching", format!("Trying schedule {} of {total}…", total.min(done + 1))),
            Some((Work::Remedy(_), _)) => ("remedy", "Searching for a remedy…".to_owned()),
            None => ("ended", String::new()),
        };
        let result = match &self.result {
            Some(Ok(result)) => {
                outcome::draw(result, self.remedy.as_ref(), &send.reform(|()| Input::Watch), &ctx.props().fix)
            }
            Some(Err(_)) => Html::default(),
            None => {
                html! { <p>{ "The search places crashes, partitions and other faults at the moments that matter, and checks what the clients see." }</p> }
            }
        };
        let sentence = self
            .result
            .as_ref()
            .map(|result| result.as_ref().map_or_else(String::clone, |result| result.sentence.clone()));
        html! {
            <div class="search-panel" data-testid="search-panel" data-state={state}>
                <p class="search-sentence" role="status" data-testid="search-sentence">{ sentence.unwrap_or_default() }</p>
                <div class="search-result">{ result }</div>
                <div class="search-progress">
                    <button type="button" data-testid="search-toggle" onclick={send.reform(|_| Input::Toggle)}>
                        { if self.work.is_some() { "Stop" } else { "Search again" } }
                    </button>
                    if self.work.is_some() {
                        <label><progress max={total.to_string()} value={(state == "searching").then(|| done.to_string())} />{ status }</label>
                    }
                </div>
                { self.form.draw(&ctx.props().searched.0, &send.reform(Input::Change)) }
            </div>
        }
    }
}

impl SearchPanel {
    fn start(&mut self, ctx: &Context<Self>) {
        (self.result, self.remedy) = (None, None);
        match self.form.begin(&ctx.props().searched.0) {
            Ok((search, total)) => {
                self.progress = Progress { done: 0, total };
                self.resume(ctx, Work::Search(Box::new(search)));
            }
            Err(error) => self.fail(&error),
        }
    }

    fn conclude(&mut self, remedies: &RemedySearch) {
        self.remedy =
            Some((remedies.sentence(), remedies.remedy().map(|remedy| remedy.settings.clone()).unwrap_or_default()));
    }

    fn fail(&mut self, error: &dyn fmt::Display) {
        self.result = Some(Err(format!("That isn't possible: {error}.")));
    }

    fn resume(&mut self, ctx: &Context<Self>, work: Work) {
        let link = ctx.link().clone();
        self.work = Some((work, NextSlice::new(move || link.send_message(Message(Input::Slice)))));
    }

    fn slice(&mut self, ctx: &Context<Self>) {
        let Some((mut work, _)) = self.work.take() else { return };
        let progress = match &mut work {
            Work::Search(search) => search.go_on(time_slice()),
            Work::Remedy(remedies) => remedies.go_on(time_slice()),
        };
        match (progress, work) {
            (Some(progress), work) => {
                self.progress = progress;
                self.resume(ctx, work);
            }
            (None, Work::Search(search)) => {
                match search.result() {
                    Ok(result) => self.result = result.map(Ok),
                    Err(error) => self.fail(&error),
                }
                if let Some(remedies) = search.remedies() {
                    self.resume(ctx, Work::Remedy(Box::new(remedies)));
                }
            }
            (None, Work::Remedy(remedies)) => {
                self.conclude(&remedies);
                if let Some(Ok(result)) = &mut self.result {
                    result.counterexample = result.counterexample.take().map(|found| found.with_remedy(&remedies));
                }
            }
        }
    }
}
