//! Parses values as each system does. Errors say what is expected and never quote the input, which may hold a password.

mod number;
mod standby_names;

pub use standby_names::StandbyNames;

use crate::setting::{Kind, Setting, Source};

/// A longer value is refused.
const BYTES_LIMIT: usize = 1_000;

/// A valid value in canonical form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Value {
    pub text: String,
    /// A number in the setting's unit, or 1 for a flag or choice that is not off.
    pub number: i64,
}

impl Value {
    /// The error completes the sentence "NAME must be …".
    pub fn parse(setting: &Setting, text: &str) -> Result<Self, String> {
        if text.len() > BYTES_LIMIT {
            return Err(format!("at most {BYTES_LIMIT} bytes long"));
        }
        let source = setting.source;
        let text = if matches!(source, Source::Broker | Source::Producer) { text.trim_ascii() } else { text };
        let word = |word: &str| Self {
            text: word.to_owned(),
            number: i64::from(!matches!(word, "" | "off" | "OFF" | "no" | "false" | "none" | "NONE")),
        };
        match setting.kind {
            Kind::Flag => {
                flag(source, text).map(|is_on| word(source.flag_words()[usize::from(!is_on)])).ok_or_else(|| one_of(setting))
            }
            Kind::Choice => choice(setting, text).map(word).ok_or_else(|| one_of(setting)),
            Kind::Number { min, max } => number::parse(source, None, min, max, text),
            Kind::Duration { unit, min, max } => number::parse(source, Some(unit), min, max, text),
            Kind::StandbyNames if text.is_empty() => Ok(word("")),
            Kind::StandbyNames => StandbyNames::parse(text).map(|names| word(&names.to_string())).ok_or_else(|| {
                "empty, or a list like ANY 1 (a, b) or FIRST 1 (a, b), with double quotes around a name like \"pg-2\"".into()
            }),
            Kind::SavePoints => {
                let points = save_points(text).ok_or("\"\", or pairs of seconds and changes like 3600 1 300 100")?;
                let pairs: Vec<String> = points.iter().map(|(seconds, changes)| format!("{seconds} {changes}")).collect();
                Ok(word(&pairs.join(" ")))
            }
        }
    }
}

fn one_of(setting: &Setting) -> String {
    setting.choices.split_last().map_or_default(|(last, others)| format!("{} or {last}", others.join(", ")))
}

pub(crate) fn flag(source: Source, text: &str) -> Option<bool> {
    let text = text.to_ascii_lowercase();
    let words: &[&str] = match source {
        Source::Redis | Source::Sentinel | Source::Broker | Source::Producer => source.flag_words(),
        Source::Etcd => &["true", "false", "yes", "no", "on", "off", "y", "n"],
        Source::Cassandra => &["true", "false", "yes", "no", "on", "off"],
        _ => &["true", "false", "yes", "no", "on", "off", "1", "0"],
    };
    // PostgreSQL takes any prefix that is unique.
    let may_be_prefix = source == Source::PostgreSql && !matches!(text.as_str(), "" | "o");
    words
        .iter()
        .position(|word| *word == text || (may_be_prefix && word.starts_with(&text)))
        .map(|index| index % 2 == 0)
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Version {
    pub major: u8,
    pub minor: u8,
}

impl Version {
    /// A major version alone stands for its last release.
    fn parse(text: &str) -> Option<Self> {
        let mut numbers = text.split('.').map(str::parse::<u8>);
        let major = numbers.next()?.ok()?;
        let minor = numbers.next().unwrap_or(Ok(u8::MAX)).ok()?;
        Some(Self { major, minor })
    }
}

/// The last choice stands for all later versions too, the first for all earlier ones, and any other for those between.
fn version_choice(setting: &Setting, version: Version) -> Option<&'static str> {
    let (newest, older) = setting.choices.split_last()?;
    let first_of_newest = Version::parse(&format!("{newest}.0"))?;
    if version >= first_of_newest {
        return Some(newest);
    }
    let covers = |choice: &&&str| Version::parse(choice).is_some_and(|last| version <= last);
    older.iter().find(covers).or(older.last()).copied()
}

fn choice(setting: &Setting, text: &str) -> Option<&'static str> {
    if setting.name == "version" {
        return version_choice(setting, Version::parse(text)?);
    }
    let lower = text.to_ascii_lowercase();
    let word = match (setting.source, lower.as_str()) {
        (Source::PostgreSql | Source::Patroni, "true" | "yes" | "1") => "on",
        (Source::PostgreSql | Source::Patroni, "false" | "no" | "0") => "off",
        (Source::PostgreSql, "archive" | "hot_standby") => "replica",
        (Source::Producer, "-1") => "all",
        (Source::Producer, _) if lower != text => return None,
        (Source::Deployment, "1") if setting.name == "machines" => "one",
        // These are the same in one datacenter.
        (Source::Deployment, "local_one") => "one",
        (Source::Deployment, "local_quorum" | "each_quorum") => "quorum",
        (Source::MySql, "0") => "after_sync",
        (Source::MySql, "1") => "after_commit",
        (_, word) => word,
    };
    setting.choices.iter().copied().find(|choice| choice.eq_ignore_ascii_case(word))
}

pub(crate) fn save_points(text: &str) -> Option<Vec<(u64, u64)>> {
    let mut words = if matches!(text, "\"\"" | "''") { "" } else { text }.split_ascii_whitespace();
    let mut points = Vec::new();
    while let Some(seconds) = words.next() {
        points.push((seconds.parse().ok().filter(|seconds| *seconds > 0)?, words.next()?.parse().ok()?));
    }
    Some(points)
}
