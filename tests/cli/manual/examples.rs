//! Runs the `console` blocks of the manual, each page in a folder of its own.
//!
//! `$ cat NAME` creates that file from the lines below it, and `$ echo $?` shows the last exit code. In the output of
//! `$ replicarium …`, a line `...` stands for any number of lines.

use std::fs;
use std::path::Path;

use super::{compare, pages, read};
use crate::{ended, program};

const OPENING: &str = "```console\n";
const GAP: &str = "...";

#[test]
#[ignore = "slow"]
fn the_examples_show_what_the_program_prints() {
    let mut problems = Vec::new();
    let mut blocks = 0;
    for (index, path) in pages().iter().enumerate() {
        let folder = crate::scratch(&format!("manual-{index}"));
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).unwrap();
        let page = read(path);
        let mut parts = page.split(OPENING);
        let mut expected = parts.next().unwrap().to_owned();
        for part in parts {
            let (block, rest) = part.split_once("```").expect("the block ends");
            expected.extend([OPENING, &replay(block, &folder), "```", rest]);
            blocks += 1;
        }
        problems.extend(compare(path, &expected).err());
    }
    assert!(blocks >= 10 && problems.is_empty(), "{blocks} examples\n{}", problems.join("\n"));
}

/// The block, with the real output in place of any that differs.
fn replay(block: &str, folder: &Path) -> String {
    let mut result = String::new();
    let mut code = None;
    let lines: Vec<&str> = block.lines().collect();
    for step in lines.chunk_by(|_, next| !next.starts_with("$ ")) {
        let command = step[0];
        let shown = &step[1..];
        let printed = match words(command)[..] {
            ["$", "cat", name] => {
                fs::write(folder.join(name), shown.join("\n") + "\n").expect("the file can be written");
                shown.join("\n")
            }
            ["$", "echo", "$?"] => format!("{}", code.expect("a command has ended")),
            ["$", "replicarium", ref arguments @ ..] => {
                let ended = ended(program(arguments).current_dir(folder).output().expect("the program starts"));
                assert!(matches!(ended.code, Some(0 | 1)), "{command}: {}", ended.err);
                code = ended.code;
                ended.out + &ended.err
            }
            _ => panic!("the test can't run: {command}"),
        };
        let printed: Vec<&str> = printed.lines().map(str::trim_end).collect();
        let output = if matches(shown, &printed) { shown } else { &printed };
        result.extend([command].iter().chain(output).flat_map(|line| [line, "\n"]));
    }
    result
}

/// Splits a command at the spaces outside double quotes.
fn words(command: &str) -> Vec<&str> {
    let pieces = command.split('"').enumerate();
    pieces
        .flat_map(|(index, piece)| if index % 2 == 1 { vec![piece] } else { piece.split_whitespace().collect() })
        .collect()
}

fn matches(shown: &[&str], printed: &[&str]) -> bool {
    match shown {
        [] => printed.is_empty(),
        [GAP, rest @ ..] => (0..=printed.len()).any(|skipped| matches(rest, &printed[skipped..])),
        [line, rest @ ..] => printed.first() == Some(line) && matches(rest, &printed[1..]),
    }
}

#[test]
fn only_a_gap_skips_lines() {
    let printed = ["a", "b", "c"];
    assert!(matches(&["a", GAP, "c"], &printed) && matches(&[GAP, "b", GAP], &printed));
    assert!(!matches(&["a", "c"], &printed) && !matches(&[GAP, "b"], &printed) && !matches(&[GAP, "d", GAP], &printed));
}
