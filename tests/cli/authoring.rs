//! Files in the encodings that editors save, and reports about refused commands and about chaos without faults.

use std::fs;

use crate::{replicarium, replicarium_reading, scratch};

/// The same text in another encoding or from a word processor, each with the cause that its error must name.
fn unreadable_variants(text: &str) -> [(Vec<u8>, &'static str); 4] {
    let mut is_open = false;
    let curly = |letter| {
        is_open ^= letter == '"';
        if letter != '"' {
            letter
        } else if is_open {
            '“'
        } else {
            '”'
        }
    };
    [
        (text.encode_utf16().flat_map(u16::to_le_bytes).collect(), "line 1: this is not UTF-8 text"),
        (text.chars().map(|letter| u8::try_from(letter).expect("it is Latin-1")).collect(), "this is not UTF-8 text"),
        (text.chars().map(curly).collect::<String>().into_bytes(), "has curly quotes"),
        (text.replace(" =", "\u{a0}=").into_bytes(), "has a no-break space"),
    ]
}

#[test]
fn a_scenario_and_a_submission_mean_the_same_in_unicode_and_are_otherwise_refused_with_the_cause() {
    let scenario = "version = 2\ntitle = \"Été\"\nuntil = \"1 s\"\n[[at]]\ntime = \"300 ms\"\nkill = \"S1\"\n";
    let submission = "submission = 1\nexercise = \"lose-an-ok\"\nrevision = 1\nengine = \"0.1.0\"\nseed = 61\n\
                      name = \"Étudiant 1\"\n[[at]]\ntime = \"338 ms\"\nkill = \"S1\"\n";
    let path = scratch("saved-otherwise.toml");
    let file = path.to_str().unwrap();
    let run = ["run", file, "--json"];
    let grade = ["grade", "lose-an-ok", file, "--format", "json"];
    for (text, arguments, name) in [(scenario, &run[..], "Été"), (submission, &grade[..], "Étudiant 1")] {
        fs::write(&path, text).unwrap();
        let clean = replicarium(arguments);
        assert!(clean.out.contains(name), "{}{}", clean.out, clean.err);
        fs::write(&path, format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>())
            .unwrap();
        assert_eq!(replicarium(arguments).out, clean.out);
        for (bytes, cause) in unreadable_variants(text) {
            fs::write(&path, bytes).unwrap();
            let ended = replicarium(arguments);
            assert!(
                ended.code != Some(0) && (ended.out.clone() + &ended.err).contains(cause),
                "{}{}",
                ended.out,
                ended.err
            );
        }
    }
}

#[test]
fn a_refused_command_has_its_reason_in_the_report_the_json_and_the_trace() {
    let text = "version = 2\n[[at]]\ntime = \"1 s\"\nrestart = \"S2\"\n";
    let report = replicarium_reading(&["run", "-", "--json"], text).json();
    let refusal = &report["refusals"][0];
    assert_eq!((&report["refusedCommands"], &refusal["data"]["command"]), (&1.into(), &"restart = \"S2\"".into()));
    let reason = refusal["data"]["reason"].as_str().unwrap();
    assert!(reason.starts_with("S2 "), "{reason}");
    let ended = replicarium_reading(&["run", "-", "--trace", "-"], text);
    assert!(ended.out.lines().any(|line| line.contains("\"CommandRefused\"") && line.contains(reason)));
    assert!(ended.err.contains(&format!("restart = \"S2\" was refused: {reason}")), "{}", ended.err);
}

#[test]
fn a_run_and_a_sweep_do_not_pass_if_chaos_drew_no_fault() {
    let text = "version = 2\nuntil = \"1 s\"\n[chaos]\ncrash = { per_minute = 0.01, lasts = \"1 s\" }\n";
    let run = replicarium_reading(&["run", "-"], text);
    assert!(run.out.contains("Chaos generated no faults with seed 61."));
    let sweep = replicarium_reading(&["sweep", "-", "--seeds", "3", "--json"], text);
    assert_eq!(sweep.json()["runsWithoutFaults"], 3);
    assert_eq!([run.code, sweep.code], [Some(3); 2]);
    let busy = replicarium_reading(&["run", "-", "--json"], &text.replace("0.01", "300")).json();
    assert!(busy["chaosNotice"].is_null(), "{busy}");
}
