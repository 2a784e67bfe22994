//! One incremental run with changed settings, and what happens to the file afterwards.

use replicarium_engine::check::Verdict;
use replicarium_engine::world::World;

use super::Trouble;
use super::evidence::Goal;
use super::symptom::row_of;
use crate::analysis::experiment::recovery::heal;
use crate::analysis::experiment::settling::Settling;
use crate::session::{Opening, Session};

/// A run that has reached the moment of the search.
#[derive(Clone, Debug)]
pub(super) struct Outcome {
    pub(super) session: Session,
    /// The number of the user's commands that could not be applied.
    pub(super) skipped: usize,
    /// False if the file is lost or unreadable after all, once the cluster has settled.
    pub(super) is_lasting: bool,
}

#[derive(Clone, Debug)]
pub(super) enum Trial {
    Running(Box<Opening>),
    Settling(Box<Outcome>, Box<Prospect>),
    /// None if the run could not be opened.
    Ended(Option<Box<Outcome>>),
}

impl Trial {
    /// Works while `has_time` returns true or until the trial ends, and always makes some progress.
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
                    let outcome = Box::new(Outcome { session: opened.session, skipped, is_lasting: true });
                    match Prospect::of(&outcome.session, goal) {
                        Some(prospect) => Self::Settling(outcome, Box::new(prospect)),
                        None => Self::Ended(Some(outcome)),
                    }
                }
                Err(_) => Self::Ended(None),
            },
            Self::Settling(mut outcome, mut prospect) => {
                let Some(is_lasting) = prospect.step(goal) else { return Self::Settling(outcome, prospect) };
                outcome.is_lasting = is_lasting;
                Self::Ended(Some(outcome))
            }
            Self::Ended(_) => self,
        }
    }
}

/// Checks whether a file that a change has saved so far stays saved once the cluster settles.
#[derive(Clone, Debug)]
pub(super) struct Prospect {
    world: World,
    settling: Settling,
    /// Whether the faults have been ended.
    is_healed: bool,
}

impl Prospect {
    fn of(session: &Session, goal: &Goal) -> Option<Self> {
        let is_about_state = goal.trouble().is_loss() || goal.trouble() == Trouble::Unavailable;
        row_of(&session.world, &goal.file).filter(|row| is_about_state && goal.is_met(session, row))?;
        let mut world = session.world.clone();
        world.silence_clients();
        Some(Self { settling: Settling::new(&world), world, is_healed: false })
    }

    /// Does one small unit of work. Returns whether the file stays saved, once that is known.
    fn step(&mut self, goal: &Goal) -> Option<bool> {
        if !self.settling.step(&mut self.world) {
            return None;
        }
        let Some(row) = row_of(&self.world, &goal.file) else { return Some(false) };
        if row.verdict != Verdict::Unavailable || !goal.trouble().is_loss() {
            return Some(row.verdict.is_intact() && row.verdict != Verdict::Unavailable);
        }
        // Surviving data may be unavailable while the faults last, but not permanently.
        if self.is_healed {
            return Some(self.world.group_of(row.file).is_some_and(|group| self.world.waits_for_operator(group)));
        }
        heal(&mut self.world);
        (self.settling, self.is_healed) = (Settling::new(&self.world), true);
        None
    }
}
