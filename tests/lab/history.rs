//! Operation histories from a run or a file, in the lab and in the course.

use crate::browser::{DESKTOP, Page, with_page};
use crate::scenario_file::drop;

const EDN: &str = "{:process 0, :type :invoke, :f :write, :value \"<b>\"}\n{:process 0, :type :ok, :f :write, :value \"<b>\"}\n\
    {:process 1, :type :invoke, :f :read, :value nil}\n{:process 1, :type :ok, :f :read, :value nil}\n";

async fn count(page: &Page, css: &str) -> u64 {
    let script = "return document.querySelectorAll(arguments[0]).length";
    page.script(script, vec![css.into()]).await.as_u64().expect("a number")
}

#[test]
fn a_stale_read_is_marked_and_its_bar_leads_to_its_moment() {
    with_page(DESKTOP, "", async |page| {
        page.find("scenario").await.select_by_value("stale-reads").await.expect("the scenario is in the list");
        page.find("client-C2").await;
        page.speed("1×").await;
        page.run_for(std::time::Duration::from_secs(3)).await;
        page.click("history-open").await;
        page.expect("history-answer", "data-answer", "no").await;
        assert!(page.text("history-promise").await.contains("doesn't promise"));
        page.check_accessibility().await;
        let end = page.clock().await;
        page.find_css(".history-bar.blamed").await.click().await.expect("a bar can be clicked");
        page.until("!document.querySelector('.history-dialog')", "the dialog stays").await;
        page.settle().await;
        assert!(page.clock().await < end);
    });
}

#[test]
fn a_dropped_history_is_checked_and_a_parse_error_names_its_line() {
    with_page(DESKTOP, "", async |page| {
        page.find("server-S1").await;
        drop(&page, "history.edn", EDN).await;
        page.expect("history-answer", "data-answer", "no").await;
        assert!(page.text("history-verdict").await.contains("<b>"));
        assert_eq!(count(&page, ".history-bar.blamed").await, 2);
        drop(&page, "cut.edn", &EDN[..EDN.len() - 9]).await;
        assert!(page.text("history-error").await.contains("ine 4"));
    });
}

#[test]
fn a_challenge_shows_the_bars_but_no_verdict_before_the_answer() {
    with_page(DESKTOP, "#/course/is-it-linearizable", async |page| {
        page.find_css(".asked-history .history-bar").await;
        assert_eq!(count(&page, ".history-answer, .history-bar.blamed, .history-bar circle").await, 0);
        page.check_accessibility().await;
        for _ in 0..2 {
            page.find_css("form.ask input:enabled").await.click().await.expect("an option can be chosen");
            page.find_css("[data-testid^=lock-]:enabled").await.click().await.expect("the answer can be given");
            page.settle().await;
        }
        page.find("history-answer").await;
    });
}

const STARTS_AT_ZERO: &str = "0 :invoke :read nil\n0 :ok :read 0\n1 :invoke :cas [0 1]\n1 :fail :cas [0 1]\n";

#[test]
fn the_hint_and_the_options_change_the_verdict_on_a_file() {
    with_page(DESKTOP, "", async |page| {
        page.find("server-S1").await;
        drop(&page, "history.txt", STARTS_AT_ZERO).await;
        page.expect("history-answer", "data-answer", "no").await;
        assert!(page.text("history-hint").await.contains("linearizable if the register starts at 0."));
        page.check_accessibility().await;
        page.click("history-use-hint").await;
        page.expect("history-answer", "data-answer", "yes").await;
        page.until("document.activeElement.value === '0'", "the field lacks the value or the focus").await;

        page.click("history-mismatch").await;
        page.expect("history-answer", "data-answer", "no").await;
        page.click("history-mismatch").await;
        page.expect("history-answer", "data-answer", "yes").await;

        page.find("history-initial").await.send_keys("7\u{e007}").await.expect("a value can be typed");
        page.expect("history-answer", "data-answer", "no").await;
        page.find("history-initial").await.send_keys("[").await.expect("a value can be typed");
        page.click("history-again").await;
        assert!(page.text("history-initial-error").await.contains("not one value"));
    });
}

#[test]
fn a_log_too_large_to_store_is_checked_and_an_unsupported_model_is_named() {
    with_page(DESKTOP, "", async |page| {
        page.find("server-S1").await;
        let script = "const data = new DataTransfer();
            data.items.add(new File([`INFO jepsen.core - ${'x'.repeat(1000)}\\n`.repeat(5000), arguments[0]], 'jepsen.log'));
            window.dispatchEvent(new DragEvent('drop', { dataTransfer: data }));";
        page.script(script, vec!["INFO jepsen.util - 0 :invoke :write 1\n".into()]).await;
        page.expect("history-answer", "data-answer", "yes").await;
        drop(&page, "queue.json", r#"[{"process":0,"type":"invoke","f":"enqueue","value":1}]"#).await;
        assert!(page.text("history-error").await.contains("a queue"));
    });
}
