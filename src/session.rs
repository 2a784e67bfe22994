//! Scenarios, the sessions that run them, and the tools that examine a run.

pub use replicarium_scenario::{
    Condition, Expectation, Override, Scenario, ScenarioError, ScenarioPlace, TimedCommand, Try,
};
pub use replicarium_session::analysis::{
    Audit, AuditFindings, AuditSettings, Comparison, Contender, Counterexample, CounterexampleStep, Coverage, DataLoss,
    DatabaseAnswer, DatabaseError, DatabaseFailure, DatabaseRemedy, DatabaseRow, DatabaseSearch, Doubt, Explanation,
    Fault, Finding, Fix, Harm, HarmDone, Outage, Progress, Remedies, Remedy, RemedyChange, Search, SearchError,
    SearchFault, SearchGoal, SearchRemedy, SearchResult, SearchSettings, Side, Trouble, WhyError, WriteOutage,
};
pub use replicarium_session::{
    ENGINE_VERSION, EventList, ExpectationResult, Fulfilment, LinkError, RunIsFull, Session, StepResult, Stop,
};
