//! The JSON reports of a session, shared by the command line and JavaScript.
//!
//! Times are milliseconds of virtual time since the world began, with up to three decimals, since the engine counts
//! whole microseconds. Nodes have the names that scenarios use: `S1`, `coordinator 2`, `client 1`.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod audit;
mod backup;
mod compare;
mod consistency;
mod database;
mod event;
mod expectation;
mod export;
mod grade;
mod labels;
mod ledger;
mod metrics;
mod named;
mod names;
mod scenario;
mod search;
mod service;
mod step;
mod view;
mod violation;
mod why;

pub use audit::{AuditReport, FaultReport, FindingReport, HarmReport, ProgressReport};
pub use backup::{BackupFileReport, BackupReport, RecoveryReport};
pub use compare::{
    ComparisonReport, ContrastReport, DifferenceReport, FirstDifferenceReport, MeasureReport, OutcomeReport,
    PartingReport, SharedReport, SituationReport, WorldReport,
};
pub use consistency::ConsistencySummary;
pub use database::{ConfigurationKeyReport, DatabaseRemedyReport, DatabaseReport, DatabaseRowReport, ImpactReport};
pub use event::EventReport;
pub use expectation::ExpectationReport;
pub use export::{figures_csv, json_lines, write_events, write_json_lines};
pub use grade::{CriterionReport, GradeReport};
pub use labels::{
    FulfilmentLabel, HarmLabel, ImportanceLabel, JudgementLabel, LandmarkLabel, MessageLabel, MoodLabel,
    OperationLabel, OutcomeLabel, RoleLabel, TroubleLabel,
};
pub use ledger::{CopyReport, LedgerReport, LedgerRowReport};
pub use metrics::{
    CopiesPoint, CopiesReport, FailoverReport, LagReport, MetricsReport, MetricsRow, OperationsReport, RepairsReport,
    ServiceMetricsReport, TimesReport,
};
pub use names::NameReport;
use replicarium_engine::sim::{NodeId, Span, Time};
pub use replicarium_scenario::{Health, ServiceVerdictLabel, StatusLabel, VerdictLabel};
pub use scenario::{ScenarioReport, TryReport};
pub use search::{CounterexampleReport, CoverageReport, SearchRemedyReport, SearchReport, SearchStepReport};
pub use service::{CriticalZoneReport, ServiceReport, SinglePointReport};
pub use step::StoryStepReport;
pub use view::{
    CoordinatorReport, FileCopyReport, GroupReport, LinkReport, MessageReport, OperationReport, PolicyRow,
    ServerGroupReport, ServerReport, SiblingReport, ViewReport,
};
pub use violation::ViolationReport;
pub use why::{AlternativeReport, CausesReport, RemedyReport, StepReport, ToldReport, WhyReport};

/// Converts a time to milliseconds since the world began.
#[must_use]
pub fn milliseconds(at: Time) -> f64 {
    span_milliseconds(at.since(Time::ZERO))
}

/// Converts a span to milliseconds.
#[must_use]
#[expect(clippy::cast_precision_loss, reason = "exact for some 285 years of virtual time; a run has an hour")]
pub fn span_milliseconds(span: Span) -> f64 {
    span.as_micros() as f64 / 1_000.0
}

/// The name of a node, as scenarios write it.
#[must_use]
pub fn node_name(node: NodeId) -> String {
    match node {
        NodeId::Server(server) => server.to_string(),
        NodeId::Coordinator(node) if node.0 == 1 => "coordinator".to_owned(),
        NodeId::Coordinator(node) => format!("coordinator {}", node.0),
        NodeId::Client(client) => format!("client {}", client.0),
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::{ClientId, CoordinatorId, ServerId};

    use super::*;

    #[test]
    fn microseconds_are_the_decimals_of_milliseconds() {
        assert_eq!(milliseconds(Time::from_micros(1_219_037)).to_string(), "1219.037");
        assert_eq!(milliseconds(Time::from_micros(3_600_000_001)).to_string(), "3600000.001");
    }

    #[test]
    fn nodes_have_the_names_that_scenarios_use() {
        assert_eq!(node_name(NodeId::Server(ServerId(3))), "S3");
        assert_eq!(node_name(NodeId::Coordinator(CoordinatorId(1))), "coordinator");
        assert_eq!(node_name(NodeId::Coordinator(CoordinatorId(2))), "coordinator 2");
        assert_eq!(node_name(NodeId::Client(ClientId(1))), "client 1");
    }
}
