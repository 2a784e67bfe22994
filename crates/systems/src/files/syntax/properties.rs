//! Java's properties format.

use crate::files::file::{File, Place};
use crate::files::reading::FileError;

const SPACE: [char; 3] = [' ', '\t', '\x0c'];
const KEYS_LIMIT: usize = 5_000;

pub(crate) struct Property<'a> {
    pub(in crate::files) place: Place<'a>,
    pub key: String,
    pub value: String,
}

pub(in crate::files) fn parse<'a>(file: &'a File<'a>) -> Result<Vec<Property<'a>>, FileError> {
    let mut lines =
        file.text.lines().flat_map(|line| line.split('\r')).map(|line| line.trim_start_matches(SPACE)).enumerate();
    let mut properties = Vec::new();
    while let Some((index, mut line)) = lines.next() {
        if line.is_empty() || line.starts_with(['#', '!']) {
            continue;
        }
        let place = file.at(index + 1);
        let mut whole = String::new();
        if properties.len() == KEYS_LIMIT {
            return Err(place.error(format!("the file has more than the limit of {KEYS_LIMIT} keys")));
        }
        while (line.len() - line.trim_end_matches('\\').len()) % 2 == 1 {
            whole.push_str(&line[..line.len() - 1]);
            line = lines.next().map_or("", |(_, next)| next);
        }
        whole.push_str(line);
        let property = property(place, &whole)
            .ok_or_else(|| place.error("\\u needs four hexadecimal digits; write a backslash as \\\\"))?;
        properties.push(property);
    }
    Ok(properties)
}

fn property<'a>(place: Place<'a>, line: &str) -> Option<Property<'a>> {
    let (key, rest) = unescape(line, &['=', ':', ' ', '\t', '\x0c'])?;
    let rest = rest.trim_start_matches(SPACE);
    let rest = rest.strip_prefix(['=', ':']).unwrap_or(rest);
    let (value, _) = unescape(rest.trim_start_matches(SPACE), &[])?;
    Some(Property { place, key, value })
}

/// The text up to the first of `ends` that is not escaped, and the rest.
fn unescape<'a>(text: &'a str, ends: &[char]) -> Option<(String, &'a str)> {
    let mut letters = text.chars();
    let mut plain = String::new();
    while !letters.as_str().is_empty() && !letters.as_str().starts_with(ends) {
        plain.push(match letters.next()? {
            '\\' => match letters.next()? {
                't' => '\t',
                'n' => '\n',
                'r' => '\r',
                'f' => '\x0c',
                'u' => {
                    let code = (0..4).try_fold(0, |code, _| Some(code * 16 + letters.next()?.to_digit(16)?))?;
                    char::from_u32(code).unwrap_or(char::REPLACEMENT_CHARACTER)
                }
                other => other,
            },
            other => other,
        });
    }
    Some((plain, letters.as_str()))
}
