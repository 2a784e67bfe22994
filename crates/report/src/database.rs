//! What a real database would lose.

use replicarium_session::Session;
use replicarium_session::analysis::{DataLoss, DatabaseAnswer, DatabaseRemedy, DatabaseRow, Doubt, WriteOutage};
use replicarium_systems::{Configuration, Reading};
use serde::Serialize;

use super::span_milliseconds;

/// What a configuration loses in each kind of failure.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct DatabaseReport {
    /// The system's keyword.
    pub system: String,
    /// The version that is modelled.
    pub version: String,
    /// The version that the server reported, or null unless the input has the output of `command`.
    pub observed_version: Option<String>,
    /// A read-only command for the system's own client, whose output is the best input.
    pub command: String,
    /// The answer in a sentence or two.
    pub sentence: String,
    /// What it assumes because nothing gave it. The sentence ends with these.
    pub assumptions: Vec<String>,
    /// The warnings about input that may change the answer, but was not used.
    pub unread: Vec<String>,
    /// The warnings that say where the replication that is happening differs from the settings.
    pub differences: Vec<String>,
    /// Why the replication lag is not known, if a row's loss grows with it. Otherwise null.
    pub unknown_lag: Option<String>,
    /// False if no write succeeds even without a fault. Then there are no rows.
    pub is_writable: bool,
    /// One for each kind of failure.
    pub rows: Vec<DatabaseRowReport>,
    /// The value of each setting, as pairs of name and value.
    pub settings: Vec<(String, String)>,
    /// Where each value comes from, as pairs of name and `observed`, `read`, `given` or `assumed`.
    pub origins: Vec<(String, String)>,
    /// The keys in the files that bear on replication.
    pub keys: Vec<ConfigurationKeyReport>,
    /// What could not be read, and where this configuration goes beyond the model.
    pub warnings: Vec<String>,
    /// What the runs assume, and what the model leaves out.
    pub limits: Vec<String>,
    /// How the model was checked.
    pub checked: String,
    /// The cluster without any fault, as the text of a scenario file.
    pub scenario: String,
}

/// The worst that was found for one kind of failure.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct DatabaseRowReport {
    /// The kind of failure, such as `power-cut`.
    pub failure: String,
    /// The failure in the system's words.
    pub title: String,
    /// What is lost.
    pub loss: ImpactReport,
    /// How long writes stop.
    pub outage: ImpactReport,
    /// Where the real system can do worse than the model in this failure, or null.
    pub caveat: Option<String>,
    /// How many schedules were tried.
    pub runs: usize,
    /// The changes that help, or null.
    pub remedy: Option<DatabaseRemedyReport>,
    /// A link to the worst run, or null if it would be too long.
    pub link: Option<String>,
    /// The worst run, as the text of a scenario file.
    pub scenario: String,
}

/// A loss or an outage.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ImpactReport {
    /// Its kind, `not-found`, or `unknown` if the real system may do worse than the runs did.
    pub kind: String,
    /// Its length, or null if the kind has none.
    pub duration_ms: Option<f64>,
    /// The impact in words.
    pub text: String,
}

/// Changes with which a kind of failure lost less.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct DatabaseRemedyReport {
    /// The changes in the system's own syntax.
    pub lines: Vec<String>,
    /// The changes as pairs of name and value.
    pub settings: Vec<(String, String)>,
    /// What the search found with them.
    pub effect: String,
    /// The steps that make them, as sentences with the commands in backticks.
    pub steps: Vec<String>,
    /// The steps as one text.
    pub place: String,
    /// What they cost in latency or availability, or an empty text.
    pub cost: String,
}

/// A key of a configuration file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ConfigurationKeyReport {
    /// The name of the file.
    pub file: String,
    /// Counted from 1.
    pub line: usize,
    /// The key.
    pub key: String,
    /// Its value, or null if that is not used.
    pub value: Option<String>,
    /// How closely the model follows it.
    #[cfg_attr(feature = "api", tsify(type = "\"modelled\" | \"approximated\" | \"ignored\""))]
    pub support: String,
    /// How the model differs.
    pub reason: String,
}

