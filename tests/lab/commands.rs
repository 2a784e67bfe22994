//! The command dialog, which takes any command or setting as a line of text.

use crate::browser::{DESKTOP, PHONE, Page, with_page};

async fn enter_command(page: &Page, line: &str) {
    page.click("command-open").await;
    let field = page.find("command-line").await;
    field.send_keys(line).await.expect("a line can be typed");
    page.click("command-submit").await;
}

#[test]
fn a_line_runs_a_command_or_restarts_with_a_new_setting() {
    for screen in [DESKTOP, PHONE] {
        with_page(screen, "", async |page| {
            page.speed("1×").await;
            enter_command(&page, "read = { file = \"notes.txt\", from = \"S2\" }").await;
            page.click("tab-client").await;
            page.expect("operation", "data-outcome", "ok").await;
            enter_command(&page, "kill = \"S1\"").await;
            page.expect("server-S1", "data-status", "killed").await;
            enter_command(&page, "policy.failover = \"manual\"").await;
            page.expect("server-S1", "data-status", "up").await;
            let toast = page.text("toast").await;
            assert!(toast.contains("policy.failover = \"manual\""), "{toast}");
        });
    }
}

#[test]
fn an_invalid_line_shows_an_error_and_stays_editable() {
    with_page(PHONE, "", async |page| {
        enter_command(&page, "kill = \"server one\"").await;
        let note = page.text("command-note").await;
        assert!(note.starts_with("kill: ") && note.contains("expected a server such as \"S1\""), "{note}");
        page.click("commands").await;
        page.click("settings").await;
        page.check_accessibility().await;
        page.check_nothing_is_cut_off().await;
        page.expect("server-S1", "data-status", "up").await;
    });
}

#[test]
fn the_dialog_opens_by_key_and_an_example_can_be_run() {
    with_page(DESKTOP, "", async |page| {
        page.find("server-S1").await;
        page.keys(":").await;
        page.find("command-line").await;
        page.click("commands").await;
        let script = "[...document.querySelectorAll('.examples button')].find(one => one.textContent.startsWith('kill')).click();";
        page.script(script, Vec::new()).await;
        page.keys("\u{e007}").await;
        page.expect("server-S1", "data-status", "killed").await;
    });
}

#[test]
fn help_lists_the_commands_and_kill_all_is_one_action() {
    with_page(DESKTOP, "", async |page| {
        enter_command(&page, "help").await;
        page.find_css("[data-testid=commands][open] button").await;
        assert!(page.text("commands").await.contains("kill all"));
        page.find("command-line").await.send_keys("kill all\u{e007}").await.expect("a line can be typed");
        for server in ["server-S1", "server-S2", "server-S3"] {
            page.expect(server, "data-status", "killed").await;
        }
        let is_current =
            "document.querySelector('.story [data-testid=invitation]').textContent.startsWith('All servers are down.')";
        page.until(is_current, "the card still asks to kill S1").await;
        page.expect("undo", "aria-label", "Undo: kill all").await;
        page.click("undo").await;
        for server in ["server-S1", "server-S2", "server-S3"] {
            page.expect(server, "data-status", "up").await;
        }
    });
}
