//! The lab's default scenario: a busy cluster in which each update waits for the acks of the previous one.

use std::time::Duration;

use serde_json::json;

use crate::browser::{DESKTOP, PHONE, with_default_lab};

#[test]
fn all_four_steps_of_an_update_are_seen_within_a_minute_without_writing_anything() {
    for screen in [DESKTOP, PHONE] {
        with_default_lab(screen, async |page| {
            page.find("ripple").await;
            // A step may end between two polls, so record every frame. A phone shows only the current step.
            let watch = "window.seen = '';
                const look = () => {
                    const step = document.querySelector('[data-testid=ripple] [aria-current]');
                    if (step?.checkVisibility() && !seen.includes(step.innerText)) { seen += step.innerText; }
                    requestAnimationFrame(look);
                };
                look();";
            page.script(watch, Vec::new()).await;
            for step in [
                "S1, the primary, gets the update",
                "it sends the update to S2 and S3",
                "each replica acks",
                "the next update can start",
            ] {
                page.until(&format!("seen.includes({})", json!(step)), &format!("never seen: {step}")).await;
            }
            page.check_accessibility().await;
        });
    }
}

/// Text that changes many times a second is unreadable. At real speed the steps stay still, and a button slows the run.
#[test]
fn at_real_speed_nothing_flickers() {
    with_default_lab(DESKTOP, async |page| {
        page.speed("1×").await;
        page.find("ripple-slow").await;
        let watch = "window.changes = 0;
            new MutationObserver(list => { changes += list.length; })
                .observe(document.querySelector('.ripple ol'), { subtree: true, childList: true, characterData: true, attributes: true });";
        page.script(watch, Vec::new()).await;
        page.run_for(Duration::from_millis(1_500)).await;
        assert_eq!(page.script("return changes;", Vec::new()).await, json!(0), "the steps change by themselves");
        page.click("ripple-slow").await;
        page.find("ripple").await;
    });
}
