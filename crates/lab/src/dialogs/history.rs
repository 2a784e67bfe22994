//! The dialog that checks and draws the history of a run or a file.

use std::rc::Rc;

use replicarium_consistency::formats::{HistoryFile, InitialSearch, write_json_lines};
use replicarium_consistency::picture::{Picture, View};
use replicarium_consistency::{Answer, Budget, History, Judge, KeyReport, Level, Report};
use replicarium_engine::sim::{Content, Span};
use replicarium_session::HistoryRecorder;
use replicarium_stage::history;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::modal::Modal;
use crate::act::{Act, HistorySource, ImportAct, PlaybackAct};
use crate::browser::files;
use crate::browser::slice::{self, Next};

const BARS: usize = 12;
const ANOMALIES_SHOWN: usize = 5;
/// The amount of work between checks of the time slice.
const EVENTS_AT_ONCE: usize = 2_000;
const STEPS_AT_ONCE: u64 = 20_000;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) source: HistorySource,
    pub(crate) act: Callback<Act>,
}

pub(crate) enum Message {
    Slice,
    Key(usize),
    /// Shows the key's operations starting at this index.
    From(usize),
    Anomaly(usize),
    SaveHistory,
    SavePicture,
    TypeInitial(String),
    SetMismatch(bool),
    UseHint,
    CheckAgain,
}

enum CheckWork {
    Recording(HistoryRecorder),
    Judging(Box<Judge<Rc<History>>>),
    Done(Report),
    Failed(String),
}

/// The user's options for checking a history file.
#[derive(Default)]
struct CheckOptions {
    initial: String,
    initial_field: NodeRef,
    /// Why the initial value was refused.
    error: Option<String>,
    is_mismatch: bool,
}

pub(crate) struct HistoryDialog {
    options: CheckOptions,
    /// The file with the options applied, until it has been judged.
    file: Option<HistoryFile>,
    search: Option<InitialSearch>,
    history: Rc<History>,
    notes: Vec<String>,
    work: CheckWork,
    next: Option<Next>,
    key: usize,
    view: View,
}

fn default_view() -> View {
    let mut view = View::default();
    view.bars_max = BARS;
    view
}

fn file_of(ctx: &Context<HistoryDialog>) -> Option<&HistoryFile> {
    if let HistorySource::File(_, file) = &ctx.props().source { (**file).as_ref().ok() } else { None }
}

