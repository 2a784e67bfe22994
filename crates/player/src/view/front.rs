//! The front page: a toolbar, and the run, the examples or the database page that the address names.

use std::sync::Arc;

use gloo::events::EventListener;
use replicarium_engine::sim::Time;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_stage::style::Icon;
use replicarium_table::opening::NOT_LOADED;
use replicarium_table::origin;
use replicarium_table::website::WebsiteGuide;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlDialogElement, HtmlElement};
use yew::prelude::*;

use super::copy_field::Field;
use super::database::{self, address};
use super::dialog::Dialog;
use super::examples::{self, EXAMPLES};
use super::handout::{self, HANDOUT};
use super::lab_link::LabLink;
use super::player::PlayerView;
use super::player::story::STAGE;
use super::save::Save;
use super::saved_run::SavedRun;
use super::share::{Host, Page, RunSnapshot};
use super::shared_run::SharedRun;
use super::update::{self, Retry};
use super::{loading, presenting, route, saved_run, share};
use crate::action::Button;
use crate::demo::snippet::TABLE_SUFFIX;
use crate::options::Options;
use crate::parts::{NotLoaded, part, with_reader};
use crate::player::effect::Report;
use crate::player::message::{FreePlayMessage, RunMessage};
use crate::player::story::Story;
use crate::source::Source;
use crate::subject::is_table_story;
use crate::walkthrough::Walkthrough;

const TAGLINE: &str = "Break a storage cluster. See which copies survive.";
const WEBSITE_TITLE: &str = "Keep a website up. See what its visitors get.";
const DATA_CENTRE_TITLE: &str = "Survive a data centre. See what its visitors get.";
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

/// Gets a run, and the one that has replaced it.
type UpdateCaptions = fn(&Session, &Session);

#[derive(Clone, Copy)]
struct Sharing {
    draw: fn(share::Props) -> Html,
    keep_undone: UpdateCaptions,
    carry_captions: UpdateCaptions,
}

part!(SHARING: Sharing in sharing = super::style::with_styles(with_reader(Sharing {
    draw: share::draw,
    keep_undone: share::keep_undone,
    carry_captions: share::carry_captions,
})));

pub(crate) enum Message {
    Routed,
    /// A part of the program has arrived.
    Loaded,
    /// The record for this count of `visits` has been read from the database.
    Restored(usize, Result<SavedRun, NotLoaded>),
    /// The database may have clusters of other visits.
    Offer,
    /// The visitor has opened one of them.
    Adopted,
    Open(Option<Sheet>),
    /// The run has been opened.
    Ready,
    Share(Page),
    Advance(Time),
    Failed(String),
}

/// What a dialog shows.
#[derive(Clone)]
pub(crate) enum Sheet {
    About(Arc<Scenario>),
    Share(Page, Option<RunSnapshot>),
    /// The handout of the page's own demo.
    Handout {
        prints_at_once: bool,
    },
    Warning(String),
    /// The address of the run that this tab has in the lab.
    LabRun(String),
}

pub(crate) struct Front {
    /// The fragment of the run or the database page.
    fragment: String,
    /// The fragment of the examples, while they are shown. The run waits behind them, so that Back returns to it.
    examples: Option<String>,
    /// Whether the content of `fragment` exists.
    has_content: bool,
    /// Counts all changes of the address. The examples keep their search in it, and must read it again.
    moves: usize,
    /// Whether the address has changed since the last render.
    has_moved: bool,
    root: NodeRef,
    /// Counts the changes of the address that recreate the content.
    visits: usize,
    /// None until the stories have arrived, if the address needs them.
    source: Option<Result<Source, String>>,
    run: SharedRun,
    /// None until the record of the address has been read.
    saved_run: Option<SavedRun>,
    has_offer: bool,
    /// The title of the story that the address has opened.
    story_title: Option<String>,
    sheet: Option<Sheet>,
    print_key: Option<EventListener>,
    _route: Option<EventListener>,
}

fn location() -> Option<web_sys::Location> {
    Some(web_sys::window()?.location())
}

fn fragment() -> String {
    location().and_then(|location| location.hash().ok()).unwrap_or_default()
}

