//! A random student hands in designs and attacks to every challenge, and an oracle checks what the grader says of them.
//!
//! The oracle reads each fact from the run, and repeats the run without each cause that is named.

use std::collections::BTreeSet;
use std::sync::Arc;

use fastrand::Rng;
use replicarium_course::{
    BUILT_IN, Basis, Cause, Counterexample, CriterionGrade, Exercise, Grading, Kind, Secret, Submission, Trial,
};
use replicarium_engine::check::Claim;
use replicarium_engine::sim::{FileId, NodeId, ServerId, Span, Time};
use replicarium_engine::world::EventKind;
use replicarium_scenario::{Expectation, Override, Scenario, TimedCommand};
use replicarium_session::analysis::{Explanation, Trouble};
use replicarium_session::{Fulfilment, Session};

use super::truth::Truth;
use crate::seeds::number_from_environment;

#[test]
#[ignore = "slow"]
fn every_fact_and_cause_in_a_grade_holds() {
    let all = BUILT_IN.iter().map(|(id, text)| Exercise::parse(&format!("{id}.toml"), text).expect("it is valid"));
    let challenges: Vec<Exercise> = all.filter(|exercise| matches!(exercise.kind, Kind::Build | Kind::Break)).collect();
    let count = number_from_environment("REPLICARIUM_SEEDS").unwrap_or(crate::depth::count(2, 60));
    let only = number_from_environment("REPLICARIUM_SEED");
    let seeds = || only.map_or(0..count, |seed| seed..seed + 1);
    let cases = challenges.iter().flat_map(|exercise| seeds().map(move |seed| (exercise, seed)));
    let results = crate::parallel::map(cases, |(exercise, seed)| hand_in(exercise, seed));
    let problems: Vec<&str> = results.iter().filter_map(|result| result.as_ref().err()).map(String::as_str).collect();
    assert!(problems.is_empty(), "{} of {} failed:\n\n{}", problems.len(), results.len(), problems.join("\n\n"));
    let checked: BTreeSet<&str> = results.into_iter().flatten().flatten().collect();
    assert!(only.is_some() || checked == BTreeSet::from(["event", "ledger", "reruns", "why"]), "only {checked:?}");
}

/// Grades one random submission. Returns the kinds of remarks that the oracle has confirmed.
fn hand_in(exercise: &Exercise, seed: u64) -> Result<Vec<&'static str>, String> {
    let mut random = Rng::with_seed(seed ^ u64::from(crc32fast::hash(exercise.id.as_bytes())));
    let submission = std::iter::repeat_with(|| draw(exercise, &mut random)).flatten().next().expect("it never ends");
    let is_assessment = random.usize(..4) == 0;
    let mut grading =
        Grading::new(exercise, &submission, &Secret::default()).expect("it is valid").assessing(is_assessment);
    while grading.step().expect("it runs no code").is_some() {}
    let counterexamples = grading.take_counterexamples();
    let mut checked = Vec::new();
    for (criterion, graded) in exercise.criteria.iter().zip(grading.finish().criteria) {
        let (run, tested) = match counterexamples.iter().find(|(id, _)| *id == criterion.id) {
            Some((_, Counterexample { session, from })) => (session.clone(), criterion.delayed_to(*from)),
            None if exercise.kind == Kind::Build => continue,
            None => (exercise.graded_run(&submission, criterion).expect("it is valid"), criterion.clone()),
        };
        let is_measured = graded.finding.remarks().any(|remark| remark.basis == Basis::Measurement);
        let mut commands = run.command_history();
        // The run has no record of the commands that it refused.
        for timed in submission.commands.iter().chain(&tested.commands).filter(|_| is_measured) {
            let timed = TimedCommand { at: run.start() + timed.at.since(Time::ZERO), ..timed.clone() };
            if timed.at <= run.now() && !commands.contains(&timed) {
                commands.push(timed);
            }
        }
        commands.sort_by_key(|timed| timed.at);
        let expectations = if is_measured { tested.expectations } else { Vec::new() };
        let oracle = Oracle { run, commands, expectations, graded: &graded };
        let result = check_secrecy(exercise, &graded, is_assessment).and_then(|()| oracle.check());
        checked.extend(result.map_err(|problem| {
            let text = submission.text().expect("it can be written");
            format!("REPLICARIUM_SEED={seed}, {} {}: {problem}\n{}\n{text}", exercise.id, graded.id, graded.found)
        })?);
    }
    Ok(checked)
}