impl Component for HistoryDialog {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let mut dialog = Self {
            options: CheckOptions::default(),
            file: None,
            search: None,
            history: Rc::default(),
            notes: Vec::new(),
            work: CheckWork::Recording(HistoryRecorder::default()),
            next: None,
            key: 0,
            view: default_view(),
        };
        match &ctx.props().source {
            HistorySource::Run(_) => dialog.slice(ctx),
            HistorySource::File(_, file) => match &**file {
                Ok(_) => dialog.judge_file(ctx),
                Err(error) => dialog.work = CheckWork::Failed(error.clone()),
            },
        }
        dialog
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        if ctx.props().source != old.source {
            *self = <Self as Component>::create(ctx);
        }
        true
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Slice => self.slice(ctx),
            Message::Key(key) => {
                self.key = key;
                self.view = default_view();
            }
            Message::From(first) => {
                let operations = self.shown().map_or(&[][..], |key| &key.operations[first.min(key.operations.len())..]);
                let shown = || operations.iter().take(BARS).map(|index| &self.history.operations()[*index]);
                let end = shown().map(|operation| operation.outcome.moment().unwrap_or(operation.invoked).time).max();
                let window = shown().next().map(|operation| operation.invoked.time).zip(end);
                self.view.window = window;
            }
            Message::Anomaly(index) => {
                let operations =
                    self.shown().and_then(|key| key.anomalies.get(index)).map(|one| one.operations.clone());
                self.view.highlight = operations;
                self.view.window = None;
            }
            Message::TypeInitial(text) => self.options.initial = text,
            Message::SetMismatch(is_mismatch) => {
                self.options.is_mismatch = is_mismatch;
                self.judge_file(ctx);
            }
            Message::UseHint => {
                if let Some(hint) = self.search.as_ref().and_then(InitialSearch::hint) {
                    self.options.initial.clone_from(&hint.value);
                }
                // The button that has the focus is about to disappear.
                self.options.initial_field.cast::<HtmlInputElement>().and_then(|field| field.focus().ok());
                self.judge_file(ctx);
            }
            Message::CheckAgain => self.judge_file(ctx),
            Message::SaveHistory => {
                files::download("history.jsonl", &Content::new(write_json_lines(&self.history).as_bytes()));
            }
            Message::SavePicture => {
                let svg = self.shown().map(|key| Picture::new(&self.history, key, &self.view).to_svg());
                svg.and_then(|svg| files::download("history.svg", &Content::new(svg.as_bytes())));
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { source, act } = ctx.props();
        let title = match source {
            HistorySource::Run(_) => "What the clients saw".to_owned(),
            HistorySource::File(name, _) => format!("The history in {name}"),
        };
        let body = match (&self.work, self.shown()) {
            (CheckWork::Failed(error), _) => {
                html! { <p class="alarm" role="alert" data-testid="history-error">{ error }</p> }
            }
            (CheckWork::Done(report), Some(key)) => self.result(ctx, report, key),
            (CheckWork::Done(_), None) => {
                html! { <p data-testid="history-empty">{ "No client has read or written a file yet." }</p> }
            }
            (CheckWork::Judging(judge), _) => {
                let progress = judge.progress();
                html! { <label>{ "Looking for a valid order… " }<progress max={progress.total.to_string()} value={progress.done.to_string()} /></label> }
            }
            (CheckWork::Recording(_), _) => html! { <label>{ "Collecting the operations… " }<progress /></label> },
        };
        html! {
            <Modal {title} wide=true is_foreign=true act={act.clone()}>
                <div class="history-dialog">
                    // Without keys, a new result recreates the form, and its field loses the focus.
                    <key="result">{ body }</>
                    <key="options">{ for file_of(ctx).map(|file| self.options_form(ctx, file)) }</>
                    <key="notes">{ for self.notes.iter().map(|note| html! { <p class="quiet-note">{ note }</p> }) }</>
                    <div key="ways" class="button-row">
                        if self.shown().is_some() {
                            <button data-testid="history-save" onclick={ctx.link().callback(|_| Message::SaveHistory)}>{ "Save as JSON lines" }</button>
                            <button data-testid="history-svg" onclick={ctx.link().callback(|_| Message::SavePicture)}>{ "Save as SVG" }</button>
                        }
                        <label class="button" title="Jepsen's log, EDN or JSON, Porcupine's key-value text, or JSON lines">{ "Check a history file…" }
                            <input class="hidden" type="file" data-testid="history-file" onchange={files::on_chosen(act, |list| Act::Import(ImportAct::HistoryChosen(list)))} /></label>
                    </div>
                </div>
            </Modal>
        }
    }
}

impl HistoryDialog {
    /// Judges the file with the current options.
    fn judge_file(&mut self, ctx: &Context<Self>) {
        let Some(file) = file_of(ctx).cloned() else { return };
        let initial = &self.options.initial;
        let file = if initial.is_empty() { Ok(file) } else { file.with_initial(initial) };
        self.options.error = file.as_ref().err().map(ToString::to_string);
        let Ok(file) = file else { return };
        let file = if self.options.is_mismatch { file.with_failed_cas_as_mismatch() } else { file };
        self.notes.clone_from(&file.notes);
        self.judge(file.history.clone());
        self.file = Some(file);
        self.search = None;
        self.view = default_view();
        self.slice(ctx);
    }

    fn judge(&mut self, history: History) {
        self.history = Rc::new(history);
        self.work = CheckWork::Judging(Box::new(Judge::new(Rc::clone(&self.history), Budget::default())));
    }

    fn slice(&mut self, ctx: &Context<Self>) {
        let mut has_time = slice::begin();
        loop {
            match (&mut self.work, &ctx.props().source) {
                (CheckWork::Recording(recorder), HistorySource::Run(session)) => {
                    if recorder.read(session, EVENTS_AT_ONCE) {
                        let history = recorder.finish(session, &|client| session.names().label(client));
                        self.judge(history);
                    }
                }
                (CheckWork::Judging(judge), _) => {
                    if let Some(report) = judge.step(STEPS_AT_ONCE).cloned() {
                        let worst = report.worst_key().map(|worst| &worst.key);
                        self.key = report.keys.iter().position(|key| Some(&key.key) == worst).unwrap_or(0);
                        self.search =
                            self.file.take().map(|file| InitialSearch::new(&file, &report, Budget::default()));
                        self.work = CheckWork::Done(report);
                    }
                }
                (CheckWork::Done(_), _) => {
                    if self.search.as_mut().is_none_or(|search| search.step(STEPS_AT_ONCE)) {
                        return;
                    }
                }
                _ => return,
            }
            if !has_time() {
                let link = ctx.link().clone();
                self.next = Some(slice::next(move || link.send_message(Message::Slice)));
                return;
            }
        }
    }

    fn shown(&self) -> Option<&KeyReport> {
        if let CheckWork::Done(report) = &self.work { report.keys.get(self.key) } else { None }
    }

