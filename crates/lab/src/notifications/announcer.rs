//! Screen reader announcements: about one a second at most, with only the latest sentences.

use yew::prelude::*;

use crate::act::Act;
use crate::effect::{Effects, Timer};

const SENTENCES_LIMIT: usize = 3;
const DELAY_MS: u32 = 900;

#[derive(Default)]
pub(super) struct Announcer {
    text: String,
    queue: Vec<String>,
    /// These are never dropped, and come first.
    important: Vec<String>,
    is_scheduled: bool,
}

impl Announcer {
    pub(super) fn queue(&mut self, sentence: String, out: &mut Effects) {
        if self.queue.len() == SENTENCES_LIMIT {
            self.queue.remove(0);
        }
        self.queue.push(sentence);
        self.schedule(out);
    }

    pub(super) fn queue_important(&mut self, sentence: String, out: &mut Effects) {
        self.important.push(sentence);
        self.schedule(out);
    }

    fn schedule(&mut self, out: &mut Effects) {
        if !self.is_scheduled {
            self.is_scheduled = true;
            out.start_timer(Timer::Announcement, DELAY_MS, Act::Announce);
        }
    }

    pub(super) fn clear(&mut self) {
        self.queue.clear();
    }

    /// Moves the queued sentences into the live region.
    pub(super) fn flush(&mut self) {
        self.is_scheduled = false;
        let mut sentences = std::mem::take(&mut self.important);
        sentences.append(&mut self.queue);
        self.text = sentences.join(" ");
    }

    pub(super) fn view(&self) -> Html {
        html! { <div key="spoken" class="unseen" aria-live="polite" data-testid="spoken">{ &self.text }</div> }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_burst_is_announced_once_with_the_important_and_the_latest_sentences() {
        let mut announcer = Announcer::default();
        let mut out = Effects::default();
        announcer.queue_important("Opened.".to_owned(), &mut out);
        announcer.clear();
        for number in 1..=5 {
            announcer.queue(format!("{number}."), &mut out);
        }
        assert_eq!(out.take().len(), 1);
        announcer.flush();
        assert_eq!(announcer.text, "Opened. 3. 4. 5.");
    }
}
