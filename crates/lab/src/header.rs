//! The lab's toolbar. What a beginner doesn't need is in its menu.

use std::sync::Arc;

use replicarium_player::view::share::Page;
use replicarium_scenario::Scenario;
use replicarium_stage::style::Icon;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::act::compare::Move;
use crate::act::{Act, Dialog, ImportAct, RestartAct, SavedRunsAct};
use crate::browser::dismiss::Dismiss;
use crate::browser::theme::Theme;
use crate::browser::{dom, files};
use crate::names;
use crate::time::transport::icon;

const MENU_BUTTON: &str = "[data-testid=more]";

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) seed: u64,
    pub(crate) theme: Theme,
    /// The title of the open comparison.
    #[prop_or_default]
    pub(crate) comparison: Option<String>,
    /// Whether the course is open.
    #[prop_or_default]
    pub(crate) in_course: bool,
    pub(crate) act: Callback<Act>,
}

pub(crate) enum Message {
    /// Opens or closes the menu.
    More(bool),
}

pub(crate) struct Header {
    /// The listeners that dismiss the menu, while it is open.
    more: Option<Dismiss>,
}

impl Component for Header {
    type Message = Message;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { more: None }
    }

    fn update(&mut self, ctx: &Context<Self>, Message::More(open): Message) -> bool {
        if self.more.is_some() == open {
            return false;
        }
        let dismiss = || {
            let close = ctx.link().callback(|()| Message::More(false));
            Dismiss::new(".bar-menu, .more-open", MENU_BUTTON.to_owned(), close)
        };
        self.more = if open { dismiss() } else { None };
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { scenario, comparison, in_course, act, .. } = ctx.props();
        let is_open = self.more.is_some();
        names::shown(html! {
            <section class="bar" aria-label="Toolbar">
                <span key="name" class="pick" dir="auto" data-testid="run-name">{ comparison.clone().unwrap_or_else(|| name(scenario)) }</span>
                <button key="open" class="open-run" data-testid="runs" title="Open an example, one of your runs or a file"
                    onclick={act.reform(|_| Act::SavedRuns(SavedRunsAct::Show))}>{ "Open…" }</button>
                <input key="file" id="scenario-file" class="hidden" type="file" tabindex="-1" aria-label="Choose a scenario file"
                    data-testid="scenario-file" onchange={files::on_chosen(act, |list| Act::Import(ImportAct::ScenarioChosen(list)))} />
                <span key="grow" class="grow"></span>
                <a key="course" class={classes!("button", "course-way", in_course.then_some("on"))} href="#/course" data-testid="course-open" aria-current={in_course.then_some("page")}
                    title="Lessons and challenges">{ icon("M2 3.5c2-1 4-1 6 0 2-1 4-1 6 0v9c-2-1-4-1-6 0-2-1-4-1-6 0zM8 3.5v9") }<span>{ "Course" }</span></a>
                <key="new">{ (comparison.is_none() && !in_course).then(|| new_cluster_button(act)) }</>
                <button key="share" data-testid="share" title="A link, a picture or a file of this run (S)"
                    onclick={act.reform(|_| Act::Share(Page::Share))}>{ Icon::Share.draw() }{ "Share" }</button>
                <button key="more" class="is-icon more-open" aria-label="More" title="More" aria-expanded={is_open.to_string()} data-testid="more"
                    onclick={ctx.link().callback(move |_| Message::More(!is_open))}>{ Icon::Ellipsis.draw() }</button>
                { menu(ctx, is_open) }
            </section>
        })
    }
}

fn menu(ctx: &Context<Header>, is_open: bool) -> Html {
    let Props { seed, theme, comparison, act, .. } = ctx.props();
    let choose = |make: fn() -> Act| {
        let act = act.clone();
        ctx.link().callback(move |_: MouseEvent| {
            // A dialog returns the focus to where it was, and this item is about to be hidden.
            dom::focus(MENU_BUTTON);
            act.emit(make());
            Message::More(false)
        })
    };
    html! {
        <div key="menu" class="menu bar-menu" hidden={!is_open}>
            <button data-testid="compare" aria-pressed={comparison.is_some().to_string()} title="The key M does the same" onclick={choose(|| Act::Compare(Move::Open))}>
                { icon("M2 3h5v10H2zM9 3h5v10H9z") }{ "Compare two runs" }
            </button>
            <button class="add-caption" data-testid="caption-open" title="As a step of your own demo" onclick={choose(|| Act::Share(Page::Caption))}>
                { icon("M2 3h12v8H7l-3 3v-3H2zM5 7h6") }{ "Caption this moment" }
            </button>
            <button data-testid="theme" data-theme-choice={theme.slug()} onclick={act.reform(|_| Act::NextTheme)}>
                { theme_icon(*theme) }{ format!("Theme: {}", theme.slug()) }
            </button>
            <button data-testid="help" onclick={choose(|| Act::Open(Dialog::Help))}><span aria-hidden="true">{ "?" }</span>{ "Help and shortcuts" }</button>
            { seed_field(*seed, act) }
        </div>
    }
}

fn seed_field(seed: u64, act: &Callback<Act>) -> Html {
    let onchange = act.reform(move |event: Event| {
        let field: HtmlInputElement = event.target_unchecked_into();
        if let Ok(seed) = field.value().trim().parse() {
            return Act::Restart(RestartAct::WithSeed(seed));
        }
        field.set_value(&seed.to_string());
        Act::BadSeed
    });
    html! {
        <label class="seed">
            <span>{ "Random seed" }</span>
            <input type="number" min="0" step="1" data-testid="seed" value={seed.to_string()} {onchange} />
            <small>{ "Another seed restarts the run with other timings." }</small>
        </label>
    }
}

fn new_cluster_button(act: &Callback<Act>) -> Html {
    html! {
        <button key="new" class="new-cluster" data-testid="new-cluster" aria-label="New cluster" title="Start an empty cluster of your own design"
            onclick={act.reform(|_| Act::Open(Dialog::NewCluster))}>{ Icon::Plus.draw() }<span>{ "New cluster" }</span></button>
    }
}

/// A scenario's title, and where it comes from unless it is built in.
fn name(scenario: &Scenario) -> String {
    let title = scenario.title();
    match Scenario::by_slug(scenario.slug()) {
        _ if scenario.is_built_in() || replicarium_table::is_free_play(scenario) => title.to_owned(),
        Some(known) if known.source == scenario.source => format!("{title} (modified)"),
        None if crate::design::is_new_cluster(scenario) || crate::design::is_find(scenario) => title.to_owned(),
        Some(_) | None => format!("{title} ({})", scenario.file_name()),
    }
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

/// Resets the seed field to the current run, after a choice that did not take effect.
pub(crate) fn reset_seed(seed: u64) {
    if let Some(field) = dom::find("[data-testid='seed']").and_then(|found| found.dyn_into::<HtmlInputElement>().ok()) {
        field.set_value(&seed.to_string());
    }
}
