//! The page during playback: the log auto-scrolls, the clock shows when it falls behind, and a run at its size limit
//! offers ways to continue.

use std::time::Duration;

use serde_json::json;

use crate::browser::{DESKTOP, PHONE, Page, with_page};
use crate::depth::sample;
use crate::scenario_file::choose;
use crate::speed::runs::{busy_cluster, full_run, run_with};
use crate::wait::eventually;

/// A cluster with constant activity, slow enough for the log to be read.
const LIVELY: &str = r#"version = 1
title = "A lively cluster"
teaches = "The log follows."
story = "A client writes all the time."
invitation = "Watch the log."
seed = 7
until = "10 min"

[cluster]
zones = ["A", "B", "C"]

[policy]
window = 16

[[clients]]

[[clients]]
workload = { rate = 20, read_percent = 0, files = 3 }

[[files]]
name = "notes.txt"
text = "Hello."
"#;

/// Returns whether the log is auto-scrolling, its last line's distance from the bottom in pixels, and that line's lag
/// behind the clock in seconds.
const LOG_STATE: &str = "const log = document.querySelector('[data-testid=log]');
    const rows = log.querySelectorAll('li'), last = rows[rows.length - 1];
    const away = last.getBoundingClientRect().bottom - log.getBoundingClientRect().bottom;
    const clock = parseFloat(document.querySelector('[data-testid=clock]').textContent);
    return [log.dataset.follows, away, clock - parseFloat(last.querySelector('time').textContent)];";

/// How far the last line may be from the end of the log, in pixels.
const OFFSET_PX_LIMIT: f64 = 2.0;
/// How far the log may lag behind the clock at 1×, in seconds. It updates within 0.2 s, but frames may be slow here.
const LAG_SECONDS_LIMIT: f64 = 1.0;

/// Measures the virtual microseconds per frame if each step takes a millisecond. It replaces `performance.now`, so this
/// machine's speed doesn't matter. `cargo xtask bench --page` measures real frames.
const FRAMES_OF_A_SLOW_MACHINE: &str = "const done = arguments[0];
    const clock = () => +document.querySelector('[data-testid=clock]').dataset.micros;
    const frames = async count => { while (count-- > 0) { await new Promise(requestAnimationFrame); } };
    const change = async () => {
        let count = 0;
        for (const before = clock(); clock() === before && count < 200; count++) { await frames(1); }
        return count;
    };
    let now_ms = performance.now();
    performance.now = () => ++now_ms;
    (async () => {
        await change();
        const from = clock();
        await frames(40);
        const count = 40 + await change();
        delete performance.now;
        done((clock() - from) / count);
    })();";
/// The virtual time of the 500 µs steps that would fill a 16 ms frame on that machine.
const FRAME_FULL_US: f64 = 16.0 * 500.0;

/// Checks for a while that the log stays scrolled to its end and keeps up with the clock.
async fn check_log_follows(page: &Page, when: &str) {
    // Let new lines arrive after the last action.
    page.run_for(Duration::from_millis(1_500)).await;
    for _ in 0..8 {
        page.run_for(Duration::from_millis(250)).await;
        let state = page.script(LOG_STATE, Vec::new()).await;
        assert_eq!(state[0], json!("true"), "{when} the log has stopped following: {state}");
        assert!(
            state[1].as_f64().is_some_and(|away| away.abs() <= OFFSET_PX_LIMIT),
            "{when} it is not at its end: {state}"
        );
        assert!(state[2].as_f64().is_some_and(|behind| behind <= LAG_SECONDS_LIMIT), "{when} it has stopped: {state}");
    }
}

#[test]
fn the_log_follows_the_run_until_the_user_scrolls_up() {
    for screen in sample([DESKTOP, PHONE], 1) {
        with_page(screen, "", async |page| {
            choose(&page, "lively.toml", LIVELY).await;
            page.find("ledger-row-notes.txt").await;
            page.speed("1×").await;
            check_log_follows(&page, "from the beginning").await;
            let drop = "const data = new DataTransfer();
                for (let file = 0; file < 40; file++) { data.items.add(new File(['Text ' + file], 'file-' + file + '.txt')); }
                window.dispatchEvent(new DragEvent('drop', { dataTransfer: data }));";
            page.script(drop, Vec::new()).await;
            check_log_follows(&page, "after 40 files were dropped").await;
            page.resize(screen.width, screen.height - 120).await;
            page.resize(screen.width - 20, screen.height).await;
            check_log_follows(&page, "after the window had other sizes").await;

            // Scrolling up freezes the log, and one click resumes it.
            page.script("document.querySelector('[data-testid=log]').scrollBy(0, -160);", Vec::new()).await;
            page.expect("log", "data-follows", "false").await;
            let lines = "return document.querySelector('[data-testid=log]').textContent;";
            let read = page.script(lines, Vec::new()).await;
            page.run_for(Duration::from_millis(1_200)).await;
            assert_eq!(page.script(lines, Vec::new()).await, read, "lines came while somebody read");
            page.check_accessibility().await;
            page.click("log-newest").await;
            check_log_follows(&page, "after a click on Newest").await;

            // Pausing brings the log up to date.
            page.script("document.querySelector('[data-testid=log]').scrollBy(0, -160);", Vec::new()).await;
            page.expect("log", "data-follows", "false").await;
            page.click("play").await;
            page.expect("play", "data-playing", "false").await;
            let state = page.script(LOG_STATE, Vec::new()).await;
            assert!(state[2].as_f64().is_some_and(|behind| behind <= 0.3), "paused it is behind: {state}");
        });
    }
}