impl Component for Front {
    type Message = Message;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let link = ctx.link().clone();
        let route = web_sys::window()
            .map(|window| EventListener::new(&window, "hashchange", move |_| link.send_message(Message::Routed)));
        let mut front = Self {
            fragment: String::new(),
            examples: None,
            has_content: false,
            moves: 0,
            has_moved: false,
            root: NodeRef::default(),
            visits: 0,
            source: None,
            run: SharedRun::default(),
            saved_run: None,
            has_offer: false,
            story_title: None,
            sheet: None,
            print_key: None,
            _route: route,
        };
        front.route(ctx);
        ctx.link().send_future_batch(async { saved_run::load_offer().await.then_some(Message::Offer) });
        front
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Routed if database::back::take_undo() => {}
            Message::Routed => {
                self.route(ctx);
                self.moves += 1;
                self.has_moved = true;
            }
            Message::Loaded => {
                if self.examples.is_some() {
                    STAGE.prefetch();
                }
                self.source = self.source.take().or_else(|| route::source(&self.fragment, self.saved_run.as_ref()));
            }
            Message::Restored(visit, _) if visit != self.visits => {}
            Message::Restored(_, Ok(saved_run)) => self.open(Some(saved_run)),
            Message::Restored(_, Err(NotLoaded)) => self.source = Some(Err(NOT_LOADED.to_owned())),
            Message::Offer => self.has_offer = true,
            Message::Adopted => {
                self.open(self.saved_run.clone());
                self.has_moved = true;
            }
            Message::Ready => {
                // The first step may show a variation, whose own session has no steps.
                let title =
                    |story: &Story| story.steps_button().map(|_| story.run().session().scenario().title.clone());
                self.story_title = self.run.story(title).flatten();
            }
            Message::Open(sheet) => self.sheet = sheet,
            Message::Share(page) => {
                // The caption may be about an earlier moment, if it is still being read.
                if page == Page::Caption {
                    // A demo has only what has really happened.
                    self.run.send(FreePlayMessage::EndAttack);
                    self.run.send(RunMessage::CatchUp);
                }
                let snapshot = self.run.read(|player| {
                    let mode = player.mode();
                    let is_table = mode.table().is_some();
                    let steps = mode.story().and_then(Story::walkthrough).filter(|_| page != Page::Caption);
                    let session = steps.and_then(Walkthrough::behind_undone_run).or(mode.session())?;
                    Some(RunSnapshot::new(session, mode.caption()?.text(), is_table))
                });
                self.sheet = Some(Sheet::Share(page, snapshot.flatten()));
            }
            Message::Advance(to) => self.run.send(RunMessage::Captioned(to)),
            Message::Failed(error) => {
                self.saved_run.as_ref().and_then(SavedRun::set_aside);
                self.source = Some(Err(error));
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let open = |sheet: Sheet| ctx.link().callback(move |_| Message::Open(Some(sheet.clone())));
        let share = |page: Page| ctx.link().callback(move |_| Message::Share(page));
        let warn = ctx.link().callback(|text| Message::Open(Some(Sheet::Warning(text))));
        let ask = ctx.link().callback(|address| Message::Open(Some(Sheet::LabRun(address))));
        // Without the keys, Yew recreates the player when a dialog opens, and the run is lost.
        html! {
            <div class="front" ref={self.root.clone()}>
                <section key="toolbar" class="toolbar" aria-label="Toolbar">
                    <h1 tabindex="-1">{ self.title().to_owned() }</h1>
                    if self.examples.is_none() {
                        if let Some(scenario) = self.example() {
                            <button type="button" class="about is-quiet" data-testid="about" onclick={open(Sheet::About(Arc::clone(scenario)))}>{ "About" }</button>
                            { EXAMPLES.get().map(|examples| (examples.links)(&scenario.slug)) }
                        }
                        if self.is_demo() {
                            <div class="presenting">
                                { presenting::full_screen_button(&self.root) }
                                { presenting::handout_button(&open_handout(ctx, false)) }
                            </div>
                        }
                        if self.example().is_none() && !address::is_route(&self.fragment) && share::has_draft() {
                            <button type="button" class="add-caption is-quiet" data-testid="caption-open" onclick={share(Page::Caption)}>{ Page::Caption.title() }</button>
                        }
                        <button type="button" class="share" data-testid="share" onclick={share(Page::Share)}>{ Icon::Share.draw() }{ "Share" }</button>
                    }
                    <LabLink run={self.run.clone()} site={None::<String>} {warn} {ask}>{ "Open the lab" }</LabLink>
                </section>
                <main key="main">
                    <div key="run" class="run" hidden={self.examples.is_some()}>{ for self.has_content.then(|| self.content(ctx)) }</div>
                    <key="examples">{ for self.examples_page(ctx) }</>
                </main>
                <key="offer">{ for self.offer(ctx) }</>
                { self.sheet.as_ref().map(|sheet| self.dialog(ctx, sheet)) }
            </div>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        self.print_key =
            (self.is_demo() && self.sheet.is_none()).then(|| presenting::on_print_key(open_handout(ctx, true)));
        if let Some(document) = web_sys::window().and_then(|window| window.document()) {
            document.set_title(&format!("{} · Replicarium", self.title().trim_end_matches('.')));
        }
        if self.find(".run > .failed").is_some() {
            update::request(Retry::Nothing);
        }
        // A screen reader then reads where the link has led, unless the new page has placed the focus itself.
        if std::mem::take(&mut self.has_moved)
            && self.find(".gallery :focus").is_none()
            && let Some(heading) = self.find("h1")
        {
            heading.unchecked_into::<HtmlElement>().focus().ok();
        }
    }
}

impl Front {
    fn route(&mut self, ctx: &Context<Self>) {
        // A modal dialog of the hidden run would block the page.
        if let Some(dialog) = self.find("dialog") {
            dialog.unchecked_into::<HtmlDialogElement>().close();
        }
        let fragment = fragment();
        let is_back = self.examples.take().is_some() && self.has_content && fragment == self.fragment;
        self.sheet = None;
        if examples::is_route(&fragment) {
            // The database page keeps its state in the address.
            self.has_content &= !address::is_route(&self.fragment);
            self.examples = Some(fragment);
        } else if !is_back {
            if fragment.starts_with("#/example/") {
                STAGE.prefetch();
            }
            self.fragment = fragment;
            let saved_run = SavedRun::for_address();
            if saved_run.is_in_database() {
                self.open(None);
                let visit = self.visits;
                ctx.link().send_future(async move {
                    Message::Restored(visit, saved_run.restore().await.map(|()| saved_run))
                });
            } else {
                self.open(Some(saved_run));
            }
        }
    }

