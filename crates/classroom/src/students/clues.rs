//! What a file's path and content say about its author.

use replicarium_engine::text::quoted;

use super::directory::{Directory, Lines};
use super::names;
use crate::intake::{Content, Upload};
use crate::text::is_number;

/// A name or ID of this length is unlikely to appear in a path by chance.
pub const LONG_KEY: usize = 5;
/// A shorter ID is ignored inside a longer name, as in `try-2.toml`.
const PARTIAL_ID_MIN: usize = 4;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Source {
    Folder { depth: usize },
    FileName,
    TypedName,
    TypedId,
}

/// A text that names at least one student on the roster.
#[derive(Clone)]
pub struct Clue<'a> {
    pub source: Source,
    pub text: &'a str,
    /// The longest name or ID that was found in the text.
    pub key: String,
    /// Whether the text has other words too.
    pub is_partial: bool,
    /// Whether its words name different students, such as one by name and another by ID.
    pub is_contradictory: bool,
    pub lines: Lines,
}

impl<'a> Clue<'a> {
    /// The clues in a path, from the outermost folder to the file's name.
    pub fn in_path(directory: &Directory<'_>, upload: &'a Upload) -> Vec<Self> {
        let parts = &upload.place.parts;
        let clues = parts.iter().enumerate().filter_map(|(depth, part)| {
            let source = if depth + 1 == parts.len() { Source::FileName } else { Source::Folder { depth } };
            let stem = part.rsplit_once('.').map_or(part.as_str(), |(stem, _)| stem);
            let whole = Self::whole(directory, source, part).or_else(|| Self::whole(directory, source, stem));
            whole.or_else(|| Self::partial(directory, source, part, &own_words(part, upload)))
        });
        clues.collect()
    }

    pub fn typed(directory: &Directory<'_>, uploads: &[&'a Upload]) -> Vec<Self> {
        let name = uploads.iter().find_map(|upload| Self::whole(directory, Source::TypedName, upload.typed_name()?));
        let id = uploads.iter().find_map(|upload| Self::whole(directory, Source::TypedId, upload.typed_id()?));
        name.into_iter().chain(id).collect()
    }

    fn whole(directory: &Directory<'_>, source: Source, text: &'a str) -> Option<Self> {
        let key = names::key(text);
        let lines = directory.by_key(&key);
        (!lines.is_empty()).then_some(Self { source, text, key, is_partial: false, is_contradictory: false, lines })
    }

    fn partial(directory: &Directory<'_>, source: Source, text: &'a str, words: &[String]) -> Option<Self> {
        let runs = (1..=words.len()).flat_map(|length| words.windows(length));
        let mut keys: Vec<String> = runs.filter(|run| is_distinctive(run)).map(<[String]>::concat).collect();
        keys.retain(|key| !directory.by_key(key).is_empty());
        let mut lines = keys.iter().map(|key| directory.by_key(key)).reduce(|common, next| &common & &next)?;
        let is_contradictory = lines.is_empty();
        if is_contradictory {
            keys.retain(|key| !is_year(key));
            lines = keys.iter().flat_map(|key| directory.by_key(key)).collect();
        }
        let key = keys.into_iter().max_by_key(String::len)?;
        Some(Self { source, text, key, is_partial: true, is_contradictory, lines })
    }

    pub fn is_folder(&self) -> bool {
        matches!(self.source, Source::Folder { .. })
    }

    pub fn may_be_a_year(&self) -> bool {
        self.is_partial && is_year(&self.key)
    }

    pub fn describe(&self) -> String {
        let source = match self.source {
            Source::Folder { .. } => "folder",
            Source::FileName => "file name",
            Source::TypedName => "typed name",
            Source::TypedId => "typed ID",
        };
        format!("the {source} {}", quoted(self.text))
    }
}

/// The words of a name, without the seed that the page writes after the exercise, as in `lose-an-ok-61.toml`.
pub fn own_words(name: &str, upload: &Upload) -> Vec<String> {
    let mut words = names::words(name);
    if let Content::Submission(submission) = &upload.content {
        let default = names::words(&format!("{}-{}", submission.exercise, submission.seed));
        if let Some(start) = words.windows(default.len()).position(|run| run == default) {
            words.remove(start + default.len() - 1);
        }
    }
    words
}

fn is_distinctive(run: &[String]) -> bool {
    match run {
        [word] if word.contains(|letter: char| letter.is_ascii_digit()) => word.len() >= PARTIAL_ID_MIN,
        _ => run.iter().map(String::len).sum::<usize>() >= LONG_KEY,
    }
}

fn is_year(key: &str) -> bool {
    key.len() == 4 && key.starts_with("20") && is_number(key)
}
