//! Parses EDN, and the other forms that Clojure's printer puts into Jepsen's files.
//!
//! Only the structure must be right. Numbers and escapes are checked when a form is used as a key or a value, so
//! nothing that the printer wrote into an ignored field can fail the file.

use std::borrow::Cow;

use super::decoder::INVALID;
use super::error::ReadError;
use super::input::{NOT_TEXT, too_long};

/// Bounds the recursion. Exceptions in ignored fields nest deeper than values may.
const DEPTH_LIMIT: usize = 128;

pub(super) enum Form<'a> {
    Nil,
    /// Without its colon.
    Keyword(&'a str),
    Text(Cow<'a, str>),
    /// A number, symbol, character or regular expression, as it was written.
    Atom(Cow<'a, str>),
    /// A vector or a list. Clojure considers the two equal.
    Sequence(Vec<Form<'a>>),
    Set(Vec<Form<'a>>),
    /// Keys and values, alternating.
    Map(Vec<Form<'a>>),
    Tagged(&'a str, Box<Form<'a>>),
    /// Holds the reason why it can't be a key or a value.
    Invalid(&'static str),
}

impl Form<'_> {
    /// The name of a keyword, or of the string that JSON has in its place.
    pub fn name(&self) -> Option<&str> {
        match self {
            Self::Keyword(name) => Some(name),
            Self::Text(text) => Some(text.strip_prefix(':').unwrap_or(text)),
            _ => None,
        }
    }
}

#[derive(Clone, Copy)]
pub(super) enum SyntaxError {
    Incomplete,
    Unmatched,
    TooDeep,
}

impl SyntaxError {
    /// `is_whole` says whether the parser saw all the text that the entry could have.
    pub fn at(self, line: usize, is_whole: bool) -> ReadError {
        let message = match self {
            Self::Incomplete if is_whole => {
                "This entry is incomplete. Check for a missing value, quote or bracket.".into()
            }
            Self::Incomplete => too_long(line).message + " Check also for a missing quote or bracket.",
            Self::Unmatched => "This entry has an unmatched bracket. Check its brackets and quotes.".into(),
            Self::TooDeep => format!("This entry is nested more than {DEPTH_LIMIT} levels deep. Use simpler values."),
        };
        ReadError::at(line, message)
    }
}

/// The first form of `text`, and the text after it.
pub(super) fn parse(text: &str) -> Result<(Form<'_>, &str), SyntaxError> {
    let mut parser = Parser { rest: text };
    Ok((parser.form(0)?, parser.rest))
}

/// The text after any whitespace, commas and comments.
pub(super) fn skip_blanks(mut text: &str) -> &str {
    loop {
        text = text.trim_start_matches(is_blank);
        if !text.starts_with(';') {
            return text;
        }
        text = &text[text.find('\n').unwrap_or(text.len())..];
    }
}

pub(super) fn is_blank(character: char) -> bool {
    character.is_whitespace() || character == ','
}

struct Parser<'a> {
    rest: &'a str,
}

impl<'a> Parser<'a> {
    fn form(&mut self, depth: usize) -> Result<Form<'a>, SyntaxError> {
        if depth > DEPTH_LIMIT {
            return Err(SyntaxError::TooDeep);
        }
        self.skip_ignored(depth)?;
        Ok(match self.rest.as_bytes() {
            [] | [b'#' | b'\\'] => return Err(SyntaxError::Incomplete),
            [b']' | b')' | b'}', ..] => return Err(SyntaxError::Unmatched),
            [b'[', ..] => Form::Sequence(self.items(1, ']', depth)?),
            [b'(', ..] => Form::Sequence(self.items(1, ')', depth)?),
            [b'{', ..] => Form::Map(self.items(1, '}', depth)?),
            [b'#', b'{', ..] => Form::Set(self.items(2, '}', depth)?),
            [b'"', ..] => string(self.quoted(1)?),
            [b'#', b'"', ..] => atom(self.quoted(2)?),
            [b'#', b'<', ..] => atom(self.unreadable()?),
            [b'#', next, ..] if !matches!(next, b'#' | b'\'') => {
                let tag = self.token();
                Form::Tagged(tag, Box::new(self.form(depth + 1)?))
            }
            _ => atom(self.token()),
        })
    }

    /// Skips blanks, forms after `#_`, and metadata.
    fn skip_ignored(&mut self, depth: usize) -> Result<(), SyntaxError> {
        loop {
            self.rest = skip_blanks(self.rest);
            let Some(rest) = self.rest.strip_prefix("#_").or_else(|| self.rest.strip_prefix('^')) else {
                return Ok(());
            };
            self.rest = rest;
            self.form(depth + 1)?;
        }
    }

    fn take(&mut self, length: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(length);
        self.rest = rest;
        taken
    }

    fn items(&mut self, opening: usize, closing: char, depth: usize) -> Result<Vec<Form<'a>>, SyntaxError> {
        self.take(opening);
        let mut items = Vec::new();
        loop {
            self.skip_ignored(depth)?;
            if self.rest.starts_with(closing) {
                self.take(1);
                return Ok(items);
            }
            items.push(self.form(depth + 1)?);
        }
    }

    fn token(&mut self) -> &'a str {
        // A character literal may be a delimiter, as in `\(`.
        let mut characters = self.rest.char_indices().skip(if self.rest.starts_with('\\') { 2 } else { 1 });
        let end = characters
            .find(|&(_, next)| is_blank(next) || matches!(next, '[' | ']' | '(' | ')' | '{' | '}' | '"' | ';'));
        self.take(end.map_or(self.rest.len(), |(index, _)| index))
    }

    /// A string or a regular expression, with its quotes.
    fn quoted(&mut self, opening: usize) -> Result<&'a str, SyntaxError> {
        let mut index = opening;
        loop {
            match self.rest.as_bytes().get(index).ok_or(SyntaxError::Incomplete)? {
                b'"' => return Ok(self.take(index + 1)),
                b'\\' => index += 2,
                _ => index += 1,
            }
        }
    }

    /// `#<Class text>`, which is how Clojure printed Java objects before 1.7.
    fn unreadable(&mut self) -> Result<&'a str, SyntaxError> {
        let mut open = 0_usize;
        for (index, pair) in self.rest.as_bytes().windows(2).enumerate() {
            match pair {
                [_, b'<'] => open += 1,
                [b'-' | b'=', b'>'] => {}
                [_, b'>'] if open == 1 => return Ok(self.take(index + 2)),
                [_, b'>'] => open -= 1,
                _ => {}
            }
        }
        Err(SyntaxError::Incomplete)
    }
}

