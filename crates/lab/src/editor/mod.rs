//! The editor in which teachers turn a run into an exercise, without a compiler.
//!
//! It exposes only its address, the component, the preview of the draft, and the lab's link back to it.
//!
//! It edits a `Manuscript`, the file's fields as a tree, and preserves the fields that it has no control for. The
//! controls send messages to `state`, which needs no browser, so native tests can press them.

mod allowed;
mod aside;
mod criteria;
mod draft;
mod duration;
mod edit;
mod facts;
mod fields;
mod history;
mod import;
mod learner_copy;
mod place;
mod publish;
mod questions;
mod reading;
mod run;
mod state;
mod storage;
#[cfg(test)]
mod tests;
mod texts;
mod tries;
mod work;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use replicarium_course::Exercise;
use replicarium_engine::sim::Content;
use replicarium_player::view::run_controls::UndoStep;
use replicarium_player::view::run_store::request_persistence;
use wasm_bindgen::JsCast as _;
use yew::prelude::*;

use self::fields::Form;
pub(crate) use self::import::LabRun;
use self::reading::Reading;
use self::state::{EditorState, Effect, Message};
use crate::act::Act;
use crate::browser::{dom, files, slice};
use crate::names;
use crate::notice::Notice;

/// The address of the editor.
pub(crate) const ADDRESS: &str = "/editor";
/// The address of the draft's preview.
pub(crate) const PREVIEW: &str = "/editor/preview";

/// How long typing must pause before the draft is parsed again.
const PAUSE_MS: u32 = 350;

/// The draft as a learner would see it, with placeholders for what is missing.
///
/// # Errors
/// If there is no draft, or too much is missing.
pub(crate) fn preview() -> Result<Exercise, String> {
    let draft = storage::latest().ok_or("there is no draft in this browser")?;
    let Reading { faults, exercise } = Reading::new(&draft);
    exercise.ok_or_else(|| {
        let (field, message) = faults.into_iter().next_back().unwrap_or_default();
        format!("{field}: {message}")
    })
}

/// The bar that the lab shows while a teacher sets up a run there.
pub(crate) fn way_back() -> Html {
    html! {
        <div key="to-editor" class="notice-bar">
            <span>{ "Set up the run for your exercise, and then import it." }</span>
            <a class="button" href={format!("#{ADDRESS}")} data-testid="to-editor">{ "Back to the editor" }</a>
        </div>
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    /// The playground's current run.
    pub(crate) lab_run: LabRun,
    /// The IDs of the exercises that links may refer to.
    pub(crate) known: Vec<String>,
    pub(crate) act: Callback<Act>,
}

pub(crate) enum BrowserEvent {
    Control(Message),
    Chosen(Vec<web_sys::File>),
    /// Another tab has changed what the browser stores.
    Stored,
    Slice,
}

pub(crate) struct Editor {
    state: EditorState,
    pause: Option<Timeout>,
    next: Option<slice::Next>,
    _listeners: Option<[EventListener; 2]>,
}

impl Component for Editor {
    type Message = BrowserEvent;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let props = ctx.props();
        let mut editor = Self {
            state: EditorState::new(storage::load(), props.lab_run.clone(), props.known.clone()),
            pause: None,
            next: None,
            _listeners: dom::window().map(|window| listeners(&window, ctx.link())),
        };
        editor.follow_other_tab();
        editor.perform_effects(ctx);
        editor
    }

    fn changed(&mut self, ctx: &Context<Self>, _: &Props) -> bool {
        self.state.lab_run = ctx.props().lab_run.clone();
        self.state.exercise_ids.clone_from(&ctx.props().known);
        self.state.read();
        self.perform_effects(ctx);
        true
    }

    fn update(&mut self, ctx: &Context<Self>, event: BrowserEvent) -> bool {
        match event {
            BrowserEvent::Control(message) => self.state.update(message),
            BrowserEvent::Chosen(list) => self.open(ctx, list),
            BrowserEvent::Stored => self.follow_other_tab(),
            BrowserEvent::Slice => {
                let mut is_time = slice::begin();
                self.state.work_on();
                while self.state.is_working() && is_time() {
                    self.state.work_on();
                }
            }
        }
        self.perform_effects(ctx);
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let form = Form { editor: &self.state, send: &ctx.link().callback(BrowserEvent::Control) };
        let has_actions = !self.state.draft().kind().is_of_questions();
        names::shown(html! {
            <main class="editor" data-testid="editor" data-working={self.state.is_working().to_string()}>
                <div key="sheets" class="sheets">
                    <header key="head">
                        <h1>{ "Write an exercise" }</h1>
                        <p>{ "Set up a situation in the lab, then turn it into an automatically graded exercise here. The draft stays in this browser until you save it as a file." }</p>
                    </header>
                    { run::draw(&form, &ctx.props().act) }
                    if has_actions {
                        { criteria::draw(&form) }
                        { allowed::draw(&form) }
                    } else {
                        { questions::draw(&form) }
                    }
                    { texts::draw(&form) }
                    if has_actions {
                        { tries::draw(&form) }
                    }
                    { publish::draw(&form) }
                </div>
                { aside::draw(&form, &ctx.link().callback(BrowserEvent::Chosen)) }
            </main>
        })
    }
}

