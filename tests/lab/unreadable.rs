//! Stored progress and saved runs that can't be read are kept, and offered for download.

use serde_json::{Value, json};

use crate::browser::{DESKTOP, PHONE, Page, with_page};
use crate::wait::eventually;

/// Progress as a later version might write it.
const NEWER_PROGRESS: &str = "progress = 2\nname = \"Zoë <b>\"\n";
const DAMAGED_RUN: [u8; 6] = [1, 2, 3, 4, 255, 0];

async fn store_progress(page: &Page, text: &str) {
    page.script("localStorage.setItem('replicarium-course', arguments[0]);", vec![json!(text)]).await;
}

async fn stored_progress(page: &Page) -> Value {
    page.script("return localStorage.getItem('replicarium-course');", Vec::new()).await
}

/// Opens a lesson and answers its first question, which stores progress.
async fn make_progress(page: &Page) {
    page.script("location.hash = '#/course/waiting-for-some';", Vec::new()).await;
    page.click("answer-v3").await;
    page.click("lock-read").await;
    page.expect("exercise", "data-step", "observe").await;
}

async fn download_progress(page: &Page) -> String {
    page.click("unreadable-download").await;
    String::from_utf8(page.downloaded("replicarium-progress-unreadable-1").await).expect("a text")
}

/// Runs JavaScript with the stores `runs` and `bytes`; returns the result of the request that it returns.
async fn in_database(page: &Page, body: &str) -> Value {
    let script = format!(
        "const done = arguments[0];
        indexedDB.open('replicarium').onsuccess = ({{ target: {{ result: database }} }}) => {{
            const transaction = database.transaction(['runs', 'bytes'], 'readwrite');
            const request = ((runs, bytes) => {{ {body} }})(transaction.objectStore('runs'), transaction.objectStore('bytes'));
            transaction.oncomplete = () => {{ database.close(); done(request?.result); }};
        }};"
    );
    page.client.execute_async(&script, Vec::new()).await.expect("the database answers")
}

/// Changes the run, waits until the browser has saved it, and returns its name.
async fn save_a_run(page: &Page) -> String {
    page.click("add-server").await;
    page.click_in_bar("runs").await;
    page.find_css(".kept-runs li").await;
    page.keys("\u{e00c}").await;
    in_database(page, "return runs.getAllKeys();").await[0].as_str().expect("a name").to_owned()
}

#[test]
fn unreadable_progress_outlasts_new_progress_until_it_is_deleted() {
    let unknown_step = "progress = 1\n\n[exercise.\"one-copy\"]\nseed = 1\nstep = \"review\"\n";
    for (screen, text) in [(DESKTOP, NEWER_PROGRESS), (PHONE, unknown_step)] {
        with_page(screen, "", async |page| {
            store_progress(&page, text).await;
            page.script("location.hash = '#/course';", Vec::new()).await;
            page.find("course").await;
            assert!(page.text("unreadable-progress").await.contains("can’t be read. A copy has been kept"));
            page.check_accessibility().await;
            page.check_nothing_is_cut_off().await;
            make_progress(&page).await;
            page.client.refresh().await.expect("the page loads again");
            page.expect("exercise", "data-step", "observe").await;
            assert_eq!(page.attribute("unreadable-delete", "data-testid").await, None, "it is not downloaded yet");
            assert_eq!(download_progress(&page).await, text);
            page.click("unreadable-delete").await;
            page.client.refresh().await.expect("the page loads again");
            page.expect("exercise", "data-step", "observe").await;
            assert_eq!(page.attribute("unreadable-progress", "role").await, None);
        });
    }
}

#[test]
fn unreadable_progress_stays_in_place_when_there_is_no_room_for_a_backup() {
    // More than half of what a browser gives an origin.
    let text = "x".repeat(3 << 20);
    with_page(DESKTOP, "", async |page| {
        store_progress(&page, &text).await;
        make_progress(&page).await;
        assert!(page.text("unreadable-progress").await.contains("New progress won’t be saved"));
        assert!(stored_progress(&page).await == text, "it was replaced");
        assert!(download_progress(&page).await == text, "the download differs");
        page.click("unreadable-delete").await;
        assert!(stored_progress(&page).await.as_str().is_some_and(|text| text.contains("waiting-for-some")));
    });
}

