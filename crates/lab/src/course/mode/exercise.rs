//! The student's work on the open exercise, in the simple view or in the lab.

use replicarium_session::Session;

use super::begin::InitialState;
use super::state::CourseState;
use crate::act::course::ExerciseAct;
use crate::act::{Act, RestartAct};
use crate::browser::{dom, history};
use crate::course::opened::{Opened, Step};
use crate::course::{CourseAct, Place, address, addressed, lab_address};
use crate::effect::{Effect, Effects, Notification};
use crate::labels::Shared;

impl CourseState {
    pub(super) fn work(&mut self, act: ExerciseAct, unapplied: &[(String, String)], out: &mut Effects) {
        if self.follow_storage(out) {
            return;
        }
        match (act, &mut self.opened) {
            (ExerciseAct::Name(name), _) => {
                self.change_progress(|progress, learner, now| progress.set_name(learner, name.trim(), now));
            }
            (_, None) => {}
            (ExerciseAct::Pick(question, answer), Some(opened)) => {
                opened.picked.insert(question, answer);
            }
            (ExerciseAct::Lock(question), Some(opened)) => {
                let is_locked = opened.lock(&question);
                self.decide_slice(out);
                if is_locked {
                    self.continue_after_answer(unapplied, out);
                }
            }
            (ExerciseAct::NextStep, Some(opened)) => match opened.step {
                Step::Observe => reach(opened, Step::Happened, out),
                Step::Why => reach(opened, Step::Challenge, out),
                _ => {}
            },
            (ExerciseAct::Back(step), Some(opened)) => {
                if step <= opened.reached {
                    opened.step = step;
                }
                out.focus("[data-testid='step-body']");
            }
            (ExerciseAct::Hint, Some(opened)) => opened.hints += 1,
            (ExerciseAct::TaskMoves(moves), Some(opened)) => opened.task_moves = moves,
            (ExerciseAct::Submit, Some(_)) => submit(unapplied, out),
            (ExerciseAct::Again, Some(opened)) => {
                let exercise = (*opened.exercise).clone();
                let has_attempt = exercise.is_challenge() && !exercise.kind.is_of_questions();
                self.discarded = opened.standing.draft().filter(|_| has_attempt).cloned();
                self.begin_exercise(exercise, InitialState::Fresh, out);
                out.announce("The exercise has restarted.");
            }
            (ExerciseAct::Resume(id, draft), Some(opened)) => {
                if opened.exercise.id == id {
                    let exercise = (*opened.exercise).clone();
                    self.begin_exercise(exercise, InitialState::Discarded(draft), out);
                }
            }
            (ExerciseAct::HandIn(delivery), Some(_)) => self.deliver_submission(delivery, out),
        }
        out.send(Act::Course(CourseAct::Save));
    }

    fn continue_after_answer(&mut self, unapplied: &[(String, String)], out: &mut Effects) {
        let Some(opened) = &mut self.opened else { return };
        match opened.step {
            Step::Predict => reach(opened, Step::Observe, out),
            Step::Happened if opened.is_answered() => {
                reach(opened, Step::Why, out);
                submit(unapplied, out);
            }
            Step::Work if opened.is_answered() => submit(unapplied, out),
            // The pressed button is gone, so focus the next question.
            Step::Happened | Step::Work => out.focus("form.ask fieldset:enabled :is(input, button)"),
            Step::Observe | Step::Why | Step::Challenge => {}
        }
    }

    /// Gives the run to the simple view, unless the student works in the lab.
    pub(super) fn hand_over(&mut self, session: &Session) {
        let is_lesson = self.opened.as_ref().is_some_and(|opened| !opened.exercise.is_challenge());
        self.simple_run = (is_lesson || !self.is_in_lab).then(|| Shared::new(session.clone()));
    }

    /// Takes the run as the student has changed it in the simple view.
    pub(super) fn take_attempt(&self, session: Box<Session>, out: &mut Effects) {
        if self.simple_run.is_some() {
            out.push(Effect::BeginAttempt { session, last_command: None });
            out.notify(Notification::ClearAnnouncements);
            out.send(Act::Course(CourseAct::Save));
        }
    }

    pub(super) fn switch_view(&mut self, is_in_lab: bool, session: &Session, out: &mut Effects) {
        out.close_overlays();
        out.pause();
        self.is_in_lab = is_in_lab;
        self.hand_over(session);
        if is_in_lab && self.simple_run.is_none() {
            out.push(Effect::MakeAttemptUndoable);
        }
        if let Some(Place::Exercise(id)) = addressed(&dom::fragment()) {
            history::replace_fragment(&if is_in_lab { lab_address(&id) } else { address(Some(&id)) });
        }
        out.later(Act::Measure);
        out.focus("[data-testid='exercise'] h1");
    }
}

fn reach(opened: &mut Opened, step: Step, out: &mut Effects) {
    opened.step = step;
    opened.reached = opened.reached.max(step);
    out.focus(match step {
        Step::Observe => ".lesson-go",
        // They get their ID once all have arrived.
        Step::Why => ".lesson-verdicts[id]",
        _ => "[data-testid='step-body']",
    });
}

/// Grades what the student sees, including changes that are chosen in the editor and not yet applied.
fn submit(unapplied: &[(String, String)], out: &mut Effects) {
    let grade = Act::Course(CourseAct::Grade);
    if unapplied.is_empty() {
        out.send(grade);
    } else {
        out.send(Act::Restart(RestartAct::WithPolicy { changes: unapplied.to_vec(), then: Some(Box::new(grade)) }));
    }
}
