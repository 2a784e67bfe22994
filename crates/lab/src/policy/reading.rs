//! The current value of each setting, as the editor's choices write it.

use replicarium_engine::client::{ClientSettings, Workload};
use replicarium_engine::notation::{Value as Setting, exact};
use replicarium_engine::sim::{Span, ZoneId};
use replicarium_engine::world::WorldSettings;
use replicarium_scenario::{FaultRate, Scenario, parse_span, toml_string, values};

/// A disk capacity larger than any run can fill.
pub(crate) const NO_LIMIT: &str = "\"1000 GB\"";

/// A setting's current value.
// There is no better name for the field `value`.
#[allow(clippy::struct_field_names)]
pub(crate) struct Value {
    /// The part of a latency above its minimum, which is carried over to each choice.
    pub(crate) rank: Option<String>,
    /// The value in scenario syntax.
    pub(crate) value: String,
    pub(crate) label: String,
}

pub(super) fn plain(value: String) -> Value {
    let label = value.trim_matches('"').to_owned();
    Value { rank: None, value, label }
}

/// Expands a row's choice to scenario syntax. A latency keeps its current part above the minimum.
pub(crate) fn whole(key: &str, choice: &str, now: &Value) -> String {
    match (&now.rank, key) {
        (Some(above), _) => format!("{{ least = {choice}, {above} }}"),
        (None, "policy.detector") => format!("{{ time_out = \"{choice}\" }}"),
        (None, _) => choice.to_owned(),
    }
}

/// The sort key of a value, which is the first duration or number in it.
pub(crate) fn rank(value: &str) -> u64 {
    let start = value.find(|letter: char| letter.is_ascii_digit()).unwrap_or(0);
    let text: String =
        value[start..].chars().take_while(|letter| letter.is_alphanumeric() || matches!(letter, ' ' | '.')).collect();
    let text = text.trim();
    if let Some(span) = parse_span(text) {
        return span.as_micros();
    }
    let digits: String = text.chars().take_while(char::is_ascii_digit).collect();
    let factor = match text[digits.len()..].trim() {
        "kB" => 1_000,
        "MB" => 1_000_000,
        "GB" => 1_000_000_000,
        _ => 1,
    };
    digits.parse::<u64>().unwrap_or(0).saturating_mul(factor)
}

impl From<Setting> for Value {
    fn from(setting: Setting) -> Self {
        match setting {
            Setting::Time(span) => plain(exact(span)),
            Setting::Never => plain("never".to_owned()),
            Setting::Table { text, label } => {
                let above =
                    text.strip_prefix(&format!("{{ least = \"{label}\", ")).and_then(|rest| rest.strip_suffix(" }"));
                Self { rank: above.map(str::to_owned), value: text, label }
            }
            Setting::Word(_) | Setting::Number(_) | Setting::Switch(_) => plain(setting.to_string()),
        }
    }
}

/// The value of a setting of the cluster, by its key.
pub(crate) fn value(key: &str, settings: &WorldSettings) -> Value {
    if key == "cluster.zones" {
        let names = crate::names::current();
        let label = |zone: &ZoneId| {
            names.get(*zone).map_or_else(|| char::from(b'A' + zone.0.min(25)).to_string(), str::to_owned)
        };
        let separator = if names.iter().any(|(id, _)| id.is_zone()) { ", " } else { " " };
        return plain(settings.servers.iter().map(label).collect::<Vec<_>>().join(separator));
    }
    let found = match key.split_once('.') {
        Some(("policy" | "protocol", name)) => settings.policy.value(name),
        _ => values::cluster_values(settings).into_iter().find_map(|(other, value)| (other == key).then_some(value)),
    };
    found.map_or_else(|| plain(if key == "disk.capacity" { NO_LIMIT } else { "" }.to_owned()), Value::from)
}

/// The value of a client's setting, by its key with `#` for the client's number.
pub(crate) fn client_value(key: &str, client: &ClientSettings) -> Value {
    let idle = Workload { rate_per_second_hundredths: 0, ..Workload::default() };
    let client = ClientSettings { workload: client.workload.or(Some(idle)), ..client.clone() };
    let name = key.trim_start_matches("clients[#].");
    let found = values::client_values(&client).into_iter().find_map(|(other, value)| (other == name).then_some(value));
    let mut value = found.map_or_else(|| plain(String::new()), Value::from);
    value.label += match name {
        "workload.rate" => " per second",
        "workload.read_percent" => " %",
        "attempts" => " times",
        _ => "",
    };
    value
}

/// A scenario's rate per minute for one kind of random fault, and the duration of each fault.
pub(crate) fn chaos_value(kind: &str, scenario: &Scenario) -> (String, String) {
    let none = FaultRate::default();
    let rate = scenario.chaos.as_ref().map_or(none, |chaos| match kind {
        "crash" => chaos.crash,
        "kill" => chaos.kill,
        "pause" => chaos.pause,
        "wipe" => chaos.wipe,
        "removal" => chaos.removal,
        "bad_link" => chaos.bad_link,
        "full_disk" => chaos.full_disk,
        "cut" => chaos.cut,
        "one_way_cut" => chaos.one_way_cut,
        "loss" => chaos.loss,
        "slow_link" => chaos.slow_link,
        "partition" => chaos.partition,
        "slow_disk" => chaos.slow_disk,
        "rot" => chaos.rot,
        "clock_skew" => chaos.clock_skew,
        "zone_outage" => chaos.zone_outage,
        "coordinator_crash" => chaos.coordinator_crash,
        _ => none,
    });
    let lasts = if rate.lasts == Span::ZERO { Span::from_millis(1_000) } else { rate.lasts };
    ((f64::from(rate.per_minute_hundredths) / 100.0).to_string(), exact(lasts))
}

/// Converts a list of letters or names to a scenario's list of zones. Names with spaces need commas between them.
pub(crate) fn zones(text: &str) -> String {
    let letters = text.split(|letter: char| !letter.is_alphabetic()).filter(|word| !word.is_empty());
    let zones: Vec<&str> = if letters.clone().all(|word| word.len() == 1) {
        letters.collect()
    } else if text.contains(',') {
        text.split(',').map(str::trim).filter(|name| !name.is_empty()).collect()
    } else {
        text.split_whitespace().collect()
    };
    let quote = |zone: &&str| toml_string(&if zone.len() == 1 { zone.to_uppercase() } else { (*zone).to_owned() });
    let quoted: Vec<String> = zones.iter().map(quote).collect();
    format!("[{}]", quoted.join(", "))
}
