//! The class `Session`.

#![allow(clippy::missing_errors_doc, reason = "these docs are also the JavaScript docs, which use `@throws`")]

use std::sync::{Arc, Mutex};

use js_sys::{Error, Function};
use replicarium_cluster::Cluster;
use replicarium_engine::sim::{Content, EventId, OperationId, Time};
use replicarium_engine::world::{Command, Placement};
use replicarium_report::{
    AuditReport, BackupReport, ComparisonReport, EventReport, ExpectationReport, LedgerReport, MetricsReport,
    NameReport, ProgressReport, RecoveryReport, ScenarioReport, StoryStepReport, ViewReport, ViolationReport,
    WhyReport, milliseconds,
};
use replicarium_scenario::{Override, Scenario};
use replicarium_session::Session as Inner;
use replicarium_session::analysis::{Audit, AuditSettings, Comparison, Contender, Progress, Remedies};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::convert::{self, error, is_nullish, overrides, span, text, to_js, whole};
use super::guard::{calling_back, guarded};
use super::search::SearchOptions;

/// A run of a scenario with a seed, and the commands applied to it.
///
/// The same scenario, seed and commands produce the same events on every machine.
#[wasm_bindgen]
pub struct Session {
    // All methods take `&self`, so that an aborted call leaves no exclusive borrow in the bindings.
    owner: Arc<Mutex<dyn SessionOwner>>,
}

/// A session on its own, or a cluster that shares its session.
trait SessionOwner: Send {
    fn get(&self) -> &Inner;
    fn get_mut(&mut self) -> &mut Inner;
}

impl SessionOwner for Inner {
    fn get(&self) -> &Inner {
        self
    }

    fn get_mut(&mut self) -> &mut Inner {
        self
    }
}

impl SessionOwner for Cluster {
    fn get(&self) -> &Inner {
        self.session()
    }

    fn get_mut(&mut self) -> &mut Inner {
        self.session_mut()
    }
}

/// An operation ID as a JavaScript number.
#[expect(clippy::cast_precision_loss, reason = "operation IDs are far below 2^53")]
fn number(operation: Option<OperationId>) -> Option<f64> {
    operation.map(|operation| operation.0 as f64)
}

/// The error for a callback that re-enters the same session.
const IN_USE: &str = "this session is in the middle of another call";

impl Session {
    pub(super) fn from_cluster(cluster: Arc<Mutex<Cluster>>) -> Self {
        Self { owner: cluster }
    }

    fn read<T>(&self, call: impl FnOnce(&Inner) -> Result<T, Error>) -> Result<T, Error> {
        guarded(|| call(self.owner.try_lock().map_err(|_| error(IN_USE))?.get()))
    }

    fn change<T>(&self, call: impl FnOnce(&mut Inner) -> Result<T, Error>) -> Result<T, Error> {
        guarded(|| call(self.owner.try_lock().map_err(|_| error(IN_USE))?.get_mut()))
    }
}

#[wasm_bindgen]
impl Session {
    /// Starts a run and writes the scenario's initial files. See `openingNotice` for files that were not acknowledged.
    ///
    /// @param scenario - The short name of a built-in scenario, or the text of a scenario in TOML.
    /// @param seed - An integer from 0 to 2^53 - 1. Defaults to the scenario's seed.
    /// @param settings - Overrides of the scenario's settings, such as `{ "protocol.acks": "none" }`.
    /// @throws Error if there is no such scenario, its text is invalid, a setting does not exist, or the run reaches a
    /// size limit before its initial files are written.
    #[wasm_bindgen(constructor)]
    pub fn new(
        #[wasm_bindgen(unchecked_param_type = "string")] scenario: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] seed: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "Settings")] settings: &JsValue,
    ) -> Result<Session, Error> {
        guarded(|| {
            let scenario = find(&text(scenario, "the scenario")?, &overrides(settings)?)?;
            let seed = if is_nullish(seed) { scenario.seed } else { whole(seed, "the seed")? };
            let inner = Inner::new(&scenario, seed);
            inner.check_room().map_err(error)?;
            Ok(Self { owner: Arc::new(Mutex::new(inner)) })
        })
    }

