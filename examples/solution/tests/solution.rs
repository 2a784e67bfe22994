//! The solution keeps every guarantee, and the judge names the guarantee that each mistake breaks.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::{Fulfilment, Session};
use student::{Broken, STORIES};
use wasm_bindgen_test::wasm_bindgen_test;

#[path = "../../../tests/support/depth.rs"]
mod depth;
// Only for `cargo fmt`, which skips the solution in the engine.
#[cfg(any())]
#[path = "../mod.rs"]
mod protocol;

/// A mistake must be detected within this many seeds, which is the number that students use.
const SEEDS_OF_STUDENTS: u64 = 100;

/// Each mistake, the story that must detect it, and the check that fails.
const MISTAKES: [(&str, &str, &str); 6] = [
    ("sends-no-log", "nothing-fails", "expectation 0"),
    ("acks-before-disk", "servers-crash", "ack-means-what-it-says"),
    ("ignores-epoch", "the-network-splits", "acknowledged-is-kept"),
    ("counts-ack-twice", "messages-get-lost", "ack-means-what-it-says"),
    ("shows-unacknowledged", "the-network-splits", "reads-never-go-back"),
    ("forgets-restart", "the-power-fails", "acknowledged-is-kept"),
];

fn judge(protocol: &str, story: &str, seeds: u64) -> Option<Broken> {
    let story = STORIES.iter().find(|known| known.name == story).expect("there is such a story");
    story.judge(protocol, 1..seeds + 1).err().map(|broken| *broken)
}

/// Whether the session reports this failure, as the command line and the page would.
fn reports(session: &Session, broken: &Broken) -> bool {
    let violations = session.violations().iter().map(|violation| violation.sentence.clone());
    let expected = session.check_expectations().into_iter();
    let failed = expected.filter(|result| result.fulfilment == Fulfilment::Failed).map(|result| result.sentence);
    violations.chain(failed).any(|message| broken.sentence.to_lowercase().starts_with(&message.to_lowercase()))
}

#[wasm_bindgen_test(unsupported = test)]
fn the_solution_keeps_every_promise() {
    let seeds =
        std::env::var("SEEDS").ok().and_then(|seeds| seeds.parse().ok()).unwrap_or(depth::count(10, SEEDS_OF_STUDENTS));
    for story in &STORIES {
        if let Some(broken) = judge("solution", story.name, seeds) {
            panic!("{broken}");
        }
    }
}

// Shrinking a failure takes thousands of runs, so this only runs natively.
#[cfg_attr(not(target_arch = "wasm32"), test)]
#[cfg_attr(target_arch = "wasm32", expect(dead_code, reason = "natively only"))]
fn each_mistake_is_detected_and_can_be_replayed() {
    for (mistake, story, kind) in MISTAKES {
        let broken = judge(mistake, story, SEEDS_OF_STUDENTS).unwrap_or_else(|| panic!("{mistake} goes unnoticed"));
        assert_eq!(broken.kind, kind, "{mistake}: {}", broken.sentence);
        let scenario = Scenario::parse("broken.toml", &broken.scenario).unwrap_or_else(|error| panic!("{error}"));
        let seed = scenario.seed;
        let until = scenario.until;
        let mut session = Session::new(&Arc::new(scenario), seed);
        session.advance(session.start() + until);
        assert!(reports(&session, &broken), "{mistake}, by its scenario:\n{}", broken.scenario);
        let session = Session::from_link(&broken.link).unwrap_or_else(|error| panic!("{error}"));
        assert!(reports(&session, &broken), "{mistake}, by its link:\n{}", broken.scenario);
    }
}

/// The first failing story and its message, if only the first `filled` blanks are filled.
fn first_failure(filled: usize) -> (&'static str, String) {
    let protocol = format!("filled-{filled}");
    let mut failures = STORIES.iter().filter_map(|story| Some((story.name, judge(&protocol, story.name, 1)?.sentence)));
    failures.next().expect("a blank is missing")
}

#[cfg_attr(not(target_arch = "wasm32"), test)]
#[cfg_attr(target_arch = "wasm32", expect(dead_code, reason = "natively only"))]
fn the_documentation_quotes_the_first_failure_after_each_blank() {
    let page = include_str!("../../../docs/contributing/adding-a-protocol.md").replace('\n', " ");
    for filled in 0..6 {
        let (story, sentence) = first_failure(filled);
        let message = format!("{story}: {sentence}");
        assert!(page.contains(&message), "with {filled} blanks filled: {message}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_blanks_are_the_solution_without_its_function_bodies() {
    let blanks = include_str!("../../student/server.rs");
    let solution = include_str!("../server.rs");
    let is_given = |line: &&str| ["//!", "    ///", "    fn "].iter().any(|begin| line.starts_with(begin));
    let mut solved = solution.lines();
    for line in blanks.lines().filter(is_given) {
        assert!(solved.any(|other| other == line), "the solution lacks: {line}");
    }
    let judged = judge("student", "nothing-fails", 1).expect("an empty blank breaks a promise");
    assert_eq!(judged.sentence, first_failure(0).1);
}
