//! Turns a file's bytes into text, piece by piece.

/// Replaces bytes that are not text. A log may have them in its other lines, so the parsers decide.
pub(super) const INVALID: char = '\0';

#[derive(Clone, Copy)]
enum Encoding {
    Utf8,
    Utf16(fn([u8; 2]) -> u16),
}

#[derive(Default)]
pub(super) struct Decoder {
    encoding: Option<Encoding>,
    /// The start of a character whose end is in the next piece.
    pending: Vec<u8>,
}

impl Decoder {
    /// Appends the text of the next piece.
    pub fn decode(&mut self, bytes: &[u8], text: &mut String) {
        self.pending.extend_from_slice(bytes);
        let (encoding, mark) = match (self.encoding, &self.pending[..]) {
            (Some(encoding), _) => (encoding, 0),
            (None, [] | [0xff | 0xfe | 0xef] | [0xef, 0xbb]) => return,
            (None, [0xff, 0xfe, ..]) => (Encoding::Utf16(u16::from_le_bytes), 2),
            (None, [0xfe, 0xff, ..]) => (Encoding::Utf16(u16::from_be_bytes), 2),
            (None, [0xef, 0xbb, 0xbf, ..]) => (Encoding::Utf8, 3),
            (None, _) => (Encoding::Utf8, 0),
        };
        self.encoding = Some(encoding);
        let used = match encoding {
            Encoding::Utf8 => utf8(&self.pending[mark..], text),
            Encoding::Utf16(unit) => utf16(&self.pending[mark..], unit, text),
        };
        self.pending.drain(..mark + used);
    }

    /// Marks a character that the end of the file cut off.
    pub fn finish(&self, text: &mut String) {
        text.extend((!self.pending.is_empty()).then_some(INVALID));
    }
}

/// Returns the number of bytes that it decoded.
fn utf8(bytes: &[u8], text: &mut String) -> usize {
    let mut used = 0;
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        used += chunk.valid().len();
        if used + chunk.invalid().len() < bytes.len() {
            text.push(INVALID);
            used += chunk.invalid().len();
        }
    }
    used
}

/// Returns the number of bytes that it decoded.
fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16, text: &mut String) -> usize {
    let mut pairs = bytes.as_chunks().0;
    if let [before @ .., last] = pairs
        && (0xd800..0xdc00).contains(&unit(*last))
    {
        pairs = before;
    }
    text.extend(char::decode_utf16(pairs.iter().copied().map(unit)).map(|character| character.unwrap_or(INVALID)));
    2 * pairs.len()
}
