//! Progress that an earlier release stored still opens with the same meaning.

use std::collections::BTreeMap;

use replicarium_course::Submission;

use super::progress::{Kept, Progress};

const VERSION_1: &str = include_str!("../../../../tests/fixtures/released/fa610d4f/progress.toml");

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
    let lesson = Kept {
        seed: 61,
        step: "happened".to_owned(),
        tries: 1,
        right: 1,
        asked: 4,
        picked: answer("waited", "both"),
        answers: answer("version", "v1"),
        ..Kept::default()
    };
    assert_eq!(progress.kept["the-ack"], lesson);

    let challenge = &progress.kept["lose-an-ok"];
    assert_eq!((challenge.done, challenge.graded, challenge.tries, challenge.hints), (true, true, 3, 2));
    let attempt = Submission::read("attempt.toml", &challenge.attempt).expect("the attempt opens");
    assert_eq!((attempt.exercise.as_str(), attempt.commands.len()), ("lose-an-ok", 3));

    assert_eq!(Progress::read(&progress.text()), Ok(progress));
}
