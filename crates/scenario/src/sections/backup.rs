//! The `[[backups]]` entries, and the commands for them.

use replicarium_engine::notation::{Bytes, Duration, DurationOrNever, PERIOD_MIN, ServerName, Whole, ZoneName};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::text::{listed, quoted};
use replicarium_engine::world::{BackupPlace, BackupSettings, Command, CommandError};
use serde::Deserialize;

use crate::TimedCommand;
use crate::error::Problem;
use crate::limits::at_most;
use crate::sections::cluster::bandwidth;
use crate::syntax::shorthand::Shorthand;
use crate::syntax::times::{set, setting};

const BACKUPS_LIMIT: usize = 8;
const NAME_LIMIT: usize = 24;
const YEAR: Span = Span::from_millis(365 * 86_400_000);

/// A backup of all files: snapshots with an optional log archive, or a delayed replica. It is off-site unless it has a
/// zone or a server.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Backup"))]
pub(crate) struct BackupForm {
    /// Its name, of up to 24 letters, digits, hyphens and underscores.
    name: String,
    /// The zone that it fails with.
    zone: Option<ZoneName>,
    /// The server whose disk it shares.
    server: Option<ServerName>,
    /// The interval between snapshots, or "never" (the default). The first snapshot holds the initial files.
    every: Option<DurationOrNever>,
    /// How many snapshots it keeps, each with the log after it. Defaults to 7.
    keep: Option<Whole<u16, 1, 1_000>>,
    /// The interval at which the log is shipped to it, or "never" (the default).
    log_archive: Option<DurationOrNever>,
    /// Makes it a delayed replica, which applies each change this much later.
    delay: Option<Duration>,
    /// How many bytes a restore reads from it in a second. Defaults to "100 MB".
    bandwidth_per_second: Option<Bytes>,
    /// How long a restore takes to replay one change of the log. Defaults to "1 ms".
    replay_time: Option<Duration>,
    /// Whether it takes no snapshot when the scenario starts. Defaults to false.
    starts_empty: Option<bool>,
}

/// A restore of one file, or of all.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Restore"))]
pub(crate) struct RestoreForm {
    /// The only file to restore. Defaults to all files.
    file: Option<String>,
    /// The name of the backup. Defaults to the one that gets closest to the time.
    backup: Option<String>,
    /// The latest moment to restore, measured from the start of the scenario. Defaults to the backup's newest state.
    to: Option<Duration>,
}

impl Shorthand for RestoreForm {
    const EXPECTED: &'static str = "a backup such as \"nightly\", { backup = \"nightly\", to = \"2 s\" }, or {}";

    fn from_text<E: serde::de::Error>(text: &str) -> Result<Self, E> {
        Ok(Self { file: None, backup: Some(text.to_owned()), to: None })
    }
}

impl RestoreForm {
    pub(crate) fn command(&self) -> Command {
        restore_command(self.file.clone(), self.backup.clone(), self.to.map(|to| to.0))
    }
}

pub(crate) fn restore_command(file: Option<String>, backup: Option<String>, to: Option<Span>) -> Command {
    match file {
        Some(file) => Command::RestoreFile { file, backup, to },
        None => Command::Restore { backup, to },
    }
}

pub(crate) fn is_name(name: &str) -> bool {
    name.starts_with(char::is_alphabetic)
        && name.chars().count() <= NAME_LIMIT
        && name.chars().all(|letter| letter.is_alphanumeric() || matches!(letter, '-' | '_'))
}

impl BackupForm {
    fn settings(&self, table: &str, servers: usize) -> Result<BackupSettings, Problem> {
        let field = |name: &str| format!("{table}.{name}");
        let interval = |name, time: Option<Span>| match time {
            Some(time) if !(PERIOD_MIN..=YEAR).contains(&time) => {
                Err(Problem::new(field(name), "expected a time from 1 ms to 365 d"))
            }
            time => Ok(time),
        };
        if !is_name(&self.name) {
            let message =
                format!("expected up to {NAME_LIMIT} letters, digits, hyphens and underscores, starting with a letter");
            return Err(Problem::new(field("name"), message));
        }
        let mut settings = BackupSettings::new(&self.name);
        settings.place = match (self.zone, self.server) {
            (Some(_), Some(_)) => {
                return Err(Problem::new(field("server"), "expected either zone or server, not both"));
            }
            (None, Some(ServerName(server))) if usize::from(server.0) > servers => {
                return Err(Problem::new(
                    field("server"),
                    format!("there is no server {server}; the cluster has {servers}"),
                ));
            }
            (None, Some(ServerName(server))) => BackupPlace::Server(server),
            (Some(ZoneName(zone)), None) => BackupPlace::Zone(zone),
            (None, None) => BackupPlace::OffSite,
        };
        settings.every = interval("every", self.every.and_then(|time| time.0))?;
        settings.log_archive = interval("log_archive", self.log_archive.and_then(|time| time.0))?;
        settings.delay = interval("delay", self.delay.map(|time| time.0))?;
        set(&mut settings.starts_empty, self.starts_empty);
        let has_snapshots = settings.every.is_some()
            || self.keep.is_some()
            || self.bandwidth_per_second.is_some()
            || settings.starts_empty;
        if settings.delay.is_some() && has_snapshots {
            let message =
                "a delayed replica has no snapshots; remove every, keep, starts_empty and bandwidth_per_second";
            return Err(Problem::new(field("delay"), message));
        }
        set(&mut settings.keep, self.keep.map(|keep| usize::from(keep.0)));
        set(
            &mut settings.bandwidth_bytes_per_second,
            bandwidth(&field("bandwidth_per_second"), self.bandwidth_per_second)?,
        );
        set(&mut settings.replay_time, setting(&field("replay_time"), self.replay_time)?);
        Ok(settings)
    }
}

pub(crate) fn settings(forms: &[BackupForm], servers: usize) -> Result<Vec<BackupSettings>, Problem> {
    at_most("backups", forms.len(), BACKUPS_LIMIT)?;
    let mut all: Vec<BackupSettings> = Vec::new();
    for (number, form) in (1..).zip(forms) {
        if all.iter().any(|other| other.name == form.name) {
            return Err(Problem::new(format!("backups[{number}].name"), "expected a unique backup name"));
        }
        all.push(form.settings(&format!("backups[{number}]"), servers)?);
    }
    Ok(all)
}

/// Checks the backups and the times that the planned commands name. `fields` has the path of each command.
pub(crate) fn check_plan(backups: &[BackupSettings], plan: &[TimedCommand], fields: &[String]) -> Result<(), Problem> {
    let names: Vec<&String> = backups.iter().map(|backup| &backup.name).collect();
    for (field, timed) in fields.iter().zip(plan) {
        let (keyword, name) = match &timed.command {
            Command::Restore { to: Some(to), .. } | Command::RestoreFile { to: Some(to), .. }
                if Time::ZERO + *to > timed.at =>
            {
                return Err(Problem::new(
                    format!("{field}.restore.to"),
                    "expected a time no later than the restore itself",
                ));
            }
            Command::Restore { backup, .. } | Command::RestoreFile { backup, .. } => ("restore", backup.as_ref()),
            Command::Backup { backup, action } => (action.keyword(), Some(backup)),
            _ => continue,
        };
        let message = match name {
            _ if names.is_empty() => CommandError::NoBackups.to_string(),
            Some(name) if !names.contains(&name) => {
                format!("there is no backup named {}, only {}", quoted(name), listed(&names))
            }
            _ => continue,
        };
        return Err(Problem::new(format!("{field}.{keyword}"), message));
    }
    Ok(())
}
