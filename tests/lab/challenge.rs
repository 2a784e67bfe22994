//! Challenges in the simple view: only the allowed controls, a stop at each moment, and the deciding moment.

use replicarium::exercise::Kind;
use serde_json::json;

use crate::browser::{DESKTOP, PHONE, Page, Screen, with_page};
use crate::course::{course, open};
use crate::depth::sample;

const LAPTOP: Screen = Screen { width: 1280, height: 600, dark: true };
const STAGE: &str = "document.querySelector('.lesson-stage')?.shadowRoot";

/// Presses a button on a server's card.
pub async fn press_on_stage(page: &Page, id: &str) {
    let button = format!("{STAGE}?.querySelector('[data-testid={id}]')");
    page.until(&format!("!!{button}"), &format!("the stage has no {id}")).await;
    page.script(&format!("{button}.click();"), vec![]).await;
}

/// Presses the button with this text.
async fn press(page: &Page, within: &str, text: &str) {
    let all = format!("[...document.querySelectorAll('[data-testid={within}] button')]");
    let button = format!("{all}.find(one => one.textContent.trim() === {})", json!(text));
    page.until(&format!("!!{button}"), &format!("there is no {text}")).await;
    page.script(&format!("{button}.click();"), vec![]).await;
}

async fn step_until(page: &Page, words: &str) {
    for _ in 0..12 {
        page.click("step-next").await;
        page.find_css(".lesson-view[data-moving=false]").await;
        if page.text("caption").await.contains(words) {
            return;
        }
    }
    panic!("no moment says {words}");
}

#[test]
fn every_challenge_has_few_controls_and_can_be_submitted_without_scrolling() {
    with_page(LAPTOP, "#/course", async |page| {
        page.find("course").await;
        let mut problems = Vec::new();
        for entry in sample(course().entries.iter().filter(|entry| entry.kind != Kind::Lesson), 8) {
            open(&page, entry).await;
            // A group of choices is one control, and the words of the glossary are part of the text.
            // A table's cells can't be pressed, and are part of the picture.
            let count = format!(
                "const all = [document, {STAGE}].flatMap(root => [...root?.querySelectorAll('a, button:not(.term-word), input, select, summary') ?? []]);
                return new Set(all.filter(one => one.checkVisibility() && !one.closest('.site-header')).map(one => one.closest('.control, fieldset') ?? one)).size;"
            );
            let count = page.measure(&count, vec![]).await;
            page.script("document.querySelector('form.ask :is(input, [data-testid^=moment-])')?.click()", vec![]).await;
            let below = "return document.querySelector('form.ask [type=submit], [data-testid=hand-in]').getBoundingClientRect().bottom - innerHeight;";
            let below = page.measure(below, vec![]).await;
            if count.as_u64().is_none_or(|count| count > 20) || below.as_f64().is_none_or(|pixels| pixels > 0.0) {
                problems.push(format!("{}: {count} controls, and its button ends at {below}", entry.id));
            }
        }
        assert!(problems.is_empty(), "{}", problems.join("\n"));
        assert_eq!(page.console_errors().await, Vec::<String>::new());
    });
}

#[test]
fn a_write_is_lost_on_a_phone_by_stopping_at_its_ack() {
    with_page(PHONE, "#/course/lose-an-ok", async |page| {
        page.click("move-write").await;
        page.click("move-write").await;
        step_until(&page, "confirms notes.txt v3").await;
        press_on_stage(&page, "button-S1").await;
        page.expect_text("allowance", "Faults: 1 of 1").await;
        page.client.refresh().await.expect("the page loads again");
        page.expect_text("given", "Kill S1").await;
        page.check_accessibility().await;
        page.click("hand-in").await;
        page.expect("grade", "data-passed", "true").await;
        page.expect_text("conclusion", "lost").await;
        page.check_nothing_is_cut_off().await;
        page.check_accessibility().await;
    });
}

#[test]
fn a_failed_design_is_shown_its_run_in_steps_and_is_mended() {
    with_page(DESKTOP, "#/course/size-the-quorums", async |page| {
        page.click("hand-in").await;
        page.expect("review", "data-met", "false").await;
        let first = page.text("conclusion").await;
        page.click("show-concurrent").await;
        page.expect_text("aside", "Two concurrent writes").await;
        assert_ne!(page.text("conclusion").await, first);
        page.click("step-back").await;
        page.find_css("main:not(:has([data-testid=conclusion]))").await;
        page.check_accessibility().await;

        for (key, step) in [("write-quorum", "more"), ("write-quorum", "more"), ("read-quorum", "less")] {
            let button = format!("[data-testid=set-protocol-{key}] [data-step={step}]");
            page.find_css(&button).await.click().await.expect("a setting can be changed");
        }
        press(&page, "set-protocol-conflicts", "version vectors").await;
        page.find("outdated").await;
        page.click("test-design").await;
        press_on_stage(&page, "button-S1").await;
        page.expect_text("given", "Kill S1").await;
        page.click("hand-in").await;
        page.expect("grade", "data-passed", "true").await;
        page.expect_text("caption", "meets every criterion").await;
        page.expect("own-design", "data-complete", "true").await;
        page.expect_text("own-design", "misses a goal").await;

        press(&page, "set-protocol-conflicts", "last writer wins").await;
        page.click("hand-in").await;
        page.expect_text("grade", "Solved earlier. This try: 3 of 4").await;
        page.client.refresh().await.expect("the page loads again");
        page.expect_text("grade", "Solved earlier").await;
    });
}

#[test]
fn an_attempt_moves_to_the_lab_and_comes_back_with_its_result() {
    with_page(DESKTOP, "#/course/two-disks-too-many", async |page| {
        press_on_stage(&page, "button-S6").await;
        page.click("move-write").await;
        page.click("open-lab").await;
        page.expect("server-S6", "data-status", "crashed").await;
        page.client.refresh().await.expect("the page loads again");
        page.expect("server-S6", "data-status", "crashed").await;
        page.click("hand-in").await;
        page.expect("grade", "data-passed", "true").await;
        page.expect("review", "data-met", "true").await;
        page.expect_text("conclusion", "lost").await;
        assert_eq!(page.console_errors().await, Vec::<String>::new());
    });
}
