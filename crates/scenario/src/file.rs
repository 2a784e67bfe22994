//! Parses and validates a whole scenario file.

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium_engine::client::ClientSettings;
use replicarium_engine::notation::{Duration, Names, Whole};
use replicarium_engine::replication::{CLIENTS_WITH_OPTIONS_LIMIT, ControlForm, ProtocolForm};
use replicarium_engine::sim::{ClientId, Span};
use replicarium_engine::world::{CONTENTS_LIMIT_BYTES, Command, WorldSettings};
use serde::Deserialize;

use crate::TimedCommand;
use crate::error::{Problem, ScenarioError, ScenarioPlace};
use crate::limits::{
    CLIENTS_LIMIT, EXPECTATIONS_LIMIT, OVERRIDES_LIMIT, PLAN_LIMIT, RUN_LIMIT, SCENARIO_SIZE_LIMIT_BYTES,
    SERVICES_LIMIT, TEXT_LIMIT_CHARACTERS, TITLE_LIMIT_CHARACTERS, TRIES_LIMIT, at_most,
};
use crate::sections::backup::{self, BackupForm};
use crate::sections::bad_value::{BadValueForm, bad_values};
use crate::sections::chaos::ChaosForm;
use crate::sections::client::ClientForm;
use crate::sections::cluster;
use crate::sections::cluster::{ClusterForm, DiskForm, FileForm, NetworkForm};
use crate::sections::durability::DurabilityForm;
use crate::sections::expect::ExpectForm;
use crate::sections::plan::AtForm;
use crate::sections::seed::Seed;
use crate::sections::service::ServiceForm;
use crate::sections::step::{StepForm, steps};
use crate::sections::tiers;
use crate::sections::tries::{TryForm, TryNumber, VARIATION};
use crate::syntax::document::{self, Document, Override};
use crate::syntax::texts;
use crate::system::SystemForm;
use crate::validation::references;
use crate::{Presentation, SCENARIO_VERSION, Scenario, ScenarioView, StagePart};

/// The default seed.
pub(crate) const SEED: u64 = 61;
/// The default duration of a run.
const UNTIL: Span = Span::from_millis(5_000);

/// A scenario for Replicarium: a cluster of servers that replicate files, the events that happen to it, and the
/// expected outcome. Times are strings such as "150 ms". Servers are written "S1", zones "A", and other nodes
/// "coordinator" or "client 1". A name from `[cluster]` or `[[clients]]` works wherever its ID does.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Scenario"))]
struct ScenarioForm {
    /// The format version, currently 2. Version 1 kept the protocol's settings in `[policy]`.
    version: Whole<u32, 1, { SCENARIO_VERSION as i64 }>,
    /// The title, of at most 80 characters. Defaults to the file name.
    title: Option<String>,
    /// What the scenario teaches, in one sentence.
    teaches: Option<String>,
    /// What the scenario is about, in one to three sentences.
    story: Option<String>,
    /// A question that the reader can answer with one action.
    invitation: Option<String>,
    /// The optional parts that the stage draws. They don't change the run.
    #[serde(default)]
    show: Vec<StagePart>,
    /// The view in which readers see the scenario. By default the page chooses. It doesn't change the run.
    view: Option<ScenarioView>,
    /// The random seed, unless the run overrides it. Defaults to 61.
    seed: Option<Seed>,
    /// How long the run lasts, measured from the start of the scenario. Defaults to "5 s".
    until: Option<Duration>,
    /// A real database with its own settings. It supplies the defaults of the other sections.
    #[expect(dead_code, reason = "the system is read before the rest")]
    system: Option<SystemForm>,
    /// The servers and the coordinator.
    #[serde(default)]
    cluster: ClusterForm,
    /// Network latency and bandwidth.
    #[serde(default)]
    network: NetworkForm,
    /// Disk speed and capacity.
    #[serde(default)]
    disk: DiskForm,
    /// The protocol for replicated files, and its settings.
    #[serde(default)]
    protocol: ProtocolForm,
    /// How failures are detected and handled, for every protocol.
    #[serde(default)]
    policy: ControlForm,
    /// The clients. By default there is one, without a workload.
    #[serde(default)]
    clients: Vec<ClientForm>,
    /// Redundant services, which clients call.
    #[serde(default)]
    services: Vec<ServiceForm>,
    /// The files that exist when the scenario starts.
    #[serde(default)]
    files: Vec<FileForm>,
    /// The names of the workloads' first files, in the place of w0001.txt, w0002.txt and so on. Each must be in `files`.
    #[serde(default)]
    workload_files: Vec<String>,
    /// Backups of all files.
    #[serde(default)]
    backups: Vec<BackupForm>,
    /// Scheduled commands, in time order.
    #[serde(default)]
    at: Vec<AtForm>,
    /// Random faults.
    chaos: Option<ChaosForm>,
    /// The inputs of the durability model. They don't change the run.
    #[expect(dead_code, reason = "deserializing validates its keys")]
    durability: Option<DurabilityForm>,
    /// The expectations to check.
    #[serde(default)]
    expect: Vec<ExpectForm>,
    /// The values that are bad for the application. The stage marks them, and they don't change the run.
    #[serde(default)]
    bad: Vec<BadValueForm>,
    /// The steps of the story, which the reader follows one at a time.
    #[serde(default)]
    step: Vec<StepForm>,
    /// Variations that answer the invitation. Each one gets a button.
    #[serde(default, rename = "try")]
    tries: Vec<TryForm>,
    /// The number of the active variation. By default none is active.
    variation: Option<TryNumber>,
    #[serde(skip)]
    names: Names,
}

