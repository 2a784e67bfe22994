//! The run's servers among all the disks of the durability model, and the nines of the design.

use std::rc::Rc;
use std::sync::Arc;

use replicarium_durability::chart::Chart;
use replicarium_durability::{Design, Model, format};
use replicarium_engine::sim::Time;
use replicarium_engine::world::{Command, EventKind, ServerStatus, View};
use replicarium_scenario::Scenario;
use replicarium_session::Session;

pub(crate) const CHART_SIZE: (u32, u32) = (330, 210);

/// What the model says about a scenario's design.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Durability {
    scenario: Arc<Scenario>,
    /// False while a planned kill is still to come, so that the reader can predict the effect of correlated failures.
    counts_correlated: bool,
    pub(crate) design: String,
    pub(crate) disks: String,
    /// The share of the disks that a burst destroys, in thousandths.
    pub(crate) burst_per_mille: usize,
    pub(crate) nines: String,
    pub(crate) chance: String,
    /// The calculator's chart, as SVG.
    pub(crate) chart: Rc<str>,
    /// For each server, whether its disk is destroyed.
    pub(crate) destroyed: Vec<bool>,
    /// Whether several servers were killed at once.
    pub(crate) has_burst: bool,
}

impl Durability {
    /// Returns `None` if the model can't represent the design.
    pub(super) fn new(session: &Session, view: &View, before: Option<&Self>) -> Option<Self> {
        let scenario = session.scenario();
        let now = Time::ZERO + view.now.since(session.start());
        let counts_correlated =
            !scenario.plan.iter().any(|timed| timed.at > now && matches!(timed.command, Command::Kill { .. }));
        let known =
            before.filter(|one| Arc::ptr_eq(&one.scenario, scenario) && one.counts_correlated == counts_correlated);
        let modelled = known.cloned().or_else(|| Self::modelled(scenario, counts_correlated))?;
        let kills =
            session.events().incidents().iter().filter(|event| matches!(event.kind, EventKind::ServerKilled { .. }));
        Some(Self {
            destroyed: view.servers.iter().map(|server| server.status == ServerStatus::Killed).collect(),
            has_burst: kills.clone().zip(kills.skip(1)).any(|(one, next)| one.at == next.at),
            ..modelled
        })
    }

    fn modelled(scenario: &Arc<Scenario>, counts_correlated: bool) -> Option<Self> {
        let inputs = scenario.durability().ok()?;
        let inputs = if counts_correlated { inputs } else { inputs.independent() };
        let own = Model::new(&inputs).ok()?.point();
        let cheaper = (own.design.parity.saturating_sub(3)..own.design.parity).filter_map(|parity| {
            let mut point = Model::new(&inputs.with_design(Design { parity, ..own.design })).ok()?.point();
            point.is_current = false;
            Some(point)
        });
        let points: Vec<_> = cheaper.chain([own]).collect();
        let percent =
            inputs.text("burst").and_then(|text| text.split_once('%')?.0.trim().parse::<f64>().ok()).unwrap_or(0.0);
        let disks = inputs.text("disks")?;
        let condition =
            if own.nines < own.independent_nines { "with correlated failures" } else { "if disks fail independently" };
        Some(Self {
            scenario: Arc::clone(scenario),
            counts_correlated,
            design: own.design.to_string(),
            disks: disks.parse().map_or_else(|_| disks.to_owned(), format::number),
            burst_per_mille: (1..=1_000).take_while(|count| f64::from(*count) <= percent * 10.0).count(),
            nines: format!("{:.1} nines {condition}", own.nines),
            chance: format!("Yearly chance of losing the file: 1 in {}", format::number(1.0 / own.file_loss)),
            chart: Chart::new(&points).svg(CHART_SIZE.0, CHART_SIZE.1).into(),
            destroyed: Vec::new(),
            has_burst: false,
        })
    }
}
