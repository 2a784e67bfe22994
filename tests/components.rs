//! Component tests in headless Chrome. Each test mounts a fresh page inside the runner's document.
#![cfg(target_arch = "wasm32")]

use gloo::timers::future::TimeoutFuture;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::{wasm_bindgen_test, wasm_bindgen_test_configure};
use web_sys::{Document, Element, HtmlElement, KeyboardEvent, KeyboardEventInit};

wasm_bindgen_test_configure!(run_in_browser);

/// A custom scenario.
const OWN: &str = r#"version = 1
title = "Two servers of my own"
teaches = "A scenario may come from a file."
story = "Two servers run."
invitation = "Kill S1."
seed = 7

[cluster]
zones = ["A", "B"]
"#;

/// How long anything on the page may take before a test gives up.
const TIMEOUT_MS: f64 = 60_000.0;

/// Repeats a probe until it succeeds. Fails with its last error after the timeout.
async fn eventually<T>(probe: impl Fn() -> Result<T, String>) -> T {
    let began_ms = js_sys::Date::now();
    loop {
        match probe() {
            Ok(value) => return value,
            Err(error) => assert!(js_sys::Date::now() - began_ms < TIMEOUT_MS, "{error}"),
        }
        TimeoutFuture::new(10).await;
    }
}

/// Waits for the browser's next frame.
async fn next_frame() {
    let has_come = std::rc::Rc::new(std::cell::Cell::new(false));
    let flag = has_come.clone();
    let _request = gloo::render::request_animation_frame(move |_| flag.set(true));
    eventually(|| has_come.get().then_some(()).ok_or("no frame is drawn".to_owned())).await;
}

fn document() -> Document {
    web_sys::window().and_then(|window| window.document()).expect("a document")
}

/// Mounts a fresh page next to the runner's own elements.
async fn mount() {
    if let Some(old) = document().get_element_by_id("app") {
        // The previous test's app keeps running after its elements are removed, so pause it.
        let play = old.query_selector("[data-testid='play'][data-playing='true']").expect("a valid selector");
        if let Some(play) = play {
            play.unchecked_into::<HtmlElement>().click();
            find("[data-testid='play'][data-playing='false']").await;
        }
        old.remove();
    }
    let root = document().create_element("div").expect("an element");
    root.set_id("app");
    document().body().expect("a body").append_child(&root).expect("the element is added");
    // Otherwise the page would restore the previous test's run.
    let storage = web_sys::window().and_then(|window| window.session_storage().ok().flatten());
    storage.expect("the tab has a memory").clear().expect("it can be cleared");
    // These tests are about the stage.
    let history = web_sys::window().and_then(|window| window.history().ok()).expect("a history");
    history.replace_state_with_url(&wasm_bindgen::JsValue::NULL, "", Some("?view=stage")).expect("the address changes");
    replicarium_lab::mount();
    find("[data-testid='server-S1']").await;
    // The default scenario has a workload. These tests need an idle cluster.
    open_example("three-copies").await;
    expect("h1", |title| title == "Three copies, and one").await;
    // On a busy machine, Yew lets the browser in between the heading and the panes.
    expect("[data-testid='ledger-row-draft.txt']", |row| row.contains("Its only copy is on S1.")).await;
    // This build is too slow to wait for events at the default speed.
    choose("[data-testid='speed']", "5").await;
}

async fn open_example(slug: &str) {
    click("[data-testid='runs']").await;
    click(&format!("[data-testid='example-{slug}']")).await;
}

/// Selects an option of a list.
async fn choose(css: &str, value: &str) {
    let list: web_sys::HtmlSelectElement = find(css).await.unchecked_into();
    list.set_value(value);
    let settings = web_sys::EventInit::new();
    settings.set_bubbles(true);
    let chosen = web_sys::Event::new_with_event_init_dict("change", &settings).expect("an event");
    list.dispatch_event(&chosen).expect("the event is dispatched");
}