/// The committed JSON schema of the format, for programs that don't link its generator. A test keeps it current.
pub static SCHEMA: &str = include_str!(concat!(env!("SCENARIOS"), "/schema.json"));

/// The JSON schema of the format, as pretty JSON with a line break at its end.
#[cfg(feature = "schema")]
#[must_use]
pub fn scenario_schema() -> String {
    let schema = schemars::schema_for!(ScenarioForm);
    // Serializing a schema can't fail.
    serde_json::to_string_pretty(&schema).unwrap_or_default() + "\n"
}

/// Reads a scenario.
pub(crate) fn parse(file_name: &str, source: &str, overrides: &[Override]) -> Result<Scenario, ScenarioError> {
    let overrides: Vec<Override> = overrides.iter().map(Override::modern).collect();
    let overrides = overrides.as_slice();
    check_size(source, overrides).map_err(|(place, message)| ScenarioError {
        file: file_name.to_owned(),
        place,
        field: String::new(),
        message,
    })?;
    let file = File { name: file_name, source };
    let scenario = file.read(overrides)?;
    if overrides.is_empty() && scenario.variation.is_none() {
        for number in 1..=scenario.tries.len() {
            file.check_try(number)?;
        }
    }
    Ok(scenario)
}

/// The error for overriding `key`, if the scenario has no setting of that name.
#[must_use]
pub fn unknown_setting(scenario: &Scenario, key: &str) -> Option<ScenarioError> {
    // The value doesn't matter, because a key is checked before its value.
    let probe = Override { key: key.to_owned(), value: "[]".to_owned() }.modern();
    let mut overrides = scenario.overrides_in_effect();
    overrides.push(probe);
    let placed = document::place(&scenario.source, &overrides);
    let mut preset = String::new();
    let document = Document::parse(&scenario.slug, &scenario.source, &overrides, &placed).ok()?;
    let document = document.with_preset(&mut preset).ok()?;
    document.names().ok()?.resolving(|| document.unknown_field::<ScenarioForm>())
}

fn keeping_file_names(mut names: Names, scenario: &Scenario) -> Names {
    if !names.is_empty() {
        let planned = scenario.plan.iter().filter_map(|timed| timed.command.service()).map(str::to_owned);
        let services = scenario.declared_services().into_iter().chain(planned);
        scenario.file_names().into_iter().chain(services).for_each(|file| names.keep_file_name(&file));
    }
    names
}

/// Overrides that follow the variation take precedence over its settings.
fn with_variation(overrides: &[Override], changes: Vec<Override>) -> Vec<Override> {
    let place = overrides.iter().rposition(|one| one.key == VARIATION).map_or(0, |index| index + 1);
    let mut all = overrides.to_vec();
    all.splice(place..place, changes);
    all
}

/// The text of a file and its name.
#[derive(Clone, Copy)]
struct File<'a> {
    name: &'a str,
    source: &'a str,
}

