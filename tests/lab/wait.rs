//! Waiting for conditions, so that a busy machine makes a test slower and doesn't make it fail.

use std::time::{Duration, Instant};

use fantoccini::wd::TimeoutConfiguration;
use serde_json::Value;

use crate::browser::Page;

/// How often a condition is checked.
pub const POLL: Duration = Duration::from_millis(25);

/// How many times slower than usual the browser runs the page.
pub fn throttle() -> u32 {
    std::env::var("REPLICARIUM_THROTTLE").map_or(1, |text| {
        let rate = text.parse().ok().filter(|rate| (1..=20).contains(rate));
        rate.unwrap_or_else(|| panic!("REPLICARIUM_THROTTLE is {text:?}, but it must be a whole number from 1 to 20"))
    })
}

/// How long anything on the page may take before the test gives up.
pub fn timeout() -> Duration {
    Duration::from_secs(60) * throttle()
}

/// Repeats a probe until it succeeds. Fails with its last error after the timeout.
pub async fn eventually<T>(mut probe: impl AsyncFnMut() -> Result<T, String>) -> T {
    let began = Instant::now();
    loop {
        match probe().await {
            Ok(found) => return found,
            Err(error) => assert!(began.elapsed() < timeout(), "{error}"),
        }
        tokio::time::sleep(POLL).await;
    }
}

impl Page {
    /// Sets how long a script may wait for the page to become idle. It holds for later tests in this browser too.
    pub async fn set_script_timeout(&self, limit: Duration) {
        let timeouts = TimeoutConfiguration::new(Some(limit), Some(timeout()), Some(Duration::ZERO));
        self.client.update_timeouts(timeouts).await.expect("the timeout is set");
    }

    /// Waits until a JavaScript expression is truthy, and returns its value.
    pub async fn until(&self, expression: &str, error: &str) -> Value {
        let script = format!("return ({expression}) || null;");
        eventually(async || {
            Some(self.script(&script, Vec::new()).await).filter(|value| !value.is_null()).ok_or(error.to_owned())
        })
        .await
    }

    /// Waits until an element's text contains this, even where it is scrolled out of sight. While time runs, the log and
    /// the panes follow the stage a few frames later.
    pub async fn expect_text(&self, id: &str, part: &str) {
        eventually(async || {
            let script = "return document.querySelector(`[data-testid='${arguments[0]}']`)?.textContent ?? null;";
            let text = self.script(script, vec![id.into()]).await;
            let is_there = text.as_str().is_some_and(|text| text.contains(part));
            is_there.then_some(()).ok_or(format!("{id} should say {part:?}, but says {text}"))
        })
        .await;
    }

    /// Waits until the page has finished its pending work. Every helper that reads the page does this first.
    pub async fn idle(&self) {
        self.script("", Vec::new()).await;
    }

    /// Waits until a run that is being opened is there. That may take longer than the timeout, as long as its bar moves.
    pub async fn wait_while_opening(&self) {
        let read = "return document.querySelector('[data-testid=opening-bar]')?.value ?? null;";
        let mut shown = Value::Null;
        loop {
            let before = shown.clone();
            shown = eventually(async || {
                let now = self.client.execute(read, Vec::new()).await.expect("the script runs");
                if now.is_null() || now != before { Ok(now) } else { Err(format!("the opening stays at {now}")) }
            })
            .await;
            if shown.is_null() {
                return;
            }
            tokio::time::sleep(POLL).await;
        }
    }

    /// Waits until the layout and the colours are final.
    pub async fn settle(&self) {
        self.measure("", Vec::new()).await;
    }

    /// Like [`Self::script`], once the layout and the colours are final. They stay so until the script's promise settles.
    pub async fn measure(&self, script: &str, arguments: Vec<Value>) -> Value {
        self.script(&format!("return probe.settled(() => {{ {script}\n}});"), arguments).await
    }

    /// Waits until the page has no pending timer of up to this delay.
    pub async fn after_timers(&self, delay_ms: u32) {
        self.script("return probe.idle(arguments[0]);", vec![delay_ms.into()]).await;
    }

    /// The simulated time on the clock, in microseconds.
    pub async fn clock(&self) -> u64 {
        self.attribute("clock", "data-micros").await.and_then(|text| text.parse().ok()).expect("the clock has a time")
    }

    /// Waits until this much more simulated time has passed.
    pub async fn run_for(&self, span: Duration) {
        let end = u128::from(self.clock().await) + span.as_micros();
        let has_passed = format!("document.querySelector('[data-testid=clock]').dataset.micros >= {end}");
        self.until(&has_passed, &format!("the clock does not reach {end} µs")).await;
    }

    /// Waits until the browser has downloaded a file whose name has this prefix, and returns its bytes.
    pub async fn downloaded(&self, prefix: &str) -> Vec<u8> {
        eventually(async || {
            let mut files = std::fs::read_dir(self.folder.join("downloads")).into_iter().flatten().flatten();
            let is_complete = |name: &str| name.starts_with(prefix) && !name.ends_with("crdownload");
            let file = files.find(|file| is_complete(&file.file_name().to_string_lossy()));
            // The browser reserves the name with an empty file.
            let bytes = file.and_then(|file| std::fs::read(file.path()).ok()).filter(|bytes| !bytes.is_empty());
            bytes.ok_or(format!("{prefix}… is not downloaded"))
        })
        .await
    }
}
