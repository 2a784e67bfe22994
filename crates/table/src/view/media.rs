//! The visitor's device and preferences.

pub const REDUCED_MOTION: &str = "(prefers-reduced-motion: reduce)";

pub fn media(query: &str) -> Option<web_sys::MediaQueryList> {
    web_sys::window()?.match_media(query).ok()?
}

pub fn prefers_reduced_motion() -> bool {
    media(REDUCED_MOTION).is_some_and(|query| query.matches())
}
