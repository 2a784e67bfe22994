//! Changing a file's copies in the lab.

use crate::browser::{PHONE, with_default_lab};

#[test]
fn a_second_copy_saves_a_file_and_the_phone_layout_holds_still() {
    with_default_lab(PHONE, async |page| {
        let places = "return ['.center .stage-box', '.tools-row']
            .map(css => Math.round(document.querySelector(css).getBoundingClientRect().top + scrollY));";
        page.find("ripple").await;
        let before = page.measure(places, Vec::new()).await;
        page.speed("1×").await;
        page.click("more-copies-draft.txt").await;
        page.expect_text("wanted-copies-draft.txt", "keep 2").await;
        page.expect("ledger-row-draft.txt", "data-verdict", "safe").await;
        page.click("overwrite-draft.txt").await;
        let placement = page.find("write-placement").await.prop("value").await.expect("a field");
        assert_eq!(placement.as_deref(), Some("On S1 and S2"));
        page.keys("\u{e00c}").await;
        page.click("server-S1").await;
        page.click("action-kill").await;
        page.expect("server-S1", "data-status", "killed").await;
        page.find_css(".server[data-role=primary]").await;
        page.expect("copy-S2-draft.txt", "data-health", "fresh").await;
        assert_eq!(page.measure(places, Vec::new()).await, before);
        page.check_accessibility().await;
    });
}
