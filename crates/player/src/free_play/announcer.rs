//! What a screen reader says: each new result once, and then what to do next.

use replicarium_engine::sim::Span;
use replicarium_engine::text::listed;
use replicarium_stage::words::short_name;
use replicarium_table::claim::{AttackFact, TableClaim};
use replicarium_table::evidence::Sample;
use replicarium_table::time::milliseconds;
use replicarium_table::visitors::Summary;

use super::Picture;
use crate::next_step;

/// With more rows, their results take too long to hear. The caption still names every loss.
const ROWS_LIMIT: usize = 3;

#[derive(Clone, Default)]
pub(crate) struct Announcer {
    /// The results since the visitor's last action.
    said: Vec<String>,
    /// Those that are on the screen.
    shown: Vec<String>,
    /// The last outage of the visitors that is over.
    outage: Option<Span>,
    marks: Vec<String>,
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

    /// That a file survives is news only `after_fault`.
    pub(super) fn observe(&mut self, picture: &Picture, after_fault: bool) {
        let grid = &picture.table.grid;
        let advice = &picture.advice;
        let request = advice.whole_text();
        let mut sentences: Vec<String> = picture.claims.iter().map(TableClaim::sentence).collect();
        let survivors =
            grid.files().filter(|row| after_fault && row.has_survived && grid.files().count() <= ROWS_LIMIT);
        sentences.extend(survivors.map(|row| format!("{} survives.", short_name(&row.name))));
        let results = picture.table.evidence.iter().filter(|evidence| evidence.live.is_none());
        sentences.extend(results.flat_map(|evidence| &evidence.samples).map(Sample::sentence));
        self.shown.clone_from(&sentences);
        sentences.retain(|sentence| !self.said.contains(sentence));
        self.said.extend(sentences.iter().cloned());
        sentences.extend(self.new_outage(picture));
        // Marks come and go while the cluster reacts, and there is no advice meanwhile.
        let is_settled = picture.is_at_rest || !request.is_empty();
        if is_settled && std::mem::replace(&mut self.marks, marks(picture)) != self.marks {
            sentences.extend(self.marks.iter().cloned());
        }

        let step = picture.shown_topic.heading();
        // A title without its task would be cut off by it.
        if !request.is_empty() && std::mem::replace(&mut self.step, step) != self.step {
            sentences.extend(self.step.iter().map(|step| format!("Step {step}.")));
        }
        // The button that stops a search is no next step.
        let is_searching = picture.claims == [TableClaim::Attack(AttackFact::Searching)];
        let prompt = match &advice.offer {
            Some(offer) if !is_searching => format!("{request} {}", next_step::sentence(&offer.label)),
            _ => request.to_owned(),
        };
        if std::mem::replace(&mut self.prompt, prompt) != self.prompt && !self.prompt.is_empty() {
            sentences.push(self.prompt.clone());
        }
        if !sentences.is_empty() {
            self.text = grid.names.apply(sentences.join(" "));
            self.count += 1;
        }
    }

    /// The chart changes with every call, so only the length of a finished outage is announced.
    fn new_outage(&mut self, picture: &Picture) -> Option<String> {
        match picture.table.monitor.as_ref()?.visitors.summary {
            Summary::IsDown(_) | Summary::IsSilent(_) => self.outage = None,
            Summary::WasDown(span) | Summary::WasSilent(span) if self.outage != Some(span) => {
                self.outage = Some(span);
                return Some(format!("The outage lasted {:.1} s.", milliseconds(span) / 1_000.0));
            }
            _ => {}
        }
        None
    }
}

/// A sentence for each kind of mark above the servers.
fn marks(picture: &Picture) -> Vec<String> {
    let grid = &picture.table.grid;
    let mut kinds: Vec<(&str, Vec<String>)> = Vec::new();
    for column in &grid.columns {
        let Some(mark) = picture.table.monitor.as_ref().and_then(|monitor| monitor.mark(column.id)) else { continue };
        let name = grid.names.label(column.id);
        match kinds.iter_mut().find(|(title, _)| *title == mark.title()) {
            Some((_, names)) => names.push(name),
            None => kinds.push((mark.title(), vec![name])),
        }
    }
    kinds.into_iter().map(|(title, names)| format!("Mark on {}: {title}.", listed(&names))).collect()
}
