//! One run with changed settings, and what becomes of the file afterwards, a slice at a time.

use super::evidence::{Goal, Prospect};
use crate::analysis::audit::probe::Aftermath;
use crate::session::{Opening, Session};

/// A run that has reached the moment of the search.
#[derive(Clone, Debug)]
pub(super) struct Outcome {
    pub(super) session: Session,
    /// How many of a person's commands could not be carried out in it.
    pub(super) skipped: usize,
    /// What is left of the files once the cluster has settled, if that matters.
    pub(super) aftermath: Option<Aftermath>,
}

#[derive(Clone, Debug)]
pub(super) enum Trial {
    Running(Box<Opening>),
    Settling(Box<Outcome>, Box<Prospect>),
    /// None if the run could not be opened.
    Ended(Option<Box<Outcome>>),
}

impl Trial {
    /// Continues while there is time, by at least a little, or until it has ended.
    pub(super) fn go_on(mut self, goal: &Goal, mut has_time: impl FnMut() -> bool) -> Self {
        loop {
            self = self.step(goal);
            if matches!(self, Self::Ended(_)) || !has_time() {
                return self;
            }
        }
    }

    fn step(self, goal: &Goal) -> Self {
        match self {
            Self::Running(mut opening) => match opening.go_on(|| false) {
                Ok(None) => Self::Running(opening),
                Ok(Some(opened)) => {
                    let skipped = opened.needless + opened.refused;
                    let outcome = Box::new(Outcome { session: opened.session, skipped, aftermath: None });
                    match Prospect::of(&outcome.session, goal) {
                        Some(prospect) => Self::Settling(outcome, Box::new(prospect)),
                        None => Self::Ended(Some(outcome)),
                    }
                }
                Err(_) => Self::Ended(None),
            },
            Self::Settling(mut outcome, mut prospect) => {
                outcome.aftermath = prospect.step();
                if outcome.aftermath.is_some() { Self::Ended(Some(outcome)) } else { Self::Settling(outcome, prospect) }
            }
            Self::Ended(_) => self,
        }
    }
}
