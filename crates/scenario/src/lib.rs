//! Scenarios: a cluster, its policy, its initial files, a plan of commands, and the expected outcome.
//!
//! A scenario is a TOML file, documented for authors in `docs/testing/scenarios.md`.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod built_in;
mod chaos;
mod condition;
mod error;
mod file;
mod limits;
mod on_demand;
mod presentation;
mod retrying_client;
mod sections;
mod syntax;
mod system;
mod timed_command;
mod typed_input;
mod validation;
#[doc(hidden)]
pub mod website;
mod writer;

use std::collections::BTreeSet;
use std::sync::Arc;

pub use chaos::{CHAOS_COMMANDS_LIMIT, Chaos, ChaosError, FAULT_RATE_LIMIT_HUNDREDTHS, FaultRate};
pub use condition::{Condition, Counted, Expectation, RecoveryMeasure};
pub use error::{ScenarioError, ScenarioPlace};
#[cfg(feature = "schema")]
pub use file::scenario_schema;
pub use limits::{
    CLIENTS_LIMIT, EXPECTATIONS_LIMIT, OPENING_FILES_LIMIT, OPENING_SIZE_LIMIT_BYTES, OVERRIDES_LIMIT, PLAN_LIMIT,
    RATE_LIMIT_PER_SECOND, RUN_LIMIT, SCENARIO_SIZE_LIMIT_BYTES, SERVICES_LIMIT, STEP_CONDITIONS_LIMIT,
    STEP_TEXT_LIMIT_CHARACTERS, STEPS_LIMIT, TEXT_LIMIT_CHARACTERS, TITLE_LIMIT_CHARACTERS, TRIES_LIMIT,
};
use on_demand::reader;
pub use on_demand::{ParsedScenarios, load_reader};
pub use presentation::{Presentation, ScenarioView};
use replicarium_engine::client::{WORKLOAD_FILES_LIMIT, workload_file_name};
use replicarium_engine::notation::Names;
pub use replicarium_engine::notation::{exact as exact_span, shown as shown_span, span as parse_span};
use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::{BackupSettings, Command, Placement, WorldSettings};
use replicarium_systems::Configuration;
pub use retrying_client::retrying_client;
pub use sections::bad_value::{BadValue, ValueTest};
pub use sections::plan::{command_from_text, commands_from_text, parse_command, parse_commands};
pub use sections::service::DeclaredService;
pub use sections::stage_part::StagePart;
pub use sections::step::{Highlight, StepEvent, StepMoment, StoryStep};
pub use sections::tries::Try;
pub use syntax::document::Override;
pub use syntax::encoding::{NotText, decode_text};
pub use syntax::keywords::{Health, ServiceVerdictLabel, StatusLabel, VerdictLabel};
pub use syntax::legacy::modern_key;
pub use timed_command::TimedCommand;
pub use typed_input::command::command_from_line;
pub use typed_input::setting::{from_the_beginning, nearest_setting, override_from_line, setting_from_line};
pub use writer::command::{abridged_command_text, command_text, toml_string};
pub use writer::settings::with_setting;
pub use writer::values;

/// The parser's internals that sessions and exercises need. Not part of the released interface.
pub mod embedding {
    pub use crate::error::Problem;
    pub use crate::file::{SCHEMA, unknown_setting};
    pub use crate::sections::expect::ExpectForm;
    pub use crate::sections::plan::AtForm;
    pub use crate::syntax::deserializer::from_toml;
    pub use crate::syntax::document::Document;
    pub use crate::syntax::line_ends::with_lf;
    pub use crate::writer::describe::{describe, names, percent};
    pub use crate::writer::settings::without_entry;
}

/// The version of the format.
pub const SCENARIO_VERSION: u32 = 2;

