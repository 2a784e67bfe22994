//! A missed goal begins with its cause, in the built-in challenges and in a teacher's own.

use std::fmt::Write as _;
use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::Session;

use super::first_sentence;
use crate::{BUILT_IN, Exercise, Kind, Submission, grade};

fn challenges() -> impl Iterator<Item = Exercise> {
    let all = BUILT_IN.iter().map(|(id, text)| Exercise::parse(&format!("{id}.toml"), text).unwrap());
    all.filter(|exercise| exercise.kind != Kind::Lesson)
}

/// Likely attempts beyond those in the exercises' files.
fn further_attempts(id: &str) -> &'static [&'static str] {
    match id {
        "within-a-budget" => &[
            r#"set = ["cluster.zones = ['A', 'B', 'C']", "protocol.acks = all"]"#,
            r#"set = ["cluster.zones = ['A', 'B', 'C']", "protocol.acks = 1", "protocol.ack_when = in memory"]"#,
        ],
        "two-disks-too-many" => {
            &["at = [{ time = '1 s', pause = 'S6' }, { time = '2 s', write = { file = 'photo.png', size = '60 kB' } }]"]
        }
        "get-a-stale-read" => &["at = [{ time = '1 s', read = { file = 'notes.txt', from = 'S2' } }]"],
        _ => &[],
    }
}

/// The cause of each missed goal in the empty attempt and in each wrong one, and of each goal that an attack meets.
fn causes(exercise: &Exercise) -> String {
    let mut attempts = vec![("Nothing changed".to_owned(), Submission::new(exercise))];
    let solution = exercise.solutions.last().filter(|_| exercise.kind == Kind::Break);
    attempts.extend(solution.map(|trial| ("A solution".to_owned(), Submission::from_exercise(exercise, Some(trial)))));
    attempts.extend(
        exercise.wrong.iter().map(|trial| (trial.title.clone(), Submission::from_exercise(exercise, Some(trial)))),
    );
    for attempt in further_attempts(&exercise.id) {
        let text = Submission::new(exercise).text().unwrap() + attempt;
        attempts.push(((*attempt).to_owned(), Submission::read("attempt.toml", &text).unwrap()));
    }
    let mut text = format!("# {}\n", exercise.id);
    for (title, submission) in attempts {
        writeln!(text, "{title}").unwrap();
        let grade = grade(exercise, &submission).unwrap();
        for one in grade.criteria.iter().filter(|one| !one.passed || (grade.passed && exercise.kind == Kind::Break)) {
            let names_run = one.found.starts_with("In a rerun") || one.found.starts_with("In your own run");
            let found = if names_run { one.found.split_once(": ").unwrap().1 } else { &one.found };
            writeln!(text, "  {}: {}.", one.id, first_sentence(found)).unwrap();
        }
    }
    text
}

/// After a change, run it with `REPLICARIUM_BLESS=1`, and read each sentence that differs in `causes.txt`.
#[test]
#[ignore = "slow"]
fn each_likely_attempt_gets_its_cause() {
    let exercises: Vec<Exercise> = challenges().filter(|exercise| exercise.questions.is_empty()).collect();
    let found: String = std::thread::scope(|scope| {
        let threads: Vec<_> = exercises.iter().map(|exercise| scope.spawn(|| causes(exercise))).collect();
        threads.into_iter().map(|thread| thread.join().unwrap()).collect()
    });
    if std::env::var_os("REPLICARIUM_BLESS").is_some() {
        std::fs::write(concat!(env!("CARGO_MANIFEST_DIR"), "/src/criteria/cause/causes.txt"), &found).unwrap();
        return;
    }
    let recorded = include_str!("causes.txt");
    for (found, recorded) in found.lines().zip(recorded.lines()) {
        assert_eq!(found, recorded);
    }
    assert_eq!(found.lines().count(), recorded.lines().count());
}

