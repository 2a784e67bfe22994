//! What free play or a story asks of the player after a message.

use super::dialog::Dialog;
use super::task::Task;
use crate::source::Source;

pub(super) enum Response {
    Nothing,
    /// The visitor has changed the cluster.
    Acted,
    Show(Dialog),
    Start(Task),
    /// Replaces the run with this one.
    Rerun(Source),
}

/// The error is a sentence for the visitor.
pub(super) type Outcome = Result<Response, String>;
