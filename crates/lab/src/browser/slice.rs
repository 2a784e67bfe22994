//! Splits long work into slices, and yields to the browser between them.
//!
//! The simulation gets at most 6 ms per frame. If that is not enough, the clock says *behind*.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use wasm_bindgen::prelude::*;
use web_sys::{MessageChannel, MessageEvent};

use crate::browser::dom;

/// The time budget of a slice: less than half a frame.
const SLICE_MS: f64 = 6.0;

/// Starts a slice; the returned function reports whether time remains.
pub(crate) fn begin() -> impl FnMut() -> bool {
    let ends_ms = dom::now_ms() + SLICE_MS;
    move || dom::now_ms() < ends_ms
}

/// A slice's callback, until it runs or is cancelled.
type PendingSlice = Rc<RefCell<Option<Box<dyn FnOnce()>>>>;

/// A handle to a scheduled slice. Dropping it cancels the slice.
#[must_use]
pub(crate) struct Next(Option<PendingSlice>);

impl Next {
    /// Drops the handle without cancelling the slice.
    pub(crate) fn forget(mut self) {
        self.0 = None;
    }
}

impl Drop for Next {
    fn drop(&mut self) {
        if let Some(work) = self.0.take() {
            work.take();
        }
    }
}

thread_local! {
    /// The scheduled slices, in order.
    static WAITING: RefCell<VecDeque<PendingSlice>> = const { RefCell::new(VecDeque::new()) };
    /// A message that the page posts to itself yields to the browser without a timer's 4 ms minimum delay.
    static CHANNEL: Option<MessageChannel> = channel();
}

fn channel() -> Option<MessageChannel> {
    let channel = MessageChannel::new().ok()?;
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(|_| {
        let work = WAITING.with_borrow_mut(VecDeque::pop_front).and_then(|next| next.take());
        if let Some(work) = work {
            work();
        }
    });
    channel.port1().set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    // The handler lives as long as the page.
    on_message.forget();
    Some(channel)
}

/// Schedules a slice to run after yielding to the browser.
pub(crate) fn next(slice: impl FnOnce() + 'static) -> Next {
    let work: PendingSlice = Rc::new(RefCell::new(Some(Box::new(slice))));
    WAITING.with_borrow_mut(|waiting| waiting.push_back(Rc::clone(&work)));
    CHANNEL.with(|channel| {
        // Posting `null` to the page's own port can't fail.
        let _ = channel.as_ref().map(|channel| channel.port2().post_message(&JsValue::NULL));
    });
    Next(Some(work))
}
