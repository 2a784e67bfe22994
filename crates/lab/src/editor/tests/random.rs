//! A teacher who presses any of the editor's controls, works in the lab, and opens new tabs.
//!
//! After each press, copies of the tab save both files, undo the press, import the lab's run, and change the type and
//! back. The learners' copy is graded as a learner's page would grade it.

use std::collections::BTreeSet;

use rand_core::{Rng as _, SeedableRng as _};
use rand_pcg::Pcg64;
use replicarium_course::{Attempt, Exercise, Kind, Submission};
use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;
use replicarium_player::view::run_controls::UndoStep;
use replicarium_session::Session;

use super::teacher::{Teacher, give, paused_run, play};
use crate::editor::draft::Draft;
use crate::editor::edit::{Edit, Input, Requirement};
use crate::editor::state::{CopyStatus, Message};
use crate::{depth, parallel};

const PRESSES: usize = 24;
const SCENARIOS: [&str; 4] = ["free-play", "free-play", "three-copies", "at-work"];
const COMMANDS: [&str; 12] = [
    "kill = 'S1'",
    "kill = 'S1'",
    "kill = 'S2'",
    "crash = 'S1'",
    "restart = 'S1'",
    "set_copies = { file = 'draft.txt', copies = 2 }",
    "set_copies = { file = 'notes.txt', copies = 1 }",
    "add_server = {}",
    "policy = { failover = 'manual' }",
    "policy = { acks = 'none' }",
    "write = { file = 'notes.txt', text = 'Meet at 9' }",
    "read = { file = 'draft.txt' }",
];
const FILES: [(&str, &str); 2] =
    [("lose-an-ok.toml", include_str!("../../../../../exercises/lose-an-ok.toml")), ("notes.toml", "not an exercise")];
/// The start of every text that the teacher types.
const TYPED: &str = "Typed";
/// Marks the texts that learners must not see.
const PRIVATE: &str = "private";

struct RandomTeacher {
    teacher: Teacher,
    random: Pcg64,
    /// What has happened, for the report of a failure.
    log: Vec<String>,
    /// The kinds of control that were pressed, and what became of the learners' copy.
    seen: BTreeSet<&'static str>,
}

impl RandomTeacher {
    fn below(&mut self, limit: usize) -> usize {
        usize::try_from(self.random.next_u32()).unwrap() % limit
    }

    fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }

    fn paths(&self, list: &str) -> Vec<String> {
        (1..=self.teacher.manuscript().entries(list).len()).map(|number| format!("{list}[{number}]")).collect()
    }

    fn paths_in(&self, outer: &[String], list: &str) -> Vec<String> {
        outer.iter().flat_map(|path| self.paths(&format!("{path}.{list}"))).collect()
    }

    /// The controls on the screen, in groups that are equally likely.
    fn controls(&mut self) -> Vec<(&'static str, Vec<Message>)> {
        let text = format!("{TYPED} {}.", self.log.len());
        let private = format!("{TYPED} {} {PRIVATE}.", self.log.len());
        let number = self.pick(&["", "1", "2", "3", "007", ".5"]);
        let duration = self.pick(&["", "3", "500 ms", "520 ms", "3 s", "5 s"]);
        let index = self.below(1_000);
        let editor = &self.teacher.editor;
        let kind = editor.draft().kind();
        let edits = |edits: Vec<Edit>| edits.into_iter().map(Message::Edit).collect::<Vec<_>>();
        let fields = |entries: &[String], field: &str| -> Vec<String> {
            entries.iter().map(|entry| format!("{entry}.{field}")).collect()
        };
        let typing = |input: fn(String) -> Input, paths: &[Vec<String>], text: &str| {
            edits(paths.concat().into_iter().map(|path| Edit::Type(input(path), text.to_owned())).collect())
        };
        let own = |paths: &[&str]| paths.iter().map(|path| (*path).to_owned()).collect::<Vec<_>>();
        let criterion = |requirement| Edit::AddCriterion { title: text.clone(), requirement };
        let facts = &editor.known.facts;
        let conditions = |entries: &[String]| {
            let fact = facts.get(index % facts.len().max(1));
            let add = |path| Some(Edit::AddCondition(path, fact?.condition.clone()));
            edits(fields(entries, "expect").into_iter().filter_map(add).collect())
        };
        let open = |(name, text): (&str, &str)| Message::Open(name.to_owned(), Ok(text.as_bytes().to_vec()));
        let mut controls = vec![
            ("type", Kind::ALL.into_iter().chain([Kind::Break, Kind::Build]).map(Message::Kind).collect()),
            ("import", Vec::from_iter((!editor.has_imported).then_some(Message::Import))),
            ("undo", [UndoStep::Undo, UndoStep::Undo, UndoStep::Redo].map(Message::Step).to_vec()),
            ("text", typing(Input::Line, &[own(&["title", "summary", "goal", "text"])], &text)),
            (
                "file",
                [Message::StartOver, Message::Check, Message::SaveCopy, Message::SaveWithSolutions]
                    .into_iter()
                    .chain(FILES.map(open))
                    .chain(edits(vec![
                        Edit::Type(Input::UploadedTo, format!("https://example.org/{}", editor.draft().copy_file())),
                        Edit::Type(Input::Name, "week-3".to_owned()),
                        Edit::Type(Input::Area("teacher.teaches".to_owned()), private.clone()),
                    ]))
                    .collect(),
            ),
        ];
        if editor.draft().has_run() {
            let mut run = typing(Input::Number, &[own(&["seed", "minutes"])], number);
            run.push(Message::Edit(Edit::Type(Input::Duration, duration.to_owned())));
            controls.push(("run", run));
        }
        if kind.is_of_questions() {
            let list = if kind == Kind::Lesson { "happened" } else { "question" };
            let mut questions = self.paths(list);
            let removable = if questions.len() > 1 { questions.clone() } else { Vec::new() };
            questions.extend((kind == Kind::Lesson).then(|| "predict".to_owned()));
            let answers = self.paths_in(&questions, "answer");
            let mut shape = vec![Edit::AddQuestion(list)];
            shape.extend(fields(&questions, "answer").into_iter().map(Edit::AddAnswer));
            shape.extend([removable, self.paths_in(&answers, "expect")].concat().into_iter().map(Edit::Remove));
            controls.extend([
                ("question", edits(shape)),
                ("answer", typing(Input::Line, &[fields(&questions, "ask"), fields(&answers, "text")], &text)),
                ("condition", conditions(&answers)),
            ]);
            return controls;
        }
        let criteria = self.paths("criterion");
        let wrong = self.paths("wrong");
        let solutions = self.paths("solution");
        let entries = [self.paths_in(&criteria, "expect"), self.paths_in(&criteria, "at")].concat();
        let removable = [entries, criteria.clone(), wrong.clone(), solutions.clone()].concat();
        let mut others = vec![criterion(Requirement::Invariants), criterion(Requirement::Audit("data"))];
        others.extend(fields(&criteria, "already").into_iter().map(Edit::Toggle));
        let mut locks = edits(["kill", "read", "set_copies"].map(|name| Edit::ToggleCommand(name.to_owned())).to_vec());
        locks.extend(typing(Input::Line, &[own(&["allow.because"])], &text));
        locks.extend(typing(Input::Number, &[own(&["limits.faults", "limits.commands"])], number));
        let attempts: Vec<Message> = (0..editor.near.len()).map(Message::AddWrong).collect();
        controls.extend([
            ("suggestion", self.teacher.suggestions()),
            ("criterion", [edits(others), conditions(&criteria)].concat()),
            ("remove", edits(removable.into_iter().map(Edit::Remove).collect())),
            ("lock", locks),
            ("attempt", if attempts.is_empty() && !criteria.is_empty() { vec![Message::Near] } else { attempts }),
            ("belief", typing(Input::Line, &[fields(&wrong, "belief"), fields(&solutions, "title")], &private)),
        ]);
        controls
    }

    fn visit_lab(&mut self) {
        let scenario = (self.below(3) == 0).then(|| self.pick(&SCENARIOS));
        let count = self.below(3);
        let moves: Vec<(&str, u64)> = (0..count).map(|_| (self.pick(&COMMANDS), self.pick(&[0, 30, 600]))).collect();
        self.log.push(format!("in the lab: {scenario:?} {moves:?}"));
        self.teacher.visit_lab(|lab| {
            if let Some(slug) = scenario {
                *lab = paused_run(slug);
            }
            for (command, milliseconds) in moves {
                give(lab, command);
                play(lab, milliseconds);
            }
        });
    }

    fn act(&mut self) -> Result<(), String> {
        let before = self.teacher.editor.history.clone();
        match self.below(12) {
            0 | 1 => self.visit_lab(),
            2 => {
                self.log.push("a new tab".to_owned());
                self.teacher.reopen();
                let is_whole = contents(self.teacher.editor.draft()) == contents(&before.current);
                return ensure(is_whole, "a new tab shows another draft");
            }
            _ => {
                let mut controls = self.controls();
                controls.retain(|(_, messages)| !messages.is_empty());
                let (group, messages) = self.pick(&controls);
                let message = self.pick(&messages);
                self.seen.insert(group);
                self.log.push(format!("{message:?}").chars().take(200).collect());
                self.teacher.press(message.clone());
                if let Message::Step(step) = message {
                    let mut history = self.teacher.editor.history.clone();
                    history.step(if step == UndoStep::Undo { UndoStep::Redo } else { UndoStep::Undo });
                    ensure(!before.can(step) || history.current == before.current, "Undo and Redo don't cancel out")?;
                    return self.check();
                }
            }
        }
        if self.teacher.editor.history.current == before.current {
            return Ok(());
        }
        let mut history = self.teacher.editor.history.clone();
        history.step(UndoStep::Undo);
        let is_same_series = history.past.len() < before.past.len();
        let expected = if is_same_series { before.past.last() } else { Some(&before.current) };
        ensure(Some(&history.current) == expected, "Undo doesn't restore the draft")?;
        self.check()
    }

    fn check(&mut self) -> Result<(), String> {
        let other_type = self.pick(&Kind::ALL);
        let teacher = &self.teacher;
        let draft = teacher.editor.draft();
        let mut fork = teacher.fork();
        let file = fork.press(Message::SaveWithSolutions).ok_or("the teacher's file isn't saved")?;
        ensure(Draft::open(&draft.full_file(), &file)?.manuscript.text() == file, "the teacher's file changes")?;
        let has_link = matches!(fork.editor.copy, CopyStatus::Ready(_));
        if let Ok(copy) = fork.save_copy() {
            self.seen.insert(copy.kind.word());
            check_copy(&copy, &Exercise::parse(&copy.file, &file).map_err(|error| error.to_string())?)?;
        } else {
            self.seen.insert("refusal");
            ensure(!has_link, "a refused copy has a link")?;
        }

        fork.editor.update(Message::Kind(other_type));
        fork.editor.update(Message::Kind(draft.kind()));
        ensure(!draft.has_run() || fork.file() == file, &format!("{other_type:?} and back gives another exercise"))?;

        fork.editor.update(Message::Import);
        ensure(typed_lines(&fork.file()) == typed_lines(&file), "an import changes typed work")?;
        ensure(fork.editor.has_imported, "the run is offered again after its import")?;
        match &fork.editor.reading.exercise {
            Some(exercise) if exercise.kind == Kind::Build => check_design(exercise, &teacher.lab),
            _ => Ok(()),
        }
    }
}

