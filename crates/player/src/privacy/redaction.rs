//! Replaces private contents by filler of the same size, so that the run has the same events.

use replicarium_engine::sim::Content;
use replicarium_scenario::toml_string;
use replicarium_session::{LinkError, rewrite_link};
use replicarium_stage::scene::short_text;

use super::PrivateFile;

const FILLER: &str = "Not shared";

struct Replacement<'a> {
    content: &'a Content,
    filler: String,
}

/// Puts filler in place of the contents of some private files.
pub struct Redaction<'a>(Vec<Replacement<'a>>);

impl<'a> Redaction<'a> {
    /// Withholds these files.
    #[must_use]
    pub fn new(withheld: &'a [PrivateFile]) -> Self {
        let contents = withheld.iter().flat_map(|file| &file.contents);
        let replacement = |(content, number)| Replacement { content, filler: filler(content, number) };
        Self(contents.zip(1..).map(replacement).collect())
    }

    /// The filler for withheld contents, or else the contents themselves.
    #[must_use]
    pub fn content(&self, content: &Content) -> Content {
        match self.0.iter().find(|one| one.content == content) {
            Some(replacement) => Content::new(replacement.filler.as_bytes()),
            None => content.clone(),
        }
    }

    /// The text of a scenario without the withheld contents.
    #[must_use]
    pub fn source(&self, source: &str) -> String {
        self.0.iter().fold(source.to_owned(), |source, one| one.apply(&source))
    }
}

/// The link without the contents of these files.
///
/// # Errors
/// If it has any, and exceeds the limits of a link.
pub fn redacted_link(link: &str, withheld: &[PrivateFile]) -> Result<String, LinkError> {
    if withheld.is_empty() {
        return Ok(link.to_owned());
    }
    let redaction = Redaction::new(withheld);
    rewrite_link(link, |content: &Content| redaction.content(content), |source: &str| redaction.source(source))
}

/// The number keeps the versions of a file apart, even if they are short.
fn filler(content: &Content, number: usize) -> String {
    let size = content.bytes().len();
    let label = if number == 1 { FILLER.to_owned() } else { format!("{number}: {FILLER}") };
    label.chars().chain(std::iter::repeat(' ')).take(size).collect()
}

impl Replacement<'_> {
    /// A generated scenario has the text in its writes and expectations, and its captions may quote the beginning.
    fn apply(&self, source: &str) -> String {
        let Ok(text) = str::from_utf8(self.content.bytes()) else { return source.to_owned() };
        let field = |text: &str| format!("text = {}", toml_string(text));
        let quotation = |text: &str| toml_string(&format!("“{text}”")).trim_matches('"').to_owned();
        let source = source.replace(&field(text), &field(&self.filler));
        match short_text(self.content) {
            Some(beginning) => source.replace(&quotation(&beginning), &quotation(self.filler.trim_end())),
            None => source,
        }
    }
}
