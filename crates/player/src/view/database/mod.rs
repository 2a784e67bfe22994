//! The page "What would my database lose?": a form, the answer, and the run of the selected row.

pub(super) mod address;
mod answer;
pub(super) mod back;
mod changes;
mod earlier;
mod form;
mod paste;
mod text;

use std::sync::Arc;

use gloo::events::EventListener;
use replicarium_session::analysis::{DatabaseError, DatabaseFailure, DatabaseRow, DatabaseSearch};
use replicarium_systems::{Reading, System};
use wasm_bindgen::JsValue;
use web_sys::HtmlElement;
use yew::prelude::*;

use self::back::{history, on_back};
use self::changes::Before;
use self::earlier::EarlierReadings;
use self::paste::Paste;
use self::text::with_code;
use super::copy_field::Field;
use super::dialog::Dialog;
use super::player::PlayerView;
use super::shared_run::SharedRun;
use super::time_slice::{NextSlice, time_slice};
use crate::action::Button;
use crate::options::Options;
use crate::parts::part;
use crate::source::Source;

pub(super) const TITLE: &str = "What would my database lose?";

/// Draws the page with the configuration in the fragment of an address.
type DatabasePage = fn(&str, SharedRun) -> Result<Html, String>;

part!(pub(super) PAGE: DatabasePage in databases = super::style::with_styles(crate::parts::with_protocols::<DatabasePage>(|fragment, run| {
    address::read(fragment).map(|initial| html! { <><style>{ include_str!("database.css") }</style><Database {initial} {run} /></> })
})));

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) initial: Reading,
    pub(super) run: SharedRun,
}

pub(super) enum Message {
    Slice,
    Choose(System),
    Set(form::Change),
    /// Applies the remedy of the selected row.
    Try,
    /// Takes back the remedies from this index of `tried` on.
    Undo(usize),
    Import(Box<Reading>),
    Show(usize),
    Open(Option<Sheet>),
}

#[derive(Clone, Copy)]
pub(super) enum Sheet {
    Paste,
    Limits,
}

pub(super) struct Database {
    reading: Reading,
    earlier: EarlierReadings,
    search: Result<DatabaseSearch, DatabaseError>,
    slice: Option<NextSlice>,
    selected: Option<usize>,
    /// The row that was selected before the settings changed.
    followed: Option<DatabaseFailure>,
    /// For each *Try it* in a row, what came before it, and the listener for the browser's Back.
    tried: Vec<(Before, Option<EventListener>)>,
    /// Counts the clicks on *Show me*. Each click restarts the story.
    story_starts: usize,
    sheet: Option<Sheet>,
    verdict: NodeRef,
    stage: NodeRef,
    settings: NodeRef,
}

fn next_slice(ctx: &Context<Database>) -> NextSlice {
    let link = ctx.link().clone();
    NextSlice::new(move || link.send_message(Message::Slice))
}

fn ask(system: System) -> &'static str {
    match system {
        System::Kafka | System::Etcd | System::Cassandra => "Ask your database. Run this read-only command:",
        _ => "Ask your database. Run this read-only command on the server that takes the writes:",
    }
}

/// Notes that put the answer in doubt come before it, and the others after it.
fn notes(reading: &Reading, is_before: bool) -> Html {
    let is_doubt =
        |note: &String| reading.differences.contains(note) || reading.gaps.iter().any(|gap| gap.note == *note);
    let notes = reading.notes.iter().filter(|note| reading.present_fault.as_ref() != Some(note));
    let notes = notes.filter(|note| is_doubt(note) == is_before);
    let limits = if is_before { Vec::new() } else { reading.limits() };
    let notes = notes.map(String::as_str).chain(limits);
    html! { <ul class={classes!("warnings", is_before.then_some("doubts"))}>{ for notes.map(|note| html! { <li>{ with_code(note) }</li> }) }</ul> }
}

fn reveal(section: &NodeRef) {
    if let Some(section) = section.cast::<HtmlElement>() {
        section.scroll_into_view();
        section.focus().ok();
    }
}

