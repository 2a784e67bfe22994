//! Handles Ctrl+C and SIGTERM.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use anyhow::{Context as _, Result};
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

/// The number of the received signal, or 0.
static SIGNAL: AtomicUsize = AtomicUsize::new(0);
/// Whether a signal was received.
static IS_REQUESTED: AtomicBool = AtomicBool::new(false);
static IS_WATCHING: AtomicBool = AtomicBool::new(false);

/// Installs the handlers. The first signal is recorded, and the second ends the program at once.
pub fn watch() -> Result<()> {
    if IS_WATCHING.swap(true, Ordering::Relaxed) {
        return Ok(());
    }
    for signal in [SIGINT, SIGTERM] {
        // Handlers run in the order of registration, so the first signal finds the flag still unset.
        flag::register_conditional_shutdown(signal, 128 + signal, &IS_REQUESTED)
            .and_then(|_| flag::register(signal, &IS_REQUESTED))
            .and_then(|_| flag::register_usize(signal, &SIGNAL, usize::try_from(signal).unwrap_or_default()))
            .context("the signal handlers can't be installed")?;
    }
    Ok(())
}

pub fn received() -> Option<u8> {
    u8::try_from(SIGNAL.load(Ordering::Relaxed)).ok().filter(|signal| *signal != 0)
}
