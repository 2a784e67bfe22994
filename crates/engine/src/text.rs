//! Makes untrusted text, such as names and titles, safe to display: on one line, with control, bidirectional and
//! invisible characters escaped, and truncated in messages.
//!
//! JSON output needs none of this. It has its own escaping, and must preserve every text.

use std::borrow::Cow;
use std::fmt::Write as _;

/// The maximum number of characters of a text that a message quotes.
pub const SHOWN_LIMIT_CHARACTERS: usize = 80;

/// Escapes control characters, line breaks, bidirectional controls and invisible characters. Joiners are kept, because
/// some scripts and emoji need them.
///
/// ```
/// assert_eq!(replicarium_engine::text::visible("a\u{1b}[31m\nb"), "a\\u{1b}[31m\\nb");
/// ```
#[must_use]
pub fn visible(text: &str) -> Cow<'_, str> {
    if text.chars().all(is_harmless) { Cow::Borrowed(text) } else { Cow::Owned(escaped(text, is_harmless)) }
}

/// Like [`visible`], but truncates a long text and appends its length.
#[must_use]
pub fn shortened(text: &str) -> Cow<'_, str> {
    match beginning(text) {
        None => visible(text),
        Some((beginning, characters)) => Cow::Owned(format!("{}… ({characters} characters)", visible(beginning))),
    }
}

/// Like [`shortened`], in quotation marks so that even an empty text shows. Quotation marks and backslashes in the text
/// are escaped too.
///
/// ```
/// assert_eq!(replicarium_engine::text::quoted("notes.txt"), "\"notes.txt\"");
/// ```
#[must_use]
pub fn quoted(text: &str) -> String {
    let is_plain = |letter: char| is_harmless(letter) && !matches!(letter, '"' | '\\');
    match beginning(text) {
        None => format!("\"{}\"", escaped(text, is_plain)),
        Some((beginning, characters)) => format!("\"{}…\" ({characters} characters)", escaped(beginning, is_plain)),
    }
}

/// Whether a character is safe to display without escaping.
#[must_use]
pub fn is_harmless(letter: char) -> bool {
    let is_invisible = matches!(
        letter,
        // The soft hyphen, bidirectional controls, line and paragraph separators, zero-width spaces, invisible
        // operators, the byte order mark, annotations, and tags.
        '\u{ad}' | '\u{61c}' | '\u{180e}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}' | '\u{feff}' | '\u{fff9}'..='\u{fffb}' | '\u{e0000}'..='\u{e007f}'
    );
    !letter.is_control() && !is_invisible
}

/// Whether a character is a bidirectional embedding, override or isolate, which reorders the text around it.
/// Right-to-left scripts need none of them.
#[must_use]
pub fn turns_direction(letter: char) -> bool {
    matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

fn escaped(text: &str, is_plain: impl Fn(char) -> bool) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in text.chars() {
        if is_plain(letter) {
            escaped.push(letter);
        } else {
            // Writing to a `String` can't fail.
            let _ = write!(escaped, "{}", letter.escape_default());
        }
    }
    escaped
}

/// The prefix of a long text that is shown, and the text's length in characters. `None` if all of it is shown.
fn beginning(text: &str) -> Option<(&str, usize)> {
    let (end, _) = text.char_indices().nth(SHOWN_LIMIT_CHARACTERS)?;
    Some((&text[..end], text.chars().count()))
}

/// A number with its noun, as in "1 update" and "2 updates".
#[must_use]
pub fn counted(number: u64, noun: &str) -> String {
    if number == 1 { format!("1 {noun}") } else { format!("{number} {noun}s") }
}

/// Joins items as in a sentence: "S1, S2 and S3".
#[must_use]
pub fn listed<T: std::fmt::Display>(items: &[T]) -> String {
    listed_with(items, " and ")
}

pub(crate) fn listed_with<T: std::fmt::Display>(items: &[T], conjunction: &str) -> String {
    let mut text = String::new();
    for (place, item) in items.iter().enumerate() {
        let before = match place {
            0 => "",
            last if last + 1 == items.len() => conjunction,
            _ => ", ",
        };
        let _ = write!(text, "{before}{item}");
    }
    text
}

/// Names a backup after "the", as in "backup nightly". One whose name is "backup" gets that word only once.
#[must_use]
pub fn backup_noun(name: &str) -> String {
    if name == "backup" { name.to_owned() } else { format!("backup {name}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_and_bidirectional_characters_are_escaped() {
        assert_eq!(visible("\u{1b}]0;title\u{7}"), "\\u{1b}]0;title\\u{7}");
        assert_eq!(visible("a\r\nb\tc\u{0}\u{7f}\u{9b}2J"), "a\\r\\nb\\tc\\u{0}\\u{7f}\\u{9b}2J");
        assert_eq!(visible("a\u{2028}b\u{85}"), "a\\u{2028}b\\u{85}");
        for turning in ['\u{61c}', '\u{200e}', '\u{200f}', '\u{202a}', '\u{202e}', '\u{2066}', '\u{2069}'] {
            assert_eq!(visible(&turning.to_string()), format!("\\u{{{:x}}}", u32::from(turning)));
        }
        assert_eq!(visible("pass\u{200b}word\u{feff}\u{e0041}"), "pass\\u{200b}word\\u{feff}\\u{e0041}");
    }

    #[test]
    fn texts_of_any_script_stay_as_they_are() {
        for text in
            ["Stürme: \"ja\" \\ nein", "日本語\u{3000}。", "שלום", "e\u{301}", "👩\u{200d}👩\u{200d}👧 ❤\u{fe0f}"]
        {
            assert!(matches!(visible(text), Cow::Borrowed(same) if same == text), "{text}");
        }
    }

    #[test]
    fn a_quotation_shows_where_a_text_begins_and_ends() {
        assert_eq!(quoted(""), "\"\"");
        assert_eq!(quoted(" a\"\\\n"), "\" a\\\"\\\\\\n\"");
    }

    #[test]
    fn a_long_text_is_truncated_and_its_length_shown() {
        let long = "é".repeat(5_000);
        let beginning = "é".repeat(SHOWN_LIMIT_CHARACTERS);
        assert_eq!(quoted(&long), format!("\"{beginning}…\" (5000 characters)"));
        assert_eq!(shortened(&long), format!("{beginning}… (5000 characters)"));
        assert_eq!(
            (quoted(&beginning), shortened(&beginning)),
            (format!("\"{beginning}\""), beginning.as_str().into())
        );
    }
}
