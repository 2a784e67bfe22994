//! Decodes the files of exercises and courses.

use replicarium_scenario::Decoded;

/// Decodes a file as the command line does, however its editor saved it.
pub(crate) fn decode(file: &str, bytes: &[u8]) -> Result<Decoded, String> {
    Decoded::from_bytes(bytes).ok_or_else(|| format!("{file} is not a text file"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_encodings_and_curly_quotes_are_read() {
        assert_eq!(decode("a.toml", b"\xff\xfea\0=\x001\0").unwrap().text, "a=1");
        assert_eq!(decode("a.toml", b"a =\xa0\x93caf\xe9\x94").unwrap().text, "a = \"café\"");
        assert_eq!(decode("a.toml", b"\x89PNG\r\n\x1a\n\0").unwrap_err(), "a.toml is not a text file");
    }
}
