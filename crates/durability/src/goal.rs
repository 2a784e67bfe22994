//! Designs side by side, and the cheapest one that meets a goal.

use std::fmt;
use std::str::FromStr;

use serde::Serialize;

use crate::availability::Availability;
use crate::cost::Cost;
use crate::design::Design;
use crate::format::{self, tenths};
use crate::inputs::{InputError, Parameters, parse};
use crate::math::{at_least_once, nines};
use crate::model::Model;
use crate::{notes, transitions};

const COMMON_DESIGNS: [Design; 4] = [Design::coded(17, 3), Design::coded(4, 2), Design::coded(6, 3), Design::copies(3)];

/// One design in the chart of nines against cost.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify), tsify(type_prefix = "Durability", missing_as_null))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Point {
    /// The design.
    pub design: Design,
    /// Bytes stored for each byte of a file.
    pub overhead: f64,
    /// Dollars a year for each TB of files.
    pub price_per_terabyte: f64,
    /// The yearly chance of losing a given file.
    pub file_loss: f64,
    /// The durability of a given file, in nines.
    pub nines: f64,
    /// The yearly chance without correlated failures.
    pub independent_file_loss: f64,
    /// The durability without correlated failures, in nines.
    pub independent_nines: f64,
    /// Nines of availability.
    pub availability_nines: f64,
    /// Whether this is the design of the inputs.
    pub is_current: bool,
}

/// The least nines that a design must have for a given file.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify), tsify(type_prefix = "Durability", missing_as_null))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Goal {
    /// Nines of durability.
    pub nines: f64,
    /// Nines of availability.
    pub availability_nines: f64,
}

impl Goal {
    /// A goal for durability alone.
    #[must_use]
    pub fn new(nines: f64) -> Self {
        Self { nines, availability_nines: 0.0 }
    }

    /// Adds a goal for availability.
    #[must_use]
    pub fn with_availability(self, nines: f64) -> Self {
        Self { availability_nines: nines, ..self }
    }

    /// Reads a goal for durability and one for availability. Either may be missing.
    ///
    /// # Errors
    /// If a text is not a goal.
    pub fn from_texts(durability: Option<&str>, availability: Option<&str>) -> Result<Option<Self>, InputError> {
        let read = |name, text: Option<&str>| text.map_or(Ok(0.0), |text| read_nines(name, text));
        let goal = Self::new(read("goal", durability)?).with_availability(read("availability_goal", availability)?);
        Ok(durability.or(availability).map(|_| goal))
    }

    /// Whether a design meets the goal, with correlated failures.
    #[must_use]
    pub fn is_met_by(&self, point: &Point) -> bool {
        point.nines >= self.nines && point.availability_nines >= self.availability_nines
    }

    /// Says whether the model's own design meets the goal, and describes the result of [`Model::cheapest`].
    #[must_use]
    pub fn sentence(&self, model: &Model, cheapest: Option<&Point>) -> String {
        let own = model.point();
        let verdict = match self.is_met_by(&own) {
            true => "meets the goal".to_owned(),
            false if tenths(own.nines) >= self.nines && own.availability_nines >= self.availability_nines => {
                format!("just misses the goal, with {:.2} nines before rounding", (own.nines * 100.0).floor() / 100.0)
            }
            false => "misses the goal".to_owned(),
        };
        let found = |point: &Point| {
            let Design { data, parity } = point.design;
            let cheapest = format!(
                "The cheapest design for {self} is {}. It costs {} per TB a year, and has {:.1} nines of availability.",
                point.design,
                format::dollars(point.price_per_terabyte),
                point.availability_nines
            );
            let zone_loss = notes::zone_loss(&Parameters { data, parity, ..model.parameters().clone() });
            let left_out = (self.nines > notes::CREDIBLE_NINES).then(|| notes::LEFT_OUT.to_owned());
            [cheapest].into_iter().chain(zone_loss).chain(left_out).collect::<Vec<_>>().join(" ")
        };
        format!("This {verdict}. {}", cheapest.map_or_else(|| self.obstacle(model.parameters()), found))
    }

    fn obstacle(&self, parameters: &Parameters) -> String {
        let mut services = Availability::new(parameters).parts.into_iter().skip(1);
        if let Some(service) = services.find(|service| service.nines <= self.availability_nines) {
            return format!(
                "No storage design can help, because {} has only {:.3} nines of availability.",
                service.name, service.nines
            );
        }
        let zones = format::counted(parameters.zones.into(), "zone");
        let width = parameters.max_width.min(parameters.disks);
        // No design is safer than the most copies.
        let most = Design::PARITY_LIMIT + 1;
        let safest = Parameters { data: 1, parity: most - 1, disks: parameters.disks.max(most), ..parameters.clone() };
        let limit = if parameters.disks < parameters.max_width { "more disks" } else { "a higher max_width" };
        let has_zone_failures =
            parameters.zone_losses > 0.0 || (self.availability_nines > 0.0 && parameters.zone_outages > 0.0);
        let cures = [
            (has_zone_failures && parameters.zones < width, "more zones"),
            (width < most && !transitions::exceeds(&safest, self.hopeless_rate()), limit),
        ];
        let cures: Vec<&str> = cures.into_iter().filter(|(helps, _)| *helps).map(|(_, cure)| cure).collect();
        let cures = if cures.is_empty() { "rarer or shorter failures".to_owned() } else { cures.join(", or ") };
        format!("No design with up to {width} copies or shards in {zones} reaches {self}. Try {cures}.")
    }

