//! The entries of `[[expect]]`: what should hold at a time or at the end.

use std::collections::BTreeSet;

use replicarium_consistency::Level;
use replicarium_engine::notation::{
    Count, Duration, Hundredths, Names, Percent, ServerName, Whole, ZoneName, server, word, words,
};
use replicarium_engine::sim::{ServerId, Span, ZoneId};
use replicarium_engine::world::OperationKind;
use serde::Deserialize;

use crate::condition::{Condition, Counted, Expectation, RecoveryMeasure};
use crate::error::Problem;
use crate::syntax::keywords::{Health, ServiceVerdictLabel, StatusLabel, VerdictLabel};

/// An expectation, checked at a given time or at the end. Each entry has one of the conditions `verdict`,
/// `acknowledged`, `read`, `copies`, `health`, `text`, `version`, `primary`, `primaries`, `epoch`, `in_sync`, `status`,
/// `log`, `committed`, `availability_percent`, `latency`, `count`, `consistency`, `recovery`, `restorable` and
/// `critical_zones`, plus the fields that the condition needs.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Expect"))]
pub struct ExpectForm {
    /// When to check the condition, measured from the start of the scenario. Defaults to the end.
    pub(crate) time: Option<Duration>,
    /// Why the condition should hold. Shown to the reader.
    because: Option<String>,
    /// The file that `verdict`, `acknowledged`, `read`, `copies`, `health`, `text` and `version` apply to. A verdict
    /// without a file or a service applies to every file.
    file: Option<String>,
    /// The service that `verdict` and `critical_zones` apply to.
    service: Option<String>,
    /// The server that `health`, `text`, `version`, `epoch`, `status`, `log` and `committed` apply to.
    server: Option<ServerName>,
    /// The ledger's verdict on the file or the service.
    verdict: Option<VerdictForm>,
    /// The last acknowledged version of the file.
    acknowledged: Option<Count>,
    /// The version that the last finished read returned, or 0 if the file was not found.
    read: Option<Count>,
    /// How many servers, up or down, have the last acknowledged version of the file intact on disk.
    copies: Option<Count>,
    /// How the copy of the file on the server compares with what was acknowledged.
    health: Option<Health>,
    /// The file's contents on the server.
    text: Option<String>,
    /// The version of the file on the server, or 0 if it has none.
    version: Option<Count>,
    /// The term of each entry in the server's log, where the servers elect their leader.
    log: Option<Vec<Count>>,
    /// The index of the last log entry that the server knows to be committed.
    committed: Option<Count>,
    /// The server that the coordinator has named as primary, or "none".
    primary: Option<PrimaryForm>,
    /// How many servers believe they are the primary of the main group, which spans all servers.
    primaries: Option<Count>,
    /// The epoch of the coordinator's last decision, or with `server`, the epoch or term that the server is in.
    epoch: Option<Count>,
    /// The in-sync servers.
    in_sync: Option<Vec<ServerName>>,
    /// The server's status.
    status: Option<StatusLabel>,
    /// The minimum percentage of finished operations that succeeded, with at most two decimals. A read of a corrupt or
    /// missing copy is not a success.
    availability_percent: Option<Hundredths>,
    /// The kind of operation to measure. A latency percentile of the successful operations (the median by default) must
    /// be between `least` and `most`.
    latency: Option<OperationWord>,
    /// The percentile of the latency, from 0 to 100. Defaults to 50.
    percentile: Option<Percent>,
    /// The minimum of `latency` or `recovery`.
    least: Option<Duration>,
    /// The maximum of `latency` or `recovery`.
    most: Option<Duration>,
    /// A count since the beginning, which must be between `at_least` and `at_most`.
    count: Option<CountWord>,
    /// The minimum count.
    at_least: Option<Count>,
    /// The maximum count.
    at_most: Option<Count>,
    /// A guarantee that the clients' history must meet, for one `file` or for every file.
    consistency: Option<LevelWord>,
    /// With `false`, the history must violate that guarantee.
    holds: Option<bool>,
    /// A time of the last restore, which must have finished. It must be between `least` and `most`.
    recovery: Option<RecoveryWord>,
    /// The newest version of the `file` that a restore could bring back, or 0 if there is none.
    restorable: Option<Count>,
    /// The zones whose loss would stop or overload the `service`, which must be working. With `[]` it survives any one.
    critical_zones: Option<Vec<ZoneName>>,
}