/// The reason for an answer to a question is the author's, and `see` is the moment that the page then plays.
#[test]
fn each_answer_to_a_question_has_a_reason_and_a_moment() {
    for exercise in challenges().filter(|exercise| !exercise.questions.is_empty()) {
        for variant in (1..=10).map(|seed| exercise.drawn(seed).unwrap()) {
            for question in &variant.questions {
                let place = format!("{} {} under seed {}", variant.id, question.id, variant.seed);
                assert!(question.moment.iter().all(|one| !one.early.is_empty() && !one.late.is_empty()), "{place}");
                for answer in &question.answers {
                    assert!(!answer.because.is_empty() && answer.see.is_some(), "{place}: {}", answer.id);
                }
            }
        }
    }
}

#[test]
fn a_met_goal_reports_no_loss_that_it_did_not_test() {
    let exercise = challenges().find(|exercise| exercise.id == "within-a-budget").unwrap();
    let text = Submission::new(&exercise).text().unwrap() + further_attempts(&exercise.id)[1];
    let power = &grade(&exercise, &Submission::read("attempt.toml", &text).unwrap()).unwrap().criteria[1];
    assert!(power.passed && !power.found.contains("before it is on any disk"), "{power:?}");
}

#[test]
fn no_feedback_says_how_many_servers_the_website_needs() {
    let exercise = challenges().find(|exercise| exercise.id == "keep-the-website-up").unwrap();
    for trial in [None, exercise.wrong.last()] {
        let fewest = grade(&exercise, &Submission::from_exercise(&exercise, trial)).unwrap().criteria.pop().unwrap();
        assert_eq!((fewest.id.as_str(), fewest.score), ("fewest", 0));
        assert!(!fewest.told().contains("three") && !fewest.told().contains("is met"), "{fewest:?}");
    }
}

/// The cause of a goal's result at the end of a run with one file.
fn cause_of(goal: &str, setup: &str) -> Option<String> {
    let text = format!("version = 2\nuntil = '4 s'\nexpect = [{{ {goal} }}]\n{setup}");
    let file = if setup.contains("files") { "" } else { "files = [{ name = 'a', text = 'x' }]" };
    let scenario = Arc::new(Scenario::parse("own.toml", &format!("{text}\n{file}")).unwrap());
    let mut session = Session::new(&scenario, 1);
    session.advance(session.start() + scenario.until);
    super::of(&session, &scenario.expectations[0].condition)
}

const KILL_S1: &str = "at = [{ time = '1 s', kill = 'S1' }]";
const KILL_S3: &str = "at = [{ time = '1 s', kill = 'S3' }]";

#[test]
fn a_file_that_should_be_safe_gets_no_reassurance() {
    let files = "files = [{ name = 'a', text = 'x' }, { name = 'b', text = 'x', copies = 'one server S1' }]";
    for goal in ["verdict = 'safe'", "file = 'b', verdict = 'safe'"] {
        assert_eq!(cause_of(goal, files).unwrap(), "The only copy of b is on S1.");
    }
}

#[test]
fn the_primary_is_explained_by_the_last_takeover() {
    let kills = "at = [{ time = '1 s', kill = 'S1' }, { time = '2 s', kill = 'S2' }]";
    assert_eq!(cause_of("primary = 'S2'", kills).unwrap(), "S2 was destroyed, so S3 took over.");
    assert_eq!(cause_of("primary = 'S1'", KILL_S1).unwrap(), "S1 was destroyed, so S2 took over.");
    for killed in ["S1", "S2"] {
        let switchover = format!("at = [{{ time = '1 s', kill = '{killed}' }}, {{ time = '2 s', promote = 'S3' }}]");
        assert_eq!(cause_of("primary = 'S2'", &switchover), None);
    }
    let elected = cause_of("primary = 'S1'", &format!("protocol.name = 'raft'\n{KILL_S1}")).unwrap();
    assert!(elected.starts_with("S1 was destroyed, so S") && elected.ends_with(" was elected."), "{elected}");
}

