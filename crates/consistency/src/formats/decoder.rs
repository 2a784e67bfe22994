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
