//! The count of each file's copies, beside the front page's buttons.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::FileId;
use replicarium_engine::world::View;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_session::Session;
use replicarium_stage::scene::loss;
use replicarium_stage::words::short_name;

use crate::story::live_copies;

/// A file's line in the tally beside the buttons.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Tally {
    pub(crate) file: FileId,
    pub(crate) name: String,
    pub(crate) copies: usize,
    pub(crate) text: String,
    /// `safe`, `risk`, `lost` or `quiet`.
    pub(crate) tone: &'static str,
}

pub(crate) fn tally(row: &LedgerRow, session: &Session, view: &View) -> Tally {
    let copies = live_copies(row, view).len();
    let (copies, text, tone) = match row.verdict {
        Verdict::LostAcknowledged if loss::is_pending(session, row.file) => (0, "will be lost".to_owned(), "risk"),
        Verdict::LostAcknowledged | Verdict::LostUnacknowledged => {
            let is_left = row.copies.iter().any(|(_, health)| *health != CopyHealth::Missing);
            (0, if is_left { "write lost" } else { "lost" }.to_owned(), "lost")
        }
        Verdict::Pending if view.operations.iter().any(|one| one.file == row.file && one.ended.is_none()) => {
            (0, "being written".to_owned(), "quiet")
        }
        Verdict::Pending => (0, "not acknowledged".to_owned(), "risk"),
        Verdict::Deleted => (0, "deleted".to_owned(), "quiet"),
        _ if copies == 0 => (0, "unavailable".to_owned(), "risk"),
        _ if copies == 1 => (1, "only 1 copy".to_owned(), "risk"),
        _ => (copies, format!("{copies} copies"), "safe"),
    };
    Tally { file: row.file, name: short_name(&row.name), copies, text, tone }
}
