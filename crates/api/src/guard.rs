//! Detects calls that never returned.
//!
//! A panic, a stack overflow or running out of memory aborts a call without any cleanup, and leaves the engine in an
//! unknown state. The guard notices this at the next call, and from then on rejects every call with a clear error.

use std::cell::{Cell, RefCell};
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::SeqCst;

use js_sys::Error;

/// Whether a call is in progress. There are no threads. These flags are atomic so that the compiler can't elide a write
/// that only a call after a trap would read.
static BUSY: AtomicBool = AtomicBool::new(false);
/// Whether that call is waiting for a JavaScript callback, which may call the engine again.
static CALLING_BACK: AtomicBool = AtomicBool::new(false);
/// Whether an earlier call never returned.
static BROKEN: AtomicBool = AtomicBool::new(false);

thread_local! {
    /// The message of the last panic.
    static PANIC: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Runs a call, unless an earlier one never returned.
pub fn guarded<T, E: From<Error>>(call: impl FnOnce() -> Result<T, E>) -> Result<T, E> {
    remember_panics();
    let is_nested = CALLING_BACK.load(SeqCst);
    if BROKEN.load(SeqCst) || (BUSY.load(SeqCst) && !is_nested) {
        BROKEN.store(true, SeqCst);
        return Err(broken().into());
    }
    CALLING_BACK.store(false, SeqCst);
    BUSY.store(true, SeqCst);
    let result = call();
    BUSY.store(is_nested, SeqCst);
    CALLING_BACK.store(is_nested, SeqCst);
    result
}

/// Runs a JavaScript callback in the middle of a call.
pub fn calling_back<T>(function: impl FnOnce() -> T) -> T {
    CALLING_BACK.store(true, SeqCst);
    let result = function();
    CALLING_BACK.store(false, SeqCst);
    result
}

fn broken() -> Error {
    let why = PANIC.with_borrow(|panic| panic.as_ref().map(|panic| format!(": {panic}"))).unwrap_or_default();
    Error::new(&format!("the engine crashed during an earlier call and must be loaded again{why}"))
}

/// Makes a panic throw its message, and keeps it for later calls.
fn remember_panics() {
    thread_local!(static IS_SET: Cell<bool> = const { Cell::new(false) });
    if IS_SET.replace(true) {
        return;
    }
    std::panic::set_hook(Box::new(|panic| {
        let message = panic.to_string().replace('\n', " ");
        PANIC.with_borrow_mut(|kept| *kept = Some(message.clone()));
        wasm_bindgen::throw_val(
            Error::new(&format!("the engine stopped because of an internal error: {message}")).into(),
        );
    }));
}
