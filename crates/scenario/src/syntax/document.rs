//! A scenario's TOML document, with its overrides and the position of each field.

use core::fmt;
use std::borrow::Cow;

use replicarium_engine::notation::Names;
use replicarium_engine::text::{quoted, shortened};
use serde::de::DeserializeOwned;
use toml::Spanned;
use toml::de::{DeArray, DeTable, DeValue};

use crate::error::{Problem, ScenarioError, ScenarioPlace};
use crate::syntax::deserializer::{self, ReadError, one_line};
use crate::syntax::legacy::{modern_key, modernise, modernise_override};
use crate::syntax::{line_ends, names};
use crate::system;

/// A setting that overrides the file's own: a key such as `protocol.acks` and a value such as `none`.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Override {
    /// The field, as in `protocol.acks` or `clients[1].workload.rate`, where entries are counted from 1.
    pub key: String,
    /// Its value in TOML. Invalid TOML is taken as a string, so `20 ms` needs no quotes.
    pub value: String,
}

impl Override {
    /// Parses a line of the form `key = value`.
    #[must_use]
    pub fn from_line(line: &str) -> Option<Self> {
        let (key, value) = line.split_once('=')?;
        let key = key.trim();
        let value = value.trim();
        (!key.is_empty()).then(|| Self { key: modern_key(key).into_owned(), value: value.to_owned() })
    }

    /// This override with its key in the current format version.
    pub(crate) fn modern(&self) -> Self {
        Self { key: modern_key(&self.key).into_owned(), value: self.value.clone() }
    }
}

impl fmt::Display for Override {
    /// Formats it as `protocol.acks=none`.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}={}", self.key, self.value)
    }
}

/// A parsed TOML document with its overrides applied.
pub struct Document<'a> {
    file: &'a str,
    source: &'a str,
    root: Spanned<DeTable<'a>>,
    /// Each override with the offset of its value, as if it were appended to the source.
    overrides: Vec<(usize, &'a Override)>,
    /// The entries of `cluster.zones` before the overrides.
    written_zones: Vec<String>,
}

/// The key in the one-line document that an override is parsed as.
const KEY: &str = "value";
/// The maximum number of segments in an override's key. No field is that deep, and each segment uses stack space.
const STEPS_LIMIT: usize = 16;

/// One segment of a field path.
enum Step<'a> {
    Key(&'a str),
    /// Counted from 1.
    Entry(usize),
}

