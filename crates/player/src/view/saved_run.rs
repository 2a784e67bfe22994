//! Keeps the run of free play in its tab, so that a reload continues it.

use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use replicarium_session::{Branches, Session};
use web_sys::Storage;

use crate::free_play::guide::{Guide, Topic};

/// `static/placeholder/placeholder.js` knows this key too. A shared link has a run of its own, so the address's fragment follows.
const KEY: &str = "replicarium-free-play";

fn storage() -> Option<Storage> {
    web_sys::window()?.session_storage().ok().flatten()
}

fn key() -> String {
    let fragment = web_sys::window().and_then(|window| window.location().hash().ok());
    format!("{KEY}{}", fragment.unwrap_or_default())
}

/// Returns whether a reload would show this run.
pub(super) fn save(session: &Session) -> bool {
    let is_untouched = session.commands().is_empty() && session.scenario().overrides.is_empty();
    let Some(storage) = storage() else { return is_untouched };
    if is_untouched {
        return storage.remove_item(&key()).is_ok();
    }
    let bytes = Branches::new(session.clone(), "original").to_bytes();
    storage.set_item(&key(), &BASE64_STANDARD.encode(bytes)).is_ok()
}

pub(super) fn load() -> Option<Arc<[u8]>> {
    let text = storage()?.get_item(&key()).ok()??;
    // The reader reports a damaged run.
    Some(BASE64_STANDARD.decode(&text).unwrap_or_else(|_| text.into_bytes()).into())
}

/// Keeps the number of the guide's step, or 0, and the number of commands before it.
pub(super) fn save_guide(guide: Guide) -> Option<()> {
    let number = guide.topic.number().unwrap_or(0);
    storage()?.set_item(&format!("{}-guide", key()), &format!("{number} {}", guide.since)).ok()
}

pub(super) fn load_guide() -> Option<Guide> {
    let text = storage()?.get_item(&format!("{}-guide", key())).ok()??;
    let (number, since) = text.split_once(' ')?;
    let topic = Topic::STEPS.into_iter().find(|topic| topic.number() == number.parse().ok());
    Some(Guide::at(topic.unwrap_or(Topic::Off), since.parse().ok()?))
}

pub(super) fn save_speed(index: usize) -> Option<()> {
    storage()?.set_item(&format!("{KEY}-speed"), &index.to_string()).ok()
}

pub(super) fn load_speed() -> Option<usize> {
    storage()?.get_item(&format!("{KEY}-speed")).ok()??.parse().ok()
}

/// Moves a run that can't be opened to another key, so that the page can start a new one.
pub(super) fn set_aside() -> Option<()> {
    let storage = storage()?;
    let text = storage.get_item(&key()).ok()??;
    storage.remove_item(&key()).ok()?;
    storage.set_item(&format!("{KEY}-unreadable"), &text).ok()
}
