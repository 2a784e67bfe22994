//! Analyses of a session: why a file was lost, which failures it would not survive, which schedule breaks it, how two
//! runs differ, and what caused an event.

mod adjustable;
mod audit;
mod causality;
mod compare;
mod experiment;
mod remedy;
mod search;
mod trouble;
mod why;
pub mod write_probe;

pub use audit::{
    Audit, AuditCase, AuditFindings, AuditSettings, Fault, Finding, Harm, HarmDone, Mechanism, Progress, WritesInFlight,
};
pub use causality::{
    Absence, Arrow, Causality, Conclusion, Cone, Diagram, Fate, Heartbeats, Learned, Link, Outage, Point, Primacy,
    Quiet, Sort, Wait,
};
pub use compare::{
    Comparison, Contender, Contrast, Favours, FirstDifference, Happening, Judgement, Landmark, Measure, Mood,
    OutcomeRow, Parting, Setup, Shared, Side, Situation, TOLD_LIMIT,
};
pub use experiment::settling::time_to_settle;
pub use remedy::{BackupChange, Fix, RemedyChange, ServiceChange, SettingValue, SiteChange};
pub use search::{
    Counterexample, CounterexampleStep, Coverage, DataLoss, DatabaseAnswer, DatabaseError, DatabaseFailure,
    DatabaseRemedy, DatabaseRow, DatabaseSearch, Doubt, RemedySearch, Search, SearchError, SearchFault, SearchGoal,
    SearchRemedy, SearchResult, SearchSettings, WriteOutage,
};
pub use trouble::Trouble;
pub use why::{
    Cause, CauseSearch, Causes, Evidence, Explanation, Loss, OutcomeSearch, Remedies, RemediesFound, Remedy, Step,
    Told, WhyError,
};
