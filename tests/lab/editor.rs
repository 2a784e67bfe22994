//! The editor for teachers: an exercise is made from a run, opened as a course, solved, and graded on the command line.

use std::process::Command;

use serde_json::json;

use crate::browser::{DESKTOP, PHONE, Page, with_page};

/// Replaces the text of an editor field.
async fn write(page: &Page, id: &str, text: &str) {
    let script = "const field = document.querySelector(`[data-testid='${arguments[0]}']`);
        field.focus(); field.value = arguments[1]; field.dispatchEvent(new InputEvent('input', { bubbles: true }));";
    page.find(id).await;
    page.script(script, vec![json!(id), json!(text)]).await;
}

/// Waits until the engine has finished analysing the draft.
async fn wait_for_analysis(page: &Page) {
    // Input is debounced.
    page.after_timers(500).await;
    page.expect("editor", "data-working", "false").await;
}

/// Clicks a button that saves a file, and returns the file's name and text.
async fn saved(page: &Page, button: &str) -> (String, String) {
    let catch = "window.caught = null;
        const own = window.ownUrl ?? (window.ownUrl = URL.createObjectURL);
        URL.createObjectURL = blob => { blob.text().then(text => { window.caught = text; }); return own.call(URL, blob); };
        const click = window.ownClick ?? (window.ownClick = HTMLAnchorElement.prototype.click);
        HTMLAnchorElement.prototype.click = function () { window.named = this.download; click.call(this); };";
    page.script(catch, Vec::new()).await;
    page.click(button).await;
    let file =
        page.until("window.caught !== null && [window.named, window.caught]", &format!("{button} saves nothing")).await;
    serde_json::from_value(file).expect("a name and a text")
}

/// Opens files as a course, using the file input on the course map.
async fn open_course(page: &Page, files: &[(&str, &str)]) {
    let script = "const data = new DataTransfer();
        for (const [name, text] of arguments[0]) { data.items.add(new File([text], name)); }
        const field = document.querySelector('[data-testid=course-files]');
        field.files = data.files; field.dispatchEvent(new Event('change', { bubbles: true }));";
    page.find("course-files").await;
    page.script(script, vec![json!(files)]).await;
}

/// Kills S1 in the playground, as the learner of the exercise will.
async fn kill_the_first_server(page: &Page) {
    page.speed("1×").await;
    page.script("document.querySelector('[data-testid=server-S1]').focus()", Vec::new()).await;
    page.keys("k").await;
    page.expect("server-S1", "data-status", "killed").await;
}

#[test]
fn a_teacher_makes_an_exercise_from_a_run_and_a_learner_solves_it() {
    with_page(DESKTOP, "", async |page| {
        kill_the_first_server(&page).await;
        page.click("site-learn").await;
        page.click("open-course").await;
        page.click("write-exercise").await;
        assert!(page.text("at-hand").await.contains("kill S1"));
        wait_for_analysis(&page).await;
        page.check_accessibility().await;
        page.check_nothing_is_cut_off().await;
        let lost = page.find_css(".offered .fact").await.text().await.expect("a fact has text");
        assert!(lost.contains("lost"), "{lost}");
        page.click("fact-0").await;
        // The check marks each field that is still empty.
        page.click("check").await;
        page.expect("findings", "data-standing", "open").await;
        assert_eq!(page.text("edit-title-fault").await, "Not written yet.");
        write(&page, "edit-title", "Take the draft with it").await;
        write(&page, "edit-summary", "One server has the only copy.").await;
        write(&page, "edit-goal", "You will be able to find the only copy.").await;
        write(&page, "edit-text", "Lose a file with **one fault**.").await;
        write(&page, "edit-name", "take-the-draft").await;
        wait_for_analysis(&page).await;
        page.click("near-run").await;
        for number in 1..=2 {
            page.click("near-0").await;
            write(&page, &format!("edit-wrong-{number}--belief"), "Every server has every file.").await;
        }
        wait_for_analysis(&page).await;
        page.click("check").await;
        page.expect("findings", "data-standing", "well").await;
        // A reload loses nothing.
        page.client.refresh().await.expect("the page loads again");
        let title = page.find("edit-title").await.prop("value").await.expect("a property");
        assert_eq!(title.as_deref(), Some("Take the draft with it"));
        let (name, exercise) = saved(&page, "save-exercise").await;
        assert_eq!(name, "take-the-draft.toml");
        page.click("preview").await;
        page.expect("exercise", "data-step", "work").await;
        page.check_accessibility().await;
        page.click("course-map").await;
        page.find("editor").await;

        page.script("location.hash = '#/course'", Vec::new()).await;
        open_course(&page, &[(&name, &exercise)]).await;
        page.expect_text("origin", "take-the-draft.toml").await;
        page.check_accessibility().await;
        page.click("challenge-take-the-draft").await;
        page.expect("exercise", "data-step", "work").await;
        page.click("hand-in").await;
        page.expect("grade", "data-passed", "false").await;
        page.click("aside-end").await;
        crate::challenge::press_on_stage(&page, "button-S1").await;
        page.click("hand-in").await;
        page.expect("grade", "data-passed", "true").await;
        let (_, submission) = saved(&page, "submission").await;
        grade(&name, &exercise, &submission);
    });
}

