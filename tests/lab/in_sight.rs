//! Important content is visible without scrolling, and outdated messages disappear.

use crate::browser::{DESKTOP, PHONE, Screen, with_page};

/// A small laptop.
const LAPTOP: Screen = Screen { width: 1280, height: 600, dark: false };

#[test]
fn a_phone_shows_the_primary_and_its_copies_at_once() {
    with_page(PHONE, "", async |page| {
        page.find("copy-S1-draft.txt").await;
        let below = "return document.querySelector('[data-testid=server-S1]').getBoundingClientRect().bottom
            - document.querySelector('footer').getBoundingClientRect().top;";
        let below = page.measure(below, Vec::new()).await.as_f64().expect("a distance");
        assert!(below < 0.0, "S1 ends {below} pixels below the edge");
    });
}

#[test]
fn an_error_toast_disappears_after_the_next_action() {
    with_page(DESKTOP, "", async |page| {
        page.click("command-open").await;
        page.find("command-line").await.send_keys("kill S9").await.expect("a command");
        page.click("command-submit").await;
        page.find_css(".toast.error").await;
        page.click("add-server").await;
        page.find("server-S4").await;
        page.find_css("body:not(:has(.toast.error))").await;
    });
}

#[test]
fn the_policy_and_chaos_panels_take_and_restore_the_focus() {
    with_page(DESKTOP, "", async |page| {
        page.find("server-S1").await;
        page.script("document.querySelector('[data-testid=play]').focus();", Vec::new()).await;
        page.keys("c").await;
        page.find_css("[data-testid=chaos-panel]:focus-within").await;
        page.keys("\u{e00c}").await;
        page.find_css("body:not(:has([data-testid=chaos-panel])) [data-testid=play]:focus").await;
        page.script("document.querySelector('[data-testid=server-S2]').focus();", Vec::new()).await;
        page.keys("e").await;
        page.find_css(".drawer:focus-within").await;
        page.keys("\u{e00c}").await;
        page.find_css("body:not(:has(.drawer)) [data-testid=server-S2]:focus").await;
    });
}

/// A list with type-ahead search consumes typed letters. In other lists they remain keyboard shortcuts.
#[test]
fn type_ahead_in_a_list_triggers_no_shortcuts() {
    with_page(DESKTOP, "", async |page| {
        page.find("server-S1").await;
        let focus = "document.querySelector(`[data-testid=${arguments[0]}]`).focus();";
        page.script(focus, vec!["scenario".into()]).await;
        // "t" is not a shortcut, but some of the letters after it are.
        page.keys("three").await;
        page.find_css("body:not(:has(dialog[open], .drawer, [data-testid=chaos-panel]))").await;
        page.script(focus, vec!["speed".into()]).await;
        page.keys("w").await;
        page.find_css("dialog[open]").await;
    });
}

#[test]
fn no_server_moves_because_another_one_lost_its_copies() {
    with_page(LAPTOP, "", async |page| {
        page.find("copy-S1-draft.txt").await;
        let places = "return [...document.querySelectorAll('[data-server]')].map(card => card.dataset.box);";
        let before = page.measure(places, Vec::new()).await;
        page.click("server-S1").await;
        page.click("action-kill").await;
        page.expect("server-S1", "data-status", "killed").await;
        page.expect("ledger-row-draft.txt", "data-verdict", "lost-acknowledged").await;
        assert_eq!(page.measure(places, Vec::new()).await, before);
    });
}
