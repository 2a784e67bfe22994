//! Progress that an earlier release stored opens with the same meaning, and earns the same marks.

use std::collections::BTreeMap;

use replicarium_course::progress::{Draft, Learner, Progress, Step};
use replicarium_course::{BUILT_IN, CourseSubmission, Exercise, Submission};

use super::tab::{Tab, read};
use crate::class::file;
use crate::replicarium;

const FIRST: &str = include_str!("../../fixtures/released/fa610d4f/progress.toml");
const WITH_REVISIONS: &str = include_str!("../../fixtures/released/44d605f6/progress.toml");
const WITH_STREAK: &str = include_str!("../../fixtures/released/formats/progress-with-streak.toml");
const ALL_ANSWERS: &str = include_str!("../../fixtures/released/formats/course-answers.toml");
const BEFORE_REVISION: &str = include_str!("../../fixtures/released/869d3d05/progress.toml");
const VERSION_2: &str = include_str!("../../fixtures/released/formats/progress-2.toml");

fn tab(text: &str) -> Tab {
    let progress = read(text);
    Tab { learner: Learner::new(None, progress.student().map(str::to_owned)), progress }
}

fn draft(tab: &Tab, id: &str) -> Draft {
    tab.standing(id).draft().expect("it has a draft").clone()
}

fn answers(pairs: &[(&str, &str)]) -> BTreeMap<String, String> {
    pairs.iter().map(|&(id, answer)| (id.into(), answer.into())).collect()
}

/// The score and the number of tries that `grade` gives the file in a built-in exercise.
fn result(id: &str, text: &str) -> String {
    let rows = replicarium(&["grade", id, &file("upgraded.toml", text.as_bytes()), "--format", "json"]).json();
    format!("{} on try {}", rows[0]["grade"]["score"], rows[0]["tries"])
}

#[test]
fn opening_every_exercise_and_saving_keeps_each_mark() {
    let fixtures: [(&str, &[(&str, &str)]); 6] = [
        (FIRST, &[("lose-an-ok", "3 on try 3")]),
        (WITH_REVISIONS, &[("lose-an-ok", "1 on try 1"), ("waiting-for-some", "1 on try null")]),
        (WITH_STREAK, &[("who-wins-the-vote", "0 on try 3")]),
        (ALL_ANSWERS, &[("waiting-for-some", "1 on try 1")]),
        (BEFORE_REVISION, &[("failover", "1 on try 1")]),
        (VERSION_2, &[("failover", "1 on try 1"), ("lose-an-ok", "3 on try 2")]),
    ];
    for (text, marks) in fixtures {
        let mut tab = tab(text);
        let ids: Vec<String> = tab.progress.ids().map(str::to_owned).collect();
        for id in &ids {
            // A workshop task needs the npm package.
            if let Some((_, source)) = BUILT_IN.iter().find(|(known, _)| known == id) {
                tab.open(&Exercise::parse(&format!("{id}.toml"), source).expect("it is valid"), 5);
            }
        }
        tab.progress = read(&tab.progress.text_with_summary(&tab.learner));
        let answered = |text: &str| CourseSubmission::read("a.toml", text).expect("it opens").ids().collect::<String>();
        assert_eq!(answered(&tab.all_answers()), answered(text));
        for (id, mark) in marks {
            for saved in [text, &tab.progress.text(), &tab.all_answers()] {
                assert_eq!(result(id, saved), *mark, "{id} in {saved}");
            }
        }
    }
}

#[test]
fn the_first_release_keeps_every_step_answer_and_attempt() {
    let mut tab = tab(FIRST);
    assert_eq!((tab.progress.last(), tab.progress.name(&tab.learner)), (Some("lose-an-ok"), Some("Ada \"L.\" Müller")));
    let steps: Vec<&str> = tab.progress.ids().map(|id| draft(&tab, id).step.word()).collect();
    assert_eq!(steps, ["predict", "work", "challenge", "observe", "why", "happened"]);
    let lesson = draft(&tab, "the-ack");
    assert_eq!((lesson.picked, lesson.answers), (answers(&[("waited", "both")]), answers(&[("version", "v1")])));
    let challenge = draft(&tab, "lose-an-ok");
    assert_eq!((challenge.seed, challenge.graded, challenge.hints), (61, true, 2));
    let attempt = Submission::read("attempt.toml", &challenge.attempt).expect("it opens");
    assert_eq!(attempt.commands.len(), 3);
    // The file doesn't say whether this attempt is the one that solved it.
    assert_eq!((tab.standing("lose-an-ok").is_done(), tab.standing("lose-an-ok").score()), (true, None));
    let source = include_str!("../../../exercises/revisions/1/lose-an-ok.toml");
    let exercise = Exercise::parse("lose-an-ok.toml", source).expect("it is valid");
    tab.progress.regrade_attempt(&tab.learner, &attempt, &exercise.check_try(&attempt).expect("it can be graded"));
    assert!(tab.standing("lose-an-ok").has_passed());
    assert_eq!(read(&tab.progress.text()), tab.progress);
}

