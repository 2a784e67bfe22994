//! The right answers of a quiz follow from the numbers in its text.

use replicarium_course::{Attempt, Exercise, Question, Right};
use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::exact_span;

use super::credit::{current, revision};

fn variants(id: &str) -> impl Iterator<Item = Exercise> {
    let exercise = current(id);
    (1..=crate::depth::count(60, 3_000)).map(move |seed| exercise.drawn(seed).expect("it reads well"))
}

fn right(exercise: &Exercise, question: &Question) -> Right {
    question.right(exercise, &Attempt::run(&exercise.scenario, exercise.seed, &[])).expect("it can be judged")
}

/// The whole numbers of the line that has these words, from those words on.
fn numbers(text: &str, words: &str) -> Vec<u64> {
    let line = text.split_once(words).expect("the text has these words").1.lines().next().unwrap_or_default();
    line.split(' ').filter_map(|word| word.parse().ok()).collect()
}

/// The latency of a write that needs some of the acks, given the time of each replica's round trip and disk.
fn latency(text: &str, client: u64, mut acks: Vec<u64>) -> u64 {
    acks.sort_unstable();
    let needed = ["**one**", "**two**", "**all three**"].iter().position(|word| text.contains(word));
    2 * client + acks[needed.expect("the text says how many acks are needed")]
}

fn whose_ack_is_late(text: &str) -> u64 {
    let [way, disk, client] = numbers(text, "between servers takes")[..] else { panic!("{text}") };
    let ack = |line: &str| match numbers(line, "- ")[..] {
        [] => 2 * way + disk,
        [slow] if line.contains("disk") => 2 * way + slow,
        [slow] if line.contains("each way") => 2 * slow + disk,
        _ => panic!("{line}"),
    };
    latency(text, client, text.lines().filter(|line| line.starts_with("- ")).map(ack).collect())
}

fn how_long_it_waits(text: &str) -> u64 {
    let ways = numbers(text, "between servers takes");
    let disks = numbers(text, "A disk write takes");
    let acks = vec![2 * ways[0] + disks[0], 2 * ways[1] + disks[0], 2 * ways[0] + disks[1]];
    latency(text, numbers(text, "the client and S1 takes")[0], acks)
}

#[test]
fn a_time_in_a_right_answer_is_a_sum_of_the_times_in_the_task() {
    let is_time = |text: &str| text.strip_suffix(" ms").is_some_and(|number| number.parse::<u64>().is_ok());
    let asks_for_time = |question: &Question| question.answers.iter().any(|answer| is_time(&answer.text));
    for exercise in super::all().iter().filter(|exercise| exercise.questions.iter().any(asks_for_time)) {
        let calculate = match exercise.id.as_str() {
            "whose-ack-is-late" => whose_ack_is_late,
            "how-long-it-waits" => how_long_it_waits,
            id => panic!("{id} needs a calculation from its text here"),
        };
        for variant in variants(&exercise.id) {
            let question = variant.questions.iter().find(|one| asks_for_time(one)).expect("it was found");
            let id = question.solution(&right(&variant, question)).expect("one is right");
            let answer = question.answers.iter().find(|answer| answer.id == id).expect("it is an answer");
            assert_eq!(answer.text, format!("{} ms", calculate(&variant.text)), "{}", variant.text);
        }
    }
}

#[test]
fn the_stated_event_that_sets_a_moment_off_is_accepted_and_no_other() {
    for variant in variants("certain-from-when") {
        let stated: Vec<Span> = variant.scenario.plan.iter().map(|timed| timed.at.since(Time::ZERO)).collect();
        for question in &variant.questions {
            let right = right(&variant, question);
            let Right::MomentQuestion(Some(moment)) = right else { panic!("{}", variant.text) };
            // An automatic failover waits for a timeout, so no stated event sets it off.
            let cause = stated.iter().filter(|at| **at <= moment && **at + Span::from_millis(100) > moment).max();
            let accepted = stated.iter().filter(|at| question.judge(&right, &exact_span(**at)).0);
            assert!(accepted.eq(cause), "{} is at {moment:?}: {}", question.id, variant.text);
        }
    }
}

#[test]
fn a_moment_before_the_restart_keeps_its_mark_only_in_the_revision_that_accepted_it() {
    let accepts_early = |exercise: Exercise| {
        let mut variants = (1..).map(|seed| exercise.drawn(seed).expect("it reads well"));
        let variant = variants.find(|variant| variant.text.contains("restarts at")).expect("there is one");
        let question = &variant.questions[1];
        let right = right(&variant, question);
        let Right::MomentQuestion(Some(moment)) = right else { panic!("{}", variant.text) };
        question.judge(&right, &exact_span(Span::from_micros(moment.as_micros() - 80_000))).0
    };
    assert!(accepts_early(revision("certain-from-when", 5)) && !accepts_early(current("certain-from-when")));
}