    /// Opens a link that was made by `link()` or copied on the page.
    ///
    /// @param link - The whole address, or its part after `#`.
    /// @throws Error if the link is corrupt or describes a run that can't be replayed.
    #[wasm_bindgen(js_name = fromLink)]
    pub fn from_link(#[wasm_bindgen(unchecked_param_type = "string")] link: &JsValue) -> Result<Session, Error> {
        guarded(|| {
            let address = text(link, "the link")?;
            let inner = Inner::from_link(&address).map_err(error)?;
            Ok(Self { owner: Arc::new(Mutex::new(inner)) })
        })
    }

    /// The current time, in milliseconds of virtual time since the simulation began.
    #[wasm_bindgen(getter)]
    pub fn now(&self) -> Result<f64, Error> {
        self.read(|session| Ok(milliseconds(session.now())))
    }

    /// The time at which the initial files were written, in milliseconds since the simulation began. The times of a
    /// scenario's plan count from here.
    #[wasm_bindgen(getter)]
    pub fn start(&self) -> Result<f64, Error> {
        self.read(|session| Ok(milliseconds(session.start())))
    }

    /// The furthest time that the run has reached, in milliseconds since the simulation began.
    #[wasm_bindgen(getter)]
    pub fn end(&self) -> Result<f64, Error> {
        self.read(|session| Ok(milliseconds(session.end())))
    }

    /// The time at which the scenario's `until` ends, in milliseconds since the simulation began.
    #[wasm_bindgen(getter, js_name = scenarioEnd)]
    pub fn scenario_end(&self) -> Result<f64, Error> {
        self.read(|session| Ok(milliseconds(session.start() + session.scenario().until)))
    }

    /// The seed.
    #[wasm_bindgen(getter)]
    #[expect(clippy::cast_precision_loss, reason = "a seed from JavaScript is exact; one from a link may be rounded")]
    pub fn seed(&self) -> Result<f64, Error> {
        self.read(|session| Ok(session.seed() as f64))
    }

    /// A one-line warning that the run may play differently than its author saw it: another engine made its link, or
    /// its scenario was written for an earlier one. Otherwise `undefined`.
    #[wasm_bindgen(getter, js_name = engineNotice)]
    pub fn engine_notice(&self) -> Result<Option<String>, Error> {
        self.read(|session| Ok(session.engine_notice()))
    }

    /// A one-line warning that a file of the scenario was not acknowledged before the run began. Otherwise `undefined`.
    #[wasm_bindgen(getter, js_name = openingNotice)]
    pub fn opening_notice(&self) -> Result<Option<String>, Error> {
        self.read(|session| Ok(session.opening_notice()))
    }

    /// Applies a command now, such as `{ kill: "S1" }`. After a seek into the past, this discards the recorded future.
    ///
    /// @returns The ID of the client operation that the command started, if any, as listed in `view().operations`.
    /// @throws Error if the command is unknown or is invalid in the current state. Nothing changes in that case.
    pub fn apply(
        &self,
        #[wasm_bindgen(unchecked_param_type = "Command")] command: JsValue,
    ) -> Result<Option<f64>, Error> {
        self.change(|session| {
            let commands = convert::commands(command, session)?;
            session.apply_all(commands).map(number).map_err(|reason| error(session.named(reason.to_string())))
        })
    }

