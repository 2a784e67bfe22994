//! Each protocol's picture in the lab.

use crate::browser::{DESKTOP, with_page};

#[test]
fn a_forced_timeout_elects_another_leader() {
    with_page(DESKTOP, "", async |page| {
        page.find("scenario").await.select_by_value("raft-election").await.expect("the scenario is in the list");
        // This pauses at the start, so that the commands come at the same moment on every machine.
        page.click("back").await;
        page.expect("server-S1", "data-role", "leader").await;
        page.check_accessibility().await;
        for step in ["server-S2", "action-drop", "server-S3", "action-timeout"] {
            page.click(step).await;
        }
        page.speed("1×").await;
        page.click("play").await;
        page.until(
            "document.querySelector('[data-testid=log-S3].leading .term')?.textContent === '2'",
            "S3 doesn't lead",
        )
        .await;
    });
}

#[test]
fn quorums_have_brackets_and_erasure_codes_their_shards_and_file() {
    with_page(DESKTOP, "", async |page| {
        page.find("scenario").await.select_by_value("quorum-overlap").await.expect("the scenario is in the list");
        page.speed("1×").await;
        page.find("overlap-S2").await;
        page.check_accessibility().await;
        page.find("scenario").await.select_by_value("erasure-any-two").await.expect("the scenario is in the list");
        page.expect("copy-S2-data 2", "data-health", "gone").await;
        page.expect("copy-S6-parity 2", "data-health", "fresh").await;
        page.expect_text("rebuilt-state", "photo.svg, in shards").await;
        page.find_css("[data-testid=stage]:not(:has(.coordinator, .epoch)) .rebuilt img").await;
        page.check_accessibility().await;
    });
}
