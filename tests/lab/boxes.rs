//! Checks that no text or control overlaps another or is cut off, in every scenario and at every window size.
//!
//! Without `--deep`, it checks four of the sizes, and each arrangement of the stage in a sample of the scenarios.

use std::collections::BTreeSet;
use std::time::Duration;

use replicarium::session::Scenario;
use serde_json::{Value, json};

use crate::browser::{DESKTOP, Page, with_page};
use crate::course::{answer, observe};
use crate::depth::{is_deep, sample};
use crate::scenario_file::choose;

/// Window sizes: phones, tablets, desktops and projectors, some of them at 200% zoom.
const SIZES: [(u32, u32); 12] = [
    (360, 640),
    (390, 844),
    (900, 700),
    (1024, 768),
    (1280, 720),
    (1366, 768),
    (1440, 900),
    (1920, 1080),
    (2560, 1440),
    (720, 450),
    (960, 540),
    (360, 500),
];

/// The sizes that leave the least room for text, with one column and with three, then the lowest and a laptop's.
const TIGHTEST: [(u32, u32); 4] = [(360, 640), (900, 700), (720, 450), (1366, 768)];

/// Counts each kind of element on the stage. These counts determine the layout.
const ARRANGEMENT: &str = "const stage = document.querySelector('[data-testid=stage]');
    return ['.server', '.zone-name', '.client', '.coordinator', '.instance', '.round', '.brackets', '.upright']
        .map(part => stage.querySelectorAll(part).length)
        .concat(Math.max(0, ...[...stage.querySelectorAll('.server')].map(server => server.querySelectorAll('.copy').length)))
        .join();";

/// Pauses the run; returns whether it was playing.
const PAUSE: &str = "const play = document.querySelector('[data-testid=play][data-playing=true]');
    play?.click();
    return play !== null;";

/// A scenario with this many servers, and file names that are long, wide or right-to-left.
fn scenario_with_long_names(servers: usize) -> String {
    let zones: Vec<String> = (0..servers).map(|at| format!("\"{}\"", ["A", "B", "C"][at % 3])).collect();
    let files: String = [
        "a-very-long-name-of-a-file-that-goes-on-for-sixty-letters.md",
        "東京都の長いファイル名前の記録簿と写真.png",
        "קובץ-ארוך-מאוד-בעברית.txt",
    ]
    .map(|name| format!("\n[[files]]\nname = \"{name}\"\ntext = \"x\"\n"))
    .concat();
    format!(
        "version = 1\ntitle = \"{servers} servers\"\nteaches = \"Names.\"\nstory = \"Names.\"\ninvitation = \"Look.\"\nseed = 7\n\n[cluster]\nzones = [{}]\n{files}",
        zones.join(", ")
    )
}

/// Measures the page at every size, and returns each layout problem with the size at which it occurs.
async fn problems(page: &Page, what: &str) -> Vec<String> {
    problems_at(page, what, if is_deep() { &SIZES } else { &TIGHTEST }).await
}

async fn problems_at(page: &Page, what: &str, sizes: &[(u32, u32)]) -> Vec<String> {
    let measure = format!("return {};", include_str!("boxes.js").trim_start_matches(|letter| letter != '('));
    // Painting a running cluster at each size takes longer than measuring it.
    let was_playing = page.script(PAUSE, Vec::new()).await == true;
    let mut found = Vec::new();
    for &(width, height) in sizes {
        page.set_size(width, height).await;
        if let Value::Array(problems) = page.measure(&measure, Vec::new()).await {
            found.extend(problems.into_iter().map(|problem| format!("{what} at {width}×{height}: {problem}")));
        }
    }
    page.resize(DESKTOP.width, DESKTOP.height).await;
    if was_playing {
        page.script("document.querySelector('[data-testid=play]').click();", Vec::new()).await;
    }
    found
}

/// Picks a built-in scenario from the list.
async fn pick(page: &Page, slug: &str) {
    let choose = "const list = document.querySelector('[data-testid=scenario]'); list.value = arguments[0];\
                  list.dispatchEvent(new Event('change', { bubbles: true }));";
    page.script(choose, vec![json!(slug)]).await;
    let title = json!(Scenario::by_slug(slug).expect("it is built in").title);
    page.until(&format!("document.querySelector('main h1').textContent === {title}"), slug).await;
    page.settle().await;
}

/// Presses Escape until no dialog is open.
async fn close_dialog(page: &Page) {
    page.keys("\u{e00c}").await;
    page.find_css("body:not(:has(dialog[open]))").await;
}

#[test]
fn nothing_overlaps_in_any_scenario_at_any_size() {
    with_page(DESKTOP, "", async |page| {
        let list =
            "return [...document.querySelectorAll('[data-testid=scenario] option')].map(option => option.value);";
        let Value::Array(scenarios) = page.script(list, Vec::new()).await else { panic!("a list of scenarios") };
        let mut found = Vec::new();
        let mut arrangements = BTreeSet::new();
        for scenario in sample(scenarios, 20) {
            let slug = scenario.as_str().expect("a slug");
            pick(&page, slug).await;
            let is_new = arrangements.insert(page.script(ARRANGEMENT, Vec::new()).await.to_string());
            if is_new || is_deep() {
                found.extend(problems_at(&page, slug, if is_deep() { &SIZES } else { &TIGHTEST[..2] }).await);
            }
        }
        assert!(found.is_empty(), "{}", found.join("\n"));
    });
}

