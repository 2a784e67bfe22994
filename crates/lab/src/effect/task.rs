//! Work that needs the browser's event loop.

use std::pin::Pin;

use super::{Effect, Effects};
use crate::act::Act;
use crate::browser::dom;

pub(crate) enum Task {
    /// Sends a message after yielding to the browser.
    Yield(Act),
    Delay {
        delay_ms: u32,
        message: Act,
    },
    /// Replaces the timer if it is running.
    StartTimer {
        timer: Timer,
        delay_ms: u32,
        message: Act,
    },
    CancelTimer(Timer),
    Spawn(Pin<Box<dyn Future<Output = Option<Act>>>>),
    /// Moves the focus or scrolls.
    Dom(Box<dyn FnOnce()>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timer {
    Announcement,
    Save,
    Toast,
}

impl Effects {
    /// Sends a message after yielding to the browser.
    pub(crate) fn later(&mut self, message: Act) {
        self.push(Effect::Browser(Task::Yield(message)));
    }

    pub(crate) fn after(&mut self, delay_ms: u32, message: Act) {
        self.push(Effect::Browser(Task::Delay { delay_ms, message }));
    }

    pub(crate) fn start_timer(&mut self, timer: Timer, delay_ms: u32, message: Act) {
        self.push(Effect::Browser(Task::StartTimer { timer, delay_ms, message }));
    }

    pub(crate) fn cancel_timer(&mut self, timer: Timer) {
        self.push(Effect::Browser(Task::CancelTimer(timer)));
    }

    /// Sends the message that a future returns.
    pub(crate) fn spawn(&mut self, future: impl Future<Output = Act> + 'static) {
        self.push(Effect::Browser(Task::Spawn(Box::pin(async { Some(future.await) }))));
    }

    pub(crate) fn dom(&mut self, change: impl FnOnce() + 'static) {
        self.push(Effect::Browser(Task::Dom(Box::new(change))));
    }

    /// Focuses an element once it exists.
    pub(crate) fn focus(&mut self, selector: &str) {
        let selector = selector.to_owned();
        self.dom(|| dom::focus_later(selector));
    }

    pub(crate) fn focus_if_lost(&mut self, selector: &'static str) {
        self.dom(move || dom::focus_if_lost(selector));
    }
}
