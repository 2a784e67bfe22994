//! The text of a scenario as a TOML document that remembers where each field stands, and what was set over it.

use core::fmt;
use std::borrow::Cow;

use replicarium_engine::text::{quoted, shortened};
use serde::de::DeserializeOwned;
use toml::Spanned;
use toml::de::{DeArray, DeTable, DeValue};

use super::error::{Problem, ScenarioError, ScenarioPlace};
use super::older::{modern_key, modernise, modernise_override};
use super::reader::{self, one_line};
use super::{encoding, line_ends};

/// A setting that is made over the file's own: a key such as `protocol.acks` and a value such as `none`.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Override {
    /// The field, as in `protocol.acks` or `clients[1].workload.rate`, where entries are counted from 1.
    pub key: String,
    /// Its value in TOML; what is no TOML counts as a text, so that `20 ms` needs no quotation marks.
    pub value: String,
}

impl Override {
    /// Reads the line in which one is given: a key, an equals sign and a value.
    #[must_use]
    pub fn from_line(line: &str) -> Option<Self> {
        let (key, value) = line.split_once('=')?;
        let (key, value) = (key.trim(), value.trim());
        (!key.is_empty()).then(|| Self { key: modern_key(key).into_owned(), value: value.to_owned() })
    }
}

impl Override {
    /// The same with its key as it is called now.
    pub(super) fn modern(&self) -> Self {
        Self { key: modern_key(&self.key).into_owned(), value: self.value.clone() }
    }
}

impl fmt::Display for Override {
    /// The line in which it is given, as in `protocol.acks=none`.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}={}", self.key, self.value)
    }
}

/// A document.
pub struct Document<'a> {
    file: &'a str,
    source: &'a str,
    root: Spanned<DeTable<'a>>,
    /// Each override with the offset at which its value stands, as if it followed on the source.
    overrides: Vec<(usize, &'a Override)>,
}

/// The key of an override's own little document.
const KEY: &str = "value";
/// The most steps of the key of an override: no field lies as deep, and each step is one of the stack's.
const STEPS_LIMIT: usize = 16;

/// One step on the way to a field.
enum Step<'a> {
    Key(&'a str),
    /// Counted from 1.
    Entry(usize),
}

impl<'a> Document<'a> {
    /// Reads a text and sets the overrides over it.
    ///
    /// `placed` are the overrides as `place` makes them.
    ///
    /// # Errors
    /// If the text is not TOML, or an override's key leads nowhere.
    pub fn parse(
        file: &'a str,
        source: &'a str,
        overrides: &'a [Override],
        placed: &'a [String],
    ) -> Result<Self, ScenarioError> {
        let mut root = line_ends::parse(source).map_err(|error| {
            let place = error.span().map_or(ScenarioPlace::Whole, |span| line(source, span.start));
            let text = if let ScenarioPlace::Line(number) = place { source.lines().nth(number - 1) } else { None };
            let cause = text.and_then(encoding::typography).map(|cause| format!("; {cause}")).unwrap_or_default();
            let message = format!("invalid TOML: {}{cause}", one_line(error.message()));
            ScenarioError { file: file.to_owned(), place, field: String::new(), message }
        })?;
        modernise(root.get_mut());
        let mut document = Self { file, source, root, overrides: Vec::new() };
        for (one, placed) in overrides.iter().zip(placed) {
            let value = value(placed);
            let offset = value.span().start;
            set(&mut document.root, &one.key, value).map_err(|message| ScenarioError {
                file: file.to_owned(),
                place: ScenarioPlace::Set(shown(one)),
                field: one.key.clone(),
                message,
            })?;
            modernise_override(document.root.get_mut(), &one.key);
            document.overrides.push((offset, one));
        }
        Ok(document)
    }

