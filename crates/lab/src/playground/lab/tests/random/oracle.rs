//! What became of the data and the visitors, from the clients' answers and the servers' disks alone.

use replicarium_engine::sim::Span;
use replicarium_engine::world::{Command, OperationKind, OperationView, OutcomeView};
use replicarium_session::Session;

/// Longer than a failover and a sync.
const SETTLING: Span = Span::from_millis(3_000);
const CALLS: usize = 6;
/// Longer than a client waits for an answer.
const PATIENCE: Span = Span::from_millis(2_500);

/// The run a little later, without the rest of its plan.
pub(super) fn settled(run: &Session) -> Session {
    let mut run = run.clone();
    run.apply(Command::EndPlan).ok();
    run.advance(run.now() + SETTLING);
    run
}

/// Whether no disk has the last acknowledged write of a file, or any write that may have followed it. None if the disks
/// can't show that, because they hold shards or the file is deleted.
pub(super) fn is_write_gone(run: &Session, name: &str) -> Option<bool> {
    let file = run.world().files().find(|file| run.file_name(*file) == name)?;
    let mut changes = run.view().operations;
    changes.retain(|one| one.file == file && one.kind != OperationKind::Read);
    let is_acknowledged = |one: &&OperationView| matches!(one.outcome, OutcomeView::Ok { .. });
    let last = changes.iter().filter(is_acknowledged).max_by_key(|one| one.started)?.started;
    changes.retain(|one| one.ended.is_none_or(|end| end > last) || !is_acknowledged(&one));
    let contents: Vec<_> = changes.iter().map(|one| run.written_by(one.id)).collect::<Option<_>>()?;
    if run.description().splits_files() || run.world().records_values(file) {
        return None;
    }
    let copies = run.world().servers().filter_map(|server| run.durable_copy(server, file)?.content.as_ref());
    Some(!copies.into_iter().any(|copy| contents.contains(&copy)))
}

/// Whether a few more calls all get their page.
pub(super) fn serves_visitors(run: &Session, service: &str) -> bool {
    let mut run = run.clone();
    (0..CALLS).all(|_| {
        let call = run.apply(Command::Call { service: service.to_owned() }).unwrap();
        let deadline = run.now() + PATIENCE;
        loop {
            run.advance(run.now() + Span::from_millis(50));
            let operations = run.view().operations;
            let answer = operations.iter().find(|one| Some(one.id) == call).filter(|one| one.ended.is_some());
            if answer.is_some() || run.now() > deadline {
                return answer.is_some_and(|one| matches!(one.outcome, OutcomeView::Ok { .. }));
            }
        }
    })
}
