//! A tab of the course's page, reduced to what it does with the progress.

use std::cell::RefCell;
use std::collections::BTreeMap;

use replicarium_course::progress::{Draft, Learner, Progress, Standing, StoredProgress, Timestamp};
use replicarium_course::{Exercise, Grade, Submission};

use crate::class::folder;
use crate::replicarium;

const LESSON: &str = include_str!("../../course/term/memo-lesson.toml");
const BREAK: &str = include_str!("../../course/term/lose-memo.toml");
const QUESTION: &str = include_str!("../../course/term/which-gone.toml");
pub const IDS: [&str; 4] = ["memo-lesson", "lose-memo", "which-gone", "in-a-row"];
/// The weighted points of the last revision.
pub const POINTS: [u32; 4] = [2, 3, 4, 1];
pub const LAST_REVISION: u32 = 3;
pub const KEY: &str = "exam";

fn source(id: &str, revision: u32) -> String {
    let text = match id {
        "memo-lesson" => LESSON.to_owned(),
        // Its maximum changes, so earlier marks are scaled.
        "lose-memo" if revision == LAST_REVISION => BREAK.replace("id = \"b\"", "id = \"b\"\npoints = 2"),
        "lose-memo" => BREAK.to_owned(),
        "which-gone" => QUESTION.to_owned(),
        _ => format!("streak = 2\n{}", QUESTION.replace("[draw]", "[draw]\nother = [1, 2, 3, 4, 5, 6, 7]")),
    };
    format!("revision = {revision}\n{text}")
}

pub fn exercise(id: &str, revision: u32) -> Exercise {
    Exercise::parse(&format!("{id}.toml"), &source(id, revision)).expect("it is valid")
}

/// The folder of the course in its last revision.
pub fn course(name: &str) -> String {
    let index =
        format!("version = 1\ntitle = 'T'\nexercises = {IDS:?}\nweights = {{ memo-lesson = 2, which-gone = 4 }}");
    let mut files = vec![("course.toml".to_owned(), index)];
    for id in IDS {
        files.push((format!("{id}.toml"), source(id, LAST_REVISION)));
        files.extend((1..LAST_REVISION).map(|old| (format!("revisions/{old}/{id}.toml"), source(id, old))));
    }
    folder_of(&format!("{name}-course"), &files)
}

pub fn folder_of(name: &str, files: &[(String, String)]) -> String {
    let files: Vec<(&str, &[u8])> = files.iter().map(|(path, text)| (path.as_str(), text.as_bytes())).collect();
    folder(name, &files)
}

/// The cells of each student's exercises and total in the gradebook. Each folder of `files` is one student.
pub fn gradebook(name: &str, files: &[(String, String)], options: &[&str]) -> Vec<Vec<String>> {
    let arguments = ["grade", &course(name), &folder_of(name, files), "--format", "csv"];
    let ended = replicarium(&[&arguments, options].concat());
    let cells = |line: &str| line.split(',').skip(3).take(IDS.len() + 1).map(str::to_owned).collect();
    ended.out.lines().skip(1).map(cells).collect()
}

pub fn read(text: &str) -> Progress {
    let stored = StoredProgress::read("progress.toml", text).expect("it is valid");
    assert!(stored.is_whole, "{text}");
    stored.progress
}

pub fn student(id: &str) -> Learner {
    Learner::new(Some(KEY.to_owned()), Some(id.to_owned()))
}

thread_local! {
    static GRADES: RefCell<BTreeMap<Option<String>, Grade>> = RefCell::default();
}

fn graded(exercise: &Exercise, submission: &Submission) -> Grade {
    let compute = || exercise.check_try(submission).expect("it can be graded");
    GRADES.with_borrow_mut(|grades| grades.entry(submission.text()).or_insert_with(compute).clone())
}

/// The right submission to a variant, or one that is wrong or only partly right.
fn submission(exercise: &Exercise, is_right: bool) -> Submission {
    let Some(question) = exercise.asked().next() else {
        return Submission::from_exercise(
            exercise,
            if is_right { exercise.solutions.first() } else { exercise.wrong.last() },
        );
    };
    let mut options = question.answers.iter().map(|option| Submission {
        answers: BTreeMap::from([(question.id.clone(), option.id.clone())]),
        ..Submission::new(exercise)
    });
    options.find(|submission| graded(exercise, submission).passed == is_right).expect("it has such an option")
}

#[derive(Clone, Default)]
pub struct Tab {
    pub progress: Progress,
    pub learner: Learner,
}

impl Tab {
    pub fn new(learner: Learner, now: Timestamp) -> Self {
        let mut tab = Self::default();
        tab.switch_to(learner, now);
        tab
    }

    pub fn switch_to(&mut self, learner: Learner, now: Timestamp) {
        if let Some(id) = learner.assigned_student() {
            self.progress.set_student(id, now);
        }
        self.learner = learner;
    }

    pub fn standing(&self, id: &str) -> Standing {
        self.progress.standing(&self.learner, id)
    }

    /// Opens an exercise in the variant that counts next, if there is one.
    pub fn open(&mut self, exercise: &Exercise, now: Timestamp) -> Exercise {
        let standing = self.standing(&exercise.id);
        let next = standing.next_seed(exercise).filter(|_| exercise.kind.is_of_questions() && standing.tries() > 0);
        let variant = exercise.drawn(next.or(standing.opening_seed(exercise)).unwrap_or(now % 5)).expect("it is valid");
        self.progress.open(&self.learner, &variant, now);
        let mut draft = Draft::default();
        draft.seed = variant.seed;
        draft.revision = Some(variant.revision);
        self.progress.save_draft(&self.learner, &variant.id, draft, true, now);
        variant
    }

    /// Opens an exercise and submits a try. Returns whether the page says that it counts.
    pub fn submit(&mut self, exercise: &Exercise, is_right: bool, now: Timestamp) -> bool {
        let variant = self.open(exercise, now);
        let submission = submission(&variant, is_right);
        let mut grade = graded(&variant, &submission);
        if !variant.kind.is_of_questions() {
            return self.progress.submit_attempt(&self.learner, &variant, &submission, &grade, now).is_some();
        }
        let counts = self.progress.submit_answers(&self.learner, &variant, &submission, now);
        // The page may be reloaded before the grade arrives.
        self.progress = read(&self.progress.text());
        assert_eq!(self.standing(&variant.id).ungraded(&variant), counts.then(|| submission.clone()));
        self.progress.grade_answers(&self.learner, &variant, &submission, &mut grade);
        counts
    }

    /// The file from *Save all answers*.
    pub fn all_answers(&self) -> String {
        self.progress.handed_in(&self.learner, None).text()
    }

    /// The file from *Save the submission*.
    pub fn submission(&self, id: &str) -> Option<String> {
        let submission = self.standing(id).best_submission(None)?;
        submission.saved_text()
    }
}