    /// The outermost table.
    #[must_use]
    pub fn root(&self) -> &DeTable<'a> {
        self.root.get_ref()
    }

    /// Reads the document as a value.
    ///
    /// # Errors
    /// If a field is unknown, missing or of the wrong form.
    pub fn read<T: DeserializeOwned>(&self) -> Result<T, ScenarioError> {
        reader::read(&self.root).map_err(|fault| {
            // What has no place of its own is missing at the top.
            let Some(offset) = fault.offset else {
                let (file, field) = (self.file.to_owned(), String::new());
                return ScenarioError { file, place: ScenarioPlace::Whole, field, message: fault.explained("") };
            };
            let field = self.field_at(offset).unwrap_or_default();
            let message = fault.explained(&field);
            ScenarioError { file: self.file.to_owned(), place: self.place(&field, offset), field, message }
        })
    }

    /// Says where the field of a problem stands.
    #[must_use]
    pub fn locate(&self, problem: Problem) -> ScenarioError {
        let Problem { field, message } = problem;
        let place = self.offset_of(&field).map_or(ScenarioPlace::Whole, |offset| self.place(&field, offset));
        ScenarioError { file: self.file.to_owned(), place, field, message }
    }

    /// Who is to blame for what is wrong with a field that stands at this offset: an override of the field or of a
    /// part of it, or else a line.
    fn place(&self, field: &str, offset: usize) -> ScenarioPlace {
        let is_there = |(start, _): &&(usize, &Override)| *start <= offset;
        let is_part = |(_, one): &&(usize, &Override)| {
            one.key.strip_prefix(field).is_some_and(|rest| !field.is_empty() && rest.starts_with(['.', '[']))
        };
        let guilty = self.overrides.iter().rev().find(is_there);
        match guilty.or_else(|| self.overrides.iter().rev().find(is_part)) {
            Some((_, one)) => ScenarioPlace::Set(shown(one)),
            None => line(self.source, offset),
        }
    }

    /// Whether what stands at this offset is of an override.
    fn is_set(&self, offset: usize) -> bool {
        self.overrides.first().is_some_and(|(first, _)| *first <= offset)
    }

    /// The field that stands at this offset: the innermost whose key or value does.
    fn field_at(&self, offset: usize) -> Option<String> {
        let mut best: Option<(usize, String)> = None;
        search_table(self.root.get_ref(), "", offset, &mut best);
        best.map(|(_, field)| field)
    }

    /// Where a field stands, or the innermost field around it that there is.
    fn offset_of(&self, field: &str) -> Option<usize> {
        let mut offset = None;
        let mut table = Some(self.root.get_ref());
        let mut array: Option<&DeArray<'_>> = None;
        for step in steps(field).ok()? {
            let value = match step {
                Step::Key(key) => {
                    let Some((spanned, value)) = table.and_then(|table| table.get_key_value(key)) else { break };
                    // The key of a table stands where its header is, which is what people look for. A value that was
                    // set over the file's own still has the file's key, which is not to blame.
                    let start = value.span().start;
                    offset = Some(if self.is_set(start) { start } else { spanned.span().start });
                    value
                }
                Step::Entry(number) => {
                    let Some(value) = array.and_then(|array| array.get(number.checked_sub(1)?)) else { break };
                    offset = Some(value.span().start);
                    value
                }
            };
            table = value.get_ref().as_table();
            array = value.get_ref().as_array();
        }
        offset
    }
}

/// Reads the text of one entry that has no time of its own, as if it were at the beginning.
pub(super) fn read_entry<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    let mut root =
        line_ends::parse(text).map_err(|error| format!("this is not a command: {}", one_line(error.message())))?;
    let now = Spanned::new(0..0, DeValue::String(Cow::Borrowed("0 s")));
    if root.get_mut().insert(Spanned::new(0..0, Cow::Borrowed("time")), now).is_some() {
        return Err("time: an immediate command can't have a time".to_owned());
    }
    reader::read(&root).map_err(|fault| {
        let mut best = None;
        if let Some(offset) = fault.offset {
            search_table(root.get_ref(), "", offset, &mut best);
        }
        let field = best.map(|(_, field)| field).filter(|field| field != "time");
        field.map_or_else(
            || one_line(&fault.message),
            |field| format!("{field}: {}", fault.explained(&format!("at.{field}"))),
        )
    })
}

/// The overrides as lines of TOML, each after so many spaces that no value's span is one of the file or of another.
pub(super) fn place(source: &str, overrides: &[Override]) -> Vec<String> {
    let mut offset = source.len() + 1;
    let mut placed = Vec::new();
    for one in overrides {
        let line = format!("{}{KEY}={}", " ".repeat(offset), one.value);
        offset = line.len() + 1;
        placed.push(line);
    }
    placed
}

fn shown(one: &Override) -> String {
    format!("{} = {}", shortened(&one.key), shortened(&one.value))
}

fn line(source: &str, offset: usize) -> ScenarioPlace {
    let before = source.bytes().take(offset).filter(|byte| *byte == b'\n').count();
    ScenarioPlace::Line(before + 1)
}

fn search_table(table: &DeTable<'_>, outer: &str, offset: usize, best: &mut Option<(usize, String)>) {
    for (key, value) in table {
        let name = key.get_ref();
        let field = if outer.is_empty() { name.to_string() } else { format!("{outer}.{name}") };
        consider(key.span(), &field, offset, best);
        search_value(value, &field, offset, best);
    }
}

