//! An experiment is a design and one action. Its result is measured in the run itself, so a reload keeps it.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_session::Session;
use replicarium_table::advice::Situation;
use replicarium_table::evidence::{Sample, StaleRead};
use replicarium_table::grid::service::{InstanceState, Service};

use super::scene::{REPLICATION, command_of, fits, inspect};
use crate::free_play::step::{Design, Trigger};

/// After this time, a failover is over, queues are full, and calls without an answer have timed out.
pub(crate) const OBSERVATION: Span = Span::from_millis(1_200);
/// A write is still among the last calls after this time.
const AFTER_WRITE: Span = Span::from_millis(400);
/// A steady state is measured in so many calls.
const CALLS: usize = 45;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Experiment {
    pub(super) design: Design,
    pub(super) trigger: Trigger,
}

#[derive(Clone)]
pub(super) struct Outcome {
    /// When the run pauses.
    pub(super) end: Time,
    pub(super) sample: Sample,
    /// The calls before the action.
    pub(super) baseline: Sample,
    pub(super) stale_read: Option<StaleRead>,
    /// Whether its action is the visitor's last.
    pub(super) is_latest: bool,
}

fn at(session: &Session, time: Time) -> Session {
    let mut copy = session.clone();
    copy.seek(time);
    copy.advance(time);
    copy
}

impl Experiment {
    /// Its last run, unless another action has cut that short. The result of one that has only begun is looked ahead.
    pub(super) fn outcome(self, session: &Session) -> Option<Outcome> {
        let commands = session.commands();
        let mut candidates = commands.iter().enumerate().rev().filter(|(_, timed)| self.is_kind_of(&timed.command));
        candidates.find_map(|(index, timed)| {
            let before = at(session, timed.at - Span::from_micros(1));
            let service = inspect(&before, |now| self.started_service(&timed.command, now))?;
            let next_action = commands.get(index + 1).map(|next| next.at);
            let outcome = self.measure(&timed.command, &service, &before, next_action.is_none())?;
            if next_action.is_some_and(|next| next < outcome.end) { None } else { Some(outcome) }
        })
    }

    fn is_kind_of(self, command: &Command) -> bool {
        matches!(
            (self.trigger, command),
            (Trigger::Kill | Trigger::KillBalancer, Command::Kill { .. })
                | (Trigger::CutPower(_), Command::ZoneOutage { .. })
                | (Trigger::MoreVisitors, Command::SetTraffic { .. })
                | (Trigger::ShareLoad, Command::SetService { .. })
                | (Trigger::Write, Command::Write { .. })
        )
    }

    /// The service, if a command starts this experiment on it.
    fn started_service(self, command: &Command, before: &Situation<'_>) -> Option<Service> {
        let service = before.grid.shown_service()?;
        let is_trigger = match command {
            Command::Kill { server } if self.trigger == Trigger::Kill => {
                service.servers(InstanceState::Active).contains(server)
            }
            _ => command_of(self.trigger, before).as_ref() == Some(command),
        };
        if is_trigger && fits(self.design, before) { Some(service.clone()) } else { None }
    }

    fn measure(self, command: &Command, service: &Service, before: &Session, is_latest: bool) -> Option<Outcome> {
        let start = before.now() + Span::from_micros(1);
        let mut stale_read = None;
        let end = match self.trigger {
            Trigger::Write if self.design.read_from == ReadTarget::Primary => start + AFTER_WRITE,
            Trigger::Write => {
                let found = StaleRead::find(start, service, &at(before, start + REPLICATION))?;
                stale_read.insert(found).later.ended
            }
            _ => start + OBSERVATION,
        };
        let after = at(before, end);
        let sample = if command.is_fault() {
            Sample::since(start, self.title(Some(command)), service, &after)
        } else {
            Sample::latest(CALLS, self.title(None), service, &after)
        };
        let sample = Sample { has_write: self.trigger == Trigger::Write, ..sample };
        let baseline = Sample::latest(CALLS, format!("{}, running", self.design_title()), service, before);
        Some(Outcome { end, sample, baseline, stale_read, is_latest })
    }

    fn design_title(self) -> String {
        let Design { instances, shares_load, layout, .. } = self.design;
        if let Some(layout) = layout {
            layout.title.to_owned()
        } else if shares_load || self.trigger == Trigger::ShareLoad {
            format!("{instances} active instances")
        } else if instances == 1 {
            "1 instance".to_owned()
        } else {
            format!("1 active + {} standby", instances - 1)
        }
    }

    /// The words above its chart.
    pub(super) fn title(self, fault: Option<&Command>) -> String {
        match (self.trigger, fault) {
            (_, Some(Command::Kill { server })) => format!("{}, {server} killed", self.design_title()),
            (_, Some(Command::ZoneOutage { zone })) => format!("{}, {zone} off", self.design_title()),
            (Trigger::Kill | Trigger::KillBalancer | Trigger::CutPower(_), _) => self.design_title(),
            (Trigger::MoreVisitors | Trigger::ShareLoad, _) => format!("{}, many visitors", self.design_title()),
            (Trigger::Write, _) if self.design.read_from == ReadTarget::Primary => {
                "Reading from the primary".to_owned()
            }
            (Trigger::Write, _) => "Reading the nearest copy".to_owned(),
        }
    }
}
