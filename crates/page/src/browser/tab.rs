//! What a tab of the browser remembers over a reload: which of the kept runs is its own, with which link it began, and how
//! one looked at it.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use replicarium_engine::sim::Span;

use crate::browser::dom;

const RUN: &str = "replicarium-run";
const LOOK: &str = "replicarium-look";
const RUNS: &str = "replicarium-runs";
const WATCHED: &str = "replicarium-watched";
/// The tab keeps no more than this, in bytes: a browser gives a page some megabytes.
const RUNS_LIMIT_BYTES: usize = 1 << 20;

/// The run of this tab, if the address still has the link, or the absence of one, with which it was kept.
pub(crate) fn own_run() -> Option<String> {
    kept(RUN)
}

/// Remembers the run of this tab.
pub(crate) fn remember(id: &str) {
    keep(RUN, id);
}

/// Remembers the runs themselves, unless they are big: at once, while the shelf takes a moment that a reload may not give it.
pub(crate) fn remember_runs(bytes: &[u8]) {
    let text = if bytes.len() > RUNS_LIMIT_BYTES { String::new() } else { BASE64_STANDARD.encode(bytes) };
    keep(RUNS, &text);
}

/// The runs that it remembered last, if they were not too big.
pub(crate) fn runs() -> Option<Vec<u8>> {
    BASE64_STANDARD.decode(kept(RUNS)?).ok().filter(|bytes| !bytes.is_empty())
}

/// How far somebody watched a run in which nothing was done, under the same condition.
pub(crate) fn watched() -> Option<Span> {
    kept(WATCHED)?.parse().ok().map(Span::from_micros)
}

/// Remembers how far one watched a run in which nothing was done; the runs before it are no longer this tab's.
pub(crate) fn remember_watched(clock: Span) {
    if let Some(storage) = storage() {
        for key in [RUN, RUNS] {
            storage.remove_item(key).ok();
        }
    }
    keep(WATCHED, &clock.as_micros().to_string());
}

/// How one looked at the run of this tab, under the same condition.
pub(crate) fn look() -> Option<String> {
    kept(LOOK)
}

/// Remembers how one looks at the run.
pub(crate) fn remember_look(look: &str) {
    keep(LOOK, look);
}

fn kept(key: &str) -> Option<String> {
    let kept = storage()?.get_item(key).ok().flatten()?;
    let (fragment, text) = kept.split_once('\n')?;
    let is_beside = ["/course", "/editor"].iter().any(|place| dom::fragment().starts_with(place));
    (fragment == dom::fragment() || is_beside).then(|| text.to_owned())
}

fn keep(key: &str, text: &str) {
    let Some(storage) = storage() else { return };
    if storage.set_item(key, &format!("{}\n{text}", dom::fragment())).is_err() {
        // There is no room for it, and what was kept before is older than what the shelf has.
        storage.remove_item(key).ok();
    }
}

/// A name for a new run that no other has: the time and a random number.
pub(crate) fn new_id() -> String {
    // Both are whole and not negative.
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
    let (time, random) = (js_sys::Date::now() as u64, (js_sys::Math::random() * 1e9) as u64);
    format!("{time:x}-{random:x}")
}

fn storage() -> Option<web_sys::Storage> {
    dom::window()?.session_storage().ok().flatten()
}
