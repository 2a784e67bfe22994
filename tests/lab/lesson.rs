//! Lessons: the student predicts, causes the failure, answers and solves a task.

use replicarium::exercise::Exercise;
use serde_json::json;

use crate::browser::{DESKTOP, PHONE, Page, Screen, with_page};
use crate::course::{answer, course, observe, open};
use crate::depth::sample;
use crate::scenario_file::drop;

const LAPTOP: Screen = Screen { width: 1280, height: 600, dark: true };
const FRAME: Screen = Screen { width: 700, height: 450, dark: false };
const SMALL_PHONE: Screen = Screen { width: 360, height: 640, dark: false };
const STAGE: &str = "document.querySelector('.lesson-stage').shadowRoot";
const ENTER: &str = "\u{e007}";

fn lesson(id: &str) -> Exercise {
    let path = format!("{}/../../exercises/{id}.toml", env!("CARGO_MANIFEST_DIR"));
    Exercise::parse(&format!("{id}.toml"), &std::fs::read_to_string(path).expect("it is built in"))
        .expect("it reads well")
}

/// The text of each matching element that isn't fully visible without scrolling.
async fn clipped_texts(page: &Page, selector: &str) -> serde_json::Value {
    let script = "const panel = document.querySelector('.lesson-panel').getBoundingClientRect();
        const way = document.querySelector('.lesson-way')?.getBoundingClientRect().top ?? Infinity;
        return [...document.querySelectorAll(arguments[0])].filter(part => {
            const box = part.getBoundingClientRect();
            return box.top < panel.top || box.bottom > Math.min(panel.bottom, innerHeight, way) + 1;
        }).map(part => part.textContent);";
    page.measure(script, vec![selector.into()]).await
}

/// Enter does nothing until the choice is rendered, which a slow machine defers.
async fn choose_and_submit(page: &Page) {
    page.keys(" ").await;
    page.find_css("form.ask [type=submit]:enabled").await;
    page.keys(ENTER).await;
}

#[test]
fn every_lesson_shows_its_verdicts_without_scrolling_and_its_task_can_be_solved() {
    with_page(LAPTOP, "#/course", async |page| {
        let motion = json!({ "features": [{ "name": "prefers-reduced-motion", "value": "reduce" }] });
        page.devtools("Emulation.setEmulatedMedia", motion).await.expect("the browser reduces motion");
        page.find("course").await;
        for entry in sample(course().lessons(), 4) {
            open(&page, entry).await;
            answer(&page, "predict", &entry.id).await;
            observe(&page).await;
            answer(&page, "happened", &entry.id).await;
            page.until("document.querySelectorAll('[data-right]').length === 2", "no verdicts").await;
            assert_eq!(clipped_texts(&page, ".judged, .explain").await, json!([]), "{}", entry.id);
            page.click("go-on").await;
            let task = lesson(&entry.id).lesson_plan().expect("it reads well").practice.expect("a task");
            for action in task.solve(1_000).expect("a solution") {
                page.click(&format!("move-{}", action.id)).await;
            }
            page.expect("moves", "data-solved", "true").await;
            assert!(page.text("caption").await.starts_with("Solved."), "{}", entry.id);
        }
        page.click("finish").await;
        for entry in sample(course().lessons(), 4) {
            assert!(page.text(&format!("lesson-{}", entry.id)).await.contains("finished, "), "{}", entry.id);
        }
    });
}

