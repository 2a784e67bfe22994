//! A link, a saved run or a submission from another engine opens, with a notice.

use crate::browser::{DESKTOP, PHONE, Page, with_page};
use crate::exercise::SUBMISSION;
use crate::scenario_file::choose;

/// The fragment of a link that an earlier release made.
fn released_fragment() -> String {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/fixtures/released/f00cbcb/links/split-brain.txt");
    let link = std::fs::read_to_string(path).expect("the fixture can be read");
    format!("#{}", link.trim().rsplit('#').next().expect("a link"))
}

async fn expect_notice(page: &Page) {
    let notice = page.text("engine-notice").await;
    assert!(notice.contains("may play differently"), "{notice}");
}

async fn expect_no_notice(page: &Page) {
    page.find_css("body:has([data-testid=stage]):not(:has([data-testid=engine-notice]))").await;
}

#[test]
fn a_released_link_opens_with_a_notice_that_can_be_dismissed() {
    for screen in [DESKTOP, PHONE] {
        with_page(screen, &released_fragment(), async |page| {
            page.find("server-S1").await;
            expect_notice(&page).await;
            page.check_accessibility().await;
            page.check_nothing_is_cut_off().await;
            page.click("engine-notice-dismiss").await;
            expect_no_notice(&page).await;
        });
    }
}

#[test]
fn the_notice_is_saved_with_its_run() {
    with_page(DESKTOP, "", async |page| {
        expect_no_notice(&page).await;
        page.script("location.hash = arguments[0];", vec![released_fragment().into()]).await;
        expect_notice(&page).await;
        page.client.refresh().await.expect("the page loads again");
        assert!(page.text("toast").await.contains("restored after the reload"));
        expect_notice(&page).await;
        page.click("undo").await;
        expect_no_notice(&page).await;
    });
}

#[test]
fn a_submission_from_another_engine_is_graded_with_a_notice() {
    with_page(DESKTOP, "", async |page| {
        choose(&page, "ann.toml", SUBMISSION).await;
        page.expect("grade", "data-passed", "true").await;
        page.expect_text("grade", "may play differently").await;
        page.click("open-lab").await;
        expect_notice(&page).await;
        page.click("submitted-end").await;
        expect_no_notice(&page).await;
    });
}
