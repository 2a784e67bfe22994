//! Waiting that ends on Ctrl+C, so that the servers are stopped on the way out.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};

/// The limit of every wait. Only a failing case reaches it.
const LIMIT: Duration = Duration::from_secs(120);

/// Most conditions start a client program, so the interval between checks grows up to this.
const INTERVAL_LIMIT: Duration = Duration::from_millis(400);

static INTERRUPTED: LazyLock<Arc<AtomicBool>> = LazyLock::new(Arc::default);

pub fn catch_signals() -> Result<()> {
    for signal in [SIGHUP, SIGINT, SIGTERM] {
        signal_hook::flag::register(signal, Arc::clone(&INTERRUPTED))?;
    }
    Ok(())
}

pub fn check_signals() -> Result<()> {
    ensure!(!INTERRUPTED.load(Ordering::Relaxed), "interrupted");
    Ok(())
}

/// Polls until there is a value.
pub fn value<T>(what: &str, mut poll: impl FnMut() -> Result<Option<T>>) -> Result<T> {
    let start = Instant::now();
    loop {
        check_signals()?;
        if let Some(value) = poll()? {
            return Ok(value);
        }
        ensure!(start.elapsed() < LIMIT, "waited {} s for {what}", LIMIT.as_secs());
        thread::sleep((start.elapsed() / 4).clamp(Duration::from_millis(5), INTERVAL_LIMIT));
    }
}

pub fn until(what: &str, mut holds: impl FnMut() -> Result<bool>) -> Result<()> {
    value(what, || Ok(holds()?.then_some(())))
}

pub fn sleep(time: Duration) -> Result<()> {
    let start = Instant::now();
    while start.elapsed() < time {
        check_signals()?;
        thread::sleep(Duration::from_millis(50));
    }
    Ok(())
}
