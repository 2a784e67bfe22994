//! The colour theme: the system's, or the user's choice of light or dark.

use crate::browser::dom;

const KEY: &str = "replicarium-theme";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Theme {
    Auto,
    Light,
    Dark,
}

impl Theme {
    pub(crate) fn slug(self) -> &'static str {
        match self {
            Self::Auto => "auto",
            Self::Light => "light",
            Self::Dark => "dark",
        }
    }

    pub(crate) fn next(self) -> Self {
        match self {
            Self::Auto => Self::Light,
            Self::Light => Self::Dark,
            Self::Dark => Self::Auto,
        }
    }
}

/// The last choice, or `Auto` if storage is unavailable.
pub(crate) fn stored() -> Theme {
    let stored = dom::window()
        .and_then(|window| window.local_storage().ok().flatten())
        .and_then(|storage| storage.get_item(KEY).ok().flatten());
    named(stored.as_deref())
}

/// The theme in effect, which another script may have changed.
pub(crate) fn shown() -> Theme {
    let root = dom::document().and_then(|document| document.document_element());
    named(root.and_then(|root| root.get_attribute("data-theme")).as_deref())
}

fn named(slug: Option<&str>) -> Theme {
    match slug {
        Some("light") => Theme::Light,
        Some("dark") => Theme::Dark,
        _ => Theme::Auto,
    }
}

/// Applies a theme, and stores it if storage is available.
pub(crate) fn apply(theme: Theme) {
    if let Some(root) = dom::document().and_then(|document| document.document_element()) {
        if theme == Theme::Auto {
            root.remove_attribute("data-theme").ok();
        } else {
            root.set_attribute("data-theme", theme.slug()).ok();
        }
    }
    if let Some(storage) = dom::window().and_then(|window| window.local_storage().ok().flatten()) {
        storage.set_item(KEY, theme.slug()).ok();
    }
}
