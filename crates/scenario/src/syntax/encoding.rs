//! Turns the bytes of a user's file into text.

use thiserror::Error;

/// A file whose bytes are no text in a Unicode encoding.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{file}, line {line}: this is not UTF-8 text; save the file with the encoding UTF-8")]
pub struct NotText {
    file: String,
    line: usize,
}

/// Reads UTF-8, or the encoding that a byte order mark names.
///
/// # Errors
/// If a byte is invalid in that encoding, or zero, as in binary data and in UTF-16 without its mark.
pub fn decode_text(file: &str, bytes: &[u8]) -> Result<String, NotText> {
    let (text, _, is_malformed) = encoding_rs::UTF_8.decode(bytes);
    let is_invalid = |letter| letter == '\0' || (is_malformed && letter == char::REPLACEMENT_CHARACTER);
    match text.lines().position(|line| line.contains(is_invalid)) {
        Some(index) => Err(NotText { file: file.to_owned(), line: index + 1 }),
        None => Ok(text.into_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "id,name\n1,Анна “Zoë”\n";

    #[test]
    fn a_byte_order_mark_chooses_the_encoding_and_is_dropped() {
        let marked = format!("\u{feff}{TEXT}");
        let utf16 = |order: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(order).collect::<Vec<u8>>();
        for bytes in [TEXT.into(), marked.clone().into(), utf16(u16::to_le_bytes), utf16(u16::to_be_bytes)] {
            assert_eq!(decode_text("a.csv", &bytes).as_deref(), Ok(TEXT));
        }
    }

    #[test]
    fn other_bytes_are_refused_with_their_line() {
        let unmarked: Vec<u8> = TEXT.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let windows_1251: &[u8] = b"id,name\n1,\xc0\xed\xed\xe0\n";
        let one_bad_byte = [TEXT.as_bytes(), b"2,Ren\xe9\n"].concat();
        for (bytes, line) in [(&*unmarked, 1), (windows_1251, 2), (&one_bad_byte, 3), (b"\x89PNG", 1)] {
            assert_eq!(decode_text("a.csv", bytes), Err(NotText { file: "a.csv".to_owned(), line }));
        }
    }
}
