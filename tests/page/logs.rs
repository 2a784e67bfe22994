//! The logs of a Raft group in the lab.

use crate::browser::{DESKTOP, with_page};

#[test]
#[ignore = "needs the built page: run `cargo xtask test`"]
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
