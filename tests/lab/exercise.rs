//! Challenges in the lab: the run starts paused, the task is visible, locked controls are marked, and a
//! submission can be reopened.

use serde_json::{Value, json};

use crate::browser::{DESKTOP, PHONE, Page, Screen, with_page};
use crate::scenario_file::{choose, drop};

const LAPTOP: Screen = Screen { width: 1280, height: 600, dark: false };

/// The submission of a student who killed S1 in time.
pub const SUBMISSION: &str = r#"submission = 1
exercise = "lose-an-ok"
revision = 1
engine = "0.1.0"
seed = 7
name = "Ann Lee"

[[at]]
time = "300 ms"
write = { file = "notes.txt", text = "This follows in time." }

[[at]]
time = "305 ms"
write = { file = "notes.txt", text = "Only S1 had this." }

[[at]]
time = "338 ms"
kill = "S1"
"#;

/// How far an element extends below the top of the footer, in pixels.
async fn below(page: &Page, selector: &str) -> f64 {
    let script = "return document.querySelector(arguments[0]).getBoundingClientRect().bottom
        - document.querySelector('footer').getBoundingClientRect().top;";
    page.measure(script, vec![selector.into()]).await.as_f64().unwrap_or_else(|| panic!("{selector} is not there"))
}

#[test]
fn a_challenge_starts_paused_and_offers_to_rewind_after_a_late_command() {
    with_page(DESKTOP, "#/course/serve-rot/lab", async |page| {
        page.expect("exercise", "data-step", "work").await;
        page.expect("play", "data-playing", "false").await;
        let began = page.clock().await;
        page.speed("60×").await;
        page.click("play").await;
        page.find("toast-way").await;
        page.expect("play", "data-playing", "false").await;
        assert_eq!(page.clock().await - began, 5_000_000, "the run ends where its scenario says");
        page.click("server-S1").await;
        page.click("action-kill").await;
        page.expect_text("toast", "Too late").await;
        page.expect("server-S1", "data-status", "up").await;
        page.click("toast-way").await;
        assert_eq!(page.clock().await, began);
        page.click("server-S1").await;
        page.click("action-kill").await;
        page.expect("server-S1", "data-status", "killed").await;
    });
}

#[test]
fn a_phone_shows_the_task_and_the_primary() {
    with_page(PHONE, "#/course/survive-any-server/lab", async |page| {
        page.expect("exercise", "data-step", "work").await;
        for task in ["[data-testid=exercise] .prose", "[data-testid=server-S1]"] {
            let task = below(&page, task).await;
            assert!(task <= 0.0, "it ends {task} pixels too low");
        }
        page.check_nothing_is_cut_off().await;
        page.check_accessibility().await;
    });
}

#[test]
fn any_file_input_opens_a_submission() {
    with_page(DESKTOP, "", async |page| {
        page.find("ledger-row-draft.txt").await;
        choose(&page, "ann.toml", SUBMISSION).await;
        expect_submission_open(&page).await;
        // Viewing a submission doesn't change the viewer's own progress.
        page.click("course-map").await;
        assert!(!page.text("challenge-lose-an-ok").await.contains("solved"));
        for field in ["course-files", "progress-import"] {
            let script = "const data = new DataTransfer(); const field = document.querySelector(`[data-testid=${arguments[0]}]`);
                data.items.add(new File([arguments[1]], 'ann.toml')); field.files = data.files;
                field.dispatchEvent(new Event('change', { bubbles: true }));";
            page.script(script, vec![field.into(), SUBMISSION.into()]).await;
            expect_submission_open(&page).await;
            page.click("course-map").await;
            page.find("course").await;
        }
        drop(&page, "ann.toml", &SUBMISSION.replace("revision = 1", "revision = 99")).await;
        let message = page.find_css("[role=alert]").await.text().await.expect("it says something");
        assert!(message.contains("revision 99"), "{message}");
    });
}

async fn expect_submission_open(page: &Page) {
    page.expect("grade", "data-passed", "true").await;
    assert!(page.text("submitted").await.contains("Ann Lee"));
    page.expect_text("conclusion", "lost").await;
}

