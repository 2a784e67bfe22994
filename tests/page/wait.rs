//! Waiting for conditions, so that a busy machine makes a test slower and doesn't make it fail.

use std::time::{Duration, Instant};

use serde_json::json;

use crate::browser::Page;

/// How long anything on the page may take before the test gives up.
pub const PATIENCE: Duration = Duration::from_secs(60);
/// How often a condition is checked.
pub const POLL: Duration = Duration::from_millis(25);

/// Repeats a probe until it succeeds. Fails with its last complaint when patience runs out.
pub async fn eventually<T>(mut probe: impl AsyncFnMut() -> Result<T, String>) -> T {
    let began = Instant::now();
    loop {
        match probe().await {
            Ok(found) => return found,
            Err(complaint) => assert!(began.elapsed() < PATIENCE, "{complaint}"),
        }
        tokio::time::sleep(POLL).await;
    }
}

impl Page {
    /// Waits until a JavaScript expression is truthy, and returns its value.
    pub async fn until(&self, expression: &str, complaint: &str) -> serde_json::Value {
        let script = format!("return ({expression}) || null;");
        eventually(async || {
            Some(self.script(&script, Vec::new()).await).filter(|value| !value.is_null()).ok_or(complaint.to_owned())
        })
        .await
    }

    /// Waits until the page has laid itself out for its size, and ends the transitions that this began.
    pub async fn settle(&self) {
        // A resize is observed in one frame, and what it changes may be observed again in the next.
        let script = "const done = arguments[0];
            const frame = () => new Promise(requestAnimationFrame);
            frame().then(frame).then(frame).then(() => {
                document.getAnimations().filter(one => one instanceof CSSTransition).forEach(one => one.finish());
                done();
            });";
        self.client.execute_async(script, Vec::new()).await.expect("frames are drawn");
    }

    /// Waits until the page's pending timers of up to this delay have fired.
    pub async fn after_timers(&self, delay_ms: u32) {
        let timer = self.client.execute_async("setTimeout(arguments[1], arguments[0]);", vec![json!(delay_ms)]);
        timer.await.expect("timers fire");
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

    /// Waits until the browser has downloaded a file whose name begins so, and returns its bytes.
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
