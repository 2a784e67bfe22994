//! Notices when the interpreter passes its limit of real time. That depends on the computer, so it is no property of
//! a run, and no grade may depend on it.

use core::cell::Cell;

thread_local! {
    static TIMEOUTS: Cell<u64> = const { Cell::new(0) };
}

/// Watches for timeouts of this thread's interpreter.
#[derive(Debug)]
pub struct InterpreterTimeouts {
    before: u64,
}

impl InterpreterTimeouts {
    /// A host passes each result of its interpreter through this. The engine gets a `timeout` as an `error`.
    #[must_use]
    pub fn record(output: String) -> String {
        let Some(message) = output.strip_prefix("timeout\t") else { return output };
        TIMEOUTS.set(TIMEOUTS.get() + 1);
        format!("error\t{message}")
    }

    /// Starts to watch.
    #[must_use]
    pub fn watch() -> Self {
        Self { before: TIMEOUTS.get() }
    }

    /// Whether a call has timed out since then.
    #[must_use]
    pub fn have_occurred(&self) -> bool {
        TIMEOUTS.get() > self.before
    }
}
