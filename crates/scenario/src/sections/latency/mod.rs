//! Latencies as scenarios write them.

use core::fmt;
use core::marker::PhantomData;

use replicarium_engine::notation::{Delay, Hundredths, exact};
use replicarium_engine::sim::{Distribution, Latency, Mixture, Span};
use serde::Deserialize;
use serde::de::value::MapAccessDeserializer;
use serde::de::{DeserializeOwned, Deserializer, Error, IntoDeserializer, MapAccess, Unexpected, Visitor};

#[cfg(test)]
mod tests;

const EXPECTED: &str = "a time such as \"20 ms\", or { least = \"4 ms\", most = \"9 ms\" }, or \
                        { least = \"4 ms\", mean_above = \"1 ms\" }, or { pareto = { scale = \"1 ms\", shape = 1.5 } }";
/// A hundred percent, in hundredths.
const ALL: u16 = 10_000;

/// The latency of a link: one distribution, or one for updates and one for other messages.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LatencyForm(pub Latency);

/// A distribution of times: a constant such as "20 ms", or a table.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DistributionForm(pub Distribution);

/// A distribution of times.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "LatencyRange", bound = ""))]
struct LatencyTable<Part> {
    /// The minimum. With `pareto` it is added to every draw, and defaults to zero.
    least: Option<Delay>,
    /// The maximum of a uniform distribution.
    most: Option<Delay>,
    /// The mean of an exponentially distributed delay that is added to the minimum.
    mean_above: Option<Delay>,
    /// A Pareto-distributed delay that replaces the exponential one in some or all draws.
    pareto: Option<ParetoTable>,
    #[cfg_attr(feature = "schema", schemars(skip))]
    updates: Option<Part>,
    #[cfg_attr(feature = "schema", schemars(skip))]
    others: Option<Part>,
}

/// `updates` or `others` where only one distribution is allowed. It is rejected without being read, so tables can't
/// nest indefinitely.
enum Misplaced {}

impl<'de> Deserialize<'de> for Misplaced {
    fn deserialize<D: Deserializer<'de>>(_: D) -> Result<Self, D::Error> {
        Err(D::Error::custom("expected one distribution; `updates` and `others` belong directly in a network latency"))
    }
}

/// A Pareto distribution.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Pareto"))]
struct ParetoTable {
    /// The percentage of draws that come from it. The rest are exponential and need `mean_above`. Defaults to 100.
    percent: Option<Hundredths>,
    /// Its smallest value.
    scale: Delay,
    /// Its exponent, above 0 and at most 100. A smaller one gives a heavier tail.
    shape: Hundredths,
}

impl<Part> LatencyTable<Part> {
    fn distribution(self) -> Result<Distribution, String> {
        let [least, most, mean_above] = [self.least, self.most, self.mean_above].map(|time| time.map(Span::from));
        match (least, most, mean_above, self.pareto) {
            (Some(least), Some(most), None, None) if most >= least => Ok(Distribution::Uniform { least, most }),
            (Some(least), None, Some(mean_above), None) => Ok(Distribution::Exponential { least, mean_above }),
            (_, None, _, Some(pareto)) => Ok(Distribution::Mixture(pareto.mixture(least, mean_above)?)),
            _ => Err(format!("expected {EXPECTED}")),
        }
    }
}

impl ParetoTable {
    fn mixture(self, least: Option<Span>, mean_above: Option<Span>) -> Result<Mixture, &'static str> {
        let at_most_100 = |Hundredths(number)| u16::try_from(number).ok().filter(|number| *number <= ALL);
        let share = self.percent.map_or(Some(ALL), at_most_100).ok_or("expected a `percent` from 0 to 100")?;
        let shape = at_most_100(self.shape).filter(|shape| *shape > 0);
        let shape_hundredths = shape.ok_or("expected a `shape` above 0 and at most 100")?;
        if self.scale.0 == Span::ZERO {
            return Err("expected a `scale` above 0");
        }
        let mean_above = match (mean_above, self.percent) {
            (Some(_), None) => return Err("expected a `percent` in `pareto`, or else `mean_above` is never used"),
            (None, _) if share < ALL => return Err("expected `mean_above` for the draws that `percent` leaves"),
            _ => mean_above.unwrap_or_default(),
        };
        let least = least.unwrap_or_default();
        Ok(Mixture { least, pareto_per_ten_thousand: share, scale: self.scale.0, shape_hundredths, mean_above })
    }
}

/// A value that is written either as one time or as a table.
trait Form: Sized {
    /// The type of its `updates` and `others`.
    type Part: DeserializeOwned;