/// A variation of one of the author's attempts, or none if the exercise doesn't allow it.
fn draw(exercise: &Exercise, random: &mut Rng) -> Option<Submission> {
    let trials: Vec<&Trial> = exercise.solutions.iter().chain(&exercise.wrong).collect();
    let mut submission = Submission::from_exercise(exercise, random.choice(trials.iter().copied()));
    submission.overrides.retain(|_| random.usize(..4) > 0);
    submission.commands.retain(|_| random.usize(..5) > 0);
    let settings: Vec<&Override> = trials.iter().flat_map(|trial| &trial.overrides).collect();
    let commands: Vec<&TimedCommand> = trials.iter().flat_map(|trial| &trial.commands).collect();
    for _ in 0..random.usize(..3) {
        if let Some(setting) = random.choice(&settings) {
            submission.overrides.retain(|other| other.key != setting.key);
            submission.overrides.push(with_other_number(setting, random));
        }
        submission.commands.extend(random.choice(&commands).map(|&timed| timed.clone()));
    }
    let servers = u8::try_from(exercise.scenario.settings.servers.len()).expect("a challenge has few servers");
    for timed in &mut submission.commands {
        match random.usize(..6) {
            0 => timed.at = Time::ZERO + Span::from_micros(random.u64(..=2 * timed.at.as_micros())),
            1 => {
                let other = |node| match node {
                    NodeId::Server(_) => ServerId(random.u8(1..=servers).into()).into(),
                    node => node,
                };
                timed.command = timed.command.retargeted(other, |zone| zone);
            }
            _ => {}
        }
    }
    submission.commands.sort_by_key(|timed| timed.at);
    let scenario = exercise.varied(&submission.overrides).ok()?;
    exercise.check_attempt(&scenario, &submission.overrides, &submission.commands).ok()?;
    Some(submission)
}

/// The setting with between a fifth and twice its number, if it begins with one.
fn with_other_number(setting: &Override, random: &mut Rng) -> Override {
    let unit = setting.value.trim_start_matches(|letter: char| letter.is_ascii_digit());
    let number = setting.value[..setting.value.len() - unit.len()].parse::<u64>();
    let value = number.map(|number| format!("{}{unit}", random.u64(number / 5..=2 * number)));
    Override { key: setting.key.clone(), value: value.unwrap_or_else(|_| setting.value.clone()) }
}

fn ensure(holds: bool, problem: impl Into<String>) -> Result<(), String> {
    if holds { Ok(()) } else { Err(problem.into()) }
}

/// No grade names a setting of a solution, and an assessment gives no advice on a miss.
fn check_secrecy(exercise: &Exercise, graded: &CriterionGrade, is_assessment: bool) -> Result<(), String> {
    let mut settings = exercise.solutions.iter().flat_map(|solution| &solution.overrides);
    ensure(!settings.any(|setting| graded.found.contains(&setting.key)), "it names a setting")?;
    let names_command = graded.finding.remarks().any(|remark| matches!(remark.basis, Basis::Reruns(_)));
    let advises = !graded.feedback.is_empty()
        || graded.found.contains("goal is")
        || (names_command && exercise.kind == Kind::Break);
    ensure(!is_assessment || graded.passed || !advises, "it gives advice in an assessment")
}

struct Oracle<'a> {
    run: Session,
    commands: Vec<TimedCommand>,
    /// The goal of the run. It is empty if an audit or a search has found the run.
    expectations: Vec<Expectation>,
    graded: &'a CriterionGrade,
}