words!(
    /// A time that describes a restore.
    RecoveryWord(RecoveryMeasure):
    "time" => RecoveryMeasure::Time,
    "data lost" => RecoveryMeasure::DataLost,
);

words!(
    /// A consistency guarantee.
    LevelWord(Level):
    "linearizable" => Level::Linearizable,
    "read your writes" => Level::ReadYourWrites,
    "monotonic reads" => Level::MonotonicReads,
);

/// The verdict on a file or on a service. No word is both.
#[derive(Clone, Copy, Debug)]
enum VerdictForm {
    OfFile(VerdictLabel),
    OfService(ServiceVerdictLabel),
}

impl VerdictForm {
    fn words() -> Vec<&'static str> {
        [VerdictLabel::WORDS, ServiceVerdictLabel::WORDS].concat()
    }
}

impl<'de> Deserialize<'de> for VerdictForm {
    fn deserialize<D: serde::de::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        word(deserializer, &Self::words(), |text| match VerdictLabel::from_word(text) {
            Some(label) => Some(Self::OfFile(label)),
            None => ServiceVerdictLabel::from_word(text).map(Self::OfService),
        })
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for VerdictForm {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "VerdictLabel".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let words = [VerdictLabel::WORDS, VerdictLabel::ALIASES, ServiceVerdictLabel::WORDS].concat();
        schemars::json_schema!({ "type": "string", "enum": words })
    }
}

/// A server or none.
#[derive(Clone, Copy, Debug)]
struct PrimaryForm(Option<ServerId>);

impl<'de> Deserialize<'de> for PrimaryForm {
    fn deserialize<D: serde::de::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let parse = |text: &str| if text == "none" { Some(None) } else { server(text).map(Some) };
        let names = Names::in_scope();
        let servers = names.iter().filter(|(id, _)| id.is_server()).map(|(_, name)| name);
        let words: Vec<&str> = ["none", "S1"].into_iter().chain(servers).collect();
        word(deserializer, &words, parse).map(Self)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for PrimaryForm {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Primary".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({ "type": "string", "pattern": r"^\S(.*\S)?$" })
    }
}

words!(
    /// A kind of operation.
    OperationWord(OperationKind):
    "writes" => OperationKind::Write,
    "reads" => OperationKind::Read,
    "deletions" => OperationKind::Delete,
    "calls" => OperationKind::Call,
);

words!(
    /// What can be counted.
    CountWord(Counted):
    "operations done" => Counted::Done,
    "operations refused" => Counted::Refused,
    "operations with an open outcome" => Counted::Unknown,
    "operations sent again" => Counted::Retried,
    "corrupt reads" | "damaged reads" => Counted::CorruptReads,
    "stale reads" => Counted::StaleReads,
    "files lost after they were acknowledged" => Counted::LostFiles,
    "files that differ between sites" => Counted::DifferingFiles,
    "updates logged" => Counted::Logged,
    "updates cut off" => Counted::CutOff,
    "requests answered again" => Counted::Repeated,
    "promotions" => Counted::Promotions,
    "suspicions" => Counted::Suspicions,
    "refusals of an old primary" => Counted::Fenced,
    "messages lost" => Counted::LostMessages,
    "full copies sent" => Counted::FullCopies,
    "repairs started" => Counted::Repairs,
    "copies trimmed" => Counted::Trimmed,
    "rot found" => Counted::RotFound,
    "rot repaired" => Counted::RotRepaired,
    "times gone asynchronous" => Counted::WentAsync,
    "commands of the plan refused" => Counted::RefusedCommands,
    "broken invariants" => Counted::BrokenInvariants,
    "bytes sent" => Counted::SentBytes,
    "bytes stored" => Counted::StoredBytes,
    "nines" => Counted::Nines,
    "nines with independent failures" => Counted::IndependentNines,
    "dollars per TB" => Counted::DollarsPerTerabyte,
    "servers" => Counted::Servers,
    "bytes in backups" => Counted::BackupBytes,
    "writes lost by the restore" => Counted::LostByRestore,
);

impl Counted {
    /// Its keyword in the file format.
    #[must_use]
    pub fn words(self) -> &'static str {
        CountWord::word_of(self)
    }
}

