//! The `[[bad]]` entries: values that replication allows, but the application does not.

use replicarium_engine::notation::Whole;
use serde::Deserialize;

use crate::Scenario;
use crate::error::Problem;
use crate::limits::at_most;
use crate::syntax::texts;

const ENTRIES_LIMIT: usize = 20;
const LABEL_LIMIT_CHARACTERS: usize = 16;
const TEXT_LIMIT_CHARACTERS: usize = 100;

type Limit = Whole<i64, -1_000_000_000_000, 1_000_000_000_000>;

/// A value that is bad for the application. Give one of `below`, `above`, `contains` and `returns`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "BadValue"))]
pub(crate) struct BadValueForm {
    /// One of the initial files.
    file: String,
    /// The mark on a bad copy, of at most 16 characters.
    label: String,
    /// The file is a whole number below this one.
    below: Option<Limit>,
    /// The file is a whole number above this one.
    above: Option<Limit>,
    /// The file contains this text.
    contains: Option<String>,
    /// An up-to-date copy has this line again, although an acknowledged write removed it.
    returns: Option<String>,
}

/// A value that the stage marks.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct BadValue {
    /// The name of its file.
    pub file: String,
    /// Its mark.
    pub label: String,
    /// What makes it bad.
    pub test: ValueTest,
}

/// What makes a value bad.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum ValueTest {
    /// It is a smaller number.
    Below(i64),
    /// It is a larger number.
    Above(i64),
    /// It contains this text.
    Contains(String),
    /// It has this line, which was removed.
    Returns(String),
}

impl ValueTest {
    /// Whether a file's contents match. Only the run can tell whether a line was removed before.
    #[must_use]
    pub fn matches(&self, contents: &[u8]) -> bool {
        match self {
            Self::Below(limit) => number(contents).is_some_and(|value| value < *limit),
            Self::Above(limit) => number(contents).is_some_and(|value| value > *limit),
            Self::Contains(part) => String::from_utf8_lossy(contents).contains(part.as_str()),
            Self::Returns(item) => String::from_utf8_lossy(contents).lines().any(|line| line == item),
        }
    }
}

fn number(contents: &[u8]) -> Option<i64> {
    str::from_utf8(contents).ok()?.trim().parse().ok()
}

/// Validates the entries, and with a scenario their files too.
pub(crate) fn bad_values(forms: &[BadValueForm], scenario: Option<&Scenario>) -> Result<Vec<BadValue>, Problem> {
    at_most("bad", forms.len(), ENTRIES_LIMIT)?;
    let mut all = Vec::new();
    for (index, form) in forms.iter().enumerate() {
        let field = |key: &str| format!("bad[{}]{key}", index + 1);
        let refuse = |key, message: &str| Err(Problem::new(field(key), message));
        let text = |key, text: &str| texts::check(&field(key), text, TEXT_LIMIT_CHARACTERS).map(|()| text.to_owned());
        texts::check(&field(".label"), &form.label, LABEL_LIMIT_CHARACTERS)?;
        let test = match (form.below, form.above, &form.contains, &form.returns) {
            (Some(limit), None, None, None) => ValueTest::Below(limit.0),
            (None, Some(limit), None, None) => ValueTest::Above(limit.0),
            (None, None, Some(part), None) => ValueTest::Contains(text(".contains", part)?),
            (None, None, None, Some(item)) if item.contains('\n') => {
                return refuse(".returns", "expected one line, without a line break");
            }
            (None, None, None, Some(item)) => ValueTest::Returns(text(".returns", item)?),
            _ => return refuse("", "expected exactly one of below, above, contains and returns"),
        };
        match scenario.map(|scenario| scenario.files.iter().find(|(name, ..)| *name == form.file)) {
            Some(None) => return refuse(".file", "expected the name of one of the [[files]]"),
            Some(Some((_, content, _))) if form.below.or(form.above).is_some() && number(content.bytes()).is_none() => {
                return refuse(".file", "below and above need a file whose text is a whole number; use contains");
            }
            _ => all.push(BadValue { file: form.file.clone(), label: form.label.clone(), test }),
        }
    }
    Ok(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(entry: &str) -> Result<Scenario, String> {
        let files = "files = [{ name = 'n', text = '1' }, { name = 't', text = '$1' }]";
        Scenario::parse("a.toml", &format!("version = 2\n{files}\nbad = [{{ {entry} }}]"))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn an_entry_that_could_never_match_is_refused_with_its_place() {
        for (entry, expected) in [
            ("file = 'n', label = 'x'", "bad[1]: expected exactly one"),
            ("file = 'n', label = 'x', below = 0, above = 9", "bad[1]: expected exactly one"),
            ("file = 'm', label = 'x', below = 0", "bad[1].file: expected the name"),
            ("file = 't', label = 'x', below = 0", "bad[1].file: below and above need"),
            ("file = 't', label = '', contains = 'a'", "bad[1].label: expected a text of 1 to 16"),
            ("file = 't', label = 'x', contains = ''", "bad[1].contains: expected a text"),
            ("file = 't', label = 'x', returns = \"a\\n\"", "bad[1].returns: expected one line"),
        ] {
            let error = parse(entry).unwrap_err();
            assert!(error.contains(expected), "{entry}: {error}");
        }
    }

    #[test]
    fn an_entry_is_no_setting_but_stays_with_the_design() {
        let scenario = parse("file = 'n', label = 'x', below = -2").unwrap();
        assert!(scenario.named_settings().iter().all(|(key, _)| !key.starts_with("bad")));
        let design = Scenario::parse("b.toml", &format!("version = 2\n{}", scenario.design_text())).unwrap();
        let test = &design.presentation.bad[0].test;
        assert_eq!([b"-3\n", b"-2\n", b"low"].map(|value| test.matches(value)), [true, false, false]);
    }
}
