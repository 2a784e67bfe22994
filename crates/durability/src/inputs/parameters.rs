//! The inputs as numbers, and what follows directly from them.

use super::service::{Service, services};
use super::{InputError, parse};
use crate::design::Design;
use crate::format;
use crate::math::{DAY, YEAR, power};

const REPAIR_LIMIT: f64 = 90.0 * DAY;
/// Without scrubs, a latent error lasts until its disk is retired.
const DISK_LIFE_YEARS: f64 = 5.0;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Placement {
    Random,
    #[default]
    ZoneAware,
    Copyset,
}

/// Times are in years, rates per year, and sizes in bytes.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Parameters {
    pub data: u32,
    pub parity: u32,
    pub failure_rate: f64,
    pub repair: f64,
    pub burst_share: f64,
    pub burst_rate: f64,
    pub disks: u32,
    pub zones: u32,
    pub placement: Placement,
    pub groups_per_disk: u32,
    pub scatter_width: u32,
    pub disk_size: f64,
    pub file_size: f64,
    pub repair_bandwidth: Option<f64>,
    pub detection: f64,
    pub latent_errors: f64,
    /// The chance that a bit can't be read. It replaces `latent_errors`.
    pub errors_per_bit: f64,
    pub scrub: f64,
    pub zone_losses: f64,
    pub zone_outages: f64,
    pub zone_outage_time: f64,
    pub server_outages: f64,
    pub server_outage_time: f64,
    pub failover: f64,
    pub services: Vec<Service>,
    pub storage_price: f64,
    pub traffic_price: f64,
    pub max_width: u32,
}

impl Parameters {
    pub fn set(&mut self, name: &str, text: &str) -> Result<(), String> {
        let is_none = parse::is_none(text);
        match name {
            "redundancy" => Design { data: self.data, parity: self.parity } = text.parse()?,
            "failure_rate" => self.failure_rate = parse::failure_rate(text)?,
            "repair" => self.repair = parse::years(text, 1e-3..=REPAIR_LIMIT)?,
            "burst" => (self.burst_share, self.burst_rate) = parse::burst(text)?,
            "disks" => self.disks = parse::count(text, 1, 100_000)?,
            "zones" => self.zones = parse::count(text, 1, 1000)?,
            "placement" => self.placement = placement(text)?,
            "groups_per_disk" => self.groups_per_disk = parse::count(text, 1, 10_000)?,
            "scatter_width" => self.scatter_width = parse::count(text, 1, 10_000)?,
            "disk_size" => self.disk_size = parse::size(text)?,
            "file_size" => self.file_size = parse::size(text)?,
            "repair_bandwidth" if is_none => self.repair_bandwidth = None,
            "repair_bandwidth" => self.repair_bandwidth = Some(parse::bandwidth(text)? * YEAR),
            "detection" => self.detection = parse::years(text, 0.0..=REPAIR_LIMIT)?,
            "latent_errors" => (self.latent_errors, self.errors_per_bit) = latent_errors(text)?,
            "scrub" if is_none => self.scrub = DISK_LIFE_YEARS,
            "scrub" => self.scrub = parse::years(text, 1e-3..=DISK_LIFE_YEARS * YEAR)?,
            "zone_losses" => self.zone_losses = parse::frequency(text)?,
            "zone_outages" => self.zone_outages = parse::frequency(text)?,
            "zone_outage_time" => self.zone_outage_time = parse::years(text, 1e-3..=REPAIR_LIMIT)?,
            "server_outages" => self.server_outages = parse::frequency(text)?,
            "server_outage_time" => self.server_outage_time = parse::years(text, 1e-3..=REPAIR_LIMIT)?,
            "failover" => self.failover = parse::years(text, 0.0..=DAY)?,
            "services" => self.services = services(text)?,
            "storage_price" => self.storage_price = parse::dollars(text)?,
            "traffic_price" => self.traffic_price = parse::dollars(text)?,
            "max_width" => self.max_width = parse::count(text, 1, 40)?,
            _ => return Err("there is no such input".into()),
        }
        Ok(())
    }

    pub fn design(&self) -> Design {
        Design::coded(self.data, self.parity)
    }

    pub fn width(&self) -> u32 {
        self.design().width()
    }

    pub fn is_independent(&self) -> bool {
        self.burst_rate == 0.0 && self.zone_losses == 0.0
    }

    /// How many times the disks are shuffled and cut into groups.
    pub fn permutations(&self) -> u32 {
        if self.width() == 1 || self.width() == self.disks {
            1
        } else if self.placement == Placement::Copyset {
            self.scatter_width.div_ceil(self.width() - 1)
        } else {
            self.groups_per_disk
        }
    }

    pub fn groups(&self) -> u32 {
        self.permutations() * self.disks.div_ceil(self.width())
    }