fn find_now(css: &str) -> Result<Element, String> {
    document().query_selector(&format!("#app {css}")).expect("a valid selector").ok_or(format!("nothing matches {css}"))
}

/// Waits for an element.
async fn find(css: &str) -> Element {
    eventually(|| find_now(css)).await
}

async fn click(css: &str) {
    find(css).await.unchecked_into::<HtmlElement>().click();
}

#[wasm_bindgen_test]
async fn the_page_opens_on_a_running_cluster_with_a_file_in_it() {
    mount().await;
    for server in ["S1", "S2", "S3"] {
        find(&format!("[data-testid='server-{server}'][data-status='up']")).await;
        find(&format!("[data-testid='copy-{server}-notes.txt'][data-health='fresh']")).await;
    }
    let label = find("[data-testid='server-S1']").await.text_content().expect("a text");
    assert!(label.contains("primary") && label.contains("notes.txt"), "{label}");
}

#[wasm_bindgen_test]
async fn a_key_on_a_server_kills_it() {
    mount().await;
    let server = find("[data-testid='server-S2']").await;
    server.unchecked_ref::<HtmlElement>().focus().expect("a server takes the focus");
    let settings = KeyboardEventInit::new();
    settings.set_key("k");
    settings.set_bubbles(true);
    let event = KeyboardEvent::new_with_keyboard_event_init_dict("keydown", &settings).expect("an event");
    server.dispatch_event(&event).expect("the event is dispatched");
    find("[data-testid='server-S2'][data-status='killed']").await;
}

#[wasm_bindgen_test]
async fn pausing_stops_the_clock_and_a_step_moves_it() {
    mount().await;
    click("[data-testid='play']").await;
    find("[data-testid='play'][data-playing='false']").await;
    let clock = "[data-testid='clock']";
    let paused = text(clock).await;
    for _ in 0..10 {
        next_frame().await;
    }
    assert_eq!(text(clock).await, paused, "the clock stands still");
    click("[data-testid='step']").await;
    expect(clock, |now| now != paused).await;
}

#[wasm_bindgen_test]
async fn the_ledger_says_what_each_file_risks() {
    mount().await;
    find("[data-testid='ledger-row-notes.txt'][data-verdict='safe']").await;
    let row = find("[data-testid='ledger-row-draft.txt'][data-verdict='at-risk']").await;
    assert!(row.text_content().unwrap_or_default().contains("Its only copy is on S1."));
}

async fn text(css: &str) -> String {
    find(css).await.text_content().unwrap_or_default()
}

/// Waits until an element's text satisfies the predicate.
async fn expect(css: &str, is_expected: impl Fn(&str) -> bool) -> String {
    eventually(|| {
        let text = find_now(css)?.text_content().unwrap_or_default();
        if is_expected(&text) { Ok(text) } else { Err(format!("{css} says {text}")) }
    })
    .await
}

#[wasm_bindgen_test]
async fn a_figure_is_a_dash_with_a_reason_until_it_is_measured() {
    mount().await;
    click("[data-testid='tab-figures']").await;
    let availability = "[data-testid='figure-availability-read']";
    assert_eq!(text(availability).await, "–none has completed yet");
    assert_eq!(text("[data-testid='figure-until-primary-failover-last']").await, "–no failover yet");
    let rows = document().query_selector_all("#app .figures tr").expect("a valid selector").length();
    click("[data-testid='tab-ledger']").await;
    click("[data-testid='read-notes.txt']").await;
    click("[data-testid='tab-figures']").await;
    expect(availability, |text| text == "100.00").await;
    let is_measured = |latency: &str| latency.parse::<f64>().is_ok_and(|milliseconds| milliseconds > 0.0);
    expect("[data-testid='figure-latency-p50-read']", is_measured).await;
    let after = document().query_selector_all("#app .figures tr").expect("a valid selector").length();
    assert_eq!(after, rows, "no row came or went");
}

