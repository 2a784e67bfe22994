//! Branches: the playhead follows the current one, and a reload restores the session.

use std::time::Duration;

use crate::browser::{DESKTOP, with_page};

/// Makes the next update look slow, so that Yew defers all later ones to a timer. No timer fires, as in a page that is unloading.
const SLOW_FRAME: &str = "let now_ms = Date.now();
    Date.now = () => now_ms += 20;
    window.setTimeout = () => 0;
    dispatchEvent(new Event('resize'));";

#[test]
fn an_action_just_before_a_reload_is_kept_on_a_slow_machine() {
    for (fragment, view) in [("", "stage"), ("#/course/lose-an-ok/lab", "exercise")] {
        with_page(DESKTOP, fragment, async |page| {
            page.find(view).await;
            page.click("server-S1").await;
            page.find("action-kill").await;
            // Disable the timer that would save the run.
            let kill = "const set = setTimeout; window.setTimeout = (run, delay) => delay ? 0 : set(run);
                document.querySelector('[data-testid=action-kill]').click();";
            page.script(kill, Vec::new()).await;
            page.expect("server-S1", "data-status", "killed").await;
            page.script(SLOW_FRAME, Vec::new()).await;
            page.client.refresh().await.expect("the page loads again");
            page.find(view).await;
            page.expect("server-S1", "data-status", "killed").await;
        });
    }
}

#[test]
fn a_run_without_actions_resumes_after_a_reload() {
    with_page(DESKTOP, "", async |page| {
        page.speed("1×").await;
        page.run_for(Duration::from_millis(1_500)).await;
        let before = page.clock().await;
        page.script(SLOW_FRAME, Vec::new()).await;
        page.client.refresh().await.expect("the page loads again");
        page.expect("server-S1", "data-role", "primary").await;
        let after = page.clock().await;
        assert!(after >= before, "it began again at {after} µs, after {before} µs");
    });
}

/// Returns the playhead's distance in pixels from the current time on the ruler, and whether it is only on the current
/// branch's row.
const PLAYHEAD: &str = "const box = element => element.getBoundingClientRect();
    const middle = element => (box(element).left + box(element).right) / 2;
    const seconds = text => parseFloat(text) / (text.includes('ms') ? 1000 : 1);
    const [first, second] = [...document.querySelectorAll('.ruler i')].map(tick => [seconds(tick.textContent), middle(tick)]);
    const now = seconds(document.querySelector('[data-testid=clock]').textContent);
    const expected = first[1] + (now - first[0]) * (second[1] - first[1]) / (second[0] - first[0]);
    const cursors = document.querySelectorAll('.tree .cursor'), row = box(document.querySelector('.branch-row.current'));
    const isOnRow = cursors.length === 1 && box(cursors[0]).top >= row.top && box(cursors[0]).bottom <= row.bottom;
    return [Math.abs(middle(cursors[0]) - expected), isOnRow];";

#[test]
fn the_playhead_is_on_the_current_branch_under_its_time_on_the_ruler() {
    with_page(DESKTOP, "", async |page| {
        page.speed("1×").await;
        // Enough branches for the list to scroll.
        for _ in 0..5 {
            page.run_for(Duration::from_millis(300)).await;
            page.click("back").await;
            page.click("add-server").await;
            page.click("play").await;
        }
        page.run_for(Duration::from_millis(150)).await;
        page.click("play").await;
        page.expect("play", "data-playing", "false").await;
        for (width, height) in [(1440, 900), (1024, 768), (1920, 1080)] {
            page.resize(width, height).await;
            let found = page.measure(PLAYHEAD, Vec::new()).await;
            assert!(found[0].as_f64().is_some_and(|off| off < 4.0) && found[1] == true, "{width}×{height}: {found}");
        }
    });
}