    /// Recreates the content.
    fn open(&mut self, saved_run: Option<SavedRun>) {
        self.source = route::source(&self.fragment, saved_run.as_ref());
        self.saved_run = saved_run;
        self.run = SharedRun::default();
        self.has_content = true;
        self.story_title = None;
        self.visits += 1;
    }

    fn offer(&self, ctx: &Context<Self>) -> Option<Html> {
        let is_guide = self.fragment.is_empty() || WebsiteGuide::from_route(&self.fragment).is_some();
        let is_shown = self.has_offer && is_guide && self.examples.is_none();
        self.saved_run.as_ref().filter(|_| is_shown)?.offer(ctx.link().callback(|()| Message::Adopted))
    }

    fn find(&self, selector: &str) -> Option<Element> {
        self.root.cast::<Element>()?.query_selector(selector).ok()?
    }

    fn is_demo(&self) -> bool {
        self.story_title.is_some() && self.examples.is_none()
    }

    fn title(&self) -> &str {
        match self.example() {
            _ if self.examples.is_some() => "Examples",
            Some(scenario) => &scenario.title,
            None if address::is_route(&self.fragment) => database::TITLE,
            None => match WebsiteGuide::from_route(&self.fragment).or_else(|| self.shared_website()) {
                Some(WebsiteGuide::Instances) => WEBSITE_TITLE,
                Some(WebsiteGuide::DataCentre) => DATA_CENTRE_TITLE,
                None => self.story_title.as_deref().unwrap_or(TAGLINE),
            },
        }
    }

    fn shared_website(&self) -> Option<WebsiteGuide> {
        self.run.session(origin::website_guide)?.filter(|_| self.story_title.is_none())
    }

    fn examples_page(&self, ctx: &Context<Self>) -> Option<Html> {
        let fragment = self.examples.as_deref()?;
        let wait = || loading::wait_for(&EXAMPLES, ctx.link().callback(|()| Message::Loaded));
        let page = EXAMPLES.get().map_or_else(wait, |examples| (examples.page)(fragment));
        Some(html! { <key={self.moves}>{ page }</> })
    }

    /// The scenario that was chosen from the gallery.
    fn example(&self) -> Option<&Arc<Scenario>> {
        match &self.source {
            Some(Ok(Source::Scenario(scenario, _))) if scenario.slug != origin::SLUG => Some(scenario),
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
            None => {
                let Some(saved_run) = &self.saved_run else {
                    return keyed("reading", html! { <p class="loading">{ "Loading…" }</p> });
                };
                return keyed("loading", route::wait_for_source(&self.fragment, saved_run, loaded));
            }
        };
        let mut buttons = BUTTONS.to_vec();
        if self.example().is_some() {
            // The variations take its place; a picture can still be dropped.
            buttons.retain(|button| *button != Button::Picture);
            buttons.push(Button::Variations);
        }
        let step = (self.example().is_some() || matches!(source, Source::Link(_))).then_some(0);
        let table =
            self.fragment.ends_with(TABLE_SUFFIX) || self.example().is_some_and(|story| is_table_story(&story.slug));
        let options =
            Options { is_front: true, has_usual_buttons: true, step, table, ..Options::in_page(source, buttons) };
        let report = ctx.link().batch_callback(|report| match report {
            Report::MakeDemo => Some(Message::Share(Page::Caption)),
            Report::Undone { before, after } => {
                wasm_bindgen_futures::spawn_local(async move {
                    if let Ok(sharing) = SHARING.load().await {
                        (sharing.keep_undone)(&before, &after);
                    }
                });
                None
            }
            Report::Fixed { before, after } => {
                wasm_bindgen_futures::spawn_local(async move {
                    if let Ok(sharing) = SHARING.load().await {
                        (sharing.carry_captions)(&before, &after);
                    }
                });
                None
            }
            Report::Ready => Some(Message::Ready),
            Report::Error(error) => Some(Message::Failed(error)),
            _ => None,
        });
        html! { <PlayerView key={self.visits} {options} run={self.run.clone()} saved_run={self.saved_run.clone()} is_covered={self.sheet.is_some() || self.examples.is_some()} {report} /> }
    }

