//! Which tests run at which level. `tests/README.md` describes the levels.

use anyhow::{Result, ensure};

/// The tests in one file whose names contain a text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Test {
    /// The file's name without its endings.
    pub file: &'static str,
    pub name: &'static str,
}

const fn test(file: &'static str, name: &'static str) -> Test {
    Test { file, name }
}

/// A part of a suite.
pub enum Selection<'a> {
    Only(&'a [Test]),
    Except(Vec<Test>),
    /// The tests with this in their names.
    Matching(&'a str),
}

impl Selection<'_> {
    pub const ALL: Self = Self::Except(Vec::new());

    /// The arguments for Rust's test runner.
    pub fn rust_arguments(&self) -> Vec<String> {
        let path = |test: &Test| format!("{}::{}", test.file, test.name);
        match self {
            Self::Only(tests) => tests.iter().map(path).collect(),
            Self::Except(tests) => tests.iter().map(|test| format!("--skip={}", path(test))).collect(),
            Self::Matching(filter) => vec![(*filter).to_owned()],
        }
    }

    /// The argument for Node's test runner.
    pub fn node_argument(&self) -> Option<String> {
        let any = |tests: &[Test]| tests.iter().map(|test| test.name).collect::<Vec<_>>().join("|");
        match self {
            Self::Only(tests) => Some(format!("--test-name-pattern={}", any(tests))),
            Self::Except(tests) if tests.is_empty() => None,
            Self::Except(tests) => Some(format!("--test-skip-pattern={}", any(tests))),
            Self::Matching(filter) => Some(format!("--test-name-pattern={filter}")),
        }
    }

    /// Whether Node has to start this file.
    pub fn needs_file(&self, path: &str) -> bool {
        match self {
            Self::Only(tests) => tests.iter().any(|test| path.split('.').next() == Some(test.file)),
            Self::Except(_) | Self::Matching(_) => true,
        }
    }
}

/// The tests in `tests/site/` that `cargo xtask test` runs.
pub const JOURNEYS: &[Test] = &[
    FRONT_PAGE,
    OWN_FILE,
    SEARCH,
    SHARED_LINK,
    test("demo", "captions survive a reload"),
    test("exercises", "a challenge is solved by changing the design"),
    test("exercises", "a newcomer takes the first lesson by mouse"),
    test("figure", "one script and one element make a figure"),
    test("free-play", "copies are dragged"),
    test("lab", "a dropped file is downloaded byte for byte"),
    test("lab", "a lost file is explained and a remedy is found"),
    test("lab", "a newcomer kills the primary"),
    test("lab", "branches can be undone and survive a reload"),
    test("site", "every page has the header and a link preview"),
    test("website", "the front page gets a website"),
];

/// All journeys, or those that match a filter.
pub fn journeys(filter: Option<&str>) -> Result<Vec<Test>> {
    let filter = filter.unwrap_or_default();
    let mut journeys = JOURNEYS.to_vec();
    // The list may have only the start of a name.
    journeys.retain(|journey| journey.name.contains(filter) || filter.contains(journey.name));
    let names: Vec<&str> = JOURNEYS.iter().map(|journey| journey.name).collect();
    ensure!(!journeys.is_empty(), "no journey matches `{filter}`. The journeys are:\n  {}", names.join("\n  "));
    Ok(journeys)
}

/// The layout matrices and other slow tests in `tests/lab/`, which CI leaves to `--full`.
pub const SLOW_LAB: &[Test] = &[
    test("access", "every name contains its visible label"),
    test("boxes", "nothing overlaps"),
    test("challenge", "every challenge has few controls"),
    test("clock", "a full run stops and offers"),
    test("clock", "a lagging clock is marked and frames keep rendering"),
    test("clock", "the log follows the run until the user scrolls up"),
    test("files", "sharing a run too large for a link shows an explanation"),
    test("first-steps", "all four steps of an update are seen without writing anything"),
    test("lesson", "every lesson shows its verdicts without scrolling"),
    test("lesson", "every prediction is visible"),
    test("spacetime", "axe finds nothing in the diagram in the dark"),
    test("submission", "a design is attacked by hand and submitted without being applied"),
    test("unreadable", "students who share a browser download and delete only their own"),
    test("variations", "every button of every scenario shows"),
];

