//! Reading and writing files. The fixture is frozen: every later version must read it the same way.
#![cfg(not(target_arch = "wasm32"))]

mod jepsen;

use replicarium_consistency::formats::{
    BYTES_LIMIT, ENTRY_BYTES_LIMIT, Format, OPERATIONS_LIMIT, read, write_json_lines,
};
use replicarium_consistency::json::ConsistencyReport;
use replicarium_consistency::{Answer, Level, Outcome, check};

const FIXTURE: &str = include_str!("../fixtures/version-1.jsonl");

const LOG: &str = "INFO  jepsen.core - Worker 0 starting
INFO  jepsen.util - 0\t:invoke\t:write\t1
INFO  jepsen.util - 0\t:ok\t:write\t1
INFO  jepsen.util - :nemesis\t:info\t:start\tnil
INFO  jepsen.util - 1\t:invoke\t:cas\t[1 2]
INFO  jepsen.util - 1\t:fail\t:cas\t[1 2]
INFO  jepsen.util - 2\t:invoke\t:read\tnil
";

const EDN: &str = "{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1, :latency 0.5} ; a comment
{:process :nemesis, :type :info, :f :start, :value [:isolated {\"n1\" #{\"n2\"}}]}
#jepsen.history.Op{:process 1, :type :invoke, :f :cas, :value [1 2]}
{:process 1, :type :fail, :f :cas, :value [1 2]}
";

fn answer(text: &str) -> Answer {
    check(&read(text.as_bytes()).expect("a valid file").history).holds(Level::Linearizable)
}

#[test]
fn the_frozen_fixture_keeps_its_meaning() {
    let history = read(FIXTURE.as_bytes()).unwrap().history;
    let report = check(&history);
    assert_eq!(
        report.to_text(&history),
        "Not linearizable. C3 read v1 after C2 had already read v2.
10 operations on 2 keys. Read your writes: yes. Monotonic reads: yes.

Key notes.txt: C3 read v1 after C2 had already read v2.
  C1: write v1 (at 0 ms, line 3)
  C1: write v2 (unknown) (at 20 ms, line 4)
  C2: read → v2 (at 30 ms, line 5)
  C3: read → v1 (at 40 ms, line 6)
  Anomalies:
    rolled-back read (at 30 ms, line 5): C2 read v2, but the write of v2 was later rolled back.
"
    );
    let json = serde_json::to_value(ConsistencyReport::new(&history, &report)).unwrap();
    assert_eq!(json["linearizable"], "no");
    assert_eq!(json["keys"][0]["order"].as_array().unwrap().len(), 5);
    assert_eq!(json["keys"][1]["blame"]["core"], serde_json::json!([2, 3]));
    assert_eq!(read(write_json_lines(&history).as_bytes()).unwrap().history, history);
}

#[test]
fn encodings_and_line_ends_change_nothing() {
    for text in [FIXTURE, LOG, EDN] {
        let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        let utf16 = |bytes: fn(u16) -> [u8; 2]| windows.encode_utf16().flat_map(bytes).collect::<Vec<u8>>();
        for bytes in
            [utf16(u16::to_le_bytes), utf16(u16::to_be_bytes), windows.clone().into(), text.replace('\n', "\r").into()]
        {
            assert_eq!(read(&bytes).unwrap(), read(text.as_bytes()).unwrap());
        }
    }
}

#[test]
fn a_jepsen_log_reports_what_it_ignored() {
    let file = read(LOG.as_bytes()).unwrap();
    assert_eq!(file.format, Format::JepsenLog);
    assert_eq!(
        file.notes,
        [
            "Ignored 1 nemesis event.",
            "Ignored 1 other log line.",
            "Assumed an unknown outcome for 1 unfinished operation."
        ]
    );
    assert_eq!(file.history.operations()[2].outcome, Outcome::Unknown);
    let file = file.with_failed_cas_as_mismatch();
    let text = check(&file.history).to_text(&file.history);
    assert!(text.contains("P1's compare-and-set did not find 1 after the write of 1 had been acknowledged."), "{text}");
    assert!(text.contains("(line 5)") && !text.contains(" ms"));
}

#[test]
fn a_failed_cas_is_a_mismatch_only_on_request_and_without_an_error() {
    let strict = |text: &str| {
        check(&read(text.as_bytes()).unwrap().with_failed_cas_as_mismatch().history).holds(Level::Linearizable)
    };
    assert_eq!((answer(EDN), answer(LOG)), (Answer::Yes, Answer::Yes));
    assert_eq!((strict(EDN), strict(LOG)), (Answer::No, Answer::No));
    assert_eq!(strict(&EDN.replace(":type :fail", ":error :refused, :type :fail")), Answer::Yes);
    assert_eq!(strict(&LOG.replace(":fail\t:cas\t[1 2]", ":fail\t:cas\t[1 2]\t:refused")), Answer::Yes);
}

#[test]
fn edn_may_be_one_vector() {
    assert_eq!(read(format!("[{EDN}]").as_bytes()).unwrap(), read(EDN.as_bytes()).unwrap());
}

#[test]
fn tuples_are_independent_keys() {
    let text = "0 :invoke :write [7 1]\n0 :ok :write [7 1]\n0 :invoke :read [8 nil]\n0 :ok :read [8 nil]";
    assert_eq!(check(&read(text.as_bytes()).unwrap().history).keys.len(), 2);
    assert_eq!((answer(text), answer(&text.replace('8', "7"))), (Answer::Yes, Answer::No));
    assert_eq!(
        answer("0 :invoke :write [7 1]\n0 :ok :write [7 1]\n0 :invoke :read nil\n0 :ok :read [7 1]"),
        Answer::Yes
    );
}

#[test]
fn key_value_text_starts_empty_and_appends() {
    let text = r#"{:process 0, :type :invoke, :f :append, :key "k", :value "a"}
{:process 1, :type :invoke, :f :get, :key "k", :value nil}
{:process 1, :type :ok, :f :get, :key "k", :value ""}
{:process 0, :type :ok, :f :append, :key "k", :value "a"}
{:process 1, :type :invoke, :f :get, :key "k", :value nil}
{:process 1, :type :ok, :f :get, :key "k", :value SEEN}"#;
    let good = text.replace("SEEN", "\"a\"");
    assert_eq!(read(good.as_bytes()).unwrap().format, Format::PorcupineKeyValue);
    assert_eq!((answer(&good), answer(&text.replace("SEEN", "\"\""))), (Answer::Yes, Answer::No));
}

#[test]
fn damaged_files_name_the_line_and_the_problem() {
    for (text, line, words) in [
        (" \n".to_owned(), None, "no operations"),
        ("\nclient,key".to_owned(), Some(2), "not recognized"),
        (FIXTURE.replace("\"version\":1", "\"version\":3"), Some(1), "newer Replicarium"),
        (FIXTURE.replace("\"rolled_back\"", "\"rolledback\""), Some(4), "unknown field"),
        (FIXTURE.replace("\"end\":25000", "\"end\":2"), Some(11), "ends before"),
        (FIXTURE.replace(",\"end\":25000", ""), Some(11), "\"unknown\""),
        (FIXTURE.replace("\"value\":null,", ""), Some(12), "\"value\" is missing"),
        (format!("{LOG}INFO  jepsen.util - 2\t:o"), Some(8), "Expected an operation"),
        (format!("{LOG}2 :invoke :read nil"), Some(8), "from line 7"),
        (format!("{LOG}2 :ok :write 1"), Some(8), "different operation"),
        (format!("{LOG}3 :ok :read 1"), Some(8), "never invoked"),
        (EDN.replace(":cas", ":echo"), Some(4), "not supported"),
        (format!("{EDN}{{:process 1"), Some(6), "incomplete"),
        (format!("[{EDN}"), Some(6), "closing ]"),
        (format!("{EDN}\0"), Some(6), "UTF-8"),
        (format!("{EDN}{{:value \"{}\"}}", "x".repeat(ENTRY_BYTES_LIMIT)), Some(6), "longer than"),
        (" ".repeat(BYTES_LIMIT + 1), None, "larger than"),
        ("0 :invoke :read 0\n".repeat(2 * OPERATIONS_LIMIT + 1), Some(2 * OPERATIONS_LIMIT + 1), "more than"),
    ] {
        let error = read(text.as_bytes()).unwrap_err();
        assert!(error.line == line && error.message.contains(words), "{words}: {error}");
    }
}

#[test]
fn deep_nesting_does_not_overflow_the_stack() {
    for (open, close) in [("[", "]"), ("{:a ", "}"), ("#{", "}"), ("#a ", "")] {
        let value = format!("{}1{}", open.repeat(40_000), close.repeat(40_000));
        let entry = "{:process 0, :type :invoke, :f :write, :value";
        assert!(read(format!("{entry} {value}}}").as_bytes()).unwrap_err().message.contains("nested"));
        assert_eq!(read(format!("{entry} {}", open.repeat(40_000)).as_bytes()).unwrap_err().line, Some(1));
        assert_eq!(answer(&format!("{entry} \"{value}\"}}")), Answer::Yes);
    }
    assert_eq!(read(format!("{{\"value\":{}", "[".repeat(40_000)).as_bytes()).unwrap_err().line, Some(1));
}

#[test]
fn a_file_cut_anywhere_is_read_or_refused_with_a_line() {
    for text in [FIXTURE, LOG, EDN] {
        for end in 1..text.len() {
            match read(&text.as_bytes()[..end]) {
                Ok(file) => assert!(file.history.operations().len() <= text[..end].lines().count()),
                Err(error) => assert!(error.line.is_some(), "{error}"),
            }
        }
    }
}

#[test]
fn version_2_has_edits_and_is_written_again_as_it_was_read() {
    let history = read(include_bytes!("../fixtures/version-2.jsonl")).expect("it is valid").history;
    let report = check(&history);
    assert_eq!((report.keys.len(), report.holds(Level::Linearizable)), (3, Answer::Yes));
    let written = write_json_lines(&history);
    assert!(written.contains("\"version\":2"), "{written}");
    assert_eq!(read(written.as_bytes()).expect("it is valid").history, history);
}