/// A scenario: a run's initial state, its planned commands, and its expected outcome.
///
/// Serde stores it as data, which runs without the parser. That form is for one release. A scenario with a `[system]` can
/// only be stored as its text.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Scenario {
    /// Its short name in links and on the command line: the file's name without folder and extension.
    pub slug: String,
    /// Its title; the slug if the file has none.
    pub title: String,
    /// What it teaches, in one sentence; may be empty.
    pub teaches: String,
    /// What it is about, in one to three sentences; may be empty.
    pub story: String,
    /// A question that one action answers; may be empty.
    pub invitation: String,
    /// The default seed.
    pub seed: u64,
    /// The duration of a run, counted from when the learner enters.
    pub until: Span,
    /// Its world's settings.
    pub settings: WorldSettings,
    /// The files that are written before the learner enters: name, content and placement.
    pub files: Vec<(String, Content, Placement)>,
    /// The planned commands in time order, counted from when the learner enters.
    pub plan: Vec<TimedCommand>,
    /// The random faults, if there are any.
    pub chaos: Option<Chaos>,
    /// Its expectations.
    pub expectations: Vec<Expectation>,
    /// The variations that answer its invitation.
    pub tries: Vec<Try>,
    /// The number of the active variation, from 1. The plan, the settings and the expectations are then that
    /// variation's.
    pub variation: Option<usize>,
    /// Its `[[backups]]`.
    pub backups: Vec<BackupSettings>,
    /// Its `[[services]]`.
    pub services: Vec<DeclaredService>,
    /// The names that it gives to the first files of its workloads.
    pub workload_files: Vec<String>,
    /// How it is shown to a reader.
    pub presentation: Presentation,
    /// The version of its text's format.
    pub version: u32,
    /// The real database that it names in `[system]`.
    #[serde(skip_deserializing, skip_serializing_if = "Option::is_none", serialize_with = "refuse_system")]
    pub system: Option<Configuration>,
    /// The text that it was read from.
    pub source: Arc<str>,
    /// The overrides, in the order in which they were applied.
    pub overrides: Vec<Override>,
}

/// A real database's words and settings refer to its catalog, which only the parser reads.
fn refuse_system<T, S: serde::Serializer>(_: &T, _: S) -> Result<S::Ok, S::Error> {
    Err(serde::ser::Error::custom("a scenario with a [system] can only be stored as its text"))
}