    fn dialog(&self, ctx: &Context<Self>, sheet: &Sheet) -> Html {
        let closed = ctx.link().callback(|()| Message::Open(None));
        let examples = EXAMPLES.get();
        let wait = || loading::wait_for(&EXAMPLES, ctx.link().callback(|()| Message::Loaded));
        let (title, content) = match sheet {
            Sheet::About(scenario) => {
                (scenario.title.clone(), examples.map_or_else(wait, |examples| (examples.about)(scenario)))
            }
            Sheet::Share(page, run) => (page.title().to_owned(), self.sharing(ctx, *page, run.clone())),
            Sheet::Handout { prints_at_once } => (Page::Handout.title().to_owned(), self.handout(ctx, *prints_at_once)),
            Sheet::Warning(text) => ("Open the lab".to_owned(), html! { <p>{ text.clone() }</p> }),
            Sheet::LabRun(address) => ("Open the lab".to_owned(), self.choice_of_run(ctx, address)),
        };
        let is_form = matches!(sheet, Sheet::Share(Page::Caption, _));
        let class = classes!(matches!(sheet, Sheet::Share(..)).then_some("share-dialog"));
        html! { <Dialog key="dialog" {title} {class} {is_form} {closed}>{ content }</Dialog> }
    }

    fn handout(&self, ctx: &Context<Self>, prints_at_once: bool) -> Html {
        let Some(part) = HANDOUT.get() else {
            return loading::wait_for(&HANDOUT, ctx.link().callback(|()| Message::Loaded));
        };
        let Some(demo) = self.run.read(|player| player.options().clone()) else { return Html::default() };
        (part.draw)(handout::Props { demo, prints_at_once, is_in_frame: false })
    }

    fn choice_of_run(&self, ctx: &Context<Self>, address: &str) -> Html {
        let warn = ctx.link().callback(|text| Message::Open(Some(Sheet::Warning(text))));
        html! {
            <>
                <p>{ "You have already worked on a run in the lab. It stays under “Your runs” in either case." }</p>
                <div class="actions">
                    <a class="button next" href={address.to_owned()} data-testid="continue-lab">{ "Continue that run" }</a>
                    <LabLink run={self.run.clone()} site={None::<String>} {warn}>{ "Open this page's cluster" }</LabLink>
                </div>
            </>
        }
    }

    fn sharing(&self, ctx: &Context<Self>, page: Page, run: Option<RunSnapshot>) -> Html {
        let link = ctx.link();
        let exports = html! { <Save run={self.run.clone()} /> };
        if address::is_route(&self.fragment) {
            let hash = location().and_then(|location| location.hash().ok()).unwrap_or_default();
            let text = share::site().lab_link(hash.trim_start_matches('#'));
            return html! {
                <div class="sharing">
                    <Field id="link" label="A link to this answer, without any pasted text" {text} />
                    if run.is_some() { { exports } }
                </div>
            };
        }
        match (run, SHARING.get()) {
            (None, _) => html! { <p>{ "There is no run to share." }</p> },
            (Some(_), None) => loading::wait_for(&SHARING, link.callback(|()| Message::Loaded)),
            (Some(run), Some(sharing)) => (sharing.draw)(share::Props {
                page,
                host: Host::Front,
                run,
                open: link.callback(Message::Share),
                close: link.callback(|()| Message::Open(None)),
                advance: link.callback(Message::Advance),
                exports,
                page_handout: self.is_demo().then(|| open_handout(ctx, false)),
            }),
        }
    }
}

fn open_handout<T>(ctx: &Context<Front>, prints_at_once: bool) -> Callback<T> {
    ctx.link().callback(move |_| Message::Open(Some(Sheet::Handout { prints_at_once })))
}

fn failure(error: String) -> Html {
    html! {
        <div key="failed" class="failed">
            <p role="alert">{ error }</p>
            <a class="button next" href="?">{ "Go to the front page" }</a>
        </div>
    }
}