#[wasm_bindgen_test]
async fn a_term_shows_its_definition() {
    mount().await;
    click("[data-testid='tab-figures']").await;
    let term = find("[data-testid='term-latency-p99']").await;
    assert_eq!(term.get_attribute("aria-expanded").as_deref(), Some("false"));
    assert!(term.get_attribute("title").is_some_and(|title| title.contains("99 in 100")));
    click("[data-testid='term-latency-p99']").await;
    assert!(text("[data-testid='meaning']").await.contains("99 in 100"));
    assert_eq!(term.get_attribute("aria-expanded").as_deref(), Some("true"));
}

#[wasm_bindgen_test]
async fn the_copy_count_is_charted_and_labelled() {
    mount().await;
    click("[data-testid='tab-figures']").await;
    find("[data-testid='copies-notes.txt'][data-last='3']").await;
    let label = find("[data-testid='copies-notes.txt'] svg").await.get_attribute("aria-label").expect("a label");
    assert_eq!(label, "notes.txt: 3 copies at the start, 3 copies at the end");
}

#[wasm_bindgen_test]
async fn one_line_says_that_the_invariants_hold_and_opens_to_their_names() {
    mount().await;
    find("[data-testid='invariants'][data-broken='0']").await;
    let line = text("[data-testid='invariants-summary']").await;
    assert_eq!(line, "✓8 invariants hold, and 1 is not guaranteed by this policy");
    let name = find("[data-testid='invariant-acknowledged-is-kept'][data-state='holds']").await;
    assert!(name.text_content().unwrap_or_default().contains("an acknowledged write stays on at least one disk"));
}

#[wasm_bindgen_test]
async fn a_violation_is_reported_with_a_button_to_seek_to_it() {
    mount().await;
    // Its variation switches off one of Raft's safety rules.
    open_example("raft-figure-8").await;
    expect("h1", |title| title == "On a majority, but not committed").await;
    click("[data-testid='try-1']").await;
    find("[data-testid='violation'][data-invariant='leader-completeness']").await;
    let line = text("[data-testid='invariants-summary']").await;
    assert!(line.starts_with('✕') && line.contains("violated"), "{line}");
    find("[data-testid='invariant-leader-completeness'][data-state='broken']").await;
    let jump = text("[data-testid='violation-jump']").await;
    let message = "An invariant was violated: ";
    expect("[data-testid='toast']", |toast| toast.contains(message)).await;
    expect("[data-testid='tab-ledger']", |tab| tab == "Ledger✕").await;
    click("[data-testid='violation-jump']").await;
    expect("[data-testid='clock']", |clock| jump == format!("Go to {clock}")).await;
    find("[data-testid='play'][data-playing='false']").await;
}

/// Gives a file to the page, through the scenario file input or by dropping it.
fn give_file(name: &str, text: &str, is_dropped: bool) {
    let script = "const data = new DataTransfer();
        data.items.add(new File([text], name));
        if (isDropped) {
            window.dispatchEvent(new DragEvent('drop', { dataTransfer: data }));
        } else {
            const field = document.querySelector('#app [data-testid=scenario-file]');
            field.files = data.files;
            field.dispatchEvent(new Event('change', { bubbles: true }));
        }";
    let function = js_sys::Function::new_with_args("name, text, isDropped", script);
    let given = function.call3(&wasm_bindgen::JsValue::NULL, &name.into(), &text.into(), &is_dropped.into());
    given.expect("the file is handed over");
}

#[wasm_bindgen_test]
async fn a_scenario_file_is_opened_and_can_be_shared() {
    mount().await;
    give_file("mine.toml", OWN, false);
    expect("h1", |title| title == "Two servers of my own").await;
    assert_eq!(text("[data-testid='kicker']").await, "Scenario from mine.toml");
    assert_eq!(text("[data-testid='run-name']").await, "Two servers of my own (mine.toml)");
    let seed: web_sys::HtmlInputElement = find("[data-testid='seed']").await.unchecked_into();
    assert_eq!(seed.value(), "7");
    click("[data-testid='share']").await;
    let link: web_sys::HtmlTextAreaElement = find("[data-testid='share-link']").await.unchecked_into();
    let fragment = link.value().split_once('#').expect("a fragment").1.to_owned();
    let opened = replicarium_session::Session::from_link(&fragment).expect("the link opens");
    assert_eq!((opened.scenario().title(), opened.seed()), ("Two servers of my own", 7));
}

