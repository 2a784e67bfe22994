//! The lint of a lesson's captions and task.

use replicarium_engine::text::quoted;
use replicarium_session::Fulfilment;

use crate::exercise::attempt::Attempt;
use crate::exercise::lesson_plan::{LessonPlan, Practice};
use crate::lint::findings::{Complaint, Findings};

/// How many sequences of moves are tried to solve a task.
const SEQUENCES_TRIED: usize = 1_000;

/// Checks that each caption's claims hold in the lesson's run.
pub(crate) fn check_pauses(plan: &LessonPlan, run: &Attempt, findings: &mut Findings) {
    for (number, pause) in (1..).zip(&plan.pauses) {
        let results = run.session.judge(&pause.expectations);
        for failed in results.into_iter().filter(|result| result.fulfilment != Fulfilment::Met) {
            findings.add_under(run.session.seed(), format!("observe.pause[{number}]"), failed.sentence);
        }
    }
}

/// Checks that the task can be solved, but not by any click at all.
pub(crate) fn check_practice(practice: &Practice, findings: &mut Findings) {
    let start = practice.start();
    if practice.is_met_in(&start.session) {
        findings.add("task.goal", "it holds before the student does anything");
    }
    let first_moves: Vec<_> = practice.actions.iter().map(|action| practice.play(&start, action)).collect();
    if first_moves.iter().all(|played| played.as_ref().is_ok_and(|played| played.is_solved)) {
        findings.add("task.action", "every action solves the task; add one that doesn't");
    }
    for (action, played) in practice.actions.iter().zip(&first_moves) {
        match played {
            Err(error) if action.design.is_some() => {
                findings.add("task.action", format!("{} can't be played: {error}", quoted(&action.label)));
            }
            _ => {}
        }
    }
    if practice.solve(SEQUENCES_TRIED).is_none() {
        let message = format!("none of the {SEQUENCES_TRIED} shortest sequences of actions reaches it");
        findings.add("task.goal", message);
    }
}

impl Practice {
    /// Signs that the goal is too easy. Unlike the lint's complaints, they don't make the lesson invalid.
    #[must_use]
    pub fn warnings(&self) -> Vec<Complaint> {
        let start = self.start();
        let designs = || self.actions.iter().filter(|action| action.design.is_some());
        let solving: Vec<_> =
            designs().filter(|action| self.play(&start, action).is_ok_and(|played| played.is_solved)).collect();
        let warning = |message| Complaint { part: "task.goal".to_owned(), message };
        if solving.len() > 1 && solving.len() == designs().count() {
            return vec![warning(
                "every design solves the task; tighten the goal, or add a design that misses it".to_owned(),
            )];
        }
        let advice = "tighten the goal, or remove the feedback";
        let meant_to_fail =
            solving.iter().filter(|action| action.feedback.is_some()).map(|action| quoted(&action.label));
        meant_to_fail
            .map(|label| warning(format!("{label} solves the task, but has feedback for a miss; {advice}")))
            .collect()
    }
}