impl File<'_> {
    /// Parses the scenario with its overrides, including any variation.
    fn read(self, overrides: &[Override]) -> Result<Scenario, ScenarioError> {
        let placed = document::place(self.source, overrides);
        let mut preset = String::new();
        let document = Document::parse(self.name, self.source, overrides, &placed)?.with_preset(&mut preset)?;
        let form = ScenarioForm::read(&document)?;
        let finish = |mut form: ScenarioForm, document: &Document<'_>, variation| {
            let adjustable = crate::sections::plan::files_with_new_copies(&form.files, &form.at);
            crate::sections::plan::mark_placed_writes(&mut form.at, &adjustable);
            let mut scenario =
                form.validated(self, overrides, variation).map_err(|problem| document.locate(problem))?;
            crate::sections::plan::make_adjustable(&mut scenario, adjustable);
            for (file, _, placement) in &mut scenario.files {
                *placement = scenario.settings.granted_placement(file, *placement);
            }
            let words = crate::system::words(document.root());
            let policy = &mut scenario.settings.policy;
            policy.role_words = words.map(|words| (words.leader, words.follower));
            policy.coordinator_word = words.map(|words| words.coordinator).filter(|word| !word.is_empty());
            scenario.system =
                crate::system::configuration(document.root()).map_err(|problem| document.locate(problem))?;
            Ok(scenario)
        };
        let Some(number) = form.variation.map(|number| number.0 as usize) else {
            return finish(form, &document, None);
        };
        let changes = form.tries.get(number - 1).map(|form| form.overrides(number));
        let missing = || {
            let message = format!("there is no [[try]] {number}; there are {}", form.tries.len());
            document.locate(Problem::new(VARIATION, message))
        };
        let changes = changes.ok_or_else(missing)?.map_err(|problem| document.locate(problem))?;
        let all = with_variation(overrides, changes);
        let placed = document::place(self.source, &all);
        let mut preset = String::new();
        let document = Document::parse(self.name, self.source, &all, &placed)?.with_preset(&mut preset)?;
        let form = ScenarioForm::read(&document)?;
        finish(form, &document, Some(number))
    }

    /// Validates a variation, and reports an error at its position in the text.
    fn check_try(self, number: usize) -> Result<(), ScenarioError> {
        let on = [Override { key: VARIATION.to_owned(), value: number.to_string() }];
        let Err(error) = self.read(&on) else { return Ok(()) };
        if matches!(error.place, ScenarioPlace::Line(_))
            && ["try[", "step["].iter().any(|own| error.field.starts_with(own))
        {
            return Err(error);
        }
        // One of its settings is invalid, or conflicts with the rest of the scenario.
        let mut preset = String::new();
        let document = Document::parse(self.name, self.source, &[], &[])?.with_preset(&mut preset)?;
        let form = ScenarioForm::read(&document)?;
        let settings = form.tries.get(number - 1).and_then(|form| form.settings(number).ok()).unwrap_or_default();
        let is_cause = |one: &Override| {
            let rest = error.field.strip_prefix(&one.key);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
        };
        let field = match settings.iter().position(is_cause) {
            Some(index) => format!("try[{number}].set[{}]", index + 1),
            None => format!("try[{number}]"),
        };
        Err(document.locate(Problem::new(field, format!("{}: {}", error.field, error.message))))
    }
}

/// Checks the size limits of the text and the overrides.
fn check_size(source: &str, overrides: &[Override]) -> Result<(), (ScenarioPlace, String)> {
    let limit = SCENARIO_SIZE_LIMIT_BYTES;
    let size = source.len();
    let count = overrides.len();
    if size > limit {
        return Err((ScenarioPlace::Whole, format!("expected at most {limit} bytes of text, not {size}")));
    }
    if count > OVERRIDES_LIMIT {
        return Err((ScenarioPlace::Settings, format!("expected at most {OVERRIDES_LIMIT} overrides, not {count}")));
    }
    let size = overrides.iter().fold(size, |size, one| size.saturating_add(one.key.len() + one.value.len()));
    if size > limit {
        let message = format!("expected at most {limit} bytes including the scenario's text, not {size}");
        return Err((ScenarioPlace::Settings, message));
    }
    Ok(())
}

/// A file's name without its folder and its `.toml` extension.
fn slug(file_name: &str) -> String {
    let name = file_name.rsplit(['/', '\\']).next().unwrap_or(file_name);
    name.rsplit_once('.')
        .filter(|(_, ending)| ending.eq_ignore_ascii_case("toml"))
        .map_or(name, |(stem, _)| stem)
        .to_owned()
}

impl ScenarioForm {
    fn read(document: &Document<'_>) -> Result<Self, ScenarioError> {
        let names = document.names()?;
        let form = names.resolving(|| document.read())?;
        Ok(Self { names, ..form })
    }