    fn constant(span: Span) -> Self;

    fn from_table(table: LatencyTable<Self::Part>) -> Result<Self, String>;
}

impl Form for DistributionForm {
    type Part = Misplaced;

    fn constant(span: Span) -> Self {
        Self(Distribution::Constant(span))
    }

    fn from_table(table: LatencyTable<Self::Part>) -> Result<Self, String> {
        table.distribution().map(Self)
    }
}

impl Form for LatencyForm {
    type Part = DistributionForm;

    fn constant(span: Span) -> Self {
        Self(Latency::Constant(span))
    }

    fn from_table(table: LatencyTable<Self::Part>) -> Result<Self, String> {
        match table {
            LatencyTable {
                least: None,
                most: None,
                mean_above: None,
                pareto: None,
                updates: Some(DistributionForm(updates)),
                others: Some(DistributionForm(others)),
            } => Ok(Self(Latency::ByMessage { updates, others })),
            _ if table.updates.is_some() || table.others.is_some() => {
                Err("expected both `updates` and `others`, and no other field".into())
            }
            _ => Ok(Self(table.distribution()?.into())),
        }
    }
}

struct FormVisitor<T>(PhantomData<T>);

impl<'de, T: Form> Visitor<'de> for FormVisitor<T> {
    type Value = T;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(EXPECTED)
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<T, E> {
        let delay: Result<Delay, E> = Delay::deserialize(text.into_deserializer());
        delay.map(|delay| T::constant(delay.0)).map_err(|_| E::invalid_value(Unexpected::Str(text), &self))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<T, A::Error> {
        T::from_table(LatencyTable::deserialize(MapAccessDeserializer::new(map))?).map_err(A::Error::custom)
    }
}

impl<'de> Deserialize<'de> for LatencyForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(FormVisitor(PhantomData))
    }
}

impl<'de> Deserialize<'de> for DistributionForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(FormVisitor(PhantomData))
    }
}

/// A latency as a scenario writes it.
#[must_use]
pub fn latency_text(latency: Latency) -> String {
    let [updates, others] = [true, false].map(|brings_updates| distribution_text(latency.distribution(brings_updates)));
    match latency {
        Latency::ByMessage { .. } => format!("{{ updates = {updates}, others = {others} }}"),
        _ => others,
    }
}

fn distribution_text(distribution: Distribution) -> String {
    let time = |span| format!("\"{}\"", exact(span));
    let number = |hundredths: u16| format!("{}.{:02}", hundredths / 100, hundredths % 100);
    match distribution {
        Distribution::Constant(span) => time(span),
        Distribution::Uniform { least, most } => format!("{{ least = {}, most = {} }}", time(least), time(most)),
        Distribution::Exponential { least, mean_above } => {
            format!("{{ least = {}, mean_above = {} }}", time(least), time(mean_above))
        }
        Distribution::Mixture(mixture) => format!(
            "{{ least = {}, pareto = {{ percent = {}, scale = {}, shape = {} }}, mean_above = {} }}",
            time(mixture.least),
            number(mixture.pareto_per_ten_thousand),
            time(mixture.scale),
            number(mixture.shape_hundredths),
            time(mixture.mean_above),
        ),
    }
}

#[cfg(feature = "schema")]
mod schema {
    use std::borrow::Cow;

    use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};

    use super::{Delay, DistributionForm, LatencyForm, LatencyTable, Misplaced};

    impl JsonSchema for LatencyForm {
        fn schema_name() -> Cow<'static, str> {
            "Latency".into()
        }

        fn json_schema(generator: &mut SchemaGenerator) -> Schema {
            let one = generator.subschema_for::<DistributionForm>();
            let by_message = json_schema!({
                "type": "object",
                "properties": { "updates": one, "others": one },
                "required": ["updates", "others"],
                "additionalProperties": false,
            });
            json_schema!({
                "description": "one distribution, or one for the messages that carry `updates` and one for all `others`",
                "anyOf": [one, by_message],
            })
        }
    }

    impl JsonSchema for DistributionForm {
        fn schema_name() -> Cow<'static, str> {
            "Distribution".into()
        }

        fn json_schema(generator: &mut SchemaGenerator) -> Schema {
            let table = json_schema!({
                "allOf": [generator.subschema_for::<LatencyTable<Misplaced>>()],
                "anyOf": [{ "required": ["least"] }, { "required": ["pareto"] }],
            });
            json_schema!({
                "description": "a constant time, or `least` with either `most` or `mean_above`, or `pareto`",
                "anyOf": [generator.subschema_for::<Delay>(), table],
            })
        }
    }
}