fn settings(configuration: &Configuration) -> Vec<(String, String)> {
    let names = configuration.system().settings().iter().map(|setting| setting.name);
    names.map(|name| (name.to_owned(), configuration.text(name).to_owned())).collect()
}

impl DatabaseReport {
    /// The report of an answer, and of the files that its configuration was read from.
    #[must_use]
    pub fn new(answer: DatabaseAnswer, reading: Option<&Reading>) -> Self {
        let keys = reading.into_iter().flat_map(|reading| &reading.keys).map(|key| ConfigurationKeyReport {
            file: key.file.clone(),
            line: key.line,
            key: key.key.to_owned(),
            value: key.value.clone(),
            support: key.support.name().to_owned(),
            reason: key.reason.clone(),
        });
        let grows_with_lag = answer.rows.iter().any(|row| row.loss_doubt == Some(Doubt::UnknownLag));
        let configuration = &answer.configuration;
        let without_files = Reading::from(configuration.clone());
        let origin = |name: &str| (name.to_owned(), reading.unwrap_or(&without_files).origin(name).name().to_owned());
        Self {
            observed_version: reading.and_then(|reading| reading.observed_version.clone()),
            command: configuration.system().status_command(),
            differences: reading.map_or_default(|reading| reading.differences.clone()),
            origins: configuration.system().settings().iter().map(|setting| origin(setting.name)).collect(),
            system: configuration.system().name().to_owned(),
            version: configuration.version().to_owned(),
            sentence: answer.sentence,
            assumptions: answer.assumptions,
            unread: reading.into_iter().flat_map(|reading| &reading.gaps).map(|gap| gap.note.clone()).collect(),
            is_writable: answer.is_writable,
            rows: answer
                .rows
                .into_iter()
                .map(|row| DatabaseRowReport::new(row, configuration, reading.and_then(|reading| reading.manager)))
                .collect(),
            settings: settings(configuration),
            keys: keys.collect(),
            warnings: reading.into_iter().flat_map(|reading| reading.notes.clone()).chain(answer.warnings).collect(),
            limits: reading.into_iter().flat_map(Reading::limits).map(str::to_owned).chain(answer.limits).collect(),
            unknown_lag: reading.and_then(|reading| reading.unknown_lag).filter(|_| grows_with_lag).map(str::to_owned),
            checked: answer.checked,
            scenario: answer.scenario.to_toml(),
        }
    }
}

impl DatabaseRowReport {
    fn new(row: DatabaseRow, original: &Configuration, manager: Option<&str>) -> Self {
        let lost = if let DataLoss::Writes(span) | DataLoss::SinceSync(span) | DataLoss::SinceBackup(span) = row.loss {
            Some(span)
        } else {
            None
        };
        let stopped = if let WriteOutage::For(span) = row.outage { Some(span) } else { None };
        let impact = |kind: &str, span: Option<_>, doubt: Option<Doubt>, text| match doubt {
            Some(_) => ImpactReport { kind: "unknown".to_owned(), duration_ms: None, text },
            None => ImpactReport { kind: kind.to_owned(), duration_ms: span.map(span_milliseconds), text },
        };
        let remedy = |remedy: DatabaseRemedy| DatabaseRemedyReport {
            settings: settings(&remedy.configuration)
                .into_iter()
                .filter(|(name, value)| original.text(name) != value)
                .collect(),
            steps: remedy.steps(manager),
            place: remedy.place(manager),
            cost: remedy.cost,
            lines: remedy.lines,
            effect: remedy.effect,
        };
        Self {
            failure: row.failure.name().to_owned(),
            title: row.title,
            loss: impact(row.loss.name(), lost, row.loss_doubt, row.loss_text),
            outage: impact(row.outage.name(), stopped, row.outage_doubt, row.outage_text),
            caveat: row.caveat,
            runs: row.runs,
            remedy: row.remedy.map(remedy),
            link: Session::new(&row.scenario, row.scenario.seed).to_checked_link().ok(),
            scenario: row.scenario.to_toml(),
        }
    }
}