fn ensure(holds: bool, otherwise: &str) -> Result<(), String> {
    if holds { Ok(()) } else { Err(otherwise.to_owned()) }
}

fn contents(draft: &Draft) -> Vec<String> {
    let files = draft.other_types.iter().map(|other| &other.manuscript).chain([&draft.manuscript]);
    files.map(replicarium_course::Manuscript::text).chain([draft.name.clone(), draft.uploaded_to.clone()]).collect()
}

fn typed_lines(file: &str) -> Vec<&str> {
    file.lines().filter(|line| line.contains(TYPED)).collect()
}

fn check_copy(copy: &Exercise, full: &Exercise) -> Result<(), String> {
    let graded = |submission| copy.check_try(&submission).map_err(|error| error.to_string());
    ensure(!copy.source.contains(PRIVATE) && copy.solutions.is_empty(), "the copy has the teacher's notes")?;
    ensure(graded(Submission::new(copy))?.score == 0, "doing nothing earns points")?;
    if copy.kind.is_of_questions() {
        return Ok(());
    }
    ensure(!full.solutions.is_empty(), "nothing shows that the copy can be solved")?;
    for solution in &full.solutions {
        ensure(graded(Submission::from_exercise(copy, Some(solution)))?.passed, "the teacher's own move fails")?;
        let scenario = copy.varied(&solution.overrides).map_err(|error| error.to_string())?;
        let is_in_time = solution.commands.iter().all(|timed| timed.at < Time::ZERO + scenario.until);
        let is_accepted = Attempt::run(&scenario, copy.seed, &solution.commands).refused.is_empty();
        ensure(is_in_time && is_accepted, "a learner can't make the teacher's move")?;
    }
    Ok(())
}

