//! Variants: values drawn from an exercise's seed and substituted for `{{name}}` in its text.

use std::collections::BTreeMap;

use replicarium_engine::sim::{Purpose, Span, Stream, Streams};
use replicarium_engine::text::quoted;
use replicarium_scenario::{ScenarioError, ScenarioPlace, shown_span};
use toml::de::{DeTable, DeValue};

use crate::error::ExerciseError;
use crate::exercise::arithmetic;
use crate::id::id_of;

/// Which variant of an exercise is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Variant {
    /// The default variant. It takes the first value of each name, so the author controls what it shows.
    First,
    /// The variant drawn from a seed.
    Of(u64),
}

/// A value that can be drawn: a string, or a table of strings that are drawn together.
enum Value {
    One(String),
    Table(Vec<(String, String)>),
}

/// The candidate values of each name in `[draw]`.
///
/// Parsed by hand, because the `toml` crate's derived deserializer would add 5% to the page's size. Syntax errors are
/// reported later, when the whole file is parsed.
fn draws(source: &str) -> BTreeMap<String, Vec<Value>> {
    let Ok(root) = DeTable::parse(source) else { return BTreeMap::new() };
    let Some(DeValue::Table(draw)) = root.get_ref().get("draw").map(toml::Spanned::get_ref) else {
        return BTreeMap::new();
    };
    let values = |of: &DeValue<'_>| match of {
        DeValue::Array(of) => of.iter().map(|value| Value::from_value(value.get_ref())).collect(),
        // A single value is always drawn.
        other => vec![Value::from_value(other)],
    };
    draw.iter().map(|(name, of)| (name.get_ref().to_string(), values(of.get_ref()))).collect()
}

impl Value {
    fn from_value(value: &DeValue<'_>) -> Self {
        match value {
            DeValue::Table(table) => {
                let entries = table.iter().map(|(key, value)| (key.get_ref().to_string(), shown(value.get_ref())));
                Self::Table(entries.collect())
            }
            one => Self::One(shown(one)),
        }
    }
}

/// How deeply drawn values may refer to each other. The limit stops cycles.
const DEPTH_LIMIT: usize = 8;