/// Grades a submission as a teacher does, from files.
fn grade(name: &str, exercise: &str, submission: &str) {
    let folder = std::env::temp_dir().join(format!("replicarium-graded-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("a folder for the files");
    let own = folder.join(name);
    let handed_in = folder.join("handed-in");
    std::fs::write(&own, exercise).expect("the exercise can be written");
    std::fs::write(&handed_in, submission).expect("the submission can be written");
    let program = &crate::pool::environment("REPLICARIUM_PROGRAM");
    let run = |arguments: &[&std::ffi::OsStr]| {
        let ended = Command::new(program).args(arguments).output().expect("it runs");
        let stdout = String::from_utf8_lossy(&ended.stdout).into_owned();
        assert!(ended.status.success(), "{stdout}{}", String::from_utf8_lossy(&ended.stderr));
        stdout
    };
    assert!(run(&["lint".as_ref(), own.as_os_str()]).contains("no problems"));
    assert!(run(&["grade".as_ref(), own.as_os_str(), handed_in.as_os_str()]).contains("passed"));
}

#[test]
fn an_exercise_is_written_on_a_phone_by_keyboard() {
    with_page(PHONE, "#/editor", async |page| {
        page.find("editor").await;
        page.check_nothing_is_cut_off().await;
        page.check_accessibility().await;
        page.script("document.querySelector('[data-testid=kind-diagnose]').focus()", Vec::new()).await;
        page.keys(" ").await;
        page.find("edit-question-1--ask").await;
        page.click("take-run").await;
        wait_for_analysis(&page).await;
        page.check_accessibility().await;
        let standing = "edit-question-1--answer-1-standing";
        assert_eq!(page.text(standing).await, "not checked yet");
        let choose = "const list = document.querySelector(`[data-testid='edit-question-1--answer-1--expect']`);
            const option = [...list.options].find(one => one.parentElement.label === 'Always true');
            list.value = option.value; list.dispatchEvent(new Event('change', { bubbles: true }));";
        page.script(choose, Vec::new()).await;
        wait_for_analysis(&page).await;
        assert_eq!(page.text(standing).await, "✓ correct in this run");
        page.check_nothing_is_cut_off().await;
    });
}

#[test]
fn an_invalid_external_course_is_reported_and_changes_nothing() {
    let good = include_str!("../../exercises/lose-an-ok.toml");
    with_page(DESKTOP, "#/course", async |page| {
        page.find("lesson-one-copy").await;
        let wrong = good.replace("minutes = 6", "minutes = 600");
        for (files, message) in [
            (vec![("notes.txt", "Hello.")], "expected 1 to 200 exercises"),
            (vec![("a.toml", wrong.as_str())], "a.toml, line 6, minutes"),
            (vec![("a.toml", "hello")], "a.toml, line 1: invalid TOML"),
        ] {
            open_course(&page, &files).await;
            page.expect_text("toast", message).await;
            page.find("lesson-one-copy").await;
            page.find_css(".toast button").await.click().await.expect("it can be dismissed");
        }
        // A custom course survives a reload, and there is a button to return to the built-in one.
        open_course(&page, &[("mine.toml", good)]).await;
        page.find("challenge-mine").await;
        page.client.refresh().await.expect("the page loads again");
        page.find("challenge-mine").await;
        page.click("built-in").await;
        page.find("lesson-one-copy").await;
    });
}

#[test]
fn courses_and_their_exercises_open_by_url() {
    with_page(DESKTOP, "?course=exercises/lose-an-ok.toml", async |page| {
        assert!(page.text("origin").await.contains("exercises/lose-an-ok.toml"));
        page.click("challenge-lose-an-ok").await;
        page.expect("exercise", "data-step", "work").await;
        assert!(page.text("origin").await.contains("lose-an-ok.toml"));
        page.client.refresh().await.expect("the page loads again");
        page.expect("exercise", "data-step", "work").await;
    });
    for (asked, message) in [
        ("exercises/course.toml#/course", "Redundancy"),
        ("javascript:alert(1)#/course", "a course address must start with https://"),
        ("index.html#/course", "invalid TOML"),
    ] {
        with_page(DESKTOP, &format!("?course={asked}"), async |page| {
            let says = format!("document.querySelector('.course')?.textContent.includes({})", json!(message));
            page.until(&says, &format!("{asked} does not say: {message}")).await;
            page.find("built-in").await;
        });
    }
}
