//! What the editor's controls do. It needs no browser, and asks for effects that its component performs.

use std::rc::Rc;

use replicarium_course::{EXERCISE_SIZE_LIMIT_BYTES, Exercise, Fact, Kind, Lint, Question};
use replicarium_engine::world::ledger::Verdict;
use replicarium_player::view::run_controls::UndoStep;
use replicarium_scenario::Condition;

use super::draft::Draft;
use super::edit::{Edit, add_wrong_attempt};
use super::history::{History, Series};
use super::import::LabRun;
use super::learner_copy::{CopyCheck, LearnerCopy, Refusal};
use super::reading::Reading;
use super::work::{AuditResults, Found, Known, Tried, Work};
use crate::notice::Notice;

/// The most conditions that are suggested as criteria.
const SUGGESTIONS_LIMIT: usize = 6;

#[derive(Clone, Debug)]
pub(crate) enum Message {
    Edit(Edit),
    Kind(Kind),
    /// Imports the lab's current run.
    Import,
    StartOver,
    /// A file's name and contents.
    Open(String, Result<Vec<u8>, String>),
    Step(UndoStep),
    /// Typing has paused.
    Paused,
    Audit,
    /// Searches for wrong attempts near the solution.
    Near,
    AddWrong(usize),
    Check,
    SaveWithSolutions,
    SaveCopy,
}

#[derive(Debug, PartialEq)]
pub(super) enum Effect {
    StoreDraft,
    StoreHistory,
    /// Sends [`Message::Paused`] unless the teacher types again soon.
    AwaitPause,
    Download {
        file: String,
        text: String,
    },
    FocusFindings,
}

/// What is known about the learners' copy of the current draft.
pub(super) enum CopyStatus {
    Unchecked,
    Checking(Box<CopyCheck>),
    Refused(Refusal),
    Ready(LearnerCopy),
}

/// The results of the last *Check*.
pub(super) struct Findings {
    pub(super) lint: Lint,
    pub(super) refusal: Option<Refusal>,
}

#[expect(clippy::struct_excessive_bools, reason = "they are independent of each other")]
pub(super) struct EditorState {
    pub(super) history: History,
    pub(super) lab_run: LabRun,
    /// The IDs of the exercises that links may refer to.
    pub(super) exercise_ids: Vec<String>,
    pub(super) has_imported: bool,
    pub(super) reading: Reading,
    pub(super) known: Known,
    pub(super) kept: AuditResults,
    pub(super) near: Vec<Tried>,
    pub(super) findings: Option<Findings>,
    /// Whether the draft has changed since the last check.
    pub(super) is_changed: bool,
    pub(super) is_checked: bool,
    /// The job that the teacher has asked for.
    pub(super) work: Option<Work>,
    /// The job that finds the facts of the draft's run.
    facts_work: Option<Work>,
    pub(super) copy: CopyStatus,
    /// Whether the teacher is waiting for the download of the learners' copy.
    is_copy_wanted: bool,
    pub(super) status: Option<Notice>,
    /// What became of the last request for the learners' copy.
    pub(super) copy_notice: Option<Notice>,
    pub(super) effects: Vec<Effect>,
}

impl EditorState {
    /// Without a history, it starts a draft from what the teacher has done in the lab.
    pub(super) fn new(history: Option<History>, lab_run: LabRun, exercise_ids: Vec<String>) -> Self {
        let imports = history.is_none() && !lab_run.commands.is_empty();
        let mut state = Self {
            history: history.unwrap_or_else(|| History::new(Draft::blank())),
            lab_run,
            exercise_ids,
            has_imported: false,
            reading: Reading::default(),
            known: Known::default(),
            kept: AuditResults::new(),
            near: Vec::new(),
            findings: None,
            is_changed: false,
            is_checked: false,
            work: None,
            facts_work: None,
            copy: CopyStatus::Unchecked,
            is_copy_wanted: false,
            status: None,
            copy_notice: None,
            effects: Vec::new(),
        };
        if imports {
            state.update(Message::Import);
        }
        state.read();
        state
    }

    pub(super) fn draft(&self) -> &Draft {
        &self.history.current
    }

