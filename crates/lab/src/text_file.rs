//! Decodes the files of exercises and courses.

use replicarium_scenario::Decoded;

/// Decodes a file that is published or edited verbatim, and so has to be plain UTF-8. The error says what was found
/// instead.
pub(crate) fn plain_text(file: &str, bytes: &[u8]) -> Result<String, String> {
    match Decoded::from_bytes(bytes) {
        Some(Decoded { text, irregularity: None }) => Ok(text),
        Some(Decoded { irregularity: Some(what), .. }) => {
            Err(format!("{file} {what}; save it as UTF-8, with straight quotes and ordinary spaces"))
        }
        None => Err(format!("{file} is not a text file")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_names_the_encoding() {
        assert_eq!(plain_text("a.toml", b"a = 1"), Ok("a = 1".to_owned()));
        let error = plain_text("a.toml", b"\xff\xfea\0=\x001\0").unwrap_err();
        assert!(error.starts_with("a.toml is saved as UTF-16; save it as UTF-8"), "{error}");
    }
}
