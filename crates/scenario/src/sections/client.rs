//! The `[[clients]]` entries: a client's location, timeouts and workload.

use replicarium_engine::client::{
    CONTENT_LIMIT_BYTES, ClientSettings, Popularity, Size, WORKLOAD_FILES_LIMIT, Workload,
};
use replicarium_engine::notation::{Bytes, Duration, Few, Hundredths, Percent, Whole, ZoneName};
use replicarium_engine::replication::{AckWhenWord, AcksForm, OperationOptions, QuorumSizeForm};
use serde::Deserialize;

use crate::error::Problem;
use crate::limits::{RATE_LIMIT_PER_SECOND, RUN_LIMIT};
use crate::sections::ack_levels;
use crate::sections::copy_count::CopyCountForm;
use crate::syntax::keywords::{ArrivalsWord, ReadTargetWord};
use crate::syntax::times::{period, set};

/// A client. The first client also sends the operations that the user or the scenario requests.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Client"))]
pub(crate) struct ClientForm {
    /// The client's name, such as "Alice", of at most 24 characters.
    #[expect(dead_code, reason = "the names are collected before the rest is read")]
    name: Option<String>,
    /// The client's zone. By default it is outside all zones.
    zone: Option<ZoneName>,
    /// The timeout of an operation. Defaults to "800 ms".
    time_out: Option<Duration>,
    /// How long the client waits before it looks up the primary again or, where allowed, retries the operation.
    /// Defaults to "150 ms".
    attempt_time_out: Option<Duration>,
    /// The maximum number of attempts for a write or deletion, at least 1 (the default).
    attempts: Option<Few>,
    /// Whether a retry reuses the idempotency key, so that the change is applied only once. Defaults to true.
    idempotency_key: Option<bool>,
    /// Where the workload sends reads: "primary" (the default), "nearest" or "any".
    read_from: Option<ReadTargetWord>,
    /// The replication factor of the workload's files on the ring. Defaults to "every server".
    copies: Option<CopyCountForm>,
    /// The client's background workload. By default there is none.
    workload: Option<WorkloadForm>,
    /// How many replicas must acknowledge this client's writes, in place of the protocol's setting.
    acks: Option<AcksForm>,
    /// What their acknowledgement means, in place of the protocol's setting.
    ack_when: Option<AckWhenWord>,
    /// How many servers must store its writes where there is no leader: a number, "majority" or "all".
    write_quorum: Option<QuorumSizeForm>,
    /// How many servers must answer its reads where there is no leader: a number, "majority" or "all".
    read_quorum: Option<QuorumSizeForm>,
}

/// A client's background workload. Its files are named w0001.txt, w0002.txt and so on.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Workload"))]
struct WorkloadForm {
    /// Operations per second, with at most two decimals. Defaults to 2.
    rate: Option<Hundredths>,
    /// The percentage of operations that are reads. The rest are writes. Defaults to 50.
    read_percent: Option<Percent>,
    /// How many files it uses. Defaults to 4.
    files: Option<Whole<u32, 1, { WORKLOAD_FILES_LIMIT as i64 }>>,
    /// How often each file is used: "uniform" (the default) or `{ zipf = 0.99 }`.
    popularity: Option<PopularityForm>,
    /// The minimum and maximum size of writes. Defaults to 100 to 1000 bytes.
    size: Option<SizeForm>,
    /// How the operations are spread over time: "poisson" (the default) or "steady".
    arrivals: Option<ArrivalsWord>,
    /// When the workload ends, measured from the start of the scenario. By default it never ends.
    until: Option<Duration>,
}

/// How often each file is used.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Popularity"))]
enum PopularityForm {
    /// Every file is equally likely.
    Uniform,
    /// A Zipf distribution with this exponent s. The k-th file is used in proportion to 1 / k^s.
    Zipf(Hundredths),
}

/// The size of writes.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SizeRange"))]
struct SizeForm {
    /// The minimum size.
    least: Bytes,
    /// The maximum size.
    most: Bytes,
    /// Whether sizes are log-uniform, so that 1 to 10 kB is as likely as 10 to 100 kB. Defaults to false.
    #[serde(default)]
    logarithmic: bool,
}

impl ClientForm {
    /// The options of all its operations.
    pub fn options(&self) -> OperationOptions {
        ack_levels::write_options(self.acks, self.ack_when, self.write_quorum)
            .or(ack_levels::read_options(self.read_quorum))
    }

    /// The client that it describes.
    pub fn settings(&self, field: &str) -> Result<ClientSettings, Problem> {
        let inner = |name: &str| format!("{field}.{name}");
        let mut settings = ClientSettings { zone: self.zone.map(|zone| zone.0), ..ClientSettings::default() };
        set(&mut settings.time_out, period(&inner("time_out"), self.time_out)?);
        set(&mut settings.attempt_time_out, period(&inner("attempt_time_out"), self.attempt_time_out)?);
        set(&mut settings.attempts, self.attempts.map(|attempts| attempts.0));
        set(&mut settings.with_key, self.idempotency_key);
        set(&mut settings.read_from, self.read_from.map(|word| word.0));
        settings.replication_factor = self.copies.and_then(|copies| copies.0);
        let workload = self.workload.as_ref();
        settings.workload = workload.map(|form| form.workload(&inner("workload"))).transpose()?;
        Ok(settings)
    }
}

impl WorkloadForm {
    fn workload(&self, field: &str) -> Result<Workload, Problem> {
        let problem = |name: &str, message: String| Err(Problem::new(format!("{field}.{name}"), message));
        let mut workload = Workload::default();
        if self.rate.is_some_and(|Hundredths(rate)| rate > RATE_LIMIT_PER_SECOND * 100) {
            return problem("rate", format!("expected at most {RATE_LIMIT_PER_SECOND} operations per second"));
        }
        set(&mut workload.rate_per_second_hundredths, self.rate.map(|rate| rate.0));
        set(&mut workload.read_percent, self.read_percent.map(|percent| percent.0));
        set(&mut workload.files, self.files.map(|files| files.0));
        workload.popularity = match self.popularity {
            None | Some(PopularityForm::Uniform) => Popularity::Uniform,
            Some(PopularityForm::Zipf(Hundredths(exponent))) => match u16::try_from(exponent) {
                Ok(exponent_hundredths @ 0..=1_000) => Popularity::Zipf { exponent_hundredths },
                _ => return problem("popularity.zipf", "expected a number from 0 to 10".to_owned()),
            },
        };
        if let Some(SizeForm { least: Bytes(least), most: Bytes(most), logarithmic }) = self.size {
            if least > most || most > CONTENT_LIMIT_BYTES {
                let message = format!(
                    "expected a minimum and a maximum size, in that order, of at most {CONTENT_LIMIT_BYTES} bytes"
                );
                return problem("size", message);
            }
            workload.size_bytes =
                if logarithmic { Size::LogUniform { least, most } } else { Size::Uniform { least, most } };
        }
        set(&mut workload.arrivals, self.arrivals.map(|word| word.0));
        if self.until.is_some_and(|Duration(until)| until > RUN_LIMIT) {
            return problem("until", "expected at most an hour".to_owned());
        }
        workload.until = self.until.map(|Duration(until)| until);
        Ok(workload)
    }
}
