//! Quantities with units. An error says how to write the value.

use std::ops::RangeInclusive;

use crate::format;
use crate::math::{DAY, YEAR};

/// Splits off a leading number that is finite and not negative. Commas may separate thousands.
pub fn quantity(text: &str) -> Option<(f64, &str)> {
    let text = text.trim();
    let end = text.find(|letter| !matches!(letter, '0'..='9' | '.' | ',' | 'e' | 'E' | '-' | '+'));
    let digits = text[..end.unwrap_or(text.len())].trim_end_matches(['e', 'E', ',']);
    let is_grouped = |group: &str| group.bytes().take_while(u8::is_ascii_digit).count() == 3;
    if digits.starts_with(['-', ',']) || digits.starts_with("0,") || !digits.split(',').skip(1).all(is_grouped) {
        return None;
    }
    let value: f64 = digits.replace(',', "").parse().ok()?;
    value.is_finite().then(|| (value, text[digits.len()..].trim()))
}

/// A number such as `10.000`, which is ten in some countries and ten thousand in others. Percentages are not meant.
pub fn ambiguous_number(text: &str) -> Option<&str> {
    let mut rest = text;
    while let Some(start) = rest.find(|letter: char| letter.is_ascii_digit()) {
        let after = rest[start..].trim_start_matches(|letter: char| letter.is_ascii_digit() || ".,".contains(letter));
        let number = rest[start..rest.len() - after.len()].trim_end_matches([',', '.']);
        let is_grouped = number.split_once('.').is_some_and(|(whole, fraction)| {
            whole.len() <= 3 && !whole.starts_with('0') && fraction.len() == 3 && !number.contains(',')
        });
        if is_grouped && !after.trim_start().starts_with('%') && !after.starts_with(['e', 'E']) {
            return Some(number);
        }
        rest = after;
    }
    None
}

/// A percentage such as `1,500 %`, whose comma is more likely a decimal one.
pub fn grouped_percentage(text: &str) -> Option<&str> {
    let number = text.split_once('%')?.0.trim();
    (number.contains(',') && number.bytes().all(|letter| letter.is_ascii_digit() || letter == b',')).then_some(number)
}

pub fn is_none(text: &str) -> bool {
    ["none", "never", "off"].iter().any(|word| text.eq_ignore_ascii_case(word))
}

pub fn within(value: f64, range: RangeInclusive<f64>, show: fn(f64) -> String) -> Result<f64, String> {
    if range.contains(&value) {
        Ok(value)
    } else {
        Err(format!("use a value from {} to {}", show(*range.start()), show(*range.end())))
    }
}

pub fn count(text: &str, least: u32, most: u32) -> Result<u32, String> {
    let value =
        quantity(text).filter(|(_, unit)| unit.is_empty()).and_then(|(value, _)| value.to_string().parse().ok());
    value
        .filter(|value| (least..=most).contains(value))
        .ok_or_else(|| format!("use a whole number from {least} to {}", format::whole(most.into())))
}

/// `1.36 %`. A bare `0.5` is refused, because it could mean 0.5 % or 50 %.
pub fn share(text: &str, range: RangeInclusive<f64>) -> Result<f64, String> {
    let value = match quantity(text) {
        // Dividing by 100 would round a second time.
        Some((value, "%")) => format!("{value}e-2").parse().unwrap_or(value / 100.0),
        Some((0.0, "")) => 0.0,
        _ => return Err("write a percentage, like \"1.5 %\"".into()),
    };
    within(value, range, |value| format!("{} %", format::number(value * 100.0)))
}

/// Failures per disk and year, from a percentage or from a data sheet's MTBF.
pub fn failure_rate(text: &str) -> Result<f64, String> {
    let range = 1e-5..=100.0;
    match mtbf_seconds(text) {
        Some(seconds) => Ok(YEAR / within(seconds, YEAR / range.end()..=YEAR / range.start(), format::duration)?),
        None if text.contains('%') => share(text, range),
        None => Err("write a percentage, like \"1.5 %\", or an MTBF, like \"2.5 million hours\"".into()),
    }
}

/// `2,500,000 hours`, `MTBF 2.5 million h` or `2.5M hours MTTF`.
pub fn mtbf_seconds(text: &str) -> Option<f64> {
    let text = text.to_ascii_lowercase().replace("mtbf", "").replace("mttf", "");
    let (value, unit) = quantity(text.trim_start_matches([' ', ':']))?;
    let millions = ["million", "m ", "m-"].iter().find_map(|word| unit.strip_prefix(word));
    Some(value * millions.map_or(1.0, |_| 1e6) * time_unit(millions.unwrap_or(unit))?)
}

/// Errors per bit that is read: `1 in 10^15 bits`, `<1 per 1e14 bits read` or `1e-15 per bit`.
pub fn errors_per_bit(text: &str) -> Result<f64, String> {
    let text = text.to_ascii_lowercase();
    if text.contains("10e") {
        return Err("data sheets write 10^15 as 10E15, which is ten times as much elsewhere; write 10^15".into());
    }
    let text = text.replace("10^", "1e");
    let read = || {
        let (errors, rest) = quantity(text.trim_start_matches(['<', '≤']))?;
        let rest = ["sectors", "sector"].iter().find_map(|word| rest.strip_prefix(word)).unwrap_or(rest).trim();
        let rest = ["in ", "per ", "/"].iter().find_map(|word| rest.strip_prefix(word))?.trim();
        let (bits, unit) = quantity(rest).unwrap_or((1.0, rest));
        let is_bits = matches!(unit, "bit" | "bits" | "bit read" | "bits read") || (unit.is_empty() && bits > 1.0);
        is_bits.then_some(errors / bits)
    };
    let rate = read().ok_or("write a percentage, like \"1.5 %\", or read errors, like \"1 in 10^15 bits\"")?;
    within(rate, 1e-21..=1e-12, |rate| format!("1 in {:.0e} bits", 1.0 / rate))
}

