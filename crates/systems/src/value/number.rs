//! Numbers and durations.

use super::Value;
use crate::setting::Source;

/// Units from the largest down, in microseconds.
type Units = [(&'static str, i64); 6];

const POSTGRESQL: Units = units("min");
const CASSANDRA: Units = units("m");

const fn units(minute: &'static str) -> Units {
    [("d", 86_400_000_000), ("h", 3_600_000_000), (minute, 60_000_000), ("s", 1_000_000), ("ms", 1_000), ("us", 1)]
}

pub(super) fn parse(source: Source, unit: Option<i64>, min: i64, max: i64, text: &str) -> Result<Value, String> {
    let number = match (source, unit) {
        (Source::PostgreSql, _) => postgresql(text.trim_ascii(), unit),
        (Source::Cassandra, Some(unit)) => cassandra(text, unit),
        // Redis refuses a plus sign and leading zeros.
        (Source::Redis, _) => text.parse().ok().filter(|number: &i64| number.to_string() == text),
        _ => text.parse().ok(),
    };
    let show = |number: i64| match (source, unit) {
        (Source::PostgreSql, Some(unit)) if number != 0 => with_unit(number, unit, &POSTGRESQL),
        (Source::Cassandra, Some(unit)) => with_unit(number, unit, &CASSANDRA),
        _ => number.to_string(),
    };
    let valid = number.filter(|number| (min..=max).contains(number));
    valid.map(|number| Value { text: show(number), number }).ok_or_else(|| {
        let kind = match (source, unit) {
            (_, None) => "a whole number",
            (Source::PostgreSql, _) => "a time in us, ms, s, min, h or d,",
            (Source::Cassandra, _) => "a whole number followed by ms, s, m, h or d,",
            (_, Some(1_000)) => "a whole number of milliseconds",
            _ => "a whole number of seconds",
        };
        format!("{kind} from {} to {}", show(min), show(max))
    })
}

fn with_unit(number: i64, unit: i64, units: &Units) -> String {
    let mut factors = units.iter().map(|(name, micros)| (*name, micros / unit));
    let (name, factor) =
        factors.find(|(_, factor)| (1..=number).contains(factor) && number % factor == 0).unwrap_or(("ms", 1));
    format!("{}{name}", number / factor)
}

fn split_digits(text: &str, radix: u32) -> (&str, &str) {
    text.split_at(text.find(|letter: char| !letter.is_digit(radix)).unwrap_or(text.len()))
}

fn cassandra(text: &str, unit: i64) -> Option<i64> {
    let (digits, suffix) = split_digits(text, 10);
    let (_, micros) = CASSANDRA.iter().find(|(name, micros)| *name == suffix && *micros >= unit)?;
    digits.parse::<i64>().ok()?.checked_mul(micros / unit)
}

/// PostgreSQL takes octal, hexadecimal and fractional numbers. It rounds to the next smaller unit, then to the setting's.
#[expect(clippy::cast_precision_loss, clippy::cast_possible_truncation, reason = "valid values have 32 bits")]
fn postgresql(text: &str, unit: Option<i64>) -> Option<i64> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let (radix, start) = match unsigned.as_bytes() {
        [b'.', ..] if unsigned != text => return None,
        [b'0', b'x' | b'X', ..] => (16, 2),
        [b'0', ..] => (8, 0),
        _ => (10, 0),
    };
    let (digits, mut suffix) = split_digits(&unsigned[start..], radix);
    let mut number: f64 = if suffix.starts_with(['.', 'e', 'E']) {
        let decimal = unsigned.trim_end_matches(|letter: char| letter.is_ascii_alphabetic()).trim_ascii_end();
        suffix = &unsigned[decimal.len()..];
        decimal.parse().ok()?
    } else {
        i64::from_str_radix(digits, radix).ok()? as f64
    };
    if !suffix.is_empty() {
        let unit = unit? as f64;
        let index = POSTGRESQL.iter().position(|(name, _)| *name == suffix.trim_ascii())?;
        number *= POSTGRESQL[index].1 as f64 / unit;
        if let Some((_, smaller)) = POSTGRESQL.get(index + 1) {
            let step = *smaller as f64 / unit;
            number = (number / step).round_ties_even() * step;
        }
    }
    Some(if text.starts_with('-') { -number } else { number }.round_ties_even() as i64)
}
