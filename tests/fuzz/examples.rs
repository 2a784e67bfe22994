//! Valid seed inputs for the fuzzer, generated from the built-in scenarios and exercises.
//!
//! `cargo xtask fuzz` regenerates them each time, so they follow changes of the formats.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::{env, fs};

use replicarium_course::{Exercise, Submission};
use replicarium_engine::sim::{ClientId, Span};
use replicarium_scenario::{Scenario, command_from_line, command_text};
use replicarium_session::{Branches, Session};

use super::packed::{link_opening, payload, payload_of_link, read_branches};

/// Commands of every kind, as people type them.
const COMMANDS: [&str; 10] = [
    "write notes.txt Hello\nkill S1\nread notes.txt\nrestart S1",
    "add server\nremove S3\npromote S2\ndelete notes.txt",
    "cut one way S1 S2\ncut S1 S3\nheal S1 S3\npartition S1 S2\nheal all",
    "drop 20% S1 S2\nslow S1 S2 5x\nslow disk S1 20x\nfill disk S2\nmend disk S1",
    "rot S1 notes.txt\nwipe S2\npause S3\nresume S3",
    "power cut A\npower back A\ncrash coordinator\nrestart coordinator",
    "chaos 20 s\nrate 5\nreads 50\nstop chaos",
    "acks = 1\nfencing off\nset window to 4\nin flight 4\ncrash S1",
    "suspect after 90 ms\nscrub every 100 ms\nrepair after 200 ms\nfailover = manual\nchecksums off",
    "clock = { server = \"S1\", offset = \"50 ms\", drift_ppm = 100 }\ncall clock",
];

/// The names of targets, each with an input.
type Examples = BTreeSet<(&'static str, Vec<u8>)>;

#[test]
fn the_examples_get_past_the_checksums() {
    let mut examples = Examples::new();
    for (choice, scenario) in (0..).zip(Scenario::all()) {
        add_scenario(&mut examples, choice, scenario);
    }
    add_exercises(&mut examples);
    let inputs = |wanted| examples.iter().filter(move |(target, _)| *target == wanted).map(|(_, input)| input);
    assert!(inputs("link").all(|input| link_opening(input).is_some()));
    assert!(inputs("branches").all(|input| read_branches(input).is_some()));

    let Some(folder) = env::var_os("REPLICARIUM_FUZZ_EXAMPLES") else { return };
    for (number, (target, input)) in examples.iter().enumerate() {
        let folder = Path::new(&folder).join(target);
        fs::create_dir_all(&folder).expect("the folder can be made");
        fs::write(folder.join(number.to_string()), input).expect("an example can be written");
    }
}

fn add_scenario(examples: &mut Examples, choice: u8, scenario: &Arc<Scenario>) {
    let about_it = |text: &str| [&[choice], text.as_bytes()].concat();
    examples.insert(("scenario", without_prose(&scenario.source)));
    for (key, value) in scenario.named_settings() {
        examples.insert(("setting", about_it(&format!("{key} = {value}"))));
    }
    for text in scenario.plan.iter().filter_map(|timed| command_text(&timed.command)) {
        examples.insert(("command", about_it(&text)));
    }
    let typed = COMMANDS[usize::from(choice) % COMMANDS.len()];
    examples.insert(("command", about_it(typed)));
    examples.insert(("setting", about_it(typed)));
    let mut branches = Branches::new(Session::new(scenario, 1), "first");
    for line in typed.lines() {
        // Not every cluster can carry out every command.
        let _ = branches.apply(command_from_line(line, 1, ClientId(1)).expect("the example is a command"));
        let session = branches.session_mut();
        session.advance(session.now() + Span::from_millis(50));
    }
    examples.insert(("link", payload_of_link(&branches.session().to_link())));
    examples.insert(("branches", payload(&branches.to_bytes())));
}

fn add_exercises(examples: &mut Examples) {
    for entry in fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/exercises")).expect("there are exercises") {
        // The folder also has the course's table of contents and a folder of earlier revisions.
        let Ok(source) = fs::read_to_string(entry.expect("an entry").path()) else { continue };
        let Ok(exercise) = Exercise::parse("example.toml", &source) else { continue };
        examples.insert(("submission", without_prose(&source)));
        let submission = Submission::from_exercise(&exercise, exercise.solutions.first());
        examples.extend(submission.text().map(|text| ("submission", text.into_bytes())));
    }
}

/// Removes comments and shortens long strings, since a fuzzer would waste most of its mutations on them.
fn without_prose(source: &str) -> Vec<u8> {
    let shorten = |line: &str| match line.split_once(" = \"") {
        Some((key, text)) if !key.contains(' ') && text.len() > 30 && text.ends_with('"') => {
            format!("{key} = \"A.\"\n")
        }
        _ => format!("{line}\n"),
    };
    source
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
        .flat_map(|line| shorten(line).into_bytes())
        .collect()
}