#[test]
fn a_name_is_remembered_and_part_of_the_submission() {
    with_page(DESKTOP, "#/course/lose-an-ok/lab", async |page| {
        page.expect("exercise", "data-step", "work").await;
        page.click("hand-in").await;
        page.click("save-answers").await;
        page.find("submission-name").await.send_keys("Zoë Lee\t").await.expect("a name can be typed");
        let keep = "window.saved = []; const make = URL.createObjectURL;
            URL.createObjectURL = (blob) => { blob.text().then((text) => window.saved.push(text)); return make.call(URL, blob); };
            HTMLAnchorElement.prototype.click = function () { window.saved.push(this.download); };";
        page.script(keep, vec![]).await;
        page.click("submission").await;
        let saved = page.until("window.saved.length === 2 && window.saved.join('\\n')", "nothing is saved").await;
        let saved = saved.as_str().expect("a text");
        assert!(saved.contains("-zoë-lee.toml") && saved.contains("name = \"Zoë Lee\""), "{saved}");
        page.client.refresh().await.expect("the page loads again");
        // The map is shown while the exercise loads, and has such a field too.
        page.expect("exercise", "data-step", "work").await;
        let name = page.find("submission-name").await.prop("value").await.expect("a field");
        assert_eq!(name.as_deref(), Some("Zoë Lee"));
    });
}

#[test]
fn locked_settings_have_no_control_and_allowed_ones_are_linked() {
    with_page(LAPTOP, "#/course/survive-any-server/lab", async |page| {
        page.expect("exercise", "data-step", "work").await;
        let links =
            "return [...document.querySelectorAll('[data-testid=allowance] button')].map(one => one.textContent);";
        let Value::Array(links) = page.script(links, vec![]).await else { panic!("a list") };
        assert!(links.contains(&json!("copies of draft.txt")), "{links:?}");
        page.script("[...document.querySelectorAll('[data-testid=allowance] button')].find(one => one.textContent === 'copies of draft.txt').click()", vec![]).await;
        page.find("policy-locks").await;
        let focused = "return document.activeElement.closest('.control')?.dataset.testid;";
        assert_eq!(page.script(focused, vec![]).await, json!("set-files-2--copies"));
        let control = "return document.querySelectorAll('[data-testid=set-protocol-fencing] [role=switch]').length;";
        assert_eq!(page.script(control, vec![]).await, json!(0), "fencing is locked");
        let covered = "return [...document.querySelectorAll('.control-label')].filter(label => {
            const own = label.getBoundingClientRect(), other = label.nextElementSibling.getBoundingClientRect();
            return own.right > other.left + 1 && own.left < other.right && own.bottom > other.top + 1 && own.top < other.bottom - 1;
        }).map(label => label.textContent);";
        assert_eq!(page.measure(covered, vec![]).await, json!([]));
    });
}

#[test]
fn a_solved_challenge_shows_its_result_and_links_to_the_next() {
    with_page(LAPTOP, "#/course/stop-all-writes/lab", async |page| {
        page.expect("exercise", "data-step", "work").await;
        // Nothing has been written in this run, so there is no update to show.
        let ripples = "return document.querySelectorAll('[data-testid=ripple]').length;";
        assert_eq!(page.script(ripples, vec![]).await, json!(0));
        page.click("command-open").await;
        let line = "disk = { server = \"S1\", slow_factor = 1000 }";
        page.find("command-line").await.send_keys(line).await.expect("a line can be typed");
        page.click("command-submit").await;
        page.click("hand-in").await;
        page.expect("grade", "data-passed", "true").await;
        page.find("teaches").await;
        page.click("onward").await;
        page.find_css("[data-testid=exercise][data-step=work]").await;
    });
}

#[test]
fn a_locked_control_looks_locked_and_says_why() {
    with_page(LAPTOP, "#/course/stop-all-writes/lab", async |page| {
        page.expect("exercise", "data-step", "work").await;
        page.expect("add-server", "aria-disabled", "true").await;
        page.click("server-S1").await;
        page.expect("action-remove", "aria-disabled", "true").await;
        assert_eq!(page.attribute("action-kill", "aria-disabled").await, None);
        assert!(page.text("menu-locks").await.contains("One fault is enough"));
        assert_eq!(page.attribute("action-remove", "aria-describedby").await.as_deref(), Some("menu-locks"));
        page.keys("\u{e00c}").await;
        // A locked option can be selected, also by keyboard. The page then reverts it and explains why.
        page.click("tab-inspect").await;
        page.expect("fault-clock", "aria-disabled", "true").await;
        assert!(page.text("pane-locks").await.contains("One fault is enough"));
        let choose = "const list = document.querySelector('[data-testid=fault-clock]');
            list.value = 'fast'; list.dispatchEvent(new Event('change', { bubbles: true })); return list.value;";
        assert_eq!(page.script(choose, vec![]).await, json!("right"));
        assert!(page.text("toast").await.contains("One fault is enough"));
        page.click("command-open").await;
        page.find("command-line").await.send_keys("remove_server = \"S1\"").await.expect("a line can be typed");
        page.click("command-submit").await;
        let message = page.text("command-note").await;
        assert!(message.contains("locked") && message.contains("One fault is enough"), "{message}");
    });
}
