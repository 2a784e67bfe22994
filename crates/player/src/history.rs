//! The history below the stage: the operations on the file that is most worth a look, and the judge's verdict.

use replicarium_consistency::picture::{Picture, View as Window};
use replicarium_consistency::{Answer, History, Level};
use replicarium_engine::sim::{EventId, NodeId, OperationId};
use replicarium_engine::world::{EventKind, OperationKind, View};
use replicarium_session::{HistoryRecorder, JudgedHistory, Session};
use replicarium_stage::scene::short_text;

use crate::story::client_name;

/// More bars than this leave no room for their labels on a phone.
const BARS_LIMIT: usize = 7;
/// A longer text has no room on a bar.
const TEXT_CHARACTERS: usize = 7;

/// A history is judged again when any of these changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct HistoryState {
    last_operation: Option<u64>,
    open_operations: usize,
    commands: usize,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct HistoryPanel {
    /// None before the first operation.
    pub(crate) picture: Option<Picture>,
    /// What the policy promised, if the history is not linearizable.
    pub(crate) promise: Option<String>,
    /// The state of the history when it was judged.
    state: HistoryState,
}

/// The type of [`HistoryPanel::new`]. A run calls it through this, so that it can be downloaded on demand.
pub(crate) type Judge = fn(&Session, &View, Option<HistoryPanel>) -> HistoryPanel;

impl HistoryPanel {
    /// The panel for all that was run so far. It stays as it is while the visitor looks at the past.
    pub(crate) fn new(session: &Session, view: &View, before: Option<Self>) -> Self {
        let open = view.operations.iter().filter(|operation| operation.ended.is_none()).count();
        let state = HistoryState {
            last_operation: view.operations.last().map(|operation| operation.id.0),
            open_operations: open,
            commands: session.commands().len(),
        };
        let is_past = session.now() < session.end();
        if let Some(before) = before.filter(|before| is_past || before.state == state) {
            return before;
        }
        let mut whole = session.clone();
        whole.seek(whole.end());
        let end = whole.view();
        let JudgedHistory { history, report, .. } = labelled_history(&whole, &end);
        let key = report.worst_key();
        let failing = key.filter(|key| key.holds(Level::Linearizable) == Answer::No);
        let picture = key.map(|key| {
            let mut window = Window::default();
            window.bars_max = BARS_LIMIT;
            if failing.is_none() && key.operations.len() > BARS_LIMIT {
                let first = &history.operations()[key.operations[key.operations.len() - BARS_LIMIT]];
                window.window = Some((first.invoked.time, whole.now().since(whole.start()).as_micros()));
            }
            let mut picture = Picture::new(&history, key, &window);
            mark_pending(&mut picture, &history, &whole, &end);
            picture
        });
        Self { picture, promise: failing.map(|key| whole.consistency_promise(&key.key).sentence), state }
    }
}

/// The history of a run so far, with the clients' names and the writes' texts as the stage shows them.
#[must_use]
pub fn labelled_history(session: &Session, view: &View) -> JudgedHistory {
    let mut recorder = HistoryRecorder::default();
    recorder.read(session, usize::MAX);
    recorder.set_labels(short_texts(session, view).unwrap_or_default());
    let names = session.names();
    let name = |node: NodeId| match node {
        NodeId::Client(client) => client_name(client, view, &names),
        _ => names.label(node),
    };
    JudgedHistory::new(recorder.finish(session, &name))
}

/// The texts of all writes, if they are short and different enough to stand for their versions. Texts that differ only in
/// their last word, such as "Meet at 7" and "Meet at 8", are shortened to that word.
fn short_texts(session: &Session, view: &View) -> Option<Vec<(OperationId, String)>> {
    let writes = view.operations.iter().filter(|operation| operation.kind == OperationKind::Write);
    let whole: Vec<(OperationId, String)> =
        writes.map(|write| Some((write.id, short_text(session.written_by(write.id)?)?))).collect::<Option<_>>()?;
    let first = &whole.first()?.1;
    let start = &first[..first.rfind(' ').map_or(0, |space| space + 1)];
    let shared = if whole.iter().all(|(_, text)| text.starts_with(start)) { start.len() } else { 0 };
    let mut texts: Vec<(OperationId, String)> = Vec::new();
    for (write, text) in &whole {
        let text = &text[shared..];
        if text.chars().count() > TEXT_CHARACTERS || texts.iter().any(|(_, other)| other == text) {
            return None;
        }
        texts.push((*write, text.to_owned()));
    }
    Some(texts)
}

fn mark_pending(picture: &mut Picture, history: &History, session: &Session, view: &View) {
    for bar in picture.rows.iter_mut().flat_map(|row| &mut row.bars) {
        let start = bar.reference.and_then(|event| session.events().find(EventId(event)));
        if let Some(EventKind::OperationStarted { operation, .. }) = start.map(|event| event.kind)
            && view.operations.iter().any(|one| one.id == operation && one.ended.is_none())
        {
            bar.mark_waiting(history);
        }
    }
}
