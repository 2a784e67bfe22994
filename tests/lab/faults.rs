//! Injecting faults from the page.

use crate::browser::{DESKTOP, PHONE, Page, with_page};
use crate::scenario_file::{OWN, choose as choose_scenario};

async fn inspect(page: &Page, server: &str) {
    page.click("tab-inspect").await;
    let script = "[...document.querySelectorAll('.chip')].find(chip => chip.textContent === arguments[0]).click();";
    page.script(script, vec![server.into()]).await;
    page.find("fault-disk").await;
}

/// Selects an option by firing a change event, as keyboard input does.
async fn choose(page: &Page, list: &str, state: &str) {
    let script = "const list = document.querySelector(`[data-testid='${arguments[0]}']`);\
                  list.value = arguments[1]; list.dispatchEvent(new Event('change', { bubbles: true }));";
    page.script(script, vec![list.into(), state.into()]).await;
    page.expect(list, "data-state", state).await;
}

#[test]
fn a_corrupt_copy_is_marked_and_repaired_on_read() {
    with_page(DESKTOP, "", async |page| {
        page.speed("1×").await;
        inspect(&page, "S1").await;
        let facts = page.text("inspected").await.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(facts.contains("Updates in its log") && facts.contains("Its replicas"), "{facts}");
        page.script("document.querySelector('[data-testid=rot][data-file=\"notes.txt\"]').click();", Vec::new()).await;
        page.expect("copy-S1-notes.txt", "data-health", "corrupt").await;
        page.check_accessibility().await;
        page.click("tab-ledger").await;
        page.click("read-notes.txt").await;
        page.click("tab-client").await;
        page.expect("operation", "data-outcome", "ok").await;
        page.expect("copy-S1-notes.txt", "data-health", "fresh").await;
        // The log is only guaranteed to be complete while paused.
        page.click("play").await;
        page.expect_text("log", "replaced its corrupt copy of notes.txt").await;
    });
}

#[test]
fn a_client_that_is_cut_off_says_so_and_can_be_healed() {
    with_page(DESKTOP, "", async |page| {
        page.click("client-C1").await;
        page.click("action-cut-client").await;
        page.find_css(".link.cut[data-ends=S1-C1]").await;
        assert!(page.text("client-C1").await.contains("cut off"));
        page.expect_text("hint", "Restore the links").await;
        page.click("heal-all").await;
        page.find_css("body:not(:has(.link.cut))").await;
        assert!(!page.text("client-C1").await.contains("cut"));
    });
}

#[test]
fn disks_clocks_links_zones_and_the_coordinator_can_fail_and_recover() {
    for screen in [DESKTOP, PHONE] {
        with_page(screen, "", async |page| {
            page.speed("1×").await;
            inspect(&page, "S2").await;
            for (list, broken, healthy) in [
                ("fault-disk", "slow", "usual"),
                ("fault-disk", "full", "usual"),
                ("fault-clock", "fast", "right"),
                ("fault-link-S1", "lossy", "whole"),
                ("fault-link-S1", "mute", "whole"),
                ("fault-link-S1", "cut", "whole"),
            ] {
                choose(&page, list, broken).await;
                choose(&page, list, healthy).await;
            }
            page.click("coordinator-1").await;
            page.find("server-S1").await;
            page.click("coordinator-1").await;
            page.click("fault-partition").await;
            page.click("fault-heal-all").await;
            page.click("fault-outage").await;
            page.expect("server-S2", "data-status", "crashed").await;
            page.click("fault-return").await;
            page.expect("server-S2", "data-status", "up").await;
            page.check_nothing_is_cut_off().await;
            page.check_accessibility().await;
        });
    }
}

#[test]
fn a_paused_primary_is_replaced_and_fenced_when_it_wakes() {
    with_page(DESKTOP, "", async |page| {
        page.speed("1×").await;
        page.click("server-S1").await;
        page.click("action-pause").await;
        page.expect("server-S1", "data-status", "paused").await;
        page.expect("server-S2", "data-role", "primary").await;
        page.click("server-S1").await;
        page.click("action-resume").await;
        page.expect("server-S1", "data-role", "replica").await;
    });
}

#[test]
fn the_audit_finds_the_single_copy_and_leaves_the_run_alone() {
    with_page(DESKTOP, "", async |page| {
        page.click("tab-audit").await;
        page.click("audit").await;
        let report = page.text("audit-report").await;
        assert!(report.contains("draft.txt"), "the single copy is a single point of failure: {report}");
        assert!(report.contains("notes.txt"), "a pair is the end of the three copies' writes: {report}");
        page.expect("server-S1", "data-status", "up").await;
        page.check_accessibility().await;
        page.check_nothing_is_cut_off().await;
    });
}

/// With manual failover the user is the operator. A primary that restarts with an empty disk waits for the user.
#[test]
fn the_page_says_that_it_waits_for_an_operator() {
    with_page(DESKTOP, "", async |page| {
        let manual = OWN.replace("acks = 1", "acks = 1\nfailover = \"manual\"");
        choose_scenario(&page, "manual.toml", &manual).await;
        page.expect("server-S4", "data-role", "replica").await;
        page.speed("1×").await;
        // Pause first, or the coordinator would suspect the server while it is down.
        page.click("play").await;
        page.expect("play", "data-playing", "false").await;
        page.click("server-S1").await;
        page.click("action-kill").await;
        page.expect("server-S1", "data-status", "killed").await;
        page.click("server-S1").await;
        page.click("action-restart").await;
        page.expect("server-S1", "data-status", "up").await;
        page.click("play").await;
        page.find("next").await;
        page.expect_text("hint", "Failover is manual, and you are the operator").await;
        // The log is only guaranteed to be complete while paused.
        page.click("play").await;
        page.expect_text("log", "S1, the primary, has restarted with an empty disk").await;
        page.check_nothing_is_cut_off().await;
        page.check_accessibility().await;
        page.click("next").await;
        page.click("play").await;
        page.expect("server-S2", "data-role", "primary").await;
    });
}
