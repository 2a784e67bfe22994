//! A file means the same with CRLF line ends as with LF. The TOML parser would keep them in multi-line strings.

use std::borrow::Cow;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// The text with LF line ends.
#[must_use]
pub fn with_lf(source: &str) -> Cow<'_, str> {
    if source.contains("\r\n") { Cow::Owned(source.replace("\r\n", "\n")) } else { Cow::Borrowed(source) }
}

/// Parses TOML, with LF for the line ends inside its strings. An escaped `\r` stays, and spans refer to `source`.
pub(crate) fn parse(source: &str) -> Result<Spanned<DeTable<'_>>, toml::de::Error> {
    let mut root = DeTable::parse(source)?;
    if source.contains("\r\n") {
        for (_, value) in root.get_mut().iter_mut() {
            normalize(value, source);
        }
    }
    Ok(root)
}

fn normalize(value: &mut Spanned<DeValue<'_>>, source: &str) {
    let span = value.span();
    match value.get_mut() {
        DeValue::String(text) => {
            if let Some(Cow::Owned(literal)) = source.get(span).map(with_lf)
                && let Ok(DeValue::String(plain)) = DeValue::parse(&literal).map(Spanned::into_inner)
            {
                *text = Cow::Owned(plain.into_owned());
            }
        }
        DeValue::Array(values) => values.iter_mut().for_each(|value| normalize(value, source)),
        DeValue::Table(table) => table.iter_mut().for_each(|(_, value)| normalize(value, source)),
        DeValue::Integer(_) | DeValue::Float(_) | DeValue::Boolean(_) | DeValue::Datetime(_) => {}
    }
}
