//! Reading the settings for failure handling from a scenario.

use serde::Deserialize;
use serde::de::{Deserializer, Error, MapAccess};

use super::failover::{AfterRestartWord, SuccessorWord};
use super::standbys::StandbysForm;
use super::storage::{SyncForm, UnsyncedInWord};
use super::{ControlPolicy, DEFAULT_TIMEOUT, Failover};
use crate::notation::{
    AtLeastOne, Delay, Hundredths, Lifetime, Period, PeriodOrNever, Table, Value, Whole, alone, exact, table, words,
};
use crate::replication::settings::timed;
use crate::replication::{Detector, Timing};
use crate::sim::Span;

words!(
    /// Who names a new primary.
    FailoverWord(Failover):
    "automatic" => Failover::Automatic,
    "manual" => Failover::Manual,
);

impl From<Failover> for Value {
    fn from(failover: Failover) -> Self {
        Self::Word(FailoverWord::word_of(failover))
    }
}

impl From<Detector> for Value {
    fn from(detector: Detector) -> Self {
        match detector {
            Detector::TimeOut { after } => Self::Table { text: timed("time_out", after), label: exact(after) },
            Detector::PhiAccrual { threshold_tenths, deviation_min, pause_accepted } => {
                let threshold = format!("{}.{}", threshold_tenths / 10, threshold_tenths % 10);
                let deviation = exact(deviation_min);
                let pause = exact(pause_accepted);
                let text = format!(
                    "{{ phi = {{ threshold = {threshold}, deviation_min = \"{deviation}\", pause_accepted = \"{pause}\" }} }}"
                );
                Self::Table { text, label: format!("φ of {threshold}") }
            }
        }
    }
}

/// The failure detector.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Detector"))]
enum DetectorForm {
    /// A server is suspected after this long without a heartbeat.
    TimeOut(Period),
    /// A server is suspected when its silence is improbable, given its past heartbeat intervals.
    Phi(PhiForm),
}

/// The φ accrual detector.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Phi"))]
struct PhiForm {
    /// The φ at which a server is suspected, with at most one decimal. Defaults to 8.
    threshold: Option<Threshold>,
    /// The minimum standard deviation to assume. Defaults to a tenth of the heartbeat interval.
    deviation_min: Option<Period>,
    /// The pause to tolerate on top of the mean interval. Defaults to three heartbeat intervals.
    pause_accepted: Option<Delay>,
}

/// A threshold in tenths.
#[derive(Clone, Copy, Debug)]
struct Threshold(u32);

impl<'de> Deserialize<'de> for Threshold {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let Hundredths(hundredths) = Hundredths::deserialize(deserializer)?;
        if !hundredths.is_multiple_of(10) || hundredths == 0 {
            return Err(D::Error::custom("expected a number above 0 with at most one decimal"));
        }
        Ok(Self(hundredths / 10))
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for Threshold {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        Hundredths::schema_name()
    }

    fn schema_id() -> std::borrow::Cow<'static, str> {
        Hundredths::schema_id()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        Hundredths::json_schema(generator)
    }
}

impl DetectorForm {
    fn detector(self, heartbeat_every: Span) -> Detector {
        let phi = match self {
            Self::TimeOut(Period(after)) => return Detector::TimeOut { after },
            Self::Phi(phi) => phi,
        };
        let mut detector = Detector::phi_accrual(heartbeat_every);
        if let Detector::PhiAccrual { threshold_tenths, deviation_min, pause_accepted } = &mut detector {
            *threshold_tenths = phi.threshold.map_or(*threshold_tenths, |Threshold(tenths)| tenths);
            *deviation_min = phi.deviation_min.map_or(*deviation_min, Span::from);
            *pause_accepted = phi.pause_accepted.map_or(*pause_accepted, Span::from);
        }
        detector
    }
}

/// A number of coordinator nodes.
type NodeCount = Whole<u32, 0, 7>;

