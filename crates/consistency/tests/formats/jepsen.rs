//! Files as Jepsen really writes them, and what the user may add to them.

use replicarium_consistency::formats::{
    BYTES_LIMIT, ENTRY_BYTES_LIMIT, Format, HistoryFile, InitialSearch, ReadError, Reader, read,
};
use replicarium_consistency::{Answer, Budget, Level, Outcome, check};

use super::{EDN, FIXTURE, LOG, answer};

const WHOLE_LOG: &str = "Compiling demo.core
2025-01-02 10:00:00,000{GMT}\tINFO\t[runner] jepsen.core: Running test:
{:generator [{:type :invoke, :f :read}],
 :retries {3 :ok 4 :fail}}

2025-01-02 10:00:01,000{GMT}\tINFO\t[runner] jepsen.util: 3 nodes are still starting
2025-01-02 10:00:02,000{GMT}\tINFO\t[worker 0] jepsen.util: 0\t:invoke\t:write\t1
2025-01-02 10:00:02,001{GMT}\tINFO\t[worker 0] demo.client: sending 0 :invoke :write 1
2025-01-02 10:00:03,000{GMT}\tWARN\t[worker 0] jepsen.core: Process 0 crashed
java.net.SocketTimeoutException: Read timed out
\tat jepsen.util$fcatch$wrapper__1.doInvoke(util.clj:38)
2025-01-02 10:00:04,000{GMT}\tINFO\t[worker 0] jepsen.util: 0\t:info\t:write\t1\tindeterminate: see jepsen.util
2025-01-02 10:00:05,000{GMT}\tINFO\t[worker 1] jepsen.util: 1\t:invoke\t:read\tnil
2025-01-02 10:00:06,000{GMT}\tINFO\t[worker 1] jepsen.util: 1\t:ok\t:read\t1
2025-01-02 10:00:07,000{GMT}\tINFO\t[runner] jepsen.core: {:valid? true,
 :last-op {:process 1, :type :ok, :f :read, :value 1}}