impl<'a> Document<'a> {
    /// Parses a text and applies the overrides.
    ///
    /// `placed` is the result of `place` for these overrides.
    ///
    /// # Errors
    /// If the text is not TOML, or an override's key is not a valid path.
    pub fn parse(
        file: &'a str,
        source: &'a str,
        overrides: &'a [Override],
        placed: &'a [String],
    ) -> Result<Self, ScenarioError> {
        let mut root = line_ends::parse(source).map_err(|error| {
            let place = error.span().map_or(ScenarioPlace::Whole, |span| line(source, span.start));
            let text = if let ScenarioPlace::Line(number) = place { source.lines().nth(number - 1) } else { None };
            let cause = text.and_then(pasting_hint).map_or_default(|cause| format!("; {cause}"));
            let message = format!("invalid TOML: {}{cause}", one_line(error.message()));
            ScenarioError { file: file.to_owned(), place, field: String::new(), message }
        })?;
        modernise(root.get_mut());
        let written_zones = names::zones(root.get_ref());
        let mut document = Self { file, source, root, overrides: Vec::new(), written_zones };
        document.flatten_system()?;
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
            document.flatten_system()?;
        }
        Ok(document)
    }

    fn flatten_system(&mut self) -> Result<(), ScenarioError> {
        system::flatten(self.root.get_mut()).map_err(|problem| self.locate(problem))
    }

    /// Adds the preset of the scenario's `[system]`, if it has one. The document borrows its text from `buffer`.
    pub(crate) fn with_preset(mut self, buffer: &'a mut String) -> Result<Self, ScenarioError> {
        *buffer = system::preset_text(self.root()).map_err(|problem| self.locate(problem))?;
        system::merge(self.root.get_mut(), buffer).map_err(|problem| self.locate(problem))?;
        Ok(self)
    }

    /// The outermost table.
    #[must_use]
    pub fn root(&self) -> &DeTable<'a> {
        self.root.get_ref()
    }

    /// The outermost table, in a form that means the same without the text and the overrides that it came from.
    pub(crate) fn into_root(self) -> DeTable<'a> {
        let mut root = self.root.into_inner();
        names::pin_zones(&mut root, &self.written_zones);
        root
    }

    /// The names that a scenario gives to its servers, zones and clients.
    pub(crate) fn names(&self) -> Result<Names, ScenarioError> {
        let mut names = names::read(self.root(), &self.written_zones).map_err(|problem| self.locate(problem))?;
        match system::words(self.root()).map(|words| words.coordinator) {
            Some("election" | "arbiter") => names.set_stand_in("replica set"),
            Some("operator") => names.set_stand_in("operator's tooling"),
            _ => {}
        }
        Ok(names)
    }

    /// Deserializes the document.
    ///
    /// # Errors
    /// If a field is unknown, missing or of the wrong form.
    pub fn read<T: DeserializeOwned>(&self) -> Result<T, ScenarioError> {
        deserializer::read(&self.root).map_err(|error| self.locate_read_error(&error))
    }

    /// The error of [`Self::read`], if its cause is a field that `T` doesn't have.
    #[must_use]
    pub fn unknown_field<T: DeserializeOwned>(&self) -> Option<ScenarioError> {
        let error = deserializer::read::<T>(&self.root).err()?;
        error.is_unknown_field.then(|| self.locate_read_error(&error))
    }

    fn locate_read_error(&self, error: &ReadError) -> ScenarioError {
        let file = self.file.to_owned();
        // An error without an offset is a missing top-level field.
        let Some(offset) = error.offset else {
            return ScenarioError {
                file,
                place: ScenarioPlace::Whole,
                field: String::new(),
                message: error.explained(""),
            };
        };
        let field = self.field_at(offset).unwrap_or_default();
        let message = error.explained(&field);
        ScenarioError { file, place: self.place(&field, offset), field, message }
    }

    /// Looks up the position of a problem's field.
    #[must_use]
    pub fn locate(&self, problem: Problem) -> ScenarioError {
        let Problem { field, message } = problem;
        let place = self.offset_of(&field).map_or(ScenarioPlace::Whole, |offset| self.place(&field, offset));
        ScenarioError { file: self.file.to_owned(), place, field, message }
    }

    /// The origin of the field at this offset: an override of the field or of a part of it, or else a line of the file.
    fn place(&self, field: &str, offset: usize) -> ScenarioPlace {
        let starts_before = |(start, _): &&(usize, &Override)| *start <= offset;
        let is_part = |(_, one): &&(usize, &Override)| {
            one.key.strip_prefix(field).is_some_and(|rest| !field.is_empty() && rest.starts_with(['.', '[']))
        };
        let culprit = self.overrides.iter().rev().find(starts_before);
        match culprit.or_else(|| self.overrides.iter().rev().find(is_part)) {
            Some((_, one)) => ScenarioPlace::Set(shown(one)),
            None => line(self.source, offset),
        }
    }

    /// Whether this offset belongs to an override.
    fn is_set(&self, offset: usize) -> bool {
        self.overrides.first().is_some_and(|(first, _)| *first <= offset)
    }

    /// The innermost field whose key or value contains this offset.
    fn field_at(&self, offset: usize) -> Option<String> {
        let mut best: Option<(usize, String)> = None;
        search_table(self.root.get_ref(), "", offset, &mut best);
        best.map(|(_, field)| field)
    }

    /// The offset of a field, or of its innermost ancestor that exists.
    fn offset_of(&self, field: &str) -> Option<usize> {
        let mut offset = None;
        let mut table = Some(self.root.get_ref());
        let mut array: Option<&DeArray<'_>> = None;
        for step in steps(field).ok()? {
            let value = match step {
                Step::Key(key) => {
                    let Some((spanned, value)) = table.and_then(|table| table.get_key_value(key)) else { break };
                    // Point to the key, which for a table is its header. An overridden value still has the file's key,
                    // so point to the value instead.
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

/// Parses one `[[at]]` entry that has no time, giving it the time zero.
pub(crate) fn read_entry<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    let mut root =
        line_ends::parse(text).map_err(|error| format!("this is not a command: {}", one_line(error.message())))?;
    let now = Spanned::new(0..0, DeValue::String(Cow::Borrowed("0 s")));
    if root.get_mut().insert(Spanned::new(0..0, Cow::Borrowed("time")), now).is_some() {
        return Err("time: an immediate command can't have a time".to_owned());
    }
    deserializer::read(&root).map_err(|error| {
        let mut best = None;
        if let Some(offset) = error.offset {
            search_table(root.get_ref(), "", offset, &mut best);
        }
        let field = best.map(|(_, field)| field).filter(|field| field != "time");
        field.map_or_else(
            || one_line(&error.message),
            |field| format!("{field}: {}", error.explained(&format!("at.{field}"))),
        )
    })
}

/// The overrides as lines of TOML, each padded with spaces so that its spans don't overlap those of the file or of
/// another override.
pub(crate) fn place(source: &str, overrides: &[Override]) -> Vec<String> {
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

/// Splits a field path such as `clients[1].workload.rate` into segments.
fn steps(field: &str) -> Result<Vec<Step<'_>>, String> {
    // The name of a system's setting may contain dots.
    if let Some((system::SYSTEM, name)) = field.split_once('.') {
        return Ok(vec![Step::Key(system::SYSTEM), Step::Key(name.trim_matches(['"', '\'']))]);
    }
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

/// Parses a value as TOML, or else takes it as a string.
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

/// Sets a field, creating any missing tables on its path.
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
    // An unknown-field error points to the key, so the key gets the value's span.
    let made = empty();
    let key = Spanned::new(made.span(), Cow::Owned(name.to_owned()));
    table.entry(key).or_insert(made)
}

/// Text that is copied from a web page or a word processor may have parts that TOML doesn't accept.
fn pasting_hint(line: &str) -> Option<&'static str> {
    if ["```", "~~~"].iter().any(|fence| line.trim_start().starts_with(fence)) {
        Some("the line is a Markdown code fence; keep only the lines between the two fences")
    } else if line.contains(['“', '”', '„', '‘', '’', '‚']) {
        Some("the line has curly quotes; TOML needs straight ones (\")")
    } else if line.contains(['\u{a0}', '\u{2007}', '\u{202f}']) {
        Some("the line has a no-break space; replace it with an ordinary space")
    } else {
        None
    }
}
