//! *Import* inside a learning platform, which must not replace a first answer.

use replicarium_course::progress::{Draft, Shortening};

use super::tab::{Tab, exercise, read};

/// The exercises whose answers were left out.
fn import(tab: &mut Tab, from: &Tab) -> Vec<String> {
    tab.progress.import_keeping_answers(read(&from.all_answers()))
}

#[test]
fn a_wrong_first_answer_stays_whenever_and_to_whichever_revision_the_right_one_was_given() {
    for (revision, time) in [(2, 5), (2, 10), (2, 15), (1, 5)] {
        let mut held = Tab::default();
        held.submit(&exercise("memo-lesson", 2), false, 10);
        let before = held.standing("memo-lesson");
        let mut file = Tab::default();
        file.submit(&exercise("memo-lesson", revision), true, time);
        file.submit(&exercise("lose-memo", 2), true, time);
        assert_eq!(import(&mut held, &file), ["memo-lesson"]);
        assert_eq!(held.standing("memo-lesson"), before);
        assert!(held.standing("lose-memo").has_passed());
    }
}

#[test]
fn what_was_done_after_the_last_save_is_rescued() {
    let mut held = Tab::default();
    held.submit(&exercise("memo-lesson", 1), false, 1);
    held.submit(&exercise("lose-memo", 2), false, 1);
    held.submit(&exercise("in-a-row", 2), true, 1);
    let mut file = held.clone();
    for id in ["memo-lesson", "lose-memo", "in-a-row", "which-gone"] {
        file.submit(&exercise(id, 2), true, 2);
    }
    assert_eq!(import(&mut held, &file), Vec::<String>::new());
    for id in ["memo-lesson", "lose-memo", "in-a-row", "which-gone"] {
        assert!(held.standing(id).has_passed(), "{id}");
    }
}

#[test]
fn a_streak_does_not_replace_a_miss_at_one_of_its_variants() {
    let quiz = exercise("in-a-row", 2);
    let mut held = Tab::default();
    held.submit(&quiz, true, 1);
    let mut file = held.clone();
    file.submit(&quiz, true, 2);
    held.submit(&quiz, false, 3);
    assert_eq!(import(&mut held, &file), ["in-a-row"]);
    held.submit(&quiz, true, 4);
    assert_eq!(import(&mut held, &file), ["in-a-row"]);
    assert!(!held.standing("in-a-row").has_passed());
}

#[test]
fn a_file_brings_back_an_answer_that_found_no_room_but_raises_no_score() {
    for is_right in [true, false] {
        let mut held = Tab::default();
        held.learner = held.learner.on_platform(true);
        held.submit(&exercise("memo-lesson", 2), is_right, 1);
        let shorter = (1..).map_while(|steps| held.progress.shortened(steps, Shortening::Answers));
        held.progress = shorter.last().unwrap();
        let mut file = Tab::default();
        file.submit(&exercise("memo-lesson", 2), true, 1);
        import(&mut held, &file);
        let standing = held.standing("memo-lesson");
        assert_eq!((standing.has_passed(), standing.answers().count()), (is_right, usize::from(is_right)));
    }
}

#[test]
fn an_answer_that_is_locked_in_stays_before_the_try_is_complete() {
    let lesson = exercise("memo-lesson", 2);
    let mut file = Tab::default();
    file.submit(&lesson, true, 5);
    let mut wrong = Tab::default();
    wrong.submit(&lesson, false, 5);
    let mut draft = Draft::default();
    draft.revision = Some(2);
    draft.answers = wrong.standing("memo-lesson").latest_submission(&lesson).unwrap().answers;
    let mut held = Tab::default();
    held.progress.save_draft(&held.learner, "memo-lesson", draft.clone(), false, 1);
    assert_eq!(import(&mut held, &file), ["memo-lesson"]);

    let mut opened = Tab::default();
    opened.progress.save_draft(&opened.learner, "memo-lesson", Draft::default(), false, 9);
    held.progress.import_keeping_answers(opened.progress);
    assert_eq!(held.standing("memo-lesson").draft().unwrap().answers, draft.answers);
    assert_eq!(import(&mut held, &wrong), Vec::<String>::new());
}
