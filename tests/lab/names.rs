//! A control's accessible name contains its visible label (WCAG 2.5.3). axe-core checks that only on request.

use serde_json::json;

use crate::browser::{DESKTOP, PHONE, Page, with_page};

const FIND_MISMATCHES: &str = "return axe.run(document, { runOnly: ['label-content-name-mismatch'] })
        .then(({ violations }) => violations.flatMap(({ nodes }) => nodes.map(({ html }) => html)));";

async fn check_names(page: &Page) {
    // This also loads axe-core.
    page.check_accessibility().await;
    let found = page.measure(FIND_MISMATCHES, Vec::new()).await;
    assert_eq!(found, json!([]), "names that lack their visible label");
}

#[test]
fn every_name_contains_its_visible_label() {
    for screen in [DESKTOP, PHONE] {
        with_page(screen, "", async |page| {
            page.find("server-S1").await;
            check_names(&page).await;
            page.click("partition-open").await;
            page.click("side-S3").await;
            page.click("partition-cut").await;
            page.find("wall").await;
            page.click("tab-inspect").await;
            check_names(&page).await;
            for slug in ["three-coordinators", "zone-outage-repair", "active-standby"] {
                page.find("scenario").await.select_by_value(slug).await.expect("the scenario is in the list");
                check_names(&page).await;
            }
            page.click("view-spacetime").await;
            page.find("spacetime").await;
            check_names(&page).await;
        });
    }
}
