//! What free play shows: the visitor's own cluster, or an experiment in a copy of it.

use replicarium_session::Session;

use super::ack_trial::AckTrial;
use super::attack::AttackRun;
use super::guide::trial_run::TrialRun;
use super::kill_test::KillTest;

/// The visitor's cluster rests during an experiment, which any action or seek ends.
#[derive(Clone, Default)]
pub(super) enum Mode {
    #[default]
    OwnCluster,
    /// The last step of the first guide kills every pair of servers.
    Trials(TrialRun),
    Attack(Box<AttackRun>),
    /// The website's puzzle kills each server.
    KillTest(Box<KillTest>),
    Acks(Box<AckTrial>),
}

impl Mode {
    pub fn begin_attack(&mut self, run: AttackRun) {
        *self = Self::Attack(Box::new(run));
    }

    pub fn end(&mut self) {
        *self = Self::OwnCluster;
    }

    /// Whether a button leads back to the visitor's own cluster.
    pub fn has_way_back(&self) -> bool {
        matches!(self, Self::Attack(_) | Self::KillTest(_) | Self::Acks(_))
    }

    pub fn attack(&self) -> Option<&AttackRun> {
        if let Self::Attack(run) = self { Some(run) } else { None }
    }

    pub fn attack_mut(&mut self) -> Option<&mut AttackRun> {
        if let Self::Attack(run) = self { Some(run) } else { None }
    }

    pub fn kill_test(&self) -> Option<&KillTest> {
        if let Self::KillTest(test) = self { Some(test) } else { None }
    }

    /// Whether an experiment is on the screen. While an attack's fix is applied, the visitor's own cluster is.
    pub fn shows_experiment(&self) -> bool {
        match self {
            Self::OwnCluster => false,
            Self::Attack(run) => run.is_shown(),
            Self::Trials(_) | Self::KillTest(_) | Self::Acks(_) => true,
        }
    }

    pub fn is_playing(&self) -> bool {
        match self {
            Self::OwnCluster => false,
            Self::Trials(run) => run.is_playing(),
            Self::Attack(run) => run.is_playing(),
            Self::KillTest(test) => test.is_playing(),
            Self::Acks(trial) => trial.is_playing(),
        }
    }

    /// The copy of the cluster that the table shows.
    pub fn copy(&self) -> Option<&Session> {
        match self {
            Self::OwnCluster | Self::Trials(_) => None,
            Self::Attack(run) => run.session(),
            Self::KillTest(test) => Some(test.session()),
            Self::Acks(trial) => Some(trial.session()),
        }
    }

    /// That copy, if the rows and the caption are about it too. An attack draws over the visitor's own rows.
    pub fn narrated_copy(&self) -> Option<&Session> {
        self.copy().filter(|_| self.attack().is_none())
    }
}
