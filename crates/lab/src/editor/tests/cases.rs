use replicarium_course::{Exercise, Field, Kind, Submission};
use replicarium_engine::sim::{Content, Time};
use replicarium_player::privacy::disk_files;
use replicarium_player::view::run_controls::UndoStep;
use replicarium_scenario::{TimedCommand, command_from_text};

use super::teacher::{Teacher, give, paused_run, play};
use crate::editor::edit::{Edit, Input, Requirement};
use crate::editor::state::{CopyStatus, Message};
use crate::editor::storage::StoredDraft;

const KILL: &str = "kill = 'S1'";
const TWO_COPIES: &str = "set_copies = { file = 'draft.txt', copies = 2 }";

impl Teacher {
    #[track_caller]
    fn choose(&mut self, part: &str) {
        let says: Vec<String> = self.editor.suggestions().iter().map(|condition| condition.says()).collect();
        let index = says.iter().position(|says| says.contains(part)).unwrap_or_else(|| panic!("{says:?}"));
        self.press(self.suggestions().swap_remove(index));
    }

    #[track_caller]
    fn expect_refusal(&mut self, parts: [&str; 2]) {
        let reason = self.save_copy().map(|copy| copy.source).unwrap_err();
        assert!(parts.iter().all(|part| reason.contains(part)), "{reason}");
        assert_eq!(self.press(Message::SaveWithSolutions), Some(self.file()));
        self.type_in(Input::UploadedTo, "https://example.org/my-exercise.toml");
        assert!(matches!(self.editor.copy, CopyStatus::Refused(_)), "there is no link either");
    }
}

fn lose_the_draft() -> Teacher {
    let mut teacher = Teacher::new("free-play");
    teacher.visit_lab(|lab| assert!(give(lab, KILL)));
    teacher.choose("draft.txt is lost");
    teacher.write_texts();
    teacher
}

fn with_wrong_attempts() -> Teacher {
    let mut teacher = lose_the_draft();
    teacher.press(Message::Near);
    for number in [1, 2] {
        teacher.press(Message::AddWrong(0));
        teacher.write(&format!("wrong[{number}].belief"), "Every server has every file.");
    }
    assert_eq!(teacher.manuscript().entries("wrong").len(), 2);
    teacher
}

/// A build challenge from a run with these commands, half a second apart.
fn build(commands: &[&str]) -> Teacher {
    let mut teacher = Teacher::new("free-play");
    teacher.press(Message::Kind(Kind::Build));
    teacher.visit_lab(|lab| {
        for command in commands {
            assert!(give(lab, command), "{command}");
            play(lab, 500);
        }
    });
    teacher.press(Message::Import);
    teacher.write_texts();
    teacher
}

/// The score of a learner who gives these commands at once.
fn score(copy: &Exercise, commands: &[&str]) -> u32 {
    let at_once = |text: &&str| TimedCommand { at: Time::ZERO, command: command_from_text(text, 1).unwrap() };
    copy.check_try(&Submission { commands: commands.iter().map(at_once).collect(), ..Submission::new(copy) })
        .unwrap()
        .score
}

#[test]
fn changing_the_type_and_back_gives_the_same_exercise_even_in_a_new_tab() {
    let mut teacher = with_wrong_attempts();
    let file = teacher.file();
    for kind in Kind::ALL {
        teacher.press(Message::Kind(kind));
        assert!(teacher.editor.has_imported, "{kind:?} has the run");
        teacher.reopen();
        teacher.press(Message::Kind(Kind::Break));
        assert_eq!(teacher.file(), file, "{kind:?}");
    }
    let copy = teacher.save_copy().unwrap();
    assert_eq!([score(&copy, &[]), score(&copy, &[KILL])], [0, 1]);
}

#[test]
fn another_copy_is_the_solution_of_a_build_challenge() {
    let mut teacher = build(&[TWO_COPIES, KILL]);
    teacher.choose("lost");
    let copy = teacher.save_copy().unwrap();
    let three_copies = TWO_COPIES.replace('2', "3");
    assert_eq!([score(&copy, &[]), score(&copy, &[TWO_COPIES]), score(&copy, &[&three_copies])], [0, 1, 1]);
    assert!(!copy.source.contains("copies = 2"), "{}", copy.source);
}

#[test]
fn learners_can_add_a_copy_to_a_file_that_the_teacher_has_created() {
    let write = "write = { file = 'new.txt', text = 'a', copies = 'one server S2', adjustable = true }";
    let mut teacher = build(&[write, "set_copies = { file = 'new.txt', copies = 2 }", "kill = 'S2'"]);
    teacher.choose("lost");
    assert!(teacher.save_copy().unwrap().scenario.file_names().contains(&"new.txt".to_owned()));
}