impl Scenario {
    /// All built-in scenarios, in the order in which they are offered.
    #[must_use]
    pub fn all() -> &'static [Arc<Self>] {
        built_in::all()
    }

    /// The slugs and titles of all built-in scenarios, in the order in which they are offered.
    #[must_use]
    pub fn listed() -> &'static [(&'static str, &'static str)] {
        built_in::listed()
    }

    /// The built-in scenario with this slug: its current revision, or the one after an `@`, as in `gitlab-2017@1`.
    #[must_use]
    pub fn by_slug(slug: &str) -> Option<&'static Arc<Self>> {
        built_in::by_slug(slug)
    }

    /// The built-in scenario that stored data names. A slug without a revision means the first.
    #[must_use]
    pub fn by_versioned_slug(slug: &str) -> Option<&'static Arc<Self>> {
        built_in::by_versioned_slug(slug)
    }

    /// The name under which the current built-in scenario with its slug is stored.
    #[must_use]
    pub fn versioned_slug(&self) -> String {
        built_in::versioned_slug(&self.slug)
    }

    /// Parses a scenario. Its slug is the file's name without folder and extension.
    ///
    /// # Errors
    /// If the text is not TOML, has an unknown, missing or invalid field, refers to something that doesn't exist, or
    /// exceeds a limit of the format. The error names the file, the line and the field.
    pub fn parse(file_name: &str, source: &str) -> Result<Self, ScenarioError> {
        Self::parse_with(file_name, source, &[])
    }

    /// Parses a scenario with overrides. All are applied before anything is validated.
    ///
    /// # Errors
    /// As [`Self::parse`]. An error in an override names its key.
    pub fn parse_with(file_name: &str, source: &str, overrides: &[Override]) -> Result<Self, ScenarioError> {
        reader()(file_name, source, overrides)
    }

    /// The names of its servers, zones and clients.
    #[must_use]
    pub fn names(&self) -> Names {
        self.presentation.names.clone()
    }

    /// The real database that it names in `[system]`, with the overrides.
    #[must_use]
    pub fn system(&self) -> Option<Configuration> {
        self.system.clone()
    }

    /// The commands that set up its services once its files are written.
    #[must_use]
    pub fn service_commands(&self) -> Vec<Command> {
        self.services.iter().flat_map(DeclaredService::commands).collect()
    }

    /// The names in its `[[services]]`, in their order.
    #[must_use]
    pub fn declared_services(&self) -> Vec<String> {
        self.services.iter().map(|service| service.name.clone()).collect()
    }

    /// Advice on updating its text, if it uses an older version of the format.
    #[must_use]
    pub fn advice(&self) -> Option<String> {
        syntax::legacy::advice(&self.source)
    }

    /// A one-line warning that it may play differently than its author saw it, if it has an older format version.
    #[must_use]
    pub fn engine_notice(&self) -> Option<String> {
        let notice = "This scenario was written for an earlier engine (version = 1), so it may play differently now.";
        (self.version == 1).then(|| notice.to_owned())
    }

    /// Whether a file looks like an attempt at a scenario, so that its errors are worth reporting.
    #[must_use]
    pub fn is_meant(file_name: &str, source: &str) -> bool {
        syntax::detection::is_meant(file_name, source)
    }

    /// The scenario with one field overridden, such as `none` for `protocol.acks`. Entries are counted from 1, as in
    /// `clients[1].workload.rate`. A value that is not valid TOML is taken as a string, so `20 ms` needs no quotes.
    ///
    /// # Errors
    /// If the field doesn't exist or the value is invalid. The error names the key.
    pub fn set(&self, key: &str, value: &str) -> Result<Self, ScenarioError> {
        let mut overrides = self.overrides.clone();
        overrides.push(Override { key: key.to_owned(), value: value.to_owned() });
        Self::parse_with(&self.file_name(), &self.source, &overrides)
    }

    /// The scenario with this variation active, counted from 1, or with none for `None`. Other overrides are kept.
    ///
    /// # Errors
    /// If there is no such variation, or it conflicts with the overrides.
    pub fn varied(&self, number: Option<usize>) -> Result<Self, ScenarioError> {
        let mut overrides = self.overrides.clone();
        overrides.retain(|one| one.key != sections::tries::VARIATION);
        overrides.extend(
            number.map(|number| Override { key: sections::tries::VARIATION.to_owned(), value: number.to_string() }),
        );
        Self::parse_with(&self.file_name(), &self.source, &overrides)
    }

    /// The active variation.
    #[must_use]
    pub fn tried(&self) -> Option<&Try> {
        self.tries.get(self.variation?.checked_sub(1)?)
    }

    /// The scenario without its overrides.
    ///
    /// # Errors
    /// If its text is not valid without them.
    pub fn as_written(&self) -> Result<Self, ScenarioError> {
        Self::parse_with(&self.file_name(), &self.source, &[])
    }

    /// Whether it is one of the built-in scenarios, unchanged.
    #[must_use]
    pub fn is_built_in(&self) -> bool {
        built_in::has_text(&self.slug, &self.source) && self.as_written().is_ok_and(|written| written == *self)
    }

    /// Which revision of the built-in scenario with its slug it was read from, whatever its overrides.
    #[doc(hidden)]
    #[must_use]
    pub fn built_in_revision(&self) -> Option<usize> {
        built_in::revision(&self.slug, &self.source)
    }

    /// The name of its file: the slug and `.toml`.
    #[must_use]
    pub fn file_name(&self) -> String {
        format!("{}.toml", self.slug)
    }

    /// Its short name in links and on the command line.
    #[must_use]
    pub fn slug(&self) -> &str {
        &self.slug
    }

    /// The slug of a failure that a search finds in it.
    #[must_use]
    pub fn failure_slug(&self) -> String {
        format!("{}-failure", self.slug.trim_end_matches("-failure"))
    }

    /// Its title.
    #[must_use]
    pub fn title(&self) -> &str {
        &self.title
    }

    /// What the scenario is about, in one to three sentences.
    #[must_use]
    pub fn story(&self) -> &str {
        &self.story
    }

    /// A question that the reader can answer with one action.
    #[must_use]
    pub fn invitation(&self) -> &str {
        &self.invitation
    }

    /// The names of all files that it writes: initially, in its plan, and in its clients' workloads.
    #[must_use]
    pub fn file_names(&self) -> Vec<String> {
        let at_first = self.files.iter().map(|(file, ..)| file.clone());
        let planned = self.plan.iter().filter_map(|timed| match &*timed.command.plain() {
            Command::Write { file, .. } => Some(file.clone()),
            _ => None,
        });
        let most = self.settings.clients.iter().filter_map(|client| client.workload).map(|workload| workload.files);
        let by_workload = (0..most.max().unwrap_or(0).min(WORKLOAD_FILES_LIMIT)).map(workload_file_name);
        let by_workload = by_workload.skip(self.workload_files.len());
        let mut names: Vec<String> = at_first.chain(planned).chain(by_workload).collect();
        let mut known = BTreeSet::new();
        names.retain(|name| known.insert(name.clone()));
        names
    }

    /// The writes that fill its cluster before the learner enters.
    pub fn opening(&self) -> impl Iterator<Item = Command> + '_ {
        self.files.iter().map(|(file, content, placement)| Command::Write {
            file: file.clone(),
            content: content.clone(),
            placement: *placement,
        })
    }
}
