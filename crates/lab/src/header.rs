//! The lab's toolbar: the scenario, the seed and the page's own settings.

use std::sync::Arc;

use replicarium_player::view::share::Page;
use replicarium_scenario::Scenario;
use wasm_bindgen::JsCast;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use crate::act::compare::Move;
use crate::act::{Act, BranchAct, Dialog, ImportAct, RestartAct, SavedRunsAct};
use crate::browser::dismiss::Dismiss;
use crate::browser::dom;
use crate::browser::files;
use crate::browser::theme::Theme;
use crate::names;
use crate::time::transport::icon;

/// The list value of a scenario that is not built in. No slug contains a colon.
const FROM_FILE: &str = "file:";

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) seed: u64,
    pub(crate) theme: Theme,
    /// The labels of the actions that undo and redo apply to.
    #[prop_or_default]
    pub(crate) undo: Option<String>,
    #[prop_or_default]
    pub(crate) redo: Option<String>,
    /// Whether a comparison is open.
    #[prop_or_default]
    pub(crate) comparing: bool,
    /// Whether the course is open.
    #[prop_or_default]
    pub(crate) in_course: bool,
    pub(crate) act: Callback<Act>,
}

pub(crate) enum Message {
    /// Opens or closes the overflow menu on a phone.
    More(bool),
}

pub(crate) struct Header {
    pick: NodeRef,
    /// The listeners that dismiss the overflow menu, while it is open.
    more: Option<Dismiss>,
}

