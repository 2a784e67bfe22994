//! Which tests of the browser and of the npm package run at which level. `docs/testing.md` describes the levels.

/// The tests in one file whose names contain a text.
#[derive(Clone, Copy)]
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

    /// The regular expression for Node's test runner.
    pub fn node_pattern(&self) -> Option<String> {
        let any = |tests: &[Test]| tests.iter().map(|test| test.name).collect::<Vec<_>>().join("|");
        match self {
            Self::Only(tests) => Some(any(tests)),
            Self::Except(tests) if tests.is_empty() => None,
            // A test also runs if its parent matches, and in Node 22 that may be the root.
            Self::Except(tests) => Some(format!("^(?!<root>$|$|.*(?:{}))", any(tests))),
            Self::Matching(filter) => Some((*filter).to_owned()),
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

/// The browser tests in one folder that `cargo xtask test` runs, and those that only `--full` runs.
pub struct BrowserTests {
    pub journeys: &'static [Test],
    pub layout_matrices: &'static [Test],
}

/// `tests/lab/`.
pub const LAB: BrowserTests = BrowserTests {
    journeys: &[
        test("branches", "branches_can_be_undone_and_survive_a_reload"),
        test("challenge", "a_write_is_lost_on_a_phone_by_stopping_at_its_ack"),
        test("commands", "a_line_runs_a_command_or_restarts_with_a_new_setting"),
        test("compare", "comparing_ack_levels_shows_the_outcomes_and_the_divergence"),
        test("course", "a_challenge_is_solved_and_a_reload_loses_nothing"),
        test("editor", "a_teacher_makes_an_exercise_from_a_run_and_a_learner_solves_it"),
        test("exports", "events_metrics_and_the_scenario_are_exported"),
        test("faults", "a_lost_file_is_explained_and_a_remedy_is_found_by_running_again"),
        test("faults", "the_audit_finds_the_single_copy_and_leaves_the_run_alone"),
        test("history", "a_stale_read_is_marked_and_its_bar_leads_to_its_moment"),
        test("lesson", "a_newcomer_takes_the_first_lesson_by_mouse"),
        test("measured", "metrics_reflect_a_failover"),
        test("policy", "the_protocol_is_chosen_with_its_own_settings_and_applied_by_a_rerun"),
        test("protocols", "a_forced_timeout_elects_another_leader"),
        test("scenario_file", "a_teacher_opens_a_scenario_of_their_own_and_shares_it"),
        test("spacetime", "the_causal_past_of_an_ack_is_highlighted_and_summarized"),
        test("stories", "a_dropped_file_is_downloaded_byte_for_byte_after_the_primary_died"),
        test("stories", "a_newcomer_kills_the_primary_and_sees_which_file_survives"),
        test("stories", "a_phone_shows_the_stage_first_and_can_do_the_same"),
        test("stories", "everything_can_be_done_by_keyboard"),
    ],
    layout_matrices: &[
        test("boxes", "nothing_overlaps"),
        test("challenge", "every_challenge_has_few_controls"),
        test("lesson", "every_lesson_shows_its_verdicts_without_scrolling"),
        test("lesson", "every_prediction_is_visible"),
    ],
};

/// `tests/site/`.
pub const SITE: BrowserTests = BrowserTests {
    journeys: &[
        DATABASE_PAGE,
        FRONT_PAGE,
        OWN_FILE,
        RELOAD,
        SAVED_PICTURE,
        SEARCH,
        SHARED_LINK,
        STORY,
        test("demo", "captions survive a reload"),
        test("figure", "one script and one element make a figure"),
        test("figure", "a Raft figure shows its timers and logs"),
        test("free-play", "copies are dragged"),
        test("front", "the gallery has an index by topic"),
        test("manual", "the search leads to a page with"),
        test("nines", "the page follows its inputs"),
        test("offline", "it works without a network after a visit"),
        test("page", "the example page opens an exercise"),
        test("placeholder", "clicks are confirmed at once"),
        test("scorm", "without a platform the assignment opens"),
        test("site", "every page has the header and a link preview"),
        test("workshop", "a find is told in steps, stays as a test"),
    ],
    layout_matrices: &[
        test("figure", "the whole cluster is in sight at every size"),
        test("figure-looks", "Raft fits a phone"),
        test("front", "three to eight servers fit every screen"),
        test("legibility", "every step of every story"),
        test("placeholder", "on every screen the picture has"),
    ],
};

const DATABASE_PAGE: Test = test("database", "a loss is shown, and its remedy is tried");
const FRONT_PAGE: Test = test("front", "following the caption by mouse");
const OWN_FILE: Test = test("own-file", "a typed file reaches each copy");
const RELOAD: Test = test("free-play", "a reload keeps the run");
const SAVED_PICTURE: Test = test("front", "Share saves the picture");
const SEARCH: Test = test("search", "the game starts healthy");
const SHARED_LINK: Test = test("front", "a shared link replays the run");
const STORY: Test = test("steps", "an example is told in steps");

/// The tests in `tests/site/` that CI runs on the optimized front page. Together they use each of its parts.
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
    test("parts", "the main part has only"),
    test("parts", "the front page plays without any part"),
    test("parts", "a figure with a scenario of its own gets the reader"),
    test("parts", "a figure with a scenario of its own gets the other protocols"),
    test("parts", "a figure whose story can't be downloaded"),
];

/// The tests in `npm/tests/` that CI leaves to `--full`, because they grade many solutions of the workshop.
pub const SLOW_NPM: &[Test] = &[
    test("marks", "every check passes"),
    test("marks", "the check “"),
    test("marks", "the checks fail every mutant"),
    test("workshop", "two solutions pass; the starter gets nothing"),
];

/// The tests in `tests/cli/` that CI also runs on the npm command.
pub const CLI_SAMPLE: &[Test] = &[test("check", ""), test("lost", ""), test("programs", ""), test("sweep", "")];

/// The tests in `tests/cli/` that can't run on the npm command. They wait until the process handles signals, as Node
/// always does, so `npm/tests/cli.test.mjs` interrupts that command.
pub const NATIVE_CLI: &[Test] = &[test("interrupted", "")];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::project::Project;
    use crate::{files, test_files};

    #[test]
    fn each_listed_test_is_in_its_file() {
        let project = Project::find().unwrap();
        let read = |path: String| files::read_text(&project.root().join(path)).unwrap();
        for Test { file, name } in [LAB.journeys, LAB.layout_matrices].concat() {
            assert!(read(format!("tests/lab/{file}.rs")).contains(&format!("fn {name}")), "{file}: {name}");
        }
        let in_browser = [SITE.journeys, SITE.layout_matrices, SMOKE].concat();
        for (folder, tests) in [(test_files::SITE, &in_browser[..]), (test_files::NPM, SLOW_NPM)] {
            for Test { file, name } in tests {
                assert!(!name.contains(|letter| r"\^$.|?*+()[]{}".contains(letter)), "{name} is no plain pattern");
                let text = read(format!("{folder}/{file}.test.mjs"));
                let declares = |line: &str| line.trim_start().starts_with("test(") && line.contains(name);
                assert!(text.lines().any(declares), "{file}: {name}");
            }
        }
    }
}
