//! Small helpers around the browser's objects, each of which may be missing.

use gloo::timers::future::TimeoutFuture;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Document, Element, FocusOptions, HtmlElement, Window};

/// There is none in native tests, so the functions that need it do nothing there.
pub(crate) fn window() -> Option<Window> {
    if cfg!(target_arch = "wasm32") { web_sys::window() } else { None }
}

pub(crate) fn document() -> Option<Document> {
    window().and_then(|window| window.document())
}

/// Sets the title, followed by the site's name.
pub(crate) fn set_title(title: &str) {
    let title = format!("{title} · Replicarium");
    if let Some(document) = document().filter(|document| document.title() != title) {
        document.set_title(&title);
    }
}

/// The page's address without its fragment.
pub(crate) fn page_address() -> String {
    let Some(window) = window() else { return String::new() };
    let location = window.location();
    let part = |result: Result<String, wasm_bindgen::JsValue>| result.unwrap_or_default();
    format!("{}{}{}", part(location.origin()), part(location.pathname()), part(location.search()))
}

/// A parameter of the page's address, unless it is empty.
pub(crate) fn parameter(name: &str) -> Option<String> {
    let page = web_sys::Url::new(&window()?.location().href().ok()?).ok()?;
    page.search_params().get(name).filter(|value| !value.trim().is_empty())
}

/// The fragment of the page's address, without `#`.
pub(crate) fn fragment() -> String {
    window()
        .and_then(|window| window.location().hash().ok())
        .map_or_default(|hash| hash.trim_start_matches('#').to_owned())
}

/// The viewport's width and height, in pixels.
pub(crate) fn viewport() -> (f64, f64) {
    let length = |value: Result<wasm_bindgen::JsValue, wasm_bindgen::JsValue>| value.ok().and_then(|one| one.as_f64());
    window().map_or((0.0, 0.0), |window| {
        (length(window.inner_width()).unwrap_or(0.0), length(window.inner_height()).unwrap_or(0.0))
    })
}

/// Whether a media query matches.
pub(crate) fn media(query: &str) -> bool {
    window().and_then(|window| window.match_media(query).ok().flatten()).is_some_and(|list| list.matches())
}

/// Milliseconds since the page was opened.
pub(crate) fn now_ms() -> f64 {
    window().and_then(|window| window.performance()).map_or(0.0, |performance| performance.now())
}

/// Milliseconds since 1970.
pub(crate) fn date_ms() -> f64 {
    window().map_or(0.0, |_| js_sys::Date::now())
}

/// A random number from 0 up to 1.
pub(crate) fn random() -> f64 {
    window().map_or(0.0, |_| js_sys::Math::random())
}

pub(crate) fn focused() -> Option<Element> {
    document().and_then(|document| document.active_element())
}

/// A selector for the focused element that survives a re-render; `None` if it has no test ID.
pub(crate) fn focused_selector() -> Option<String> {
    let name = focused()?.get_attribute("data-testid")?;
    Some(format!("[data-testid='{name}']"))
}

/// Collapses an open `details` element.
pub(crate) fn fold(selector: &str) {
    if let Some(element) = find(selector) {
        element.remove_attribute("open").ok();
    }
}

/// The first element that matches a selector.
pub(crate) fn find(selector: &str) -> Option<Element> {
    document().and_then(|document| document.query_selector(selector).ok().flatten())
}

/// Whether any element matches a selector.
pub(crate) fn exists(selector: &str) -> bool {
    find(selector).is_some()
}

/// Whether the focus may be moved. A frame may only move it while it has it, or the embedding page would lose the focus
/// and scroll to the frame.
fn may_focus() -> bool {
    let parent = window().and_then(|window| window.parent().ok().flatten());
    parent == window() || document().is_some_and(|document| document.has_focus().unwrap_or(false))
}

/// Moves the focus to the first element that matches a selector.
pub(crate) fn focus(selector: &str) {
    // An SVG element is not an `HtmlElement`, but it has `focus` too, and the call is dispatched by name.
    if let Some(element) = find(selector)
        && may_focus()
    {
        element.unchecked_into::<HtmlElement>().focus().ok();
    }
}

