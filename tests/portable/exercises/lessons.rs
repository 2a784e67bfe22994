//! Properties of every built-in lesson, and the lint's checks of a lesson's pauses and task.

use replicarium_course::{Attempt, Exercise, Kind, lint};
use replicarium_session::Fulfilment;

use super::all;

/// Each term with the lesson that introduces it.
const TERMS: [(&str, &str); 10] = [
    ("failover", "failover"),
    ("primary", "primary-and-replicas"),
    ("replica", "primary-and-replicas"),
    ("replicas", "primary-and-replicas"),
    ("ack", "primary-and-replicas"),
    ("acks", "primary-and-replicas"),
    ("chain", "chain-replication"),
    ("fencing", "split-brain"),
    ("zone", "zones-fail-together"),
    ("checksum", "rot-and-scrubbing"),
];

fn lessons() -> Vec<Exercise> {
    all().into_iter().filter(|exercise| exercise.kind == Kind::Lesson).collect()
}

/// Everything that a student can read in a lesson, apart from its title.
fn words(lesson: &Exercise) -> Vec<String> {
    let plan = lesson.plan.clone();
    let mut texts = vec![lesson.text.clone(), lesson.explain.clone().unwrap_or_default()];
    for question in lesson.predict.iter().chain(lesson.asked()) {
        texts.push(question.ask.clone());
        texts.extend(question.answers.iter().flat_map(|answer| [answer.text.clone(), answer.because.clone()]));
    }
    texts.extend(plan.pauses.into_iter().flat_map(|pause| [pause.text, pause.action.unwrap_or_default()]));
    if let Some(task) = plan.practice {
        texts.extend([task.text, task.success, task.hint.unwrap_or_default()]);
        texts.extend(task.actions.into_iter().flat_map(|action| [action.label, action.feedback.unwrap_or_default()]));
    }
    texts.join(" ").to_lowercase().split(|letter: char| !letter.is_alphanumeric()).map(str::to_owned).collect()
}

#[test]
fn no_lesson_uses_a_term_before_it_is_introduced() {
    let lessons = lessons();
    for (term, introduced) in TERMS {
        let earlier = &lessons[..lessons.iter().position(|lesson| lesson.id == introduced).expect("a lesson")];
        for lesson in earlier {
            assert!(!words(lesson).iter().any(|word| word == term), "{} says {term}", lesson.id);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_lesson_begins_with_the_students_action_and_tells_the_same_story_under_any_seed() {
    crate::parallel::for_each(lessons(), |lesson| {
        let story = |seed: u64| {
            let lesson = lesson.drawn(seed).expect("it reads well");
            let plan = lesson.plan.clone();
            let run = Attempt::run(&lesson.scenario, seed, &[]);
            assert!(plan.opening_action().is_some() && plan.practice.is_some(), "{}", lesson.id);
            for result in plan.pauses.iter().flat_map(|pause| run.session.judge(&pause.expectations)) {
                assert_eq!(result.fulfilment, Fulfilment::Met, "{} under seed {seed}: {}", lesson.id, result.sentence);
            }
            let questions = lesson.predict.iter().chain(lesson.asked());
            questions.map(|question| question.right(&lesson, &run).expect("it can be judged")).collect::<Vec<_>>()
        };
        let first = story(lesson.seed);
        for seed in (1..=12).map(|number| number * 7_919) {
            assert_eq!(story(seed), first, "{} under seed {seed}", lesson.id);
        }
    });
}

#[test]
fn no_answer_option_gives_away_its_reason() {
    for exercise in all() {
        let mut options = exercise.predict.iter().chain(exercise.asked()).flat_map(|question| &question.answers);
        assert!(options.all(|answer| answer.note.is_none()), "{}", exercise.id);
    }
}

#[test]
fn a_mistake_in_a_pause_or_a_task_is_named() {
    let source = include_str!("../../fixtures/released/formats/lesson-with-task.toml");
    let found = |from: &str, to: &str| {
        assert!(source.contains(from), "{from}");
        match Exercise::parse("a.toml", &source.replacen(from, to, 1)) {
            Ok(exercise) => lint(&exercise, &|_| true)
                .complaints
                .iter()
                .map(|one| format!("{}: {}", one.part, one.message))
                .collect(),
            Err(error) => vec![error.to_string()],
        }
    };
    assert_eq!(found("version", "version"), Vec::<String>::new());
    for (from, to, said) in [
        (
            "time = \"0.5 s\"\naction",
            "time = \"0.6 s\"\naction",
            "observe.pause[1].time: expected the time of one of the scenario's actions",
        ),
        (
            "time = \"2 s\"\ntext",
            "time = \"0.2 s\"\ntext",
            "observe.pause[2].time: expected a time after the previous pause",
        ),
        ("copies = 0", "copies = 1", "observe.pause[2]: draft.txt has no fresh copies"),
        ("\"roles\"", "\"role\"", "hide: expected roles or ack messages or routes, not \"role\""),
        ("status = \"crashed\"", "status = \"up\"", "task.goal: it holds before the student does anything"),
        ("status = \"crashed\"", "status = \"paused\"", "task.goal: none of the 1000 shortest sequences"),
        (
            "status = \"crashed\"",
            "status = \"crashed\", time = \"1 s\"",
            "task.goal[1].time: a goal is checked after each move",
        ),
        (
            "[[task.action]]",
            "[[task.caption]]\nafter = ['none']\ntext = 'T'\n[[task.action]]",
            "task.caption[1].after: expected some of the actions",
        ),
        ("runs = \"200 ms\"", "runs = \"2 min\"", "task.action[1].runs: expected a time after its last command"),
        ("Your draft", "![A server](s1.png) Your draft", "pictures are left out"),
    ] {
        let found = found(from, to);
        assert!(found.iter().any(|one| one.contains(said)), "{said}: {found:?}");
    }
}

#[test]
fn the_key_moments_of_a_task_have_captions() {
    for (id, moves, said) in [
        ("raft-commit", "s5", "S5 lost the election."),
        ("raft-commit", "s5 s4", "S4 lost the election."),
        ("raft-commit", "s5 s3", "S3 has the committed write"),
        ("raft-commit", "s3 s4", "S4 could win"),
        ("raft-elections", "crash", "S1 is down"),
        ("raft-elections", "crash both", "The vote is split."),
        ("raft-elections", "one", "S2 leads"),
        ("raft-elections", "both", "The election had a winner"),
        ("redundancy", "kill-s1 kill-s2", "Only one copy"),
        ("redundancy", "kill-s1 kill-s2 kill-s3", "No server has a copy"),
        ("rot-and-scrubbing", "wait", "Waiting does not help"),
        ("rot-and-scrubbing", "scrub wait", "The scrub found"),
        ("rot-and-scrubbing", "kill scrub", "No good copy is left"),
        ("chain-replication", "crash-s3 crash-s1", "S3 is out of the chain"),
        ("one-copy", "kill restart", "The only copy of the draft is gone."),
        ("linearizability", "write read-s2", "The history is still linearizable."),
    ] {
        let task = super::credit::current(id).plan.practice.clone().expect("a task");
        let played = moves.split(' ').fold(task.start(), |played, id| {
            let action = task.actions.iter().find(|action| action.id == id).expect("an action");
            task.play(&played, action).expect("the move is possible")
        });
        let caption = played.caption.unwrap_or_default();
        assert!(!played.is_solved && caption.starts_with(said), "{id} after {moves}: {caption:?}");
    }
}
