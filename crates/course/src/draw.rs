//! Variants: what an exercise draws from its seed, and puts in the place of `{{name}}` in its text.

use std::collections::BTreeMap;

use replicarium_engine::sim::{Purpose, Span, Stream, Streams};
use replicarium_engine::text::quoted;
use replicarium_scenario::{ScenarioError, ScenarioPlace, shown_span};
use toml::de::{DeTable, DeValue};

use super::error::ExerciseError;
use super::id::id_of;
use super::sum;

/// Which variant of an exercise is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Variant {
    /// The one that everybody meets first: it has the first value of each name, so that the author chooses what it shows.
    First,
    /// That of a seed.
    Of(u64),
}

/// A value that can be drawn: a text, or several that belong together, by their keys.
enum Value {
    One(String),
    Together(Vec<(String, String)>),
}

/// What a text draws, before it is filled in: the values of each name of `[draw]`.
///
/// It is read by hand, since the derived reading of the `toml` crate is a twentieth of the page. What is no TOML at all is
/// told with its place when the whole is read.
fn draws(source: &str) -> BTreeMap<String, Vec<Value>> {
    let Ok(root) = DeTable::parse(source) else { return BTreeMap::new() };
    let Some(DeValue::Table(draw)) = root.get_ref().get("draw").map(toml::Spanned::get_ref) else {
        return BTreeMap::new();
    };
    let values = |of: &DeValue<'_>| match of {
        DeValue::Array(of) => of.iter().map(|value| Value::of(value.get_ref())).collect(),
        // One value alone is drawn always.
        other => vec![Value::of(other)],
    };
    draw.iter().map(|(name, of)| (name.get_ref().to_string(), values(of.get_ref()))).collect()
}

impl Value {
    fn of(value: &DeValue<'_>) -> Self {
        match value {
            DeValue::Table(table) => {
                let entries = table.iter().map(|(key, value)| (key.get_ref().to_string(), shown(value.get_ref())));
                Self::Together(entries.collect())
            }
            one => Self::One(shown(one)),
        }
    }
}

/// How deep drawn values may name others: more than anybody needs, and an end to those that name each other.
const DEPTH_MOST: usize = 8;

/// The text of an exercise with what a variant draws in the place of each `{{name}}`.
///
/// Each name of `[draw]` draws one of its values from a stream of its own, so that another name shifts nobody's draw. A
/// value that is a table fills in `{{name.key}}` for each of its keys: what belongs together is drawn together. A value may
/// name others. `{{one + 2*other}}` is the sum, and `{{one + 300 ms}}` the moment, as people write it.
pub(super) fn fill(file: &str, source: &str, variant: Variant) -> Result<String, ExerciseError> {
    let mut values: BTreeMap<String, String> = BTreeMap::new();
    for (name, of) in draws(source) {
        let Some(drawn) = index(file, &name, of.len(), variant).and_then(|index| of.get(index)) else {
            return Err(wrong(file, None, &format!("draw.{name}"), "expected at least one value to draw"));
        };
        match drawn {
            Value::Together(entries) => {
                values.extend(entries.iter().map(|(key, value)| (format!("{name}.{key}"), value.clone())));
            }
            Value::One(value) => {
                values.insert(name, value.clone());
            }
        }
    }
    let mut filled = String::with_capacity(source.len());
    let mut rest = source;
    while let Some((before, after)) = rest.split_once("{{") {
        filled.push_str(before);
        let line = || source[..source.len() - after.len()].lines().count();
        let place = |message: String| wrong(file, Some(line()), "", &message);
        let (name, after) = after.split_once("}}").ok_or_else(|| place(UNENDED.to_owned()))?;
        filled.push_str(&worked_out(name, &values, 0).map_err(place)?);
        rest = after;
    }
    filled.push_str(rest);
    Ok(filled)
}

const UNENDED: &str = "expected }} after {{ and a name";

/// What stands between `{{` and `}}`, worked out, or what is wrong with it.
fn worked_out(name: &str, values: &BTreeMap<String, String>, depth: usize) -> Result<String, String> {
    let name = name.trim();
    if depth > DEPTH_MOST {
        return Err(format!("{} leads back to itself", quoted(name)));
    }
    if let Some(value) = values.get(name) {
        let mut filled = String::with_capacity(value.len());
        let mut rest = value.as_str();
        while let Some((before, after)) = rest.split_once("{{") {
            filled.push_str(before);
            let (inner, after) = after.split_once("}}").ok_or(UNENDED)?;
            filled.push_str(&worked_out(inner, values, depth + 1)?);
            rest = after;
        }
        filled.push_str(rest);
        return Ok(filled);
    }
    let (terms, is_moment) = name.strip_suffix(" ms").map_or((name, false), |terms| (terms, true));
    match sum::of(terms, values) {
        Ok(total) if is_moment => {
            let milliseconds = u64::try_from(total).map_err(|_| format!("{} is before the run", quoted(name)))?;
            Ok(shown_span(Span::from_millis(milliseconds)))
        }
        Ok(total) => Ok(total.to_string()),
        Err(part) if values.contains_key(part) => Err(format!("{} is no number to calculate with", quoted(part))),
        Err(part) => Err(format!("[draw] draws nothing that is named {}", quoted(part))),
    }
}

fn wrong(file: &str, line: Option<usize>, field: &str, message: &str) -> ExerciseError {
    let place = line.map_or(ScenarioPlace::Whole, ScenarioPlace::Line);
    ScenarioError { file: file.to_owned(), place, field: field.to_owned(), message: message.to_owned() }.into()
}

