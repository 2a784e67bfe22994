//! Reads a decimal number. The standard library's reader would add 15 kB to a download, for its last digits.

/// Like `str::parse`, and equal to it up to 15 digits and exponents of 22. Beyond those it may differ in the 15th digit.
#[doc(hidden)]
#[must_use]
pub fn decimal(text: &str) -> Option<f64> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let size = match unsigned {
        "inf" => f64::INFINITY,
        "nan" => f64::NAN,
        _ => finite(unsigned)?,
    };
    Some(if text.starts_with('-') { -size } else { size })
}

fn finite(text: &str) -> Option<f64> {
    let (digits, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
    let mut exponent = exponent.parse::<i64>().ok().filter(|_| whole.len() + fraction.len() > 0)?;
    let mut mantissa = 0.0;
    for (place, digit) in whole.chars().chain(fraction.trim_end_matches('0').chars()).enumerate() {
        let (digit, is_kept) = (digit.to_digit(10)?, mantissa < 1e20);
        if is_kept {
            mantissa = mantissa * 10.0 + f64::from(digit);
        }
        exponent = exponent.saturating_add(i64::from(!is_kept) - i64::from(place >= whole.len()));
    }
    // Both numbers are exact in the usual case, so the one operation rounds correctly.
    let scale = (0..exponent.unsigned_abs().min(400)).fold(1.0, |scale, _| scale * 10.0);
    Some(if exponent < 0 || mantissa == 0.0 { mantissa / scale } else { mantissa * scale })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_agrees_with_the_standard_library() {
        let odd =
            ["", ".", "e5", "1e", "1.2.3", "1 ", "--1", "+.5", "5.", "-0", "0e999", "1e999", "1e-999", "-inf", "1E+2"];
        let usual = (0..20_000u64)
            .map(|n| format!("{}.{:04}e{}", n * 7_919 % 100_003, n * 31 % 10_000, (n % 30).cast_signed() - 15));
        for text in odd.map(str::to_owned).into_iter().chain(usual) {
            assert_eq!(decimal(&text).map(f64::to_bits), text.parse().ok().map(f64::to_bits), "{text}");
        }
        let long = format!("0.{}", "3".repeat(500));
        assert!((decimal(&long).expect("it is a number") - 1.0 / 3.0).abs() < 1e-15);
    }
}
