//! What a student learns from a result. `tests/random/claims/student.rs` checks that it is true.

use crate::{BUILT_IN, Basis, CriterionGrade, Exercise, Kind, Secret, Submission, grade, text_of};

fn challenges() -> impl Iterator<Item = Exercise> {
    let all = BUILT_IN.iter().map(|(id, text)| Exercise::parse(&format!("{id}.toml"), text).unwrap());
    all.filter(|exercise| exercise.kind != Kind::Lesson)
}

fn challenge(id: &str) -> Exercise {
    Exercise::parse(&format!("{id}.toml"), text_of(id).unwrap()).unwrap()
}

/// A teacher's own challenge, with one goal.
fn own_challenge(kind: &str, scenario: &str, goal: &str) -> Exercise {
    let text = format!(
        "version = 2\nkind = '{kind}'\ntitle = 'Own'\nsummary = 'Own.'\ngoal = 'Own.'\nminutes = 3\ntext = 'Own.'\n\
         scenario.text = \"\"\"\nversion = 2\n{scenario}\"\"\"\n\
         allow = {{ commands = ['write', 'cut', 'crash'], because = 'Own.' }}\n\
         [[criterion]]\nid = 'own'\ntitle = 'Own'\n{goal}"
    );
    Exercise::parse("own.toml", &text).unwrap()
}

fn submission(exercise: &Exercise, attempt: &str) -> Submission {
    Submission::read("attempt.toml", &(Submission::new(exercise).text().unwrap() + attempt)).unwrap()
}

fn result(exercise: &Exercise, attempt: &str, criterion: &str) -> CriterionGrade {
    let grade = exercise.check_try(&submission(exercise, attempt)).unwrap();
    grade.criteria.into_iter().find(|one| one.id == criterion).unwrap()
}

#[track_caller]
fn assert_headline_has(result: &CriterionGrade, parts: &[&str]) {
    let headline = result.finding.headline_text();
    assert!(!result.passed && parts.iter().all(|part| headline.contains(part)), "{headline}");
}

#[test]
fn a_false_alarm_shows_the_suspicion_and_the_promotion_that_was_counted() {
    for (timeout, heartbeat) in [(50, 10), (20, 50), (20, 10), (20, 20)] {
        let design =
            format!("set = ['policy.detector.time_out = {timeout} ms', 'policy.heartbeat_every = {heartbeat} ms']");
        let calm = result(&challenge("a-quick-standby"), &design, "calm");
        assert_headline_has(&calm, &["took place", "is missing heartbeats from S", "promotes S"]);
    }
}

#[test]
fn an_attack_that_comes_after_the_check_is_called_late() {
    let attack = "at = [{ time = '1.6 s', partition = { side = ['S1', 'client 1'] } }]";
    let two = result(&challenge("two-primaries-one-cut"), attack, "two");
    assert_headline_has(&two, &["At 1.5 s, only S1 acts as primary", "before your first fault", "at 1.6 s"]);
}

#[test]
fn a_count_shows_the_first_event_beyond_its_limit() {
    let attack = "at = [{ time = '500 ms', cut = ['S1', 'client 1'] }]";
    let stopped = result(&challenge("stop-all-writes"), attack, "stopped");
    assert_headline_has(&stopped, &["operations succeeded", "S1 received", "acknowledged to C2"]);
}

const ONLY_COPY: &str = "until = '2 s'\ncluster = { servers = 3, names = ['St. Louis', 'Denver', 'Boston'] }\n\
                         files = [{ name = 'a.txt', text = 'x', copies = 'one server S1' }]";

#[test]
fn a_crash_is_shown_to_keep_its_disk() {
    let exercise = own_challenge("break", ONLY_COPY, "expect = [{ file = 'a.txt', verdict = 'lost' }]");
    let crashed = result(&exercise, "at = [{ time = '1 s', crash = 'S1' }]", "own");
    assert_headline_has(&crashed, &["on the disk of St. Louis, which is down"]);
}

