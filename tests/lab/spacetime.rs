//! The space-time diagram, which highlights the causal past of an event.

use serde_json::json;

use crate::browser::{DESKTOP, PHONE, Page, Screen, with_page};
use crate::wait::eventually;

/// Writes a file, steps until it is safe, and opens the diagram. The diagram shows only the recent past, so the clock
/// must not run on by itself.
async fn after_a_write(page: &Page) {
    page.click("play").await;
    page.click("write-open").await;
    page.fill_file("plan.txt", "Keep three copies.").await;
    page.click("file-write").await;
    eventually(async || {
        page.click("step").await;
        let verdict = page.attribute("ledger-row-plan.txt", "data-verdict").await;
        (verdict.as_deref() == Some("safe")).then_some(()).ok_or(format!("plan.txt is {verdict:?}"))
    })
    .await;
    page.click("view-spacetime").await;
    page.find("spacetime").await;
}

/// Selects the last reply to a client, by keyboard.
async fn select_last_reply(page: &Page) {
    let filter = page.find("spacetime-filter").await;
    filter.select_by_value("clients").await.expect("the filter has client operations");
    page.script("document.querySelector('[data-testid=spacetime]').focus();", Vec::new()).await;
    // The diagram opens with an event selected, so clear the selection first.
    page.keys("\u{e00c}").await;
    page.keys("\u{e014}").await;
    let message = page.text("spacetime-event").await;
    assert!(message.contains("The write of plan.txt v1 was acknowledged to C1"), "{message}");
    page.find("spacetime-filter").await.select_by_value("past").await.expect("the filter has the past");
}

#[test]
fn the_causal_past_of_an_ack_is_highlighted_and_summarized() {
    with_page(DESKTOP, "", async |page| {
        after_a_write(&page).await;
        select_last_reply(&page).await;
        let finding = page.text("spacetime-finding").await;
        assert!(
            finding.contains("could have influenced this event")
                && finding.contains("v1 on disk before the ack was sent"),
            "{finding}"
        );
        let chain = page.text("spacetime-chain").await;
        assert!(chain.contains("C1 asks to write plan.txt.") && chain.contains("S1 logged plan.txt v1"), "{chain}");
        // The request, update, ack and reply are highlighted.
        page.find_css("#spacetime-svg .pinned .arrow.cause ~ .arrow.cause ~ .arrow.cause ~ .arrow.cause").await;

        // Step to the cause, seek to it, step back, then clear the selection.
        page.script("document.querySelector('[data-testid=spacetime]').focus();", Vec::new()).await;
        page.keys("\u{e012}").await;
        assert!(!page.text("spacetime-event").await.contains("The write of plan.txt v1 was acknowledged to C1"));
        let before = page.attribute("clock", "data-micros").await;
        page.keys("\u{e007}").await;
        assert_ne!(page.attribute("clock", "data-micros").await, before, "Enter goes to the moment");
        page.keys("\u{e014}").await;
        page.keys("\u{e00c}").await;
        let cards = "return document.querySelectorAll('[data-testid=spacetime-event]').length;";
        assert_eq!(page.script(cards, Vec::new()).await, json!(0), "Escape lets go");
        page.click("view-stage").await;
        page.find("server-S1").await;
    });
}

#[test]
fn the_diagram_is_exported_as_a_standalone_svg() {
    with_page(DESKTOP, "", async |page| {
        after_a_write(&page).await;
        page.script(
            "window.caught = null;
             const original = URL.createObjectURL;
             URL.createObjectURL = blob => { blob.text().then(text => { window.caught = text; }); return original(blob); };",
            Vec::new(),
        )
        .await;
        page.click("spacetime-export").await;
        let caught = page.until("window.caught", "nothing is exported").await;
        let drawing = caught.as_str().expect("a drawing");
        assert!(drawing.starts_with("<svg") && drawing.contains("<style>") && !drawing.contains("var("), "{drawing}");
        let parsed = "return new DOMParser().parseFromString(arguments[0], 'image/svg+xml').querySelectorAll('parsererror').length;";
        assert_eq!(page.script(parsed, vec![caught.clone()]).await, json!(0), "it is well-formed");
    });
}

#[test]
fn axe_finds_nothing_in_the_diagram() {
    for screen in [DESKTOP, Screen { dark: true, ..DESKTOP }, PHONE] {
        with_page(screen, "", async |page| {
            after_a_write(&page).await;
            page.check_accessibility().await;
            select_last_reply(&page).await;
            page.check_accessibility().await;
        });
    }
}

/// Two asynchronously replicated writes, and a kill after the second is acknowledged.
async fn after_a_loss(page: &Page) {
    page.find("scenario").await.select_by_value("ack-none").await.expect("the scenario is in the list");
    page.speed("1×").await;
    page.click("try-1").await;
    page.find_css("[data-testid=outcome-1]:not([data-outcome=due])").await;
    page.click("play").await;
    page.expect("play", "data-playing", "false").await;
}

#[test]
fn the_diagram_opens_at_the_violation_and_explains_its_causes() {
    with_page(DESKTOP, "", async |page| {
        after_a_loss(&page).await;
        page.click("view-spacetime").await;
        let finding = page.text("spacetime-finding").await;
        assert!(
            finding.contains("only C1 and S1 could have influenced this event") && finding.contains("S1 was killed"),
            "{finding}"
        );
        let arrows = "return document.querySelectorAll('#spacetime-svg .base > .arrow').length;";
        let arrows = page.script(arrows, Vec::new()).await.as_u64();
        assert!(arrows.is_some_and(|arrows| (10..=48).contains(&arrows)), "{arrows:?} messages can be told apart");

        // The stage preview says which time it shows: the selected event's, or the current time.
        let card = page.text("spacetime-event").await;
        let at = card.split(" · ").nth(1).expect("the card has a time").to_owned();
        let message = page.text("glimpse").await;
        assert!(message.contains(&format!("The stage at {at}")), "{message} and {card}");
        page.click("spacetime-release").await;
        assert!(page.text("glimpse").await.contains("The stage now"));
    });
}
