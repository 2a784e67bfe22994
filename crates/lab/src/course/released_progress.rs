//! Progress that an earlier release stored still opens with the same meaning.

use std::collections::BTreeMap;

use replicarium_course::Submission;

use super::progress::{ExerciseProgress, Progress};

const VERSION_1: &str = include_str!("../../../../tests/fixtures/released/fa610d4f/progress.toml");
const WITH_REVISIONS: &str = include_str!("../../../../tests/fixtures/released/44d605f6/progress.toml");
const WITH_STREAK: &str = include_str!("../../../../tests/fixtures/released/formats/progress-with-streak.toml");

#[test]
fn version_1_keeps_every_step_answer_and_attempt() {
    let progress = Progress::read(VERSION_1).expect("it opens");
    assert_eq!((progress.last.as_deref(), progress.name.as_deref()), (Some("lose-an-ok"), Some("Ada \"L.\" Müller")));
    let steps: Vec<(&str, &str)> = progress.kept.iter().map(|(id, kept)| (id.as_str(), kept.step.as_str())).collect();
    let expected = [
        ("failover", "predict"),
        ("lose-an-ok", "work"),
        ("one-copy", "challenge"),
        ("repair", "observe"),
        ("split-brain", "why"),
        ("the-ack", "happened"),
    ];
    assert_eq!(steps, expected);

    let answer = |question: &str, answer: &str| BTreeMap::from([(question.to_owned(), answer.to_owned())]);
    let lesson = ExerciseProgress {
        seed: 61,
        step: "happened".to_owned(),
        tries: 1,
        right: 1,
        asked: 4,
        picked: answer("waited", "both"),
        answers: answer("version", "v1"),
        ..ExerciseProgress::default()
    };
    assert_eq!(progress.kept["the-ack"], lesson);

    let challenge = &progress.kept["lose-an-ok"];
    assert_eq!((challenge.done, challenge.graded, challenge.tries, challenge.hints), (true, true, 3, 2));
    let attempt = Submission::read("attempt.toml", &challenge.attempt).expect("the attempt opens");
    assert_eq!((attempt.exercise.as_str(), attempt.commands.len()), ("lose-an-ok", 3));

    assert_eq!(Progress::read(&progress.text()), Ok(progress));
}

#[test]
fn version_1_keeps_the_student_the_revisions_and_the_revealed_seeds() {
    let progress = Progress::read(WITH_REVISIONS).expect("it opens");
    let texts = [&progress.last, &progress.name, &progress.student].map(Option::as_deref);
    assert_eq!(texts, [Some("lose-an-ok"), Some("Ada \"L.\" Müller"), Some("S1042")]);

    let answers = |pairs: &[(&str, &str)]| pairs.iter().map(|&(id, answer)| (id.into(), answer.into())).collect();
    let at = |step: &str, seed, revision| ExerciseProgress {
        seed,
        step: step.into(),
        revision: Some(revision),
        ..ExerciseProgress::default()
    };
    let attempt = "submission = 1\nexercise = \"lose-an-ok\"\nrevision = 1\nengine = \"0.1.0+cbb45abf\"\n\
                   seed = 2029950135\n\n[[at]]\ntime = \"0 us\"\nkill = \"S1\"\n";
    let second_try = ExerciseProgress {
        tries: 2,
        revealed: vec![1_277_430_451],
        graded: true,
        answers: answers(&[("wait", "second")]),
        ..at("work", 2_376_819_160, 1)
    };
    let challenge =
        ExerciseProgress { tries: 1, hints: 1, graded: true, attempt: attempt.into(), ..at("work", 2_029_950_135, 1) };
    let finished_lesson = ExerciseProgress {
        done: true,
        tries: 1,
        right: 1,
        asked: 1,
        answers: answers(&[("read", "v3"), ("vanished", "lost-told")]),
        ..at("why", 2_199_487_775, 3)
    };
    let expected = [
        ("failover", ExerciseProgress { answers: answers(&[("request", "fails")]), ..at("observe", 3_114_474_854, 3) }),
        ("how-long-it-waits", second_try),
        ("lose-an-ok", challenge),
        ("one-copy", ExerciseProgress { picked: answers(&[("read", "older")]), ..at("predict", 616_643_636, 3) }),
        ("waiting-for-some", finished_lesson),
    ];
    assert_eq!(progress.kept, BTreeMap::from(expected.map(|(id, kept)| (id.to_owned(), kept))));
    assert_eq!(Submission::read("attempt.toml", attempt).expect("the attempt opens").commands.len(), 1);

    assert_eq!(Progress::read(&progress.text()), Ok(progress));
}

#[test]
fn version_1_keeps_a_streak() {
    let progress = Progress::read(WITH_STREAK).expect("it opens");
    let streak = progress.kept["who-wins-the-vote"].streak.as_ref().expect("it has a streak");
    assert_eq!((streak.first_seed(), streak.length(), streak.tries()), (5, 2, 3));
    assert_eq!(Progress::read(&progress.text()), Ok(progress));
}
