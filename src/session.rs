//! A session is a scenario, a seed and a log of commands. The page, the tests and every other program reach the engine
//! through it. This module also has the scenario format and the analyses of a session.

#[cfg(feature = "schema")]
pub use replicarium_scenario::scenario_schema;
pub use replicarium_scenario::{
    CHAOS_COMMANDS_LIMIT, CLIENTS_LIMIT, Chaos, ChaosError, Condition, Counted, EXPECTATIONS_LIMIT, Expectation,
    FAULT_RATE_LIMIT_HUNDREDTHS, FaultRate, Health, Highlight, OPENING_FILES_LIMIT, OPENING_SIZE_LIMIT_BYTES,
    OVERRIDES_LIMIT, Override, PLAN_LIMIT, Presentation, RATE_LIMIT_PER_SECOND, RUN_LIMIT, RecoveryMeasure,
    SCENARIO_SIZE_LIMIT_BYTES, SCENARIO_VERSION, SERVICES_LIMIT, STEP_CONDITIONS_LIMIT, STEP_TEXT_LIMIT_CHARACTERS,
    STEPS_LIMIT, Scenario, ScenarioError, ScenarioPlace, ScenarioView, StagePart, StatusLabel, StepEvent, StepMoment,
    StoryStep, TEXT_LIMIT_CHARACTERS, TITLE_LIMIT_CHARACTERS, TRIES_LIMIT, TimedCommand, Try, VerdictLabel,
    command_from_line, command_from_text, command_text, exact_span, from_the_beginning, modern_key, nearest_setting,
    override_from_line, parse_command, parse_span, setting_from_line, shown_span, toml_string,
};
pub use replicarium_session::analysis::{
    Absence, Arrow, Audit, AuditFindings, AuditSettings, Causality, CauseSearch, Causes, Comparison, Conclusion, Cone,
    Contender, Contrast, Counterexample, CounterexampleStep, Coverage, DataLoss, DatabaseAnswer, DatabaseError,
    DatabaseFailure, DatabaseRemedy, DatabaseRow, DatabaseSearch, Diagram, Doubt, Evidence, Explanation, Fate, Fault,
    Favours, Finding, FirstDifference, Happening, Harm, HarmDone, Heartbeats, Judgement, Landmark, Learned, Link, Loss,
    Measure, Mood, Outage, OutcomeRow, Parting, Point, Primacy, Progress, Quiet, Remedies, RemediesFound, Remedy,
    RemedyChange, RemedySearch, Search, SearchError, SearchFault, SearchGoal, SearchRemedy, SearchResult,
    SearchSettings, SettingValue, Setup, Shared, Side, Situation, Sort, Step, TOLD_LIMIT, Told, Trouble, Wait,
    WhyError, WriteOutage, WritesInFlight,
};
pub use replicarium_session::{
    Anomaly, BRANCHES_LIMIT, Begun, Branch, BranchError, BranchId, Branches, ChaosTally, ConsistencyPromise, Doing,
    ENGINE_VERSION, EVENTS_LIMIT, EventIter, EventList, ExpectationResult, Fork, Fulfilment, HistoryRecorder,
    JudgedHistory, LINK_LIMIT_CHARACTERS, LinkError, Opened, Opening, OpeningError, Run, RunIsFull,
    STAND_IN_ABOVE_BYTES, Session, StepResult, Stop, StoredBranches, StoredError, Subject, Turn, Visit, analysis,
    command_label,
};
