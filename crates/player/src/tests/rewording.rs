//! Stored work opens again after every built-in scenario and exercise has been reworded.

use std::sync::Arc;

use replicarium_course::progress::{Draft, Learner, Progress, StoredProgress};
use replicarium_course::{BUILT_IN, Exercise, Submission};
use replicarium_scenario::Scenario;
use replicarium_session::{Branches, Opening, Session};
use replicarium_table::opening::finish;

use super::library::{add_caption, captions, killed};
use crate::demo::draft;
use crate::demo::identity::Identity;
use crate::demo::library::{KEY_PREFIX, Library};
use crate::source;

const PROSE_KEYS: [&str; 16] = [
    "title",
    "teaches",
    "story",
    "invitation",
    "note",
    "answer",
    "because",
    "summary",
    "goal",
    "explain",
    "ask",
    "belief",
    "feedback",
    "hint",
    "success",
    "label",
];
/// In other tables, `text` is a file's content or a whole scenario.
const TABLES_WITH_PROSE_TEXT: [&str; 5] = ["answer]]", "pause]]", "step]]", "[observe]", "[task]"];

/// Puts a word before each title, story, caption, question and option.
fn reworded(source: &str) -> String {
    let mut is_text_prose = true;
    let mut text = String::new();
    for line in source.split_inclusive('\n') {
        if line.starts_with('[') {
            is_text_prose = TABLES_WITH_PROSE_TEXT.iter().any(|table| line.trim_end().ends_with(table));
        }
        match line.split_once(" = \"") {
            Some((key, rest)) if PROSE_KEYS.contains(&key) || (key == "text" && is_text_prose) => {
                let quotes = if rest.starts_with("\"\"\n") { "\"\"\n" } else { "" };
                text.extend([key, " = \"", quotes, "So ", &rest[quotes.len()..]]);
            }
            _ => text.push_str(line),
        }
    }
    text
}

/// A built-in scenario as another release words it, and the identity that it has there.
fn in_other_release(scenario: &Scenario) -> (Arc<Scenario>, Identity) {
    let other = Scenario::parse_with(&scenario.file_name(), &reworded(&scenario.source), &scenario.overrides).unwrap();
    assert_ne!(other.title, scenario.title);
    let identity = Identity { name: Identity::from_scenario(scenario).name, ..Identity::from_scenario(&other) };
    (Arc::new(other), identity)
}

fn reopened(session: &Session) -> Session {
    Branches::from_bytes(&source::saved(session)).unwrap().session().clone()
}

/// The browser's local storage, from the frozen fixtures.
fn released_storage() -> serde_json::Map<String, serde_json::Value> {
    let text = include_str!("../../../../tests/fixtures/released/3faa378b/browser-storage.json");
    serde_json::from_str::<serde_json::Value>(text).unwrap()["localStorage"].as_object().unwrap().clone()
}

#[test]
fn captions_follow_a_saved_run_of_each_reworded_scenario() {
    let mut library = Library::default();
    for scenario in Scenario::all() {
        let (earlier, identity) = in_other_release(scenario);
        add_caption(&mut library, &killed(&earlier), &identity, &scenario.slug);
    }
    for scenario in Scenario::all() {
        // A saved run has only the name of a built-in scenario, so it opens with today's words.
        let run = reopened(&killed(scenario));
        assert!(Arc::ptr_eq(run.scenario(), scenario), "{}", scenario.slug);
        assert_eq!(captions(&library, &run, &Identity::from_scenario(scenario)), [scenario.slug.as_str()]);
    }
}

