//! The attempts that a student has given up after a panic. `static/site/panic-dialog.js` marks them.

use crate::browser::dom;

/// Whether an exercise's saved attempt must not be replayed. It is true only once.
pub(super) fn take(id: &str) -> bool {
    let Some(storage) = dom::window().and_then(|window| window.session_storage().ok()?) else { return false };
    let key = format!("replicarium-abandoned:{id}");
    let is_abandoned = matches!(storage.get_item(&key), Ok(Some(_)));
    storage.remove_item(&key).ok();
    is_abandoned
}