    fn options_form(&self, ctx: &Context<Self>, file: &HistoryFile) -> Html {
        let options = &self.options;
        let link = ctx.link();
        let onsubmit = link.callback(|event: SubmitEvent| {
            event.prevent_default();
            Message::CheckAgain
        });
        let oninput = link.callback(|event: InputEvent| {
            Message::TypeInitial(event.target_unchecked_into::<HtmlInputElement>().value())
        });
        let onchange = link
            .callback(|event: Event| Message::SetMismatch(event.target_unchecked_into::<HtmlInputElement>().checked()));
        html! {
            <form class="history-options" {onsubmit}>
                if let Some(hint) = self.search.as_ref().and_then(InitialSearch::hint) {
                    <p role="status" data-testid="history-hint">{ &hint.sentence }{ " " }
                        <button type="button" class="link" data-testid="history-use-hint" onclick={link.callback(|_| Message::UseHint)}>{ "Use this initial value" }</button></p>
                }
                if file.accepts_initial() {
                    <label>{ "Initial value " }
                        <input ref={options.initial_field.clone()} data-testid="history-initial" size="10" placeholder="none"
                            autocomplete="off" autocapitalize="off" spellcheck="false" value={options.initial.clone()} {oninput} /></label>
                    <button type="submit" data-testid="history-again">{ "Check again" }</button>
                }
                if file.has_failed_cas() {
                    <label><input type="checkbox" data-testid="history-mismatch" checked={options.is_mismatch} {onchange} />
                        { " A failed compare-and-set means that the value differed" }</label>
                }
                if let Some(error) = &options.error {
                    <p class="alarm" role="alert" data-testid="history-initial-error">{ error }</p>
                }
            </form>
        }
    }

    fn result(&self, ctx: &Context<Self>, report: &Report, key: &KeyReport) -> Html {
        let Props { source, act } = ctx.props();
        let link = ctx.link();
        let picture = Picture::new(&self.history, key, &self.view);
        let session = if let HistorySource::Run(session) = source { Some(session) } else { None };
        let select = session.map(|session| {
            let act = act.clone();
            let start = session.start();
            Callback::from(move |micros| {
                act.emit(Act::CloseDialog);
                act.emit(Act::Playback(PlaybackAct::Seek(start + Span::from_micros(micros))));
            })
        });
        let first =
            key.operations.partition_point(|index| self.history.operations()[*index].invoked.time < picture.window.0);
        let page = |label: &'static str, to: usize, is_there: bool| {
            html! { <button disabled={!is_there} onclick={link.callback(move |_| Message::From(to))}>{ label }</button> }
        };
        let option = |(index, one): (usize, &KeyReport)| {
            let mark = if one.holds(Level::Linearizable) == Answer::No { " (not linearizable)" } else { "" };
            html! { <option selected={index == self.key}>{ format!("{}{mark}", one.key) }</option> }
        };
        let onchange = link.callback(|event: Event| {
            Message::Key(
                usize::try_from(event.target_unchecked_into::<HtmlSelectElement>().selected_index()).unwrap_or(0),
            )
        });
        let anomalies = key.anomalies.iter().enumerate().take(ANOMALIES_SHOWN).map(|(index, anomaly)| {
            html! { <li>{ &anomaly.sentence }{ " " }<button class="link" onclick={link.callback(move |_| Message::Anomaly(index))}>{ "Show" }</button></li> }
        });
        html! {
            <>
                if report.keys.len() > 1 {
                    <label>{ if session.is_some() { "File " } else { "Key " } }
                        <select data-testid="history-key" {onchange}>{ for report.keys.iter().enumerate().map(option) }</select></label>
                }
                <p class="history-verdict" role="status" data-testid="history-verdict">{ history::verdict(&picture) }</p>
                if let Some(session) = session {
                    <p class="history-promise" data-testid="history-promise">{ session.consistency_promise(&key.key).sentence }</p>
                }
                <div class="history-scroll" role="group" aria-label="Operations" tabindex="0">{ history::bars(&picture, true, select.as_ref()) }</div>
                <div class="history-pages">
                    <small>{ &picture.caption }if select.is_some() { { " Click a bar to go to that moment." } }</small>
                    if picture.omitted > 0 {
                        { page("Earlier", first.saturating_sub(BARS), first > 0) }
                        { page("Later", first + BARS - 2, first + BARS - 2 < key.operations.len()) }
                    }
                </div>
                <ul data-testid="history-anomalies">
                    { for anomalies }
                    if let more @ 1.. = key.anomalies.len().saturating_sub(ANOMALIES_SHOWN) { <li>{ format!("And {more} more.") }</li> }
                </ul>
            </>
        }
    }
}
