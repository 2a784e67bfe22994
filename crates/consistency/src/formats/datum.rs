//! Keys and values, spelled so that two are the same text if Clojure considers them equal.
//!
//! `1` equals `1N` but not `1.0` or `"1"`. A list equals a vector, and the order within a set or a map doesn't matter.

use std::fmt::Write as _;

use super::edn::Form;
use crate::wording::shown;

/// A tuple around a compare-and-set has two levels. Deeper values are only compared.
const PAIR_DEPTH_LIMIT: usize = 2;
const DEPTH_LIMIT: usize = 32;

/// An EDN value, as far as its structure matters here.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Datum {
    Nil,
    Text(String),
    Pair(Box<[Datum; 2]>),
    /// Anything else, as EDN.
    Other(String),
}

impl Datum {
    pub fn new(form: &Form) -> Result<Self, String> {
        Self::at_depth(form, 0)
    }

    fn at_depth(form: &Form, depth: usize) -> Result<Self, String> {
        Ok(match form {
            Form::Nil => Self::Nil,
            Form::Text(text) => Self::Text(text.to_string()),
            Form::Sequence(items) if items.len() == 2 && depth < PAIR_DEPTH_LIMIT => {
                Self::Pair(Box::new([Self::at_depth(&items[0], depth + 1)?, Self::at_depth(&items[1], depth + 1)?]))
            }
            _ => Self::Other(print(form, depth)?),
        })
    }

    pub fn edn(&self) -> String {
        match self {
            Self::Nil => "nil".to_owned(),
            Self::Text(text) => quote(text),
            Self::Pair(pair) => format!("[{} {}]", pair[0].edn(), pair[1].edn()),
            Self::Other(edn) => edn.clone(),
        }
    }

    /// The datum as text, without quotes around a string.
    pub fn plain(&self) -> String {
        if let Self::Text(text) = self { text.clone() } else { self.edn() }
    }

    pub fn pair(&self) -> Option<&[Self; 2]> {
        if let Self::Pair(pair) = self { Some(pair) } else { None }
    }

    pub fn is_map(&self) -> bool {
        matches!(self, Self::Other(edn) if edn.starts_with('{'))
    }

    pub fn is_collection(&self) -> bool {
        match self {
            Self::Nil | Self::Text(_) => false,
            Self::Pair(_) => true,
            Self::Other(edn) => edn.starts_with(['[', '{']) || edn.starts_with("#{"),
        }
    }

    /// About its length in the file.
    pub fn size(&self) -> usize {
        match self {
            Self::Nil => 0,
            Self::Text(text) | Self::Other(text) => text.len(),
            Self::Pair(pair) => pair[0].size() + pair[1].size(),
        }
    }
}

fn print(form: &Form, depth: usize) -> Result<String, String> {
    if depth > DEPTH_LIMIT {
        return Err(format!("This value is nested more than {DEPTH_LIMIT} levels deep. Use simpler values."));
    }
    let print_all = |items: &[Form]| items.iter().map(|item| print(item, depth + 1)).collect::<Result<Vec<_>, _>>();
    let sorted = |mut items: Vec<String>, separator| {
        items.sort_unstable();
        items.join(separator)
    };
    Ok(match form {
        Form::Nil => "nil".to_owned(),
        Form::Keyword(name) => format!(":{name}"),
        Form::Text(text) => quote(text),
        Form::Atom(token) => atom(token).ok_or_else(|| format!("{} is not a valid number. Fix it.", shown(token)))?,
        Form::Sequence(items) => format!("[{}]", print_all(items)?.join(" ")),
        Form::Set(items) => format!("#{{{}}}", sorted(print_all(items)?, " ")),
        Form::Map(items) if items.len() % 2 == 1 => return Err(ODD_MAP.to_owned()),
        Form::Map(items) => {
            format!("{{{}}}", sorted(print_all(items)?.chunks(2).map(|entry| entry.join(" ")).collect(), ", "))
        }
        Form::Tagged(tag, inner) => format!("{tag} {}", print(inner, depth + 1)?),
        Form::Invalid(reason) => return Err((*reason).to_owned()),
    })
}

pub(super) const ODD_MAP: &str = "A map in this entry has a key without a value. Check its keys and quotes.";

fn quote(text: &str) -> String {
    let mut quoted = String::from('"');
    for character in text.chars() {
        match character {
            '"' | '\\' | '\n' | '\r' | '\t' => quoted.extend(character.escape_default()),
            _ if character.is_control() => _ = write!(quoted, "\\u{:04x}", u32::from(character)),
            _ => quoted.push(character),
        }
    }
    quoted + "\""
}

/// One spelling of a number or a character, or `None` for an invalid number.
fn atom(token: &str) -> Option<String> {
    let code = token.strip_prefix("\\u").and_then(|hex| u32::from_str_radix(hex, 16).ok());
    if let Some(character) = code.and_then(char::from_u32).filter(|character| *character > ' ') {
        return Some(format!("\\{character}"));
    }
    let unsigned = token.strip_prefix(['+', '-']).unwrap_or(token);
    if !unsigned.starts_with(|first: char| first.is_ascii_digit()) {
        return Some(token.to_owned());
    }
    let number = number(unsigned)?;
    Some(if token.starts_with('-') && number != "0" { format!("-{number}") } else { number })
}

fn number(text: &str) -> Option<String> {
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let in_radix = |digits, radix| u128::from_str_radix(digits, radix).ok().map(|number| number.to_string());
    let integer = text.strip_suffix('N').unwrap_or(text);
    if is_digits(integer) {
        let digits = integer.trim_start_matches('0');
        Some(if digits.is_empty() { "0" } else { digits }.to_owned())
    } else if let Some(("0", digits)) = integer.split_once(['x', 'X']) {
        in_radix(digits, 16)
    } else if let Some((radix, digits)) = text.split_once(['r', 'R']) {
        in_radix(digits, radix.parse().ok().filter(|radix| (2..=36).contains(radix))?)
    } else if let Some((numerator, denominator)) = text.split_once('/') {
        (is_digits(numerator) && is_digits(denominator)).then(|| text.to_owned())
    } else if let Some(decimal) = text.strip_suffix('M') {
        decimal.parse::<f64>().ok()?;
        let has_fraction = decimal.contains('.') && !decimal.contains(['e', 'E']);
        Some(format!("{}M", if has_fraction { decimal.trim_end_matches('0').trim_end_matches('.') } else { decimal }))
    } else {
        text.parse::<f64>().ok().map(|number| format!("{number:?}"))
    }
}