/// Trying a variation makes the card longer, and the branch list takes height from the stage.
#[test]
fn a_variation_is_visible_and_overlaps_nothing() {
    with_page(DESKTOP, "", async |page| {
        let mut found = Vec::new();
        for scenario in sample(["paused-primary", "semi-sync", "lossy-links", "zone-outage-repair"], 2) {
            pick(&page, scenario).await;
            page.resize(1280, 720).await;
            page.click("try-1").await;
            page.find("tree").await;
            let is_visible = "const outcome = document.querySelector('.story [data-testid=outcome-1]')\
                .getBoundingClientRect();\
                           return outcome.bottom <= document.querySelector('.story > .hint').getBoundingClientRect().top + 1;";
            assert_eq!(page.measure(is_visible, Vec::new()).await, json!(true), "the answer of {scenario}");
            found.extend(problems(&page, &format!("what was tried in {scenario}")).await);
        }
        assert!(found.is_empty(), "{}", found.join("\n"));
    });
}

#[test]
fn nothing_overlaps_in_any_dialog_or_view_at_any_size() {
    with_page(DESKTOP, "", async |page| {
        let mut found = Vec::new();
        page.speed("1×").await;
        page.click("server-S1").await;
        page.find("popover").await;
        found.extend(problems(&page, "the menu of a server").await);
        page.click("action-kill").await;
        page.expect("server-S2", "data-role", "primary").await;
        // The clock and the metrics then have more digits.
        page.speed("5×").await;
        page.run_for(Duration::from_secs(10)).await;
        page.click("play").await;
        for dialog in [
            "new-cluster",
            "write-open",
            "partition-open",
            "command-open",
            "help",
            "share",
            "export",
            "runs",
            "why-draft.txt",
        ] {
            page.click(dialog).await;
            page.find_css("dialog[open]").await;
            found.extend(problems(&page, dialog).await);
            close_dialog(&page).await;
        }
        page.click("view-table").await;
        found.extend(problems(&page, "the table").await);
        page.click("view-stage").await;
        page.click("tab-audit").await;
        page.click("audit").await;
        page.find("audit-report").await;
        for tab in ["tab-audit", "tab-client", "tab-figures", "tab-inspect", "tab-ledger"] {
            page.click(tab).await;
            found.extend(problems(&page, tab).await);
        }
        page.click("policy-open").await;
        page.find("policy").await;
        found.extend(problems(&page, "the policy").await);
        page.click("policy-close").await;
        page.click("chaos-open").await;
        page.find("chaos-start").await;
        found.extend(problems(&page, "chaos").await);
        page.click("chaos-close").await;
        page.click("view-spacetime").await;
        page.find("spacetime").await;
        page.script("document.querySelector('[data-testid=spacetime]').focus();", Vec::new()).await;
        page.keys("\u{e014}").await;
        page.find("spacetime-event").await;
        page.find("glimpse").await;
        found.extend(problems(&page, "space-time").await);
        page.click("view-stage").await;
        // An action in the past creates a branch.
        page.script("document.querySelector('[data-testid=seek]').focus();", Vec::new()).await;
        page.keys("\u{e011}").await;
        page.click("add-server").await;
        page.find("tree").await;
        found.extend(problems(&page, "branches").await);
        page.script("document.querySelector('[data-branch-menu]').click();", Vec::new()).await;
        page.find_css(".branch-menu").await;
        found.extend(problems(&page, "the menu of a branch").await);
        page.keys("\u{e00c}").await;
        page.click("compare").await;
        page.find("compare-summary").await;
        found.extend(problems(&page, "compare").await);
        page.click("change-b").await;
        page.find_css("dialog[open]").await;
        found.extend(problems(&page, "what is compared").await);
        assert!(found.is_empty(), "{}", found.join("\n"));
    });
}

#[test]
fn nothing_overlaps_in_the_course_at_any_size() {
    with_page(DESKTOP, "#/course", async |page| {
        page.find("course").await;
        let mut found = problems(&page, "the map").await;
        page.click("lesson-waiting-for-some").await;
        page.expect("exercise", "data-step", "predict").await;
        found.extend(problems(&page, "predict").await);
        answer(&page, "predict", "waiting-for-some").await;
        found.extend(problems(&page, "observe").await);
        observe(&page).await;
        found.extend(problems(&page, "what happened").await);
        answer(&page, "happened", "waiting-for-some").await;
        found.extend(problems(&page, "why").await);
        page.script("location.hash = '#/course/lose-an-ok/lab'", Vec::new()).await;
        page.find("hand-in").await;
        found.extend(problems(&page, "a challenge").await);
        page.click("hand-in").await;
        page.find("grade").await;
        found.extend(problems(&page, "a grade").await);
        page.script("location.hash = '#/course/which-event-doomed-it/lab'", Vec::new()).await;
        page.find("to-challenge").await;
        found.extend(problems(&page, "a question").await);
        assert!(found.is_empty(), "{}", found.join("\n"));
    });
}

#[test]
fn nothing_overlaps_with_long_wide_and_right_to_left_names_on_1_to_50_servers() {
    with_page(DESKTOP, "", async |page| {
        let mut found = Vec::new();
        for servers in sample([1, 3, 5, 12, 50], 3) {
            choose(&page, "names.toml", &scenario_with_long_names(servers)).await;
            page.find(&format!("server-S{servers}")).await;
            // A rejected scenario would leave the page unchanged, so check that the file was opened.
            page.find_css("[data-testid='scenario'] option[value='file:']:checked").await;
            found.extend(problems(&page, &format!("{servers} servers")).await);
        }
        // A service that shares its servers with files.
        let service = "\n[[services]]\nname = \"clock\"\nmode = \"active-standby\"\nservers = [\"S4\", \"S5\"]\n";
        choose(&page, "mixed.toml", &format!("{}{service}", scenario_with_long_names(5))).await;
        page.find("service").await;
        found.extend(problems(&page, "a service beside files").await);
        assert!(found.is_empty(), "{}", found.join("\n"));
    });
}
