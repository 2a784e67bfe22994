//! Work that takes long is done in slices, between which the browser has its turn.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use wasm_bindgen::prelude::*;
use web_sys::{MessageChannel, MessageEvent};

use crate::browser::dom;

/// How long a slice may take, in milliseconds: less than half a frame.
const SLICE_MS: f64 = 6.0;

/// Whether there is still time in a slice that begins now.
pub(crate) fn begin() -> impl FnMut() -> bool {
    let ends_ms = dom::now_ms() + SLICE_MS;
    move || dom::now_ms() < ends_ms
}

/// What is done in a slice, until it is or nobody wants it any more.
type Work = Rc<RefCell<Option<Box<dyn FnOnce()>>>>;

/// A slice that is to be done; if this is dropped, it is not.
#[must_use]
pub(crate) struct Next(Option<Work>);

impl Next {
    /// Has it done in any case.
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
    /// The slices to come, in their order.
    static WAITING: RefCell<VecDeque<Work>> = const { RefCell::new(VecDeque::new()) };
    /// A message that the page sends to itself comes back after what the browser has to do, and sooner than any timer, which
    /// would wait for 4 ms each time.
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
    // It is there as long as the page.
    on_message.forget();
    Some(channel)
}

/// Has the next slice done, once the browser had its turn.
pub(crate) fn next(slice: impl FnOnce() + 'static) -> Next {
    let work: Work = Rc::new(RefCell::new(Some(Box::new(slice))));
    WAITING.with_borrow_mut(|waiting| waiting.push_back(Rc::clone(&work)));
    CHANNEL.with(|channel| {
        // The page's own port takes any message.
        let _ = channel.as_ref().map(|channel| channel.port2().post_message(&JsValue::NULL));
    });
    Next(Some(work))
}