#[test]
fn the_log_follows_a_split_brain_in_real_time() {
    with_page(DESKTOP, "", async |page| {
        page.find("scenario").await.select_by_value("split-brain").await.expect("the scenario is in the list");
        page.speed("1×").await;
        eventually(async || {
            let state = page.script(LOG_STATE, Vec::new()).await;
            assert_eq!(state[0], json!("true"), "the log has stopped following: {state}");
            assert!(state[1].as_f64().is_some_and(|away| away <= OFFSET_PX_LIMIT), "it is not at its end: {state}");
            let last = "return parseFloat(document.querySelector('[data-testid=log] li:last-child time').textContent);";
            let last_seconds = page.script(last, Vec::new()).await.as_f64().unwrap_or_default();
            (last_seconds >= 2.9).then_some(()).ok_or(format!("the log is stuck at {last_seconds} s"))
        })
        .await;
    });
}

#[test]
fn a_lagging_clock_is_marked_and_frames_keep_rendering() {
    let link = format!("#{}", run_with(&busy_cluster(12, 600), 0).to_link());
    for screen in [DESKTOP, PHONE] {
        with_page(screen, &link, async |page| {
            page.speed("1/250×").await;
            page.expect("behind", "data-behind", "false").await;
            page.expect("behind", "aria-hidden", "true").await;
            page.speed("60×").await;
            page.expect("behind", "data-behind", "true").await;
            let shown = "const box = document.querySelector('[data-testid=behind]');
                return getComputedStyle(box).visibility === 'visible' && box.getBoundingClientRect().width > 20;";
            assert_eq!(page.measure(shown, Vec::new()).await, json!(true), "it can't be read");
            page.check_accessibility().await;
            page.check_nothing_is_cut_off().await;
            let passed_us = page.client.execute_async(FRAMES_OF_A_SLOW_MACHINE, Vec::new()).await;
            let passed_us = passed_us.expect("frames go on").as_f64().expect("microseconds");
            assert!(passed_us > 0.0, "time stands still");
            assert!(passed_us <= FRAME_FULL_US, "a frame ran {passed_us} µs, which leaves it no time to draw");
            page.speed("1/250×").await;
            page.expect("behind", "data-behind", "false").await;
        });
    }
}

#[test]
fn a_full_run_stops_and_offers_to_rewind_or_restart() {
    let link = format!("#{}", full_run().to_link());
    with_page(DESKTOP, &link, async |page| {
        // With two million events, the page may need minutes to become idle on a busy machine.
        page.set_script_timeout(crate::wait::timeout() * 5).await;
        page.find("ledger-row-notes.txt").await;
        page.speed("1×").await;
        let notice = page.text("full").await;
        assert!(
            notice.contains("The run has reached its size limit.") && notice.contains("2000000 events"),
            "{notice}"
        );
        page.expect("play", "data-playing", "false").await;
        page.check_accessibility().await;
        page.check_nothing_is_cut_off().await;
        let full_at = page.clock().await;

        // Go back to a time at which actions are possible, then play until the limit is reached again.
        page.click("full-back").await;
        let is_gone = async || page.until("!document.querySelector('[data-testid=full]')", "the notice stays").await;
        is_gone().await;
        let back = page.clock().await;
        assert_eq!(full_at - back, 1_000_000, "from {full_at} to {back}");
        page.click("play").await;
        page.find("full").await;
        assert!(page.clock().await > back, "it went on before");

        // At this speed no machine gets far before the clock is read.
        page.speed("1/1000×").await;
        page.click("full-again").await;
        is_gone().await;
        assert!(page.clock().await < full_at / 2, "it has begun again");
        page.set_script_timeout(crate::wait::timeout()).await;
        page.expect("play", "data-playing", "true").await;
    });
}
