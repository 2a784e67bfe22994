//! A scenario file and the result of parsing it.

use std::sync::Arc;

use replicarium_engine::sim::Content;
use replicarium_scenario::{Scenario, decode_text};

/// A file that may become the running scenario.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Candidate {
    pub(crate) name: String,
    pub(crate) content: Content,
    /// The scenario, or an error message with the line and field.
    pub(crate) read: Result<Arc<Scenario>, String>,
    /// Whether it was dropped like any other file, so that it may be stored as data instead.
    pub(crate) may_be_stored: bool,
}

impl Candidate {
    /// A file that was chosen as a scenario.
    pub(crate) fn chosen(name: String, bytes: &[u8]) -> Self {
        let read = match decode_text(&name, bytes) {
            Ok(text) => Scenario::parse(&name, &text).map(Arc::new).map_err(|error| format!("{error}.")),
            Err(error) => Err(format!("{error}.")),
        };
        Self { name, content: Content::new(bytes), read, may_be_stored: false }
    }

    /// A dropped file, if it looks like a scenario.
    pub(crate) fn dropped(name: &str, bytes: &[u8]) -> Option<Self> {
        // A scenario in another encoding gets its error too.
        let text = decode_text(name, bytes).unwrap_or_else(|_| String::from_utf8_lossy(bytes).into_owned());
        let is_meant = Scenario::is_meant(name, &text);
        is_meant.then(|| Self { may_be_stored: true, ..Self::chosen(name.to_owned(), bytes) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scenario_in_another_encoding_is_refused_with_its_line() {
        let candidate =
            Candidate::dropped("slow.toml", b"version = 2\ntitle = \"\xc9t\xe9\"").expect("it is a scenario");
        assert!(candidate.read.is_err_and(|error| error.starts_with("slow.toml, line 2: this is not UTF-8 text")));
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