    pub(super) fn update(&mut self, message: Message) {
        let mut draft = self.draft().clone();
        match message {
            Message::Edit(Edit::Type(input, text)) => {
                let series = Series::typing(&input, &input.text(&draft), &text);
                Edit::Type(input, text).apply(&mut draft);
                self.commit(draft, series, None);
                return self.effects.push(Effect::AwaitPause);
            }
            Message::Edit(edit) => {
                edit.apply(&mut draft);
                self.commit(draft, None, None);
            }
            Message::Kind(kind) => {
                let imported = draft.change_type(kind, &self.lab_run);
                self.commit(draft, None, imported.err().map(Notice::error));
                self.forget_results();
            }
            Message::Import => match draft.import(&self.lab_run) {
                Ok(()) => self.commit(draft, None, Some(Notice::info("Your run was imported.".to_owned()))),
                Err(error) => self.status = Some(Notice::error(error)),
            },
            Message::StartOver => self.replace(Draft::blank(), "Started a new exercise."),
            Message::Open(file, bytes) => {
                if let Err(error) = bytes.and_then(|bytes| self.open(&file, &bytes)) {
                    self.status = Some(Notice::error(format!("{error}. Your draft has not changed.")));
                }
            }
            Message::Step(step) if self.history.can(step) => self.undo_or_redo(step),
            Message::Audit => self.begin(|exercise, _| Work::audit(&exercise)),
            Message::Near => self.begin(|exercise, state| {
                let run = state.lab_run.attempt(&exercise);
                Work::near(exercise, run)
            }),
            Message::AddWrong(index) if index < self.near.len() => {
                let (trial, misses) = self.near.remove(index);
                let added = add_wrong_attempt(&mut draft.manuscript, &trial, &misses);
                self.commit(draft, None, added.err().map(Notice::error));
            }
            Message::Step(_) | Message::AddWrong(_) | Message::Paused => {}
            Message::Check => self.check(),
            Message::SaveWithSolutions => {
                let file = draft.full_file();
                self.status =
                    Some(Notice::info(format!("Saved {file}. It contains your solutions, so keep it private.")));
                self.effects.push(Effect::Download { file, text: draft.manuscript.text() });
            }
            Message::SaveCopy => {
                self.is_copy_wanted = true;
                self.copy_notice = Some(Notice::info("Grading your solution and an empty attempt…".to_owned()));
                self.check_copy();
                self.deliver_copy();
            }
        }
        self.read();
    }

    /// Shows the draft that another tab has stored, which the next key here would otherwise overwrite.
    pub(super) fn follow_other_tab(&mut self, draft: Draft) {
        let before = Rc::clone(&self.history.current);
        self.history.push(draft, Some(Series::OtherTab));
        self.on_change(&before);
        self.forget_results();
        self.status =
            Some(Notice::info("You changed the draft in another tab, so it has changed here too.".to_owned()));
        self.read();
    }

    /// The conditions that are worth a criterion: the teacher's actions have made them true for good.
    pub(super) fn suggestions(&self) -> Vec<&Condition> {
        let Some(exercise) = &self.reading.exercise else { return Vec::new() };
        let expectations = || exercise.criteria.iter().flat_map(|criterion| &criterion.expectations);
        // A design that leaves a file safe must not fail for being better than the teacher's.
        let demands_harm = |condition: &Condition| matches!(condition, Condition::Verdict { verdict, .. } if *verdict != Verdict::Safe);
        let is_suggested = |fact: &&Fact| {
            let is_caused = fact.is_so && !fact.is_so_anyway;
            let is_fair = exercise.kind != Kind::Build || !demands_harm(&fact.condition);
            let is_new = expectations().all(|expectation| expectation.condition != fact.condition);
            is_caused && is_fair && is_new && !self.known.is_transient(fact)
        };
        self.known.facts.iter().filter(is_suggested).map(|fact| &fact.condition).take(SUGGESTIONS_LIMIT).collect()
    }

    pub(super) fn is_working(&self) -> bool {
        matches!(self.copy, CopyStatus::Checking(_)) || self.work.is_some() || self.facts_work.is_some()
    }

    /// Does one small step of the most urgent job.
    pub(super) fn work_on(&mut self) {
        if let CopyStatus::Checking(check) = &mut self.copy {
            match check.step() {
                Ok(None) => {}
                Ok(Some(copy)) => self.copy = CopyStatus::Ready(copy),
                Err(refusal) => self.copy = CopyStatus::Refused(refusal),
            }
            return self.deliver_copy();
        }
        let job = if self.work.is_some() { &mut self.work } else { &mut self.facts_work };
        let Some(found) = job.as_mut().and_then(Work::step) else { return };
        *job = None;
        match found {
            Found::Known(known) => self.known = known,
            Found::AuditResults(kept) => self.kept = kept,
            Found::Near(near) => self.near = near,
            Found::Lint(lint) => {
                let refusal = if let CopyStatus::Refused(refusal) = &self.copy { Some(refusal.clone()) } else { None };
                self.findings = Some(Findings { lint, refusal });
                self.effects.push(Effect::FocusFindings);
            }
        }
    }

    /// Makes a draft the current one, as a step that can be undone.
    fn commit(&mut self, draft: Draft, series: Option<Series>, status: Option<Notice>) {
        // Neither the stored draft nor the saved file could be opened again.
        if draft.manuscript.text().len() > EXERCISE_SIZE_LIMIT_BYTES {
            let limit = EXERCISE_SIZE_LIMIT_BYTES >> 10;
            let error = format!(
                "An exercise can have at most {limit} KiB, so your draft has not changed. Use smaller files or texts."
            );
            self.status = Some(Notice::error(error));
            return;
        }
        self.status = status;
        if draft != *self.draft() {
            let before = Rc::clone(&self.history.current);
            self.history.push(draft, series);
            self.effects.push(Effect::StoreDraft);
            self.on_change(&before);
        }
    }