/// The same in `tests/site/`.
pub const SLOW_SITE: &[Test] = &[
    test("by-ear", "a lesson is finished, and says what its chart measures"),
    test("by-ear", "the attack and its fix keep the focus on one button"),
    test("by-ear", "the website's guide announces marks and results"),
    test("database", "a pasted file fills in the form on a phone"),
    test("database", "two remedies in a row are undone one by one"),
    test("demo", "a demo shows an undo in its link"),
    test("edx", "Open edX: a state that can't be read stays"),
    test("edx", "Open edX: an untouched second tab submits"),
    test("edx", "Open edX: work that was not submitted returns"),
    test("figure", "a Raft figure shows its timers and logs"),
    test("figure", "each figure of the article shows what its text says"),
    test("figure", "second part follow the scroll"),
    test("figure", "the whole cluster is in sight at every size"),
    test("figure-looks", "Raft fits a phone"),
    test("forma", "Forma: a package that is unzipped over the old one"),
    test("forma", "Forma: a page from the history asks to be opened again"),
    test("forma", "Forma: a tab from before a revision hands its work over"),
    test("forma", "Forma: a tab that has slept through newer work"),
    test("forma", "Forma: no link in a new tab leads to an exercise"),
    test("forma", "Forma: the browser restores what another computer has overwritten"),
    test("forma", "Forma: work after a logout returns in this browser"),
    test("free-play", "on a phone, servers are crashed, cut off and removed by touch"),
    test("front", "a dropped picture shows on each server that has a copy"),
    test("front", "the gallery and the examples of every protocol need no second program"),
    test("front", "the gallery has a thumbnail for each example"),
    test("front", "three to eight servers fit every screen"),
    test("guide", "a crowded phone shows whole lines"),
    test("guide", "each guide shows its question and its whole table"),
    test("guide", "five files fit into a laptop's window"),
    test("legibility", "every step of every story"),
    test("offline", "a link to a new exercise opens it, although"),
    test("offline", "a page in a frame gets the files of its own version"),
    test("offline", "a site that is half updated does not replace"),
    test("placeholder", "on every screen the picture has"),
    test("released-figure", "figure: every released action and caption topic is reported"),
    test("released-figure", "the released addresses of the site open their views"),
    test("scorm", "a whole course with long attempts still fits"),
    test("search", "a find has its why and its remedy"),
    test("search", "a search can be stopped, says what it tried"),
    test("search", "a story's game applies a fix with one press"),
    test("site", "on a phone the menu works by keyboard"),
    test("storage", "students who share a browser each get their own code"),
    test("workshop", "a find is told in steps, stays as a test"),
    test("xapi", "a state that can't be read stays"),
];

/// The ignored native tests that only `--deep` runs. The suite `native` runs the others, which are merely slow.
pub const DEEP_NATIVE: [&str; 5] = [
    "durability::the_engine_agrees_with_the_model_over_a_thousand_years",
    "exercised::each_rule_is_needed_in_some_run",
    "full::so_is_a_run_at_the_limit_on_events",
    "mutations::every_mutation_is_detected",
    "new_seeds_until_the_time_is_up",
];

const DATABASE_PAGE: Test = test("database", "a loss is shown, and its remedy is tried");
const FRONT_PAGE: Test = test("front", "following the caption by mouse");
const OWN_FILE: Test = test("own-file", "a typed file reaches each copy");
const RELOAD: Test = test("saved-work", "the biggest file survives");
const SAVED_PICTURE: Test = test("front", "Share saves the picture");
const SEARCH: Test = test("search", "the front page attacks its own cluster");
const SHARED_LINK: Test = test("front", "a shared link replays the run");
const STORY: Test = test("steps", "an example is told in steps");

/// The tests in `tests/site/` that the suite `smoke` runs. Together they use each part of the front page and of the lab.
pub const SMOKE: &[Test] = &[
    DATABASE_PAGE,
    FRONT_PAGE,
    OWN_FILE,
    RELOAD,
    SAVED_PICTURE,
    SEARCH,
    SHARED_LINK,
    STORY,
    test("figure", "a figure with a history draws the operations"),
    test("guide", "the six steps are taken"),
    test("presenting", "Share offers the author"),
    test("parts", "the main part has only"),
    test("parts", "the front page plays without any part"),
    test("parts", "the website and a built-in figure need neither"),
    test("parts", "a built-in figure plays its variations"),
    test("parts", "a figure with a scenario of its own gets the reader"),
    test("parts", "a figure with a scenario of its own gets the other protocols"),
    test("parts", "a figure whose story can't be downloaded"),
    test("parts", "the map and a lesson play without any part"),
    test("parts", "the lab, a challenge and the editor wait visibly"),
];

/// The tests in `npm/tests/` that CI leaves to `--full`, because they grade many solutions of the workshop, or
/// repeat with the package what the native command line is tested for.
pub const SLOW_NPM: &[Test] = &[
    test("classroom", "a class is graded as by the Rust program"),
    test("classroom", "an exercise is linted and packaged"),
    test("docs", "every command in the teaching docs works"),
    test("marks", "every check passes"),
    test("marks", "the check “"),
    test("marks", "the checks fail every mutant"),
    test("workshop", "two solutions pass; the starter gets nothing"),
];

/// The tests in `tests/cli/` that can't run on the npm command. They wait until the process handles signals, as Node
/// always does, so `npm/tests/cli.test.mjs` interrupts that command.
pub const NATIVE_CLI: &[Test] = &[test("interrupted", "")];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::project::Project;
    use crate::system::files;
    use crate::test::test_files;

    #[test]
    fn each_listed_test_is_in_its_file() {
        let project = Project::find().unwrap();
        let read = |path: String| files::read_text(&project.root().join(path)).unwrap();
        let in_browser = [JOURNEYS, SLOW_SITE, SMOKE].concat();
        for (folder, tests) in
            [(test_files::SITE, &in_browser[..]), (test_files::LAB, SLOW_LAB), (test_files::NPM, SLOW_NPM)]
        {
            for Test { file, name } in tests {
                assert!(!name.contains(|letter| r"\^$.|?*+()[]{}".contains(letter)), "{name} is no plain pattern");
                let text = read(format!("{folder}/{file}.test.mjs"));
                let declares = |line: &str| line.trim_start().starts_with("test(") && line.contains(name);
                assert!(text.lines().any(declares), "{file}: {name}");
            }
        }
    }
}
