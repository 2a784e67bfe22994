//! Building a cluster of one's own.

use crate::browser::{DESKTOP, PHONE, Page, with_page};

async fn choose(page: &Page, software: &str) {
    page.click_in_bar("new-cluster").await;
    page.find("cluster-software").await.select_by_value(software).await.expect("it is offered");
}

async fn write(page: &Page, name: &str, text: &str) {
    page.click("write-open").await;
    page.fill_file(name, text).await;
    page.click("file-write").await;
}

#[test]
fn a_new_cluster_starts_empty_shows_its_files_and_survives_a_reload() {
    with_page(DESKTOP, "#/lab", async |page| {
        page.find_css(".page:has([data-testid=stage]):not(:has(.toast))").await;
        choose(&page, "raft").await;
        page.fill("cluster-servers", "5").await;
        page.fill("cluster-zones", "6").await;
        page.expect_text("cluster-preview", "Choose 1 to 5 zones").await;
        page.fill("cluster-zones", "2").await;
        page.expect_text("cluster-preview", "Zone B S4, S5").await;
        page.check_accessibility().await;
        page.click("cluster-create").await;
        page.expect_text("design-summary", "Raft on 5 servers in 2 zones").await;
        let shown = page.find_css("main").await.text().await.expect("it has a text");
        assert!(!shown.contains("primary") && !shown.contains(".txt"), "{shown}");

        page.speed("1×").await;
        write(&page, "mine.txt", "<b>Hello</b>").await;
        page.expect_text("tally-mine.txt", "5 copies").await;
        page.expect_text("copy-S5-mine.txt", "<b>Hello</b>").await;
        page.click("button-S1").await;
        page.click("menu-S2").await;
        let crash = page.find("action-crash").await;
        page.find_css(".board-server[data-role=leader]").await;
        crash.click().await.expect("an election changes the menu, but keeps its buttons");
        page.expect_text("caption", "S1 is gone, and so is its disk. S2 has crashed.").await;
        page.find_css(".board-server[data-role=leader]").await;
        page.check_accessibility().await;

        page.client.refresh().await.expect("it reloads");
        page.expect_text("copy-S2-mine.txt", "offline").await;
        page.click("play").await;
        page.click("file-mine.txt").await;
        page.click("file-delete").await;
        page.find_css("body:not(:has(dialog)) .board-rows:empty").await;
    });
}

#[test]
fn a_real_database_has_its_own_names_on_a_phone() {
    with_page(PHONE, "#/labs", async |page| {
        page.expect_text("toast", "There is no page at #/labs.").await;
        choose(&page, "postgresql").await;
        page.click("cluster-create").await;
        page.expect("button-S1", "aria-label", "Kill pg1").await;
        write(&page, "order", "Paid").await;
        page.expect_text("copy-S3-order", "Paid").await;
        page.click("button-S1").await;
        page.expect_text("caption", "pg1 is gone").await;
        page.check_nothing_is_cut_off().await;
    });
}
