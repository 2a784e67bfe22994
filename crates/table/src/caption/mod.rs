//! A caption: a few sentences with their emphasis.

mod story_claim;
mod topic;

use std::ops::Range;

use replicarium_scenario::StoryStep;

pub use self::story_claim::StoryClaim;
pub use self::topic::Topic;

/// The characters of the table's first line, which has one outcome.
pub const HEADLINE_LIMIT: usize = 60;
/// The characters of its second line, which has the rest of the caption and the advice.
pub const DETAIL_LIMIT: usize = 110;

/// How a part of a caption is emphasized.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// Not at all.
    Plain,
    /// Emphasized, but neither good nor bad news.
    Strong,
    /// Good news.
    Good,
    /// Bad news.
    Bad,
}

/// What the caption says.
#[derive(Clone, Debug, Eq)]
pub struct Caption {
    /// What it is about.
    pub topic: Topic,
    /// Its text, in parts.
    pub parts: Vec<(Tone, String)>,
    /// What a story's narrator states in it. The claims of a table stand beside its caption.
    pub claims: Vec<StoryClaim>,
}

/// Captions are equal if they read the same, so that a reader isn't given the same text twice.
impl PartialEq for Caption {
    fn eq(&self, other: &Self) -> bool {
        self.topic == other.topic && self.parts == other.parts
    }
}

impl Caption {
    /// A caption without any sentence yet.
    #[must_use]
    pub fn empty(topic: Topic) -> Self {
        Self { topic, parts: Vec::new(), claims: Vec::new() }
    }

    /// A caption without emphasis.
    #[must_use]
    pub fn plain(topic: Topic, text: &str) -> Self {
        Self { topic, parts: vec![(Tone::Plain, text.to_owned())], claims: Vec::new() }
    }

    /// The text of a step of a story.
    pub fn from_step(step: &StoryStep) -> Self {
        let part = |(is_bold, text): &(bool, String)| (if *is_bold { Tone::Strong } else { Tone::Plain }, text.clone());
        Self { topic: Topic::Step, parts: step.parts.iter().map(part).collect(), claims: Vec::new() }
    }

    /// What it states about the run.
    #[must_use]
    pub fn claims(&self) -> &[StoryClaim] {
        &self.claims
    }

    /// Its text without the emphasis.
    #[must_use]
    pub fn text(&self) -> String {
        self.parts.iter().map(|(_, text)| text.as_str()).collect()
    }

    /// Its first sentence.
    #[must_use]
    pub fn headline(&self) -> Self {
        self.slice(0..self.headline_end())
    }

    /// What follows its first sentence.
    #[must_use]
    pub fn rest(&self) -> Self {
        self.slice(self.headline_end() + 1..usize::MAX)
    }

    /// The offset of the space after the first sentence, or else the length of the text.
    fn headline_end(&self) -> usize {
        let text = self.text();
        let ends_sentence = |end: &usize| text[..*end].ends_with(['.', '?', '!', '…']);
        let end = if self.topic == Topic::Step {
            text.match_indices(' ').map(|(offset, _)| offset).find(ends_sentence)
        } else {
            // A file's name may have a period and a space, so only a space between two parts counts.
            self.spans().filter(|(.., part)| *part == " ").map(|(offset, ..)| offset).find(ends_sentence)
        };
        end.unwrap_or(text.len())
    }

    /// The parts with their offsets in the text.
    fn spans(&self) -> impl Iterator<Item = (usize, Tone, &str)> {
        self.parts.iter().scan(0, |end, (tone, part)| {
            let start = *end;
            *end += part.len();
            Some((start, *tone, part.as_str()))
        })
    }

    fn slice(&self, bytes: Range<usize>) -> Self {
        let parts = self.spans().filter_map(|(offset, tone, part)| {
            let [start, end] = [bytes.start, bytes.end].map(|bound| bound.saturating_sub(offset).min(part.len()));
            (start < end).then(|| (tone, part[start..end].to_owned()))
        });
        Self { topic: self.topic, parts: parts.collect(), claims: Vec::new() }
    }

    /// How long it takes to read, in milliseconds: a moment to notice it, then about 250 words a minute.
    pub fn reading_ms(&self) -> f64 {
        let characters = u32::try_from(self.text().chars().count()).unwrap_or(u32::MAX);
        (700.0 + 40.0 * f64::from(characters)).min(8_000.0)
    }

    /// Records a claim, and returns its part of the sentence.
    pub fn claim(&mut self, claim: StoryClaim) -> String {
        let text = claim.to_string();
        self.claims.push(claim);
        text
    }

    /// Starts a sentence.
    pub fn sentence(&mut self, tone: Tone, text: &str) -> &mut Self {
        if !self.parts.is_empty() {
            self.then(" ");
        }
        self.parts.push((tone, text.to_owned()));
        self
    }

    /// Adds a sentence without emphasis.
    pub fn say(&mut self, text: &str) -> &mut Self {
        self.sentence(Tone::Plain, text)
    }

    /// Continues a sentence.
    pub fn then(&mut self, text: &str) -> &mut Self {
        self.parts.push((Tone::Plain, text.to_owned()));
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_headline_is_the_first_sentence_with_its_tones() {
        let mut caption = Caption::plain(Topic::Summary, "Dr. No.txt is ");
        caption.parts.push((Tone::Bad, "lost.".to_owned()));
        assert_eq!(caption.headline(), caption);
        assert_eq!(caption.rest().parts, []);

        let headline = caption.clone();
        caption.sentence(Tone::Good, "a.txt survives.").say("Why?");
        assert_eq!(caption.headline(), headline);
        assert_eq!(caption.rest().text(), "a.txt survives. Why?");
        assert_eq!(caption.rest().parts[0].0, Tone::Good);
    }

    #[test]
    fn an_authored_step_is_split_within_its_parts() {
        let caption = Caption::plain(Topic::Step, "S1 has “a.txt”. Kill it.");
        assert_eq!([caption.headline().text(), caption.rest().text()], ["S1 has “a.txt”.", "Kill it."]);
    }
}
