//! Single stories of tabs, revisions and student IDs.

use replicarium_course::Exercise;
use replicarium_course::progress::{Assigned, Draft, Learner, Progress, StoredProgress};

use super::tab::{KEY, Tab, course, exercise, folder_of, gradebook, read, student};
use crate::replicarium;

fn notes(name: &str, file: String, options: &[&str]) -> String {
    let files = folder_of(name, &[("a.toml".to_owned(), file)]);
    replicarium(&[&["grade", &course(name), &files, "--format", "csv"], options].concat()).out
}

#[test]
fn a_platforms_score_follows_the_total_when_an_exercise_is_added() {
    let mut tab = Tab::default();
    tab.submit(&exercise("lose-memo", 1), true, 1);
    let before = [Assigned::new("lose-memo", Some(4))];
    assert!(tab.progress.mark(&tab.learner, &before).has_passed);
    let mark = tab.progress.mark(&tab.learner, &[before[0].clone(), Assigned::new("which-gone", Some(4))]);
    assert_eq!((mark.score, mark.has_passed, mark.is_complete), (0.5, false, false));
}

#[test]
fn a_file_of_another_kind_is_named() {
    let error = StoredProgress::read("week-3.toml", "version = 2").map(drop).unwrap_err();
    assert_eq!(error.to_string(), "week-3.toml is not a progress file");
}

#[test]
fn opening_an_exercise_is_no_new_work() {
    let mut tab = Tab::default();
    tab.submit(&exercise("lose-memo", 3), false, 1);
    let before = tab.progress.without_visits();
    tab.open(&exercise("which-gone", 3), 2);
    tab.open(&exercise("lose-memo", 3), 3);
    assert_eq!(tab.progress.without_visits(), before);
    tab.progress.save_draft(&tab.learner, "which-gone", Draft::default(), false, 4);
    assert_ne!(tab.progress.without_visits(), before);
}

#[test]
fn an_excerpt_has_one_students_chosen_exercises_and_names_nobody_outside_an_assignment() {
    let named = "submission = 1\nexercise = 'lose-memo'\nrevision = 3\nengine = '1'\nseed = 1\nname = 'Visitor'\n";
    let stored = format!("progress = 2\n[[record]]\nexercise = 'lose-memo'\n[[record.try]]\ntext = {named:?}");
    let mut tab = Tab { progress: read(&stored), ..Tab::default() };
    for (time, id) in [(1, "s-1"), (2, "s-2")] {
        tab.switch_to(student(id), time);
        tab.progress.set_name(&tab.learner, &format!("Name of {id}"), time);
        tab.submit(&exercise("lose-memo", 3), true, time);
        tab.submit(&exercise("which-gone", 3), true, time);
    }
    let chosen = ["lose-memo".to_owned()].into();
    let excerpt = read(&tab.progress.excerpt(&tab.learner, &chosen).text());
    assert!(excerpt.standing(&tab.learner, "lose-memo").has_passed());
    assert_eq!(excerpt.name(&tab.learner), Some("Name of s-2"));
    let text = excerpt.text();
    assert!(["s-1", "which-gone", "Visitor"].iter().all(|word| !text.contains(word)), "{text}");

    let text = tab.progress.excerpt(&Learner::new(None, Some("s-2".to_owned())), &chosen).text();
    assert!(text.contains("submission = 1") && !text.contains("s-2") && !text.contains("Visitor"), "{text}");
}

#[test]
fn a_second_id_gets_its_own_answers_and_the_teacher_hears_of_the_first() {
    let mut tab = Tab::new(student("a"), 1);
    tab.progress.set_name(&tab.learner, "Student A", 1);
    tab.submit(&exercise("which-gone", 3), false, 2);
    tab.submit(&exercise("lose-memo", 3), true, 3);
    tab.switch_to(student("B"), 4);
    assert!(tab.submit(&exercise("which-gone", 3), true, 5));
    assert!(!tab.all_answers().contains("Student A"));
    let options = ["--assignment-key", KEY, "--first-try"];
    assert_eq!(gradebook("second-id", &[("a.toml".to_owned(), tab.all_answers())], &options), [["", "", "4", "", "4"]]);
    let notes = notes("second-id", tab.all_answers(), &options);
    assert!(notes.contains("Another student ID had tried this exercise in the same browser."), "{notes}");
    tab.switch_to(student(" A"), 6);
    assert!(tab.standing("lose-memo").has_passed());
}

