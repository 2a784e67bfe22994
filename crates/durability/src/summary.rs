//! The results that need no sampling, and their wording.

use serde::Serialize;

use crate::availability::Availability;
use crate::cause::{self, CauseShare};
use crate::cost::Cost;
use crate::design::Design;
use crate::format;
use crate::goal::Point;
use crate::inputs::Parameters;
use crate::math::YEAR;
use crate::model::Model;
use crate::notes::notes;
use crate::sampler::Estimate;

/// A design's durability for one given file, its availability and its cost.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify), tsify(type_prefix = "Durability", missing_as_null))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Summary {
    /// The design.
    pub design: Design,
    /// The durability in full nines, such as `6 nines`.
    pub headline: String,
    /// What the number means. It starts with the headline and a colon.
    pub sentence: String,
    /// The yearly chance of losing a given file.
    pub file_loss: f64,
    /// The durability of a given file, in nines.
    pub nines: f64,
    /// The yearly chance without correlated failures.
    pub independent_file_loss: f64,
    /// The durability without correlated failures, in nines.
    pub independent_nines: f64,
    /// The causes of losing a given file, largest first.
    pub causes: Vec<CauseShare>,
    /// The expected size of the files that are lost in a year.
    pub bytes_lost: f64,
    /// The time from a disk's failure to the end of its repair.
    pub repair_seconds: f64,
    /// The availability of a given file.
    pub availability: Availability,
    /// Storage, repair traffic and price.
    pub cost: Cost,
    /// Inputs that have no effect, and reasons to distrust the result.
    pub notes: Vec<String>,
}

impl Model {
    /// Computes everything but the chance of losing any file, which a [`Sampler`](crate::Sampler) estimates.
    #[must_use]
    pub fn summary(&self) -> Summary {
        let parameters = self.parameters();
        let point = self.point();
        let cost = Cost::new(parameters);
        let headline = format::nines(point.nines);
        Summary {
            design: point.design,
            sentence: format!("{headline}: {}.{}", meaning(point.file_loss), comparison(parameters, &point)),
            headline,
            file_loss: point.file_loss,
            nines: point.nines,
            independent_file_loss: point.independent_file_loss,
            independent_nines: point.independent_nines,
            causes: cause::shares(self.loss_rates(parameters.file_share())),
            bytes_lost: cost.usable_bytes * point.file_loss,
            repair_seconds: parameters.window() * YEAR,
            availability: Availability::new(parameters),
            cost,
            notes: notes(self, point.nines),
        }
    }
}

fn meaning(file_loss: f64) -> String {
    if file_loss >= 0.995 {
        return "almost every file is lost within a year".into();
    }
    let scales = [(1e2, "hundred"), (1e3, "thousand"), (1e6, "million"), (1e9, "billion"), (1e12, "trillion")];
    // The limit matches the rounding of nines, so "6 nines" is never illustrated with 950 files of a billion.
    let Some((files, name)) = scales.into_iter().find(|(files, _)| files * file_loss >= 0.89) else {
        let years = two_digits(1.0 / (file_loss * 1e12));
        return format!("of a trillion files, about one is lost every {}", format::counted(years, "year"));
    };
    // Likewise, "5 nines" is never illustrated with one file of a million.
    let lost = two_digits(files * file_loss);
    let lost = if lost < 1.5 { lost } else { lost.round() };
    let count = if files * file_loss < 1.122 { "one is".into() } else { format!("{} are", format::number(lost)) };
    format!("of a {name} files, about {count} lost each year")
}

fn two_digits(value: f64) -> f64 {
    format!("{value:.1e}").parse().unwrap_or(value)
}

fn comparison(parameters: &Parameters, point: &Point) -> String {
    let failures = match (parameters.burst_rate > 0.0, parameters.zone_losses > 0.0) {
        (false, false) => return " This assumes that disks fail independently.".into(),
        (true, false) => "the burst",
        (false, true) => "zone losses",
        (true, true) => "bursts and zone losses",
    };
    let independent = format::nines(point.independent_nines);
    let verb = if independent == format::nines(point.nines) { "still be" } else { "be" };
    format!(" Without {failures} it would {verb} {independent}.")
}

fn main_cause(causes: &[CauseShare]) -> Option<String> {
    causes.first().map(|main| format!("{} ({})", main.cause, format::probability(main.share)))
}

fn downtime(nines: f64, minutes: f64) -> String {
    let time = if minutes < 1.0 { format::duration(minutes * 60.0) } else { format::counted(minutes, "minute") };
    format!("{nines:.1} nines, down {time} a year")
}

impl Summary {
    /// The results as labels and values, with the chance of losing any file if it is given.
    #[must_use]
    pub fn rows(&self, any_loss: Option<&Estimate>) -> Vec<(String, String)> {
        let Self { availability, cost, .. } = self;
        let mut rows = Vec::new();
        let mut add = |label: &str, value: Option<String>| rows.extend(value.map(|value| (label.to_owned(), value)));
        let chance = |chance, nines: f64| format!("{} a year ({nines:.1} nines)", format::probability(chance));
        let yearly = |bytes| Some(format!("{} a year", format::bytes(bytes)));

        add("Chance of losing a given file", Some(chance(self.file_loss, self.nines)));
        let independent = chance(self.independent_file_loss, self.independent_nines);
        add("Without correlated failures", (self.independent_file_loss < self.file_loss).then_some(independent));
        add("Main cause for a given file", main_cause(&self.causes));
        add("Chance of losing any file", any_loss.map(ToString::to_string));
        add("Main cause for any file", any_loss.filter(|any| any.is_converged).and_then(|any| main_cause(&any.causes)));
        add("Expected data lost", yearly(self.bytes_lost));
        add("Availability", Some(downtime(availability.nines, availability.minutes_per_year)));
        if availability.parts.len() > 1 {
            for part in &availability.parts {
                add(&format!("Availability of {}", part.name), Some(downtime(part.nines, part.minutes_per_year)));
            }
        }
        add("Time from failure to repair", Some(format::duration(self.repair_seconds)));
        let usable = format::bytes(cost.usable_bytes);
        let raw = format::bytes(cost.raw_bytes);
        add("Storage", Some(format!("{usable} of files on {raw} of disks ({}×)", format::number(cost.overhead))));
        add("Repair traffic", yearly(cost.repair_bytes));
        let price = format::dollars(cost.price);
        let per_terabyte = format::dollars(cost.price_per_terabyte);
        add("Price", Some(format!("{price} a year, or {per_terabyte} per TB of files")));
        rows
    }
}
