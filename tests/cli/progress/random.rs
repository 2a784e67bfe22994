//! Seeded random students, with two computers of two tabs each.

use std::collections::BTreeMap;

use fastrand::Rng;
use replicarium_course::Exercise;
use replicarium_course::progress::{Assigned, Learner, Progress, Score, Shortening, Timestamp};

use super::tab::{IDS, KEY, LAST_REVISION, POINTS, Tab, exercise, gradebook, read, student};

const SEEDS: u64 = 24;
const STEPS: Timestamp = 60;
const STREAK: &str = "in-a-row";

/// The student's ID and the exercise.
type Subject = (String, &'static str);

/// What one computer has seen, without any use of the progress.
#[derive(Clone, Default)]
struct Model {
    /// The time of the first answer to each revision, and whether it was right.
    first: BTreeMap<(Subject, u32), (Timestamp, bool)>,
    /// In percent. For a streak it is only a lower bound, taken from the progress.
    best: BTreeMap<Subject, u64>,
}

impl Model {
    fn earn(&mut self, subject: &Subject, percent: u64) {
        let best = self.best.entry(subject.clone()).or_default();
        *best = percent.max(*best);
    }

    fn erase(&mut self, student: &str) {
        self.best.retain(|(owner, _), _| owner != student);
        self.first.retain(|((owner, _), _), _| owner != student);
    }

    fn import(&mut self, other: &Self, student: &str) {
        for (subject, percent) in other.best.iter().filter(|((owner, _), _)| owner == student) {
            self.earn(subject, *percent);
        }
        for (key, answer) in other.first.iter().filter(|(((owner, _), _), _)| owner == student) {
            let first = self.first.entry(key.clone()).or_insert(*answer);
            *first = (*answer).min(*first);
        }
    }

    /// Whether the very first answer to a question was right.
    fn first_answer(&self, subject: &Subject) -> Option<bool> {
        self.first.iter().filter(|((other, _), _)| other == subject).map(|(_, first)| *first).min().map(|first| first.1)
    }
}

#[derive(Clone, Default)]
struct Computer {
    stored: Option<String>,
    tabs: [Tab; 2],
    model: Model,
}

impl Computer {
    /// Acts in a tab as the page does: it merges what is stored, and then stores the result.
    fn act<T>(&mut self, tab: usize, act: impl FnOnce(&mut Tab) -> T) -> T {
        let tab = &mut self.tabs[tab];
        if let Some(text) = &self.stored {
            tab.progress.merge(read(text));
        }
        let result = act(tab);
        self.stored = Some(tab.progress.text_with_summary(&tab.learner));
        result
    }

    fn progress(&self) -> Progress {
        self.stored.as_deref().map_or_default(read)
    }

    fn submit(&mut self, tab: usize, id: &'static str, exercise: &Exercise, is_right: bool, now: Timestamp) {
        let counts = self.act(tab, |tab| tab.submit(exercise, is_right, now));
        let subject = (id_of(&self.tabs[tab].learner), id);
        if id == "lose-memo" {
            let partly = if exercise.revision == LAST_REVISION { 33 } else { 50 };
            self.model.earn(&subject, if is_right { 100 } else { partly });
        } else if id != STREAK {
            let key = (subject.clone(), exercise.revision);
            assert_eq!(counts, !self.model.first.contains_key(&key), "only the first answer to a revision counts");
            self.model.first.entry(key).or_insert((now, is_right));
            self.model.earn(&subject, if counts && is_right { 100 } else { 0 });
        }
    }

    fn check(&mut self, learners: &[Learner]) {
        let progress = self.progress();
        for (learner, id) in learners.iter().flat_map(|learner| IDS.map(|id| (learner, id))) {
            let subject = (id_of(learner), id);
            let percent = progress.standing(learner, id).score().map_or(0, |score| score.out_of(100));
            if id == STREAK {
                self.model.earn(&subject, percent);
            }
            assert_eq!(percent, self.model.best.get(&subject).copied().unwrap_or(0), "the mark of {subject:?}");
        }
    }
}

fn id_of(learner: &Learner) -> String {
    learner.assigned_student().unwrap_or_default().to_owned()
}

/// Plays one seed, and returns the first computer and every copy of the progress that was stored.
fn play(seed: u64, learners: &[Learner]) -> (Computer, Vec<Progress>) {
    let mut rng = Rng::with_seed(seed);
    let exercises: Vec<[Exercise; 4]> = (1..=LAST_REVISION).map(|number| IDS.map(|id| exercise(id, number))).collect();
    let tab = Tab::new(learners[0].clone(), 0);
    let computer = Computer { tabs: [tab.clone(), tab], ..Computer::default() };
    let mut computers = [computer.clone(), computer];
    let mut revision = 0;
    let mut copies = Vec::new();
    for now in 1..=STEPS {
        let here = usize::from(rng.u8(..4) == 0);
        let other = computers[1 - here].clone();
        let computer = &mut computers[here];
        let tab = rng.usize(..2);
        let index = rng.usize(..IDS.len());
        // A tab may still have the text of the previous revision.
        let exercise = &exercises[rng.usize(revision.max(1) - 1..=revision)][index];
        match rng.u8(..40) {
            0..=21 => computer.submit(tab, IDS[index], exercise, rng.u8(..5) < 3, now),
            22..=25 => drop(computer.act(tab, |tab| tab.open(exercise, now))),
            26..=28 => computer.tabs[tab].progress = computer.progress(),
            29..=31 => revision = (revision + 1).min(exercises.len() - 1),
            32..=34 => {
                let learner = learners[rng.usize(..learners.len())].clone();
                computer.act(tab, |tab| tab.switch_to(learner, now));
            }
            35 => computer.act(tab, |tab| tab.progress.set_name(&tab.learner, &format!("Name {seed}.{now}"), now)),
            36..=38 => {
                let learner = computer.tabs[tab].learner.clone();
                computer.act(tab, |tab| tab.progress.import(read(&other.progress().backup(&learner).text())));
                computer.model.import(&other.model, &id_of(&learner));
            }
            _ if now < STEPS / 2 => {
                computer.act(tab, |tab| tab.progress.erase(&tab.learner));
                computer.model.erase(&id_of(&computer.tabs[tab].learner));
            }
            _ => {}
        }
        computer.check(learners);
        copies.push(computer.progress());
    }
    let [first, _] = computers;
    (first, copies)
}

fn learners(seed: u64) -> Vec<Learner> {
    if seed.is_multiple_of(2) {
        vec![Learner::default()]
    } else {
        vec![student(&format!("a{seed}")), student(&format!("b{seed}"))]
    }
}

fn assignment() -> Vec<Assigned> {
    IDS.iter().zip(POINTS).map(|(id, points)| Assigned::new(id, Some(points))).collect()
}

/// A gradebook's cell in hundredths of a point.
fn hundredths(cell: &str) -> Option<u64> {
    let (whole, fraction) = cell.split_once('.').unwrap_or((cell, ""));
    format!("{whole}{fraction:0<2}").parse().ok()
}

fn check_marks(name: &str, seeds: impl Iterator<Item = u64>, options: &[&str]) {
    let mut students = Vec::new();
    for seed in seeds {
        let (computer, _) = play(seed, &learners(seed));
        let tabs = learners(seed).into_iter().map(|learner| Tab { progress: computer.progress(), learner });
        let active = tabs.filter(|tab| IDS.iter().any(|id| tab.submission(id).is_some()));
        students.extend(active.map(|tab| (tab, computer.model.clone())));
    }
    let mut whole = Vec::new();
    let mut single = Vec::new();
    for (number, (tab, _)) in (1_000..).zip(&students) {
        whole.push((format!("{number}/replicarium-answers.toml"), tab.all_answers()));
        single.extend(IDS.iter().filter_map(|id| Some((format!("{number}/{id}.toml"), tab.submission(id)?))));
    }
    let book = gradebook(name, &whole, options);
    assert_eq!(book.len(), students.len());
    assert_eq!(gradebook(name, &single, options), book, "single submissions earn the same");
    let first_tries = gradebook(name, &whole, &[options, &["--first-try", "--require-tries"]].concat());
    for (((tab, model), row), first_try) in students.iter().zip(&book).zip(&first_tries) {
        for (index, id) in IDS.into_iter().enumerate() {
            let maximum = u64::from(POINTS[index]) * 100;
            let on_map = tab.standing(id).score().map_or(0, |score| score.out_of(maximum));
            assert_eq!(hundredths(&row[index]), Some(on_map), "{id} in {}", tab.all_answers());
            if let Some(was_right) = model.first_answer(&(id_of(&tab.learner), id)) {
                let expected = if was_right { maximum } else { 0 };
                assert_eq!(hundredths(&first_try[index]), Some(expected), "first try at {id} in {}", tab.all_answers());
            }
        }
        let on_platform = tab.progress.mark(&tab.learner, &assignment()).score * f64::from(POINTS.iter().sum::<u32>());
        assert_eq!(hundredths(&format!("{on_platform:.2}")), hundredths(&row[IDS.len()]));
    }
}

#[test]
fn a_mark_never_falls_and_the_map_the_platform_and_grade_agree_on_it() {
    check_marks("random-students", (0..SEEDS).step_by(2), &[]);
}

#[test]
fn two_student_ids_in_one_browser_each_keep_their_own_mark() {
    check_marks("random-ids", (1..SEEDS).step_by(2), &["--assignment-key", KEY]);
}

#[test]
fn the_merge_is_commutative_associative_and_idempotent() {
    let merged = |one: &Progress, other: &Progress| {
        let mut merged = one.clone();
        merged.merge(other.clone());
        merged
    };
    let mut rng = Rng::with_seed(1);
    let mut copies: Vec<Progress> = (0..4).flat_map(|seed| play(seed, &learners(seed % 2)).1).collect();
    let shortened: Vec<Progress> =
        copies.iter().filter_map(|copy| copy.shortened(rng.usize(..24), Shortening::Answers)).collect();
    copies.extend(shortened);
    for _ in 0..400 {
        let [a, b, c] = [(); 3].map(|()| &copies[rng.usize(..copies.len())]);
        assert_eq!(merged(a, a), *a);
        assert_eq!(merged(a, b), merged(b, a));
        assert_eq!(merged(&merged(a, b), c), merged(a, &merged(b, c)));
        assert_eq!(read(&merged(a, b).text()), merged(a, b));
    }
}

#[test]
fn a_shorter_form_has_the_same_mark_and_lets_no_variant_count_again() {
    let learner = Learner::default().on_platform(true);
    for seed in (0..8).step_by(2) {
        let progress = play(seed, &learners(seed)).0.progress();
        for short in (1..).map_while(|steps| progress.shortened(steps, Shortening::Answers)) {
            let short = read(&short.text());
            assert_eq!(short.mark(&learner, &assignment()), progress.mark(&learner, &assignment()));
            for id in ["memo-lesson", "which-gone", STREAK] {
                let before = progress.standing(&learner, id);
                let after = short.standing(&learner, id);
                let latest = exercise(
                    id,
                    before.answers().filter_map(replicarium_course::progress::GradedTry::revision).max().unwrap_or(1),
                );
                if !before.score().is_some_and(Score::is_full) {
                    assert_eq!(after.next_seed(&latest), before.next_seed(&latest), "{id} in {}", short.text());
                }
            }
        }
    }
}
