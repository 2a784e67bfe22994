//! The state that a tab keeps across reloads: its run, the link that it started with, and the view settings.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use replicarium_engine::sim::Span;

use crate::browser::dom;

const RUN: &str = replicarium_stage::handover::LAB_RUN_KEY;
const VIEW_SETTINGS: &str = "replicarium-look";
const RUNS: &str = "replicarium-runs";
const SAVED_AT: &str = "replicarium-saved-at";
const WATCHED: &str = "replicarium-watched";
/// The largest run to keep in session storage, whose quota is a few megabytes.
const RUNS_LIMIT_BYTES: usize = 1 << 20;

/// The ID of this tab's run, if the address has the same fragment as when it was saved.
pub(crate) fn run_id() -> Option<String> {
    kept(RUN)
}

/// Remembers the run of this tab.
pub(crate) fn remember(id: &str) {
    keep(RUN, id);
}

/// When this tab last wrote its run to the database, in milliseconds since 1970.
pub(crate) fn saved_at_ms() -> Option<f64> {
    storage()?.get_item(SAVED_AT).ok()??.parse().ok()
}

pub(crate) fn remember_saved_at(at_ms: f64) -> Option<()> {
    storage()?.set_item(SAVED_AT, &at_ms.to_string()).ok()
}

/// Stores the runs themselves, unless they are large. This is synchronous, whereas a reload may interrupt a write to
/// `IndexedDB`.
pub(crate) fn remember_runs(bytes: &[u8]) {
    let text = if bytes.len() > RUNS_LIMIT_BYTES { String::new() } else { BASE64_STANDARD.encode(bytes) };
    keep(RUNS, &text);
}

/// The last stored runs, unless they were too large.
pub(crate) fn runs() -> Option<Vec<u8>> {
    BASE64_STANDARD.decode(kept(RUNS)?).ok().filter(|bytes| !bytes.is_empty())
}

/// How far an untouched run was played, if the fragment is unchanged.
pub(crate) fn watched() -> Option<Span> {
    kept(WATCHED)?.parse().ok().map(Span::from_micros)
}

/// Stores how far an untouched run was played, and forgets the tab's previous runs.
pub(crate) fn remember_watched(clock: Span) {
    if let Some(storage) = storage() {
        for key in [RUN, RUNS] {
            storage.remove_item(key).ok();
        }
    }
    keep(WATCHED, &clock.as_micros().to_string());
}

/// The view settings, if the fragment is unchanged.
pub(crate) fn view_settings() -> Option<String> {
    kept(VIEW_SETTINGS)
}

/// Stores the view settings.
pub(crate) fn remember_view_settings(view_settings: &str) {
    keep(VIEW_SETTINGS, view_settings);
}

fn kept(key: &str) -> Option<String> {
    let kept = storage()?.get_item(key).ok().flatten()?;
    let (fragment, text) = kept.split_once('\n')?;
    continues(fragment, &dom::fragment()).then(|| text.to_owned())
}

/// Whether the run that was saved under one fragment belongs to another. It waits while the course, the editor or a
/// comparison is open.
fn continues(saved: &str, current: &str) -> bool {
    let is_beside =
        |fragment: &str| ["/course", "/editor", "/compare/"].iter().any(|place| fragment.starts_with(place));
    saved == current || is_beside(current) || (is_beside(saved) && current.is_empty())
}

fn keep(key: &str, text: &str) {
    let Some(storage) = storage() else { return };
    if storage.set_item(key, &format!("{}\n{text}", dom::fragment())).is_err() {
        // The storage is full, and the old value is staler than the database's.
        storage.remove_item(key).ok();
    }
}

fn storage() -> Option<web_sys::Storage> {
    dom::window()?.session_storage().ok().flatten()
}

#[cfg(test)]
mod tests {
    use super::continues;

    #[test]
    fn a_run_continues_after_a_visit_to_the_course_but_never_replaces_a_link() {
        assert!(continues("", "/course") && continues("/course", ""));
        assert!(!continues("/course", "r3.link") && !continues("", "r3.link"));
    }
}
