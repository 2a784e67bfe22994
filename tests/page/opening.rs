//! Opening a run blocks nothing: what takes long says so, goes in slices, and can be ended.

use std::sync::Arc;

use replicarium::session::{Scenario, Session};
use replicarium::sim::{ClientId, Span};
use replicarium::world::Command;

use crate::browser::{DESKTOP, PHONE, Page, with_page};
use crate::wait::eventually;

/// Records what a screen reader is told.
const LISTEN: &str = "window.told = new Set();
    const spoken = document.querySelector('[data-testid=spoken]');
    new MutationObserver(() => told.add(spoken.textContent)).observe(spoken, { subtree: true, childList: true, characterData: true });";

/// The link of a run in which a client writes as much as it may for some time.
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

/// Begins to open a link, and holds the work as soon as the page shows its progress.
async fn begin_to_open(page: &Page, link: &str) {
    page.script(&format!("probe.holdSlices(); location.hash = '{link}';"), Vec::new()).await;
    progress_above(page, -1.0).await;
}

/// Lets the held work advance a slice at a time until the progress bar shows more than this; returns what it shows.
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

/// Lets the page do all work that it still wants to do.
async fn release(page: &Page) {
    page.script("probe.releaseSlices();", Vec::new()).await;
    page.idle().await;
}

async fn is_opening(page: &Page) -> bool {
    page.attribute("opening", "role").await.is_some()
}

async fn is_said(page: &Page, text: &str) {
    let is_told = format!("[...window.told].some(told => told.includes('{text}'))");
    page.until(&is_told, &format!("a screen reader never hears: {text}")).await;
}

#[test]
#[ignore = "needs the built page: run `cargo xtask test`"]
fn a_heavy_link_shows_how_far_it_is_and_can_be_cancelled_with_all_as_it_was() {
    let link = heavy_link(6);
    for screen in [DESKTOP, PHONE] {
        with_page(screen, "", async |page| {
            page.script(LISTEN, Vec::new()).await;
            page.speed("1×").await;
            page.click("server-S1").await;
            page.click("action-kill").await;
            page.expect("server-S1", "data-status", "killed").await;
            begin_to_open(&page, &link).await;
            // The run at hand goes on, and can be used.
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
            is_said(&page, "Opening the linked run").await;
            is_said(&page, "Cancelled").await;
            page.expect("server-S1", "data-status", "killed").await;
            let is_left = page.script(
                "return location.hash === '' && !document.querySelector('[data-testid=branch-1]');",
                Vec::new(),
            );
            assert_eq!(is_left.await, true, "neither the address nor the branches have it");
            page.expect("undo", "aria-label", "Undo: kill S1").await;
        });
    }
}

#[test]
#[ignore = "needs the built page: run `cargo xtask test`"]
fn a_page_that_begins_with_a_heavy_link_has_a_way_out_and_one_that_waits_gets_there() {
    with_page(DESKTOP, "", async |page| {
        let mut address = page.client.current_url().await.expect("the page has an address");
        address.set_fragment(Some(&heavy_link(6)));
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
        page.script(LISTEN, Vec::new()).await;
        begin_to_open(&page, &link).await;
        release(&page).await;
        page.find_css("[data-testid='undo'][aria-label='Undo: again']").await;
        is_said(&page, "Opened the linked run").await;
        assert!(!is_opening(&page).await, "the card is still there");
    });
}

#[test]
#[ignore = "needs the built page: run `cargo xtask test`"]
fn another_opening_takes_the_place_of_the_first_and_escape_ends_one() {
    let link = heavy_link(6);
    with_page(DESKTOP, "", async |page| {
        begin_to_open(&page, &link).await;
        let list = page.find("scenario").await;
        list.select_by_value("split-brain").await.expect("the scenario is in the list");
        release(&page).await;
        let title = &Scenario::by_slug("split-brain").expect("it is built in").title;
        page.expect("undo", "aria-label", &format!("Undo: {title}")).await;
        assert!(!is_opening(&page).await, "the first one was given up");
        begin_to_open(&page, &link).await;
        page.keys("\u{e00c}").await;
        page.find("toast").await;
        assert!(!is_opening(&page).await, "Escape cancels");
    });
}

#[test]
#[ignore = "needs the built page: run `cargo xtask test`"]
fn the_highest_rate_that_a_scenario_may_have_opens_at_once_and_the_clock_begins_at_zero() {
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
