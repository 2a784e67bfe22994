//! Settings as people type them: `acks = 1`, `fencing off`, `lease 150 ms`.

use std::borrow::Cow;

use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::replication::offered::{Choice, Offered};
use strsim::normalized_damerau_levenshtein;

use crate::syntax::document::Override;
use crate::writer::command::toml_string;

/// The minimum similarity for a suggestion, from 0 for nothing in common to 1 for identical.
const MIN_SIMILARITY: f64 = 0.7;

/// A setting's section, its name, and its aliases.
type Names = (&'static str, &'static str, &'static [&'static str]);

/// The failure-handling settings that can change while a cluster runs.
const CONTROL: [Names; 6] = [
    ("policy", "failover", &["failover"]),
    ("policy", "checksums", &["checksums", "checksum"]),
    ("policy", "detector", &["detector", "suspect after"]),
    ("policy", "scrub_every", &["scrub_every", "scrub every", "scrub"]),
    ("policy", "repair_after", &["repair_after", "repair after"]),
    ("policy", "unclean_election", &["unclean_election", "unclean election"]),
];

/// Settings that are fixed at the start of a run.
const STARTUP_SETTINGS: [Names; 12] = [
    ("protocol", "name", &["protocol"]),
    ("policy", "read_lease", &["read_lease", "read lease", "lease"]),
    ("policy", "heartbeat_every", &["heartbeat_every", "heartbeat every", "heartbeats", "heartbeat"]),
    ("policy", "commit_before_change", &["commit_before_change", "commit before change"]),
    ("policy", "disk_timeout", &["disk_timeout", "disk timeout"]),
    ("policy", "blocking_read_repair", &["blocking_read_repair", "blocking read repair"]),
    ("policy", "hint_lifetime", &["hint_lifetime", "hint lifetime"]),
    ("cluster", "coordinators", &["coordinators"]),
    ("cluster", "service_time", &["service_time", "service time"]),
    ("disk", "sync_time", &["sync_time", "sync time"]),
    ("network", "between_zones", &["between_zones", "between zones", "latency"]),
    ("network", "within_zone", &["within_zone", "within zone", "latency within a zone"]),
];

/// A setting that can be typed.
struct Setting {
    section: &'static str,
    name: &'static str,
    /// Its aliases, in lower case.
    aliases: Vec<Cow<'static, str>>,
    /// How its protocol presents it to users.
    offered: Option<&'static Offered>,
}

impl Setting {
    fn key(&self) -> String {
        format!("{}.{}", self.section, self.name)
    }

    fn is_switch(&self) -> bool {
        ["checksums", "unclean_election", "commit_before_change", "blocking_read_repair"].contains(&self.name)
            || self.offered.is_some_and(|offered| offered.choice == Choice::Switch)
    }
}

impl From<Names> for Setting {
    fn from((section, name, aliases): Names) -> Self {
        let aliases = aliases.iter().copied().map(Cow::Borrowed).collect();
        Self { section, name, aliases, offered: None }
    }
}

/// The settings of all protocols: those that can change while a cluster runs, or the others.
fn protocol_settings(can_change: bool) -> impl Iterator<Item = Setting> {
    ProtocolKind::with_rules().flat_map(move |(_, protocol)| {
        let changeable = protocol.changeable();
        let rules = protocol.names().into_iter().filter(move |name| changeable.contains(name) == can_change);
        rules.map(move |name| {
            let offered = protocol.offered().iter().find(|offered| offered.name == name);
            let mut aliases = vec![Cow::Borrowed(name), Cow::Owned(name.replace('_', " "))];
            if let Some(offered) = offered {
                aliases.push(Cow::Owned(offered.label.to_lowercase()));
                aliases.extend(offered.also.iter().copied().map(Cow::Borrowed));
            }
            Setting { section: "protocol", name, aliases, offered }
        })
    })
}

/// All settings that can change while a cluster runs.
fn changeable_settings() -> impl Iterator<Item = Setting> {
    CONTROL.into_iter().map(Setting::from).chain(protocol_settings(true))
}

/// All settings that are fixed at the start of a run.
fn startup_settings() -> impl Iterator<Item = Setting> {
    STARTUP_SETTINGS.into_iter().map(Setting::from).chain(protocol_settings(false))
}