impl Component for Database {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let reading = ctx.props().initial.clone();
        Self {
            search: DatabaseSearch::of_reading(&reading),
            slice: Some(next_slice(ctx)),
            reading,
            earlier: EarlierReadings::default(),
            selected: None,
            followed: None,
            tried: Vec::new(),
            verdict: NodeRef::default(),
            story_starts: 0,
            sheet: None,
            stage: NodeRef::default(),
            settings: NodeRef::default(),
        }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Slice => return self.work(ctx),
            Message::Choose(system) if system == self.reading.configuration.system() => return false,
            Message::Choose(system) => self.configure(ctx, self.earlier.get(system)),
            Message::Set((name, value)) => self.change(ctx, [(name, value.as_str())]),
            Message::Try => drop(self.try_remedy(ctx)),
            Message::Undo(index) => {
                let mut tried = core::mem::take(&mut self.tried);
                tried.truncate(index + 1);
                if let Some((before, _)) = tried.pop() {
                    self.configure(ctx, before.reading);
                    self.tried = tried;
                    reveal(&self.verdict);
                }
            }
            Message::Import(reading) => {
                self.configure(ctx, *reading);
                self.sheet = None;
            }
            Message::Show(index) => {
                self.selected = Some(index);
                self.story_starts += 1;
                reveal(&self.stage);
            }
            Message::Open(sheet) => self.sheet = sheet,
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let system = self.reading.configuration.system();
        let open = |sheet| link.callback(move |_| Message::Open(Some(sheet)));
        let settings = self.settings.clone();
        let to_settings = move |_| reveal(&settings);
        let settings_label =
            if self.reading.configuration.changed().is_empty() { "Default settings ↓" } else { "Your settings ↓" };
        let basis = match &self.reading.observed_version {
            Some(version) => format!("From the status of your server, version {version}, and"),
            None => "An estimate until you paste the command's output, from".to_owned(),
        };
        let before = self.tried.last().map(|(before, _)| before);
        let (verdict, answer) = match &self.search {
            Ok(search) => {
                let show = link.callback(Message::Show);
                let tried = link.callback(|_| Message::Try);
                let answer = answer::draw(search, self.selected, before, self.reading.manager, &show, &tried);
                (answer::verdict(search.answer(), before), answer)
            }
            Err(error) => (
                html! { <><b>{ "These settings can't be used: " }</b>{ with_code(&error.to_string()) }</> },
                Html::default(),
            ),
        };
        html! {
            <div class="database" data-testid="database" data-busy={self.slice.is_some().to_string()}>
                <section key="verdict" class="verdict" aria-label="Verdict" tabindex="-1" ref={self.verdict.clone()}>
                    <p role="status" data-testid="answer">{ verdict }</p>
                    if before.is_some() {
                        <button type="button" data-testid="undo-remedy" onclick={|_| drop(history().map(|history| history.back()))}>{ "Undo" }</button>
                    }
                </section>
                <div key="body" class="body">
                    <div key="side" class="side">
                        { form::systems(system, &link.callback(Message::Choose)) }
                        <div class="ask"><Field key={system.name()} id="command" label={ask(system)} text={system.status_command()} /></div>
                        <div class="systems">
                            <button type="button" data-testid="paste" onclick={open(Sheet::Paste)}>{ "Paste its output, or a file…" }</button>
                            <button type="button" class="to-settings" onclick={to_settings}>{ settings_label }</button>
                        </div>
                        <section class="fields" aria-label="Settings" tabindex="-1" ref={self.settings.clone()}>
                            { form::settings(&self.reading, &link.callback(Message::Set)) }
                        </section>
                    </div>
                    <div key="results" class="results">
                        <section class="database-answer" aria-label="Answer">
                            { notes(&self.reading, true) }
                            <div>{ answer }</div>
                            { notes(&self.reading, false) }
                            if let Ok(search) = &self.search {
                                <small>
                                    { format!("{basis} a model of {} {}. {} ", system.title(), self.reading.configuration.version(), search.answer().checked) }
                                    <button type="button" class="link" data-testid="limits" onclick={open(Sheet::Limits)}>{ "What it leaves out" }</button>
                                </small>
                            }
                        </section>
                        <section class="watched" aria-label="The selected run" tabindex="-1" ref={self.stage.clone()}>{ for self.player(ctx) }</section>
                    </div>
                </div>
                { self.sheet.map(|sheet| self.dialog(ctx, sheet)) }
            </div>
        }
    }
}