impl Oracle<'_> {
    fn check(&self) -> Result<Vec<&'static str>, String> {
        let mut checked = Vec::new();
        let measured = self.at(self.time_of_measurement());
        for (place, remark) in self.graded.finding.remarks().enumerate() {
            match &remark.basis {
                Basis::Check | Basis::Measurement => {}
                Basis::Event(id) => {
                    let event = measured.events().find(*id).ok_or("its event had not happened at the check")?;
                    ensure(measured.sentence(&event) == remark.sentence, "its event says something else")?;
                    checked.push("event");
                }
                Basis::Ledger { file, claims } => {
                    confirm(&Truth::new(&measured, measured.copy_of_world(), *file), claims)?;
                    checked.push("ledger");
                }
                Basis::Why { explanation, claims } => {
                    Self::check_claims_of_why(&measured, explanation, claims)?;
                    if place == 0 {
                        self.check_cause_of_why(explanation)?;
                    }
                    checked.push("why");
                }
                Basis::Reruns(cause) => {
                    self.check_cause(cause)?;
                    checked.push("reruns");
                }
            }
        }
        Ok(checked)
    }

    /// The time of the first expectation that fails, or else of the last, or else the end of the run.
    fn time_of_measurement(&self) -> Time {
        let results = self.run.judge(&self.expectations);
        let failed = results.iter().find(|result| result.fulfilment == Fulfilment::Failed);
        failed.or(results.last()).map_or(self.run.now(), |result| result.at.min(self.run.now()))
    }

    fn at(&self, time: Time) -> Session {
        let mut run = self.run.clone();
        run.seek(time);
        run
    }

    fn check_claims_of_why(run: &Session, explanation: &Explanation, claims: &[Claim]) -> Result<(), String> {
        let Some(file) = file_named(run, &explanation.file) else { return Ok(()) };
        let steps =
            explanation.steps.iter().map(|step| run.events().find(step.event).ok_or("a step is not in the run"));
        let steps = steps.collect::<Result<Vec<_>, _>>()?;
        let failure = steps.iter().rev().find_map(|event| match event.kind {
            EventKind::OperationRefused { operation, .. } | EventKind::OperationUnknown { operation, .. } => {
                Some((operation, event.at))
            }
            _ => None,
        });
        // The diagnosis of a failed request is about its last moment, which the tests of the diagnoses cover.
        if explanation.trouble == Trouble::Failed {
            return ensure(failure.is_some() || run.world().overdue(file).is_some(), "no request has failed");
        }
        let write = steps.iter().find_map(|event| match event.kind {
            EventKind::OperationDone { operation, .. } | EventKind::UpdateLogged { operation, .. } => Some(operation),
            _ => None,
        });
        let lost = run.describe(file).and_then(|file| file.lost).map(|lost| lost.operation);
        let operation = lost.filter(|_| explanation.trouble == Trouble::Lost).or(write);
        confirm(&Truth { operation, ..Truth::new(run, run.copy_of_world(), file) }, claims)
    }

    /// A headline of *why* must list a command that changes the outcome, alone or with the other faults.
    fn check_cause_of_why(&self, explanation: &Explanation) -> Result<(), String> {
        let changes_outcome = |rerun: Session| {
            if self.expectations.is_empty() {
                rerun.ledger().rows.iter().all(|row| row.name != explanation.file || row.verdict.is_intact())
            } else {
                self.is_met_in(&rerun)
            }
        };
        let mut listed = self.run.command_history();
        listed.retain(|timed| explanation.steps.iter().any(|step| step.at == timed.at));
        let has_fault = listed.iter().any(|timed| timed.command.is_fault());
        let is_cause = (has_fault && changes_outcome(self.rerun(|timed| !timed.command.is_fault())))
            || listed.iter().any(|omitted| changes_outcome(self.rerun(|timed| timed != omitted)));
        ensure(is_cause, "nothing that why lists changes the outcome")
    }

    fn check_cause(&self, cause: &Cause) -> Result<(), String> {
        let is_same = |rerun: Session| !self.is_met_in(&rerun);
        let in_run =
            |timed: &TimedCommand| TimedCommand { at: self.run.start() + timed.at.since(Time::ZERO), ..timed.clone() };
        ensure(is_same(self.rerun(|_| true)), "the whole run has another result")?;
        match cause {
            Cause::Necessary(commands) => commands.iter().map(in_run).try_for_each(|omitted| {
                ensure(!is_same(self.rerun(|timed| *timed != omitted)), format!("{omitted:?} makes no difference"))
            }),
            Cause::Sufficient(faults) => {
                let faults: Vec<TimedCommand> = faults.iter().map(in_run).collect();
                ensure(
                    is_same(self.rerun(|timed| !timed.command.is_fault() || faults.contains(timed))),
                    "they aren't enough",
                )?;
                ensure(!is_same(self.rerun(|timed| !timed.command.is_fault())), "it needs no fault")
            }
            Cause::NoFault => ensure(is_same(self.rerun(|timed| !timed.command.is_fault())), "it needs a fault"),
        }
    }

    fn is_met_in(&self, run: &Session) -> bool {
        run.judge(&self.expectations).iter().all(|result| result.fulfilment == Fulfilment::Met)
    }

    /// The run from its start, with only some of its commands.
    fn rerun(&self, keeps: impl Fn(&TimedCommand) -> bool) -> Session {
        let scenario = Scenario { plan: Vec::new(), chaos: None, ..Scenario::clone(self.run.scenario()) };
        let mut rerun = Session::new(&Arc::new(scenario), self.run.seed());
        for timed in self.commands.iter().filter(|timed| keeps(timed)).cloned() {
            rerun.advance(timed.at);
            // A server that never crashed can't restart.
            rerun.apply(timed.command).ok();
        }
        rerun.advance(self.run.now());
        rerun
    }
}

fn file_named(run: &Session, name: &str) -> Option<FileId> {
    run.ledger().rows.into_iter().find(|row| row.name == name).map(|row| row.file)
}

fn confirm(truth: &Truth<'_>, claims: &[Claim]) -> Result<(), String> {
    let holds = |claim: &Claim| match claim {
        // A search kills at the instant of an ack, so no state of the world has both the ack and the disk.
        Claim::WasOnDisks { at, servers } if !truth.confirms(claim) => {
            let stored = truth.session.events().before(*at).iter().filter_map(|event| match event.kind {
                EventKind::UpdateOnDisk { server, operation, .. } if Some(operation) == truth.operation => Some(server),
                _ => None,
            });
            stored.collect::<BTreeSet<_>>() == servers.iter().copied().collect()
        }
        _ => truth.confirms(claim),
    };
    claims.iter().try_for_each(|claim| ensure(holds(claim), format!("{claim:?} is false")))
}
