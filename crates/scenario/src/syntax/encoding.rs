//! Decodes files as editors and word processors save them: encodings other than UTF-8, curly quotes, no-break spaces.

use toml::de::DeTable;

/// The characters of Windows-1252 from 0x80 to 0x9F. All other bytes are the Unicode characters of the same number.
const WINDOWS_1252: [char; 32] = [
    '€', '\u{81}', '‚', 'ƒ', '„', '…', '†', '‡', 'ˆ', '‰', 'Š', '‹', 'Œ', '\u{8d}', 'Ž', '\u{8f}', '\u{90}', '‘', '’',
    '“', '”', '•', '–', '—', '˜', '™', 'š', '›', 'œ', '\u{9d}', 'ž', 'Ÿ',
];
const CURLY_DOUBLE: [char; 3] = ['“', '”', '„'];
const CURLY_SINGLE: [char; 3] = ['‘', '’', '‚'];
const NO_BREAK: [char; 3] = ['\u{a0}', '\u{2007}', '\u{202f}'];

/// The decoded text of a TOML file, and what had to be corrected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decoded {
    /// The text. Every line keeps its number.
    pub text: String,
    /// What was unusual, to follow the name of the file, as in `is saved as UTF-16`. None for plain UTF-8.
    pub irregularity: Option<String>,
}

impl Decoded {
    /// Decodes the bytes of a TOML file. `None` if they are not text.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let Self { text, irregularity } = Self::verbatim(bytes)?;
        let mut found: Vec<String> = irregularity.into_iter().collect();
        // If the text is already valid TOML, its curly quotes are intentional.
        let is_typeset = typography(&text).is_some() && DeTable::parse(&text).is_err();
        let (text, replaced) = if is_typeset { straighten(&text) } else { (text, Vec::new()) };
        found.extend(replaced.iter().map(|what| format!("has {what}")));
        Some(Self { text, irregularity: (!found.is_empty()).then(|| found.join(" and ")) })
    }

    /// Decodes the bytes of any text file, and leaves its quotes and spaces as they are. `None` if they are not text.
    #[must_use]
    pub fn verbatim(bytes: &[u8]) -> Option<Self> {
        let (text, encoding) = decode(bytes)?;
        Some(Self { text, irregularity: encoding.map(|name| format!("is saved as {name}")) })
    }

    /// A one-line note on what was unusual about this file.
    #[must_use]
    pub fn note(&self, file: &str) -> Option<String> {
        self.irregularity.as_ref().map(|what| format!("{file} {what}; it was read as plain text"))
    }
}

/// A hint about typographic characters in this line that TOML doesn't accept.
pub(crate) fn typography(line: &str) -> Option<&'static str> {
    if line.contains(CURLY_DOUBLE) || line.contains(CURLY_SINGLE) {
        Some("the line has curly quotes; TOML needs straight ones (\")")
    } else {
        line.contains(NO_BREAK).then_some("the line has a no-break space; replace it with an ordinary space")
    }
}

/// The text, and the name of its encoding unless that is UTF-8.
fn decode(bytes: &[u8]) -> Option<(String, Option<&'static str>)> {
    let utf16 = |bytes: &[u8], unit: fn([u8; 2]) -> u16| {
        let (pairs, rest) = bytes.as_chunks::<2>();
        let text: String = char::decode_utf16(pairs.iter().copied().map(unit)).collect::<Result<_, _>>().ok()?;
        rest.is_empty().then_some((text, Some("UTF-16")))
    };
    let (text, encoding) = match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes)?,
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes)?,
        // TOML begins with an ASCII character, so UTF-16 shows without a byte order mark too.
        [1..=255, 0, ..] => utf16(bytes, u16::from_le_bytes)?,
        [0, 1..=255, ..] => utf16(bytes, u16::from_be_bytes)?,
        _ => match str::from_utf8(bytes) {
            Ok(text) => return Some((text.strip_prefix('\u{feff}').unwrap_or(text).to_owned(), None)),
            Err(_) => (bytes.iter().copied().map(windows_1252).collect(), Some("Windows-1252")),
        },
    };
    let is_binary = |letter: char| letter.is_control() && !letter.is_ascii_whitespace();
    (!text.contains(is_binary)).then_some((text, encoding))
}

fn windows_1252(byte: u8) -> char {
    if (0x80..0xa0).contains(&byte) { WINDOWS_1252[usize::from(byte - 0x80)] } else { char::from(byte) }
}

/// Straightens the quotes around strings and replaces no-break spaces outside them. Returns the text and what was
/// replaced. The contents of strings and comments are unchanged.
fn straighten(text: &str) -> (String, Vec<&'static str>) {
    let mut plain = String::new();
    let mut has_quotes = false;
    let mut has_spaces = false;
    let mut rest = text;
    while let Some(letter) = rest.chars().next() {
        let mut length = letter.len_utf8();
        if NO_BREAK.contains(&letter) {
            has_spaces = true;
            plain.push(' ');
        } else if letter == '#' {
            length = rest.find('\n').unwrap_or(rest.len());
            plain.push_str(&rest[..length]);
        } else if let Some(string) = QuotedString::at_start_of(rest) {
            has_quotes |= !rest.starts_with(&string.plain);
            length = string.length;
            plain.push_str(&string.plain);
        } else {
            plain.push(letter);
        }
        rest = &rest[length..];
    }
    let found = [(has_quotes, "curly quotes"), (has_spaces, "no-break spaces")];
    (plain, found.into_iter().filter_map(|(is_found, what)| is_found.then_some(what)).collect())
}

