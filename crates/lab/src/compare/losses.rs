//! What each run has lost. The reports count a file as lost even if it only lacks one write, and the page tells these apart.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::text::counted;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_session::Session;
use replicarium_session::analysis::{Comparison, Mood, OutcomeRow, Side, Situation};

/// The key of the row that counts the files with a lost write.
pub(super) const KEY: &str = "lost";

fn lost_rows(run: &Session) -> Vec<LedgerRow> {
    run.ledger().rows.into_iter().filter(|row| row.verdict == Verdict::LostAcknowledged).collect()
}

fn survives(row: &LedgerRow) -> bool {
    row.copies.iter().any(|(_, health)| !matches!(health, CopyHealth::Missing | CopyHealth::Corrupt))
}

/// A run's situation at the current time.
pub(super) fn situation(comparison: &Comparison, side: Side) -> Situation {
    let situation = comparison.situation(side);
    if situation.mood != Mood::Bad {
        return situation;
    }
    let verdict = match &lost_rows(comparison.world(side).session())[..] {
        rows if !rows.iter().any(survives) => return situation,
        [row] if row.is_deletion => format!("{}: deletion lost", row.name),
        [row] => format!("{}: write lost", row.name),
        rows => format!("writes to {} files lost", rows.len()),
    };
    Situation { verdict, ..situation }
}

/// Such as "2 acknowledged writes". None if the run has lost nothing.
fn amount(run: &Session) -> Option<String> {
    let (surviving, gone): (Vec<_>, Vec<_>) = lost_rows(run).into_iter().partition(survives);
    let count: usize = surviving.iter().map(|row| run.lost_writes(row.file).len().max(1)).sum();
    let writes = counted(count as u64, "acknowledged write");
    let files = counted(gone.len() as u64, "acknowledged file");
    match (gone.is_empty(), surviving.is_empty()) {
        (true, true) => None,
        (true, false) => Some(writes),
        (false, true) => Some(files),
        (false, false) => Some(format!("{files} and {writes} to other files")),
    }
}

/// The summary of the outcomes. Both runs must be at their end.
pub(super) fn summary(comparison: &Comparison, rows: &[OutcomeRow]) -> String {
    if rows.iter().all(|row| row.key != KEY) {
        return comparison.summary();
    }
    let losses = match Side::BOTH.map(|side| amount(comparison.world(side).session())) {
        [None, None] => "Neither run loses an acknowledged write.".to_owned(),
        [Some(a), None] => format!("A loses {a}, and B loses none."),
        [None, Some(b)] => format!("B loses {b}, and A loses none."),
        [Some(a), Some(b)] if a == b => format!("Both runs lose {a}."),
        [Some(a), Some(b)] => format!("A loses {a}, and B loses {b}."),
    };
    comparison.summary_with(Some(losses))
}