/// The value that follows a name: `= 1`, ` 1`, ` to 1`.
pub(crate) fn value_of<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    let rest = rest_after(line, name).or_else(|| {
        line.get(..name.len())
            .filter(|start| start.eq_ignore_ascii_case(name))
            .and_then(|_| line.get(name.len()..))
            .filter(|rest| rest.starts_with('='))
    })?;
    let value = rest.trim_start().strip_prefix('=').unwrap_or(rest).trim();
    let value = value.strip_prefix("to ").unwrap_or(value);
    (!value.is_empty()).then_some(value)
}

/// The setting that a line names, and the value that follows.
fn find(line: &str, settings: impl Iterator<Item = Setting>) -> Option<(Setting, &str)> {
    let line = rest_after(line, "set").unwrap_or(line);
    // The longest match wins, so that `ack when` is not read as `ack`.
    let found = settings.filter_map(|setting| {
        let key = setting.key();
        let aliases = setting.aliases.iter().map(|name| &**name).chain([key.as_str()]);
        let (length, value) =
            aliases.filter_map(|name| Some((name.len(), value_of(line, name)?))).max_by_key(|(length, _)| *length)?;
        Some((length, setting, value))
    });
    found.max_by_key(|(length, ..)| *length).map(|(_, setting, value)| (setting, value))
}

/// Parses a changeable setting, such as `failover = manual` or `set checksums off`, into its name and its value in
/// TOML.
pub(crate) fn policy_rule(line: &str) -> Option<(&'static str, String)> {
    find(line, changeable_settings()).map(|(setting, value)| (setting.name, to_toml(&setting, value)))
}

/// Parses a policy setting as people type it, such as `checksums off` or `failover = manual`. `None` if the line is not
/// one.
#[must_use]
pub fn setting_from_line(line: &str) -> Option<Override> {
    find(line.trim(), changeable_settings())
        .map(|(setting, value)| Override { key: setting.key(), value: to_toml(&setting, value) })
}

/// Parses an override as people type it: any setting by its full key, such as `network.between_zones = 20 ms`, or a
/// common one by its short name.
#[must_use]
pub fn override_from_line(line: &str) -> Option<Override> {
    // A key with a dot or a bracket is a full key.
    let is_full_key = line.split_once('=').is_some_and(|(key, _)| key.contains(['.', '[']));
    let by_alias = if is_full_key { None } else { setting_from_line(line).or_else(|| from_the_beginning(line)) };
    by_alias.or_else(|| Override::from_line(line))
}

/// Parses a setting that is fixed at the start of a run, such as `lease = 150 ms`. `None` if the line is not one.
#[must_use]
pub fn from_the_beginning(line: &str) -> Option<Override> {
    let (setting, value) = find(line.trim(), startup_settings())?;
    let value = match value {
        "off" | "none" if setting.name == "read_lease" => "never".to_owned(),
        _ if setting.is_switch() => to_toml(&setting, value),
        _ => value.to_owned(),
    };
    Some(Override { key: setting.key(), value })
}

/// The line with its setting's name corrected to the closest known one, if any is close.
#[must_use]
pub fn nearest_setting(line: &str) -> Option<String> {
    nearest(line, names(), |suggestion| {
        setting_from_line(suggestion).or_else(|| from_the_beginning(suggestion)).is_some()
    })
}

/// The aliases of all settings, without their full keys.
pub(crate) fn names() -> impl Iterator<Item = Cow<'static, str>> {
    changeable_settings().chain(startup_settings()).flat_map(|setting| setting.aliases)
}

/// The closest line that begins with one of these names and parses.
pub(crate) fn nearest(
    line: &str,
    names: impl Iterator<Item = Cow<'static, str>>,
    is_understood: impl Fn(&str) -> bool,
) -> Option<String> {
    let typed: Vec<&str> = line.split([' ', '=']).filter(|word| !word.is_empty()).collect();
    let mut candidates: Vec<(f64, String)> = Vec::new();
    for known in names {
        let (start, rest) = typed.split_at(known.split(' ').count().min(typed.len()));
        let similarity = normalized_damerau_levenshtein(&start.join(" ").to_lowercase(), &known);
        if similarity < MIN_SIMILARITY {
            continue;
        }
        let with_sign = if line.contains('=') && !rest.is_empty() { " = " } else { " " };
        let suggestion = format!("{known}{with_sign}{}", rest.join(" ")).trim_end().to_owned();
        if suggestion != line && is_understood(&suggestion) {
            candidates.push((similarity, suggestion));
        }
    }
    candidates.into_iter().max_by(|(one, _), (other, _)| one.total_cmp(other)).map(|(_, suggestion)| suggestion)
}

