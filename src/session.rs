//! Scenarios, the sessions that run them, and the tools that examine a run.
//!
//! ```
//! use replicarium::session::{Remedies, Scenario, Session};
//!
//! let text = r#"
//! version = 2
//! files = [{ name = "draft.txt", text = "Dear Ann", copies = "one server S1" }]
//! at = [{ time = "1 s", kill = "S1" }]
//! "#;
//! let scenario = Scenario::parse("mine.toml", text)?.set("cluster.servers", "2")?;
//! let mut session = Session::new(&scenario.into(), 61);
//! session.advance(session.start() + session.scenario().until);
//!
//! let mut search = Remedies::new(&session, "draft.txt")?;
//! while search.step().is_some() {}
//! println!("{}", search.finish().sentence);
//! # assert!(search.finish().remedy.is_some());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

pub use replicarium_scenario::{
    Condition, Expectation, Override, Scenario, ScenarioError, ScenarioPlace, TimedCommand, Try,
};
pub use replicarium_session::analysis::{
    Audit, AuditFindings, AuditSettings, Causes, Comparison, Contender, Counterexample, CounterexampleStep, Coverage,
    DataLoss, DatabaseAnswer, DatabaseError, DatabaseFailure, DatabaseRemedy, DatabaseRow, DatabaseSearch, Doubt,
    Evidence, Explanation, Fault, Finding, Fix, Harm, HarmDone, Loss, Outage, Progress, Remedies, RemediesFound,
    Remedy, RemedyChange, Search, SearchError, SearchFault, SearchGoal, SearchRemedy, SearchResult, SearchSettings,
    Side, Step, Trouble, WhyError, WriteOutage,
};
pub use replicarium_session::{
    ENGINE_VERSION, EventList, ExpectationResult, Fulfilment, LinkError, RunIsFull, Session, StepResult, Stop,
};