    /// Builds and validates the scenario, with the plan and the expectations of the active variation, if any.
    fn validated(&self, file: File<'_>, overrides: &[Override], on: Option<usize>) -> Result<Scenario, Problem> {
        let plan = self.plan(on)?;
        let (fields, plan): (Vec<String>, Vec<TimedCommand>) = plan.into_iter().unzip();
        let mut scenario = self.scenario(file, overrides, plan, on)?;
        scenario.backups = backup::settings(&self.backups, scenario.settings.servers.len())?;
        backup::check_plan(&scenario.backups, &scenario.plan, &fields)?;
        for (index, name) in self.workload_files.iter().enumerate() {
            if self.workload_files[..index].contains(name) || scenario.files.iter().all(|(known, ..)| known != name) {
                let field = format!("workload_files[{}]", index + 1);
                return Err(Problem::new(field, "expected the name of one of the [[files]], and each name only once"));
            }
        }
        let expect = on.map_or("expect".to_owned(), |number| format!("try[{number}].expect"));
        // The steps describe the scenario and its variations as they are written.
        let is_as_written = overrides.iter().all(|one| one.key == VARIATION);
        let steps =
            if is_as_written { self.names.resolving(|| steps(&self.step, self.tries.len()))? } else { Vec::new() };
        let run = if overrides.is_empty() { None } else { on };
        let of_this_run: Vec<_> = (1..).zip(&steps).filter(|(_, step)| step.variation == run).collect();
        let names = keeping_file_names(self.names.clone(), &scenario);
        references::check(&scenario, &self.services, &fields, &expect, &of_this_run)
            .map_err(|problem| Problem::new(problem.field, names.apply(problem.message)))?;
        let steps = if overrides.is_empty() { steps } else { Vec::new() };
        // An override may take a file away.
        let bad = bad_values(&self.bad, overrides.is_empty().then_some(&scenario))?;
        let undone = (1..).zip(&self.tries).filter(|(_, form)| form.undone_from.is_some());
        let undone = undone.map(|(number, _)| number).collect();
        let presentation = Presentation { names, steps, show: self.show.clone(), view: self.view, undone, bad };
        Ok(Scenario { presentation, ..scenario })
    }

    fn scenario(
        &self,
        file: File<'_>,
        overrides: &[Override],
        plan: Vec<TimedCommand>,
        on: Option<usize>,
    ) -> Result<Scenario, Problem> {
        self.check_texts()?;
        let until = self.until.map_or(UNTIL, |until| until.0);
        if until == Span::ZERO || until > RUN_LIMIT {
            return Err(Problem::new("until", "expected a time above 0 and at most an hour"));
        }
        at_most("at", self.at.len(), PLAN_LIMIT)?;
        at_most("expect", self.expect.len(), EXPECTATIONS_LIMIT)?;
        at_most("try", self.tries.len(), TRIES_LIMIT)?;
        let tries = (1..).zip(&self.tries).map(|(number, form)| form.described(number, self.at.len(), until));
        let tries = tries.collect::<Result<Vec<_>, _>>()?;
        let expectations = (1..).zip(&self.expect);
        let expectations = expectations.map(|(number, expect)| expect.expectation(&format!("expect[{number}]"), until));
        let expectations = match on {
            Some(number) => tries[number - 1].expectations.clone(),
            None => expectations.collect::<Result<_, _>>()?,
        };
        // A plan that was written for another protocol keeps the coordinator that it names.
        let mut planned = plan.iter().chain(tries.iter().flat_map(|one| &one.added));
        let needs_coordinator = |command: &Command| {
            command.targets_coordinator()
                || matches!(command, Command::AddService { .. } | Command::PlaceCoordinator { .. })
        };
        let settings = self
            .settings(planned.any(|timed| needs_coordinator(&timed.command)))
            .map_err(|problem| Problem::new(problem.field, self.names.apply(problem.message)))?;
        let chaos = self.chaos.as_ref().map(|form| form.chaos(&settings, until)).transpose()?;
        Ok(Scenario {
            slug: slug(file.name),
            title: self.title.clone().unwrap_or_else(|| slug(file.name)),
            teaches: self.teaches.clone().unwrap_or_default(),
            story: self.story.clone().unwrap_or_default(),
            invitation: self.invitation.clone().unwrap_or_default(),
            seed: self.seed.map_or(SEED, |seed| seed.0),
            until,
            settings,
            files: cluster::files(&self.files)?,
            plan,
            chaos,
            expectations,
            tries,
            variation: on,
            backups: Vec::new(),
            services: self.services.iter().map(ServiceForm::declared).collect(),
            workload_files: self.workload_files.clone(),
            presentation: Presentation::default(),
            version: self.version.0,
            system: None,
            source: Arc::from(file.source),
            overrides: overrides.to_vec(),
        })
    }