table!(ControlPolicy {
    /// With "automatic" (the default) the coordinator promotes a new primary. With "manual" an operator has to.
    failover: FailoverWord,
    /// Whether a server verifies the checksum of what it reads from its disk. Defaults to true.
    checksums: bool,
    /// How long a primary may serve reads after the coordinator last renewed its lease. With "never", the default,
    /// there are no leases, and a server serves reads as long as it believes it is the primary.
    read_lease: PeriodOrNever,
    /// How often each server sends a heartbeat. Defaults to "50 ms".
    heartbeat_every: Period,
    /// How often each server checks one of its copies for bit rot. The default, "never", turns scrubbing off.
    scrub_every: PeriodOrNever,
    /// How long a server must be suspected before its copies are recreated elsewhere. Defaults to "1 s".
    repair_after: Delay,
    /// The maximum number of servers that the coordinator repairs at once, across all its groups. Defaults to 2.
    /// It applies to adjustable files only if it is set.
    repairs_at_once: AtLeastOne,
    /// What happens when every in-sync server has lost its disk. With false, the default, the coordinator waits for
    /// every server that may still have the data. With true it promotes the best server that replies, even an empty
    /// one, and the others discard their copies when they return.
    unclean_election: bool,
    /// A safety rule of Raft: a leader commits an entry of its own term before it changes the membership. Defaults to
    /// true. Other protocols ignore it.
    commit_before_change: bool,
    /// When servers sync their disks: "always" (the default), at an interval such as "1 s", or "never". Unless it is
    /// "always", a write counts as on disk at once, and a power cut before the sync loses it.
    sync: SyncForm,
    /// Where writes wait until they are synced: in the "page cache" (the default), which survives a crash of the
    /// process, or in the "process".
    unsynced_in: UnsyncedInWord,
    /// How long unsynced writes wait in the "process" before they go to the page cache. Defaults to "never".
    write_out_after: PeriodOrNever,
    /// Whose acks count where a write waits for a number of them, in primary–replica.
    /// `{ any = ["S2", "S3"] }`, or `{ first = ["S2", "S3"] }`
    /// for the first that are connected. Defaults to "all".
    standbys: StandbysForm,
    /// How long a primary keeps a write that waits for no replica and no disk in its own memory, in primary–replica.
    /// Defaults to zero.
    write_delay: Delay,
    /// Whether a primary sends only the updates that are on its own disk, in primary–replica.
    /// Defaults to false.
    send_after_sync: bool,
    /// Whether readers see a write at the primary before it is acknowledged, in primary–replica.
    /// Defaults to false.
    visible_before_ack: bool,
    /// Whether a new primary serves reads before enough replicas have its log, in primary–replica.
    /// Defaults to false.
    serve_unconfirmed: bool,
    /// Whether a replica keeps the updates that its new primary lacks, and so stops following it, in primary–replica.
    /// Defaults to false.
    keep_diverged: bool,
    /// Whether a replica that answers also leaves the in-sync set once it has lacked an update for `drop_after`, in
    /// primary–replica. Defaults to false.
    drop_lagging: bool,
    /// How long a primary serves clients after it last heard from the coordinator, in primary–replica.
    /// Defaults to "never", for no limit.
    step_down_after: PeriodOrNever,
    /// For Raft: a leader steps down once its disk has synced nothing for this long, and starts no election until the
    /// disk works again. Defaults to "never". Other protocols ignore it.
    disk_timeout: PeriodOrNever,
    /// For quorums: a read is answered only after its result is on the disks of R replicas. Defaults to false. Other
    /// protocols ignore it.
    blocking_read_repair: bool,
    /// For quorums: a hint is dropped this long after its write, as in "3 h". Defaults to "never", which keeps it until
    /// it is delivered. Other protocols ignore it.
    hint_lifetime: Lifetime,
    /// Which server the coordinator promotes, in primary–replica: the "best in sync" (the default), the
    /// "best reachable" even if it is not in sync, or the "first in sync" whatever its log. "only in sync" is like the
    /// default, but waits for an operator if the only data left is on servers that were not in sync.
    successor: SuccessorWord,
    /// What happens to a primary that restarts before it is suspected, in primary–replica: "elect" (the default),
    /// "resume" if it has kept its disk, or "always resume".
    after_restart: AfterRestartWord,
    /// Whether a running primary continues after an operator has promoted another server, in primary–replica with
    /// manual failover. Defaults to false.
    keep_old_primary: bool,
    /// The maximum number of replicas in the in-sync set, in primary–replica. The others follow asynchronously. By
    /// default all can be in sync.
    sync_replicas: AtLeastOne,
    /// Whether silent servers stay in the in-sync set while writes would be refused without them, in primary–replica.
    /// They miss no acknowledged write, so they can still be promoted. Defaults to false.
    keep_min_in_sync: bool,
    /// Whether a primary notices the crash of a replica's process without a timeout, in primary–replica. Defaults to
    /// false.
    notice_disconnects: bool,
    /// How many nodes of the coordinator must miss a primary's heartbeats before it is replaced, like the quorum of
    /// Redis Sentinel. If there are fewer nodes, all must. With 0, the default, their leader decides alone.
    suspicion_quorum: NodeCount,
});

