//! The scenario card: its question stays visible, and every variation of every built-in scenario has its stated
//! outcome.

use replicarium::session::Scenario;

use crate::browser::{DESKTOP, PHONE, Page, with_page};
use crate::depth::sample;

async fn choose(page: &Page, slug: &str) {
    let list = page.find("scenario").await;
    list.select_by_value(slug).await.expect("the scenario is in the list");
    let title = serde_json::json!(Scenario::by_slug(slug).expect("it is built in").title);
    page.until(&format!("document.querySelector('.story h1').textContent === {title}"), slug).await;
}

/// Waits for the outcome of a variation.
async fn wait_for_outcome(page: &Page, number: usize) -> String {
    let css = format!("[data-testid='outcome-{number}']:not([data-outcome='due'])");
    let found = page.find_css(&css).await;
    found.attr("data-outcome").await.expect("the page is there").unwrap_or_default()
}

/// The invitation is shown as written, unless the variation has done what it asks for. Then its question follows the state.
fn assert_question_stays(shown: &str, invitation: &str) {
    let states = ["S1 is down. ", "All servers are down. ", "The link between S1 and S3 is cut. "];
    match states.iter().find_map(|state| shown.strip_prefix(state)) {
        Some(question) => assert!(invitation.to_lowercase().ends_with(&question.to_lowercase()), "{shown}"),
        None => assert_eq!(shown, invitation, "the question stays"),
    }
}

#[test]
fn every_button_of_every_scenario_shows_what_it_promises() {
    // Each scenario and each variation is a branch, and one page keeps at most 100.
    let varied = Scenario::all().iter().filter(|scenario| !scenario.tries.is_empty()).cloned();
    // The front page's cluster has a caption in place of the card.
    let varied = varied.filter(|scenario| scenario.slug != "free-play");
    sample(varied, 4).chunks(25).for_each(press_every_button);
}

fn press_every_button(scenarios: &[std::sync::Arc<Scenario>]) {
    with_page(DESKTOP, "", async |page| {
        page.speed("60×").await;
        for scenario in scenarios {
            choose(&page, &scenario.slug).await;
            for (number, one) in (1..).zip(&scenario.tries) {
                page.click(&format!("try-{number}")).await;
                page.expect(&format!("try-{number}"), "aria-current", "true").await;
                assert_question_stays(&page.text("invitation").await, &scenario.invitation);
                let outcome = wait_for_outcome(&page, number).await;
                let message = page.text(&format!("outcome-{number}")).await;
                assert_eq!(outcome, "held", "{}, {}: {message}", scenario.slug, one.title);
                assert!(message.contains(&one.answer), "{message}");
            }
        }
    });
}

#[test]
fn the_question_stays_and_the_original_scenario_can_be_restored() {
    with_page(DESKTOP, "", async |page| {
        page.speed("5×").await;
        for slug in sample(["min-in-sync", "split-brain", "scrub", "lone-coordinator", "active-standby"], 2) {
            choose(&page, slug).await;
            page.run_for(core::time::Duration::from_millis(3_500)).await;
            let question = Scenario::by_slug(slug).expect("it is built in").invitation.clone();
            assert_eq!(page.text("invitation").await, question, "{slug}");
            assert!(!page.text("hint").await.is_empty());
        }
        choose(&page, "split-brain").await;
        page.click("try-1").await;
        page.speed("60×").await;
        assert_eq!(wait_for_outcome(&page, 1).await, "held");
        assert_eq!(page.text("kicker").await, "Scenario variation");
        page.check_nothing_is_cut_off().await;
        page.check_accessibility().await;
        page.click("original").await;
        page.find_css("[data-testid='try-1']:not([aria-current])").await;
        assert_eq!(page.text("kicker").await, "Scenario");
        assert!(page.text("outcome-1").await.contains("S3 rejects S1's messages"), "what was found stays");
    });
}

#[test]
fn the_card_is_on_a_phone_too() {
    with_page(PHONE, "", async |page| {
        page.speed("60×").await;
        let button = page.find_css(".nudge [data-testid='try-1']").await;
        button.click().await.expect("it can be tapped");
        assert_eq!(wait_for_outcome(&page, 1).await, "held");
        page.check_nothing_is_cut_off().await;
        page.check_accessibility().await;
    });
}

#[test]
fn a_remedy_is_run_and_a_failure_of_the_audit_is_shown() {
    with_page(DESKTOP, "", async |page| {
        page.click("tab-audit").await;
        page.click("audit").await;
        page.find("audit-report").await;
        page.speed("1×").await;
        page.find_css("[data-testid='show-me'][aria-label*='Killing S1 loses draft.txt']")
            .await
            .click()
            .await
            .expect("a click");
        page.expect("server-S1", "data-status", "killed").await;
        // The failure is shown on a new branch, and the original run is unchanged.
        page.find("tree").await;
        page.click("tab-ledger").await;
        page.expect("ledger-row-draft.txt", "data-verdict", "lost-acknowledged").await;
        page.click("why-draft.txt").await;
        page.click("seek-remedy").await;
        page.click("run-remedy").await;
        page.expect("server-S1", "data-status", "killed").await;
        page.expect("ledger-row-draft.txt", "data-verdict", "safe").await;
    });
}

#[test]
fn a_loss_that_needs_writes_in_flight_is_shown() {
    with_page(DESKTOP, "", async |page| {
        choose(&page, "ack-none").await;
        page.click("tab-audit").await;
        page.click("audit").await;
        page.find("audit-report").await;
        page.speed("1×").await;
        let show_me = page.find_css("[data-testid='show-me'][aria-label*='With writes in flight, killing S1']").await;
        show_me.click().await.expect("a click");
        page.expect("server-S1", "data-status", "killed").await;
        page.click("tab-ledger").await;
        page.expect("ledger-row-notes.txt", "data-verdict", "lost-acknowledged").await;
    });
}
