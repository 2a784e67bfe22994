//! A text that keeps its changed words in sight when it is cut, on the stage and in the table.

use replicarium_engine::sim::{Content, FileId};
use replicarium_engine::world::View;
use replicarium_session::Session;
use yew::prelude::*;

use crate::contents::{one_line, short_text};
use crate::words::shortened;

/// A longer word is split where it changes.
const WORD_BYTES: usize = 8;
/// A shorter beginning takes no more room than its ellipsis.
const SHORTEST_START: usize = 5;
/// A text up to this length keeps its last word if there is nothing to compare it with.
const LABEL_BYTES: usize = 20;
const PART_CHARACTERS: usize = 60;
const PART_BYTES: usize = 4 * PART_CHARACTERS;

/// A text on one line, split before the first word that has changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Excerpt {
    start: String,
    rest: String,
}

/// The last two different contents that were written to a file, the newer first.
#[must_use]
pub fn recent_contents(file: FileId, session: &Session, view: &View) -> Vec<Content> {
    let operations = view.operations.iter().rev().filter(|operation| operation.file == file);
    let mut written = operations.filter_map(|operation| session.written_by(operation.id));
    let newest = written.next();
    newest.into_iter().chain(written.find(|older| Some(*older) != newest)).cloned().collect()
}

impl Excerpt {
    /// Compares a text with the first of the `recent` contents that differs. Returns `None` if it is not a text.
    #[must_use]
    pub fn new(content: &Content, recent: &[Content]) -> Option<Self> {
        let beginning = short_text(content)?;
        let bytes = content.bytes().trim_ascii_end();
        let Some(other) = recent.iter().find(|other| *other != content) else {
            return Some(Self::from_label(&beginning));
        };
        let same = bytes.iter().zip(other.bytes()).take_while(|(own, other)| own == other).count();
        let (start, rest) = bytes.split_at(word_start(bytes, same.min(bytes.len().saturating_sub(1))));
        let gap = &start[start.trim_ascii_end().len()..];
        let separator = if gap.contains(&b'\n') {
            ", "
        } else if gap.is_empty() && !rest.starts_with(b" ") {
            ""
        } else {
            " "
        };
        let start = part(start) + separator;
        Some(if start.chars().count() < SHORTEST_START {
            Self::whole(beginning)
        } else {
            Self { start, rest: part(rest) }
        })
    }

    /// Short texts mostly differ in their last word.
    #[must_use]
    pub fn from_label(text: &str) -> Self {
        match text.rsplit_once(' ') {
            Some((start, rest)) if text.len() <= LABEL_BYTES && start.chars().count() >= SHORTEST_START => {
                Self { start: format!("{start} "), rest: rest.to_owned() }
            }
            _ => Self::whole(text.to_owned()),
        }
    }

    pub(crate) fn whole(text: String) -> Self {
        Self { start: String::new(), rest: text }
    }

    /// The text in at most so many characters, which must be three or more.
    #[must_use]
    pub fn within(&self, characters: usize) -> String {
        let rest = shortened(&self.rest, characters - usize::from(!self.start.is_empty()));
        shortened(&self.start, characters - rest.chars().count()) + &rest
    }

    /// The whole text, if it has at most so many characters.
    #[must_use]
    pub fn if_within(&self, characters: usize) -> Option<String> {
        Some(format!("{}{}", self.start, self.rest)).filter(|text| text.chars().count() <= characters)
    }

    /// The text for an element of any width.
    pub fn draw(&self) -> Html {
        if self.start.is_empty() {
            return self.rest.clone().into();
        }
        html! { <span class="excerpt"><span>{ self.start.clone() }</span><span>{ self.rest.clone() }</span></span> }
    }
}

fn part(bytes: &[u8]) -> String {
    shortened(&one_line(&String::from_utf8_lossy(&bytes[..bytes.len().min(PART_BYTES)])), PART_CHARACTERS)
}

/// Where the word with this byte starts, or its letter if the word is long.
fn word_start(bytes: &[u8], at: usize) -> usize {
    let near = || at.saturating_sub(WORD_BYTES)..=at;
    let word = near().rfind(|index| *index == 0 || bytes[index - 1].is_ascii_whitespace());
    word.or_else(|| near().rfind(|index| bytes[*index] & 0xc0 != 0x80)).unwrap_or(at)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cut(text: &str, other: &str, characters: usize) -> String {
        let recent = [text, other].map(|one| Content::new(one.as_bytes()));
        Excerpt::new(&recent[0], &recent).unwrap().within(characters)
    }

    #[test]
    fn the_changed_word_is_never_cut() {
        assert_eq!(cut("Meet at 8\n", "Meet at 7\n", 5), "Mee…8");
        assert_eq!(cut("We meet on Friday at the gate", "We meet on Monday at the gate", 11), "…Friday at…");
        assert_eq!(cut("Bob brings the cake", "Ann brings the cake", 8), "Bob bri…");
        assert_eq!(cut("我们明天早上八点见", "我们明天早上七点见", 5), "我…八点见");
        let long = "word ".repeat(400);
        assert_eq!(cut(&format!("{long}new"), &format!("{long}old"), 8), "word…new");
    }

    #[test]
    fn a_text_with_room_stays_whole() {
        assert_eq!(cut("Meet at 8", "Meet at 8 sharp", 20), "Meet at 8");
        assert_eq!(cut("Meet at 8 sharp", "Meet at 8", 20), "Meet at 8 sharp");
        assert_eq!(cut("milk\neggs\n", "milk\n", 20), "milk, eggs");
        assert_eq!(cut("Meet at 8", "", 20), "Meet at 8");
    }
}
