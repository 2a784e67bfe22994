//! Finds what looks like a setting in a line from which that setting was not taken.

use super::collector::Collector;
use super::file::File;
use super::ignored;
use crate::setting::{Setting, Source, Support};

/// These are everyday words in other programs' settings too.
const TOO_COMMON: &str =
    "save ttl retries quorum request.timeout.ms delivery.timeout.ms log_bin wal_level max_wal_senders";
/// With one of these words, a name is about Kafka's own topics or those of its tools.
const INTERNAL: &str = "offsets offset transaction storage confluent metrics share schema ksql control kafkastore";
const WARNINGS_LIMIT: usize = 20;

/// `used` has the lines of a file for Compose or Kubernetes that were read. Of any other file, only the keys count.
pub(super) fn report(file: &File, used: Option<&[usize]>, collector: &mut Collector) {
    let is_wanted = |setting: &&Setting| {
        setting.source != Source::Deployment
            && setting.support != Support::Ignored
            && ignored::among(TOO_COMMON, setting.name).is_none()
    };
    let settings = collector.system().settings().iter().filter(is_wanted);
    let names: Vec<(String, &Setting)> =
        settings.flat_map(|setting| setting.names().map(move |name| (words(name).concat(), setting))).collect();
    let mut warnings = 0;
    for (index, line) in file.text.lines().enumerate() {
        let code =
            line.trim_ascii_start().split(" #").next().filter(|code| !code.starts_with(['#', '!'])).unwrap_or_default();
        let tokens = code.split(|letter: char| !letter.is_ascii_alphanumeric() && !"._-".contains(letter));
        for words in tokens
            .take(if used.is_some() { usize::MAX } else { 1 })
            .filter(|token| (4..200).contains(&token.len()))
            .map(words)
        {
            let whole = words.concat();
            let ends_with =
                |name: &str| whole.ends_with(name) && (0..words.len()).any(|first| words[first..].concat() == name);
            let Some((_, setting)) = names.iter().find(|(name, _)| ends_with(name)) else { continue };
            let place = file.at(index + 1);
            let value = collector.configuration.text(setting.name);
            let (listed, has_gap) = collector.reported_at(place);
            let is_known = listed.iter().any(|key| *key == setting.name || ends_with(&self::words(key).concat()));
            let agrees = code
                .split([' ', '=', ':', '"', '\'', ','])
                .any(|word| !word.is_empty() && word.eq_ignore_ascii_case(value));
            let is_internal = words.iter().any(|word| ignored::among(INTERNAL, word).is_some());
            if !(is_known || has_gap || agrees || is_internal || used.is_some_and(|used| used.contains(&(index + 1)))) {
                let name = setting.name;
                collector.gap(
                    place,
                    &format!(
                        "This looks like `{name}`, but was not applied. If it decides `{name}`, set that to its value."
                    ),
                    Some(name),
                );
                warnings += 1;
            }
        }
        if warnings >= WARNINGS_LIMIT {
            collector.gap(&file.name, "More lines may be like these.", None);
            return;
        }
    }
}

/// The words of `a.b`, `a_b`, `a-b` or `aB`, in lower case.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut follows_small = false;
    for letter in name.chars() {
        spaced.extend((follows_small && letter.is_ascii_uppercase()).then_some('.'));
        spaced.push(letter.to_ascii_lowercase());
        follows_small = letter.is_ascii_lowercase();
    }
    spaced.split(['.', '_', '-']).map(str::to_owned).collect()
}
