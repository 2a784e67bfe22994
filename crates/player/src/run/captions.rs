//! The narrator's caption, and how long the run waits for it to be read.

use std::mem::discriminant;

use replicarium_scenario::Scenario;
use replicarium_session::{ExpectationResult, Fulfilment};
use replicarium_table::caption::{Caption, Topic};

use super::Run;
use crate::settings;
use crate::story::{Beat, Narrator, caption};

/// A caption of a kind that was shown before stays for half its reading time, but at least this long.
const REPEATED_MS: f64 = 1_500.0;

impl Run {
    /// Gives each hidden caption just enough time for a glance, because the owner shows them after all.
    pub fn narrate_briefly(&mut self) {
        if self.is_steady() {
            return;
        }
        self.glance_ms = REPEATED_MS;
        self.unread_ms = self.unread_ms.max(REPEATED_MS);
    }

    pub(super) fn write_caption(&mut self) {
        let caption = self.answer().unwrap_or_else(|| {
            // The opening's sentence may be about what the story has not come to yet.
            let beat = match self.narrator.beat() {
                Beat::Opening if self.has_left_story => &Beat::Summary,
                beat => beat,
            };
            caption(beat, &self.session, &self.view, &self.verdicts, self.narrator.write_names())
        });
        if caption != self.caption {
            self.written_ms = 0.0;
        }
        self.caption = caption;
    }

    /// A variation's answer, once the run has confirmed it without any action by the visitor.
    fn answer(&self) -> Option<Caption> {
        if !self.is_over() || self.session.given() != 0 {
            return None;
        }
        let tried = self.session.scenario().tried()?;
        let is_met = |result: &ExpectationResult| result.fulfilment == Fulfilment::Met;
        let is_true = !settings::is_changed(self.session.scenario())
            && (self.is_built_in_run() || self.session.check_expectations().iter().all(is_met));
        (is_true && !tried.answer.is_empty()).then(|| Caption::plain(Topic::Summary, &tried.answer))
    }

    /// Whether this is a built-in scenario or variation under its own seed. The tests check all expectations of those,
    /// so the front page needs no download to check them.
    fn is_built_in_run(&self) -> bool {
        let scenario = self.session.scenario();
        let built_in = scenario.as_written().ok().filter(Scenario::is_built_in);
        let built_in = built_in.and_then(|built_in| built_in.varied(scenario.variation).ok());
        let seed = scenario.tried().and_then(|tried| tried.seed).unwrap_or(scenario.seed);
        self.session.seed() == seed && built_in.as_ref() == Some(scenario)
    }

    pub(super) fn show_beat(&mut self) {
        self.captioned_at = self.narrator.at();
        self.beat = self.narrator.number();
        self.refresh_view();
        self.write_caption();
        let beat = self.narrator.beat();
        let is_key = matches!(beat, Beat::Failure(..) | Beat::Update { after_ack: true, .. });
        let is_routine = (!is_key || self.narrator.has_elections()) && !self.narrator.is_lasting();
        let is_repeated = self.seen.contains(&discriminant(beat));
        if !is_repeated {
            self.seen.push(discriminant(beat));
        }
        if self.hidden.captions {
            self.unread_ms = self.glance_ms;
            return;
        }
        let reading_ms = self.caption.reading_ms();
        self.unread_ms = if is_repeated && is_routine { (reading_ms / 2.0).max(REPEATED_MS) } else { reading_ms };
    }

    /// Shows the present at once, whether the last caption has been read or not.
    pub(super) fn show_now(&mut self) {
        if self.unread_ms > 0.0 {
            self.seen.pop();
        }
        self.narrator = Narrator::new(&self.session);
        self.beat = self.narrator.number();
        self.extend_horizon();
        self.show_beat();
    }
}
