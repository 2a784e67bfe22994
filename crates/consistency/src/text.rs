//! A report as plain text.

use crate::history::History;
use crate::report::{Answer, KeyReport, Level, Report, Verdict};
use crate::wording::{count, label, place, shown};

/// The length of each list. The JSON shape has everything.
const ITEMS_LIMIT: usize = 10;

impl Report {
    /// The report for a terminal. `history` must be the one that was judged.
    #[must_use]
    pub fn to_text(&self, history: &History) -> String {
        let verdict = match self.holds(Level::Linearizable) {
            Answer::Yes => "Linearizable",
            Answer::No => "Not linearizable",
            Answer::Unknown => "Unknown",
        };
        let mut lines = vec![
            format!("{verdict}. {}", self.sentence()),
            format!(
                "{} on {}. Read your writes: {}. Monotonic reads: {}.",
                count(history.operations().len(), "operation"),
                count(self.keys.len(), "key"),
                self.holds(Level::ReadYourWrites).keyword(),
                self.holds(Level::MonotonicReads).keyword()
            ),
        ];
        let notable = |key: &&KeyReport| !matches!(key.verdict, Verdict::Yes(_)) || !key.anomalies.is_empty();
        let keys: Vec<&KeyReport> = self.keys.iter().filter(notable).collect();
        for key in keys.iter().take(ITEMS_LIMIT) {
            describe_key(history, key, &mut lines);
        }
        lines.extend(remainder("\n", keys.len()));
        lines.join("\n") + "\n"
    }
}

fn describe_key(history: &History, key: &KeyReport, lines: &mut Vec<String>) {
    lines.push(format!("\nKey {}: {}", shown(&key.key), key.sentence()));
    if let Verdict::No(blame) = &key.verdict {
        let listed = if blame.operations.len() <= ITEMS_LIMIT { &blame.operations } else { &blame.core };
        for &id in listed.iter().take(ITEMS_LIMIT) {
            let operation = &history.operations()[id];
            lines.push(format!("  {}: {} ({})", shown(&operation.client), label(operation), place(history, operation)));
        }
        lines.extend(remainder("  ", ITEMS_LIMIT + blame.operations.len() - listed.len().min(ITEMS_LIMIT)));
        if !blame.minimal {
            lines.push("  The budget ran out, so some of these operations may be unnecessary.".to_owned());
        }
    }
    if key.is_bounded && !key.anomalies.is_empty() {
        let number = |kind| key.anomalies.iter().filter(|anomaly| anomaly.kind.keyword() == kind).count();
        let stale = count(number("stale read"), "stale read");
        lines.push(format!("  Found {} lost, {} doubled, and {stale}.", number("lost"), number("doubled")));
    }
    if !key.anomalies.is_empty() {
        lines.push("  Anomalies:".to_owned());
    }
    for anomaly in key.anomalies.iter().take(ITEMS_LIMIT) {
        let place = place(history, &history.operations()[anomaly.read]);
        lines.push(format!("    {} ({place}): {}", anomaly.kind.keyword(), anomaly.sentence));
    }
    lines.extend(remainder("    ", key.anomalies.len()));
}

fn remainder(indent: &str, total: usize) -> Option<String> {
    (total > ITEMS_LIMIT).then(|| format!("{indent}… and {} more.", total - ITEMS_LIMIT))
}