fn search_value(value: &Spanned<DeValue<'_>>, field: &str, offset: usize, best: &mut Option<(usize, String)>) {
    consider(value.span(), field, offset, best);
    match value.get_ref() {
        DeValue::Table(table) => search_table(table, field, offset, best),
        DeValue::Array(array) => {
            for (number, entry) in (1..).zip(array.iter()) {
                search_value(entry, &format!("{field}[{number}]"), offset, best);
            }
        }
        _ => {}
    }
}

fn consider(span: core::ops::Range<usize>, field: &str, offset: usize, best: &mut Option<(usize, String)>) {
    let size = span.len();
    if span.contains(&offset) && best.as_ref().is_none_or(|(least, _)| size <= *least) {
        *best = Some((size, field.to_owned()));
    }
}

/// The steps to a field such as `clients[1].workload.rate`, or what is wrong with how it is written.
fn steps(field: &str) -> Result<Vec<Step<'_>>, String> {
    let malformed = || "expected a key such as policy.failover or clients[1].zone".to_owned();
    let mut steps = Vec::new();
    for part in field.split('.') {
        let (key, mut entries) = part.split_at(part.find('[').unwrap_or(part.len()));
        if key.is_empty() {
            return Err(malformed());
        }
        steps.push(Step::Key(key));
        while let Some((digits, rest)) = entries.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
            let number = digits.parse().ok().filter(|number: &usize| *number > 0);
            steps.push(Step::Entry(number.ok_or_else(malformed)?));
            entries = rest;
        }
        if !entries.is_empty() {
            return Err(malformed());
        }
        if steps.len() > STEPS_LIMIT {
            return Err(format!("expected a key of at most {STEPS_LIMIT} segments (policy.failover has two)"));
        }
    }
    Ok(steps)
}

/// A value as TOML or, where it is none, as a text.
fn value(placed: &str) -> Spanned<DeValue<'_>> {
    if let Ok(table) = line_ends::parse(placed) {
        let mut table = table.into_inner();
        if let (Some(value), true) = (table.remove(KEY), table.is_empty()) {
            return value;
        }
    }
    let start = placed.len() - placed.trim_start().len() + KEY.len() + 1;
    Spanned::new(start..placed.len(), DeValue::String(Cow::Borrowed(&placed[start..])))
}

/// Sets a field of a table, and makes the tables on the way to it.
fn set<'a>(root: &mut Spanned<DeTable<'a>>, key: &str, value: Spanned<DeValue<'a>>) -> Result<(), String> {
    let steps = steps(key)?;
    let span = value.span();
    let mut place: Option<&mut Spanned<DeValue<'a>>> = None;
    for (index, step) in steps.iter().enumerate() {
        let next_is_entry = matches!(steps.get(index + 1), Some(Step::Entry(_)));
        let empty = || {
            let empty = if next_is_entry { DeValue::Array(DeArray::new()) } else { DeValue::Table(DeTable::new()) };
            Spanned::new(span.clone(), empty)
        };
        let inner = match (step, place) {
            (Step::Key(name), None) => entry_of(root.get_mut(), name, empty),
            (Step::Key(name), Some(outer)) => match outer.get_mut() {
                DeValue::Table(table) => entry_of(table, name, empty),
                other => {
                    return Err(format!("a value of type {} has no field {}", other.type_str(), quoted(name)));
                }
            },
            (Step::Entry(number), Some(outer)) => match outer.get_mut() {
                DeValue::Array(array) => {
                    let length = array.len();
                    if *number == length + 1 {
                        array.push(empty());
                    }
                    array.get_mut(number - 1).ok_or_else(|| format!("there is no entry {number}, only {length}"))?
                }
                other => return Err(format!("a value of type {} has no entries", other.type_str())),
            },
            (Step::Entry(_), None) => return Err("a key must begin with a name".to_owned()),
        };
        place = Some(inner);
    }
    if let Some(place) = place {
        *place = value;
    }
    Ok(())
}

fn entry_of<'t, 'a>(
    table: &'t mut DeTable<'a>,
    name: &str,
    empty: impl FnOnce() -> Spanned<DeValue<'a>>,
) -> &'t mut Spanned<DeValue<'a>> {
    // An error of an unknown field is one of its key, so the key stands where the value does.
    let made = empty();
    let key = Spanned::new(made.span(), Cow::Owned(name.to_owned()));
    table.entry(key).or_insert(made)
}
