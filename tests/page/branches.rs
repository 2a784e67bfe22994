//! Nothing is lost: an action in the past begins a branch, undo takes it back, and a reload goes on where one was.

use crate::browser::{DESKTOP, PHONE, with_page};

#[test]
#[ignore = "needs the built page: run `cargo xtask test`"]
fn the_future_is_kept_undone_and_there_after_a_reload() {
    for screen in [DESKTOP, PHONE] {
        with_page(screen, "", async |page| {
            page.speed("1×").await;
            page.click("server-S1").await;
            page.click("action-kill").await;
            page.expect("server-S2", "data-role", "primary").await;
            page.click("back").await;
            page.click("add-server").await;
            page.expect("server-S4", "data-status", "up").await;
            page.expect("server-S1", "data-status", "up").await;
            page.find("branch-0").await;
            page.find("branch-1").await;
            page.check_accessibility().await;
            // The old future is where it was.
            page.script("document.querySelector(\"[data-testid='branch-0'] .twig-switch\").click();", Vec::new()).await;
            page.expect("server-S1", "data-status", "up").await;
            let servers = page.script("return document.querySelectorAll('[data-server]').length;", Vec::new()).await;
            assert_eq!(servers, 3, "the fourth server is on the other branch only");
            page.click("undo").await;
            page.expect("server-S4", "data-status", "up").await;
            for step in ["server-S2", "action-move", "action-down", "action-done"] {
                page.click(step).await;
            }
            // What was done is kept a moment later.
            page.until("sessionStorage['replicarium-look']?.includes('\\t')", "the arrangement is not kept").await;
            page.client.refresh().await.expect("the page loads again");
            page.expect("server-S4", "data-status", "up").await;
            page.find("branch-0").await;
            // So is how one looked at it: the speed, and what was moved by hand.
            let speed = "return document.querySelector('[data-testid=speed]').selectedOptions[0].textContent;";
            assert_eq!(page.script(speed, Vec::new()).await, "1×");
            page.find("reset-arrangement").await;
        });
    }
}

#[test]
#[ignore = "needs the built page: run `cargo xtask test`"]
fn a_run_that_was_only_watched_goes_on_after_a_reload() {
    const WATCHED_US: f64 = 1_500_000.0;
    with_page(DESKTOP, "", async |page| {
        page.speed("1×").await;
        let clock = "return +document.querySelector('[data-testid=clock]').dataset.micros;";
        let mut before = 0.0;
        while before < WATCHED_US {
            before = page.script(clock, Vec::new()).await.as_f64().expect("a number");
        }
        page.client.refresh().await.expect("the page loads again");
        page.expect("server-S1", "data-role", "primary").await;
        let after = page.script(clock, Vec::new()).await.as_f64().expect("a number");
        assert!(after >= before, "it began again at {after} µs, after {before} µs");
    });
}