#[test]
fn a_setting_that_was_changed_during_the_run_is_a_setting_for_learners() {
    let teacher = build(&["policy = { failover = 'manual' }", KILL]);
    let exercise = teacher.editor.reading.exercise.as_ref().unwrap();
    assert_eq!(exercise.allowed.settings, ["policy.failover"]);
    assert_eq!(exercise.solutions[0].overrides[0].key, "policy.failover");
    assert!(exercise.allowed.commands.is_empty() && exercise.solutions[0].commands.is_empty());
    assert_eq!(exercise.criteria[0].commands.len(), 1);
}

#[test]
fn importing_a_run_keeps_typed_work() {
    let mut teacher = with_wrong_attempts();
    teacher.press(Message::Edit(Edit::ToggleCommand("read".to_owned())));
    teacher.write("allow.because", "Mine");
    teacher.write("solution[1].title", "My way");
    teacher.type_in(Input::Duration, "3 s");
    teacher.type_in(Input::UploadedTo, "https://example.org/my-exercise.toml");
    let file = teacher.file();
    teacher.visit_lab(|_| {});
    assert!(teacher.editor.has_imported);
    teacher.reopen();
    teacher.visit_lab(|lab| assert!(give(lab, "kill = 'S2'")));
    teacher.press(Message::Import);
    let one_kill = r#"{ time = "500 ms", kill = "S1" }"#;
    let two_kills = format!(r#"{one_kill}, {{ time = "500 ms", kill = "S2" }}"#);
    assert_eq!(teacher.file(), file.replacen(one_kill, &two_kills, 1).replace("faults = 1", "faults = 2"));
    assert_eq!(teacher.editor.draft().uploaded_to, "https://example.org/my-exercise.toml");
}

#[test]
fn every_suggestion_lasts_and_is_met_by_the_teachers_move_at_any_time() {
    let mut teacher = Teacher::new("free-play");
    teacher.visit_lab(|lab| assert!(give(lab, KILL)));
    teacher.write_texts();
    let suggestions = teacher.suggestions();
    assert!(suggestions.len() > 2);
    for suggestion in suggestions {
        let mut fork = teacher.fork();
        fork.press(suggestion.clone());
        assert_eq!(score(&fork.save_copy().unwrap(), &[KILL]), 1, "{suggestion:?}");
    }
    teacher.type_in(Input::Duration, "510 ms");
    let known = &teacher.editor.known;
    let outage = known.facts.iter().find(|fact| fact.condition.says() == "notes.txt is unavailable").unwrap();
    assert!(outage.is_so && !teacher.editor.suggestions().contains(&&outage.condition));
}

#[test]
fn a_refusal_names_its_cause_and_its_cure() {
    let teacher = lose_the_draft();
    let typed = |input, text: &str| Edit::Type(input, text.to_owned());
    let guarantees = Edit::AddCriterion { title: "Guarantees".to_owned(), requirement: Requirement::Invariants };
    let safe = replicarium_scenario::Condition::read("verdict = 'safe'").unwrap();
    for (edit, parts) in [
        (typed(Input::Line("title".to_owned()), ""), ["isn’t complete", "The check lists"]),
        (Edit::Remove("solution[1]".to_owned()), ["no solution", "import that run"]),
        (typed(Input::Duration, "500 ms"), ["acts at", "Increase the duration"]),
        (Edit::ToggleCommand("kill".to_owned()), ["kill is locked", "What learners can do"]),
        (Edit::AddCondition("criterion[1].expect".to_owned(), safe), ["doesn’t meet “draft.txt", "Remove that"]),
        (guarantees, ["does nothing would earn the points for “Guarantees”", "Tick the box"]),
    ] {
        let mut fork = teacher.fork();
        fork.press(Message::Edit(edit));
        fork.expect_refusal(parts);
    }
    let mut unchanged = build(&[KILL]);
    unchanged.press(Message::Edit(Edit::AddCriterion { title: "A".to_owned(), requirement: Requirement::Invariants }));
    unchanged.expect_refusal(["no solution that changes the design", "a file’s copies"]);
}

#[test]
fn a_question_needs_exactly_one_correct_answer() {
    let mut teacher = lose_the_draft();
    teacher.press(Message::Kind(Kind::Diagnose));
    teacher.write("question[1].ask", "Is it safe?");
    let condition = |text| replicarium_scenario::Condition::read(text).unwrap();
    let add = |number, text| {
        Message::Edit(Edit::AddCondition(format!("question[1].answer[{number}].expect"), condition(text)))
    };
    for number in [1, 2] {
        teacher.write(&format!("question[1].answer[{number}].text"), "Maybe");
        teacher.press(add(number, "verdict = 'safe'"));
    }
    teacher.expect_refusal(["“Is it safe?” has 0 correct answers", "exactly one"]);
    teacher.press(Message::Edit(Edit::Remove("question[1].answer[2].expect[1]".to_owned())));
    teacher.press(add(2, "file = 'draft.txt', verdict = 'lost after it was acknowledged'"));
    assert_eq!(teacher.save_copy().unwrap().questions.len(), 1);
}

#[test]
fn a_draft_without_extras_opens_whole_and_its_leak_can_be_removed() {
    let mut manuscript = with_wrong_attempts().manuscript().clone();
    manuscript.set("criterion[1].at", Field::List(manuscript.entries("solution[1].at").to_vec()));
    let mut teacher = Teacher::new("free-play");
    teacher.stored = Some(StoredDraft { file: format!("week-3\n{}", manuscript.text()), extras: None });
    teacher.reopen();
    assert_eq!((teacher.editor.draft().name.as_str(), teacher.file()), ("week-3", manuscript.text()));
    teacher.expect_refusal(["does nothing would earn", "performs the learner’s action itself"]);
    teacher.press(Message::Edit(Edit::Remove("criterion[1].at[1]".to_owned())));
    assert_eq!(score(&teacher.save_copy().unwrap(), &[]), 0);

    teacher.visit_lab(|lab| {
        *lab = paused_run("free-play");
        assert!(give(lab, "wipe = 'S1'"));
    });
    teacher.press(Message::Import);
    assert_eq!(teacher.manuscript().entries("solution")[1..], *manuscript.entries("solution"));
}

/// Browsers hold this text, so it must never be edited.
#[test]
fn the_extras_of_version_1_keep_opening() {
    let extras = r#"{"version":1,"uploaded_to":"https://example.org/a.toml",
        "prefilled":{"values":{"seed":"61"},"duration":"3 s","allowed":["set_copies"],"solution":{"set":[],"at":[]},
            "tests":["time = \"1 s\", kill = \"S1\""]},
        "other_types":[{"file":"kind = \"break\"\n[allow]\nbecause = \"Mine\"\n",
            "prefilled":{"values":{},"duration":"","allowed":[],"solution":null,"tests":null}}]}"#;
    let stored = StoredDraft { file: "a\nkind = \"build\"\n".to_owned(), extras: Some(extras.to_owned()) };
    let draft = stored.open().unwrap();
    assert_eq!(draft.uploaded_to, "https://example.org/a.toml");
    assert_eq!(draft.prefilled.tests(&draft.manuscript), [Field::entry("time = '1 s', kill = 'S1'").unwrap()]);
    assert_eq!(draft.other_types[0].manuscript.said("allow.because"), "Mine");
}