#[test]
fn a_run_with_changed_settings_keeps_its_old_words_and_its_captions() {
    for scenario in Scenario::all() {
        let changed = Arc::new(scenario.set("seed", "7").unwrap());
        let (first, first_identity) = in_other_release(&changed);
        let source = format!("# A later release.\n{}", first.source);
        let second = Arc::new(Scenario::parse_with(&first.file_name(), &source, &first.overrides).unwrap());
        let second_identity = Identity { name: first_identity.name.clone(), ..Identity::from_scenario(&second) };
        let mut library = Library::default();
        add_caption(&mut library, &killed(&first), &first_identity, "First");
        add_caption(&mut library, &killed(&second), &second_identity, "Second");
        for saved in [first, second, changed] {
            let run = reopened(&killed(&saved));
            assert_eq!(*run.scenario(), saved);
            assert_eq!(
                captions(&library, &run, &Identity::from_scenario(&saved)),
                ["First", "Second"],
                "{}",
                scenario.slug
            );
        }
    }
}

#[test]
fn the_captions_in_a_released_browser_survive_a_rewording() {
    let stored = released_storage().into_iter().filter(|(key, _)| key.starts_with(KEY_PREFIX));
    let library = Library(stored.map(|(key, text)| (key, text.as_str().unwrap().to_owned())).collect());
    let mut shown = Vec::new();
    for text in library.0.values() {
        let link = draft::Draft::from_json(text).unwrap().link.unwrap();
        let run = finish(Opening::from_link(&link).unwrap()).unwrap();
        let is_built_in = run.scenario().is_built_in();
        let identity =
            if is_built_in { in_other_release(run.scenario()).1 } else { Identity::from_scenario(run.scenario()) };
        shown.extend(captions(&library, &run, &identity));
    }
    assert_eq!(shown, ["Three servers have my file.", "Five servers have the order.", "A fourth server has joined."]);
}

fn exercise(id: &str, source: &str) -> Exercise {
    Exercise::parse(&format!("{id}.toml"), source).unwrap()
}

fn read(text: &str) -> Progress {
    let stored = StoredProgress::read("progress.toml", text).unwrap();
    assert!(stored.is_whole, "{text}");
    stored.progress
}

#[test]
fn drafts_answers_and_streaks_survive_a_rewording_of_each_exercise() {
    let learner = Learner::default();
    for (id, source) in BUILT_IN {
        let before = exercise(id, source).drawn(7).unwrap();
        let after = exercise(id, &reworded(source)).drawn(7).unwrap();
        assert_ne!(after.title, before.title);
        let mut submission = Submission::from_exercise(&before, before.solutions.first());
        for (old, new) in before.asked().zip(after.asked()) {
            assert_ne!(new.ask, old.ask, "{id}");
            submission.answers.extend(old.answers.first().map(|answer| (old.id.clone(), answer.id.clone())));
        }
        let mut draft = Draft::default();
        draft.seed = before.seed;
        draft.revision = Some(before.revision);
        draft.picked.clone_from(&submission.answers);
        draft.attempt = submission.text().unwrap();
        let mut progress = Progress::default();
        progress.open(&learner, &before, 1);
        progress.save_draft(&learner, id, draft, true, 2);
        let is_submitted = !submission.answers.is_empty() && progress.submit_answers(&learner, &before, &submission, 3);

        let standing = read(&progress.text()).standing(&learner, id);
        let draft = standing.draft().unwrap();
        assert!(draft.fits(&after), "{id}");
        Submission::read("attempt.toml", &draft.attempt).unwrap().check_belongs("attempt.toml", &after).unwrap();
        assert_eq!(standing.ungraded(&after), is_submitted.then_some(submission), "{id}");
        assert_eq!(standing.next_seed(&after), standing.next_seed(&before), "{id}");
    }
}

#[test]
fn the_marks_in_a_released_browser_are_earned_again_after_a_rewording() {
    let progress = read(released_storage()["replicarium-course"].as_str().unwrap());
    for id in ["waiting-for-some", "keep-the-website-up"] {
        let (_, source) = BUILT_IN.iter().find(|(known, _)| *known == id).unwrap();
        let standing = progress.standing(&Learner::default(), id);
        let after = exercise(id, &reworded(source));
        let submission = standing.best_submission(Some(&after)).unwrap();
        let after = after.drawn(submission.seed).unwrap();
        assert!(standing.has_passed() && after.check_try(&submission).unwrap().passed, "{id}");
    }
}
