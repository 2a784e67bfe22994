//! End-to-end user stories in the lab. `tests/site/lab.test.mjs` has more.

use fantoccini::Locator;

use crate::browser::{DESKTOP, PHONE, Page, Screen, with_page};

async fn kill(page: &Page, server: &str) {
    page.click(&format!("server-{server}")).await;
    page.click("action-kill").await;
    page.expect(&format!("server-{server}"), "data-status", "killed").await;
}

async fn write(page: &Page, name: &str, text: &str) {
    page.click("write-open").await;
    page.fill_file(name, text).await;
    page.click("file-write").await;
}

#[test]
fn a_written_file_reaches_every_server() {
    with_page(DESKTOP, "", async |page| {
        page.speed("1×").await;
        write(&page, "plan.txt", "Keep three copies.").await;
        for server in ["S1", "S2", "S3"] {
            page.expect(&format!("copy-{server}-plan.txt"), "data-health", "fresh").await;
            page.expect_text(&format!("copy-{server}-plan.txt"), "v1").await;
        }
        page.expect("ledger-row-plan.txt", "data-verdict", "safe").await;
    });
}

#[test]
fn everything_can_be_done_by_keyboard() {
    with_page(DESKTOP, "", async |page| {
        page.speed("1×").await;
        page.script("document.querySelector('[data-testid=server-S1]').focus();", Vec::new()).await;
        page.keys("k").await;
        page.expect("server-S1", "data-status", "killed").await;
        page.expect("server-S2", "data-role", "primary").await;
        page.script("document.querySelector('[data-testid=server-S1]').focus();", Vec::new()).await;
        page.keys("r").await;
        page.expect("server-S1", "data-role", "replica").await;
        page.keys("w").await;
        page.fill_file("keys.txt", "typed").await;
        page.find("file-text").await.send_keys("\u{e009}\u{e007}").await.expect("control and enter");
        page.expect("ledger-row-keys.txt", "data-verdict", "safe").await;
    });
}

#[test]
fn a_link_is_cut_and_healed() {
    with_page(DESKTOP, "", async |page| {
        page.speed("1/10×").await;
        for (choice, cut) in [("cut", "true"), ("whole", "false")] {
            page.script("document.querySelector('[data-testid=link-S1-S2]').focus();", Vec::new()).await;
            page.keys("\u{e007}").await;
            page.click(&format!("action-link-{choice}")).await;
            page.expect("link-S1-S2", "data-cut", cut).await;
        }
    });
}

#[test]
fn a_server_can_be_added() {
    with_page(DESKTOP, "", async |page| {
        page.speed("1×").await;
        page.click("add-server").await;
        page.expect("server-S4", "data-role", "replica").await;
        page.expect("copy-S4-notes.txt", "data-health", "fresh").await;
    });
}

#[test]
fn a_damaged_link_is_reported_and_the_default_scenario_opens() {
    with_page(DESKTOP, "#r2.nonsense", async |page| {
        let toast = page.text("toast").await;
        assert!(toast.contains("the link is damaged"), "{toast}");
        page.expect("server-S1", "data-role", "primary").await;
    });
}

#[test]
fn a_panic_shows_a_dialog_with_a_link_to_the_last_state() {
    with_page(DESKTOP, "", async |page| {
        page.speed("1×").await;
        kill(&page, "S1").await;
        page.script("window.dispatchEvent(new Event('replicarium-test-panic'));", Vec::new()).await;
        page.find("crash-dialog").await;
        let link = page.find("crash-link").await.attr("href").await.expect("an attribute").expect("a link");
        assert!(link.contains("#r3."), "{link}");
        let errors = page.console_errors().await;
        assert!(errors.iter().any(|line| line.contains("panic")), "the panic is in the console: {errors:?}");
        page.client.goto(&link).await.expect("the link opens");
        page.client.refresh().await.expect("a fresh page");
        page.expect("server-S1", "data-status", "killed").await;
    });
}

#[test]
fn axe_finds_no_violations() {
    for screen in [DESKTOP, Screen { dark: true, ..DESKTOP }, PHONE, Screen { dark: true, ..PHONE }] {
        with_page(screen, "", async |page| {
            page.find("server-S1").await;
            page.check_accessibility().await;
            page.check_nothing_is_cut_off().await;
            page.click("write-open").await;
            page.find("file-name").await;
            page.check_accessibility().await;
        });
    }
}

#[test]
fn a_phone_shows_the_stage_first_and_can_do_the_same() {
    with_page(PHONE, "", async |page| {
        page.speed("1×").await;
        kill(&page, "S1").await;
        page.expect("server-S2", "data-role", "primary").await;
        page.check_nothing_is_cut_off().await;
        let rows = page.client.find_all(Locator::Css("[data-testid^='ledger-row-']")).await.expect("rows");
        assert_eq!(rows.len(), 2);
    });
}