    /// Makes a client write bytes to a file. A new file is placed on every server. To write text or choose the
    /// placement, use `apply`.
    ///
    /// @param file - The name of the file.
    /// @param bytes - The contents, at most 4 MiB.
    /// @returns The ID of the operation, as listed in `view().operations`.
    /// @throws Error if the write is invalid in the current state. Nothing changes in that case.
    pub fn write(
        &self,
        #[wasm_bindgen(unchecked_param_type = "string")] file: &JsValue,
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] bytes: &JsValue,
    ) -> Result<Option<f64>, Error> {
        let file = text(file, "the file name")?;
        let bytes = convert::bytes(bytes)?;
        self.change(|session| {
            let content = Content::new(&bytes);
            session
                .apply(Command::Write { file, content, placement: Placement::EveryServer })
                .map(number)
                .map_err(error)
        })
    }

    /// Advances the simulation by a duration.
    ///
    /// @param milliseconds - The duration in virtual time, from 0 to an hour.
    /// @throws Error if the duration is out of range, or the run reaches its limit of events or written bytes.
    pub fn advance(
        &self,
        #[wasm_bindgen(unchecked_param_type = "number")] milliseconds: &JsValue,
    ) -> Result<(), Error> {
        let span = span(milliseconds, "the time to advance by")?;
        self.change(|session| {
            session.advance(session.now() + span);
            session.check_room().map_err(error)
        })
    }

    /// Advances the simulation to a given time.
    ///
    /// @param milliseconds - The target time, in milliseconds since the simulation began, from `now` to an hour.
    /// @throws Error if the time is out of range (use `seek` to go back), or the run reaches its limit of events or
    /// written bytes.
    #[wasm_bindgen(js_name = advanceTo)]
    pub fn advance_to(
        &self,
        #[wasm_bindgen(unchecked_param_type = "number")] milliseconds: &JsValue,
    ) -> Result<(), Error> {
        let until = Time::ZERO + span(milliseconds, "the time to advance to")?;
        self.change(|session| {
            if until < session.now() {
                return Err(error(format!("the time is already {}; use seek to go back", session.now())));
            }
            session.advance(until);
            session.check_room().map_err(error)
        })
    }

    /// Seeks to a time, clamped to the range from `start` to `end`. The recorded future is kept.
    ///
    /// @param milliseconds - The target time, in milliseconds since the simulation began, from 0 to an hour.
    /// @throws Error if the time is negative or more than an hour.
    pub fn seek(&self, #[wasm_bindgen(unchecked_param_type = "number")] milliseconds: &JsValue) -> Result<(), Error> {
        let to = Time::ZERO + span(milliseconds, "the time to seek to")?;
        self.change(|session| {
            session.seek(to);
            Ok(())
        })
    }

    /// A snapshot of the current state.
    #[wasm_bindgen(unchecked_return_type = "ViewReport")]
    pub fn view(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&ViewReport::from(&session.view())))
    }

    /// The events up to now, oldest first.
    ///
    /// @param from - The ID of the first event to return. Defaults to 1.
    #[wasm_bindgen(unchecked_return_type = "EventReport[]")]
    pub fn events(
        &self,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] from: &JsValue,
    ) -> Result<JsValue, Error> {
        let from = if is_nullish(from) { 1 } else { whole(from, "the event number")? };
        self.read(|session| {
            let wanted = session.events().from(EventId(from)).iter();
            to_js(&wanted.map(|event| EventReport::new(session, &event)).collect::<Vec<_>>())
        })
    }

    /// The events up to now as JSON lines, one object per line.
    #[wasm_bindgen(js_name = jsonLines)]
    pub fn json_lines(&self) -> Result<String, Error> {
        self.read(|session| Ok(replicarium_report::json_lines(session)))
    }

    /// The clients' operations up to now as JSON lines, which `check` reads.
    pub fn history(&self) -> Result<String, Error> {
        self.read(|session| Ok(replicarium_consistency::formats::write_json_lines(&session.history())))
    }

    /// Whether what the clients saw up to now is linearizable, and what the policy promised.
    #[wasm_bindgen(unchecked_return_type = "ConsistencySummary")]
    pub fn consistency(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&replicarium_report::ConsistencySummary::new(session)))
    }

    /// The metrics so far as CSV. Each row has a metric's name, value and unit.
    #[wasm_bindgen(js_name = figuresCsv)]
    pub fn figures_csv(&self) -> Result<String, Error> {
        self.read(|session| Ok(replicarium_report::figures_csv(session)))
    }

    /// The scenario as TOML, with this run's settings and seed. The commands that you applied are not part of it.
    #[wasm_bindgen(js_name = scenarioToml)]
    pub fn scenario_toml(&self) -> Result<String, Error> {
        self.read(|session| Ok(session.scenario_toml()))
    }

    /// The names that the scenario gives to its servers, zones and clients. Sentences use them and commands accept them,
    /// but all other fields hold IDs.
    #[wasm_bindgen(unchecked_return_type = "NameReport[]")]
    pub fn names(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&NameReport::all(&session.names())))
    }

    /// The survival ledger: for each file, what was acknowledged and which copies of it are left.
    #[wasm_bindgen(unchecked_return_type = "LedgerReport")]
    pub fn ledger(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&LedgerReport::from(&session.ledger())))
    }

    /// The services, each with its verdict and its single points of failure. They come from trials in copies of the run.
    #[wasm_bindgen(unchecked_return_type = "ServiceReport[]")]
    pub fn services(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&replicarium_report::ServiceReport::all(session)))
    }

    /// The backups, and what each holds.
    #[wasm_bindgen(unchecked_return_type = "BackupReport[]")]
    pub fn backups(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&BackupReport::all(session)))
    }

    /// The restores so far, each with the data lost and the time to recover.
    #[wasm_bindgen(unchecked_return_type = "RecoveryReport[]")]
    pub fn recoveries(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&RecoveryReport::all(session)))
    }

    /// The results of the scenario's expectations so far. A failed one follows for each planned fault that was refused.
    #[wasm_bindgen(unchecked_return_type = "ExpectationReport[]")]
    pub fn expectations(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&ExpectationReport::all(session)))
    }

    /// The steps of the scenario's story, checked in a run of their own. A session with settings, another seed or
    /// commands of its own has none.
    #[wasm_bindgen(js_name = storySteps, unchecked_return_type = "StoryStepReport[]")]
    pub fn story_steps(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&StoryStepReport::all(session)))
    }

    /// The metrics since the initial files were written: availability, latency, replication lag, failovers, copies over
    /// time, repairs and bytes.
    #[wasm_bindgen(unchecked_return_type = "MetricsReport")]
    pub fn metrics(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&MetricsReport::new(session)))
    }

    /// The metrics of each service. `metrics()` combines the calls of all of them.
    #[wasm_bindgen(js_name = serviceMetrics, unchecked_return_type = "ServiceMetricsReport[]")]
    pub fn service_metrics(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&replicarium_report::ServiceMetricsReport::all(session)))
    }

    /// The invariant violations so far, oldest first. A violation indicates a bug in the engine.
    #[wasm_bindgen(unchecked_return_type = "ViolationReport[]")]
    pub fn violations(&self) -> Result<JsValue, Error> {
        self.read(|session| to_js(&ViolationReport::all(session)))
    }

    /// Tries every single fault from the current state, and reports the minimal sets of faults that lose acknowledged
    /// data or stop service. The session does not change.
    ///
    /// @throws Error if the options are invalid. An error thrown by `onProgress` is rethrown.
    #[wasm_bindgen(unchecked_return_type = "AuditReport")]
    pub fn audit(
        &self,
        #[wasm_bindgen(unchecked_optional_param_type = "AuditOptions")] options: &JsValue,
        #[wasm_bindgen(js_name = onProgress, unchecked_optional_param_type = "OnProgress")] on_progress: JsValue,
    ) -> Result<JsValue, JsValue> {
        let pairs = convert::pairs(options)?;
        let on_progress = convert::function(on_progress)?;
        let settings = AuditSettings { pairs, ..AuditSettings::default() };
        // Release the session before the callback runs.
        let (mut audit, names) = self.read(|session| Ok((Audit::new(session, settings), session.names())))?;
        guarded(|| {
            search(on_progress.as_ref(), || audit.step())?;
            Ok(to_js(&AuditReport::new(&audit.finish(), &names))?)
        })
    }

    /// Searches for a schedule of faults and requests that breaks the design, from the current moment. It shrinks what
    /// it finds, and then searches for a remedy. The session does not change.
    ///
    /// @throws Error if the options are invalid or don't fit the run. An error thrown by `onProgress` is rethrown.
    #[wasm_bindgen(unchecked_return_type = "SearchReport")]
    pub fn search(
        &self,
        #[wasm_bindgen(unchecked_optional_param_type = "SearchOptions")] options: &JsValue,
        #[wasm_bindgen(js_name = onProgress, unchecked_optional_param_type = "OnProgress")] on_progress: JsValue,
    ) -> Result<JsValue, JsValue> {
        let options = SearchOptions::read(options)?;
        let on_progress = convert::function(on_progress)?;
        let begun = self.read(|session| options.begin(session))?;
        guarded(|| Ok(to_js(&options.finish(begun, |step| search(on_progress.as_ref(), step))?)?))
    }

    /// Explains what is wrong with a file now, and searches for the cheapest change of settings that would have
    /// saved it. The search repeats the run with each candidate change.
    ///
    /// @param file - The name of the file.
    /// @throws Error if there is no such file or nothing is wrong with it. An error thrown by `onProgress` is rethrown.
    #[wasm_bindgen(unchecked_return_type = "WhyReport")]
    pub fn why(
        &self,
        #[wasm_bindgen(unchecked_param_type = "string")] file: &JsValue,
        #[wasm_bindgen(js_name = onProgress, unchecked_optional_param_type = "OnProgress")] on_progress: JsValue,
    ) -> Result<JsValue, JsValue> {
        let file = text(file, "the file name")?;
        let on_progress = convert::function(on_progress)?;
        let (explanation, mut remedies) = self
            .read(|session| Ok((session.why(&file).map_err(error)?, Remedies::new(session, &file).map_err(error)?)))?;
        guarded(|| {
            search(on_progress.as_ref(), || remedies.step())?;
            Ok(to_js(&WhyReport::new(&explanation, &remedies.finish()))?)
        })
    }

    /// Compares this run with another one, from when the initial files were written to a common end. Reports what the
    /// runs share, where they diverge, their outcomes, and which did better. Each run replays its own commands. Neither
    /// session changes.
    ///
    /// @param other - The run to compare with, which the report calls B. This run is A. Give both the same seed.
    /// @param options - The duration of the comparison.
    /// @throws Error if the options are invalid. An error thrown by `onProgress` is rethrown.
    #[wasm_bindgen(unchecked_return_type = "ComparisonReport")]
    pub fn compare(
        &self,
        other: &Session,
        #[wasm_bindgen(unchecked_optional_param_type = "CompareOptions")] options: &JsValue,
        #[wasm_bindgen(js_name = onProgress, unchecked_optional_param_type = "OnProgress")] on_progress: JsValue,
    ) -> Result<JsValue, JsValue> {
        let length = convert::until(options)?;
        let on_progress = convert::function(on_progress)?;
        // Copy it first, because both may be the same run.
        let b = other.read(|b| Ok(b.clone()))?;
        let mut comparison = self.read(|a| {
            let length = length.unwrap_or_else(|| Comparison::usual_length(a, &b));
            Ok(Comparison::new(contender(a), contender(&b), length))
        })?;
        guarded(|| {
            search(on_progress.as_ref(), || comparison.step())?;
            comparison.finish();
            Ok(to_js(&ComparisonReport::new(&comparison))?)
        })
    }

    /// A link that reproduces the current state in another browser or program. It encodes the scenario, seed, time and
    /// commands.
    pub fn link(&self) -> Result<String, Error> {
        self.read(|session| Ok(session.to_link()))
    }

    /// The BLAKE3 hash, in hex, of all events up to now. The same run has the same hash on every machine.
    #[wasm_bindgen(js_name = traceHash)]
    pub fn trace_hash(&self) -> Result<String, Error> {
        self.read(|session| Ok(session.trace_hash()))
    }
}

