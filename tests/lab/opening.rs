//! Opening a long run doesn't block the page: it works in slices, shows its progress, and can be cancelled.

use std::sync::{Arc, LazyLock};

use replicarium::session::{Scenario, Session};
use replicarium::sim::{ClientId, Span};
use replicarium::world::Command;

use crate::browser::{DESKTOP, PHONE, Page, with_page};
use crate::depth::sample;
use crate::wait::eventually;

/// Records screen reader announcements.
const RECORD_ANNOUNCEMENTS: &str = "window.told = new Set();
    const spoken = document.querySelector('[data-testid=spoken]');
    new MutationObserver(() => told.add(spoken.textContent)).observe(spoken, { subtree: true, childList: true, characterData: true });";

/// A link that takes many slices to open.
static HEAVY_LINK: LazyLock<String> = LazyLock::new(|| heavy_link(6));

/// The link to a run in which a client writes at the maximum rate for this many seconds.
fn heavy_link(seconds: u64) -> String {
    let mut session = Session::new(Scenario::by_slug("three-copies").expect("it is built in"), 61);
    let command = Command::SetWorkload {
        client: ClientId(1),
        rate_per_second_hundredths: Some(1_000_000),
        read_percent: Some(0),
    };
    session.apply(command).expect("it may");
    session.advance(session.now() + Span::from_millis(seconds * 1_000));
    session.to_link()
}

/// Starts opening a link, and suspends the work once the progress bar appears.
async fn start_opening(page: &Page, link: &str) {
    page.script(&format!("probe.holdSlices(); location.hash = '{link}';"), Vec::new()).await;
    progress_above(page, -1.0).await;
}

/// Advances the suspended work one slice at a time until the progress exceeds `before`. Returns the new progress.
async fn progress_above(page: &Page, before: f64) -> f64 {
    eventually(async || {
        let step =
            "probe.step(); return probe.idle().then(() => document.querySelector('[data-testid=opening-bar]')?.value);";
        let shown = page.script(step, Vec::new()).await.as_f64();
        assert!(shown.is_none_or(|shown| shown >= before), "the bar goes back from {before} to {shown:?}");
        shown.filter(|shown| *shown > before).ok_or(format!("the bar stays at {shown:?}"))
    })
    .await
}

/// Resumes the suspended work and waits until it is done.
async fn release(page: &Page) {
    page.script("probe.releaseSlices();", Vec::new()).await;
    page.wait_while_opening().await;
    page.idle().await;
}

async fn is_opening(page: &Page) -> bool {
    page.attribute("opening", "role").await.is_some()
}

async fn expect_announcement(page: &Page, text: &str) {
    let is_announced = format!("[...window.told].some(told => told.includes('{text}'))");
    page.until(&is_announced, &format!("a screen reader never hears: {text}")).await;
}

#[test]
fn a_heavy_link_shows_progress_and_cancelling_changes_nothing() {
    for screen in sample([PHONE, DESKTOP], 1) {
        with_page(screen, "", async |page| {
            page.script(RECORD_ANNOUNCEMENTS, Vec::new()).await;
            page.speed("1×").await;
            page.click("server-S1").await;
            page.click("action-kill").await;
            page.expect("server-S1", "data-status", "killed").await;
            start_opening(&page, &HEAVY_LINK).await;
            // The current run continues and stays usable.
            page.expect("server-S2", "data-role", "primary").await;
            page.check_accessibility().await;
            page.check_nothing_is_cut_off().await;
            let mut shown = -1.0;
            for _ in 0..4 {
                shown = progress_above(&page, shown).await;
            }
            page.click("opening-cancel").await;
            assert!(!is_opening(&page).await, "the card is still there");
            release(&page).await;
            expect_announcement(&page, "Opening the linked run").await;
            expect_announcement(&page, "Cancelled").await;
            page.expect("server-S1", "data-status", "killed").await;
            let is_clean = page.script(
                "return location.hash === '' && !document.querySelector('[data-testid=branch-1]');",
                Vec::new(),
            );
            assert_eq!(is_clean.await, true, "neither the address nor the branches have it");
            page.expect("undo", "aria-label", "Undo: kill S1").await;
        });
    }
}

#[test]
fn a_heavy_link_can_be_cancelled_at_startup_and_opens_if_left_alone() {
    with_page(DESKTOP, "", async |page| {
        let mut address = page.client.current_url().await.expect("the page has an address");
        address.set_fragment(Some(&HEAVY_LINK));
        page.client.goto("about:blank").await.expect("the page is left");
        page.add_script("probe.holdSlices();").await;
        page.client.goto(address.as_str()).await.expect("the link opens");
        progress_above(&page, -1.0).await;
        page.click("opening-cancel").await;
        release(&page).await;
        page.expect("server-S1", "data-status", "up").await;
        assert!(page.text("toast").await.contains("opening scenario instead"));
    });
    let link = heavy_link(2);
    with_page(DESKTOP, "", async |page| {
        page.script(RECORD_ANNOUNCEMENTS, Vec::new()).await;
        start_opening(&page, &link).await;
        release(&page).await;
        page.find_css("[data-testid='undo'][aria-label='Undo: again']").await;
        expect_announcement(&page, "Opened the linked run").await;
        assert!(!is_opening(&page).await, "the card is still there");
    });
}

#[test]
fn opening_is_cancelled_by_another_scenario_or_by_escape() {
    with_page(DESKTOP, "", async |page| {
        start_opening(&page, &HEAVY_LINK).await;
        let list = page.find("scenario").await;
        list.select_by_value("split-brain").await.expect("the scenario is in the list");
        release(&page).await;
        let title = &Scenario::by_slug("split-brain").expect("it is built in").title;
        page.expect("undo", "aria-label", &format!("Undo: {title}")).await;
        assert!(!is_opening(&page).await, "the first one was given up");
        start_opening(&page, &HEAVY_LINK).await;
        page.keys("\u{e00c}").await;
        page.find("toast").await;
        assert!(!is_opening(&page).await, "Escape cancels");
    });
}

#[test]
fn a_scenario_with_the_maximum_rate_opens_immediately_at_time_zero() {
    let scenario = Scenario::by_slug("three-copies").expect("it is built in");
    let busy =
        scenario.set("clients[1].workload", "{ rate = 10000, read_percent = 0 }").expect("it is a legal setting");
    let link = Session::new(&Arc::new(busy), 61).to_link();
    with_page(DESKTOP, &format!("#{link}"), async |page| {
        page.find("server-S1").await;
        page.click("play").await;
        page.expect("play", "data-playing", "false").await;
        page.click("back").await;
        let clock = page.text("clock").await;
        assert!(clock.starts_with('0') && !clock.contains("60."), "{clock}");
    });
}