impl Database {
    fn try_remedy(&mut self, ctx: &Context<Self>) -> Option<()> {
        let row = self.selected_row()?;
        let answer = self.search.as_ref().ok()?.answer();
        let remedy = row.remedy.clone()?;
        let before = Before {
            reading: self.reading.clone(),
            rows: answer.rows.clone(),
            failure: row.failure,
            lines: remedy.lines,
        };
        let new = &remedy.configuration;
        let old = &before.reading.configuration;
        let mut tried = core::mem::take(&mut self.tried);
        let index = tried.len();
        let back = on_back(ctx.link().callback(move |()| Message::Undo(index)));
        let names = new.system().settings().iter().map(|setting| setting.name);
        self.change(ctx, names.filter(|name| new.text(name) != old.text(name)).map(|name| (name, new.text(name))));
        tried.push((before, back));
        self.tried = tried;
        self.verdict.cast::<HtmlElement>()?.focus().ok()
    }

    fn change<'a>(&mut self, ctx: &Context<Self>, settings: impl IntoIterator<Item = (&'a str, &'a str)>) {
        let mut reading = self.reading.clone();
        if settings.into_iter().all(|(name, value)| reading.set(name, value).is_ok()) {
            self.configure(ctx, reading);
        }
    }

    fn configure(&mut self, ctx: &Context<Self>, reading: Reading) {
        let before = core::mem::replace(&mut self.reading, reading);
        self.tried.clear();
        self.followed = self.selected_row().map(|row| row.failure).or(self.followed);
        if before.configuration.system() != self.reading.configuration.system() {
            self.followed = None;
            self.earlier.keep(before);
        }
        self.search = DatabaseSearch::of_reading(&self.reading);
        self.slice = Some(next_slice(ctx));
        self.selected = None;
        self.story_starts = 0;
        ctx.props().run.clear();
        if let Some(history) = history() {
            history.replace_state_with_url(&JsValue::NULL, "", Some(&address::write(&self.reading))).ok();
        }
    }

    /// Returns whether there is something new to show.
    fn work(&mut self, ctx: &Context<Self>) -> bool {
        self.slice = None;
        let Ok(search) = &mut self.search else { return true };
        let progress = |search: &DatabaseSearch| (search.answer().rows.len(), search.finished_rows());
        let before = progress(search);
        let result = search.go_on(time_slice());
        let answer = search.answer();
        let has_progressed = progress(search) != before;
        let first = (answer.is_writable && !answer.sentence.is_empty()).then_some(0);
        let is_wanted = |row: &DatabaseRow| self.followed.map_or(row.has_loss(), |failure| row.failure == failure);
        self.selected = self.selected.or(answer.rows.iter().position(is_wanted)).or(first);
        match result {
            Ok(has_ended) => self.slice = (!has_ended).then(|| next_slice(ctx)),
            Err(error) => self.search = Err(error),
        }
        has_progressed || self.slice.is_none()
    }

    fn selected_row(&self) -> Option<&DatabaseRow> {
        self.search.as_ref().ok()?.answer().rows.get(self.selected?)
    }

    fn player(&self, ctx: &Context<Self>) -> Option<Html> {
        let scenario = &self.selected_row()?.scenario;
        let source = Source::from_scenario(Arc::clone(scenario));
        let options = Options {
            step: Some(0),
            plays_steps: self.story_starts > 0,
            ..Options::in_page(source, vec![Button::Steps])
        };
        let run = ctx.props().run.clone();
        let is_covered = self.sheet.is_some();
        Some(html! { <PlayerView key={self.story_starts} {options} {run} {is_covered} report={Callback::noop()} /> })
    }

    fn dialog(&self, ctx: &Context<Self>, sheet: Sheet) -> Html {
        let (title, content) = match sheet {
            Sheet::Paste => (
                "Paste the output, or a file",
                html! { <Paste accepted={ctx.link().callback(|reading| Message::Import(Box::new(reading)))} /> },
            ),
            Sheet::Limits => (
                "What the model leaves out",
                self.search.as_ref().map_or_default(|search| answer::limits(search.answer())),
            ),
        };
        html! { <Dialog key="dialog" {title} closed={ctx.link().callback(|()| Message::Open(None))}>{ content }</Dialog> }
    }
}
