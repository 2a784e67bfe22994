//! Blind guessing earns no points.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_course::{
    Attempt, Exercise, GUESSES, GUESSING_LIMIT, Grade, Kind, Provenance, Secret, Streak, Submission, grade,
};

use super::credit::current;

const ID: &str = "how-long-it-waits";

#[test]
#[ignore = "slow"]
fn the_commonest_answers_pass_no_challenge_one_time_in_twenty() {
    let guessable =
        crate::parallel::map(super::all().into_iter().filter(|exercise| exercise.kind.is_of_questions()), |exercise| {
            let mut guessable = Vec::new();
            let guessing = exercise.guessing().expect("its variants are valid").expect("it has questions");
            if exercise.kind == Kind::Lesson {
                let mut streak = Streak::new(exercise.seed, false);
                streak.answer(&exercise, None, &BTreeMap::new(), 1);
                assert_eq!(streak.next_seed(&exercise, None), None, "{}: only the first answer counts", exercise.id);
            } else if guessing.chance >= GUESSING_LIMIT {
                guessable.push(format!("{}: {guessing:?}", exercise.id));
            }
            let copy =
                Exercise::parse(&exercise.file, &exercise.student_copy().expect("it is TOML")).expect("it parses");
            assert_eq!(copy.streak(), guessing.streak, "{}", exercise.id);
            guessable
        });
    let guessable = guessable.concat();
    assert!(guessable.is_empty(), "{}", guessable.join("\n"));
}

/// So "always the first option" is a random guess, which does no better than the commonest answers.
#[test]
fn every_option_is_shown_first_equally_often() {
    for exercise in super::all() {
        for question in exercise.asked().filter(|question| question.moment.is_none()) {
            let mut firsts = vec![0; question.answers.len()];
            for seed in 0..600 * firsts.len() as u64 {
                firsts[question.order(seed)[0]] += 1;
            }
            assert!(firsts.iter().all(|count| (510..690).contains(count)), "{}: {firsts:?}", exercise.id);
        }
    }
}

/// A student at the page.
struct Student {
    exercise: Exercise,
    assigned: Option<u64>,
    streak: Streak,
    tries: u32,
}

impl Student {
    fn new(assigned: Option<u64>) -> Self {
        Self { exercise: current(ID), assigned, streak: Streak::new(7, false), tries: 0 }
    }

    fn next_seed(&self) -> Option<u64> {
        self.streak.next_seed(&self.exercise, self.assigned)
    }

    fn answer_at(&mut self, seed: u64, is_right: bool) {
        let variant = self.exercise.drawn(seed).expect("it parses");
        let question = &variant.questions[0];
        let mut submission = Submission::new(&variant);
        let right = question.right(&variant, &Attempt::run(&variant.scenario, seed, &[])).expect("it can be judged");
        let answer = question.answers.iter().find(|answer| question.judge(&right, &answer.id).0 == is_right);
        submission.answers.insert(question.id.clone(), answer.expect("there is one").id.clone());
        self.tries += 1;
        self.streak.answer(&variant, self.assigned, &submission.answers, self.tries);
        self.streak.judge(&variant, &submission, is_right);
    }

    fn answer(&mut self, is_right: bool) {
        self.answer_at(self.next_seed().expect("a variant is due"), is_right);
    }

    fn text(&self) -> String {
        let last = self.streak.last(&self.exercise).expect("a try has counted");
        Submission { provenance: self.streak.provenance(), ..last }.saved_text().expect("it has no commands")
    }
}

fn graded(text: &str) -> Result<(Grade, Provenance), String> {
    let submission = Submission::read("a.toml", text).expect("it parses");
    let grade = grade(&current(ID), &submission, &Secret::default());
    grade.map(|grade| (grade, submission.provenance)).map_err(|error| error.to_string())
}