/// A string of TOML, between straight or curly quotes.
struct QuotedString {
    /// The string with straight quotes.
    plain: String,
    /// Its length in the text, in bytes.
    length: usize,
}

impl QuotedString {
    fn at_start_of(text: &str) -> Option<Self> {
        let first = text.chars().next()?;
        let (straight, curly) = [('"', CURLY_DOUBLE), ('\'', CURLY_SINGLE)]
            .into_iter()
            .find(|(straight, curly)| first == *straight || curly.contains(&first))?;
        let is_quote = |letter: char| letter == straight || curly.contains(&letter);
        let count = if text.chars().take(3).filter(|letter| is_quote(*letter)).count() == 3 { 3 } else { 1 };
        let after_quotes = |text: &'_ str| {
            let quotes = text.chars().take(count).take_while(|letter| is_quote(*letter));
            (quotes.clone().count() == count).then(|| quotes.map(char::len_utf8).sum::<usize>())
        };
        let start = after_quotes(text)?;
        let mut is_escaped = false;
        let mut curly_end = None;
        let mut straight_end = None;
        for (at, letter) in text.char_indices().skip(count) {
            if letter == '\n' && count == 1 {
                break;
            }
            if !is_escaped && let Some(length) = after_quotes(&text[at..]) {
                let end = at + length;
                if letter == straight {
                    straight_end = Some((at, end));
                    break;
                }
                // A curly quote closes the string only if the value ends after it.
                let next = text[end..].trim_start_matches(|letter| letter == ' ' || NO_BREAK.contains(&letter));
                if next.is_empty() || next.starts_with([',', ']', '}', '=', '#', '\r', '\n']) {
                    curly_end.get_or_insert((at, end));
                    if first != straight {
                        break;
                    }
                }
            }
            is_escaped = letter == '\\' && straight == '"' && !is_escaped;
        }
        let (inside_end, length) = straight_end.or(curly_end)?;
        let quotes = straight.to_string().repeat(count);
        Some(Self { plain: format!("{quotes}{}{quotes}", &text[start..inside_end]), length })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAIN: &str = "name = \"Étudiant’s 5 € “copy”\" # it’s mine\nwrite = { file = \"a\", text = 'b' }\n";

    fn read(bytes: &[u8]) -> (String, String) {
        let decoded = Decoded::from_bytes(bytes).expect("it is text");
        (decoded.text, decoded.irregularity.unwrap_or_default())
    }

    #[test]
    fn utf_8_is_read_as_it_is_with_the_curly_quotes_inside_its_strings() {
        assert_eq!(read(PLAIN.as_bytes()), (PLAIN.to_owned(), String::new()));
        assert_eq!(read(format!("\u{feff}{PLAIN}").as_bytes()), (PLAIN.to_owned(), String::new()));
    }

    #[test]
    fn utf_16_is_read_in_both_byte_orders_with_and_without_a_mark() {
        for text in [PLAIN.to_owned(), format!("\u{feff}{PLAIN}")] {
            for order in [u16::to_le_bytes, u16::to_be_bytes] {
                let bytes: Vec<u8> = text.encode_utf16().flat_map(order).collect();
                assert_eq!(read(&bytes), (PLAIN.to_owned(), "is saved as UTF-16".to_owned()));
            }
        }
    }

    #[test]
    fn windows_1252_is_read_with_its_own_quotes() {
        let expected = "is saved as Windows-1252 and has curly quotes";
        assert_eq!(read(b"a = \x93\xc9 \x80\x94\n"), ("a = \"É €\"\n".to_owned(), expected.to_owned()));
    }

    #[test]
    fn only_the_quotes_around_strings_and_the_spaces_between_them_are_replaced() {
        let typeset = "name\u{a0}= “Étudiant’s 5 € “copy”” # it’s mine\nwrite = { file = \"a”, text = ‘b’ }\n";
        assert_eq!(read(typeset.as_bytes()), (PLAIN.to_owned(), "has curly quotes and has no-break spaces".to_owned()));
        let long = "a = “““one\n“two” three”””\nb = \"1\u{a0}s\"\n";
        assert_eq!(read(long.as_bytes()).0, "a = \"\"\"one\n“two” three\"\"\"\nb = \"1\u{a0}s\"\n");
    }

    #[test]
    fn binary_data_and_truncated_utf_16_are_not_text() {
        assert_eq!(Decoded::from_bytes(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"), None);
        assert_eq!(Decoded::from_bytes(b"\xff\xfea\0b"), None);
    }
}