    /// The share of a disk that one group takes.
    pub fn group_share(&self) -> f64 {
        f64::from(self.disks) / f64::from(self.groups()) / f64::from(self.width())
    }

    /// The share of a disk that one file takes.
    pub fn file_share(&self) -> f64 {
        (self.file_size / f64::from(self.data) / self.disk_size).min(self.group_share())
    }

    /// The most of a file's copies or shards that one zone may hold.
    pub fn most_in_a_zone(&self) -> u32 {
        if self.placement == Placement::Random {
            self.width().min(self.disks.div_ceil(self.zones))
        } else {
            self.width().div_ceil(self.zones)
        }
    }

    /// The errors that reading a whole disk meets, by the data sheet.
    pub fn errors_per_read(&self) -> f64 {
        self.errors_per_bit * 8.0 * self.disk_size
    }

    /// The bad sectors that the scrubs of a disk find in a year.
    pub fn latent_error_rate(&self) -> f64 {
        self.latent_errors + self.errors_per_read() / self.scrub
    }

    /// How often a disk is destroyed, by any cause.
    pub fn destruction_rate(&self) -> f64 {
        self.failure_rate + self.burst_rate * self.burst_share + self.zone_losses
    }

    /// The time from a disk's failure to the end of its repair.
    pub fn window(&self) -> f64 {
        let rebuild = self.repair_bandwidth.map_or(self.repair, |bandwidth| {
            // The disks that share a group with the failed one split the work: `data` reads and one write per byte.
            let others = f64::from((self.disks - 1).max(1));
            let peers = others * (1.0 - power(1.0 - f64::from(self.width() - 1) / others, self.permutations()));
            (self.disk_size / bandwidth / (peers / f64::from(self.data + 1)).max(1.0)).max(1e-3 / YEAR)
        });
        self.detection + rebuild
    }

    /// Checks the rules that involve several inputs.
    pub fn check(&self) -> Result<(), InputError> {
        let refuse = |input, message: &str| Err(InputError::new(input, message));
        let design = self.design().checked().map_err(|message| InputError::new("redundancy", &message))?;
        let disks = f64::from(self.disks);
        let zones = f64::from(self.zones);
        if self.disks < self.width() {
            return refuse("disks", &format!("use at least {} disks for {design}, not {disks}", self.width()));
        }
        if self.zones > self.disks {
            return refuse("zones", &format!("each zone needs a disk, so use at most {disks}, not {zones}"));
        }
        if self.file_size / f64::from(self.data) > self.disk_size {
            return refuse("file_size", "a copy or shard doesn't fit on a disk; use smaller files or larger disks");
        }
        let window = self.window();
        if window > REPAIR_LIMIT / YEAR {
            let input = if self.repair_bandwidth.is_some() { "repair_bandwidth" } else { "repair" };
            let time = format::duration(window * YEAR);
            return refuse(input, &format!("detection and repair would take {time}, and the limit is 90 days"));
        }
        if self.burst_rate * window > 1.0 {
            return refuse("burst", "bursts come faster than repairs finish; use rarer bursts or faster repairs");
        }
        if zones * self.zone_losses * window > 1.0 {
            return refuse("zone_losses", "zones are destroyed faster than repairs finish; use a lower rate");
        }
        if zones * self.zone_outages * self.zone_outage_time > 10.0 {
            return refuse("zone_outages", "over 10 outages would overlap on average; use fewer or shorter ones");
        }
        let shards = disks * f64::from(self.permutations());
        if shards > 1e7 {
            let input = if self.placement == Placement::Copyset { "scatter_width" } else { "groups_per_disk" };
            return refuse(input, "disks times groups per disk is over the limit of 10 million; lower either");
        }
        if disks.max(shards / 100.0) * self.destruction_rate() > 20_000.0 {
            if self.failure_rate > 1.0 {
                return refuse(
                    "failure_rate",
                    "each disk fails too often a year to simulate; check the number and its unit",
                );
            }
            return refuse("disks", "a year has too many failures to simulate; use fewer disks, groups or failures");
        }
        Ok(())
    }
}

/// The errors per disk and year, or else per bit.
fn latent_errors(text: &str) -> Result<(f64, f64), String> {
    if parse::is_none(text) {
        Ok((0.0, 0.0))
    } else if text.contains('%') || parse::quantity(text) == Some((0.0, "")) {
        Ok((parse::share(text, 0.0..=100.0)?, 0.0))
    } else {
        Ok((0.0, parse::errors_per_bit(text)?))
    }
}

fn placement(text: &str) -> Result<Placement, String> {
    match text.to_ascii_lowercase().as_str() {
        "random" => Ok(Placement::Random),
        "zone-aware" | "zone_aware" => Ok(Placement::ZoneAware),
        "copyset" | "copysets" => Ok(Placement::Copyset),
        _ => Err("use random, zone-aware or copyset".into()),
    }
}