#[test]
fn only_a_whole_streak_earns_points_and_a_miss_starts_it_again() {
    let mut student = Student::new(None);
    let needed = student.exercise.streak().expect("it has variants");
    for (is_right, length) in [(true, 1), (false, 0)].into_iter().chain((1..=needed).map(|length| (true, length))) {
        student.answer(is_right);
        let (grade, provenance) = graded(&student.text()).expect("it is graded");
        assert_eq!((student.streak.length(), provenance.tries), (length, Some(student.tries)));
        assert_eq!((grade.passed, grade.score > 0), (length == needed, length == needed), "{grade:?}");
        assert_eq!(grade.criteria[0].passed, is_right);
        assert_eq!(provenance.is_first_try(), Some(student.tries <= 2));
    }
    let solved = student.text();
    student.answer_at(99, false);
    assert_eq!((student.next_seed(), student.text()), (None, solved), "practice doesn't undo it");
}

#[test]
fn a_repeated_or_chosen_variant_is_practice() {
    let mut student = Student::new(None);
    student.answer_at(99, false);
    let before = student.streak.clone();
    let due = student.next_seed();
    for seed in [99, 100] {
        student.answer_at(seed, true);
        assert_eq!((&student.streak, student.next_seed()), (&before, due));
    }
    student.answer(true);
    assert_eq!((student.streak.length(), student.streak.tries()), (1, 4));
}

#[test]
fn the_variants_of_a_sequence_differ_and_an_assignment_fixes_them() {
    let sequence = |assigned| {
        let mut student = Student::new(Some(assigned));
        student.answer_at(99, true);
        assert_eq!(student.streak.length(), 0, "it is not the assigned variant");
        let mut seeds = Vec::new();
        for _ in 0..=GUESSES {
            let seed = student.next_seed().expect("a variant is due");
            assert!(!student.exercise.drawn(seed).expect("it parses").is_variant_of(&seeds));
            seeds.push(seed);
            student.answer(false);
        }
        seeds
    };
    let one = sequence(1_000);
    let other = sequence(1_001);
    assert_eq!((one[0], other[0]), (1_000, 1_001));
    assert_eq!(one.iter().chain(&other).collect::<BTreeSet<_>>().len(), 2 * one.len());
}

#[test]
fn a_story_does_not_return_within_three_variants_unless_the_streak_is_of_an_earlier_release() {
    let exercise = super::credit::current("which-read-first");
    let repeats = |varied: &str| {
        let story = |start: usize| {
            let text = format!("first_seed = 5\nstart = {start}\nanswers = []\n{varied}");
            let seed =
                toml::from_str::<Streak>(&text).expect("it parses").next_seed(&exercise, None).expect("one is due");
            let text = exercise.drawn(seed).expect("it parses").text;
            ["**all**", "is cut", "**no**", "to apply it"].map(|words| text.contains(words))
        };
        (0..20).map(story).collect::<Vec<_>>().windows(3).any(|three| three[..2].contains(&three[2]))
    };
    assert_eq!((repeats("varied = true"), repeats("")), (false, true));
}

#[test]
fn the_grader_checks_every_variant_of_a_streak() {
    let mut student = Student::new(None);
    student.answer(true);
    let first = student.streak.last(&student.exercise).expect("it counted").answers["wait"].clone();
    while student.next_seed().is_some() {
        student.answer(true);
    }
    // The checksum would refuse every change before the streak is checked. A program leaves it out, with `checks`.
    let text: String = student.text().split_inclusive('\n').filter(|line| !line.starts_with("check")).collect();
    assert!(graded(&text).is_ok_and(|(grade, provenance)| grade.passed && provenance.is_first_try() == Some(true)));

    let wrong_first = text.replace(&format!("[{{ \"wait\" = \"{first}\""), "[{ \"wait\" = \"other\"");
    let no_streak: Vec<&str> = text.lines().filter(|line| !line.starts_with("streak")).collect();
    for changed in [wrong_first, no_streak.join("\n")] {
        assert_eq!(graded(&changed).expect("it is graded").0.score, 0, "{changed}");
    }
    for (from, to) in [("start = 0", "start = 1"), ("first_seed = 7", "first_seed = 8")] {
        assert!(graded(&text.replace(from, to)).is_err_and(|error| error.contains("its streak doesn't end with")));
    }
}