    /// A yearly loss rate above this certainly misses the goal. The margin covers rounding, and the difference between
    /// the chain and the sum at high failure rates.
    fn hopeless_rate(&self) -> f64 {
        -libm::log1p(-libm::exp10(1.0 - self.nines).min(1.0))
    }
}

fn read_nines(name: &str, text: &str) -> Result<f64, InputError> {
    let value = match parse::quantity(text) {
        Some((percent, "%")) if percent < 100.0 => {
            // The subtraction loses digits of a long row of nines.
            let inexact = nines(1.0 - percent / 100.0);
            Some(if (inexact - inexact.round()).abs() < 1e-3 { inexact.round() } else { inexact })
        }
        Some((chance, "")) if chance <= 0.1 => Some(nines(chance)),
        Some((count, "" | "nine" | "nines")) => Some(count),
        _ => None,
    };
    let cure = "write 1 to 50 nines, like \"11 nines\", \"99.999 %\" or \"1e-9\"";
    value.filter(|value| (1.0..=50.0).contains(value)).ok_or_else(|| InputError::invalid(name, text, cure))
}

impl FromStr for Goal {
    type Err = InputError;

    fn from_str(text: &str) -> Result<Self, InputError> {
        read_nines("goal", text).map(Self::new)
    }
}

impl fmt::Display for Goal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [durability, availability] =
            [self.nines, self.availability_nines].map(|each| format::counted(each, "nine"));
        match (self.nines > 0.0, self.availability_nines > 0.0) {
            (_, false) => f.write_str(&durability),
            (false, true) => write!(f, "{availability} of availability"),
            (true, true) => write!(f, "{durability} of durability and {availability} of availability"),
        }
    }
}

impl Model {
    /// This design's point in the chart.
    #[must_use]
    pub fn point(&self) -> Point {
        let Cost { overhead, price_per_terabyte, .. } = Cost::new(self.parameters());
        let file_loss = at_least_once(self.file_loss_rate());
        let independent_file_loss = at_least_once(self.independent().file_loss_rate());
        Point {
            design: self.inputs().design(),
            overhead,
            price_per_terabyte,
            file_loss,
            nines: nines(file_loss),
            independent_file_loss,
            independent_nines: nines(independent_file_loss),
            availability_nines: Availability::new(self.parameters()).nines,
            is_current: true,
        }
    }

    /// This design, and the common ones that are possible with the same inputs, by rising overhead.
    #[must_use]
    pub fn points(&self) -> Vec<Point> {
        self.points_beside(&COMMON_DESIGNS)
    }

    /// The same for other designs, which must be ordered by overhead.
    #[must_use]
    pub fn points_beside(&self, others: &[Design]) -> Vec<Point> {
        let possible = others.iter().filter_map(|design| self.with_design(*design));
        let mut points = possible.map(|other| self.point_of(&other)).collect();
        insert(&mut points, self.point());
        points
    }

    fn with_design(&self, design: Design) -> Option<Self> {
        Self::new(&self.inputs().with_design(design)).ok()
    }

    fn point_of(&self, other: &Self) -> Point {
        Point { is_current: other.inputs().design() == self.inputs().design(), ..other.point() }
    }

    /// The design with the lowest price per TB that meets the goal, among all with at most `max_width` shards.
    #[must_use]
    pub fn cheapest(&self, goal: &Goal) -> Option<Point> {
        let parameters = self.parameters();
        let mut candidates: Vec<((f64, f64), Design)> = Vec::new();
        for width in 1..=parameters.max_width.min(parameters.disks) {
            for parity in 0..width.min(Design::PARITY_LIMIT + 1) {
                let candidate = Parameters { data: width - parity, parity, ..parameters.clone() };
                let cost = Cost::new(&candidate);
                let key = (cost.price_per_terabyte, cost.overhead);
                candidates.insert(candidates.partition_point(|(other, _)| *other <= key), (key, candidate.design()));
            }
        }
        let promising = candidates.into_iter().filter(|&(_, Design { data, parity })| {
            let candidate = Parameters { data, parity, ..parameters.clone() };
            candidate.check().is_ok() && !transitions::exceeds(&candidate, goal.hopeless_rate())
        });
        let mut models = promising.filter_map(|(_, design)| self.with_design(design));
        let found = models
            .find(|model| nines(at_least_once(model.file_loss_rate())) >= goal.nines && goal.is_met_by(&model.point()));
        found.map(|model| self.point_of(&model))
    }
}

/// Adds a design to points that are ordered by overhead, unless they have it.
pub fn insert(points: &mut Vec<Point>, point: Point) {
    if points.iter().all(|other| other.design != point.design) {
        points.insert(points.partition_point(|other| other.overhead <= point.overhead), point);
    }
}