/// Converts a typed value to TOML.
fn to_toml(setting: &Setting, value: &str) -> String {
    let plain = value.trim_matches('"');
    let choice = setting.offered.map(|offered| offered.choice);
    // Earlier releases labelled `go_async` "go on alone".
    let typed = plain.to_ascii_lowercase().replace("go on alone", "go async");
    let has_label = |(_, label): &&(&str, &str)| label.eq_ignore_ascii_case(&typed);
    if let Some((value, _)) = choice.and_then(|choice| choice.values().iter().find(has_label)) {
        return (*value).to_owned();
    }
    match plain.to_lowercase().as_str() {
        "on" | "yes" if setting.is_switch() => "true".to_owned(),
        "off" | "no" if setting.is_switch() => "false".to_owned(),
        "off" | "none" if setting.name == "scrub_every" => "\"never\"".to_owned(),
        "coordinator" if setting.name == "failover" => "\"automatic\"".to_owned(),
        "operator" | "an operator" | "by hand" if setting.name == "failover" => "\"manual\"".to_owned(),
        _ if setting.name == "detector" && !plain.starts_with('{') => {
            format!("{{ time_out = {} }}", toml_string(plain))
        }
        lower if plain.starts_with('{') || plain.parse::<u64>().is_ok() || matches!(lower, "true" | "false") => {
            plain.to_owned()
        }
        lower => toml_string(lower),
    }
}

/// The rest of the line after a verb of one or more words, ignoring case.
pub(crate) fn rest_after<'a>(line: &'a str, verb: &str) -> Option<&'a str> {
    let mut rest = line.trim_start();
    for word in verb.split(' ') {
        let start = rest.get(..word.len()).filter(|start| start.eq_ignore_ascii_case(word))?;
        rest = &rest[start.len()..];
        if !rest.is_empty() && !rest.starts_with(char::is_whitespace) {
            return None;
        }
        rest = rest.trim_start();
    }
    Some(rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_is_understood_as_people_type_it() {
        for (line, key, value) in [
            ("acks=1", "protocol.acks", "1"),
            ("acks = none", "protocol.acks", "\"none\""),
            ("Fencing off", "protocol.fencing", "false"),
            ("set window to 4", "protocol.window", "4"),
            ("suspect after 90 ms", "policy.detector", "{ time_out = \"90 ms\" }"),
            ("an ack means memory", "protocol.ack_when", "\"in memory\""),
            ("in_flight=4", "protocol.in_flight", "4"),
            ("in flight 4", "protocol.in_flight", "4"),
            ("on their way at once = 4", "protocol.in_flight", "4"),
            ("updates in flight = 4", "protocol.in_flight", "4"),
            ("acks required 2", "protocol.acks", "2"),
            ("tell the client ok after 2", "protocol.acks", "2"),
            ("when acks are missing go async after 2 s", "protocol.when_short", "{ go_async = \"2 s\" }"),
            ("when acks don't come go on alone after 2 s", "protocol.when_short", "{ go_async = \"2 s\" }"),
            ("apportioned reads on", "protocol.apportioned_reads", "true"),
        ] {
            let read = setting_from_line(line).unwrap_or_else(|| panic!("{line}"));
            assert_eq!((read.key.as_str(), read.value.as_str()), (key, value), "{line}");
        }
        assert_eq!(setting_from_line("kill S1"), None);
        assert_eq!(setting_from_line("fencing"), None);
    }

    #[test]
    fn startup_settings_have_short_names_too() {
        for (line, key, value) in [
            ("lease = 150 ms", "policy.read_lease", "150 ms"),
            ("set heartbeat every 20 ms", "policy.heartbeat_every", "20 ms"),
            ("latency=50 ms", "network.between_zones", "50 ms"),
            ("latency within a zone = 2 ms", "network.within_zone", "2 ms"),
            ("coordinators 3", "cluster.coordinators", "3"),
            ("commit before change off", "policy.commit_before_change", "false"),
            ("persist votes off", "protocol.persist_votes", "false"),
            ("drop after 300 ms", "protocol.drop_after", "300 ms"),
        ] {
            let read = from_the_beginning(line).unwrap_or_else(|| panic!("{line}"));
            assert_eq!((read.key.as_str(), read.value.as_str()), (key, value), "{line}");
            assert_eq!(override_from_line(line), Some(read), "{line}");
        }
        assert_eq!(from_the_beginning("acks = 1"), None);
        assert_eq!(from_the_beginning("lease"), None);
        assert_eq!(nearest_setting("fencin = off").as_deref(), Some("fencing = off"));
        assert_eq!(nearest_setting("colour = red"), None);
    }
}
