//! The course map and the challenges, including their state after a reload.

use replicarium::exercise::{Course, Entry};
use serde_json::json;

use crate::browser::{DESKTOP, PHONE, Page, with_page};
use crate::wait::eventually;

/// The built-in course.
pub fn course() -> Course {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../exercises/course.toml");
    let text = std::fs::read_to_string(path).expect("the course can be read");
    Course::read("course.toml", &text).expect("the course is well formed")
}

/// Opens an exercise by its address.
pub async fn open(page: &Page, entry: &Entry) {
    page.script(&format!("location.hash = '#/course/{}'", entry.id), vec![]).await;
    let title = json!(entry.title);
    let is_open = format!("document.querySelector('[data-testid=exercise] h1')?.textContent === {title}");
    page.until(&is_open, &format!("{} does not open", entry.id)).await;
    page.check_nothing_is_cut_off().await;
}

/// Chooses the first answer to each question of a step, and submits it.
pub async fn answer(page: &Page, from: &str, id: &str) {
    let at_step = format!("return document.querySelector('[data-testid=exercise]').dataset.step === '{from}';");
    eventually(async || {
        if page.script(&at_step, vec![]).await == json!(false) {
            return Ok(());
        }
        let choose = "const form = [...document.querySelectorAll('form.ask')].find(one => one.querySelector('[type=submit]'));
            const lock = form?.querySelector('[type=submit]');
            if (lock?.disabled) { form.querySelector('input[type=radio], [data-testid^=moment-]').click(); } else { lock?.click(); }";
        page.script(choose, vec![]).await;
        Err(format!("{id} does not go on after {from}"))
    })
    .await;
}

/// Causes each failure of a lesson and skips to each pause, until the run is over.
pub async fn observe(page: &Page) {
    eventually(async || {
        let press = "const button = document.querySelector('.lesson-go'); button?.click(); return !button;";
        if page.script(press, vec![]).await == json!(true) { Ok(()) } else { Err("the run never ends".to_owned()) }
    })
    .await;
    page.expect("exercise", "data-step", "happened").await;
}

/// A submitted answer is still explained after a reload, and the student can try another variant.
#[test]
fn an_answered_challenge_survives_a_reload() {
    for screen in [DESKTOP, PHONE] {
        with_page(screen, "#/course/how-long-it-waits", async |page| {
            page.click("answer-sum").await;
            page.click("lock-wait").await;
            page.expect("grade", "data-passed", "false").await;
            page.client.refresh().await.expect("the page loads again");
            page.expect("grade", "data-passed", "false").await;
            assert!(page.text("correct-wait").await.starts_with("✓ Correct answer: "));
            page.click("variant").await;
            page.click("answer-first").await;
        });
    }
}

#[test]
fn an_attempt_that_is_submitted_in_the_lab_is_shown_the_run_that_fails_it() {
    with_page(DESKTOP, "#/course/survive-any-server/lab", async |page| {
        page.expect("exercise", "data-step", "work").await;
        page.click("hand-in").await;
        page.expect("grade", "data-passed", "false").await;
        page.click("show-data").await;
        page.find("aside").await;
        page.expect_text("caption", "With S1 destroyed, the cluster loses draft.txt").await;
        let caption = page.text("caption").await;
        assert_eq!(caption.matches("draft.txt").count(), 1, "the loss is reported once: {caption}");
        page.expect_text("grade", "In a rerun with draft.txt on every server").await;
        page.click("open-lab").await;
        // The student's own run is unchanged: no server was killed in it.
        assert!(!page.text("ledger-row-draft.txt").await.contains("lost"));
        assert_eq!(page.console_errors().await, Vec::<String>::new());
    });
}

#[test]
fn an_unknown_exercise_shows_an_error_and_the_map() {
    with_page(DESKTOP, "", async |page| {
        page.script("location.hash = '#/course/no-such-lesson'", vec![]).await;
        page.find("course").await;
        let message = page.find_css("[role=alert]").await.text().await.expect("it says something");
        assert!(message.contains("there is no no-such-lesson.toml in this course"), "{message}");
        // The browser logs the failed request.
        let errors = page.console_errors().await;
        assert!(errors.iter().all(|line| line.contains("no-such-lesson.toml")), "{errors:?}");
    });
}

#[test]
fn a_dropped_folder_opens_as_a_course() {
    with_page(DESKTOP, "#/course", async |page| {
        page.find("course").await;
        // Chrome refuses a path with `..` in it.
        let folder = std::fs::canonicalize(concat!(env!("CARGO_MANIFEST_DIR"), "/../../exercises")).expect("it exists");
        for kind in ["dragEnter", "dragOver", "drop"] {
            let data = json!({ "items": [], "files": [folder], "dragOperationsMask": 1 });
            let event = json!({ "type": kind, "x": 500, "y": 400, "data": data });
            page.devtools("Input.dispatchDragEvent", event).await.expect("the browser drags");
        }
        page.until("document.querySelector('.path')?.textContent.includes('from exercises, on')", "it opens").await;
        assert!(page.text("lesson-one-copy").await.contains("One file, one server"));
        assert_eq!(page.console_errors().await, Vec::<String>::new());
    });
}

#[test]
fn flags_are_hidden_until_the_questions_are_answered() {
    with_page(DESKTOP, "#/course/certain-from-when/lab", async |page| {
        page.expect("exercise", "data-step", "work").await;
        let flags = "return document.querySelectorAll('.flag').length;";
        assert_eq!(page.script(flags, vec![]).await, json!(0));
        page.click("to-challenge").await;
        for question in ["certain", "carried-out"] {
            page.click(&format!("moment-{question}")).await;
            page.click(&format!("lock-{question}")).await;
        }
        page.expect("grade", "data-passed", "false").await;
        page.click("open-lab").await;
        page.speed("5×").await;
        page.click("play").await;
        page.until("document.querySelector('.flag') !== null", "the flags stay hidden").await;
    });
}