#[test]
fn the_student_the_revisions_and_the_shown_variants_are_kept() {
    let tab = tab(WITH_REVISIONS);
    assert_eq!(tab.progress.student(), Some("S1042"));
    let lesson = draft(&tab, "waiting-for-some");
    assert_eq!((lesson.seed, lesson.revision, lesson.step), (2_199_487_775, Some(3), Step::Why));
    assert!(tab.standing("waiting-for-some").has_passed());
    assert_eq!(draft(&tab, "one-copy").picked, answers(&[("read", "older")]));
    let source = include_str!("../../../exercises/revisions/1/how-long-it-waits.toml");
    let shown = Exercise::parse("how-long-it-waits.toml", source).and_then(|one| one.drawn(2_376_819_160));
    let standing = tab.standing("how-long-it-waits");
    assert_eq!((standing.tries(), standing.counts(&shown.expect("it is valid"))), (2, false));
    assert_eq!(read(&tab.progress.text()), tab.progress);
}

#[test]
fn a_second_answer_doesnt_count_when_the_first_is_deleted_from_the_file() {
    let stored = "progress = 1\n[exercise.x]\nseed = 1\nstep = 'why'\ndone = true\ntries = 2\n\
                  streak = { first_seed = 1, start = 0, answers = [{ q = 'first' }], tries = 1 }\n\
                  answers = { q = 'second' }\n";
    let tab = tab(stored);
    assert_eq!(draft(&tab, "x").answers, answers(&[("q", "second")]));
    // The file that is handed in lacks the second answer, so there is none to fall back on.
    let saved = tab.all_answers();
    assert!(saved.contains("\"first\"") && !saved.contains("second"), "{saved}");
}

#[test]
fn a_platforms_earlier_scores_count_there_even_without_their_answers() {
    let progress: Progress = read(&format!("{FIRST}\n\u{c}{}", r#"{"best":{"lose-an-ok":1,"the-ack":0.25}}"#));
    let percent = |learner| progress.standing(&learner, "the-ack").score().map(|score| score.out_of(100));
    assert_eq!([percent(Learner::default().on_platform(true)), percent(Learner::default())], [Some(25), None]);
}

#[test]
fn version_2_keeps_each_students_name_tries_and_draft() {
    let progress = read(VERSION_2);
    assert_eq!(VERSION_2, progress.text_with_summary(&Learner::new(None, Some("S2".to_owned()))));
    assert_eq!((progress.generation(), progress.last(), progress.student()), (1, Some("lose-an-ok"), Some("S2")));
    let [first, second] = ["s1", "s2"].map(|id| Learner::new(None, Some(id.to_owned())));
    assert_eq!([progress.name(&first), progress.name(&second)], [Some("Student A"), Some("Student B")]);
    assert_eq!([&first, &second].map(|one| progress.standing(one, "lose-an-ok").has_passed()), [false, true]);
    assert_eq!(progress.standing(&second, "lose-an-ok").draft().map(|draft| draft.hints), Some(1));
}

#[test]
fn a_backup_with_two_students_keeps_the_work_of_each() {
    let text = include_str!("../../fixtures/released/a496fd34/progress.toml");
    let progress = read(text);
    assert_eq!(progress.text(), text);
    for id in ["S-1001", "S-1002"] {
        let student = Learner::new(Some("week-3".to_owned()), Some(id.to_owned()));
        assert_eq!(progress.standing(&student, "lose-an-ok").answers().count(), 1, "{id}");
    }
    assert!(progress.standing(&Learner::default(), "size-the-quorums").has_passed());
}
