//! Asks `static/site/update.js` to reload the page if the site has a newer version. Whatever this program can't read may
//! come from that version.

use web_sys::{CustomEvent, CustomEventInit};

/// Where the script keeps the word of a [`Retry`] during the reload.
const RETRY_KEY: &str = "replicarium-retry";

/// What is left to do after the reload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Retry {
    /// The page reads its address and its storage again by itself.
    Nothing,
    /// The tab's own run is restored first, and then the link in the address must be followed.
    Link,
    /// The visitor has to choose a file or a saved run again.
    Choice,
}

impl Retry {
    fn word(self) -> &'static str {
        match self {
            Self::Nothing => "",
            Self::Link => "link",
            Self::Choice => "choice",
        }
    }

    /// What the page before the reload has left to do. Only the first call returns it.
    #[must_use]
    pub fn take() -> Self {
        let stored = || {
            let storage = window()?.session_storage().ok()??;
            let word = storage.get_item(RETRY_KEY).ok()??;
            storage.remove_item(RETRY_KEY).ok()?;
            [Self::Link, Self::Choice].into_iter().find(|retry| retry.word() == word)
        };
        stored().unwrap_or(Self::Nothing)
    }
}

/// Call this only if a reload loses no work. The caller still shows its error, since there may be no newer version.
pub fn request(retry: Retry) {
    let Some(window) = window() else { return };
    let details = CustomEventInit::new();
    details.set_detail(&retry.word().into());
    if let Ok(event) = CustomEvent::new_with_event_init_dict("replicarium-unreadable", &details) {
        window.dispatch_event(&event).ok();
    }
}

/// None in a native test.
fn window() -> Option<web_sys::Window> {
    if cfg!(target_arch = "wasm32") { web_sys::window() } else { None }
}
