//! The panic handler. Yew can't be trusted after a panic, so `static/site/panic-dialog.js` shows the message.

use std::cell::{Cell, RefCell};
use std::panic::PanicHookInfo;

use gloo::events::EventListener;
use replicarium_player::privacy::{private_files, redacted_link};
use replicarium_session::Session;

use crate::browser::{dom, embedding};

thread_local! {
    static LAST_GOOD: RefCell<String> = const { RefCell::new(String::new()) };
    static STOPPED: Cell<bool> = const { Cell::new(false) };
}

/// Remembers the link of the last good state. It is meant for a bug report, so it has no private file.
pub(crate) fn remember(session: &Session) {
    let link = redacted_link(&session.to_link(), &private_files(&[session])).unwrap_or_default();
    LAST_GOOD.with_borrow_mut(|last| *last = link);
}

/// Whether the page has panicked. Nothing may run after that.
pub(crate) fn stopped() -> bool {
    STOPPED.get()
}

/// Installs the hook, and the two ways to test it: `?panic=test` and the window's event `replicarium-test-panic`.
pub(crate) fn install() {
    // Set through Yew, which would otherwise replace it with its own hook.
    yew::set_custom_panic_hook(Box::new(on_panic));
    let Some(window) = dom::window() else { return };
    EventListener::new(&window, "replicarium-test-panic", |_| test_panic()).forget();
    if window.location().search().is_ok_and(|query| query.contains("panic=test")) {
        gloo::timers::callback::Timeout::new(600, test_panic).forget();
    }
}

fn test_panic() {
    panic!("this panic was asked for, to test what the page does when it breaks");
}

fn on_panic(info: &PanicHookInfo<'_>) {
    let message = info.to_string();
    web_sys::console::error_1(&message.as_str().into());
    if STOPPED.replace(true) {
        return;
    }
    let link = LAST_GOOD.with(|last| last.try_borrow().map_or_default(|link| link.clone()));
    let report = serde_json::json!({ "message": message, "link": link });
    embedding::emit("replicarium-panic", &report.to_string());
}