#[wasm_bindgen_test]
async fn an_invalid_scenario_file_is_reported_and_changes_nothing() {
    mount().await;
    give_file("mine.toml", &OWN.replace("zones = [\"A\", \"B\"]", "zones = 3"), false);
    let error = text("[data-testid='scenario-error']").await;
    assert!(error.starts_with("mine.toml, line 9, cluster.zones: "), "{error}");
    assert!(error.contains("expected") && error.ends_with('.'), "{error}");
    assert_eq!(text("h1").await, "Three copies, and one");
    find("[data-testid='server-S3']").await;
}

#[wasm_bindgen_test]
async fn a_dropped_scenario_can_be_opened_or_stored_as_a_file() {
    mount().await;
    give_file("mine.toml", OWN, true);
    assert!(text("[data-testid='scenario-offer']").await.contains("Two servers of my own"));
    click("[data-testid='scenario-store']").await;
    find("[data-testid='ledger-row-mine.toml']").await;
    assert_eq!(text("h1").await, "Three copies, and one");
    give_file("mine.toml", OWN, true);
    click("[data-testid='scenario-open']").await;
    expect("h1", |title| title == "Two servers of my own").await;
}

#[wasm_bindgen_test]
async fn any_other_toml_file_is_simply_stored() {
    mount().await;
    give_file("Cargo.toml", "[package]\nversion = \"0.1.0\"\n", true);
    find("[data-testid='ledger-row-Cargo.toml']").await;
}

#[wasm_bindgen_test]
async fn a_run_compared_with_itself_has_the_same_outcomes() {
    mount().await;
    click("[data-testid='compare']").await;
    find("[data-testid='world-a'] .table").await;
    find("[data-testid='world-b'] .table").await;
    let head = text("[data-testid='outcomes'] thead").await;
    assert!(head.contains("B − A"), "{head}");
    // Compare a run with itself: every outcome must be the same.
    click("[data-testid='change-b']").await;
    click("[data-testid='pick-here']").await;
    find("[data-testid='world-b']").await;
    // The two runs are set up one after the other, and then run to their end in slices.
    expect("[data-testid='compare-different']", |different| different == "nothing").await;
    let rows = eventually(|| {
        let rows = document().query_selector_all("#app [data-judgement]").expect("a valid selector");
        if rows.length() > 3 { Ok(rows) } else { Err("the outcomes are missing".to_owned()) }
    })
    .await;
    for index in 0..rows.length() {
        let row = rows.item(index).expect("a row").unchecked_into::<Element>();
        assert_eq!(row.get_attribute("data-judgement").as_deref(), Some("same"), "{:?}", row.text_content());
    }
    click("[data-testid='compare-close']").await;
    find("[data-testid='ledger-row-notes.txt']").await;
}

/// The card keeps its question, marks the running variation, and can return to the original.
#[wasm_bindgen_test]
async fn the_card_offers_variations_and_keeps_its_question() {
    mount().await;
    let question = text(".story [data-testid='invitation']").await;
    click(".story [data-testid='try-1']").await;
    find(".story [data-testid='try-1'][aria-current='true']").await;
    find(".story [data-testid='outcome-1'][data-outcome='due']").await;
    assert_eq!(text(".story [data-testid='invitation']").await, question);
    assert_eq!(text("[data-testid='kicker']").await, "Scenario variation");
    click(".story [data-testid='original']").await;
    find(".story [data-testid='try-1']:not([aria-current])").await;
    click(".story [data-testid='try-2']").await;
    find(".story [data-testid='try-2'][aria-current='true']").await;
    assert_eq!(text("[data-testid='kicker']").await, "Scenario variation");
}