#[test]
fn practice_outside_an_assignment_stays_saved_but_is_no_first_try() {
    let mut tab = Tab::default();
    tab.submit(&exercise("memo-lesson", 3), true, 1);
    tab.switch_to(student("a"), 2);
    assert!(tab.standing("memo-lesson").is_answered_elsewhere());
    assert!(tab.submit(&exercise("memo-lesson", 3), false, 3));
    assert!(!tab.standing("memo-lesson").has_passed());
    assert!(notes("outside", tab.all_answers(), &["--assignment-key", KEY]).contains("Submitted on try 2."));
    tab.switch_to(Learner::new(None, Some("a".to_owned())), 4);
    assert!(tab.standing("memo-lesson").has_passed());
}

#[test]
fn the_answer_to_a_renamed_exercise_is_handed_in_and_noted() {
    let mut tab = Tab::default();
    tab.submit(&exercise("old-name", 1), true, 1);
    tab.submit(&exercise("lose-memo", 1), true, 2);
    let notes = notes("renamed", tab.all_answers(), &[]);
    assert!(notes.contains("old-name, which the course doesn't have"), "{notes}");
}

#[test]
fn opening_an_exercise_replaces_no_imported_draft() {
    let mut draft = Draft::default();
    draft.hints = 2;
    let mut elsewhere = Tab::default();
    elsewhere.progress.save_draft(&elsewhere.learner, "lose-memo", draft, false, 10);
    let mut tab = Tab::default();
    tab.open(&exercise("lose-memo", 1), 20);
    tab.progress.import(elsewhere.progress);
    assert_eq!(tab.standing("lose-memo").draft().map(|draft| draft.hints), Some(2));
}

#[test]
fn an_exported_file_survives_an_erasure_but_another_tab_doesnt() {
    let mut tab = Tab::default();
    tab.submit(&exercise("lose-memo", 1), true, 1);
    let before = tab.progress.clone();
    tab.progress.erase(&tab.learner);
    tab.progress.merge(before.clone());
    assert!(!tab.progress.has_work());
    tab.progress.import(read(&before.text()));
    assert!(tab.standing("lose-memo").has_passed());
}

#[test]
fn a_backup_has_the_present_students_work_and_no_trace_of_another() {
    let mut tab = Tab::new(student("first-id"), 1);
    tab.progress.set_name(&tab.learner, "First Name", 1);
    tab.submit(&exercise("lose-memo", 1), true, 2);
    tab.switch_to(student("second-id"), 3);
    tab.progress.set_name(&tab.learner, "Second Name", 3);
    tab.submit(&exercise("which-gone", 1), true, 4);
    tab.open(&exercise("memo-lesson", 1), 5);
    let text = tab.progress.backup(&tab.learner).text();
    for trace in ["first-id", "First Name", "lose-memo"] {
        assert!(!text.contains(trace), "{text}");
    }
    for id in ["which-gone", "memo-lesson"] {
        assert_eq!(read(&text).standing(&tab.learner, id), tab.standing(id));
    }
}

/// Progress of a visitor without an ID and then of two students, as a later version might write it.
fn newer_shared_text() -> String {
    let mut tab = Tab::default();
    tab.submit(&exercise("memo-lesson", 1), true, 1);
    for (time, id, solved) in [(2, "Ada", "lose-memo"), (3, "Bob", "which-gone")] {
        tab.switch_to(student(id), time);
        tab.progress.set_name(&tab.learner, &format!("Name of {id}"), time);
        tab.submit(&exercise(solved, 1), true, time);
    }
    tab.progress.text_with_summary(&tab.learner).replace("progress = 2", "progress = 3")
}

