//! The ledger's lines about services.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::ledger::{CriticalZone, ServiceRow, SinglePoint};
use replicarium_scenario::ServiceVerdictLabel;
use replicarium_session::Session;
use serde::Serialize;

/// A service, and the verdict on it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ServiceReport {
    /// Its name.
    pub name: String,
    /// The verdict.
    pub verdict: ServiceVerdictLabel,
    /// The verdict in sentences, with its reason, and what the service waits for or needs.
    pub reason: String,
    /// The servers that should run an instance, whether they are up or not.
    pub servers: Vec<String>,
    /// The servers that take its calls now.
    pub active: Vec<String>,
    /// The file that each call reads. Omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reads: Option<String>,
    /// The servers of its load balancer, by priority. Omitted if it has none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub balancer: Vec<String>,
    /// Its traffic.
    pub calls_per_second: u32,
    /// The servers whose kill would stop or overload it. They are tried only while it is up.
    pub single_points: Vec<SinglePointReport>,
    /// The zones whose loss would stop or overload it. Omitted while it is down or overloaded, since none is tried then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub critical_zones: Option<Vec<CriticalZoneReport>>,
}

/// A zone whose loss stops or overloads a service, as a trial has shown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct CriticalZoneReport {
    /// The zone's letter.
    pub zone: String,
    /// The service's state after the failover, before any instance is replaced.
    pub verdict: ServiceVerdictLabel,
    /// The cause, as a clause.
    pub cause: String,
}

/// A server whose kill stops or overloads a service, as a trial has shown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SinglePointReport {
    /// The server.
    pub server: String,
    /// The service's state after the failover, before any instance is replaced.
    pub verdict: ServiceVerdictLabel,
    /// The cause, as a clause.
    pub cause: String,
}

impl ServiceReport {
    /// The reports of all services of a session.
    #[must_use]
    pub fn all(session: &Session) -> Vec<Self> {
        session.service_rows().into_iter().filter_map(|row| Self::new(session, row)).collect()
    }

    fn new(session: &Session, row: ServiceRow) -> Option<Self> {
        let service = session.world().describe_service(&row.name)?;
        let ids = |servers: &[ServerId]| servers.iter().map(ToString::to_string).collect();
        let point = |point: SinglePoint| SinglePointReport {
            server: point.server.to_string(),
            verdict: ServiceVerdictLabel::from(&point.trouble.verdict),
            cause: point.trouble.cause,
        };
        let zone = |critical: CriticalZone| CriticalZoneReport {
            zone: char::from(b'A' + critical.zone.0).to_string(),
            verdict: ServiceVerdictLabel::from(&critical.trouble.verdict),
            cause: critical.trouble.cause,
        };
        Some(Self {
            name: row.name,
            verdict: ServiceVerdictLabel::from(&row.verdict),
            reason: row.reason,
            servers: ids(&service.servers),
            active: ids(&service.active),
            reads: service.reads.map(|file| session.file_name(file).to_owned()),
            balancer: service.balancers.iter().map(|balancer| balancer.server.to_string()).collect(),
            calls_per_second: service.calls_per_second,
            single_points: row.single_points.into_iter().map(point).collect(),
            critical_zones: row.critical_zones.map(|zones| zones.into_iter().map(zone).collect()),
        })
    }
}
