//! Handles Ctrl+C and SIGTERM.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use anyhow::{Context as _, Result};
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

/// The number of the received signal, or 0.
static SIGNAL: AtomicUsize = AtomicUsize::new(0);
/// Whether a signal was received.
static IS_REQUESTED: AtomicBool = AtomicBool::new(false);

/// Proof that the signal handlers are installed. The first signal sets a flag, so that the program can report its
/// partial results. The second ends the program at once.
#[derive(Clone, Copy, Debug)]
pub struct Interruption(());

impl Interruption {
    /// Installs the handlers. Until then, a signal ends the program at once, since there is nothing to report yet.
    pub fn watch() -> Result<Self> {
        for signal in [SIGINT, SIGTERM] {
            // Handlers run in the order of registration, so the first signal finds the flag still unset.
            flag::register_conditional_shutdown(signal, 128 + signal, &IS_REQUESTED)
                .and_then(|_| flag::register(signal, &IS_REQUESTED))
                .and_then(|_| flag::register_usize(signal, &SIGNAL, usize::try_from(signal).unwrap_or_default()))
                .context("the signal handlers can't be installed")?;
        }
        Ok(Self(()))
    }

    /// Whether a signal was received.
    #[expect(clippy::unused_self, reason = "who asks has to have begun to watch")]
    pub fn is_requested(self) -> bool {
        IS_REQUESTED.load(Ordering::Relaxed)
    }
}

/// The conventional exit code for the received signal, such as 130 for Ctrl+C.
pub fn exit_code() -> u8 {
    u8::try_from(128 + SIGNAL.load(Ordering::Relaxed)).unwrap_or(u8::MAX)
}