#[test]
fn unreadable_text_gives_each_student_only_their_own_work_and_keeps_the_rest() {
    let text = newer_shared_text();
    let divide = |text: &str, learner: &Learner| Progress::default().divide_unreadable(text, learner);
    let traces = |text: &str| -> Vec<&str> {
        let text = text.to_lowercase();
        ["ada", "bob", "memo-lesson", "lose-memo", "which-gone"].into_iter().filter(|one| text.contains(one)).collect()
    };
    assert_eq!(divide(&text, &student("Eve")), None);
    assert_eq!(traces(&divide(&text, &Learner::default()).unwrap().own), ["memo-lesson"]);
    let bob = divide(&text, &student("bob")).unwrap();
    assert_eq!(traces(&bob.own), ["bob", "which-gone"]);
    let rest = bob.rest.unwrap();
    assert_eq!(rest.len() + bob.own.len(), text.len() + "progress = 3\n".len());
    assert_eq!(divide(&rest, &student("bob")), None);
    let ada = divide(&rest, &student("Ada")).unwrap();
    assert_eq!(traces(&ada.own), ["ada", "memo-lesson", "lose-memo"]);
    let repaired = read(&ada.own.replace("progress = 3", "progress = 2"));
    assert!(repaired.standing(&student("Ada"), "lose-memo").has_passed());
}

#[test]
fn damage_gives_no_student_the_work_of_another() {
    let text = newer_shared_text();
    let joined = text.replace("[[record]]\nexercise = \"which-gone\"", "exercise = \"which-gone\"");
    let unclosed = text.replace("\nstudent = \"bob\"", "\nstudent = \"bob");
    for damaged in [joined, unclosed] {
        assert_ne!(damaged, text);
        let own = Progress::default().divide_unreadable(&damaged, &student("Ada")).unwrap().own;
        assert!(!own.contains("which-gone") && !own.contains("Bob"), "{own}");
    }
}

#[test]
fn text_with_any_part_that_would_be_lost_is_not_whole() {
    let is_whole = |text: &str| StoredProgress::read("a.toml", text).is_ok_and(|stored| stored.is_whole);
    let with = |fields: &str| format!("progress = 1\n[exercise.a]\nseed = 1\n{fields}");
    assert!(is_whole(&with("step = 'work'")));
    let damaged = ["step = 'review'", "step = 'work'\nattempt = '?'", "step = 'work'\nfoo = 1"].map(with);
    let others =
        ["", "hello", "progress = 3", "progress = 1\nfoo = 1", "progress = 2\nfoo = 1", "progress = 2\n\u{c}?"];
    for text in damaged.iter().map(String::as_str).chain(others) {
        assert!(!is_whole(text), "{text}");
    }
}

#[test]
fn a_renamed_exercise_has_its_mark_again_under_its_first_name() {
    let mut tab = Tab::default();
    tab.submit(&exercise("lose-memo", 1), true, 1);
    tab.submit(&exercise("new-name", 1), false, 2);
    tab.progress = read(&tab.progress.text());
    assert!(tab.standing("lose-memo").has_passed());
}

#[test]
fn in_practice_a_slip_takes_back_one_variant_and_earns_no_points() {
    let short = exercise("in-a-row", 3);
    let exercise =
        Exercise::parse(&short.file, &short.source.replace("streak = 2", "streak = 4")).expect("it is valid");
    let counts = |tab: &mut Tab| {
        [(1, true), (2, true), (3, true), (4, false), (5, true), (6, true)].map(|(now, is_right)| {
            tab.submit(&exercise, is_right, now);
            tab.standing("in-a-row").streak(&exercise).practice_length()
        })
    };
    let mut tab = Tab::default();
    assert_eq!(counts(&mut tab), [1, 2, 3, 2, 3, 4]);
    let handed_in = tab.all_answers() + &tab.submission("in-a-row").expect("it has an answer");
    assert!(!handed_in.contains("carried"), "{handed_in}");
    tab.progress.import(read(&tab.all_answers()));
    let standing = tab.standing("in-a-row");
    let streak = standing.streak(&exercise);
    assert_eq!((standing.is_done(), standing.has_passed()), (true, false));
    assert_eq!((streak.practice_length(), streak.length()), (4, 2));
    tab.submit(&exercise, true, 7);
    tab.submit(&exercise, true, 8);
    assert!(tab.standing("in-a-row").has_passed());

    for learner in [student("a"), Learner::default().in_assessment(true)] {
        let mut graded = Tab::new(learner, 1);
        assert_eq!(counts(&mut graded)[4..], [1, 2]);
        assert!(!graded.standing("in-a-row").is_done());
    }
}