/// After an import, the lab's changes of the design are in the solution, and the grader makes none of them.
fn check_design(exercise: &Exercise, lab: &Session) -> Result<(), String> {
    let is_design = |command: &Command| {
        matches!(command, Command::SetCopies { .. } | Command::AddServer { .. } | Command::SetPolicy { .. })
    };
    let mut tests = exercise.criteria.iter().flat_map(|criterion| &criterion.commands);
    ensure(!tests.any(|timed| is_design(&timed.command)), "the grader changes the design")?;
    let is_solved = |command: &Command| {
        exercise.solutions.iter().any(|solution| match command {
            Command::SetPolicy { changes } if solution.overrides.iter().any(|one| one.key == changes[0].key()) => true,
            _ => solution.commands.iter().any(|timed| timed.command == *command),
        })
    };
    let mut changes = lab.commands().iter().map(|timed| &timed.command).filter(|command| is_design(command));
    ensure(changes.all(is_solved), "the solution lacks a change of the design")
}

/// Most teachers begin with a complete exercise, since few random presses would lead to one.
fn teach(seed: usize) -> Result<BTreeSet<&'static str>, String> {
    let mut teacher = Teacher::new("free-play");
    if !seed.is_multiple_of(4) {
        let is_build = seed % 4 == 1;
        teacher.press(Message::Kind(if is_build { Kind::Build } else { Kind::Break }));
        teacher.visit_lab(|lab| {
            if is_build {
                give(lab, "set_copies = { file = 'draft.txt', copies = 2 }");
                play(lab, 500);
            }
            give(lab, "kill = 'S1'");
        });
        teacher.press(Message::Import);
        teacher.press(teacher.suggestions().swap_remove(0));
    }
    teacher.write_texts();
    let random = Pcg64::seed_from_u64(seed as u64);
    let mut random = RandomTeacher { teacher, random, log: Vec::new(), seen: BTreeSet::new() };
    match (0..PRESSES).try_for_each(|_| random.act()) {
        Ok(()) => Ok(random.seen),
        Err(error) => {
            Err(format!("seed {seed}: {error}\n    {}\n{}", random.log.join("\n    "), random.teacher.file()))
        }
    }
}

#[test]
#[ignore = "slow"]
fn whatever_the_teacher_presses_their_work_stays_and_learners_get_a_sound_exercise() {
    let number = |name| std::env::var(name).ok().map(|text| text.parse::<usize>().unwrap());
    if let Some(seed) = number("REPLICARIUM_SEED") {
        return teach(seed).map_or_else(|error| panic!("{error}"), drop);
    }
    let results = parallel::map(0..number("REPLICARIUM_SEEDS").unwrap_or(depth::count(16, 400)), teach);
    let failures: Vec<String> = results.iter().filter_map(|result| result.clone().err()).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    let seen: BTreeSet<&str> = results.into_iter().flatten().flatten().collect();
    let expected = "type import undo text file run question answer condition suggestion criterion remove lock attempt \
                    belief break build refusal";
    assert!(expected.split(' ').all(|name| seen.contains(name)), "{seen:?}");
}
