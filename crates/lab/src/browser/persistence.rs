//! Asks the browser not to erase the site's storage, through `static/workshop/persistence.js`.

use crate::browser::embedding;

/// Firefox asks the user, so call this only when there is work to keep.
pub(crate) fn request() {
    embedding::emit("replicarium-work-stored", "");
}
