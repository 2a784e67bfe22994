//! The front page: a bar, and the simple view of the run that the address names.

use std::sync::Arc;

use gloo::events::EventListener;
use replicarium_scenario::Scenario;
use yew::prelude::*;

use super::database::{self, address};
use super::dialog::Dialog;
use super::examples::EXAMPLES;
use super::lab_link::LabLink;
use super::player::{Notice, Player};
use super::save::Save;
use super::shared_run::SharedRun;
use super::{loading, share};
use crate::action::Button;
use crate::options::{Options, STORIES, Source};
use crate::suggestion::OPENING;

const TAGLINE: &str = "Break a storage cluster. See which copies survive.";
pub(crate) const BUTTONS: [Button; 11] = [
    Button::Write,
    Button::Add,
    Button::Picture,
    Button::Kill,
    Button::Search,
    Button::Steps,
    Button::Play,
    Button::Timeline,
    Button::Speed,
    Button::Undo,
    Button::Replay,
];

pub(crate) enum Message {
    Routed,
    /// A part of the program has arrived.
    Loaded,
    Open(Option<Sheet>),
    Failed(String),
}

/// What a dialog shows.
#[derive(Clone)]
pub(crate) enum Sheet {
    Examples,
    About(Arc<Scenario>),
    Share,
    Warning(String),
}

pub(crate) struct Front {
    fragment: String,
    /// Counts the changes of the address, each of which makes the content anew.
    visits: usize,
    /// None until the stories have arrived, if the address needs them.
    source: Option<Result<Source, String>>,
    run: SharedRun,
    sheet: Option<Sheet>,
    _route: Option<EventListener>,
}

fn location() -> Option<web_sys::Location> {
    Some(web_sys::window()?.location())
}

/// The run of a fragment; `static/route.js` sends all other fragments to the lab.
fn source(fragment: &str) -> Option<Result<Source, String>> {
    if let Some(link) = fragment.strip_prefix("#/view/") {
        return STORIES.get().map(|_| Ok(Source::Link(link.to_owned())));
    }
    let scenario = match fragment.strip_prefix("#/example/") {
        Some(slug) => (STORIES.get()?.built_in)(slug),
        None => Scenario::parse(OPENING, Scenario::FIRST_LOOK).map(Arc::new).map_err(|error| error.to_string()),
    };
    Some(scenario.map(|scenario| Source::Scenario(Arc::clone(&scenario), scenario.seed)))
}

impl Component for Front {
    type Message = Message;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let link = ctx.link().clone();
        let route = web_sys::window()
            .map(|window| EventListener::new(&window, "hashchange", move |_| link.send_message(Message::Routed)));
        let fragment = location().and_then(|location| location.hash().ok()).unwrap_or_default();
        let sheet = (fragment == "#/examples").then_some(Sheet::Examples);
        Self { source: source(&fragment), fragment, visits: 0, run: SharedRun::default(), sheet, _route: route }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Routed => *self = Self { visits: self.visits + 1, ..<Self as Component>::create(ctx) },
            Message::Loaded => self.source = self.source.take().or_else(|| source(&self.fragment)),
            Message::Open(sheet) => self.sheet = sheet,
            Message::Failed(error) => self.source = Some(Err(error)),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let open = |sheet: Sheet| ctx.link().callback(move |_| Message::Open(Some(sheet.clone())));
        let warn = ctx.link().callback(|text| Message::Open(Some(Sheet::Warning(text))));
        // Without the keys, Yew makes the player anew when a dialog opens, and the run is lost.
        html! {
            <div class="front">
                <header key="header">
                    <h1>{ "Replicarium" }</h1>
                    if let Some(scenario) = self.example() {
                        <button type="button" class="about" data-testid="about" onclick={open(Sheet::About(Arc::clone(scenario)))}>
                            { scenario.title.clone() }<span>{ " · About" }</span>
                        </button>
                    } else {
                        <p>{ if address::is_route(&self.fragment) { database::TITLE } else { TAGLINE } }</p>
                    }
                    <nav aria-label="Site">
                        <button type="button" data-testid="examples" onclick={open(Sheet::Examples)}>{ "Examples" }</button>
                        <a class="button" href="?lab#/course" data-testid="course">{ "Course" }</a>
                        <button type="button" data-testid="share" onclick={open(Sheet::Share)}>{ "Share" }</button>
                        <LabLink run={self.run.clone()} site={None::<String>} {warn}>{ "Open the lab" }</LabLink>
                    </nav>
                </header>
                <main key="main">{ for [self.content(ctx)] }</main>
                { self.sheet.as_ref().map(|sheet| self.dialog(ctx, sheet)) }
            </div>
        }
    }
}

