//! What the button beside free play's advice can do.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::ZoneId;
pub(crate) use replicarium_table::advice::Step as TableStep;

pub(crate) type Advice = replicarium_table::advice::Advice<Step>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    Table(TableStep),
    /// Prepares the cluster for the website's guide.
    Scene(Scene),
    /// Kills each server in turn, or switches off each zone, in a copy of the cluster.
    KillEach,
    WriteTwice(String),
    TryPairs,
    /// Searches for an attack with at most so many kills.
    Attack(usize),
    /// Applies the attack's fix, and repeats the attack.
    Fix,
    /// Returns from an attack or a test to the real cluster.
    EndAttack,
    /// Sums up the guide.
    Recap,
}

impl From<TableStep> for Step {
    fn from(step: TableStep) -> Self {
        Self::Table(step)
    }
}

impl Step {
    pub(crate) fn into_table_step(self) -> Option<TableStep> {
        if let Self::Table(step) = self { Some(step) } else { None }
    }
}

/// A cluster that a step of the guide works with. All its servers run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Design {
    pub instances: u8,
    pub shares_load: bool,
    pub calls_per_second: u32,
    pub read_from: ReadTarget,
    pub waits_for_acks: bool,
    /// Otherwise every server has the file.
    pub has_one_copy: bool,
    /// None if it doesn't matter where the parts run.
    pub layout: Option<&'static Layout>,
}

/// Where the parts of a design run. A server is given by its index in `zones`, since the visitor may have replaced it.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Layout {
    /// The words above its chart.
    pub title: &'static str,
    /// The zone of each server.
    pub zones: &'static [ZoneId],
    pub balancers: &'static [usize],
    pub instances: &'static [usize],
    pub primary: usize,
    /// Without any, the coordinator is outside all zones.
    pub coordinator: &'static [usize],
}

/// What starts an experiment of the guide.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Trigger {
    /// Kills an active instance.
    Kill,
    MoreVisitors,
    ShareLoad,
    /// Changes the website's file.
    Write,
    /// Kills the balancer that holds the address.
    KillBalancer,
    CutPower(ZoneId),
}

/// One press that gives the cluster a design, and may then start an experiment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Scene {
    pub design: Design,
    pub trigger: Option<Trigger>,
    pub begins_step: bool,
}
