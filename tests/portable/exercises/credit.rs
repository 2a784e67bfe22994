//! The points for an attempt follow what it achieved, and the feedback leads on.

use replicarium_course::{
    Depth, EARLIER_REVISIONS, Exercise, Grade, Grading, Kind, Secret, Submission, revision_name, text_of,
};

pub(super) fn current(id: &str) -> Exercise {
    Exercise::parse(&format!("{id}.toml"), text_of(id).expect("it is built in")).expect("it parses")
}

pub(super) fn first_revision(id: &str) -> Exercise {
    revision(id, 1)
}

pub(super) fn revision(id: &str, number: u32) -> Exercise {
    let (_, text) = EARLIER_REVISIONS.iter().find(|(name, _)| *name == revision_name(id, number)).expect("it is kept");
    Exercise::parse(&format!("{id}.toml"), text).expect("it parses")
}

/// `attempt` is the `set` or `at` of a submission.
pub(super) fn submission(exercise: &Exercise, attempt: &str) -> Submission {
    let text = Submission::new(exercise).text().expect("it has no commands") + attempt;
    Submission::read("a.toml", &text).expect("it parses")
}

/// The grade without the search for causes, which takes longer than the marks.
pub(super) fn marks(exercise: &Exercise, submission: &Submission) -> Grade {
    let grading = Grading::new(exercise, submission, &Secret::default()).map(Grading::without_causes);
    grading.and_then(Grading::complete).expect("it can be graded")
}

pub(super) fn graded(exercise: &Exercise, attempt: &str) -> Grade {
    exercise.check_try(&submission(exercise, attempt)).expect("it can be graded")
}

/// The grade of the same attempt, if an earlier release had saved it.
pub(super) fn graded_as_stored(exercise: &Exercise, attempt: &str) -> Grade {
    exercise
        .check_try(&Submission { depth: Depth::Partial, ..submission(exercise, attempt) })
        .expect("it can be graded")
}

#[test]
fn one_write_and_a_kill_get_advice_and_only_the_last_hint_solves_the_challenge() {
    let exercise = current("lose-an-ok");
    let attempt = |writes: usize, kill_ms: u64| {
        let writes = "{ time = '0 ms', write = { file = 'notes.txt', text = 'New.' } }, ".repeat(writes);
        graded(&exercise, &format!("at = [{writes}{{ time = '{kill_ms} ms', kill = 'S1' }}]"))
    };
    for kill_ms in 0..60 {
        let lost = &attempt(1, kill_ms).criteria[0];
        assert!(!lost.passed && lost.feedback.contains("Does S1 always send"), "{kill_ms} ms: {lost:?}");
        assert!(!lost.told().contains("twice"), "{kill_ms} ms: {lost:?}");
    }
    assert!(exercise.hints[2].contains("Write twice at the same moment"));
    assert!((20..=35).all(|kill_ms| attempt(2, kill_ms).passed));
}

#[test]
fn triggering_the_election_bug_earns_points_and_the_first_revision_keeps_its_result() {
    let exercise = current("longest-log-wins");
    let trial = exercise.wrong.iter().find(|trial| trial.misses == ["lost"]);
    assert!(trial.is_some());
    let score = |exercise: &Exercise| {
        exercise.check_try(&Submission::from_exercise(exercise, trial)).expect("it is graded").score
    };
    assert_eq!((score(&exercise), score(&first_revision("longest-log-wins"))), (2, 0));
}

#[test]
fn a_stale_read_after_two_writes_earns_all_points() {
    let write = "{ time = '300 ms', write = { file = 'notes.txt', text = 'New.' } }";
    let attempt =
        format!("at = [{write}, {write}, {{ time = '350 ms', read = {{ file = 'notes.txt', from = 'S3' }} }}]");
    assert!(graded(&current("get-a-stale-read"), &attempt).passed);
    assert_eq!(graded(&first_revision("get-a-stale-read"), &attempt).score, 2);
}

