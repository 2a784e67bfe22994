//! The share of the time for which a file can be read, through the services in front of the storage.

use serde::Serialize;

use crate::format;
use crate::inputs::{Parameters, Service};
use crate::math::{YEAR, at_least_once, binomial, binomial_at_least, equivalent_mean, nines};
use crate::transitions::{Exposure, unreadable_share};

const MINUTES_PER_YEAR: f64 = YEAR / 60.0;

/// The availability of one given file for reading.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify), tsify(type_prefix = "Durability", missing_as_null))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Availability {
    /// The share of the time for which the file can't be read.
    pub unavailability: f64,
    /// The availability in nines.
    pub nines: f64,
    /// The downtime in minutes a year.
    pub minutes_per_year: f64,
    /// What the number means.
    pub sentence: String,
    /// The storage and then each service. A read needs them all.
    pub parts: Vec<Downtime>,
}

/// The downtime of the storage or of one service.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify), tsify(type_prefix = "Durability", missing_as_null))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Downtime {
    /// `storage`, or the service's name.
    pub name: String,
    /// The share of the time for which it is down.
    pub unavailability: f64,
    /// The availability in nines.
    pub nines: f64,
    /// The downtime in minutes a year.
    pub minutes_per_year: f64,
    /// How many of those minutes are spent in failovers.
    pub failover_minutes_per_year: f64,
}

impl Availability {
    pub(crate) fn new(parameters: &Parameters) -> Self {
        let services =
            parameters.services.iter().map(|each| Downtime::for_service(each, parameters.server_outage_time));
        let parts: Vec<Downtime> = std::iter::once(Downtime::for_storage(parameters)).chain(services).collect();
        let unavailability = parts.iter().fold(0.0, |down, part| down + (1.0 - down) * part.unavailability);
        let nines = nines(unavailability);
        let seconds = unavailability * YEAR;
        let time = if seconds < 1.0 { "less than a second".into() } else { format::duration(seconds) };
        let sentence = format!("{}: on average, a file is unavailable for {time} a year.", format::nines(nines));
        Self { unavailability, nines, minutes_per_year: unavailability * MINUTES_PER_YEAR, sentence, parts }
    }
}

impl Downtime {
    /// `failovers` is the mean number of failovers in progress.
    fn new(name: &str, too_few_up: f64, failovers: f64) -> Self {
        let failing_over = (1.0 - too_few_up).max(0.0) * at_least_once(failovers);
        let unavailability = (too_few_up + failing_over).min(1.0);
        Self {
            name: name.to_owned(),
            unavailability,
            nines: nines(unavailability),
            minutes_per_year: unavailability * MINUTES_PER_YEAR,
            failover_minutes_per_year: failing_over * MINUTES_PER_YEAR,
        }
    }

    fn for_storage(parameters: &Parameters) -> Self {
        let Parameters { data, parity, server_outages, server_outage_time, zone_outages, zone_outage_time, .. } =
            *parameters;
        let mut exposure = Exposure::destructive(parameters);
        exposure.disk += server_outages * server_outage_time;
        exposure.zone += zone_outages * zone_outage_time;
        let servers = f64::from(data);
        let zones = f64::from(data.min(parameters.zones));
        let window = parameters.window();
        // A zone's failure causes a failover only if the other zones can take over.
        let zones = if parameters.width().div_ceil(parameters.zones) <= parity { zones } else { 0.0 };
        let interruptions = [
            (servers * server_outages, server_outage_time),
            (zones * zone_outages, zone_outage_time),
            (servers * parameters.failure_rate + zones * parameters.zone_losses, window),
            (parameters.burst_rate * at_least_once(equivalent_mean(data, parameters.burst_share)), window),
        ];
        let failover = if parity == 0 { 0.0 } else { parameters.failover };
        let failovers = interruptions.iter().map(|(rate, length)| rate * failover.min(*length)).sum();
        Self::new("storage", unreadable_share(parameters, exposure), failovers)
    }

    fn for_service(service: &Service, default_outage: f64) -> Self {
        let Service { needed, instances, unavailability, failover, .. } = *service;
        let spares = instances - needed;
        let outage = service.outage.unwrap_or(default_outage);
        let failure_rate = unavailability / (1.0 - unavailability) / outage;
        let has_spare = (0..spares).fold(0.0, |sum, down| sum + binomial(instances, unavailability, down));
        let failovers = f64::from(needed) * failure_rate * has_spare * failover.min(outage);
        Self::new(&service.name, binomial_at_least(instances, unavailability, spares + 1), failovers)
    }
}