fn atom(token: &str) -> Form<'_> {
    match token {
        "nil" => Form::Nil,
        _ if token.contains(INVALID) => Form::Invalid(NOT_TEXT),
        _ => token.strip_prefix(':').map_or(Form::Atom(token.into()), Form::Keyword),
    }
}

fn string(quoted: &str) -> Form<'_> {
    let text = &quoted[1..quoted.len() - 1];
    if text.contains(INVALID) {
        Form::Invalid(NOT_TEXT)
    } else if text.contains('\\') {
        let invalid = Form::Invalid("A string in this entry has an invalid escape. Write a backslash as \\\\.");
        unescape(text).map_or(invalid, |text| Form::Text(text.into()))
    } else {
        Form::Text(text.into())
    }
}

/// Works on UTF-16, since two `\u` escapes may form one character.
fn unescape(mut text: &str) -> Option<String> {
    let mut units = Vec::new();
    while let Some((before, after)) = text.split_once('\\') {
        units.extend(before.encode_utf16());
        let (unit, length) = match *after.as_bytes().first()? {
            b'u' => (u16::from_str_radix(after.get(1..5)?, 16).ok()?, 5),
            b'n' => (0x0a, 1),
            b'r' => (0x0d, 1),
            b't' => (0x09, 1),
            b'b' => (0x08, 1),
            b'f' => (0x0c, 1),
            byte @ (b'"' | b'\\') => (byte.into(), 1),
            _ => return None,
        };
        units.push(unit);
        text = &after[length..];
    }
    units.extend(text.encode_utf16());
    String::from_utf16(&units).ok()
}
