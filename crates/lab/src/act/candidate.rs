//! A scenario file and the result of parsing it.

use std::sync::Arc;

use replicarium_engine::sim::Content;
use replicarium_scenario::{Decoded, Scenario};

/// A file that may become the running scenario.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Candidate {
    pub(crate) name: String,
    pub(crate) content: Content,
    /// The scenario, or an error message with the line and field.
    pub(crate) read: Result<Arc<Scenario>, String>,
    /// A note about an unusual encoding.
    pub(crate) note: Option<String>,
    /// Whether it was dropped like any other file, so that it may be stored as data instead.
    pub(crate) may_be_stored: bool,
}

impl Candidate {
    /// A file that was chosen as a scenario.
    pub(crate) fn chosen(name: String, bytes: &[u8]) -> Self {
        let decoded = Decoded::from_bytes(bytes);
        let note = decoded.as_ref().and_then(|decoded| decoded.note(&name)).map(|note| format!("{note}."));
        let read = match decoded {
            Some(decoded) => Scenario::parse(&name, &decoded.text).map(Arc::new).map_err(|error| format!("{error}.")),
            None => Err(format!("{name} is not a text file. Save it as plain text.")),
        };
        Self { name, content: Content::new(bytes), read, note, may_be_stored: false }
    }

    /// A dropped file, if it looks like a scenario.
    pub(crate) fn dropped(name: &str, bytes: &[u8]) -> Option<Self> {
        let is_meant = Decoded::from_bytes(bytes).is_some_and(|decoded| Scenario::is_meant(name, &decoded.text));
        is_meant.then(|| Self { may_be_stored: true, ..Self::chosen(name.to_owned(), bytes) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_encoding_is_read_with_a_note_and_binary_is_refused() {
        let candidate =
            Candidate::dropped("slow.toml", b"version = 2\ntitle = \"\xc9t\xe9\"").expect("it is a scenario");
        assert_eq!(candidate.read.map(|scenario| scenario.title.clone()), Ok("Été".to_owned()));
        assert_eq!(candidate.note.as_deref(), Some("slow.toml is saved as Windows-1252; it was read as plain text."));
        let picture = Candidate::chosen("slow.toml".to_owned(), b"\x89PNG\r\n\x1a\n");
        assert_eq!(picture.read, Err("slow.toml is not a text file. Save it as plain text.".to_owned()));
    }

    #[test]
    fn an_error_names_the_file_line_and_field() {
        let text = Scenario::all()[0].source.replace("verdict = \"safe\"", "verdict = \"fine\"");
        let sentence = Candidate::chosen("mine.toml".to_owned(), text.as_bytes()).read.expect_err("there is a mistake");
        assert!(sentence.starts_with("mine.toml, line ") && sentence.ends_with('.'), "{sentence}");
        assert!(sentence.contains(", expect[1].verdict: ") && sentence.contains("expected \"safe\""), "{sentence}");
    }

    #[test]
    fn only_a_scenario_is_offered_as_one() {
        assert!(Candidate::dropped("Cargo.toml", b"[package]\nversion = \"1.0.0\"\n").is_none());
        let text = &Scenario::all()[0].source;
        let candidate = Candidate::dropped("mine.toml", text.as_bytes()).expect("it is a scenario");
        assert!(candidate.read.is_ok_and(|scenario| scenario.slug() == "mine") && candidate.may_be_stored);
    }
}
