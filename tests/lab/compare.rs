//! Comparing two runs side by side.

use serde_json::json;

use crate::browser::{DESKTOP, PHONE, Page, with_page};

/// How a row of the outcome table rates run B against run A.
async fn judgement(page: &Page, row: &str) -> String {
    let found = page.script(
        "return document.querySelector(`[data-testid='outcome-${arguments[0]}']`)?.dataset.judgement ?? 'missing'",
        vec![json!(row)],
    );
    found.await.as_str().unwrap_or_default().to_owned()
}

/// Compares acks from no replica with acks from all, when S1 is killed after two acknowledged writes.
async fn compare_acks(page: &Page) {
    page.click("compare").await;
    page.find("world-b").await;
    page.click("change-a").await;
    page.click("pick-try-1").await;
    page.find("world-b").await;
    page.click("change-b").await;
    page.click("pick-try-2").await;
    page.find("world-b").await;
}

#[test]
fn comparing_ack_levels_shows_the_outcomes_and_the_divergence() {
    with_page(DESKTOP, "", async |page| {
        page.script(
            "const list = document.querySelector(\"[data-testid='scenario']\");
             list.value = 'ack-none';
             list.dispatchEvent(new Event('change', { bubbles: true }));",
            Vec::new(),
        )
        .await;
        compare_acks(&page).await;
        assert_eq!(page.text("compare-different").await, "acks required");
        assert_eq!(judgement(&page, "lost").await, "better");
        assert_eq!(judgement(&page, "promotions").await, "same");
        let first = page.clock().await;
        assert!(first > 0, "it opens where the two part");
        page.keys("n").await;
        let next = page.clock().await;
        assert!(next > first, "{next} after {first}");
        page.keys("N").await;
        assert_eq!(page.clock().await, first);
        // Dragging the cursor seeks in both runs.
        page.script(
            "const seek = document.querySelector(\"[data-testid='seek']\");
             seek.value = seek.max;
             seek.dispatchEvent(new Event('input', { bubbles: true }));",
            Vec::new(),
        )
        .await;
        page.expect("situation-a", "data-mood", "bad").await;
        let situation = page.text("situation-a").await;
        assert!(situation.contains("v3") && situation.contains("the disk of S1 was lost"), "{situation}");
        page.click("at-now").await;
        assert_eq!(judgement(&page, "lost").await, "better");
        page.check_accessibility().await;
        page.click("compare-swap").await;
        page.find("world-b").await;
        assert_eq!(judgement(&page, "lost").await, "worse");
        // Compared runs are read-only. Escape closes the comparison and restores the focus.
        page.keys("w").await;
        assert!(page.text("toast").await.contains("Runs can't be changed during a comparison"));
        page.keys("\u{e00c}").await;
        page.find("ledger-row-notes.txt").await;
        let focused = page.script("return document.activeElement.dataset.testid ?? ''", Vec::new()).await;
        assert_eq!(focused, json!("compare"));
    });
}

#[test]
fn on_a_phone_the_runs_are_stacked_above_the_table() {
    with_page(PHONE, "", async |page| {
        page.click("compare").await;
        page.find("world-b").await;
        let places = page.measure(
            "return ['world-a', 'world-b', 'outcomes'].map(id => document.querySelector(`[data-testid='${id}']`).getBoundingClientRect().top)",
            Vec::new(),
        );
        let places: Vec<f64> = serde_json::from_value(places.await).expect("three places");
        assert!(places.is_sorted() && places[0] < places[1] && places[1] < places[2], "{places:?}");
        page.check_nothing_is_cut_off().await;
        page.check_accessibility().await;
        page.click("change-b").await;
        page.find("pick-setting").await.send_keys(" or so").await.expect("a line can be typed");
        page.click("pick-setting-go").await;
        let error = page.text("choose-error").await;
        assert!(error.contains("protocol.acks"), "{error}");
        page.check_accessibility().await;
    });
}
