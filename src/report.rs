//! The JSON shapes that the command line and JavaScript share.

pub use replicarium_report::{
    AlternativeReport, AuditReport, BackupFileReport, BackupReport, CausesReport, ComparisonReport, ConsistencySummary,
    ContrastReport, CoordinatorReport, CopiesPoint, CopiesReport, CopyReport, CounterexampleReport, CoverageReport,
    CriterionReport, DifferenceReport, EventReport, ExpectationReport, FailoverReport, FaultReport, FileCopyReport,
    FindingReport, FirstDifferenceReport, FulfilmentLabel, GradeReport, GroupReport, HarmLabel, HarmReport, Health,
    ImportanceLabel, JudgementLabel, LagReport, LandmarkLabel, LedgerReport, LedgerRowReport, LinkReport,
    MeasureReport, MessageLabel, MessageReport, MetricsReport, MetricsRow, MoodLabel, NameReport, OperationLabel,
    OperationReport, OperationsReport, OutcomeLabel, OutcomeReport, PartingReport, PolicyRow, ProgressReport,
    RecoveryReport, RemedyReport, RepairsReport, RoleLabel, ScenarioReport, SearchRemedyReport, SearchReport,
    SearchStepReport, ServerGroupReport, ServerReport, ServiceMetricsReport, ServiceReport, ServiceVerdictLabel,
    SharedReport, SiblingReport, SinglePointReport, SituationReport, StatusLabel, StepReport, StoryStepReport,
    TimesReport, ToldReport, TroubleLabel, TryReport, VerdictLabel, ViewReport, ViolationReport, WhyReport,
    WorldReport, figures_csv, json_lines, milliseconds, node_name, span_milliseconds, write_events, write_json_lines,
};
pub use replicarium_report::{
    ConfigurationKeyReport, DatabaseRemedyReport, DatabaseReport, DatabaseRowReport, ImpactReport,
};