Everything looks good! ヽ(‘ー`)ノ 🎉
";

const JSON: &str = r#"[{"process":0,"type":"invoke","f":"write","value":1,"time":5},
{"process":0,"type":"ok","f":"write","value":1},
{"process":"nemesis","type":"info","f":"start","value":{"n1":[1e300]}},
{"process":1,"type":"invoke","f":"cas","value":[1,2]},
{"process":1,"type":"fail","f":"cas","value":[1,2],"error":null}]"#;

fn file(text: &str) -> HistoryFile {
    read(text.as_bytes()).unwrap_or_else(|error| panic!("{error} in: {text}"))
}

fn refusal(text: &str) -> ReadError {
    read(text.as_bytes()).expect_err(text)
}

/// One process that calls each function with the first value and gets the second.
fn sequence(calls: &[(&str, &str, &str)]) -> String {
    let events = |(f, value, result): &(&str, &str, &str)| {
        [("invoke", value), ("ok", result)]
            .map(|(kind, value)| format!("{{:process 0 :type :{kind} :f :{f} :value {value}}}\n"))
    };
    calls.iter().flat_map(events).collect()
}

fn hint(file: &HistoryFile) -> Option<String> {
    InitialSearch::new(file, &check(&file.history), Budget::default()).finish().map(|hint| hint.value)
}

#[test]
fn a_whole_log_of_any_version_yields_its_operations() {
    let expected = file(WHOLE_LOG);
    let operations = expected.history.operations();
    assert_eq!(operations.iter().map(|operation| operation.reference).collect::<Vec<_>>(), [Some(7), Some(13)]);
    assert_eq!((&operations[0].outcome, answer(WHOLE_LOG)), (&Outcome::Unknown, Answer::Yes));
    assert_eq!(
        expected.notes,
        ["Ignored 11 other log lines.", "Ignored 1 operation that other loggers quoted, the first on line 8."]
    );
    for logger in ["jepsen.print: ", "jepsen.util - ", "- jepsen.util ", "- jepsen.print "] {
        assert_eq!(file(&WHOLE_LOG.replace("jepsen.util: ", logger)), expected, "{logger}");
    }
}

#[test]
fn bytes_that_are_not_text_matter_only_in_a_value() {
    let with_byte =
        |marked: String| marked.bytes().map(|byte| if byte == b'~' { 0xe9 } else { byte }).collect::<Vec<u8>>();
    let harmless = WHOLE_LOG.replace("Compiling", "~").replace("timed", "~").replace("indeterminate", "~");
    assert_eq!(read(&with_byte(harmless)).unwrap(), file(WHOLE_LOG));
    let error = read(&with_byte(WHOLE_LOG.replace(":read\t1", ":read\t\"~\""))).unwrap_err();
    assert!(error.line == Some(14) && error.message.contains("UTF-8"), "{error}");
}

#[test]
fn a_line_that_looks_like_an_operation_is_never_skipped() {
    for line in [
        "INFO jepsen.print: 2\t:okay\t:read\t1",
        "INFO jepsen.util: 2",
        "INFO jepsen.util: 2\t:invoke",
        "INFO jepsen.util: two\t:invoke\t:read\tnil",
        "INFO jepsen.util: :invoke :read nil",
        "2 :invoke read nil",
        "P2 :invoke :read nil",
        "2\t:invoke\t:write\t1]",
        ":nemesis\t:info\t:stop\tnil 2\t:invoke\t:read\tnil",
    ] {
        assert_eq!(refusal(&format!("{WHOLE_LOG}{line}\n")).line, Some(18), "{line}");
    }
    let twice = refusal(&WHOLE_LOG.repeat(2));
    assert!(twice.line == Some(19) && twice.message.contains("second test"), "{twice}");
}

#[test]
fn only_an_error_may_continue_on_the_next_line_of_history_txt() {
    let text = "0\t:invoke\t:write\t1\n0\t:info\t:write\t1\tno reply\n  Hint: retry\nLater.\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n";
    assert_eq!((answer(text), file(text).notes), (Answer::Yes, vec!["Ignored 2 other log lines.".to_owned()]));
    assert_eq!(refusal(&text.replace("\tno reply", "")).line, Some(3));
}

#[test]
fn only_operations_count_towards_the_limits() {
    let long = "x".repeat(ENTRY_BYTES_LIMIT);
    let mut reader = Reader::default().feed(WHOLE_LOG.as_bytes()).unwrap();
    for _ in 0..=BYTES_LIMIT / ENTRY_BYTES_LIMIT {
        reader = reader.feed(long.as_bytes()).unwrap();
    }
    let last = format!("\n1 :invoke :read nil\n1 :fail :read nil {long}\n");
    let operations = reader.feed(last.as_bytes()).unwrap().finish().unwrap().history.operations().to_vec();
    assert_eq!((operations.len(), operations[2].reference), (3, Some(19)));

    assert!(refusal(&format!("0 :invoke :write {long}")).message.contains("longer than"));
    let half = &long[ENTRY_BYTES_LIMIT / 2..];
    let large =
        format!("0 :invoke :write \"{half}\"\n0 :ok :write \"{half}\"\n").repeat(BYTES_LIMIT / ENTRY_BYTES_LIMIT + 1);
    assert!(read(large.as_bytes()).unwrap_err().message.contains("larger than"));
}

#[test]
fn the_size_of_the_pieces_changes_nothing() {
    let in_pieces = |bytes: &[u8], size| bytes.chunks(size).try_fold(Reader::default(), Reader::feed)?.finish();
    for text in [WHOLE_LOG, EDN, JSON, FIXTURE, &sequence(&[("write", "\"é🎉\"", "\"é🎉\"")])] {
        let marked = format!("\u{feff}{text}");
        for bytes in [marked.encode_utf16().flat_map(u16::to_le_bytes).collect(), marked.into_bytes()] {
            assert_eq!(in_pieces(&bytes, 1), Ok(file(text)));
        }
    }
    let value = format!("\"{}\"", "é".repeat(500));
    let long = sequence(&[("write", &value, &value)]).replace('\n', "; ü\n").repeat(1000);
    let whole = in_pieces(long.as_bytes(), 4099).unwrap();
    assert!(
        whole.history.operations().iter().map(|operation| operation.reference).eq((0..1000).map(|n| Some(2 * n + 1)))
    );
    assert_eq!(whole, file(&long));
    assert_eq!(whole, file(&long.replace('\n', "\r")));
}

#[test]
fn everything_that_clojure_prints_may_be_in_an_ignored_field_or_a_value() {
    let literals = r#"4096N 123456789012345678901234567890 0.25M 1E+3M -3/4 1.5E-7 0x1f 2r101 ##Inf ##-Inf ##NaN true a.b/c$d_1
        :a/b ::c :1 \a \( \" \; \\ \newline \u00e9 "\b\f\u00e9\ud83c\udf89;]" #{} () #"\d+\"" #'a/b #:a{:b,1} #inst"2020-01-01"
        #uuid"00000000-0000-0000-0000-000000000000" #object[java.lang.Object,0x6d,"a@6d"] #a.B{:c,#error{}} #<Atom@1:<a->b>> [#_1]
        ^{:a,1}[1] [1,...]"#;
    for literal in literals.split_whitespace() {
        let ignored = EDN.replace(":latency 0.5", &format!(":latency {literal}"));
        assert_eq!(file(&ignored), file(EDN), "{literal}");
        let written = |read| sequence(&[("write", literal, literal), ("read", "nil", read)]);
        assert_eq!((answer(&written(literal)), answer(&written("7"))), (Answer::Yes, Answer::No), "{literal}");
    }
    assert_eq!(file(&EDN.replace("0.5", r#"[{:odd} 1x2 "\q"]"#)), file(EDN));
    assert_eq!(file(&format!("#_ {{:process 9}} {EDN} #_ #_ 1 2")), file(EDN));
    for (value, words) in
        [("{:odd}", "without a value"), ("1x2", "valid number"), (r#""\q""#, "escape"), ("1 :value 2", "twice")]
    {
        assert!(refusal(&sequence(&[("write", value, value)])).message.contains(words), "{value}");
    }
}

#[test]
fn values_are_equal_if_clojure_says_so() {
    let seen = |written, read| answer(&sequence(&[("write", written, written), ("read", "nil", read)]));
    for (a, b) in [
        ("16", "+16N"),
        ("16", "0x10"),
        ("1.50", "15e-1"),
        ("1.50M", "1.5M"),
        ("(1 2 3)", "[1 2 3]"),
        ("#{1 2}", "#{2 1}"),
        ("{:a 1 :b 2}", "{:b 2, :a 1}"),
        (r#""\u00e9""#, "\"é\""),
    ] {
        assert_eq!(seen(a, b), Answer::Yes, "{a} {b}");
    }
    for (a, b) in [
        ("1", "1.0"),
        ("1", "\"1\""),
        ("1", "-1"),
        ("10M", "1M"),
        (":a", "a"),
        ("18446744073709551616", "18446744073709551617"),
    ] {
        assert_eq!(seen(a, b), Answer::No, "{a} {b}");
    }
}

#[test]
fn jepsen_json_means_the_same_as_its_edn() {
    let lines = JSON[1..JSON.len() - 1].replace(",\n", "\n");
    for text in [JSON, &lines, &JSON.replace("\"invoke\"", "\":invoke\"")] {
        let json = file(text).with_failed_cas_as_mismatch();
        assert_eq!((json.format, json.history), (Format::JepsenJson, file(EDN).with_failed_cas_as_mismatch().history));
    }
    let pretty = serde_json::to_string_pretty(&serde_json::from_str::<serde_json::Value>(JSON).unwrap()).unwrap();
    assert_eq!(file(&pretty).history.operations().len(), 2);
    for (text, line, words) in [
        (JSON.replace("\"ok\"", "ok"), 2, "Invalid JSON"),
        (JSON.replace("\"ok\"", "\"done\""), 2, "\"type\""),
        (JSON.replace("[1,2]", "[1,18446744073709551616]"), 4, "too large"),
        (JSON[..JSON.len() - 5].to_owned(), 5, "incomplete"),
    ] {
        let error = refusal(&text);
        assert!(error.line == Some(line) && error.message.contains(words), "{error}");
    }
}

#[test]
fn other_models_are_named_and_refused() {
    for (calls, model) in [
        (&[("txn", "[]", "[]")][..], "transactions"),
        (&[("write", "[[:w 1 10]]", "[[:w 1 10]]")], "transactions"),
        (&[("read", "[5 [[:r 1 nil]]]", "[5 [[:r 1 2]]]")], "transactions"),
        (&[("append", "1", "1")], "lists"),
        (&[("write", "1", "1"), ("read", "nil", "#{1}")], "a set,"),
        (&[("incr", "1", "1"), ("read", "nil", "1")], "a counter,"),
        (&[("read", "nil", "{0 10, 1 5}")], "a bank"),
        (&[("read", "nil", "[10 5]"), ("transfer", "{}", "{}")], "a bank"),
        (&[("enqueue", "1", "1")], "a queue"),
        (&[("acquire", "nil", "nil")], "a lock"),
        (&[("write", "{:x 1}", "{:x 1}"), ("read", "{:x nil :y nil}", "{:x 1 :y nil}")], "several keys"),
    ] {
        let error = refusal(&sequence(calls));
        assert!(error.message.contains(&format!("history of {model}")) && error.is_jepsen_file(), "{error}");
    }
    assert!(refusal(r#"[{"type":"invoke","value":[["r",1,null]]}]"#).message.contains("transactions"));
    assert!(
        refusal(&format!("0 :invoke :add 1\n0 :ok :read [{}", "1 ".repeat(ENTRY_BYTES_LIMIT)))
            .message
            .contains("longer than")
    );
    assert!(!refusal("INFO server - started").is_jepsen_file());
}

#[test]
fn additions_that_cannot_be_judged_are_refused() {
    for (calls, words) in [
        (&[("add", "1", "1")][..], "No read returned a value"),
        (&[("add", "1.5", "1.5"), ("read", "nil", "1")], "needs a 64-bit integer, not 1.5"),
        (&[("add", "1", "1"), ("read", "nil", "[1]"), ("read", "nil", "1")], "1 is not a set"),
        (&[("add", "1", "1"), ("cas", "[1 2]", "[1 2]"), ("read", "nil", "2")], "doesn't fit the others"),
    ] {
        let error = refusal(&sequence(calls));
        assert!(error.message.contains(words), "{error}");
    }
}

#[test]
fn values_may_be_collections_counters_or_sets_and_have_keys() {
    for (calls, expected) in [
        (&[("write", "{:a 1}", "{:a 1}"), ("read", "{:a 1}", "{:a 1}")][..], Answer::Yes),
        (&[("add", "2", "2"), ("add", "-5", "-5"), ("read", "nil", "-3")], Answer::Yes),
        (&[("add", "1", "1"), ("read", "nil", "2")], Answer::No),
        (&[("add", "[0 1]", "[0 1]"), ("read", "[0 nil]", "[0 1]"), ("read", "[1 nil]", "[1 0]")], Answer::Yes),
        (&[("broadcast", "1", "1"), ("broadcast", "2", "2"), ("read", "nil", "[2 1]")], Answer::Yes),
        (&[("add", "1", "1"), ("read", "nil", "[1 2]")], Answer::No),
        (&[("add", ":a", ":a"), ("remove", ":a", ":a"), ("final-read", "nil", "#{:a}")], Answer::No),
        (&[("add", "[0 1]", "[0 1]"), ("read", "[0 nil]", "[0 #{1}]"), ("read", "[1 nil]", "[1 nil]")], Answer::Yes),
        (&[("write", "#{1}", "#{1}"), ("read", "nil", "#{2}")], Answer::No),
        (&[("write", "1", "1"), ("read", "nil", "1"), ("read", "nil", "[1 2]")], Answer::No),
        (&[("put", "[1 5]", "[1 5]"), ("put", "[2 6]", "[2 6]"), ("get", "[1 nil]", "[1 5]")], Answer::Yes),
        (&[("put", "[1 5]", "[1 5]"), ("get", "[2 nil]", "[2 5]")], Answer::No),
        (&[("write", "[1 5]", "[1 5]"), ("cas", "[1 [5 6]]", "[1 [5 6]]"), ("read", "[1 6]", "[1 6]")], Answer::Yes),
    ] {
        assert_eq!(answer(&sequence(calls)), expected, "{calls:?}");
    }
    assert!(refusal(&sequence(&[("write", "[1 5]", "[1 5]"), ("read", "1", "[1 5]")])).message.contains("[key nil]"));
    assert_eq!(refusal(&sequence(&[("read", "[1 nil]", "[1 5]"), ("read", "nil", "[1 5]")])).line, Some(3));
}

#[test]
fn a_suggested_initial_value_makes_the_history_linearizable() {
    let first_reads = ["0", "-1.5", ":empty", "\"0\"", r#""a\n\"b\u0000""#, "word", "false"]
        .map(|value| sequence(&[("read", "nil", value), ("write", "3", "3"), ("read", "nil", "3")]));
    let others = [
        sequence(&[("cas", "[0 1]", "[0 1]")]),
        sequence(&[("read", "[1 nil]", "[1 0]"), ("read", "[2 nil]", "[2 0]")]),
        sequence(&[("get", "nil", "\"a b\"")]),
        "0 :invoke :cas [0 1]\n1 :invoke :read nil\n1 :ok :read 1\n2 :invoke :read nil\n2 :ok :read 1".to_owned(),
        r#"{"client":1,"key":"x","op":"read","value":"v 0","start":0,"end":1}"#.to_owned(),
    ];
    for text in first_reads.iter().chain(&others) {
        let file = file(text);
        let value = hint(&file).expect(text);
        let file = file.with_initial(&value).unwrap();
        assert_eq!((check(&file.history).holds(Level::Linearizable), hint(&file)), (Answer::Yes, None), "{text}");
    }
}

#[test]
fn no_initial_value_is_suggested_if_a_violation_remains() {
    for calls in [
        &[("read", "nil", "0"), ("write", "3", "3"), ("read", "nil", "0")][..],
        &[("read", "[1 nil]", "[1 0]"), ("read", "[2 nil]", "[2 7]")],
        &[("read", "[1 nil]", "[1 0]"), ("read", "[2 nil]", "[2 nil]")],
    ] {
        assert_eq!(hint(&file(&sequence(calls))), None, "{calls:?}");
    }
}

#[test]
fn an_initial_value_is_written_as_in_the_file() {
    let starts = |seen, initial| {
        let file = file(&sequence(&[("read", "nil", seen)])).with_initial(initial).unwrap();
        check(&file.history).holds(Level::Linearizable) == Answer::Yes
    };
    assert!(starts("0", "0N") && starts("\"a\"", "a") && starts("nil", "nil") && !starts("\"0\"", "0"));
    assert_eq!(file(JSON).with_initial("null").unwrap().history, file(JSON).history);
    for text in ["", "1 2", "[1", "1x"] {
        assert!(file(LOG).with_initial(text).unwrap_err().message.contains("not one value"), "{text}");
    }
    assert!(file(FIXTURE).with_initial("0").unwrap_err().message.contains("its own"));
}

#[test]
fn damage_that_can_change_the_verdict_gets_a_note() {
    let whole = "0 :invoke :write 12\n0 :ok :write 12\n1 :invoke :read nil\n1 :ok :read 12\n";
    assert_eq!(file(whole).notes, [""; 0]);
    let cut = file(&whole[..whole.len() - 2]);
    assert_eq!(cut.notes, ["Line 4 has no line end, so the value that it read may be cut off."]);

    let blanked = file(&WHOLE_LOG.replace("java.net.SocketTimeoutException", &"\0".repeat(40)));
    assert!(
        blanked.notes.iter().any(|note| note.starts_with("Line 10 has bytes that are not text")),
        "{:?}",
        blanked.notes
    );
}

#[test]
fn a_stale_read_is_blamed_rather_than_the_fresh_read_after_it() {
    let blame = |reads: [&str; 2]| {
        let calls = [("write", "1", "1"), ("write", "2", "2"), ("read", "nil", reads[0]), ("read", "nil", reads[1])];
        let history = file(&sequence(&calls)).history;
        check(&history).to_text(&history)
    };
    assert!(
        blame(["1", "2"]).contains("Not linearizable. P0 read 1 after its own write of 2"),
        "{}",
        blame(["1", "2"])
    );
    assert!(blame(["2", "1"]).contains("Not linearizable. P0 read 1 after"), "{}", blame(["2", "1"]));
}

#[test]
fn versioned_values_are_not_called_a_bank() {
    let error = refusal(&sequence(&[("write", "3", "3"), ("read", "nil", "{:value 3 :version 1}")]));
    assert!(error.to_string().contains("a history of records"), "{error}");
}