#[test]
fn each_step_toward_a_missed_quorum_earns_a_point() {
    let exercise = current("miss-the-quorum");
    let scores = |graded: &Exercise| -> Vec<u32> {
        let trials = exercise.wrong.iter().chain(&exercise.solutions);
        trials
            .map(|trial| graded.check_try(&Submission::from_exercise(graded, Some(trial))).expect("it is graded").score)
            .collect()
    };
    assert_eq!(scores(&exercise), [1, 2, 3, 3]);
    assert_eq!(scores(&first_revision("miss-the-quorum")), [0, 0, 3, 3]);
}

#[test]
fn three_of_four_criteria_score_more_than_two() {
    let scores = |exercise: Exercise| {
        [(4, 2), (5, 1)].map(|(w, r)| {
            graded(&exercise, &format!("set = ['protocol.write_quorum = {w}', 'protocol.read_quorum = {r}']")).score
        })
    };
    assert_eq!(scores(current("size-the-quorums")), [4, 3]);
    assert_eq!(scores(first_revision("size-the-quorums")), [2, 2]);
}

/// The score of each wrong attempt of a build challenge, in the order of its file.
fn scores_of_wrong_attempts(id: &str) -> &'static [u32] {
    match id {
        "a-quick-standby" => &[1, 1, 1, 1],
        "archive-on-a-budget" => &[4, 5, 5, 3],
        "count-every-like" => &[1, 2, 2],
        "eight-nines" => &[2, 2, 3],
        "keep-the-website-up" => &[4, 4, 0, 6],
        "no-rotten-read" => &[1, 0, 1, 0, 1],
        "plan-the-recovery" => &[3, 4, 5, 4, 5],
        "size-the-quorums" => &[5, 4, 5, 4],
        "survive-a-data-centre" => &[2, 2, 4, 0],
        "survive-any-server" => &[3, 4, 4, 4, 3, 3],
        "survive-any-zone" => &[0, 4, 1, 0, 4, 0, 1],
        "through-the-storm" => &[0, 2, 3, 3, 1, 1, 2, 4, 2, 1],
        "within-a-budget" => &[1, 2, 2, 2, 3, 0],
        _ => panic!("{id} needs the scores of its wrong attempts here"),
    }
}

#[test]
fn each_wrong_attempt_of_a_build_challenge_gets_its_exact_score() {
    crate::parallel::for_each(
        crate::depth::sample(super::all().into_iter().filter(|exercise| exercise.kind == Kind::Build), 3),
        |exercise| {
            let score = |trial| {
                exercise.check_try(&Submission::from_exercise(&exercise, Some(trial))).expect("it is graded").score
            };
            let scores: Vec<u32> = exercise.wrong.iter().map(score).collect();
            assert_eq!(scores, scores_of_wrong_attempts(&exercise.id), "{}", exercise.id);
        },
    );
}

#[test]
fn withheld_points_name_the_criteria_that_they_count_with() {
    let writes = &graded(&current("size-the-quorums"), "").criteria[1];
    assert_eq!((writes.passed, writes.score), (true, 0));
    assert!(
        writes.feedback.contains("only together with “Reads continue with any three servers down” or “"),
        "{writes:?}"
    );
}

#[test]
fn a_mistake_in_counts_with_is_named() {
    let source = current("size-the-quorums").source;
    for (from, to, said) in [
        ("[\"reads\", ", "[\"raeds\", ", "criterion[2].counts_with: the criterion \"raeds\" doesn't exist"),
        ("[\"reads\", ", "[\"writes\", ", "\"writes\" holds from the start"),
        ("already = true\n", "", "only by a criterion with already = true"),
    ] {
        let error = Exercise::parse("a.toml", &source.replacen(from, to, 1)).expect_err("it is invalid").to_string();
        assert!(error.contains(said), "{error}");
    }
}