impl ExpectForm {
    /// Converts it to an expectation. `end` is the end of the run.
    ///
    /// # Errors
    /// If its fields don't form exactly one condition, or its time is after the end.
    pub fn expectation(&self, field: &str, end: Span) -> Result<Expectation, Problem> {
        let at = self.time.map_or(end, |time| time.0);
        if at > end {
            return Err(Problem::new(
                format!("{field}.time"),
                "expected a time no later than `until`, the end of the run",
            ));
        }
        let mut conditions = self.conditions(field)?;
        let condition = match (conditions.pop(), conditions.is_empty()) {
            (Some(condition), true) => condition,
            (None, _) => {
                let message = "expected a condition, such as verdict = \"safe\" or count = \"operations refused\"";
                return Err(Problem::new(field, message));
            }
            (Some(_), false) => {
                return Err(Problem::new(field, "expected only one condition; a second one needs an entry of its own"));
            }
        };
        self.check_no_stray(field, &condition)?;
        Ok(Expectation { at, because: self.because.clone().unwrap_or_default(), condition })
    }

    fn conditions(&self, field: &str) -> Result<Vec<Condition>, Problem> {
        let file = |of: &str| {
            let message = format!("expected a file name, because {of} applies to a file");
            self.file.clone().ok_or_else(|| Problem::new(format!("{field}.{of}"), message))
        };
        let server = |of: &str| {
            let message = format!("expected a server, because {of} applies to a server");
            self.server.map(|server| server.0).ok_or_else(|| Problem::new(format!("{field}.{of}"), message))
        };
        let mut conditions = Vec::new();
        if let Some(verdict) = self.verdict {
            conditions.push(self.verdict_condition(field, verdict)?);
        }
        if let Some(Whole(version)) = self.acknowledged {
            conditions.push(Condition::Acknowledged { file: file("acknowledged")?, version });
        }
        if let Some(Whole(version)) = self.read {
            conditions.push(Condition::Read { file: file("read")?, version });
        }
        if let Some(Whole(count)) = self.copies {
            conditions.push(Condition::Copies { file: file("copies")?, count });
        }
        if let Some(health) = self.health {
            let file = file("health")?;
            let server = server("health")?;
            conditions.push(Condition::Health { file, server, health: health.into() });
        }
        if let Some(text) = self.text.clone() {
            conditions.push(Condition::Text { file: file("text")?, server: server("text")?, text });
        }
        conditions.extend(self.primary.map(|PrimaryForm(primary)| Condition::Primary(primary)));
        conditions.extend(self.primaries.map(|count| Condition::Primaries(count.0)));
        conditions.extend(self.epoch.map(|Whole(epoch)| match self.server {
            Some(ServerName(server)) => Condition::ServerEpoch { server, epoch },
            None => Condition::Epoch(epoch),
        }));
        if let Some(Whole(version)) = self.version {
            conditions.push(Condition::Version { file: file("version")?, server: server("version")?, version });
        }
        if let Some(terms) = &self.log {
            conditions
                .push(Condition::Log { server: server("log")?, terms: terms.iter().map(|term| term.0).collect() });
        }
        if let Some(Whole(index)) = self.committed {
            conditions.push(Condition::Committed { server: server("committed")?, index });
        }
        if let Some(servers) = &self.in_sync {
            let mut servers: Vec<ServerId> = servers.iter().map(|server| server.0).collect();
            servers.sort_unstable();
            conditions.push(Condition::InSync(servers));
        }
        if let Some(status) = self.status {
            conditions.push(Condition::Status { server: server("status")?, status: status.into() });
        }
        if let Some(Hundredths(least_hundredths)) = self.availability_percent {
            if least_hundredths > 10_000 {
                return Err(Problem::new(format!("{field}.availability_percent"), "expected a number from 0 to 100"));
            }
            conditions.push(Condition::Availability { least_hundredths });
        }
        if let Some(OperationWord(kind)) = self.latency {
            let (least, most) = self.time_bounds(field, "latency")?;
            let percentile = self.percentile.map_or(50, |percentile| percentile.0);
            conditions.push(Condition::Latency { kind, percentile, least, most });
        }
        if let Some(CountWord(counted)) = self.count {
            if self.at_least.is_none() && self.at_most.is_none() {
                return Err(Problem::new(format!("{field}.count"), "expected at_least or at_most in the same entry"));
            }
            let least = self.at_least.map(|least| least.0);
            let most = self.at_most.map(|most| most.0);
            conditions.push(Condition::Count { counted, least, most });
        }
        if let Some(LevelWord(level)) = self.consistency {
            conditions.push(Condition::Consistency {
                file: self.file.clone(),
                level,
                holds: self.holds.unwrap_or(true),
            });
        }
        if let Some(RecoveryWord(measure)) = self.recovery {
            let (least, most) = self.time_bounds(field, "recovery")?;
            conditions.push(Condition::Recovery { measure, least, most });
        }
        if let Some(Whole(version)) = self.restorable {
            conditions.push(Condition::Restorable { file: file("restorable")?, version });
        }
        conditions.extend(self.zone_condition(field)?);
        Ok(conditions)
    }