/// How many values each name of an exercise can draw. It reads the text once, so trying thousands of seeds is cheap.
pub(super) struct Choices<'a> {
    file: &'a str,
    counts: Vec<(String, usize)>,
}

impl<'a> Choices<'a> {
    pub(super) fn of(file: &'a str, source: &str) -> Self {
        Self { file, counts: draws(source).into_iter().map(|(name, of)| (name, of.len())).collect() }
    }

    /// Which of its values each name draws in a variant.
    pub(super) fn drawn(&self, variant: Variant) -> Vec<(&str, usize)> {
        let counts = self.counts.iter();
        counts.filter_map(|(name, count)| Some((name.as_str(), index(self.file, name, *count, variant)?))).collect()
    }

    /// The values that each name can draw.
    pub(super) fn all(&self) -> Vec<(&str, usize)> {
        self.counts.iter().flat_map(|(name, count)| (0..*count).map(|index| (name.as_str(), index))).collect()
    }
}

/// Which of so many values a name draws. The exercise's own name is part of it, or all exercises would draw alike.
fn index(file: &str, name: &str, count: usize, variant: Variant) -> Option<usize> {
    let Variant::Of(seed) = variant else { return (count > 0).then_some(0) };
    let exercise = id_of(file);
    let drawn = stream(seed, &format!("{exercise}.{name}")).below(count as u64);
    usize::try_from(drawn).ok().filter(|index| *index < count)
}

/// The stream of one name: hashing the name gives it an owner of its own.
fn stream(seed: u64, name: &str) -> Stream {
    let hash = blake3::hash(name.as_bytes());
    let mut owner = [0_u8; 8];
    owner.copy_from_slice(&hash.as_bytes()[..8]);
    Streams::new(seed).stream(Purpose::Exercise, (u64::from_le_bytes(owner), 0))
}

/// The value as it stands in a text; lists and dates stand for nothing.
fn shown(value: &DeValue<'_>) -> String {
    match value {
        DeValue::String(text) => text.to_string(),
        DeValue::Integer(number) => number.as_str().to_owned(),
        DeValue::Float(number) => number.as_str().to_owned(),
        DeValue::Boolean(is_true) => is_true.to_string(),
        DeValue::Datetime(_) | DeValue::Array(_) | DeValue::Table(_) => String::new(),
    }
}

/// The order in which a learner sees so many things: drawn, so that a place tells nothing.
pub(super) fn order(seed: u64, name: &str, count: usize) -> Vec<usize> {
    let mut stream = stream(seed, name);
    let mut order: Vec<usize> = (0..count).collect();
    for last in (1..count).rev() {
        let other = usize::try_from(stream.below(last as u64 + 1)).unwrap_or_default();
        order.swap(last, other);
    }
    order
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOURCE: &str = "title = \"Kill {{victim}}, not {{ case.other }}\"\n[draw]\nvictim = [\"S1\", \"S2\", \"S3\"]\n\
                          case = [{ other = 7 }, { other = 8 }]\n";

    #[test]
    fn each_seed_draws_a_variant_and_the_same_seed_the_same() {
        let titles: std::collections::BTreeSet<String> = (0..60)
            .map(|seed| {
                fill("x.toml", SOURCE, Variant::Of(seed))
                    .expect("it is good")
                    .lines()
                    .next()
                    .expect("a line")
                    .to_owned()
            })
            .collect();
        assert_eq!(titles.len(), 6, "{titles:?}");
        assert_eq!(fill("x.toml", SOURCE, Variant::Of(5)), fill("x.toml", SOURCE, Variant::Of(5)));
    }

    #[test]
    fn the_first_variant_has_what_the_author_wrote_first() {
        for file in ["a.toml", "b.toml", "c.toml", "d.toml"] {
            let first = fill(file, SOURCE, Variant::First).expect("it is good");
            assert!(first.starts_with("title = \"Kill S1, not 7\""), "{first}");
        }
    }

    #[test]
    fn a_drawn_value_may_name_others_and_moments_read_as_people_write_them() {
        let source = "a = \"{{case.story}}\"\n[draw]\nstart = [400]\n\
                      case = [{ story = \"S1 fails at {{start + 250 ms}}, and is back at {{ start + 900 ms }}, {{later}}.\" }]\n\
                      later = [\"after {{2*start}} ms\"]\n";
        let filled = fill("x.toml", source, Variant::First).expect("it is good");
        assert_eq!(filled.lines().next(), Some("a = \"S1 fails at 650 ms, and is back at 1.3 s, after 800 ms.\""));
    }

    #[test]
    fn what_is_not_drawn_is_told_with_its_line() {
        for (source, said) in [
            ("a = 1\nb = \"{{who}}\"\n", "x.toml, line 2: [draw] draws nothing that is named \"who\""),
            ("b = \"{{who\"\n", "x.toml, line 1: expected }} after {{ and a name"),
            ("a = 1\nb = \"{{who}}\"\n[draw]\nwho = [\"{{who}}\"]\n", "x.toml, line 2: \"who\" leads back to itself"),
            ("b = \"{{way - 9 ms}}\"\n[draw]\nway = [4]\n", "x.toml, line 1: \"way - 9 ms\" is before the run"),
            ("[draw]\nwho = []\n", "x.toml, the whole file, draw.who: expected at least one value to draw"),
        ] {
            assert_eq!(fill("x.toml", source, Variant::Of(1)).expect_err("it is wrong").to_string(), said);
        }
    }

    #[test]
    fn an_order_has_everything_once() {
        let mut seen = order(9, "q", 5);
        seen.sort_unstable();
        assert_eq!(seen, [0, 1, 2, 3, 4]);
        assert_ne!(order(1, "q", 5), order(2, "q", 5));
    }
}
