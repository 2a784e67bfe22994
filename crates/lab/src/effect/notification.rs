//! Requests for toasts and screen reader announcements.

use std::rc::Rc;

use super::{Effect, Effects};
use crate::act::Act;

pub(crate) enum Notification {
    Toast(Toast),
    /// A toast that doesn't replace an error, which the user may not have seen yet.
    MinorToast(String),
    DismissToast,
    DismissError,
    Announce(String),
    /// An announcement that is never dropped, however long the queue is.
    AnnounceAlways(String),
    ClearAnnouncements,
}

/// A temporary message over the stage.
pub(crate) struct Toast {
    pub(crate) text: String,
    pub(crate) is_error: bool,
    pub(crate) button: Option<Button>,
}

pub(crate) struct Button {
    pub(crate) label: String,
    pub(crate) message: Rc<dyn Fn() -> Act>,
}

impl Toast {
    pub(crate) fn info(text: impl Into<String>) -> Self {
        Self { text: text.into(), is_error: false, button: None }
    }

    pub(crate) fn error(text: impl Into<String>) -> Self {
        Self { text: text.into(), is_error: true, button: None }
    }
}

impl Effects {
    pub(crate) fn notify(&mut self, notification: Notification) {
        self.push(Effect::Notify(notification));
    }

    pub(crate) fn info(&mut self, text: impl Into<String>) {
        self.notify(Notification::Toast(Toast::info(text)));
    }

    pub(crate) fn error(&mut self, text: impl Into<String>) {
        self.notify(Notification::Toast(Toast::error(text)));
    }

    /// Shows a toast with a button.
    pub(crate) fn offer(&mut self, toast: Toast, label: &str, message: impl Fn() -> Act + 'static) {
        let button = Some(Button { label: label.to_owned(), message: Rc::new(message) });
        self.notify(Notification::Toast(Toast { button, ..toast }));
    }

    pub(crate) fn dismiss_toast(&mut self) {
        self.notify(Notification::DismissToast);
    }

    pub(crate) fn announce(&mut self, sentence: impl Into<String>) {
        self.notify(Notification::Announce(sentence.into()));
    }
}