impl Component for Header {
    type Message = Message;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { pick: NodeRef::default(), more: None }
    }

    fn update(&mut self, ctx: &Context<Self>, Message::More(open): Message) -> bool {
        if self.more.is_some() == open {
            return false;
        }
        let dismiss = || {
            let close = ctx.link().callback(|()| Message::More(false));
            Dismiss::new(".bar-rest, .more-open", "[data-testid=more]".to_owned(), close)
        };
        self.more = if open { dismiss() } else { None };
        true
    }

    fn changed(&mut self, ctx: &Context<Self>, _: &Props) -> bool {
        // A button loses the focus when it is disabled.
        let Props { undo, redo, .. } = ctx.props();
        if undo.is_none() && dom::exists(".bar .undo:focus") {
            dom::focus_later(".bar .redo".to_owned());
        } else if redo.is_none() && dom::exists(".bar .redo:focus") {
            dom::focus_later(".bar .undo".to_owned());
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        // Once the user has picked an option, the browser ignores the `selected` attribute.
        if let Some(pick) = self.pick.cast::<HtmlSelectElement>() {
            pick.set_value(listed_as(&ctx.props().scenario));
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { scenario: running, seed, theme, undo, redo, comparing, in_course, act } = ctx.props();
        let listed = listed_as(running);
        let emit = |make: fn() -> Act| {
            let act = act.clone();
            Callback::from(move |_: MouseEvent| act.emit(make()))
        };
        let on_scenario = {
            let act = act.clone();
            Callback::from(move |event: Event| {
                let field: HtmlSelectElement = event.target_unchecked_into();
                let chosen = field.value();
                if Scenario::listed().iter().any(|(slug, _)| *slug == chosen) {
                    act.emit(Act::Restart(RestartAct::BuiltIn(chosen)));
                }
            })
        };
        let on_seed = {
            let act = act.clone();
            let seed = *seed;
            Callback::from(move |event: Event| {
                let field: HtmlInputElement = event.target_unchecked_into();
                if let Ok(seed) = field.value().trim().parse() {
                    act.emit(Act::Restart(RestartAct::WithSeed(seed)));
                } else {
                    field.set_value(&seed.to_string());
                    act.emit(Act::BadSeed);
                }
            })
        };
        let toggle = {
            let is_open = self.more.is_some();
            ctx.link().callback(move |_: MouseEvent| Message::More(!is_open))
        };
        let close = ctx.link().callback(|_: MouseEvent| Message::More(false));
        let theme_label = format!("Theme: {}. Switch theme.", theme.slug());
        names::shown(html! {
            <section class="bar" aria-label="Toolbar">
                <select key="pick" class="pick" aria-label="Scenario" data-testid="scenario" onchange={on_scenario} ref={self.pick.clone()}>
                    { for (listed == FROM_FILE).then(|| html! {
                        <option key={FROM_FILE} value={FROM_FILE} selected=true>{ unlisted(running) }</option>
                    }) }
                    { for Scenario::listed().iter().map(|(slug, title)| html! {
                        <option key={*slug} value={*slug} selected={*slug == listed}>{ *title }</option>
                    }) }
                </select>
                <button key="open" class="open-scenario" data-testid="open-scenario" aria-label="Open a scenario file…" title="Open a scenario file… (O)"
                    onclick={emit(|| Act::Import(ImportAct::ChooseScenario))}>
                    { icon("M1.5 12.5v-9h4l1.5 2h6v2M1.5 12.5l2-5h11l-2 5z") }<span>{ "Open a scenario file…" }</span>
                </button>
                <input key="file" id="scenario-file" class="hidden" type="file" tabindex="-1" aria-label="Choose a scenario file"
                    data-testid="scenario-file" onchange={files::on_chosen(act, |list| Act::Import(ImportAct::ScenarioChosen(list)))} />
                { undo_redo_button("undo", "Undo", "Ctrl+Z", undo.as_deref(),
                    "M6.5 3 3 6.5 6.5 10M3 6.5h6a4 4 0 0 1 0 8H6", true, act) }
                { undo_redo_button("redo", "Redo", "Ctrl+Shift+Z", redo.as_deref(),
                    "M9.5 3 13 6.5 9.5 10M13 6.5H7a4 4 0 0 0 0 8h3", false, act) }
                <span key="undoable" class="undoable" aria-hidden="true">{ undo.as_ref().map(|label| html! { <>{ "Undo: " }<b dir="auto">{ label }</b></> }) }</span>
                <span key="grow" class="grow"></span>
                <label key="seed" class="seed" title="The same seed gives the same run. Change it to get different random timings and faults.">
                    { "seed" }
                    <input type="number" min="0" step="1" data-testid="seed" value={seed.to_string()} onchange={on_seed} />
                </label>
                <a key="course" class={classes!("button", "course-way", in_course.then_some("on"))} href="#/course" data-testid="course-open" aria-current={in_course.then_some("page")}
                    title="Lessons and challenges">{ icon("M2 3.5c2-1 4-1 6 0 2-1 4-1 6 0v9c-2-1-4-1-6 0-2-1-4-1-6 0zM8 3.5v9") }<span>{ "Course" }</span></a>
                <button key="compare" data-testid="compare" aria-pressed={comparing.to_string()} title="Compare two runs side by side (M)"
                    aria-label="Compare" onclick={emit(|| Act::Compare(Move::Open))}>
                    { icon("M2 3h5v10H2zM9 3h5v10H9z") }<span>{ "Compare" }</span>
                </button>
                <button key="more" class="icon more-open" aria-label="More" title="More" aria-expanded={self.more.is_some().to_string()} data-testid="more"
                    onclick={toggle}>{ icon("M3 8h.01M8 8h.01M13 8h.01") }</button>
                <div key="rest" class={classes!("bar-rest", self.more.is_some().then_some("open"))} onclick={close}>
                    { for (!comparing && !in_course).then(|| new_cluster_button(act)) }
                    <button key="runs" class="icon runs" aria-label="Your runs" title="Your runs, saved in this browser" data-testid="runs"
                        onclick={emit(|| Act::SavedRuns(SavedRunsAct::Show))}>{ icon("M2.5 3.5h11M2.5 8h11M2.5 12.5h7") }<span class="word">{ "Your runs" }</span></button>
                    <button key="caption" class="icon add-caption" aria-label="Caption this moment" title="Caption this moment, as a step of your own demo" data-testid="caption-open"
                        onclick={emit(|| Act::Share(Page::Caption))}>{ icon("M2 3h12v8H7l-3 3v-3H2zM5 7h6") }<span class="word">{ "Caption" }<span class="word">{ " this moment" }</span></span></button>
                    <button key="share" data-testid="share" onclick={emit(|| Act::Share(Page::Share))}>{ "Share" }</button>
                    <button key="export" class="export" data-testid="export" aria-label="Export…" title="Export the run, its metrics or a picture (S)"
                        onclick={emit(|| Act::Open(Dialog::Export))}>{ icon("M8 2v7.5M5 7l3 3 3-3M2.5 11v2.5h11V11") }<span>{ "Export" }</span></button>
                    <button key="theme" class="icon" aria-label={theme_label.clone()} title={theme_label} data-testid="theme"
                        data-theme-choice={theme.slug()} onclick={emit(|| Act::NextTheme)}>
                        { theme_icon(*theme) }<span class="word">{ "Theme" }</span>
                    </button>
                    <button key="help" class="icon" aria-label="Help and shortcuts" title="Help and shortcuts (?)" data-testid="help"
                        onclick={emit(|| Act::Open(Dialog::Help))}><span aria-hidden="true">{ "?" }</span><span class="word">{ "Help and shortcuts" }</span></button>
                </div>
            </section>
        })
    }
}

fn new_cluster_button(act: &Callback<Act>) -> Html {
    html! {
        <button key="new" class="new-cluster" data-testid="new-cluster" aria-label="New cluster" title="Start an empty cluster of your own design"
            onclick={act.reform(|_| Act::Open(Dialog::NewCluster))}>{ icon("M8 3v10M3 8h10") }<span>{ "New cluster" }</span></button>
    }
}

/// The undo or redo button.
fn undo_redo_button(
    slug: &'static str,
    verb: &str,
    keys: &str,
    label: Option<&str>,
    path: &'static str,
    undoes: bool,
    act: &Callback<Act>,
) -> Html {
    let name = label.map_or_else(|| verb.to_owned(), |label| format!("{verb}: {label}"));
    let act = act.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        act.emit(Act::Branch(if undoes { BranchAct::Undo } else { BranchAct::Redo }));
    });
    html! {
        <button key={slug} class={classes!("icon", "again", slug)} aria-label={name.clone()} title={format!("{name} ({keys})")} data-testid={slug}
            disabled={label.is_none()} {onclick}><svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true"><path class="line" d={path} /></svg></button>
    }
}