    fn undo_or_redo(&mut self, step: UndoStep) {
        let before = Rc::clone(&self.history.current);
        self.history.step(step);
        self.effects.push(Effect::StoreDraft);
        self.on_change(&before);
        self.forget_results();
        let status = if step == UndoStep::Undo { "The change was undone." } else { "The change was redone." };
        self.status = Some(Notice::info(status.to_owned()));
    }

    fn on_change(&mut self, before: &Draft) {
        self.effects.push(Effect::StoreHistory);
        let draft = self.draft();
        if before.name != draft.name || before.manuscript != draft.manuscript {
            self.is_changed = true;
            self.copy = CopyStatus::Unchecked;
            self.is_copy_wanted = false;
            self.copy_notice = None;
        }
    }

    fn open(&mut self, file: &str, bytes: &[u8]) -> Result<(), String> {
        let text = replicarium_scenario::decode_text(file, bytes).map_err(|error| error.to_string())?;
        self.replace(Draft::open(file, &text)?, &format!("Opened {file}."));
        Ok(())
    }

    fn replace(&mut self, draft: Draft, status: &str) {
        self.commit(draft, None, Some(Notice::info(status.to_owned())));
        self.forget_results();
    }

    /// Drops the results that the teacher has asked for, because they are about another exercise.
    fn forget_results(&mut self) {
        self.work = None;
        self.kept.clear();
        self.near.clear();
        self.findings = None;
        self.is_checked = false;
    }

    /// Parses the draft, and starts the jobs whose results it has outdated.
    pub(super) fn read(&mut self) {
        let reading = Reading::new(self.draft());
        let before = core::mem::replace(&mut self.reading, reading).exercise;
        self.has_imported = self.draft().has_imported(&self.lab_run);
        let exercise = self.reading.exercise.as_ref().filter(|_| self.history.current.has_run());
        let is_same_run = before.zip(exercise).is_some_and(|(before, exercise)| has_same_run(&before, exercise));
        let is_known = self.facts_work.is_some() || !self.known.facts.is_empty();
        if !(is_same_run && is_known) {
            self.facts_work = exercise.cloned().map(Work::run);
            self.known = Known::default();
            self.kept.clear();
            self.near.clear();
            self.work.take_if(|work| !work.is_lint());
        }
        if !self.draft().uploaded_to.is_empty() {
            self.check_copy();
        }
    }

    /// Starts a job on the draft, in place of the one that the teacher asked for before.
    fn begin(&mut self, job: impl FnOnce(Exercise, &Self) -> Work) {
        self.read();
        self.work = self.reading.exercise.clone().map(|exercise| job(exercise, self));
    }

    fn check(&mut self) {
        self.is_checked = true;
        self.is_changed = false;
        self.findings = None;
        self.check_copy();
        self.begin(|exercise, state| Work::lint(exercise, &|id| state.exercise_ids.iter().any(|one| one == id)));
    }

    fn check_copy(&mut self) {
        if matches!(self.copy, CopyStatus::Unchecked) {
            self.copy = match CopyCheck::new(self.draft()) {
                Ok(check) => CopyStatus::Checking(Box::new(check)),
                Err(refusal) => CopyStatus::Refused(refusal),
            };
        }
    }

    /// Answers the request for the learners' copy, once its check has ended.
    fn deliver_copy(&mut self) {
        if !self.is_copy_wanted {
            return;
        }
        match &self.copy {
            CopyStatus::Unchecked | CopyStatus::Checking(_) => return,
            CopyStatus::Ready(copy) => {
                let file = copy.file().to_owned();
                self.copy_notice =
                    Some(Notice::info(format!("Saved {file}. Save and upload it again after each change.")));
                self.effects.push(Effect::Download { file, text: copy.text().to_owned() });
            }
            CopyStatus::Refused(refusal) => {
                self.copy_notice = Some(Notice::error(refusal.to_string()));
                if *refusal == Refusal::Incomplete {
                    self.check();
                }
            }
        }
        self.is_copy_wanted = false;
    }
}

/// Whether the results of one exercise's run also hold for the other's.
fn has_same_run(one: &Exercise, other: &Exercise) -> bool {
    let commands = |exercise: &Exercise| exercise.criteria.first().map(|criterion| criterion.commands.clone());
    let tried =
        |exercise: &Exercise| exercise.solutions.first().map(|trial| (trial.overrides.clone(), trial.commands.clone()));
    let conditions = |exercise: &Exercise| {
        let questions = exercise.predict.iter().chain(exercise.asked());
        let answers = |question: &Question| {
            let judged = question.answers.iter().map(|answer| (answer.id.clone(), answer.expectations.clone()));
            (question.id.clone(), judged.collect::<Vec<_>>())
        };
        questions.map(answers).collect::<Vec<_>>()
    };
    (one.kind, one.seed, &one.scenario) == (other.kind, other.seed, &other.scenario)
        && commands(one) == commands(other)
        && tried(one) == tried(other)
        && conditions(one) == conditions(other)
}