/// A run to compare, named after its scenario and overrides.
fn contender(session: &Inner) -> Contender {
    let scenario = session.scenario();
    let set = scenario.overrides.iter().map(ToString::to_string);
    let name: Vec<String> = core::iter::once(scenario.slug().to_owned()).chain(set).collect();
    Contender::new(&name.join(", "), session.clone())
}

/// Looks up a built-in scenario by its slug, or else parses the text as a scenario.
pub(super) fn find(scenario: &str, overrides: &[Override]) -> Result<Arc<Scenario>, Error> {
    let built_in = Scenario::by_slug(scenario);
    match built_in {
        Some(scenario) if overrides.is_empty() => Ok(Arc::clone(scenario)),
        Some(scenario) => {
            let changed = Scenario::parse_with(&scenario.file_name(), &scenario.source, overrides);
            Ok(Arc::new(changed.map_err(error)?))
        }
        None if !scenario.contains(['\n', '=']) => Err(error(format!("there is no built-in scenario {scenario:?}"))),
        None => Ok(Arc::new(Scenario::parse_with("scenario.toml", scenario, overrides).map_err(error)?)),
    }
}

/// Steps a search until it ends or the callback returns `false`.
fn search(on_progress: Option<&Function>, mut step: impl FnMut() -> Option<Progress>) -> Result<(), JsValue> {
    while let Some(Progress { done, total }) = step() {
        let Some(on_progress) = on_progress else { continue };
        let progress = to_js(&ProgressReport { done, total })?;
        if calling_back(|| on_progress.call1(&JsValue::UNDEFINED, &progress))? == JsValue::FALSE {
            break;
        }
    }
    Ok(())
}

/// The built-in scenarios.
#[wasm_bindgen(unchecked_return_type = "ScenarioReport[]")]
pub fn scenarios() -> Result<JsValue, Error> {
    guarded(|| to_js(&Scenario::all().iter().map(|scenario| ScenarioReport::from(&**scenario)).collect::<Vec<_>>()))
}

/// The version of the package, as in `0.1.1`.
#[wasm_bindgen]
#[must_use]
pub fn version() -> String {
    env!("CARGO_PKG_VERSION").to_owned()
}