/// The label of a scenario that is not in the list: a modified built-in one, or one from a file.
fn unlisted(running: &Scenario) -> String {
    match Scenario::by_slug(running.slug()) {
        Some(known) if known.source == running.source => format!("{} (modified)", running.title()),
        None if crate::design::is_new_cluster(running) => running.title().to_owned(),
        Some(_) | None => format!("{} ({})", running.title(), running.file_name()),
    }
}

/// A scenario's value in the list, which is its slug if it is built in.
fn listed_as(scenario: &Scenario) -> &str {
    if scenario.is_built_in() { scenario.slug() } else { FROM_FILE }
}

fn theme_icon(theme: Theme) -> Html {
    match theme {
        Theme::Auto => html! {
            <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
                <circle cx="8" cy="8" r="5.5" fill="none" /><path d="M8 2.5a5.5 5.5 0 0 1 0 11z" />
            </svg>
        },
        Theme::Light => html! {
            <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
                <circle cx="8" cy="8" r="3" fill="none" /><path d="M8 1v2M8 13v2M1 8h2M13 8h2M3 3l1.4 1.4M11.6 11.6 13 13M13 3l-1.4 1.4M4.4 11.6 3 13" />
            </svg>
        },
        Theme::Dark => icon("M13 9.5A5.5 5.5 0 0 1 6.5 3a5.5 5.5 0 1 0 6.5 6.5z"),
    }
}

/// Resets the scenario list and the seed field to the current run, after a choice that did not take effect.
pub(crate) fn reset_fields(running: &Scenario, seed: u64) {
    if let Some(list) =
        dom::find("[data-testid='scenario']").and_then(|found| found.dyn_into::<HtmlSelectElement>().ok())
    {
        list.set_value(listed_as(running));
    }
    if let Some(field) = dom::find("[data-testid='seed']").and_then(|found| found.dyn_into::<HtmlInputElement>().ok()) {
        field.set_value(&seed.to_string());
    }
}