    fn zone_condition(&self, field: &str) -> Result<Option<Condition>, Problem> {
        let Some(names) = &self.critical_zones else { return Ok(None) };
        let Some(service) = self.service.clone() else {
            let message = "expected a service, because critical_zones applies to a service";
            return Err(Problem::new(format!("{field}.critical_zones"), message));
        };
        let zones: BTreeSet<ZoneId> = names.iter().map(|name| name.0).collect();
        Ok(Some(Condition::CriticalZones { service, zones: zones.into_iter().collect() }))
    }

    fn verdict_condition(&self, field: &str, verdict: VerdictForm) -> Result<Condition, Problem> {
        let message = match (verdict, &self.service) {
            (VerdictForm::OfFile(label), None) => {
                return Ok(Condition::Verdict { file: self.file.clone(), verdict: label.into() });
            }
            (VerdictForm::OfService(label), Some(service)) => {
                return Ok(Condition::ServiceVerdict { service: service.clone(), verdict: label.into() });
            }
            (VerdictForm::OfFile(_), Some(_)) => {
                let words: Vec<String> = ServiceVerdictLabel::WORDS.iter().map(|word| format!("\"{word}\"")).collect();
                format!("expected the verdict of a service, which is {}", words.join(" or "))
            }
            (VerdictForm::OfService(label), None) => {
                let name = self.file.as_deref().unwrap_or("web");
                format!("only a service can be \"{}\"; name it as in service = {name:?}", label.as_str())
            }
        };
        Err(Problem::new(format!("{field}.verdict"), message))
    }

    fn time_bounds(&self, field: &str, of: &str) -> Result<(Option<Span>, Option<Span>), Problem> {
        if self.least.is_none() && self.most.is_none() {
            return Err(Problem::new(format!("{field}.{of}"), "expected least or most in the same entry"));
        }
        Ok((self.least.map(|time| time.0), self.most.map(|time| time.0)))
    }

    /// Rejects fields that belong to another condition, which would otherwise be silently ignored.
    fn check_no_stray(&self, field: &str, condition: &Condition) -> Result<(), Problem> {
        let of_file = matches!(
            condition,
            Condition::Verdict { .. }
                | Condition::Acknowledged { .. }
                | Condition::Read { .. }
                | Condition::Copies { .. }
                | Condition::Health { .. }
                | Condition::Text { .. }
                | Condition::Version { .. }
                | Condition::Restorable { .. }
                | Condition::Consistency { .. }
        );
        let of_server = matches!(
            condition,
            Condition::Health { .. }
                | Condition::Text { .. }
                | Condition::Status { .. }
                | Condition::Version { .. }
                | Condition::Log { .. }
                | Condition::Committed { .. }
                | Condition::ServerEpoch { .. }
        );
        let of_latency = matches!(condition, Condition::Latency { .. });
        let of_count = matches!(condition, Condition::Count { .. });
        let strays = [
            ("file", self.file.is_some() && !of_file),
            ("service", self.service.is_some() && self.verdict.is_none() && self.critical_zones.is_none()),
            ("server", self.server.is_some() && !of_server),
            ("percentile", self.percentile.is_some() && !of_latency),
            ("least", self.least.is_some() && !of_latency && self.recovery.is_none()),
            ("most", self.most.is_some() && !of_latency && self.recovery.is_none()),
            ("at_least", self.at_least.is_some() && !of_count),
            ("at_most", self.at_most.is_some() && !of_count),
            ("holds", self.holds.is_some() && self.consistency.is_none()),
        ];
        match strays.iter().find(|(_, is_stray)| *is_stray) {
            Some((name, _)) => {
                Err(Problem::new(format!("{field}.{name}"), "this field does not apply to the entry's condition"))
            }
            None => Ok(()),
        }
    }
}