/// Scrolls an element that matches a selector to its top.
pub(crate) fn scroll_to_top(selector: &str) {
    if let Some(element) = document().and_then(|document| document.query_selector(selector).ok().flatten()) {
        element.set_scroll_top(0);
    }
}

/// Scrolls the end of an element into view, if it is below the window or a pane that contains it.
pub(crate) fn show_end(element: &Element) {
    let bottom = |element: &Element| element.get_bounding_client_rect().bottom();
    let end = bottom(element);
    let mut ancestors = std::iter::successors(element.parent_element(), |parent| parent.parent_element());
    let root = document().and_then(|document| document.document_element());
    let is_below_window = root.is_some_and(|root| end > f64::from(root.client_height()));
    if is_below_window || ancestors.any(|ancestor| end > bottom(&ancestor) + 1.0) {
        element.scroll_into_view_with_bool(false);
    }
}

/// Scrolls the end of an element into view after the next render.
pub(crate) fn show_later(element: yew::NodeRef) {
    let show = move || {
        if let Some(element) = element.cast::<Element>() {
            element.scroll_into_view_with_bool(false);
        }
    };
    gloo::timers::callback::Timeout::new(0, show).forget();
}

/// The most event loop turns to wait for an element that should get the focus.
const POLLS_TO_APPEAR: u32 = 100;

/// The most turns to wait for a render. Yew defers part of a slow render to a later turn.
const POLLS_TO_DRAW: u32 = 3;

/// Waits until a condition holds, for at most this many event loop turns.
async fn poll_until(max: u32, condition: impl Fn() -> bool) {
    for _ in 0..max {
        TimeoutFuture::new(0).await;
        if condition() {
            return;
        }
    }
}

/// Focuses the first element that matches a selector, once it exists.
pub(crate) fn focus_later(selector: String) {
    spawn_local(async move {
        poll_until(POLLS_TO_APPEAR, || exists(&selector)).await;
        focus(&selector);
    });
}

/// Restores the focus to an element after the next render, or to the first match of `otherwise` if it is gone.
pub(crate) fn focus_back_later(element: Option<Element>, otherwise: &'static str) {
    spawn_local(async move {
        poll_until(POLLS_TO_DRAW, || false).await;
        match element.filter(|element| element.is_connected() && element.tag_name() != "BODY") {
            Some(element) if may_focus() => {
                element.unchecked_into::<HtmlElement>().focus().ok();
            }
            _ => focus(otherwise),
        }
    });
}

/// Focuses the first element that matches a selector if the next render loses the focus. It doesn't scroll, because on
/// a phone the stage would leave the screen.
pub(crate) fn focus_if_lost(selector: &'static str) {
    spawn_local(async move {
        let is_lost = || focused().is_none_or(|element| element.tag_name() == "BODY");
        poll_until(POLLS_TO_DRAW, is_lost).await;
        if is_lost()
            && let Some(element) = find(selector)
        {
            focus_in_place(element);
        }
    });
}

/// Focuses an element without scrolling.
pub(crate) fn focus_in_place(element: Element) {
    if may_focus() {
        let options = FocusOptions::new();
        options.set_prevent_scroll(true);
        element.unchecked_into::<HtmlElement>().focus_with_options(&options).ok();
    }
}

/// Focuses the first element that matches a selector, and scrolls it to the top so that what follows is visible too.
pub(crate) fn focus_and_scroll_later(selector: &'static str) {
    spawn_local(async move {
        poll_until(POLLS_TO_APPEAR, || exists(selector)).await;
        focus(selector);
        if let Some(element) = find(selector) {
            element.scroll_into_view();
        }
    });
}

/// Clicks on the first element that matches a selector.
pub(crate) fn click(selector: &str) {
    let found = find(selector);
    if let Some(element) = found.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        element.click();
    }
}
