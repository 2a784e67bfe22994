//! One incremental run with changed settings, and what happens to the file afterwards.

use replicarium_engine::world::ledger::Verdict;

use super::Trouble;
use super::evidence::Goal;
use super::longer_run::LongerRun;
use super::troubles::row_of;
use crate::analysis::experiment::recovery::repair_all;
use crate::analysis::experiment::{Action, Trial};
use crate::session::{Opening, Session};

/// A run that has reached the moment of the search.
#[derive(Clone, Debug)]
pub(super) struct Outcome {
    pub(super) session: Session,
    /// The number of the user's commands that could not be applied.
    pub(super) skipped: usize,
    /// False if the file is lost, unreadable or wrong after all, once the cluster has settled.
    pub(super) is_lasting: bool,
}

#[derive(Clone, Debug)]
pub(super) enum ChangedRun {
    Running(Box<Opening>),
    Prolonged(Box<Outcome>, Box<LongerRun>),
    Settling(Box<Outcome>, Box<Trial>),
    /// None if the run could not be opened.
    Ended(Option<Box<Outcome>>),
}

impl ChangedRun {
    /// Does one small unit of work.
    pub(super) fn step(self, goal: &Goal) -> Self {
        match self {
            Self::Running(mut opening) => match opening.go_on(|| false) {
                Ok(None) => Self::Running(opening),
                Ok(Some(opened)) => {
                    let skipped = opened.needless + opened.refused;
                    let outcome = Box::new(Outcome { session: opened.session, skipped, is_lasting: true });
                    match LongerRun::new(&outcome.session, goal) {
                        Some(longer) => Self::Prolonged(outcome, Box::new(longer)),
                        None => Self::settled(outcome, goal),
                    }
                }
                Err(_) => Self::Ended(None),
            },
            Self::Prolonged(mut outcome, mut longer) => match longer.step(goal) {
                None => Self::Prolonged(outcome, longer),
                Some(true) => Self::settled(outcome, goal),
                Some(false) => {
                    outcome.is_lasting = false;
                    Self::Ended(Some(outcome))
                }
            },
            Self::Settling(mut outcome, mut trial) => {
                let Some(is_lasting) = is_lasting(&mut trial, goal) else {
                    return Self::Settling(outcome, trial);
                };
                outcome.is_lasting = is_lasting;
                Self::Ended(Some(outcome))
            }
            Self::Ended(_) => self,
        }
    }

    fn settled(outcome: Box<Outcome>, goal: &Goal) -> Self {
        match settling_trial(&outcome.session, goal) {
            Some(trial) => Self::Settling(outcome, Box::new(trial)),
            None => Self::Ended(Some(outcome)),
        }
    }
}

/// A trial of whether a file that a change has saved so far stays saved once the cluster settles.
fn settling_trial(session: &Session, goal: &Goal) -> Option<Trial> {
    let is_about_state = goal.trouble().is_loss() || goal.trouble() == Trouble::Unavailable;
    row_of(&session.world, &goal.file).filter(|row| is_about_state && goal.is_met(session, row))?;
    let mut trial = Trial::new(&session.world, vec![Action::Settle]);
    trial.world.silence_clients();
    Some(trial)
}

/// Does one small unit of work. Returns whether the file stays saved, once that is known.
fn is_lasting(trial: &mut Trial, goal: &Goal) -> Option<bool> {
    if !trial.step() {
        return None;
    }
    let world = &trial.world;
    let Some(row) = row_of(world, &goal.file) else { return Some(false) };
    if row.verdict != Verdict::Unavailable || !goal.trouble().is_loss() {
        return Some(row.verdict.is_intact() && row.verdict != Verdict::Unavailable);
    }
    // Surviving data may be unavailable while the faults last, but not permanently.
    if trial.actions.len() > 1 {
        return Some(world.group_of(row.file).is_some_and(|group| world.waits_for_operator(group)));
    }
    let repair = repair_all(world);
    trial.then([repair, Action::Settle]);
    None
}