impl Front {
    /// The scenario that was chosen from the gallery.
    fn example(&self) -> Option<&Arc<Scenario>> {
        match &self.source {
            Some(Ok(Source::Scenario(scenario, _))) if scenario.slug != OPENING => Some(scenario),
            _ => None,
        }
    }

    fn content(&self, ctx: &Context<Self>) -> Html {
        let loaded = ctx.link().callback(|()| Message::Loaded);
        let keyed = |name: &str, content| html! { <key={format!("{name}-{}", self.visits)}>{ content }</> };
        if address::is_route(&self.fragment) {
            let Some(page) = database::PAGE.get() else {
                return keyed("loading", loading::wait_for(&database::PAGE, loaded));
            };
            return page(&self.fragment, self.run.clone()).map_or_else(failure, |page| keyed("page", page));
        }
        let source = match self.source.clone() {
            Some(Ok(source)) => source,
            Some(Err(error)) => return failure(error),
            None => return keyed("loading", loading::wait_for(&STORIES, loaded)),
        };
        let mut buttons = BUTTONS.to_vec();
        if self.example().is_some() {
            // The variations take its place; a picture can still be dropped.
            buttons.retain(|button| *button != Button::Picture);
            buttons.push(Button::Variations);
        }
        let options =
            Options { has_usual_buttons: true, step: self.example().map(|_| 0), ..Options::in_page(source, buttons) };
        let notify = ctx.link().batch_callback(|notice| match notice {
            Notice::Error(error) => Some(Message::Failed(error)),
            _ => None,
        });
        html! { <Player key={self.visits} {options} run={self.run.clone()} is_front=true is_covered={self.sheet.is_some()} {notify} /> }
    }

    fn dialog(&self, ctx: &Context<Self>, sheet: &Sheet) -> Html {
        let closed = ctx.link().callback(|()| Message::Open(None));
        let examples = EXAMPLES.get();
        let wait = || loading::wait_for(&EXAMPLES, ctx.link().callback(|()| Message::Loaded));
        let (title, class, content) = match sheet {
            Sheet::Examples => {
                let gallery = examples.map_or_else(wait, |examples| (examples.gallery)(&closed.reform(|_| ())));
                ("Examples".to_owned(), "gallery", gallery)
            }
            Sheet::About(scenario) => {
                (scenario.title.clone(), "", examples.map_or_else(wait, |examples| (examples.about)(scenario)))
            }
            Sheet::Share => {
                let address = location().and_then(|location| location.href().ok()).unwrap_or_default();
                let settings = address::is_route(&self.fragment).then(|| share::settings(&address));
                let address = address.split('#').next().unwrap_or_default();
                let content = self.run.read(|run| share::draw(run.session(), address));
                let content = content.map(|content| html! { <>{ content }<Save run={self.run.clone()} /></> });
                let content = content.unwrap_or_else(|| html! { <p>{ "There is no run to share." }</p> });
                ("Share".to_owned(), "", html! { <>{ settings }{ content }</> })
            }
            Sheet::Warning(text) => ("Open the lab".to_owned(), "", html! { <p>{ text.clone() }</p> }),
        };
        html! { <Dialog key="dialog" {title} {class} {closed}>{ content }</Dialog> }
    }
}

fn failure(error: String) -> Html {
    html! {
        <div key="failed" class="failed">
            <p role="alert">{ error }</p>
            <a class="button next" href="#">{ "Go to the front page" }</a>
        </div>
    }
}