fn time_unit(unit: &str) -> Option<f64> {
    Some(match unit.trim().to_ascii_lowercase().as_str() {
        "ms" => 1e-3,
        "s" | "sec" | "second" | "seconds" => 1.0,
        "min" | "minute" | "minutes" => 60.0,
        "h" | "hr" | "hrs" | "hour" | "hours" => 3600.0,
        "d" | "day" | "days" => DAY,
        "w" | "week" | "weeks" => 7.0 * DAY,
        "month" | "months" => YEAR / 12.0,
        "y" | "year" | "years" => YEAR,
        "decade" => 10.0 * YEAR,
        "century" => 100.0 * YEAR,
        _ => return None,
    })
}

fn seconds(text: &str) -> Option<f64> {
    match quantity(text)? {
        (0.0, "") => Some(0.0),
        (value, unit) => Some(value * time_unit(unit)?),
    }
}

/// A time in years. The range is in seconds.
pub fn years(text: &str, range: RangeInclusive<f64>) -> Result<f64, String> {
    let seconds = seconds(text).ok_or("write a time, like \"30 s\", \"15 min\", \"6 hours\" or \"2 days\"")?;
    Ok(within(seconds, range, format::duration)? / YEAR)
}

pub fn size(text: &str) -> Result<f64, String> {
    let bytes = quantity(text).and_then(|(value, unit)| scaled(value, unit.strip_suffix(['B', 'b'])?));
    within(bytes.ok_or("write a size, like \"4 MB\" or \"16 TB\"")?, 1.0..=1e16, format::bytes)
}

fn scaled(value: f64, prefix: &str) -> Option<f64> {
    let (prefix, base) = prefix.strip_suffix('i').map_or((prefix, 1000.0), |prefix| (prefix, 1024.0));
    let exponent = ["", "k", "m", "g", "t", "p"].iter().position(|known| known.eq_ignore_ascii_case(prefix))?;
    Some((0..exponent).fold(value, |value, _| value * base))
}

/// Bytes a second.
pub fn bandwidth(text: &str) -> Result<f64, String> {
    let units = [("B/s", 1.0), ("bit/s", 8.0), ("b/s", 8.0), ("bps", 8.0)];
    let bytes = quantity(text).and_then(|(value, unit)| {
        units.iter().find_map(|(suffix, per_byte)| scaled(value / per_byte, unit.strip_suffix(suffix)?))
    });
    let bytes = bytes.ok_or("write a bandwidth, like \"50 MB/s\" or \"1 Gbit/s\"")?;
    within(bytes, 1.0..=1e13, |bytes| format!("{}/s", format::bytes(bytes)))
}

/// Events a year.
pub fn frequency(text: &str) -> Result<f64, String> {
    let text = text.trim().to_ascii_lowercase();
    if is_none(&text) {
        return Ok(0.0);
    }
    match per_year(&text).ok_or("write how often, like \"2 a year\", \"every 10 years\" or \"never\"")? {
        0.0 => Ok(0.0),
        rate => within(rate, 1e-9..=1e4, |rate| format!("{} a year", format::number(rate))),
    }
}

fn per_year(text: &str) -> Option<f64> {
    let word = |word, count| text.strip_prefix(word).map(|rest| (count, rest));
    let every = text.starts_with("every").then_some((1.0, text));
    let (count, rest) = word("once", 1.0).or(word("twice", 2.0)).or(every).or(quantity(text))?;
    let rest = rest.strip_prefix("times").unwrap_or(rest).trim();
    if rest.is_empty() {
        return Some(count);
    }
    let period = ["a ", "per ", "every ", "in ", "/"].iter().find_map(|word| rest.strip_prefix(word))?;
    Some(count * YEAR / time_unit(period).or(seconds(period))?)
}

/// The share of the disks that a burst destroys, and the bursts a year.
pub fn burst(text: &str) -> Result<(f64, f64), String> {
    if is_none(text) || text == "0" {
        return Ok((0.0, 0.0));
    }
    let end = text.find('%').ok_or("write it like \"1 % once a year\", \"5 % every 10 years\" or \"none\"")?;
    let share = share(&text[..=end], 0.0..=1.0)?;
    let rest = text[end + 1..].trim().trim_start_matches("of disks").trim_start_matches(',');
    let rate = if rest.is_empty() { 1.0 } else { frequency(rest)? };
    Ok(if share > 0.0 && rate > 0.0 { (share, rate) } else { (0.0, 0.0) })
}

pub fn dollars(text: &str) -> Result<f64, String> {
    match quantity(text.strip_prefix('$').unwrap_or(text)) {
        Some((amount, "" | "USD")) => within(amount, 0.0..=1e9, format::dollars),
        _ => Err("write an amount of dollars, like \"20\"".into()),
    }
}
