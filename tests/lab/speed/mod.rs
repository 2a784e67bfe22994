//! Page benchmarks in a traced browser: `cargo xtask bench --page` runs these.
//!
//! The machines are shared, so a benchmark fails only if it can't measure, never because the page is slow. Each prints
//! its results as lines that the task collects into a table.

mod frames;
pub mod runs;

use std::sync::Arc;
use std::time::{Duration, Instant};

use fantoccini::Locator;
use replicarium::session::{Scenario, Session};
use replicarium::sim::Span;
use serde_json::{Value, json};

use self::frames::{Frames, percentile};
use self::runs::{busy_cluster, full_run, full_run_with_a_loss, overloaded_link, run_with};
use crate::browser::{DESKTOP, Page, with_traced_page};

/// How long frames are measured after the warm-up.
const MEASUREMENT: Duration = Duration::from_secs(5);
const WARM_UP: Duration = Duration::from_secs(3);
/// How long a run may take to open.
const OPEN_TIMEOUT: Duration = Duration::from_secs(120);

/// Prints one result, with its upper limit if it has one.
fn report(name: &str, value: f64, unit: &str, at_most: Option<f64>) {
    let limit = at_most.map(|limit| format!(" (at most {limit})")).unwrap_or_default();
    println!("figure: {name} = {value:.1} {unit}{limit}");
}

