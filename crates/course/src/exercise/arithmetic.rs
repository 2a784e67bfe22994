//! Arithmetic in an exercise's text: `{{2*way + disk}}` is evaluated with the variant's values.

use std::collections::BTreeMap;

/// Evaluates a sum, or returns the first part that is neither a number nor the name of one.
///
/// Its terms are joined by `+` and `-`, and each is a number, a name, or a product of those.
pub(crate) fn evaluate<'a>(sum: &'a str, values: &BTreeMap<String, String>) -> Result<i64, &'a str> {
    let number = |part: &'a str| {
        let part = part.trim();
        let written = values.get(part).map_or(part, String::as_str);
        written.parse::<i64>().map_err(|_| part)
    };
    let mut total = 0_i64;
    let mut rest = sum;
    let mut sign = 1;
    loop {
        let end = rest.find(['+', '-']).unwrap_or(rest.len());
        let term = &rest[..end];
        let factors = term.split('*').map(number);
        let product = factors.reduce(|one, other| one?.checked_mul(other?).ok_or(term)).unwrap_or(Err(term))?;
        total = total.checked_add(sign * product).ok_or(term)?;
        if end == rest.len() {
            return Ok(total);
        }
        sign = if rest.as_bytes()[end] == b'+' { 1 } else { -1 };
        rest = &rest[end + 1..];
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sum_is_evaluated_or_its_invalid_part_is_returned() {
        let values =
            BTreeMap::from([("way", "14"), ("disk", "2"), ("who", "S2")].map(|(a, b)| (a.to_owned(), b.to_owned())));
        assert_eq!(evaluate("2*way + disk", &values), Ok(30));
        assert_eq!(evaluate("300 + 2*way - disk*disk - 1", &values), Ok(323));
        assert_eq!(evaluate("way + who", &values), Err("who"));
        assert_eq!(evaluate("way + gone", &values), Err("gone"));
        for wrong in ["", "way +", "way ** 2", "9223372036854775807 * 2"] {
            assert!(evaluate(wrong, &values).is_err(), "{wrong}");
        }
    }
}