#[test]
fn every_prediction_is_visible_with_the_whole_cluster() {
    with_page(LAPTOP, "#/course", async |page| {
        page.find("course").await;
        let mut hidden = Vec::new();
        for screen in [LAPTOP, FRAME, PHONE, SMALL_PHONE] {
            page.resize(screen.width, screen.height).await;
            // Only a browser can tell whether a lesson's text fits, so the smallest screen always gets all of them.
            let count = if screen.width == SMALL_PHONE.width { course().lessons().count() } else { 3 };
            for entry in sample(course().lessons(), count) {
                open(&page, entry).await;
                let is_whole = format!("(() => {{ const room = {STAGE}.host.getBoundingClientRect(), cards = [...{STAGE}.querySelectorAll('.server, .board-server, .board-cell')];
                    return cards.length && cards.map(card => card.getBoundingClientRect()).every(box => box.width > 40 && box.top >= room.top - 1 && box.bottom <= room.bottom + 1); }})()");
                page.until(&is_whole, &format!("the cluster of {} doesn't fit {screen:?}", entry.id)).await;
                let parts =
                    clipped_texts(&page, ".lesson-panel .prose, .ask legend, .ask .answer, .ask [type=submit]").await;
                if parts != json!([]) {
                    hidden.push(format!("{} at {screen:?}: {parts}", entry.id));
                }
            }
        }
        assert!(hidden.is_empty(), "{}", hidden.join("\n"));
    });
}

#[test]
fn a_lesson_is_taken_by_keyboard_and_only_the_first_try_counts_as_right() {
    with_page(PHONE, "#/course/waiting-for-some", async |page| {
        page.find("answer-v2").await;
        page.script("document.querySelector('[data-testid=answer-v2] input').focus()", vec![]).await;
        choose_and_submit(&page).await;
        // The run may also reach its end by itself.
        let focus =
            "document.querySelector('.lesson-go:focus, [data-step=happened] [data-testid=step-body]:focus')?.tagName";
        while page.until(focus, "the focus is lost").await == "BUTTON" {
            page.keys(ENTER).await;
        }
        page.find_css("[data-testid=step-body]:focus").await;
        page.script("document.querySelector('.answer:not([data-testid=answer-lost-told]) input').focus()", vec![])
            .await;
        choose_and_submit(&page).await;
        page.expect("judged-vanished", "data-right", "false").await;
        page.check_accessibility().await;
        page.client.refresh().await.expect("the page loads again");
        page.expect("judged-vanished", "data-right", "false").await;

        page.click("again").await;
        page.expect("exercise", "data-step", "predict").await;
        answer(&page, "predict", "waiting-for-some").await;
        observe(&page).await;
        page.click("answer-lost-told").await;
        page.click("lock-vanished").await;
        page.expect("judged-vanished", "data-right", "true").await;
        page.click("course-map").await;
        assert!(page.text("lesson-waiting-for-some").await.contains("finished, 0 of 1 correct"));
    });
}

#[test]
fn progress_and_submissions_of_an_earlier_revision_still_open() {
    with_page(DESKTOP, "#/course", async |page| {
        page.find("course").await;
        let progress = include_str!("../fixtures/released/fa610d4f/progress.toml");
        let progress = progress.replace("\"challenge\"\ndone = false", "\"challenge\"\ndone = true");
        page.script("localStorage.setItem('replicarium-course', arguments[0]);", vec![json!(progress)]).await;
        page.client.refresh().await.expect("the page loads again");
        let before = page.text("lesson-one-copy").await;
        assert!(before.contains("finished"), "{before}");
        page.click("lesson-one-copy").await;
        page.find("exercise").await;
        page.click("course-map").await;
        assert_eq!(page.text("lesson-one-copy").await, before);

        let submission = "submission = 1\nexercise = \"one-copy\"\nrevision = 2\nengine = \"0.1.0\"\nseed = 61\n\
                          [answers]\nverdict = \"lost\"\nagain = \"kept\"\n";
        drop(&page, "ann.toml", submission).await;
        page.expect("judged-verdict", "data-right", "true").await;
        page.expect("judged-again", "data-right", "false").await;
        // That revision has no pauses of its own, so the run waits before its fault and is narrated.
        page.click("again").await;
        page.expect("exercise", "data-step", "predict").await;
        answer(&page, "predict", "one-copy").await;
        page.expect_text("go-on", "Kill S1").await;
        page.click("go-on").await;
        page.until(
            "document.querySelector('[data-testid=caption]').textContent.startsWith('S1 is gone')",
            "no caption",
        )
        .await;
    });
}