#[test]
fn undo_takes_back_a_series_of_keys_but_not_the_text_before_a_deletion() {
    let mut teacher = Teacher::new("free-play");
    for text in ["L", "Lo", "Lose", "Los", "", "K"] {
        teacher.write("title", text);
    }
    teacher.press(Message::StartOver);
    let mut titles = |step, count| -> Vec<String> {
        let title = |_| {
            teacher.press(Message::Step(step));
            teacher.manuscript().said("title").to_owned()
        };
        (0..count).map(title).collect()
    };
    assert_eq!(titles(UndoStep::Undo, 4), ["K", "", "Lose", ""]);
    assert_eq!(titles(UndoStep::Redo, 3), ["Lose", "", "K"]);
}

#[test]
fn a_change_that_could_not_be_opened_again_is_refused() {
    let mut teacher = Teacher::new("free-play");
    teacher.write("title", "Mine");
    teacher.write("text", &"a".repeat(300_000));
    assert!(teacher.editor.status.as_ref().unwrap().text.contains("at most 256 KiB"));
    teacher.reopen();
    assert_eq!(teacher.manuscript().said("title"), "Mine");
}

#[test]
fn an_imported_run_has_typed_texts_but_no_file_from_the_disk_and_no_deleted_one() {
    let long = "A long secret. ".repeat(1_000);
    let mut teacher = Teacher::new("free-play");
    teacher.press(Message::Kind(Kind::Diagnose));
    for text in ["A short secret", &long] {
        disk_files::remember(&Content::new(text.as_bytes()));
    }
    teacher.visit_lab(|lab| {
        let files = [("a", "A short secret"), ("b", long.as_str()), ("c", "A deleted secret"), ("d", "Buy milk")];
        let writes = files.map(|(file, text)| format!("write = {{ file = '{file}', text = '{text}' }}"));
        for command in writes.iter().map(String::as_str).chain(["delete = 'c'", KILL]) {
            assert!(give(lab, command), "{command}");
            play(lab, 100);
        }
    });
    teacher.press(Message::Import);
    let file = teacher.file();
    assert!(file.contains("Buy milk") && file.contains("Not shared") && !file.contains("secret"), "{file}");
}