async fn wait_for(page: &Page, css: &str) {
    let began = Instant::now();
    while page.client.find(Locator::Css(css)).await.is_err() {
        assert!(began.elapsed() < OPEN_TIMEOUT, "nothing matches {css}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// The browser's performance counters, in seconds: its clock, and the time spent on script, style and layout.
async fn counters(page: &Page) -> [f64; 4] {
    page.devtools("Performance.enable", json!({})).await.expect("the counters can be switched on");
    let metrics = page.devtools("Performance.getMetrics", json!({})).await.expect("the counters can be read");
    ["Timestamp", "ScriptDuration", "RecalcStyleDuration", "LayoutDuration"].map(|name| {
        let mut all = metrics["metrics"].as_array().into_iter().flatten();
        let found = all.find(|metric| metric["name"] == name).and_then(|metric| metric["value"].as_f64());
        found.unwrap_or_else(|| panic!("there is no counter {name}"))
    })
}

/// Records the timestamp of every screen refresh for which the page draws a frame.
const RECORD_REFRESHES: &str = "globalThis.refreshes = [];
    const note = at => { refreshes.push(at); requestAnimationFrame(note); };
    requestAnimationFrame(note);";

/// The intervals between screen refreshes that got a frame, in ascending order. Unless a refresh is missed, each equals
/// the refresh period, however late its frame started. This is measured separately, because the trace would count the
/// extra callback as a second frame.
async fn refresh_intervals_ms(page: &Page) -> Vec<f64> {
    page.script(RECORD_REFRESHES, Vec::new()).await;
    tokio::time::sleep(MEASUREMENT).await;
    let noted = page.script("return globalThis.refreshes;", Vec::new()).await;
    let noted: Vec<f64> = noted.as_array().into_iter().flatten().filter_map(Value::as_f64).collect();
    let mut intervals_ms: Vec<f64> = noted.windows(2).map(|two| two[1] - two[0]).collect();
    intervals_ms.sort_by(f64::total_cmp);
    intervals_ms
}

/// The mean number of messages in flight.
fn messages_in_flight(run: &mut Session) -> f64 {
    const SAMPLES: u32 = 40;
    let counts = (0..SAMPLES).map(|_| {
        run.advance(run.now() + Span::from_millis(25));
        u32::try_from(run.view().messages.len()).unwrap_or(u32::MAX)
    });
    f64::from(counts.sum::<u32>()) / f64::from(SAMPLES)
}

fn measure_frames(name: &str, scenario: &Arc<Scenario>, speed: &str, at_most: [f64; 3]) {
    let mut run = run_with(scenario, 0);
    let link = run.to_link();
    report(&format!("{name}: under way, mean"), messages_in_flight(&mut run), "messages", None);
    with_traced_page(DESKTOP, &format!("#{link}"), async |page| {
        wait_for(&page, "[data-testid=stage]").await;
        page.speed(speed).await;
        tokio::time::sleep(WARM_UP).await;
        let clock = "return +document.querySelector('[data-testid=clock]').dataset.micros;";
        let from = page.script(clock, Vec::new()).await;
        let before = counters(&page).await;
        tokio::time::sleep(MEASUREMENT).await;
        let to = page.script(clock, Vec::new()).await;
        let after = counters(&page).await;
        let took = after[0] - before[0];
        let intervals_ms = refresh_intervals_ms(&page).await;
        let frames = Frames::between(&page.trace().await, before[0], after[0]);
        let count = frames.work_ms.len().max(1);
        #[expect(clippy::cast_precision_loss, reason = "some hundred frames")]
        let per_frame = |index: usize| 1_000.0 * (after[index] - before[index]) / count as f64;
        report(&format!("{name}: frame, median"), percentile(&frames.work_ms, 50), "ms", Some(at_most[0]));
        report(&format!("{name}: frame, 95th percentile"), percentile(&frames.work_ms, 95), "ms", Some(at_most[1]));
        report(&format!("{name}: processor, median"), percentile(&frames.processor_ms, 50), "ms", None);
        report(&format!("{name}: processor, 95th percentile"), percentile(&frames.processor_ms, 95), "ms", None);
        report(&format!("{name}: interval, 95th percentile"), percentile(&intervals_ms, 95), "ms", Some(at_most[2]));
        let begins = &frames.intervals_ms;
        report(
            &format!("{name}: from the start of a frame to the next, 95th percentile"),
            percentile(begins, 95),
            "ms",
            None,
        );
        report(&format!("{name}: longest task"), frames.longest_task_ms, "ms", None);
        for (index, what) in ["script", "style", "layout"].iter().enumerate() {
            report(&format!("{name}: {what}, mean of a frame"), per_frame(index + 1), "ms", None);
        }
        let passed = to.as_f64().unwrap_or_default() - from.as_f64().unwrap_or_default();
        report(&format!("{name}: virtual time in a second"), passed / 1_000.0 / took, "ms", None);
    });
}

#[test]
#[ignore = "needs the built page: run `cargo xtask bench --page`"]
fn speed_of_frames_in_slow_motion() {
    measure_frames("12 servers, 600 writes/s, 1/25×", &busy_cluster(12, 600), "1/25×", [5.0, 8.0, 17.0]);
}

#[test]
#[ignore = "needs the built page: run `cargo xtask bench --page`"]
fn speed_of_frames_in_real_time() {
    measure_frames("12 servers, 600 writes/s, 1×", &busy_cluster(12, 600), "1×", [5.0, 8.0, 17.0]);
}

#[test]
#[ignore = "needs the built page: run `cargo xtask bench --page`"]
fn speed_of_frames_when_the_clock_is_behind() {
    measure_frames("12 servers, 600 writes/s, 60×", &busy_cluster(12, 600), "60×", [16.0, 34.0, 50.0]);
}

#[test]
#[ignore = "needs the built page: run `cargo xtask bench --page`"]
fn speed_of_frames_with_fifty_servers() {
    measure_frames("50 servers, 1,000 writes/s, 1/25×", &busy_cluster(50, 1_000), "1/25×", [10.0, 16.0, 34.0]);
}

/// Seeks or steps back, and returns the milliseconds until the clock changes. It runs in the page to exclude the
/// driver's latency.
const TIME_SEEK: &str = "const [act, done] = [arguments[0], arguments[1]];
    const clock = document.querySelector('[data-testid=clock]'), slider = document.querySelector('[data-testid=seek]');
    const before = clock.dataset.micros;
    // The track has room for more than there is: what a run opens at is its end.
    globalThis.runEnd ??= +before;
    let asked;
    new MutationObserver((_, observer) => {
        if (clock.dataset.micros === before || document.querySelector('[data-testid=progress]')) return;
        observer.disconnect();
        done(performance.now() - asked);
    }).observe(document.body, { attributes: true, childList: true, subtree: true });
    asked = performance.now();
    if (act === 'back') {
        document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowLeft', bubbles: true }));
    } else {
        slider.value = +slider.min + (globalThis.runEnd - slider.min) * act;
        slider.dispatchEvent(new Event('input', { bubbles: true }));
    }";

async fn time_seek(page: &Page, act: Value) -> f64 {
    let took = page.client.execute_async(TIME_SEEK, vec![act]).await.expect("the page moves in time");
    took.as_f64().unwrap_or_else(|| panic!("the page says {took}"))
}

fn measure_seeks(name: &str, link: &str, at_most: f64) {
    with_traced_page(DESKTOP, &format!("#{link}"), async |page| {
        wait_for(&page, "[data-testid=stage]").await;
        // The first seek pauses the run, so that only seeks move the clock.
        time_seek(&page, json!(0.97)).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        let mut seeks = Vec::new();
        for share in [0.5, 0.123, 0.9, 0.333, 0.05, 0.71, 0.99, 0.456, 0.25, 0.801] {
            seeks.push(time_seek(&page, json!(share)).await);
        }
        seeks.sort_by(f64::total_cmp);
        report(&format!("{name}: seek, median"), percentile(&seeks, 50), "ms", Some(at_most));
        report(&format!("{name}: seek, slowest of 10"), percentile(&seeks, 100), "ms", Some(at_most));
        let mut steps = Vec::new();
        for _ in 0..10 {
            steps.push(time_seek(&page, json!("back")).await);
        }
        steps.sort_by(f64::total_cmp);
        report(&format!("{name}: step back, median"), percentile(&steps, 50), "ms", Some(30.0));
        report(&format!("{name}: step back, slowest of 10"), percentile(&steps, 100), "ms", Some(30.0));
    });
}

#[test]
#[ignore = "needs the built page: run `cargo xtask bench --page`"]
fn speed_of_seeks_at_a_hundred_thousand_events() {
    measure_seeks("100,000 events", &run_with(&busy_cluster(5, 100), 100_000).to_link(), 50.0);
}

#[test]
#[ignore = "needs the built page: run `cargo xtask bench --page`"]
fn speed_of_seeks_at_two_million_events() {
    measure_seeks("2,000,000 events", &full_run().to_link(), 150.0);
}

/// Captures the Wasm memory, which the page doesn't expose.
const CAPTURE_MEMORY: &str = "for (const name of ['instantiate', 'instantiateStreaming']) {
    const original = WebAssembly[name];
    WebAssembly[name] = async (...what) => {
        const made = await original.apply(WebAssembly, what);
        const exports = (made.instance ?? made).exports;
        if (exports.memory) { globalThis.caughtMemory = exports.memory; }
        return made;
    };
}";

#[test]
#[ignore = "needs the built page: run `cargo xtask bench --page`"]
fn speed_of_opening_a_full_run_and_its_memory() {
    let link = full_run().to_link();
    with_traced_page(DESKTOP, "", async |page| {
        page.reload_with(CAPTURE_MEMORY).await.expect("the page begins again");
        wait_for(&page, "[data-testid=stage]").await;
        let [from, ..] = counters(&page).await;
        let began = Instant::now();
        let go = "const to = arguments[0]; setTimeout(() => { location.hash = to; }, 0);";
        page.script(go, vec![json!(link)]).await;
        let end = "return +document.querySelector('[data-testid=seek]').max > 5e6 && \
                   !document.querySelector('[data-testid=progress]');";
        while page.script(end, Vec::new()).await != json!(true) {
            assert!(began.elapsed() < OPEN_TIMEOUT, "the link does not open");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        report("2,000,000 events: opened by a link", began.elapsed().as_secs_f64() * 1_000.0, "ms", None);
        let [to, ..] = counters(&page).await;
        let frames = Frames::between(&page.trace().await, from, to);
        report("2,000,000 events: longest task while it opens", frames.longest_task_ms, "ms", Some(50.0));
        page.devtools("HeapProfiler.collectGarbage", json!({})).await.expect("garbage can be collected");
        let wasm = page.script("return caughtMemory.buffer.byteLength;", Vec::new()).await;
        let script = page.script("return performance.memory.usedJSHeapSize;", Vec::new()).await;
        let megabytes = |bytes: &Value| bytes.as_f64().unwrap_or_default() / 1e6;
        report("2,000,000 events: Wasm memory", megabytes(&wasm), "MB", Some(300.0));
        report("2,000,000 events: JavaScript heap", megabytes(&script), "MB", None);
    });
}

/// Slow tasks on a full run: a name, the buttons to press in order, and the seconds to measure.
const SLOW_TASKS: [(&str, &[&str], u64); 7] = [
    ("the diagram", &["[data-testid=view-spacetime]"], 2),
    (
        "why a file was lost",
        &["[data-testid=view-stage]", "[data-testid=tab-ledger]", "[data-testid='why-draft.txt']"],
        1,
    ),
    ("the search for a remedy", &["[data-testid=seek-remedy]"], 4),
    ("the audit", &["dialog [aria-label=Close]", "[data-testid=tab-audit]", "[data-testid=audit]"], 4),
    ("the events as a file", &["[data-testid=audit]", "[data-testid=export]", "[data-testid=export-json-lines]"], 4),
    ("a comparison", &["[data-testid=opening-cancel]", "[data-testid=compare]"], 2),
    ("the end of a comparison", &["[data-testid=compare-stop]"], 3),
];

#[test]
#[ignore = "needs the built page: run `cargo xtask bench --page`"]
fn speed_of_long_work_on_a_full_run() {
    let link = full_run_with_a_loss().to_link();
    with_traced_page(DESKTOP, &format!("#{link}"), async |page| {
        wait_for(&page, "[data-testid=stage]").await;
        let press = "const found = document.querySelector(arguments[0]); \
                     if (found) { setTimeout(() => found.click(), 0); } return !!found;";
        // Pause, and measure the background work that follows opening.
        page.script(press, vec![json!("[data-testid=play]")]).await;
        let mut moments = vec![("what is read after it is open", counters(&page).await[0])];
        tokio::time::sleep(WARM_UP).await;
        for (name, buttons, seconds) in SLOW_TASKS {
            moments.push((name, counters(&page).await[0]));
            for button in buttons {
                let began = Instant::now();
                while page.script(press, vec![json!(button)]).await != json!(true) {
                    assert!(began.elapsed() < WARM_UP, "there is no {button} for {name}");
                    tokio::time::sleep(Duration::from_millis(20)).await;
                }
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
            tokio::time::sleep(Duration::from_secs(seconds)).await;
        }
        moments.push(("", counters(&page).await[0]));
        let trace = page.trace().await;
        for two in moments.windows(2) {
            let frames = Frames::between(&trace, two[0].1, two[1].1);
            report(&format!("2,000,000 events: longest task, {}", two[0].0), frames.longest_task_ms, "ms", Some(50.0));
        }
    });
}

#[test]
#[ignore = "needs the built page: run `cargo xtask bench --page`"]
fn speed_of_opening_an_overloaded_cluster() {
    for rate in [2_000, 10_000] {
        let link = overloaded_link(rate);
        with_traced_page(DESKTOP, "", async |page| {
            wait_for(&page, "[data-testid=stage]").await;
            let [from, ..] = counters(&page).await;
            let began = Instant::now();
            let go = "const to = arguments[0]; setTimeout(() => { location.hash = to; }, 0);";
            page.script(go, vec![json!(link)]).await;
            let opened = "return document.querySelector('h1')?.textContent.includes('too much') && \
                          !document.querySelector('[data-testid=progress]');";
            while page.script(opened, Vec::new()).await != json!(true) {
                assert!(began.elapsed() < OPEN_TIMEOUT, "the link does not open");
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
            let name = format!("{rate} writes/s that wait for each other");
            report(&format!("{name}: opened"), began.elapsed().as_secs_f64() * 1_000.0, "ms", Some(2_000.0));
            tokio::time::sleep(WARM_UP).await;
            let [to, ..] = counters(&page).await;
            let frames = Frames::between(&page.trace().await, from, to);
            report(&format!("{name}: longest task"), frames.longest_task_ms, "ms", Some(50.0));
        });
    }
}

#[test]
#[ignore = "needs the built page: run `cargo xtask bench --page`"]
fn speed_of_the_first_paint() {
    with_traced_page(DESKTOP, "", async |page| {
        wait_for(&page, "[data-testid=stage]").await;
        let first = "return performance.getEntriesByName('first-contentful-paint')[0].startTime;";
        let wasm =
            "return performance.getEntriesByType('resource').find(one => one.name.includes('.wasm')).responseEnd;";
        let first = page.script(first, Vec::new()).await.as_f64().unwrap_or_default();
        let wasm = page.script(wasm, Vec::new()).await.as_f64().unwrap_or_default();
        report("first paint", first, "ms", None);
        report("all Wasm there", wasm, "ms", None);
    });
}