impl Editor {
    fn perform_effects(&mut self, ctx: &Context<Self>) {
        for effect in core::mem::take(&mut self.state.effects) {
            match effect {
                Effect::StoreDraft => {
                    if storage::store_draft(self.state.draft()) {
                        request_persistence();
                    } else {
                        let error = "This browser can’t store drafts. Save the file before you close this tab.";
                        self.state.status = Some(Notice::error(error.to_owned()));
                    }
                }
                Effect::StoreHistory => storage::store_history(&self.state.history),
                Effect::AwaitPause => {
                    let send = ctx.link().callback(BrowserEvent::Control);
                    self.pause = Some(Timeout::new(PAUSE_MS, move || send.emit(Message::Paused)));
                }
                Effect::Download { file, text } => {
                    files::download(&file, &Content::new(text.as_bytes()));
                }
                Effect::FocusFindings => dom::focus_later("[data-testid='findings']".to_owned()),
            }
        }
        let link = ctx.link().clone();
        self.next = self.state.is_working().then(|| slice::next(move || link.send_message(BrowserEvent::Slice)));
    }

    fn follow_other_tab(&mut self) {
        if let Some(draft) = storage::take_foreign_change() {
            self.state.follow_other_tab(draft);
        }
    }

    fn open(&mut self, ctx: &Context<Self>, list: Vec<web_sys::File>) {
        let Some(file) = list.into_iter().next() else { return };
        let name = file.name();
        if let Some(refusal) = files::refusal(&name, file.size()) {
            self.state.status = Some(Notice::error(refusal));
            return;
        }
        let send = ctx.link().callback(BrowserEvent::Control);
        wasm_bindgen_futures::spawn_local(async move {
            let bytes = gloo::file::futures::read_as_bytes(&gloo::file::Blob::from(file)).await;
            send.emit(Message::Open(name, bytes.map_err(|error| error.to_string())));
        });
    }
}

/// Listens to other tabs, and to the keys for *Undo* and *Redo*. These replace a text field's own.
fn listeners(window: &web_sys::Window, link: &html::Scope<Editor>) -> [EventListener; 2] {
    let stored = link.callback(|()| BrowserEvent::Stored);
    let send = link.callback(BrowserEvent::Control);
    let on_key = move |event: &Event| {
        let Some(key) = event.dyn_ref::<KeyboardEvent>() else { return };
        let has_modifier = (key.ctrl_key() || key.meta_key()) && !key.alt_key();
        if has_modifier && let Some(step) = UndoStep::from_key(&key.key(), key.shift_key()) {
            event.prevent_default();
            send.emit(Message::Step(step));
        }
    };
    [
        EventListener::new(window, "storage", move |_| stored.emit(())),
        EventListener::new_with_options(window, "keydown", EventListenerOptions::enable_prevent_default(), on_key),
    ]
}