#[test]
fn a_latency_is_blamed_only_on_a_server_that_took_requests() {
    let goal = "latency = 'reads', percentile = 100, most = '1 ms'";
    assert!(cause_of(goal, KILL_S1).unwrap().contains("to notice that S1 was destroyed"));
    assert_eq!(cause_of(goal, KILL_S3), None);
    for mode in ["active-standby", "active-active"] {
        let setup = format!("services = [{{ name = 'web', mode = '{mode}', servers = ['S3', 'S2'] }}]\n{KILL_S3}");
        assert!(cause_of(goal, &setup).unwrap().contains("to notice that S3 was destroyed"), "{mode}");
    }
    assert_eq!(cause_of(goal, &format!("protocol.name = 'raft'\n{KILL_S1}")), None);
}

#[test]
fn a_server_and_the_in_sync_set_have_causes() {
    assert_eq!(cause_of("server = 'S3', status = 'up'", KILL_S3).unwrap(), "S3 was destroyed at 1 s.");
    assert_eq!(cause_of("in_sync = ['S1', 'S2', 'S3']", KILL_S3).unwrap(), "S3 was destroyed, so S3 fell out of sync.");
}

#[test]
fn each_verdict_of_a_service_has_a_cause() {
    let cause = |service: &str, plan: &str| {
        let setup = format!("services = [{{ name = 'web', {service} }}]\n{plan}");
        cause_of("service = 'web', verdict = 'up'", &setup).unwrap()
    };
    assert_eq!(cause("servers = ['S1']", ""), "S1 is a single point of failure.");
    let down = cause("servers = ['S1']", "at = [{ time = '1 s', crash = 'S1' }]");
    assert_eq!(down, "Calls to the service fail, because its only instance is down.");
    let overloaded = cause("servers = ['S1'], capacity = 10, traffic = 20", "");
    assert!(overloaded.contains("turned away, because it gets 20 calls per second"), "{overloaded}");
}

#[test]
fn a_short_pause_is_not_blamed_for_a_later_wait() {
    let plan =
        "at = [{ time = '1 s', pause = 'S1' }, { time = '1.02 s', resume = 'S1' }, { time = '3 s', kill = 'S1' }]";
    let cause = cause_of("latency = 'reads', percentile = 100, most = '1 ms'", plan).unwrap();
    assert!(cause.contains(" ms to notice that S1 was destroyed"), "{cause}");
}

#[test]
fn a_missing_update_is_blamed_on_its_own_route() {
    let plan = "at = [{ time = '3.95 s', crash = 'S2' }, { time = '3.95 s', cut = ['S1', 'S3'] }, \
                { time = '3.95 s', write = { file = 'a', text = 'y' } }]";
    let cause = cause_of("file = 'a', server = 'S3', version = 2", plan).unwrap();
    assert_eq!(cause, "a v2 never reached S3, because the link from S1 to S3 was cut.");
}

#[test]
fn a_write_that_had_every_shard_is_not_called_incomplete() {
    let setup = "protocol.name = 'erasure'\ncluster.servers = 6\n\
                 at = [{ time = '1 s', kill = 'S1' }, { time = '1 s', kill = 'S2' }, { time = '1 s', kill = 'S3' }]";
    let cause = cause_of("verdict = 'safe'", setup).unwrap();
    assert!(cause.starts_with("Rebuilding a v1 takes 4 shards, and too few were left"), "{cause}");
}

#[test]
fn a_restore_that_lost_nothing_is_not_blamed() {
    let write = "write = { file = 'a', text = 'y' }";
    let snapshot = "snapshot = 'vault'";
    let restore = |first: &str, second: &str| {
        let plan =
            format!("{{ time = '1 s', {first} }}, {{ time = '2 s', {second} }}, {{ time = '3 s', restore = 'vault' }}");
        let setup = format!("backups = [{{ name = 'vault' }}]\nat = [{plan}]");
        cause_of("count = 'writes lost by the restore', at_most = 0", &setup)
    };
    assert_eq!(restore(write, snapshot), None);
    assert_eq!(
        restore(snapshot, write).unwrap(),
        "The restore used the backup's state from 1 s, so it lost the later writes."
    );
}
