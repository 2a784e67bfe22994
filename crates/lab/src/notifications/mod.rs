//! Toasts, screen reader announcements, and the notice about the run's engine.

mod announcer;
mod engine_notice;
mod toaster;

use yew::prelude::*;

use self::announcer::Announcer;
pub(crate) use self::engine_notice::EngineNotice;
use self::toaster::Toaster;
use crate::act::Act;
use crate::effect::{Effects, Notification, Toast};

#[derive(Default)]
pub(crate) struct Notifications {
    toaster: Toaster,
    announcer: Announcer,
}

impl Notifications {
    pub(crate) fn update(&mut self, notification: Notification, out: &mut Effects) {
        match notification {
            Notification::Toast(toast) => self.toaster.show(toast, out),
            Notification::MinorToast(text) => {
                if !self.toaster.shows_error() {
                    self.toaster.show(Toast::info(text), out);
                }
            }
            Notification::DismissToast => self.toaster.dismiss(out),
            Notification::DismissError => {
                if self.toaster.shows_error() {
                    self.toaster.dismiss(out);
                }
            }
            Notification::Announce(sentence) => self.announcer.queue(sentence, out),
            Notification::AnnounceAlways(sentence) => self.announcer.queue_important(sentence, out),
            Notification::ClearAnnouncements => self.announcer.clear(),
        }
    }

    pub(crate) fn announce_queued(&mut self) {
        self.announcer.flush();
    }

    #[cfg(test)]
    pub(crate) fn toast(&self) -> Option<&Toast> {
        self.toaster.current()
    }

    pub(crate) fn view_toast(&self, act: &Callback<Act>) -> Html {
        self.toaster.view(act)
    }

    pub(crate) fn view_announcement(&self) -> Html {
        self.announcer.view()
    }
}