#[test]
fn unreadable_progress_from_another_tab_or_an_embedding_page_is_kept() {
    with_page(DESKTOP, "#/course", async |page| {
        page.find("course").await;
        store_progress(&page, NEWER_PROGRESS).await;
        make_progress(&page).await;
        assert_eq!(download_progress(&page).await, NEWER_PROGRESS);
    });
    with_page(DESKTOP, "", async |page| {
        page.script("window.name = arguments[0];", vec![json!(NEWER_PROGRESS)]).await;
        make_progress(&page).await;
        assert!(page.text("unreadable-progress").await.contains("New progress won’t be saved"));
        let stored = "return [window.name, Object.keys(localStorage).filter(key => !key.includes('theme'))];";
        let stored = page.script(stored, Vec::new()).await;
        assert_eq!(stored, json!([NEWER_PROGRESS, []]), "it stays in the frame, and only there");
        assert_eq!(download_progress(&page).await, NEWER_PROGRESS);
    });
}

#[test]
fn an_unreadable_run_of_the_tab_is_reported_after_a_reload_and_kept() {
    with_page(DESKTOP, "", async |page| {
        save_a_run(&page).await;
        // The page saves on unload, so corrupt the data just before the next page loads.
        let damage = format!(
            "sessionStorage['replicarium-runs'] = location.hash.slice(1) + '\\n' + btoa(String.fromCharCode(...{DAMAGED_RUN:?}));"
        );
        page.reload_with(&damage).await.expect("the page loads again");
        let message = page.text("toast").await;
        assert!(
            message.contains("A saved run can't be opened") && message.contains("You can find it under"),
            "{message}"
        );
        page.click("toast-way").await;
        assert_eq!(page.downloaded("replicarium-run-").await, DAMAGED_RUN);
        page.click_in_bar("runs").await;
        page.find("run-download").await;
        page.check_accessibility().await;
        // The copy in the database was intact, and still is.
        page.find_css(".kept-runs li:not(:has([data-testid=run-download])) button").await.click().await.expect("Open");
        page.find("server-S4").await;
    });
}

#[test]
fn unreadable_runs_are_listed_and_never_evicted() {
    with_page(DESKTOP, "", async |page| {
        let own = save_a_run(&page).await;
        let fill = format!(
            "const damaged = new Uint8Array({DAMAGED_RUN:?});
            runs.put(['Oldest', 1, 1, 'oldest'], 'oldest'); bytes.put(damaged, 'oldest');
            runs.put({{ format: 3 }}, 'foreign'); bytes.put(damaged, 'foreign');
            runs.put(['Recent', 1, 1000, 'recent'], 'recent'); bytes.put(damaged, 'recent');
            bytes.get('{own}').onsuccess = ({{ target }}) => {{
                for (let at = 10; at < 40; at++) {{ runs.put(['Good', 1, at, `good-${{at}}`], `good-${{at}}`); bytes.put(target.result, `good-${{at}}`); }}
            }};"
        );
        in_database(&page, &fill).await;
        page.click("add-server").await;
        eventually(async || {
            let oldest = in_database(&page, "return runs.get('oldest');").await;
            (oldest[4] == true).then_some(()).ok_or(format!("the oldest run is not marked: {oldest}"))
        })
        .await;
        let names = in_database(&page, "return bytes.getAllKeys();").await;
        let has = |name: &str| names.as_array().is_some_and(|names| names.contains(&json!(name)));
        assert!(has("oldest") && has("foreign") && has("good-12") && !has("good-11"), "{names}");

        page.click_in_bar("runs").await;
        for (title, name) in [("Oldest", "oldest"), ("Untitled run", "foreign")] {
            page.find_css(&format!("[aria-label='Download {title}']")).await.click().await.expect("a click");
            assert_eq!(page.downloaded(&format!("replicarium-run-{name}")).await, DAMAGED_RUN);
        }
        page.find_css("[aria-label='Open Recent']").await.click().await.expect("a click");
        page.click("toast-way").await;
        assert_eq!(page.downloaded("replicarium-run-recent").await, DAMAGED_RUN);
    });
}
