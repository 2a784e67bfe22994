//! Outputs that are closed, full or abandoned by their reader.

use std::process::Stdio;

use crate::{Ended, ended, program, replicarium};

const TASKS: [&[&str]; 9] = [
    &["run", "three-copies", "--until", "1 s"],
    &["run", "three-copies", "--until", "1 s", "--json"],
    &["run", "three-copies", "--until", "1 s", "--trace", "-"],
    &["sweep", "three-copies", "--seeds", "2", "--until", "1 s", "--json"],
    &["audit", "three-copies"],
    &["why", "three-copies", "notes.txt"],
    &["scenarios"],
    &["schema"],
    &["--help"],
];

/// Runs the program through a shell, with its output redirected.
fn redirected(arguments: &[&str], redirection: &str) -> Ended {
    let mut command = std::process::Command::new("sh");
    command.args(["-c", &format!("exec \"$0\" \"$@\" {redirection}")]).arg(crate::program_path());
    command.args(arguments).stdin(Stdio::null());
    ended(command.output().expect("there is a shell"))
}

#[test]
fn closed_or_discarded_output_is_not_an_error() {
    for nowhere in [">&-", "> /dev/null", "<> /dev/null 1>&0", "<&- 2>&-"] {
        let ended = redirected(&["run", "three-copies", "--until", "1 s"], nowhere);
        assert_eq!(ended.code, Some(0), "{nowhere}: {}", ended.err);
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_is_reported() {
    for task in TASKS {
        let ended = redirected(task, "> /dev/full");
        assert_eq!(ended.code, Some(2), "{task:?}: {}", ended.err);
        let last = ended.err.lines().last().unwrap();
        assert!(
            last.starts_with("error: the ") && last.ends_with(" can't be written: no space left on device"),
            "{last}"
        );
    }
}

#[cfg(target_os = "linux")]
#[test]
fn the_report_is_printed_even_if_the_trace_cannot_be_written() {
    let ended = replicarium(&["run", "three-copies", "--until", "1 s", "--trace", "/dev/full"]);
    assert_eq!(ended.code, Some(2));
    assert!(ended.out.contains("Trace hash"), "{}", ended.out);
    assert_eq!(ended.err, "error: the trace \"/dev/full\" can't be written: no space left on device\n");
}

#[test]
fn a_closed_pipe_is_not_an_error_and_hides_no_failure() {
    for (task, code) in [
        (&["run", "three-copies", "--until", "1 s"][..], 0),
        (&["run", "three-copies", "--set", "expect[1]={epoch = 99}", "--json"], 1),
        (&["sweep", "three-copies", "--seeds", "2", "--set", "expect[1]={epoch = 99}"], 1),
        (&["--help"], 0),
    ] {
        let mut child = program(task).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        drop(child.stdout.take());
        let ended = ended(child.wait_with_output().unwrap());
        assert_eq!((ended.code, ended.err.as_str()), (Some(code), ""), "{task:?}");
    }
}
