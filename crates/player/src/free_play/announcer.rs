//! What a screen reader says: each new result once, and then what to do next.

use super::Picture;
use crate::board::claim::Claim;
use crate::story::short_name;

/// With more rows, their results take too long to hear. The caption still names every loss.
const ROWS_LIMIT: usize = 3;

#[derive(Clone, Default)]
pub(crate) struct Announcer {
    /// The results since the visitor's last action.
    said: Vec<String>,
    /// Those that are on the screen.
    shown: Vec<String>,
    prompt: String,
    step: Option<String>,
    text: String,
    count: usize,
}

impl Announcer {
    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    /// Tells an announcement from an earlier one with the same text.
    pub(crate) fn count(&self) -> usize {
        self.count
    }

    /// The visitor has acted, so even a result like the last is new.
    pub(super) fn restart(&mut self) {
        self.said.clear();
    }

    /// After a seek, any other result is new again.
    pub(super) fn forget_earlier_results(&mut self) {
        self.said.retain(|sentence| self.shown.contains(sentence));
    }

    pub(super) fn observe(&mut self, picture: &Picture) {
        let board = &picture.table.board;
        let advice = &picture.table.advice;
        let mut sentences: Vec<String> = picture.claims.iter().map(Claim::sentence).collect();
        let survivors = board.files().filter(|row| row.has_survived && board.files().count() <= ROWS_LIMIT);
        sentences.extend(survivors.map(|row| format!("{} survives.", short_name(&row.name))));
        self.shown.clone_from(&sentences);
        sentences.retain(|sentence| !self.said.contains(sentence));
        self.said.extend(sentences.iter().cloned());

        let step = picture.shown_topic.heading();
        // A title without its task would be cut off by it.
        if !advice.text.is_empty() && std::mem::replace(&mut self.step, step) != self.step {
            sentences.extend(self.step.iter().map(|step| format!("Step {step}.")));
        }
        let prompt = match &advice.offer {
            Some(offer) => format!("{} Next: {}.", advice.text, offer.label),
            None => advice.text.clone(),
        };
        if std::mem::replace(&mut self.prompt, prompt) != self.prompt && !self.prompt.is_empty() {
            sentences.push(self.prompt.clone());
        }
        if !sentences.is_empty() {
            self.text = sentences.join(" ");
            self.count += 1;
        }
    }
}
