//! Turns a file's bytes into text, piece by piece.

use encoding_rs::{DecoderResult, UTF_8};

/// Replaces bytes that are not text. A log may have them in its other lines, so the parsers decide.
pub(super) const INVALID: char = '\0';

/// Reads UTF-8, or the encoding that a byte order mark names.
pub(super) struct Decoder(encoding_rs::Decoder);

impl Default for Decoder {
    fn default() -> Self {
        Self(UTF_8.new_decoder())
    }
}

impl Decoder {
    /// Appends the text of the next piece. An empty piece ends the file.
    pub fn decode(&mut self, mut bytes: &[u8], text: &mut String) {
        let is_last = bytes.is_empty();
        loop {
            text.reserve(self.0.max_utf8_buffer_length_without_replacement(bytes.len()).unwrap_or_default());
            let (result, read) = self.0.decode_to_string_without_replacement(bytes, text, is_last);
            bytes = &bytes[read..];
            match result {
                DecoderResult::InputEmpty => return,
                DecoderResult::Malformed(..) => text.push(INVALID),
                DecoderResult::OutputFull => {}
            }
        }
    }
}

/// Whether every other byte at the start is zero, which is how UTF-16 stores ASCII.
pub(super) fn is_unmarked_utf16(text: &str) -> bool {
    matches!(text.as_bytes(), [1..=127, 0, 1..=127, 0, ..] | [0, 1..=127, 0, 1..=127, ..])
}

#[cfg(test)]
mod tests {
    use crate::formats::read;

    #[test]
    fn utf16_without_its_mark_is_named() {
        for text in ["{\"client\":\"C1\"}\n", "\n[{:process 0}]", "0 :invoke :write 1\n"] {
            for order in [u16::to_le_bytes, u16::to_be_bytes] {
                let bytes: Vec<u8> = text.encode_utf16().flat_map(order).collect();
                assert!(read(&bytes).is_err_and(|error| error.message.contains("UTF-16")), "{text}");
            }
        }
    }
}