/// Replaces each `{{name}}` in an exercise's text with the variant's value.
///
/// Each name in `[draw]` has its own random stream, so adding a name doesn't change the other draws. A table value
/// defines `{{name.key}}` for each of its keys, so related values are drawn together. A value may refer to other names.
/// `{{one + 2*other}}` is a sum, and `{{one + 300 ms}}` is formatted as a time.
pub(crate) fn fill(file: &str, source: &str, variant: Variant) -> Result<String, ExerciseError> {
    let mut values: BTreeMap<String, String> = BTreeMap::new();
    for (name, of) in draws(source) {
        let Some(drawn) = index(file, &name, of.len(), variant).and_then(|index| of.get(index)) else {
            return Err(error_at(file, None, &format!("draw.{name}"), "expected at least one value to draw"));
        };
        match drawn {
            Value::Table(entries) => {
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
        let place = |message: String| error_at(file, Some(line()), "", &message);
        let (name, after) = after.split_once("}}").ok_or_else(|| place(UNCLOSED.to_owned()))?;
        filled.push_str(&evaluate(name, &values, 0).map_err(place)?);
        rest = after;
    }
    filled.push_str(rest);
    Ok(filled)
}

const UNCLOSED: &str = "expected }} after {{ and a name";

/// Evaluates the expression between `{{` and `}}`.
fn evaluate(name: &str, values: &BTreeMap<String, String>, depth: usize) -> Result<String, String> {
    let name = name.trim();
    if depth > DEPTH_LIMIT {
        return Err(format!("{} leads back to itself", quoted(name)));
    }
    if let Some(value) = values.get(name) {
        let mut filled = String::with_capacity(value.len());
        let mut rest = value.as_str();
        while let Some((before, after)) = rest.split_once("{{") {
            filled.push_str(before);
            let (inner, after) = after.split_once("}}").ok_or(UNCLOSED)?;
            filled.push_str(&evaluate(inner, values, depth + 1)?);
            rest = after;
        }
        filled.push_str(rest);
        return Ok(filled);
    }
    let (terms, is_moment) = name.strip_suffix(" ms").map_or((name, false), |terms| (terms, true));
    match arithmetic::evaluate(terms, values) {
        Ok(total) if is_moment => {
            let milliseconds = u64::try_from(total).map_err(|_| format!("{} is before the run", quoted(name)))?;
            Ok(shown_span(Span::from_millis(milliseconds)))
        }
        Ok(total) => Ok(total.to_string()),
        Err(part) if values.contains_key(part) => Err(format!("{} is no number to calculate with", quoted(part))),
        Err(part) => Err(format!("[draw] draws nothing that is named {}", quoted(part))),
    }
}

fn error_at(file: &str, line: Option<usize>, field: &str, message: &str) -> ExerciseError {
    let place = line.map_or(ScenarioPlace::Whole, ScenarioPlace::Line);
    ScenarioError { file: file.to_owned(), place, field: field.to_owned(), message: message.to_owned() }.into()
}

/// With fewer stories, ruling out the latest ones would give the next away.
const STORIES_MIN: usize = 5;

/// How many values each name of an exercise can draw. It reads the text once, so trying thousands of seeds is cheap.
pub(crate) struct Choices<'a> {
    file: &'a str,
    counts: Vec<(String, usize)>,
    /// The place in `counts` of the name that draws the most text, which is the story of a variant.
    pub(crate) story: Option<usize>,
}

impl<'a> Choices<'a> {
    pub(crate) fn new(file: &'a str, source: &str) -> Self {
        let draws = draws(source);
        let length = |value: &Value| match value {
            Value::One(text) => text.len(),
            Value::Table(entries) => entries.iter().map(|(_, text)| text.len()).sum(),
        };
        let story = draws.values().enumerate().max_by_key(|(_, of)| of.iter().map(length).sum::<usize>());
        let story = story.filter(|(_, of)| of.len() >= STORIES_MIN).map(|(place, _)| place);
        Self { file, counts: draws.into_iter().map(|(name, of)| (name, of.len())).collect(), story }
    }

    /// The index of the value that each name draws in a variant.
    pub(crate) fn drawn(&self, variant: Variant) -> Vec<(&str, usize)> {
        let counts = self.counts.iter();
        counts.filter_map(|(name, count)| Some((name.as_str(), index(self.file, name, *count, variant)?))).collect()
    }

    /// How many different variants there are.
    pub(crate) fn combinations(&self) -> usize {
        self.counts.iter().fold(1, |product, (_, count)| product.saturating_mul(*count))
    }

    /// Every pair of a name and the index of one of its values.
    pub(crate) fn all(&self) -> Vec<(&str, usize)> {
        self.counts.iter().flat_map(|(name, count)| (0..*count).map(|index| (name.as_str(), index))).collect()
    }
}

/// The index that a name draws among `count` values. It depends on the exercise's ID, so that exercises draw
/// independently.
fn index(file: &str, name: &str, count: usize, variant: Variant) -> Option<usize> {
    let Variant::Of(seed) = variant else { return (count > 0).then_some(0) };
    let exercise = id_of(file);
    let drawn = stream(seed, &format!("{exercise}.{name}")).below(count as u64);
    usize::try_from(drawn).ok().filter(|index| *index < count)
}

/// The random stream of one name, keyed by the name's hash.
fn stream(seed: u64, name: &str) -> Stream {
    let hash = blake3::hash(name.as_bytes());
    let mut owner = [0_u8; 8];
    owner.copy_from_slice(&hash.as_bytes()[..8]);
    Streams::new(seed).stream(Purpose::Exercise, (u64::from_le_bytes(owner), 0))
}

/// The value as substituted into the text. Lists, tables and dates become empty.
fn shown(value: &DeValue<'_>) -> String {
    match value {
        DeValue::String(text) => text.to_string(),
        DeValue::Integer(number) => number.as_str().to_owned(),
        DeValue::Float(number) => number.as_str().to_owned(),
        DeValue::Boolean(is_true) => is_true.to_string(),
        DeValue::Datetime(_) | DeValue::Array(_) | DeValue::Table(_) => String::new(),
    }
}

/// A shuffled order of `count` items, so that an answer's position gives nothing away.
pub(crate) fn order(seed: u64, name: &str, count: usize) -> Vec<usize> {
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
    fn seeds_cover_all_variants_deterministically() {
        let titles: std::collections::BTreeSet<String> = (0..60)
            .map(|seed| {
                fill("x.toml", SOURCE, Variant::Of(seed))
                    .expect("the input is valid")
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
    fn the_first_variant_takes_the_first_values() {
        for file in ["a.toml", "b.toml", "c.toml", "d.toml"] {
            let first = fill(file, SOURCE, Variant::First).expect("the input is valid");
            assert!(first.starts_with("title = \"Kill S1, not 7\""), "{first}");
        }
    }

    #[test]
    fn nested_names_are_expanded_and_times_are_formatted() {
        let source = "a = \"{{case.story}}\"\n[draw]\nstart = [400]\n\
                      case = [{ story = \"S1 fails at {{start + 250 ms}}, and is back at {{ start + 900 ms }}, {{later}}.\" }]\n\
                      later = [\"after {{2*start}} ms\"]\n";
        let filled = fill("x.toml", source, Variant::First).expect("the input is valid");
        assert_eq!(filled.lines().next(), Some("a = \"S1 fails at 650 ms, and is back at 1.3 s, after 800 ms.\""));
    }

    #[test]
    fn draw_errors_report_their_line() {
        for (source, message_text) in [
            ("a = 1\nb = \"{{who}}\"\n", "x.toml, line 2: [draw] draws nothing that is named \"who\""),
            ("b = \"{{who\"\n", "x.toml, line 1: expected }} after {{ and a name"),
            ("a = 1\nb = \"{{who}}\"\n[draw]\nwho = [\"{{who}}\"]\n", "x.toml, line 2: \"who\" leads back to itself"),
            ("b = \"{{way - 9 ms}}\"\n[draw]\nway = [4]\n", "x.toml, line 1: \"way - 9 ms\" is before the run"),
            ("[draw]\nwho = []\n", "x.toml, the whole file, draw.who: expected at least one value to draw"),
        ] {
            assert_eq!(
                fill("x.toml", source, Variant::Of(1)).expect_err("the input is invalid").to_string(),
                message_text
            );
        }
    }

    /// A stored streak has only its first seed. Its later variants depend on which name draws the most text.
    #[test]
    #[cfg(feature = "built-in")]
    fn no_rewording_has_changed_the_story_variable_of_a_built_in_streak() {
        for (path, source) in crate::BUILT_IN.iter().chain(crate::EARLIER_REVISIONS) {
            let file = format!("{path}.toml");
            if crate::Exercise::parse(&file, source).expect("it is valid").streak().is_none() {
                continue;
            }
            let expected = match path.rsplit('/').next() {
                Some("how-long-it-waits") => "who",
                Some("what-the-heal-undid") => "tale",
                _ => "case",
            };
            let choices = Choices::new(&file, source);
            let story = choices.story.map(|place| choices.counts[place].0.as_str());
            assert_eq!(story, Some(expected), "{path}");
        }
    }

    #[test]
    fn an_order_is_a_permutation() {
        let mut seen = order(9, "q", 5);
        seen.sort_unstable();
        assert_eq!(seen, [0, 1, 2, 3, 4]);
        assert_ne!(order(1, "q", 5), order(2, "q", 5));
    }
}
