//! What `static/figure/figure.js` and the front page's loader call. `static/figure/program.d.ts` has the types.

use js_sys::{Array, Function, Promise};
use replicarium_session::Session;
use wasm_bindgen::prelude::*;
use web_sys::Element;
use yew::{AppHandle, Callback, Renderer};

use crate::figure_parts;
use crate::options::Options;
use crate::player::effect::Report;
use crate::player::message::{Message, Move, RunMessage, StoryMessage};
use crate::source::Source;
use crate::view::front::Front;
use crate::view::handout::HANDOUT;
use crate::view::player::{Input, PlayerView, Props};
use crate::view::shared_run::SharedRun;
use crate::view::{save, style};

/// Has a JavaScript function called if the program panics. Nothing in it may be used after that.
#[wasm_bindgen(js_name = onPanic)]
pub fn on_panic(report: JsValue) {
    thread_local! {
        static REPORT: std::cell::OnceCell<Function> = const { std::cell::OnceCell::new() };
    }
    REPORT.with(|cell| cell.set(report.unchecked_into()).ok());
    yew::set_custom_panic_hook(Box::new(|info| {
        web_sys::console::error_1(&info.to_string().into());
        REPORT.with(|cell| cell.get().map(|report| report.call0(&JsValue::NULL)));
    }));
}

/// Shows the front page in an element of a shadow tree.
#[wasm_bindgen(js_name = mountFront)]
pub fn mount_front(root: Element) {
    replicarium_stage::interpreter::install();
    style::adopt(&root);
    Renderer::<Front>::with_root(root).render();
}

/// Downloads what a figure needs for a built-in scenario, a link, or else a text. Returns whether that has arrived.
#[wasm_bindgen(js_name = loadFigure)]
pub async fn load_figure(slug: Option<String>, has_link: bool) -> bool {
    match slug {
        Some(slug) => figure_parts::load_for_story(slug.trim()).await,
        None if has_link => figure_parts::load_for_link().await,
        None => figure_parts::load_for_text().await,
    }
    .is_ok()
}

/// Shows the steps of a link as pictures, in an element of a shadow tree. Returns whether their code has arrived.
#[wasm_bindgen(js_name = mountHandout)]
pub async fn mount_handout(root: Element, link: String, table: bool, is_dark: bool) -> bool {
    if figure_parts::load_for_link().await.is_err() {
        return false;
    }
    let Ok(handout) = HANDOUT.load().await else { return false };
    replicarium_stage::interpreter::install();
    let theme = if is_dark { "dark" } else { "light" };
    (handout.mount)(root, Options { table, theme, ..Options::in_page(Source::Link(link), Vec::new()) });
    true
}

/// A figure in an element of a shadow tree.
#[wasm_bindgen]
pub struct Figure {
    app: AppHandle<PlayerView>,
    run: SharedRun,
}

#[wasm_bindgen]
impl Figure {
    /// Shows a figure. `attributes` are pairs of name and value; `notify` is called with an event's type and details.
    ///
    /// # Errors
    /// A sentence for the page's author, if an attribute or the scenario is wrong.
    #[wasm_bindgen(constructor)]
    #[allow(clippy::needless_pass_by_value, reason = "wasm-bindgen can't borrow an optional string")]
    pub fn mount(root: JsValue, attributes: &JsValue, toml: Option<String>, notify: JsValue) -> Result<Self, String> {
        replicarium_stage::interpreter::install();
        let text = |pair: &Array, index| pair.get(index).as_string().unwrap_or_default();
        let pairs = Array::from(attributes).to_vec().into_iter().map(JsValue::unchecked_into::<Array>);
        let options =
            Options::parse(&pairs.map(|pair| (text(&pair, 0), text(&pair, 1))).collect::<Vec<_>>(), toml.as_deref())?;
        let notify: Function = notify.unchecked_into();
        let report = Callback::from(move |report: Report| {
            let (name, first, second) = match report {
                Report::Ready => ("ready", None, None),
                Report::Caption(caption) => ("caption", Some(caption.text()), Some(caption.topic.name().to_owned())),
                Report::Action(name, server) => ("action", Some(name.to_owned()), server.map(|id| id.to_string())),
                Report::Step { index, count, text } => {
                    let details: [JsValue; 4] = ["step".into(), (index + 1).into(), count.into(), text.into()];
                    return drop(notify.apply(&JsValue::NULL, &details.iter().collect()));
                }
                Report::MakeDemo | Report::Fixed { .. } | Report::Undone { .. } => return,
                Report::Ended => ("end", None, None),
                Report::Error(message) => ("error", Some(message), None),
            };
            notify.call3(&JsValue::NULL, &name.into(), &first.into(), &second.into()).ok();
        });
        let root = root.unchecked_into::<Element>();
        let run = SharedRun::default();
        style::adopt(&root);
        let props = Props { options, run: run.clone(), is_covered: false, report, saved_run: None };
        Ok(Self { app: Renderer::<PlayerView>::with_root_and_props(root, props).render(), run })
    }

    /// Plays or pauses.
    #[wasm_bindgen(js_name = setPlaying)]
    pub fn set_playing(&self, is_playing: bool) {
        self.app.send_message(RunMessage::Play(is_playing));
    }

    /// Says whether the figure is on screen; it runs only while it is.
    #[wasm_bindgen(js_name = setVisible)]
    pub fn set_visible(&self, is_visible: bool) {
        self.app.send_message(Message::Visible(is_visible));
    }

    /// Goes to a step of the story, counted from 1.
    #[wasm_bindgen(js_name = goToStep)]
    pub fn go_to_step(&self, number: usize) {
        self.send_scripted(StoryMessage::Go(Move::To(number.saturating_sub(1))));
    }

    /// Goes to the next step of the story, or to the previous one.
    #[wasm_bindgen(js_name = moveStep)]
    pub fn move_step(&self, is_forward: bool) {
        self.send_scripted(StoryMessage::Go(if is_forward { Move::Next } else { Move::Back }));
    }

    /// Starts over.
    pub fn replay(&self) {
        self.send_scripted(RunMessage::Replay);
    }

    /// The link to the present moment, without `#`.
    #[must_use]
    pub fn link(&self) -> Option<String> {
        self.run.session(Session::to_link)
    }

    /// Each server's name, followed by what its protocol reports about its state now.
    #[must_use]
    pub fn states(&self) -> Array {
        let states = Array::new();
        self.run.story(|story| {
            let run = story.run();
            for card in &run.scene().cards {
                let lines = run.session().server_lines(card.id);
                states.push(&Array::of2(
                    &card.name.as_str().into(),
                    &lines.first().map(|(_, state)| state.as_str()).into(),
                ));
            }
        });
        states
    }

    /// Reads the page's colours and font again.
    pub fn restyle(&self) {
        self.app.send_message(Input::Resized);
    }

    /// The present picture as a blob. `format` is `svg` or `png`.
    pub fn picture(&self, format: &str) -> Promise {
        let format = if format == "svg" { save::Format::Svg } else { save::Format::Png };
        let run = self.run.clone();
        wasm_bindgen_futures::future_to_promise(async move {
            save::file(&run, format).await.map(JsValue::from).map_err(|error| JsError::new(error).into())
        })
    }

    /// Removes the figure.
    pub fn unmount(self) {
        self.app.destroy();
    }
}

impl Figure {
    fn send_scripted(&self, message: impl Into<Message>) {
        self.app.send_message(Message::Scripted(Box::new(message.into())));
    }
}
