//! An option in `my.cnf`.

/// A prefix that stands for a value, as in `skip-log-bin`.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::files) enum Modifier {
    Enable,
    Disable,
}

pub(in crate::files) struct OptionLine<'t> {
    /// The name without its prefixes, in lower case and with underscores.
    pub name: String,
    pub value: Option<&'t str>,
    pub modifier: Option<Modifier>,
    /// Whether it has the prefix `loose`, with which the server skips an unknown option.
    pub is_loose: bool,
    pub has_uppercase: bool,
}

impl<'t> OptionLine<'t> {
    pub fn parse(line: &'t str) -> Result<Self, &'static str> {
        let code = line.split('#').next().unwrap_or_default();
        let mut sides = code.splitn(2, '=').map(str::trim_ascii);
        let written = sides.next().unwrap_or_default();
        let key = written.to_ascii_lowercase().replace('-', "_");
        if !key.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"_.".contains(&letter)) {
            return Err("expected NAME, NAME = VALUE or [GROUP]");
        }
        let mut name = key.strip_prefix("loose_").unwrap_or(&key);
        let mut modifier = None;
        if let Some((prefix @ ("skip" | "disable" | "enable"), rest)) = name.split_once('_') {
            modifier = Some(if prefix == "enable" { Modifier::Enable } else { Modifier::Disable });
            name = rest;
        }
        Ok(Self {
            name: name.to_owned(),
            value: sides.next().map(unquote),
            modifier,
            is_loose: key.starts_with("loose_"),
            has_uppercase: written.contains(|letter: char| letter.is_ascii_uppercase()),
        })
    }

    /// The value, or the one that its form implies.
    pub fn implied_value(&self) -> &'t str {
        if self.modifier == Some(Modifier::Disable) { "OFF" } else { self.value.unwrap_or("ON") }
    }
}

fn unquote(value: &str) -> &str {
    ['"', '\''].into_iter().find_map(|quote| value.strip_prefix(quote)?.strip_suffix(quote)).unwrap_or(value)
}