/// The settings as a scenario writes them. The detector's defaults depend on the heartbeat interval, which may be read
/// later.
#[derive(Clone, Copy, Debug, Default)]
pub struct ControlForm {
    policy: ControlPolicy,
    detector: Option<DetectorForm>,
    /// The detector of the policy that the form was made from.
    inherited: Option<Detector>,
}

/// The name of the setting that depends on another.
const DETECTOR: &str = "detector";

impl ControlForm {
    /// The rules that it describes.
    #[must_use]
    pub fn policy(&self) -> ControlPolicy {
        let detector = self.detector.map(|form| form.detector(self.policy.heartbeat_every));
        let default =
            Detector::TimeOut { after: Timing::from_heartbeats(self.policy.heartbeat_every).stretch(DEFAULT_TIMEOUT) };
        ControlPolicy { detector: detector.or(self.inherited).unwrap_or(default), ..self.policy }
    }
}

impl From<ControlPolicy> for ControlForm {
    fn from(policy: ControlPolicy) -> Self {
        Self { policy, detector: None, inherited: Some(policy.detector) }
    }
}

impl Table for ControlForm {
    fn names() -> impl Iterator<Item = &'static str> {
        [DETECTOR].into_iter().chain(ControlPolicy::names())
    }

    fn read<'de, A: MapAccess<'de>>(&mut self, name: &str, table: &mut A) -> Result<bool, A::Error> {
        if name != DETECTOR {
            let is_known = self.policy.read(name, table)?;
            if name == "repairs_at_once" {
                self.policy.limits_all_repairs =
                    self.policy.repairs_at_once == ControlPolicy::default().repairs_at_once;
            }
            return Ok(is_known);
        }
        self.detector = Some(table.next_value()?);
        Ok(true)
    }

    fn value(&self, name: &str) -> Option<Value> {
        if name == DETECTOR { Some(self.policy().detector.into()) } else { self.policy.value(name) }
    }

    #[cfg(feature = "schema")]
    fn schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        #[derive(schemars::JsonSchema)]
        #[expect(dead_code, reason = "only its schema is wanted")]
        struct Written {
            /// How the coordinator detects a failed server: `{ time_out = "160 ms" }` or
            /// `{ phi = { threshold = 8 } }`. The default is a timeout of 3.2 heartbeat intervals, and at least 160 ms.
            detector: Option<DetectorForm>,
        }

        let detector = <Written as schemars::JsonSchema>::json_schema(generator);
        crate::notation::joined([detector, ControlPolicy::schema(generator)])
    }
}

impl<'de> Deserialize<'de> for ControlForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        alone(deserializer)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for ControlForm {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Policy".into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let mut schema = Self::schema(generator);
        let description =
            "How failures are detected and handled, for every protocol. Omitted settings keep their defaults.";
        schema.insert("description".to_owned(), description.into());
        schema
    }
}