    /// The planned commands, each with its field path.
    fn plan(&self, on: Option<usize>) -> Result<Vec<(String, TimedCommand)>, Problem> {
        let mut plan = Vec::new();
        let varied = on.and_then(|number| Some((number, self.tries.get(number - 1)?)));
        let is_left_out = |at: &AtForm| varied.is_some_and(|(_, form)| form.omits(at));
        for (number, at) in (1..).zip(&self.at) {
            let field = format!("at[{number}]");
            let commands = at.timed_commands(&field, number)?;
            if !is_left_out(at) {
                plan.extend(commands.into_iter().map(|timed| (field.clone(), timed)));
            }
        }
        if let Some((number, form)) = varied {
            form.check_names(number, &self.at)?;
            plan.extend(form.added(number, self.at.len())?);
            plan.sort_by_key(|(_, timed)| timed.at);
        }
        if self.at.len() <= PLAN_LIMIT && varied.is_none() && plan.len() > PLAN_LIMIT {
            return Err(Problem::new("at", format!("expected at most {PLAN_LIMIT} commands, not {}", plan.len())));
        }
        let mut written_bytes = 0;
        for (field, timed) in &plan {
            if let Command::Write { content, .. } = &*timed.command.plain() {
                written_bytes += content.size_bytes();
            }
            if written_bytes > CONTENTS_LIMIT_BYTES {
                let message = format!("expected commands to write at most {CONTENTS_LIMIT_BYTES} bytes in total");
                return Err(Problem::new(format!("{field}.write"), message));
            }
        }
        Ok(plan)
    }

    fn check_texts(&self) -> Result<(), Problem> {
        let texts = [
            ("title", &self.title, TITLE_LIMIT_CHARACTERS),
            ("teaches", &self.teaches, TEXT_LIMIT_CHARACTERS),
            ("story", &self.story, TEXT_LIMIT_CHARACTERS),
            ("invitation", &self.invitation, TEXT_LIMIT_CHARACTERS),
        ];
        for (field, text, limit) in texts {
            text.as_ref().map_or(Ok(()), |text| texts::check(field, text, limit))?;
        }
        Ok(())
    }

    fn settings(&self, plan_names_coordinator: bool) -> Result<WorldSettings, Problem> {
        at_most("clients", self.clients.len(), CLIENTS_LIMIT)?;
        at_most("services", self.services.len(), SERVICES_LIMIT)?;
        let clients = (1..).zip(&self.clients);
        let clients = clients.map(|(number, client)| client.settings(&format!("clients[{number}]")));
        let mut clients: Vec<ClientSettings> = clients.collect::<Result<_, _>>()?;
        if clients.is_empty() {
            clients.push(ClientSettings::default());
        }
        let mut policy = self.protocol.policy(self.policy.policy());
        for (number, client) in (1..).zip(&self.clients) {
            if !policy.clients.set(ClientId(number), client.options()) {
                let message = format!(
                    "at most {CLIENTS_WITH_OPTIONS_LIMIT} clients can have an ack level of their own; set the most \
                     common one in [protocol]"
                );
                return Err(Problem::new(format!("clients[{number}]"), message));
            }
        }
        let servers = self.cluster.zones()?;
        let mut settings = WorldSettings {
            tiers: tiers::tiers(&self.cluster, &self.files, servers.len())?,
            first_servers: BTreeMap::new(),
            coordinator_servers: self.cluster.coordinator_servers(servers.len())?,
            servers,
            coordinators: 0,
            policy,
            protocols: cluster::protocols(&self.files)?,
            network: self.network.settings()?,
            disk: self.disk.settings()?,
            service_time: self.cluster.service_time()?,
            ring: self.cluster.ring(),
            clients,
            services: self.services.iter().filter_map(ServiceForm::settings).collect(),
        };
        settings.first_servers = tiers::first_servers(&self.files, &settings)?;
        tiers::check_sizes(&settings)?;
        let is_needed = settings.needs_coordinator() || !self.services.is_empty();
        Ok(WorldSettings { coordinators: self.cluster.coordinators(is_needed, plan_names_coordinator)?, ..settings })
    }
}