#[test]
fn a_loss_begins_with_the_whole_headline_of_why() {
    let goal = "at = [{ time = '1 s', kill = 'S1' }]\n\
                expect = [{ count = 'files lost after they were acknowledged', at_most = 0 }]";
    let lost = result(&own_challenge("build", ONLY_COPY, goal), "", "own");
    assert!(matches!(lost.finding.headline[0].basis, Basis::Why { .. }), "{lost:?}");
    assert_headline_has(&lost, &["the disk of St. Louis was lost"]);
}

#[test]
fn a_pending_write_does_not_hide_an_acknowledged_one() {
    let scenario = "until = '1 s'\ncluster.servers = 3\nprotocol.acks = 1\nfiles = [{ name = 'a.txt', text = 'x' }]";
    let attack = "at = [{ time = '100 ms', write = { file = 'a.txt', text = 'y' } }, \
                  { time = '800 ms', cut = ['S1', 'S2'] }, { time = '800 ms', cut = ['S1', 'S3'] }, \
                  { time = '850 ms', write = { file = 'a.txt', text = 'z' } }]";
    let copies = result(&own_challenge("break", scenario, "expect = [{ file = 'a.txt', copies = 2 }]"), attack, "own");
    assert_headline_has(&copies, &["three fresh copies", "v2 or newer is on S1, S2 and S3"]);
}

#[test]
fn the_faults_under_a_secret_seed_are_not_named() {
    let design = "set = ['policy.detector.time_out = 100 ms', 'policy.heartbeat_every = 20 ms']";
    let secret = Secret { seeds: (100..200).collect() };
    let missed_in_secret = |seed: u64| {
        let text =
            text_of("a-quick-standby").unwrap().replace("from = 1, to = 20", &format!("from = {seed}, to = {seed}"));
        let exercise = Exercise::parse("a-quick-standby.toml", &text).unwrap();
        let submission = submission(&exercise, design);
        let is_met_in_public = exercise.check_try(&submission).unwrap().criteria[1].passed;
        is_met_in_public.then(|| grade(&exercise, &submission, &secret).unwrap().criteria.remove(1))
    };
    let calm = (1..20).find_map(missed_in_secret).unwrap();
    assert!(!calm.passed && calm.finding.remarks().all(|remark| !matches!(remark.basis, Basis::Reruns(_))), "{calm:?}");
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
    let exercise = challenge("within-a-budget");
    let design = r#"set = ["cluster.zones = ['A', 'B', 'C']", "protocol.acks = 1", "protocol.ack_when = in memory"]"#;
    let power = result(&exercise, design, "power");
    assert!(power.passed && !power.found.contains("before it is on any disk"), "{power:?}");
}

#[test]
fn no_feedback_says_how_many_servers_the_website_needs() {
    let exercise = challenge("keep-the-website-up");
    for trial in [None, exercise.wrong.last()] {
        let fewest = exercise.check_try(&Submission::from_exercise(&exercise, trial)).unwrap().criteria.pop().unwrap();
        assert_eq!((fewest.id.as_str(), fewest.score), ("fewest", 0));
        assert!(!fewest.told().contains("three") && !fewest.told().contains("is met"), "{fewest:?}");
    }
}

#[test]
fn a_rerun_repeats_the_restore_that_a_fault_made_impossible() {
    let exercise = Exercise::parse("plan-the-recovery.toml", text_of("plan-the-recovery").unwrap()).unwrap();
    let settings = ["backups[1].every = 2 s", "backups[1].keep = 3", "backups[1].log_archive = 200 ms"];
    let overrides = settings.iter().filter_map(|line| replicarium_scenario::Override::from_line(line)).collect();
    let grade = exercise.check_try(&Submission { overrides, ..Submission::new(&exercise) }).unwrap();
    let found = &grade.criteria[0].found;
    assert!(found.contains("A rerun meets this goal if it leaves out just one of “kill S1”"), "{found}");
}
