//! The policy editor, the chaos and workload panel, and glossary tooltips.

use crate::browser::{DESKTOP, PHONE, Page, with_page};

/// Clicks the first element that matches.
async fn press(page: &Page, css: &str) {
    let script =
        "const one = document.querySelector(arguments[0]); one.scrollIntoView({block: 'center'}); one.click();";
    page.script(script, vec![css.into()]).await;
}

async fn open(page: &Page) {
    page.find("server-S1").await;
    page.click("policy-open").await;
    page.find("policy").await;
}

#[test]
fn a_change_is_pending_until_one_of_two_buttons_is_pressed() {
    for screen in [DESKTOP, PHONE] {
        with_page(screen, "", async |page| {
            open(&page).await;
            page.expect("set-protocol-fencing", "data-value", "true").await;
            press(&page, "[data-testid=set-protocol-fencing] [role=switch]").await;
            page.expect("set-protocol-fencing", "data-value", "false").await;
            let pending = page.text("policy-pending").await;
            assert!(pending.contains("1 change") && pending.contains("fencing = off"), "{pending}");
            let control = page.text("set-protocol-fencing").await;
            assert!(control.contains("was on"), "{control}");
            page.check_accessibility().await;
            page.click("policy-now").await;
            let idle = page.text("policy").await;
            assert!(idle.contains("Changes take effect only when you apply them"), "{idle}");
            press(&page, "[data-testid=set-protocol-acks] [data-choice='1']").await;
            page.click("policy-again").await;
            page.find("server-S1").await;
            let toast = page.text("toast").await;
            assert!(toast.contains("protocol.acks = 1"), "{toast}");
        });
    }
}

#[test]
fn arrows_change_a_value_and_escape_asks_before_discarding_it() {
    with_page(DESKTOP, "", async |page| {
        page.find("server-S1").await;
        page.keys("e").await;
        page.find("policy").await;
        let script = "document.querySelector('[data-testid=set-protocol-acks] [aria-checked=true]').focus();";
        page.script(script, Vec::new()).await;
        page.keys("\u{e012}").await;
        page.expect("set-protocol-acks", "data-value", "2").await;
        page.keys("\u{e00c}").await;
        page.click("policy-stay").await;
        page.expect("set-protocol-acks", "data-value", "2").await;
        page.click("policy-close").await;
        page.click("policy-drop").await;
        page.find("headline").await;
        page.check_nothing_is_cut_off().await;
    });
}

#[test]
fn every_section_passes_axe() {
    with_page(DESKTOP, "", async |page| {
        open(&page).await;
        page.script("document.querySelectorAll('.drawer details').forEach(one => one.open = true);", Vec::new()).await;
        page.check_accessibility().await;
        assert_eq!(page.console_errors().await, Vec::<String>::new());
    });
}

#[test]
fn chaos_starts_and_shows_a_fault_count() {
    for screen in [DESKTOP, PHONE] {
        with_page(screen, "", async |page| {
            page.find("server-S1").await;
            page.speed("1×").await;
            page.click("chaos-open").await;
            page.find("chaos-panel").await;
            page.check_accessibility().await;
            page.click("chaos-start").await;
            // The panel closes, so that the faults can be seen.
            page.find_css("body:not(:has([data-testid=chaos-panel])) [data-testid=chaos-tally]").await;
            let bar = page.text("chaos-tally").await;
            assert!(bar.contains("Chaos ") && bar.contains("fault"), "{bar}");
            page.click("chaos-stop-bar").await;
            page.find("chaos-again").await;
        });
    }
}

#[test]
fn a_term_shows_a_tooltip_on_focus_and_escape_closes_it() {
    with_page(DESKTOP, "", async |page| {
        page.find("server-S1").await;
        page.script("document.querySelector('.term-word').focus();", Vec::new()).await;
        page.find_css("[role=tooltip]").await;
        page.check_accessibility().await;
        page.keys("\u{e00c}").await;
        let count = page.script("return document.querySelectorAll('[role=tooltip]').length;", Vec::new()).await;
        assert_eq!(count, 0);
    });
}

#[test]
fn the_protocol_is_chosen_with_its_own_settings_and_applied_by_a_rerun() {
    for screen in [DESKTOP, PHONE] {
        with_page(screen, "", async |page| {
            // This scenario sets rules that a chain does not have.
            page.find("scenario").await.select_by_value("ack-one").await.expect("the scenario is in the list");
            page.find_css("[data-testid=undo]:enabled").await;
            for (name, own, other) in [("chain", "in-flight", "acks"), ("primary-replica", "acks", "in-flight")] {
                open(&page).await;
                page.find_css("#set-protocol-name").await.select_by_value(name).await.expect("it is offered");
                page.find(&format!("set-protocol-{own}")).await;
                let gone =
                    format!("!document.querySelector('[data-testid=set-protocol-{other}], [data-testid=policy-now]')");
                page.until(&gone, "the other protocol's settings or Apply now are still offered").await;
                let pending = page.text("policy-pending").await;
                assert!(pending.contains("A running cluster can't switch protocols"), "{pending}");
                page.check_accessibility().await;
                page.click("policy-again").await;
                page.expect("undo", "aria-label", &format!("Undo: protocol = {name}")).await;
            }
            open(&page).await;
            page.expect("set-protocol-name", "data-value", "primary-replica").await;
            page.expect("set-protocol-acks", "data-value", "1").await;
        });
    }
}

#[test]
fn a_protocol_that_needs_more_servers_offers_to_add_them() {
    with_page(DESKTOP, "", async |page| {
        open(&page).await;
        page.find_css("#set-protocol-name").await.select_by_value("erasure").await.expect("it is offered");
        page.find_css("[data-testid=policy]:not(:has([data-testid=set-policy-failover]))").await;
        let pending = page.text("policy-pending").await;
        assert!(pending.contains("This needs 6 servers, and the scenario has 3."), "{pending}");
        assert_eq!(page.text("policy-again").await, "Add 3 servers and rerun");
        page.click("policy-again").await;
        page.find("server-S6").await;
        let story = page.find_css(".story").await.text().await.expect("it has a text");
        assert!(story.contains("Erasure coding on 6 servers") && !story.contains("primary"), "{story}");
        page.click("toast-way").await;
        page.expect_text("tally-notes.txt", "6 shards").await;
    });
}
