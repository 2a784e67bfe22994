//! Finds what looks like a setting in a line from which that setting was not taken.

use super::collector::Collector;
use super::file::{File, Place};
use super::names::Names;
use crate::setting::{Setting, Source, Support};

/// These are everyday words in other programs' settings too.
const TOO_COMMON: Names =
    Names("save ttl retries quorum request.timeout.ms delivery.timeout.ms log_bin wal_level max_wal_senders");
/// With one of these words, a name is about Kafka's own topics or those of its tools.
const INTERNAL: Names =
    Names("offsets offset transaction storage confluent metrics share schema ksql control kafkastore");
const WARNINGS_LIMIT: usize = 20;

/// A name of a setting, without separators and in lower case.
struct Spelling {
    joined: String,
    setting: &'static str,
}

/// `used` has the lines of a file for Compose or Kubernetes that were read. Of any other file, only the keys count.
pub(super) fn report(file: &File, used: Option<&[usize]>, collector: &mut Collector) {
    let is_wanted = |setting: &&Setting| {
        setting.source != Source::Deployment
            && setting.support != Support::Ignored
            && !TOO_COMMON.contains(setting.name)
    };
    let settings = collector.system().settings().iter().filter(is_wanted);
    let spellings = settings.flat_map(|setting| {
        setting.names().map(|name| Spelling { joined: words(name).concat(), setting: setting.name })
    });
    let spellings: Vec<Spelling> = spellings.collect();
    let tokens_per_line = if used.is_some() { usize::MAX } else { 1 };
    let mut warnings = 0;
    for (number, line) in (1..).zip(file.text.lines()) {
        let code = line.trim_ascii_start().split(" #").next().unwrap_or_default();
        if code.starts_with(['#', '!']) {
            continue;
        }
        let place = file.at(number);
        let tokens = code.split(|letter: char| !letter.is_ascii_alphanumeric() && !"._-".contains(letter));
        let mut settings =
            tokens.take(tokens_per_line).filter_map(|token| unlisted_setting(token, place, &spellings, collector));
        let Some(name) = settings.find(|name| !has_value(code, collector.configuration.text(name))) else { continue };
        if collector.has_gap_at(place) || used.is_some_and(|used| used.contains(&number)) {
            continue;
        }
        let sentence =
            format!("This looks like `{name}`, but was not applied. If it decides `{name}`, set that to its value.");
        collector.gap(place, &sentence, Some(name));
        warnings += 1;
        if warnings == WARNINGS_LIMIT {
            return collector.file_gap(file, "More lines may be like these.", None);
        }
    }
}

/// The setting whose name ends a token, unless it was read from this line.
fn unlisted_setting(token: &str, place: Place, spellings: &[Spelling], collector: &Collector) -> Option<&'static str> {
    if !(4..200).contains(&token.len()) {
        return None;
    }
    let parts = words(token);
    let joined = parts.concat();
    let ends_with =
        |name: &str| joined.ends_with(name) && (0..parts.len()).any(|first| parts[first..].concat() == name);
    let setting = spellings.iter().find(|spelling| ends_with(&spelling.joined))?.setting;
    let is_listed =
        collector.keys_at(place).iter().any(|key| key.key == setting || ends_with(&words(key.key).concat()));
    let is_internal = parts.iter().any(|word| INTERNAL.contains(word));
    if is_listed || is_internal { None } else { Some(setting) }
}

fn has_value(code: &str, value: &str) -> bool {
    code.split([' ', '=', ':', '"', '\'', ',']).any(|word| !word.is_empty() && word.eq_ignore_ascii_case(value))
}

/// The words of `a.b`, `a_b`, `a-b` or `aB`, in lower case.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut follows_lowercase = false;
    for letter in name.chars() {
        if follows_lowercase && letter.is_ascii_uppercase() {
            spaced.push('.');
        }
        spaced.push(letter.to_ascii_lowercase());
        follows_lowercase = letter.is_ascii_lowercase();
    }
    spaced.split(['.', '_', '-']).map(str::to_owned).collect()
}
