//! The visitor's device and preferences.

pub(super) const REDUCED_MOTION: &str = "(prefers-reduced-motion: reduce)";

pub(super) fn media(query: &str) -> Option<web_sys::MediaQueryList> {
    web_sys::window()?.match_media(query).ok()?
}

pub(super) fn prefers_reduced_motion() -> bool {
    media(REDUCED_MOTION).is_some_and(|query| query.matches())
}
