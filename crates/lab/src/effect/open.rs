//! Requests to open a run in the background.

use replicarium_session::{Opened, Opening, OpeningError};

use super::{Effect, Effects};

pub(crate) type OnSuccess = Box<dyn FnOnce(Opened, &mut Effects)>;
pub(crate) type OnFailure = Box<dyn FnOnce(&OpeningError, &mut Effects)>;

pub(crate) struct OpenRequest {
    /// A description of the run, for messages.
    pub(crate) title: String,
    pub(crate) opening: Opening,
    pub(crate) on_success: OnSuccess,
    /// Replaces the usual error toast.
    pub(crate) on_failure: Option<OnFailure>,
}

/// What triggered an opening. It determines how the address and the history are restored if the run doesn't open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Trigger {
    /// A control on the page, so there is nothing to restore.
    #[default]
    Page,
    /// A link in the address.
    Link,
    /// Navigation to another history entry.
    History,
    /// The address of an exercise.
    Exercise,
}

impl Effects {
    /// Opens a run, replacing any opening in progress. A run that fits in one slice opens before the next effect.
    pub(crate) fn open(&mut self, title: &str, opening: Opening, on_success: impl FnOnce(Opened, &mut Self) + 'static) {
        let request =
            OpenRequest { title: title.to_owned(), opening, on_success: Box::new(on_success), on_failure: None };
        self.push(Effect::Open(Box::new(request)));
    }
}
